// Serving observers: peers that are no validators. They are pushed final blocks with their proofs, may ask
// for earlier ones, may probe for linearizable reads and hand in transactions. Nothing else that they say is even decoded.

import Clearing
import Consensus
import Execution
import Gossip
import Ledger
public import Primitives
import Sodium
import StateSync
import Threshold
import Wire

extension Replica {
  /// Observers that are connected.
  public var observers: Int { audience.count }
  /// Whether another observer sends this one the final blocks (N8).
  public var followsObserver: Bool { overlay.hasSource }

  /// The last block that an observer has, as far as it asks this node for more.
  public func progress(of observer: ValidatorIndex) -> Height? { audience[observer]?.next.map { $0 > 0 ? $0 - 1 : 0 } }

  func isObserver(_ peer: ValidatorIndex) -> Bool { Int(peer) >= committee.n }

  mutating func admit(_ observer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    audience.admit(observer, at: now.monotonic)
    effects.append(.send(to: observer, .tip(committed)))
    if let newest = certifier.newest { effects.append(.send(to: observer, .certificate(newest))) }
  }

  /// O1: the cheap checks first. The first byte of a message is its kind.
  mutating func hear(_ bytes: [UInt8], from observer: ValidatorIndex, at now: Moment, into effects: inout [Effect]) {
    guard audience[observer] != nil else { return }
    guard audience[observer]?.messages.take(1, at: now.monotonic) == true else {
      counters.observerMessagesRefused &+= 1
      return strike(observer, 1, "sends too much", into: &effects)
    }
    guard let kind = bytes.first, index == nil ? PeerMessage.isForNeighbours(kind) : PeerMessage.isForValidators(kind)
    else {
      counters.observerMessagesRefused &+= 1
      // E3: one that was a validator and has not heard of the change yet means no harm, and has to hear of it.
      // Nor does one that is a validator by now, where this node is the one that has not come so far.
      let mayChange = committee.epoch > 0 || isCommitteeOver || system.finalKeys.successors != nil
      guard !mayChange || !PeerMessage.isOfCommittee(bytes.first ?? 0) else { return }
      return strike(observer, Audience.strikesOfForbidden, "sends what only validators may", into: &effects)
    }
    // N8: what a former source still had on its way is not worth decoding.
    guard !PeerMessage.kindsOfBlocks.contains(kind) || overlay.isSource(observer) else { return }
    guard let message = try? PeerMessage(bytes, newestVersion: settings.newestVersion) else {
      counters.malformedMessages &+= 1
      return strike(observer, Audience.strikesOfForbidden, "sends malformed messages", into: &effects)
    }
    switch message {
    case .getBlocks(let height):
      audience.asked(observer, from: max(1, height), at: now.monotonic)
      serveObservers(at: now.monotonic, into: &effects)
    case .getState(let query):
      if query == .newest { wantCheckpoint(at: now.monotonic) }
      audience.asked(observer, for: query)
      serveObservers(at: now.monotonic, into: &effects)
    case .readProbe(let nonce): answerProbe(nonce, from: observer, into: &effects)
    case .transaction(let transaction): takeIn(transaction, from: observer, at: now, into: &effects)
    case .overlay(let message): stepOverlay(.message(from: observer, message), at: now.monotonic, into: &effects)
    case .tip(let height): stepOverlay(.holds(observer, height), at: now.monotonic, into: &effects)
    case .certificate(let certificate):
      hear(certificate, fromNeighbour: observer, at: now.monotonic, into: &effects)
    case .successions(let successions): take(successions, from: observer, at: now)
    case .blocks(let blocks) where blocks.isEmpty: noteMissingBlocks(at: observer)
    case .blocks(let blocks): takeOwn(blocks, from: observer, at: now, into: &effects)
    case .state(let query, let bytes): take(bytes, for: query, from: observer, at: now.monotonic, into: &effects)
    case .ancestorBlocks(let blocks, let proof):
      takeOwn(blocks.ending(with: proof), from: observer, at: now, into: &effects)
    case .splitCheckpoint(let bytes): take(bytes, for: .newest, from: observer, at: now.monotonic, into: &effects)
    default: break
    }
  }

  private mutating func strike(
    _ observer: ValidatorIndex, _ strikes: Int, _ reason: String, into effects: inout [Effect]
  ) {
    if audience.strike(observer, strikes) { dismissObserver(observer, reason, into: &effects) }
  }

  private mutating func dismissObserver(
    _ observer: ValidatorIndex, _ reason: String, into effects: inout [Effect]
  ) {
    audience.leave(observer)
    counters.observersDismissed &+= 1
    effects.append(.dismiss(observer, reason))
  }

  // MARK: Blocks

  /// O3: answers from the ledger whoever asked for blocks that it holds.
  mutating func serveObservers(at now: Instant, into effects: inout [Effect]) {
    while let (observer, load) = audience.nextLoad(upTo: committed, at: now) {
      switch load {
      case .blocks(let height): effects.append(.loadBlocks(for: observer, from: height))
      case .state(let query): effects.append(.loadState(for: observer, query))
      }
    }
  }

  mutating func loaded(
    _ blocks: [FinalBlock], for observer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    guard audience.loaded(observer, from: blocks.first?.proposal.header.height, bytes: Self.bytes(of: blocks)),
      let last = blocks.last?.proposal.header.height
    else {
      // A history that begins later: somebody else may have it.
      guard blocks.isEmpty, audience[observer] != nil else { return }
      audience[observer]?.next = nil
      return effects.append(.send(to: observer, .blocks([])))
    }
    var blocks = blocks
    // Those that came after their blocks, and were not in the ledger when it was read. Nobody sends them later.
    for place in blocks.indices where blocks[place].groupCertificate == nil {
      blocks[place].groupCertificate = certifier.certificate(at: blocks[place].proposal.header.height)
    }
    effects.append(.send(to: observer, .answer(blocks)))
    audience.answered(observer, upTo: last + 1, at: now)
  }

  /// N8: final blocks with a certified state go from memory to whoever has everything below them, encoded once for all who wait
  /// at one height. From a validator when they are in its ledger, for till then most have the group's certificate; from an
  /// observer as they have come, so that nobody down the line waits for its execution or its disk.
  mutating func passOn(through height: Height = .max, at now: Instant, into effects: inout [Effect]) {
    guard
      let last = finalChain.lastIndex(where: { hash in
        blocks[hash].map { $0.stateCertificate != nil && $0.header.height <= height } ?? false
      })
    else { return }
    while let first = audience.waited(above: committed, through: committed + Height(last) + 1, at: now) {
      guard let sent = finalBlocks(finalChain[Int(first - committed) - 1...last]), let end = sent.last else { return }
      let waiting = audience.waiting(for: first, at: now)
      let message = PeerMessage.blocks(sent).wireBytes
      effects.append(.publish(to: waiting, message))
      let certified = sent.last { $0.groupCertificate != nil }?.proposal.header.height ?? 0
      for observer in waiting {
        audience.answered(observer, upTo: end.proposal.header.height + 1, encoded: message.count, at: now)
        audience.certified(observer, certified)
      }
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
    stepOverlay(.tick, at: now, into: &effects)
    for observer in audience.late(at: now) {
      dismissObserver(observer, "reads too slowly", into: &effects)
    }
    serveObservers(at: now, into: &effects)
  }

  /// N7: a certificate that came too late for its block, to those who have had the block from here.
  mutating func tellFollowers(
    _ certificate: GroupCertificate, except sender: ValidatorIndex?, into effects: inout [Effect]
  ) {
    let followers = audience.followers(above: certificate.height).filter { $0 != sender }
    guard !followers.isEmpty else { return }
    for follower in followers { audience.certified(follower, certificate.height) }
    effects.append(.publish(to: followers, PeerMessage.certificate(certificate).wireBytes))
  }

  /// N7: the newest certificate, to whoever may not have it, and how far this ledger is. At once after a pause; then what has
  /// come meanwhile, together, for each message wakes a node up.
  mutating func announce(at now: Instant, into effects: inout [Effect]) {
    let isCertificateDue =
      certifier.highestCertified > audience.told.certified && now - audience.told.certifiedAt >= Audience.pause
    let pause = committed > audience.told.height ? Audience.pause : Audience.silence
    guard isCertificateDue || now - audience.told.heightAt >= pause else { return }
    if isCertificateDue, let newest = certifier.newest {
      let others = audience.numbers.filter { (audience[$0]?.certified ?? 0) < newest.height }
      if !others.isEmpty { effects.append(.publish(to: others, PeerMessage.certificate(newest).wireBytes)) }
      (audience.told.certified, audience.told.certifiedAt) = (newest.height, now)
    }
    if committed > audience.told.height || now - audience.told.heightAt >= pause {
      let all = audience.numbers
      if !all.isEmpty { effects.append(.publish(to: all, PeerMessage.tip(committed).wireBytes)) }
      (audience.told.height, audience.told.heightAt) = (committed, now)
    }
  }

  // MARK: Transactions

  /// O5: bounded before anything is verified; the host checks the signature elsewhere.
  private mutating func takeIn(
    _ transaction: [UInt8], from observer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    if KeyMessageEnvelope.isOne(transaction) {
      return takeIn(keyMessage: transaction, from: observer, at: now, into: &effects)
    }
    guard let listener = audience[observer], listener.checks < Audience.checksMax,
      transaction.count <= TransactionCheck.bytesMax,
      audience[observer]?.transactionBytes.take(Int64(transaction.count), at: now.monotonic) == true,
      index == nil || lanes.canAccept(bytes: transaction.count)
    else {
      counters.observerTransactionsRefused &+= 1
      return
    }
    audience[observer]?.checks += 1
    effects.append(.check(transaction, from: observer))
  }

  /// Somebody who is to become a validator has no lane yet.
  private mutating func takeIn(
    keyMessage bytes: [UInt8], from observer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    guard index != nil, bytes.count <= TransactionCheck.bytesMax,
      audience[observer]?.keyMessages.take(1, at: now.monotonic) == true, lanes.canAccept(bytes: bytes.count),
      isOfSuccessor(bytes)
    else {
      counters.observerTransactionsRefused &+= 1
      return
    }
    stepLanes(.submit(transaction: bytes, isMoreComing: false), at: now)
  }

  /// A transaction of an observer whose signature was looked at; nil where the ledger holds its receipt, or it expired.
  mutating func takeIn(
    _ bytes: [UInt8], _ input: TransactionInput?, from observer: ValidatorIndex, at now: Moment,
    into effects: inout [Effect]
  ) {
    if let checks = audience[observer]?.checks { audience[observer]?.checks = max(0, checks - 1) }
    guard let input else { return }
    guard input.signatureValid else {
      counters.observerTransactionsRefused &+= 1
      return strike(observer, Audience.strikesOfForbidden, "hands in forged transactions", into: &effects)
    }
    if index == nil {
      if passed.add(input.hash, at: now.monotonic) { passOn(bytes, from: observer, into: &effects) }
      return
    }
    // Of nobody; or on its way already, from here or from a client of this node.
    guard input.transaction.map({ clearing.tables.accounts.contains(AccountKey($0.account)) }) ?? false,
      submitted[input.hash] == nil, tickets[input.hash] == nil,
      tickets.count + submitted.count < Self.waitingTransactionsMax, lanes.canAccept(bytes: bytes.count)
    else {
      counters.observerTransactionsRefused &+= 1
      return
    }
    counters.observerTransactions &+= 1
    submitted[input.hash] = input
    stepLanes(.submit(transaction: bytes, isMoreComing: false), at: now)
  }
}

extension PeerMessage {
  /// O1: whether an observer may send this kind to a validator.
  static func isForValidators(_ kind: UInt8) -> Bool { [3, 6, 11, 16, 18].contains(kind) }

  /// What observers say to each other. A probe of one that takes this node for a validator means no harm.
  static func isForNeighbours(_ kind: UInt8) -> Bool { [3, 5, 6, 7, 9, 11, 16, 18, 19, 24, 26, 27].contains(kind) }

  static let kindsOfBlocks: [UInt8] = [7, 26]

  /// What validators alone say to each other, or `bound`, and tell whoever is connected of their tips and certificates.
  static func isOfCommittee(_ kind: UInt8) -> Bool { [1, 2, 4, 5, 8, 9, 10, 12, 13, 17, 20].contains(kind) }

  /// O2: what an observer listens to. It takes no part in agreement or lanes.
  var isForObservers: Bool {
    switch self {
    case .readAnswer, .tip, .blocks, .certificate, .overlay, .state, .ancestorBlocks, .splitCheckpoint, .successions:
      true
    case .repair: false
    case .consensus, .lane, .readProbe, .getBlocks, .nonces, .share, .transaction, .bound, .echo, .echoed, .getState:
      false
    }
  }
}
