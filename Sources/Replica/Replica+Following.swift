// Following the chain as an observer: one validator at a time feeds this node with final blocks, which it takes for what
// their certificates prove (O2) and executes itself; who feeds nothing, or what is not proven, is left for the next (O4).

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Threshold
import Wire

/// Who feeds an observer.
struct Feed: Sendable {
  /// O4: without an answer for this long, while somebody claims to have more, another validator is asked.
  static let patience: Instant = Duration64.second
  /// Between two changes, so that a question nobody answers well does not become a flood.
  static let pause: Instant = 50 * Duration64.millisecond
  /// So long one of them feeds a node that is far behind; then it is another one's turn. Who sends little by little answers
  /// every question.
  static let turn: Instant = 10 * Duration64.second
  static let near: Height = 16
  /// Blocks that may wait for execution before more is asked for.
  static let unexecutedMax: Height = 64

  private(set) var peer: ValidatorIndex?
  private var last = -1
  private(set) var askedFrom: Height = 0
  private(set) var movedAt: Instant = 0
  private var turnEnds: Instant = 0

  /// The next connected validator after the last one; nil where there is none.
  mutating func change(among connected: [Bool], at now: Instant) -> ValidatorIndex? {
    peer = nil
    movedAt = now
    turnEnds = now + Self.turn
    for step in 1...max(1, connected.count) {
      let place = (last + step) % max(1, connected.count)
      guard connected.indices.contains(place), connected[place] else { continue }
      last = place
      peer = ValidatorIndex(truncatingIfNeeded: place)
      return peer
    }
    return nil
  }

  mutating func isTurnOver(isNear: Bool, at now: Instant) -> Bool {
    if isNear { turnEnds = now + Self.turn }
    return turnEnds <= now
  }

  mutating func asked(from height: Height) { askedFrom = height }
  mutating func moved(at now: Instant) { movedAt = now }
  mutating func leave() { peer = nil }
}

/// Transactions of this node's clients that validators are to put in their lanes.
struct Outbox: Sendable {
  static let entriesMax = 4096
  static let bytesMax = 16 << 20
  /// Without a receipt for this long another validator gets it as well; at most one executes it (D8).
  static let patience: Instant = Duration64.second
  static let attemptsMax = 16
  /// Validators drop a transaction of an account that does not exist. The second attempt is for one that was just funded.
  static let attemptsWithoutAccount: Int = 2

  struct Entry: Sendable {
    var hash: Digest
    var bytes: [UInt8]
    var next: Instant
    var attempts = 0
  }

  /// ANSWER-2: all transactions that are final here and not yet in the ledger. None of them needs forwarding.
  var uncommitted: Set<Digest> = []
  private(set) var entries: [Entry] = []
  private var bytes = 0

  mutating func add(_ hash: Digest, _ transaction: [UInt8], at now: Instant) -> Bool {
    guard entries.count < Self.entriesMax, bytes + transaction.count <= Self.bytesMax else { return false }
    entries.append(Entry(hash: hash, bytes: transaction, next: now))
    bytes += transaction.count
    return true
  }

  /// Everything that is not over, for a lane of this node's own.
  mutating func takeAll(isOver: (Digest) -> Bool) -> [[UInt8]] {
    let waiting = entries.filter { !isOver($0.hash) }.map(\.bytes)
    (entries, bytes) = ([], 0)
    return waiting
  }

  /// Those that are due, counted as attempted. What is over, by `isOver`, by `isFutile` or by too many attempts, is
  /// forgotten; `given` is told of the last two.
  mutating func due(at now: Instant, isOver: (Digest) -> Bool, isFutile: (Entry) -> Bool, given: inout [Digest])
    -> [[UInt8]]
  {
    var due: [[UInt8]] = []
    var kept: [Entry] = []
    for var entry in entries {
      if isOver(entry.hash) {
        bytes -= entry.bytes.count
        continue
      }
      if entry.next <= now {
        guard entry.attempts < Self.attemptsMax, !isFutile(entry) else {
          bytes -= entry.bytes.count
          given.append(entry.hash)
          continue
        }
        entry.attempts += 1
        entry.next = now + Self.patience
        due.append(entry.bytes)
      }
      kept.append(entry)
    }
    entries = kept
    return due
  }
}

/// Transactions of others that this node has just passed on: the same one goes round in circles only for so long.
struct PassedTransactions: Sendable {
  private static let entriesMax = 1024
  /// Below the pause after which its owner sends it again.
  private static let memory: Instant = Outbox.patience / 2
  private var entries: [(hash: Digest, at: Instant)] = []

  /// False where it was passed on a moment ago, or too many were.
  mutating func add(_ hash: Digest, at now: Instant) -> Bool {
    entries.removeAll { now - $0.at >= Self.memory }
    guard entries.count < Self.entriesMax, !entries.contains(where: { $0.hash == hash }) else { return false }
    entries.append((hash, now))
    return true
  }
}

extension Replica {
  /// The highest height known here to be final.
  var orderedHeight: Height { finalChain.last.flatMap { blocks[$0]?.header.height } ?? max(committed, finalHeight) }

  /// O4: asks for what follows, of whoever feeds this node.
  mutating func follow(at now: Instant, into effects: inout [Effect]) {
    guard index == nil, !sparesValidators(at: now, into: &effects) else { return }
    let ordered = orderedHeight
    if let peer = feed.peer, certifier.connected.indices.contains(Int(peer)), certifier.connected[Int(peer)] {
      // Only now may more come: memory is bounded by what is not executed and not in the ledger.
      guard ordered < finalHeight + Feed.unexecutedMax, mayHoldBlock(after: ordered) else {
        return feed.moved(at: now)
      }
      if !feed.isTurnOver(isNear: validatorHeight <= ordered + Feed.near, at: now) {
        if ordered >= feed.askedFrom { return ask(peer, from: ordered + 1, at: now, into: &effects) }
        guard catchUp.highest > ordered, now - feed.movedAt >= Feed.patience else { return }
      }
      release(peer, into: &effects)
    } else if feed.movedAt != 0, now - feed.movedAt < Feed.pause {
      return
    }
    guard let peer = feed.change(among: certifier.connected, at: now) else { return }
    ask(peer, from: ordered + 1, at: now, into: &effects)
  }

  /// BOUND-3: the ledger takes blocks only up to a certified state, so a run without one may be longer than the usual bound.
  private func mayHoldBlock(after ordered: Height) -> Bool {
    if ordered < committed + Height(settings.uncommittedMax) { return true }
    return ordered < committed + Height(settings.uncommittedMax + DescendantProof.headersMax)
      && !finalChain.contains { blocks[$0]?.stateCertificate != nil }
  }

  private mutating func ask(
    _ peer: ValidatorIndex, from height: Height, at now: Instant, into effects: inout [Effect]
  ) {
    feed.asked(from: height)
    feed.moved(at: now)
    effects.append(.send(to: peer, .getBlocks(from: height)))
  }

  /// O5: a client's transaction, to the validators, or to neighbours where none is connected.
  mutating func forward(
    _ bytes: [UInt8], _ hash: Digest, ticket: UInt64, at now: Moment, into effects: inout [Effect]
  ) {
    guard certifier.connected.contains(true) || !overlay.links.isEmpty else {
      return effects.append(decline(hash, ticket: ticket, .noLane))
    }
    guard tickets.count < Self.waitingTransactionsMax, outbox.add(hash, bytes, at: now.monotonic) else {
      return effects.append(decline(hash, ticket: ticket, .backPressure))
    }
    tickets[hash] = [ticket]
    sendOut(at: now.monotonic, into: &effects)
  }

  mutating func sendOut(at now: Instant, into effects: inout [Effect]) {
    guard !outbox.entries.isEmpty else { return }
    let waiting = tickets
    var given: [Digest] = []
    var remaining: Outbox = outbox
    let due = remaining.due(at: now, isOver: { waiting[$0] == nil }, isFutile: { isFutile($0) }, given: &given)
    outbox = remaining
    // ANSWER-2: a validator may hold it all the same, so its clients are told that the outcome is unknown.
    for hash in given {
      released.insert(hash)
      refuse(hash, into: &effects)
    }
    for transaction in due { passOn(transaction, from: nil, into: &effects) }
  }

  /// ANSWER-2: whether this node's own state shows that validators drop the transaction (O5).
  private func isFutile(_ entry: Outbox.Entry) -> Bool {
    guard entry.attempts > 0, let transaction = try? WireReader.decode(Transaction.self, from: entry.bytes) else {
      return false
    }
    if transaction.expiry < finalBlock.header.timestamp { return true }
    return entry.attempts >= Outbox.attemptsWithoutAccount && !isBehind
      && !clearing.tables.accounts.contains(AccountKey(transaction.account))
  }

  /// To the next validator, or to the next neighbour but the one that it came from.
  mutating func passOn(_ transaction: [UInt8], from sender: ValidatorIndex?, into effects: inout [Effect]) {
    let validators = certifier.connected.indices.filter { certifier.connected[$0] }
      .map { ValidatorIndex(truncatingIfNeeded: $0) }
    let peers = validators.isEmpty ? overlay.links.filter { $0 != sender } : validators
    guard !peers.isEmpty else { return }
    forwarded &+= 1
    effects.append(.send(to: peers[Int(forwarded % UInt64(peers.count))], .transaction(transaction)))
  }
}
