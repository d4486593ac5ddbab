// The own lane: submissions, sealing (D1, D2), back-pressure (D9).

public import Primitives
import Sodium

extension Lanes {
  /// Whether a transaction of `bytes` would find room (D9).
  public func canAccept(bytes: Int = 0) -> Bool {
    guard let index, own.memory.isWhole else { return false }
    // The open batch is below the sealing limit or waits for something else: then it must not grow either.
    return lanes[Int(index)].hasRoom(within: settings.batchesAhead) && own.openBytes < LaneLimits.sealBytes
      && own.open.count < LaneLimits.batchTransactions
      && lanes[Int(index)].chain.mainBytes + own.openBytes + bytes <= settings.bytesAhead
  }

  /// Whether transactions of the own lane wait to be sealed.
  public var hasOpenBatch: Bool { !own.open.isEmpty }

  /// Whether the own lane would refuse this as a repetition (D8).
  public func hasTaken(_ transaction: [UInt8]) -> Bool { own.remembered.contains(Blake2b.hash(transaction)) }

  /// The same by the transaction's hash.
  public func hasTaken(hash: Digest) -> Bool { own.remembered.contains(hash) }

  /// Whether the own lane holds this transaction and has not had it ordered. Goes through all such transactions.
  public func isPending(_ transaction: [UInt8]) -> Bool {
    guard let index else { return false }
    let lane: Lane = lanes[Int(index)]
    return own.open.contains(transaction)
      || lane.chain.main.contains { hash in
        lane.chain[hash].map { $0.batch.sequence > lane.ordered && $0.batch.transactions.contains(transaction) }
          ?? false
      }
  }

  /// Lets the own lane take this transaction once more.
  public mutating func allowRepetition(of transaction: Digest) { own.remembered.remove(transaction) }

  /// What the own lane holds beyond a cut, sealed or not, oldest first: for the lanes that come after these.
  public func unordered(after cut: LaneCut) -> [[UInt8]] {
    guard let index else { return [] }
    let ordered = cut.sequence(of: index)
    let sealed = lanes[Int(index)].chain.unfinal.filter { $0.sequence > ordered }.flatMap(\.transactions)
    return sealed + own.open
  }

  /// D1: the transactions of the own branch, oldest first, if `cut` is about to be final along another one. Nothing continues
  /// this branch then, so they may be submitted once more.
  public mutating func abandonBranch(beside cut: LaneCut) -> [[UInt8]] {
    guard let index, let tip = cut.tip(of: index), tip.sequence > lanes[Int(index)].chain.base.sequence,
      !lanes[Int(index)].chain.isMain(tip.point)
    else { return [] }
    let chain = lanes[Int(index)].chain
    let transactions = chain.main.flatMap { chain[$0]?.batch.transactions ?? [] }
    for transaction in transactions { own.remembered.remove(Blake2b.hash(transaction)) }
    return transactions
  }

  mutating func submit(
    _ transaction: [UInt8], digest: Digest, mayWait: Bool, at now: Instant, into effects: inout [Effect]
  ) {
    if let refusal = refusal(of: transaction) {
      effects.append(.refused(transaction: digest, refusal))
      return
    }
    guard own.remembered.insert(digest, limit: settings.rememberedTransactions) else {  // D8
      effects.append(.refused(transaction: digest, .duplicate))
      return
    }
    if own.open.isEmpty { own.openSince = now }
    own.mayOpenBatchWait = mayWait && (own.open.isEmpty || own.mayOpenBatchWait)
    own.open.append(transaction)
    own.openBytes += transaction.count
  }

  private func refusal(of transaction: [UInt8]) -> LaneRefusal? {
    if index == nil || !own.memory.isWhole { return .noLane }
    if transaction.isEmpty { return .empty }
    if transaction.count > LaneLimits.transactionBytes { return .tooLarge }
    return canAccept(bytes: transaction.count) ? nil : .backPressure
  }

  /// Something of the lane is sealed and not yet ordered.
  var isInFlight: Bool {
    guard let index else { return false }
    return lanes[Int(index)].chain.tip.sequence > lanes[Int(index)].ordered
  }

  /// The lane's end is known: no batch of its own that this node does not hold is out there. It would be after a journal
  /// that lost its end, and sealing at a used sequence would fork the lane. What hangs on a branch that finality has passed
  /// by has forked it already: then the lane goes on where it is final (D1).
  private func ownLaneIsWhole(_ index: ValidatorIndex) -> Bool {
    let lane: Int = Int(index)
    return own.memory.isWhole && lanes[lane].chain.tip.sequence >= lanes[lane].ordered
      && (lanes[lane].chain.loose.isEmpty || lanes[lane].chain.missingPredecessors.isEmpty)
  }

  /// D2: when the open batch is to be sealed; nil if there is none, or no room for it.
  func sealDue(at now: Instant) -> Instant? {
    guard let index, !own.open.isEmpty, ownLaneIsWhole(index),
      lanes[Int(index)].hasRoom(within: settings.batchesAhead)
    else { return nil }
    if isOpenBatchFull { return now }
    if !isInFlight { return max(now, intervalEnd) }
    // BOUND-1: proofs advance a lane by a limited number of batches, so a lane that needs them fills the later ones.
    let isBeyondProofs: Bool = lanes[Int(index)].chain.tip.sequence >= lanes[Int(index)].provableEnd
    if view < own.eagerUntil && isBeyondProofs { return nil }
    return max(own.openSince.saturatingAdding(sealDelay), intervalEnd)
  }

  /// D2: the time that ordering takes at present, which is longer than a view. So this timer fires only where views are slow or
  /// have stopped; otherwise `Input.seal` comes first.
  private var sealDelay: Int64 {
    let delay: Int64 = min(max(settings.sealDelay, own.pace), settings.sealDelayMax)
    guard isInFallback, let index else { return delay }
    // BOUND-5: doubled for every four batches in flight, or a slow election would fill the lane with tiny ones.
    let inFlight: UInt64 = lanes[Int(index)].chain.tip.sequence.subtracting(lanes[Int(index)].ordered) ?? 0
    return delay.multiplied(by: 1 << Int64(min(inFlight / 4, 16))) ?? .max
  }

  var isOpenBatchFull: Bool {
    own.openBytes >= LaneLimits.sealBytes || own.open.count >= LaneLimits.batchTransactions
  }

  /// Only while `sealDue` gives a time.
  mutating func seal(at now: Instant, into effects: inout [Effect]) {
    guard let index else { return }
    let wasInFlight = isInFlight
    let tip = lanes[Int(index)].chain.tip
    var batch = LaneBatch(
      lane: index, sequence: tip.sequence + 1, previousHash: tip.hash, transactions: own.open)
    var header = batch.header
    let hash = header.hash(chain: chain)
    batch.signature = signer.sign(hash.bytes)
    header.signature = batch.signature
    own.open = []
    own.openBytes = 0
    lanes[Int(index)].chain.insert(HeldBatch(batch, header: header, hash: hash))
    own.noteSealed(batch.sequence, at: now)
    noteNewBatch(at: now)
    statistics.sealed &+= 1
    effects.append(.persist(.batch(batch)))  // D1: no other batch of this sequence, ever
    effects.append(.broadcast(.batch(batch)))
    effects.append(.held(batch, hash))
    if !wasInFlight { restartSolicitation(at: now) }
    if view < own.eagerUntil, own.proving == nil { own.solicitAt = now }
  }
}
