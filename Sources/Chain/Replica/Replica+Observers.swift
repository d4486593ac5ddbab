// Serving observers: peers that are no validators. They are pushed final blocks with their proofs, may ask
// for earlier ones, may probe for linearizable reads and hand in transactions. Nothing else that they say is even decoded.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
public import Primitives
import StateSync
import Threshold
import Wire

extension Replica {
  /// Observers that are connected.
  public var observers: Int { observerService.count }
  /// Whether another observer sends this one the final blocks (OVERLAY-8).
  public var followsObserver: Bool { observerService.overlay.hasSource }
  /// OBS-11: the transactions a second that the connected validators grant this observer together.
  public var gatewayAllowance: Int64 { follower.allowance }
  /// OBS-11: the committee has just changed, and this observer queues transactions until it is connected again.
  public var isHandingOver: Bool { follower.isHandingOver }

  /// The last block that an observer has, as far as it asks this node for more.
  public func progress(of observer: ValidatorIndex) -> Height? { observerService.progress(of: observer) }

  func isObserver(_ peer: ValidatorIndex) -> Bool { Int(peer) >= committee.n }

  mutating func admit(_ observer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    laterPeers.disconnected(observer)
    observerService.admit(observer, at: now.monotonic)
    effects.append(.send(to: observer, .tip(servedHeight)))
    if confirmation.isConfirmed, let newest = certifier.newest {
      effects.append(.send(to: observer, .certificate(newest)))
    }
  }

  /// OBS-1: the cheap checks first. The first byte of a message is its kind.
  mutating func hear(_ bytes: [UInt8], from observer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    guard observerService.isConnected(observer), !hearAsLaterPeer(bytes, from: observer, at: now, into: &effects)
    else { return }
    guard observerService.admitMessage(from: observer, at: now.monotonic) else {
      counters.observerMessagesRefused &+= 1
      return strike(observer, 1, "exceeds its rate limit", into: &effects)
    }
    guard let kind = bytes.first,
      role.isObserver ? PeerMessage.isForNeighbours(kind) : PeerMessage.isForValidators(kind)
    else {
      counters.observerMessagesRefused &+= 1
      // RECONF-3: one that was a validator and has not heard of the change yet means no harm, and has to hear of it.
      // Nor does one that is a validator by now, where this node is the one that has not come so far.
      let mayChange = committee.epoch > 0 || isCommitteeOver || system.finalKeys.successors != nil
      guard !mayChange || !PeerMessage.isOfCommittee(bytes.first ?? 0) else { return }
      return strike(observer, Audience.strikesOfForbidden, "sends validator-only messages", into: &effects)
    }
    // OVERLAY-8: what a former source still had on its way is not worth decoding.
    guard !PeerMessage.kindsOfBlocks.contains(kind) || observerService.overlay.isSource(observer) else { return }
    guard let message = try? PeerMessage(bytes, newestVersion: settings.newestVersion) else {
      counters.malformedMessages &+= 1
      return strike(observer, Audience.strikesOfForbidden, "sends malformed messages", into: &effects)
    }
    switch message {
    case .getBlocks(let height):
      observerService.asked(by: observer, from: height, at: now.monotonic)
      serveObservers(at: now.monotonic, into: &effects)
    case .getState(let query):
      if query == .newest { wantCheckpoint(at: now.monotonic) }
      observerService.asked(by: observer, for: query)
      serveObservers(at: now.monotonic, into: &effects)
    case .readProbe(let nonce): answerProbe(nonce, from: observer, into: &effects)
    case .wantCertificates: wantCertificates(at: now.monotonic, into: &effects)
    case .successorRepair(let message): take(ofSuccessor: message, from: observer, at: now.monotonic, into: &effects)
    case .transaction(let transaction): takeIn(transaction, from: observer, at: now, into: &effects)
    case .overlay(let message):
      observerService.stepOverlay(.message(from: observer, message), at: now.monotonic, into: &effects)
    case .tip(let height): observerService.stepOverlay(.holds(observer, height), at: now.monotonic, into: &effects)
    case .certificate(let certificate):
      hear(certificate, fromNeighbour: observer, at: now.monotonic, into: &effects)
    case .successions(let successions): take(successions, from: observer, at: now)
    case .blocks(let blocks) where blocks.isEmpty: noteMissingBlocks(at: observer)
    case .blocks(let blocks): takeOwn(blocks, from: observer, at: now, into: &effects)
    case .state(let query, let bytes): take(bytes, for: query, from: observer, at: now, into: &effects)
    case .ancestorBlocks(let blocks, let proof):
      takeOwn(blocks.ending(with: proof), from: observer, at: now, into: &effects)
    case .splitCheckpoint(let bytes): take(bytes, for: .newest, from: observer, at: now, into: &effects)
    default: break
    }
  }

  private mutating func strike(
    _ observer: ValidatorIndex, _ strikes: Int, _ reason: String, into effects: inout [Effect]
  ) {
    if observerService.strike(observer, strikes, reason, into: &effects) { counters.observersDismissed &+= 1 }
  }

  // MARK: Blocks

  /// OBS-3: answers from the ledger whoever asked for blocks that it holds.
  mutating func serveObservers(at now: Instant, into effects: inout [Effect]) {
    observerService.serve(committed: committed, at: now, into: &effects)
  }

  /// OVERLAY-8: final blocks with a certified state go from memory to whoever has everything below them, encoded once
  /// for all who wait at one height. Nobody down the line waits for this node's disk, or for an observer's execution.
  mutating func passOn(at now: Instant, into effects: inout [Effect]) {
    guard observerService.count > 0,
      let last = blocks.finalChain.lastIndex(where: { blocks[$0]?.stateCertificate != nil })
    else { return }
    let top: Height = committed + Height(last) + 1
    while let first = observerService.lowestAwaited(above: committed, through: top, at: now) {
      guard let sent = finalBlocks(blocks.finalChain[Int(first - committed) - 1...last]) else { return }
      observerService.publish(sent, from: first, at: now, into: &effects)
    }
  }

  /// As many of these as fit into one message and end with a certified state; nil where there are none, or not all of their
  /// data is here.
  private func finalBlocks(_ chain: ArraySlice<Digest>) -> [FinalBlock]? {
    var sent: [FinalBlock] = []
    var proven = 0
    var room = FinalBlock.Room()
    for hash in chain {
      guard let block = blocks[hash], let certificate = block.certificate, let batches = block.batches,
        room.take(batches.reduce(block.proposal.wireBytes.count) { $0 + $1.batch.encodedBytes })
      else { break }
      sent.append(
        FinalBlock(
          proposal: block.proposal, batches: batches.map(\.batch), certificate: certificate,
          stateCertificate: block.stateCertificate,
          groupCertificate: block.groupCertificate ?? certifier.pending.first { $0.headerHash == hash }))
      if block.stateCertificate != nil { proven = sent.count }
    }
    return proven > 0 ? Array(sent.prefix(proven)) : nil
  }

  /// With the tips for the validators.
  mutating func attendToObservers(at now: Instant, into effects: inout [Effect]) {
    observerService.stepOverlay(.tick, at: now, into: &effects)
    observerService.remindGateways(into: &effects)
    counters.observersDismissed &+= UInt64(observerService.dismissSlowReaders(at: now, into: &effects))
    serveObservers(at: now, into: &effects)
  }

  // MARK: Transactions

  /// OBS-5: bounded before anything is verified; the host checks the signature elsewhere.
  private mutating func takeIn(
    _ transaction: [UInt8], from observer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    if KeyMessageEnvelope.isOne(transaction) {
      return takeIn(keyMessage: transaction, from: observer, at: now, into: &effects)
    }
    let hasRoom: Bool = role.isObserver || laneAccepts(transactionBytes: transaction.count)
    if !observerService.beginCheck(of: transaction, from: observer, hasRoom: hasRoom, at: now.monotonic, into: &effects)
    {
      counters.observerTransactionsRefused &+= 1
    }
  }

  /// Somebody who is to become a validator has no lane yet.
  private mutating func takeIn(
    keyMessage bytes: [UInt8], from observer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    guard role.isValidator, bytes.count <= TransactionCheck.bytesMax,
      observerService.admitKeyMessage(from: observer, at: now.monotonic), lanes.canAccept(bytes: bytes.count),
      isOfSuccessor(bytes) || isCommitteeKeyMessageOfSuccessor(bytes) || isRefusalOfSuccessor(bytes)
    else {
      counters.observerTransactionsRefused &+= 1
      return
    }
    ordering.stepLanes(.submit(transaction: bytes, isMoreComing: false), at: now)
  }

  /// A transaction of an observer whose signature was looked at; nil where the ledger holds its receipt, or it expired. Returns
  /// whether it entered the own lane.
  mutating func takeIn(
    _ bytes: [UInt8], _ input: TransactionInput?, from observer: ValidatorIndex, isMoreComing: Bool, at now: Moment,
    into effects: inout [Effect]
  ) -> Bool {
    observerService.finishCheck(for: observer)
    guard let input else { return false }
    guard input.signatureValid || Mutant.has(.gatewaySignatureTrusted) && observerService.isGateway(observer) else {
      counters.observerTransactionsRefused &+= 1
      strike(observer, Audience.strikesOfForbidden, "submits transactions with invalid signatures", into: &effects)
      return false
    }
    if role.isObserver {
      if follower.admitRelay(of: input.hash, at: now.monotonic) { passOn(bytes, from: observer, into: &effects) }
      return false
    }
    // Of nobody; or on its way already, from here or from a client of this node.
    guard
      input.transaction.map({ clearing.market.portfolios.tables.accounts.contains(AccountKey($0.account)) }) ?? false,
      mempool.acceptsForwarded(input.hash), !sealing.isDeferred(input.hash), laneAccepts(transactionBytes: bytes.count)
    else {
      counters.observerTransactionsRefused &+= 1
      return false
    }
    counters.observerTransactions &+= 1
    mempool.keepCheck(input)
    timeFinality(of: bytes, hash: input.hash, at: now)
    addToLane(clientTransaction: bytes, hash: input.hash, isMoreComing: isMoreComing, at: now)
    return true
  }
}
