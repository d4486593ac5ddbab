// Plumtree: certificates go everywhere at once and announce their blocks, and these come along one link: OVERLAY-7 to
// OVERLAY-9.

public import Primitives

/// From whom this node has its final blocks.
struct Tree: Sendable {
  /// OVERLAY-8: a question that nothing answers for this long goes to somebody else.
  static let patience: Instant = Duration64.second
  /// OVERLAY-9: the longest wait before a validator is asked, and the one of whoever has named nodes to follow.
  static let longestWait: Instant = 2 * Duration64.second
  static let waitForNamed: Instant = 5 * Duration64.second

  /// For so long it is remembered of a neighbour that its blocks stayed away.
  static let memory: Instant = 30 * Duration64.second
  /// OVERLAY-8: so long a neighbour sends blocks to one that stays further behind than `near`; then it is another one's
  /// turn.
  static let turn: Instant = 30 * Duration64.second
  static let near: Height = 16

  var source = Overlay.Source.nobody
  var held: Height = 0
  var isFull = false
  /// What an honest validator holds, as far as the host can tell.
  var heldByValidators: Height = 0
  /// The question that is open starts here.
  var asked: Height = 0
  /// When the last block came, or the question was put.
  var movedAt: Instant = 0
  var validatorsAt: Instant?
  /// When the turn of whoever sends the blocks is over.
  var turnEnds: Instant = 0
}

extension Overlay {
  // MARK: Certificates

  /// OVERLAY-7: the cheap checks first.
  mutating func announced(_ height: Height, from link: Link, at now: Instant, into effects: inout [Effect]) {
    guard let place = place(link), neighbours[place].isActive else { return }
    neighbours[place].heardAt = now
    guard neighbours[place].announcements.take(1, at: now) else {
      return offend(link, 1, "sends too many announcements", at: now, into: &effects)
    }
    if height > certified { effects.append(.check(height, from: link)) }
  }

  mutating func spread(_ height: Height, from link: Link?, at now: Instant, into effects: inout [Effect]) {
    guard height > certified else { return }
    certified = height
    newsAt = now
    if let place = link.flatMap(place) { neighbours[place].firsts = min(neighbours[place].firsts + 1, 1 << 20) }
    let others = neighbours.filter { $0.isActive && $0.link != link }.map(\.link)
    if !others.isEmpty { effects.append(.spread(height, to: others)) }
  }

  // MARK: Blocks

  mutating func holds(_ link: Link?, _ height: Height, at now: Instant) {
    guard let link else { return tree.heldByValidators = height }
    guard let place = place(link) else { return }
    neighbours[place].heardAt = now
    neighbours[place].held = max(neighbours[place].held, height)
  }

  mutating func held(_ height: Height, isFull: Bool, at now: Instant) {
    tree.isFull = isFull
    if isFull { tree.movedAt = now }
    guard height > tree.held else { return }
    tree.held = height
    tree.movedAt = now
    newsAt = now
    tree.validatorsAt = nil
  }

  /// OVERLAY-8, OVERLAY-9: keeps a question open with whoever sends the blocks, and finds another one when they stay
  /// away.
  mutating func graftIfDue(at now: Instant, into effects: inout [Effect]) {
    guard !isValidator, !tree.isFull else { return }
    // Who sends little by little answers every question, and would keep this node behind for ever. Everybody else has a turn
    // before his next one, the validators as well.
    if provenHeight <= tree.held + Tree.near { tree.turnEnds = now + Tree.turn }
    if tree.source != .nobody, tree.turnEnds <= now { failSource(at: now, into: &effects) }
    if tree.source != .nobody {
      // Each answer is asked on after, which is what the sender's patience rests on.
      if tree.held >= tree.asked { return ask(at: now, into: &effects) }
      // The wait begins with the first word of a block that is not here: an idle network makes one a second, and its
      // certificate comes before it.
      guard provenHeight > tree.held else { return tree.movedAt = now }
      guard now - tree.movedAt >= Tree.patience else { return }
      if excuseSource(at: now) { leaveSource(into: &effects) } else { failSource(at: now, into: &effects) }
    }
    guard let next = nextSource(at: now) else { return }
    tree.source = next
    tree.turnEnds = now + Tree.turn
    ask(at: now, into: &effects)
  }

  /// Up to here there are blocks for sure: a liar must not make a good source look bad. Without any certificate there are
  /// only claims.
  public var provenHeight: Height {
    max(tree.heldByValidators, certified > 0 ? certified : neighbours.reduce(0) { max($0, $1.held) })
  }

  /// Nil where it is better to wait.
  private mutating func nextSource(at now: Instant) -> Source? {
    // Above what is held here: it has what is missing from somebody who did not wait for this node.
    let ahead = neighbours.filter { isGiver($0) && $0.held > tree.held }
    // Who promised blocks and sent none is asked last, or a few liars would take turns.
    let reliable = ahead.filter { $0.failedAt.map { now - $0 >= Tree.memory } ?? true }
    if let next = reliable.chosen(by: &random) { return .neighbour(next.link) }
    guard tree.heldByValidators > tree.held else { return ahead.chosen(by: &random).map { .neighbour($0.link) } }
    let due = tree.validatorsAt ?? now + waitForOthers()
    tree.validatorsAt = due
    return due <= now ? .validators : nil
  }

  private mutating func waitForOthers() -> Instant {
    guard knowsOthers else { return 0 }
    return book.hasNamed ? Tree.waitForNamed : Int64(random.below(UInt64(Tree.longestWait)))
  }

  /// OVERLAY-8: a source that lacks the block itself broke no promise. It is excused once, so that staying silent is no way to
  /// remain the source.
  private mutating func excuseSource(at now: Instant) -> Bool {
    guard case .neighbour(let link) = tree.source, let place = place(link), neighbours[place].held <= tree.held,
      neighbours[place].excusedAt.map({ now - $0 >= Tree.memory }) ?? true
    else { return false }
    neighbours[place].excusedAt = now
    return true
  }

  private mutating func failSource(at now: Instant, into effects: inout [Effect]) {
    if case .neighbour(let link) = tree.source, let place = place(link) { neighbours[place].failedAt = now }
    leaveSource(into: &effects)
  }

  mutating func leaveSource(into effects: inout [Effect]) {
    if case .neighbour(let link) = tree.source { effects.append(.release(link)) }
    tree.source = .nobody
  }

  private mutating func ask(at now: Instant, into effects: inout [Effect]) {
    tree.asked = tree.held + 1
    tree.movedAt = now
    tree.validatorsAt = nil
    switch tree.source {
    case .nobody: break
    case .neighbour(let link): effects.append(.ask(link, from: tree.held + 1))
    case .validators: effects.append(.ask(nil, from: tree.held + 1))
    }
  }
}
