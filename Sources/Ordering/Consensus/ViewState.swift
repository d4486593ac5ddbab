// What is known of one view: its blocks, its votes, its certificates. Values only; the rules are elsewhere.

import Primitives

/// One block of a view, known by header, by certificate, or both.
struct BlockState: Sendable {
  let hash: Digest
  @Boxed var header: SignedHeader?
  @Boxed var proposal: Proposal?
  /// When the header came first: the origin of vote delays, and the clock reading CONS-14 judges by.
  var received: Moment?
  var verdict: DataVerdict?
  /// Notarization, or any certificate that proves one.
  @Boxed var notarization: Certificate?
  /// Fast final, final or state certificate.
  @Boxed var finality: Certificate?
  @Boxed var stateProof: Certificate?
  /// Root after executing it.
  var root: Digest?
  /// This node's share of the signature on that root.
  var frostShare: [UInt8] = []
  var isFinal = false
  /// ASYNC-4: known from its header.
  var isCandidate: Bool = false
  var validateAsked = false
  var notarizedTold = false

  init(hash: Digest) { self.hash = hash }

  /// Its header is held and is the scheduled leader's: only those enter CONS-4 and CONS-9.
  var isOrdinary: Bool { $header != nil && (!isCandidate || Mutant.has(.losingCandidatesCounted)) }

  /// The host has to hear of it.
  var isUntold: Bool { $proposal != nil && (!validateAsked || !notarizedTold && $notarization != nil) }
}

/// The votes of one validator in one view; the node's own are among them.
struct VoterRecord: Sendable {
  @Boxed var first: Vote?
  /// Each choice at most once.
  var fallbacks: [Vote] = []
  @Boxed var finalize: Vote?
  @Boxed var attest: Vote?
  /// Two first votes are known; the second counts for nothing.
  var equivocated = false
  /// Other votes that contradict each other are known. They count: CONS-5 to CONS-9 allow for them.
  var contradicted = false

  var isEmpty: Bool { $first == nil && fallbacks.isEmpty && $finalize == nil && $attest == nil }
  var hasStateVote: Bool { $finalize != nil || $attest != nil }
  var all: [Vote] {
    var all = first.map { [$0] } ?? []
    all += fallbacks
    if let finalize { all.append(finalize) }
    if let attest { all.append(attest) }
    return all
  }

  /// Its first or fallback vote for `block` (nil: nullify).
  func ballot(for block: Digest?) -> Vote? {
    if let first, first.block == block { return first }
    return fallbacks.first { $0.block == block }
  }

  /// One that contradicts `vote`.
  func rival(of vote: Vote, under rules: ProtocolRules) -> Vote? {
    if let first = $first, first.value.contradicts(vote, under: rules) { return first.value }
    if let fallback = fallbacks.first(where: { $0.contradicts(vote, under: rules) }) { return fallback }
    if let finalize = $finalize, finalize.value.contradicts(vote, under: rules) { return finalize.value }
    if let attest = $attest, attest.value.contradicts(vote, under: rules) { return attest.value }
    return nil
  }

  /// CONS-5, ASYNC-6: its only ballot is for `block`, so it may send Finalize.
  func hasVotedOnly(for block: Digest?) -> Bool {
    guard let first = $first else { return fallbacks.count == 1 && fallbacks[0].block == block }
    return first.value.block == block && (fallbacks.isEmpty || Mutant.has(.finalizeAfterFallback))
  }

  func hasBallot(for block: Digest?) -> Bool {
    if let first = $first, first.value.block == block { return true }
    return !fallbacks.isEmpty && fallbacks.contains { $0.block == block }
  }

  /// Whether this very vote, signature included, is among them.
  func contains(_ vote: Vote) -> Bool {
    let own =
      switch vote.kind {
      case .first: first
      case .fallback: fallbacks.first { $0.block == vote.block }
      case .finalize: finalize
      case .attest: attest
      }
    return own.map { $0.says(vote) && $0.signature == vote.signature } ?? false
  }

  func holds(_ vote: Vote) -> Bool {
    switch vote.kind {
    case .first: $first?.value.says(vote) ?? false
    case .fallback: fallbacks.contains { $0.says(vote) }
    case .finalize: $finalize?.value.says(vote) ?? false
    case .attest: $attest?.value.says(vote) ?? false
    }
  }
}

struct ViewState: Sendable {
  let view: View
  var blocks: [BlockState] = []
  var voters: [VoterRecord]
  @Boxed var nullification: Certificate?
  /// Hash of the header this node proposed here (CONS-2).
  var proposed: Digest?
  @Boxed var evidence: Evidence?
  /// TUNE-5
  var sample: DelaySample = DelaySample()

  init(view: View, validators: Int) {
    self.view = view
    voters = [VoterRecord](repeating: VoterRecord(), count: validators)
  }

  func place(of hash: Digest) -> Int? {
    for place in blocks.indices where blocks[place].hash == hash { return place }
    return nil
  }

  func block(_ hash: Digest) -> BlockState? { place(of: hash).map { blocks[$0] } }
  /// Ordinary headers.
  var headers: Int { blocks.indices.count { blocks[$0].isOrdinary } }
  var isNotarized: Bool { blocks.indices.contains { blocks[$0].$notarization != nil } }
  var isCertified: Bool { $nullification != nil || isNotarized }
  var isFinal: Bool { blocks.indices.contains { blocks[$0].isFinal } }

  /// Certificates held of the view, each once.
  var certificates: [Certificate] {
    var all: [Certificate] = []
    for block in blocks {
      for certificate in [block.notarization, block.finality, block.stateProof] {
        if let certificate, !all.contains(certificate) { all.append(certificate) }
      }
    }
    if let nullification { all.append(nullification) }
    return all
  }

  /// How many voters `counts` is true of: what every step asks, and seldom enough to gather the votes themselves.
  func count(_ counts: (VoterRecord) -> Bool) -> Int {
    var count = 0
    for voter in voters.indices where counts(voters[voter]) { count += 1 }
    return count
  }

  /// First or fallback votes for `block` (nil: nullify), one a voter (CONS-5, CONS-6).
  func ballots(for block: Digest?) -> [Vote] { voters.compactMap { $0.ballot(for: block) } }

  /// First votes for `block` (CONS-7).
  func firsts(for block: Digest) -> [Vote] { voters.compactMap { $0.$first?.value.block == block ? $0.first : nil } }

  /// Finalize votes for `block`, any root (CONS-8).
  func finalizes(for block: Digest) -> [Vote] { voters.compactMap { $0.finalize?.block == block ? $0.finalize : nil } }

  /// Finalize or Attest votes for `block` with this root (CONS-8).
  func stateVotes(for block: Digest, root: Digest) -> [Vote] {
    voters.compactMap { voter in
      if let vote = voter.finalize, vote.block == block, vote.stateRoot == root { return vote }
      return voter.attest.flatMap { $0.block == block && $0.stateRoot == root ? $0 : nil }
    }
  }

  /// Each validator's first vote as the rules count it: by place among the known headers (CONS-4), and those blocks.
  func choices() -> (firsts: [Choice], blocks: [Digest]) {
    // A header without first votes matters only as proof of equivocation: colluders could otherwise name more than the
    // rules count.
    let held = blocks.indices.filter { blocks[$0].isOrdinary }.map { blocks[$0].hash }
    var known = held.filter { hash in count { $0.$first?.value.block == hash } > 0 }
    for hash in held where known.count < 2 && !known.contains(hash) { known.append(hash) }
    let firsts = voters.map { voter -> Choice in
      guard let vote = voter.$first else { return -1 }
      guard let block = vote.value.block else { return 0 }
      guard let place = known.firstIndex(of: block) else { return -1 }
      return Choice(truncatingIfNeeded: place + 1)
    }
    return (firsts, known)
  }
}

/// The views that are held, ascending.
struct ViewTable: Sendable {
  private(set) var states: [ViewState] = []
  let validators: Int

  init(validators: Int) { self.validators = validators }

  /// Place of the first state at or above `view`.
  func lowerBound(_ view: View) -> Int {
    // Mostly the last views are held without a gap, and one of those is asked for.
    if let top = states.indices.last.map({ states[$0].view }) {
      if view > top { return states.count }
      let place = states.count - 1 - Int(min(top - view, View(states.count - 1)))
      if states[place].view == view { return place }
    }
    var low = 0
    var high = states.count
    while low < high {
      let middle = (low + high) / 2
      if states[middle].view < view { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// Place of the state of `view`, to read a part of it where it is: the subscript copies.
  func place(of view: View) -> Int? {
    let place = lowerBound(view)
    return place < states.count && states[place].view == view ? place : nil
  }

  subscript(view: View) -> ViewState? { place(of: view).map { states[$0] } }

  /// Changes the state of `view`, which is made if there is none.
  mutating func update<R>(_ view: View, _ body: (inout ViewState) -> R) -> R {
    let place = lowerBound(view)
    if place == states.count || states[place].view != view {
      invariant(
        (place == 0 || states[place - 1].view < view) && (place == states.count || view < states[place].view),
        "views are held in ascending order, each once")
      states.insert(ViewState(view: view, validators: validators), at: place)
    }
    return body(&states[place])
  }

  /// Changes a block of `view`; the block is made if there is none.
  mutating func update<R>(_ view: View, block hash: Digest, _ body: (inout BlockState) -> R) -> R {
    update(view) { state in
      let place = state.place(of: hash) ?? state.blocks.count
      if place == state.blocks.count { state.blocks.append(BlockState(hash: hash)) }
      return body(&state.blocks[place])
    }
  }

  /// Takes out the views below `view` and says which blocks they had.
  mutating func prune(below view: View) -> [Digest] {
    let count = lowerBound(view)
    var hashes: [Digest] = []
    for state in 0..<count {
      for block in states[state].blocks.indices { hashes.append(states[state].blocks[block].hash) }
    }
    states.removeFirst(count)
    return hashes
  }

  func views(from view: View) -> [View] { states[lowerBound(view)...].map(\.view) }
}
