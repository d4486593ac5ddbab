// What a node does for the observers that are connected to it (OBS-1 to OBS-3), and its place in their overlay
// (OVERLAY-1 to OVERLAY-9).

import Consensus
import Execution
import Gossip
import Primitives
import StateSync
import Threshold
import Wire

/// Validators and observers both run one. Overlay neighbours are members of the audience, so the two change together.
struct ObserverService {
  private(set) var overlay: Overlay
  private var audience: Audience
  /// Empty between steps, except for what a change of committee leaves for the next one.
  private var overlayEffects: [Overlay.Effect] = []
  /// OBS-6, as the network was last told.
  private var expected: [PublicKey]?
  /// What everybody was told last, and when.
  private var told: (height: Height, heightAt: Instant, certified: Height, certifiedAt: Instant) = (0, 0, 0, 0)
  private let observersMax: Int
  private let gateways: Set<NodeKey>
  private let allowance: GatewayAllowance

  init(key: PublicKey, validators: Int, isValidator: Bool, settings: ReplicaSettings, seed: UInt64) {
    (observersMax, gateways, allowance) = (settings.observersMax, settings.gateways, settings.gatewayAllowance)
    expected = gateways.isEmpty ? [] : nil
    audience = Audience(after: validators, limit: observersMax)
    overlay = Overlay(key: NodeKey(ofIdentity: key), isValidator: isValidator, settings: settings.overlay, seed: seed)
  }

  /// Peers are numbered anew, so every observer has to be admitted again.
  mutating func changeCommittee(validators: Int, isValidator: Bool, at now: Instant) {
    audience = Audience(after: validators, limit: observersMax)
    told = (0, 0, 0, 0)
    overlay.step(.renumbered(isValidator: isValidator), at: now, into: &overlayEffects)
  }

  // MARK: Sessions

  var count: Int { audience.count }

  func isConnected(_ observer: ValidatorIndex) -> Bool { audience[observer] != nil }

  func isGateway(_ observer: ValidatorIndex) -> Bool { audience[observer]?.isGateway == true }

  /// The last block that an observer has, if it has asked for more.
  func progress(of observer: ValidatorIndex) -> Height? { audience[observer]?.next.map { $0 > 0 ? $0 - 1 : 0 } }

  mutating func admit(_ observer: ValidatorIndex, at now: Instant) { audience.admit(observer, at: now) }

  /// OBS-11: gives an observer that has just been admitted its allowance, if it is a gateway.
  mutating func recognise(_ observer: ValidatorIndex, as key: NodeKey, at now: Instant, into effects: inout [Effect]) {
    guard gateways.contains(key), isConnected(observer) else { return }
    audience[observer]?.grant(allowance, at: now)
    effects.append(.send(to: observer, .allowance(allowance)))
  }

  /// A gateway forgets its allowances when it reaches a new committee, which may be after this node did.
  func remindGateways(into effects: inout [Effect]) {
    guard !gateways.isEmpty else { return }
    for observer in audience.numbers where isGateway(observer) {
      effects.append(.send(to: observer, .allowance(allowance)))
    }
  }

  mutating func disconnected(_ observer: ValidatorIndex, at now: Instant, into effects: inout [Effect]) {
    audience.leave(observer)
    stepOverlay(.disconnected(observer), at: now, into: &effects)
  }

  /// Counts misbehaviour against an observer. Returns whether it was dismissed.
  mutating func strike(
    _ observer: ValidatorIndex, _ strikes: Int, _ reason: String, into effects: inout [Effect]
  ) -> Bool {
    guard audience.strike(observer, strikes) else { return false }
    dismiss(observer, reason, into: &effects)
    return true
  }

  /// OBS-3: dismisses those who have stopped reading, and returns how many they were.
  mutating func dismissSlowReaders(at now: Instant, into effects: inout [Effect]) -> Int {
    let late: [ValidatorIndex] = audience.late(at: now)
    for observer in late { dismiss(observer, "reads too slowly", into: &effects) }
    return late.count
  }

  mutating func dismiss(_ observer: ValidatorIndex, _ reason: String, into effects: inout [Effect]) {
    audience.leave(observer)
    effects.append(.dismiss(observer, reason))
  }

  // MARK: Allowances

  /// OBS-1: charges one message; false if the observer has sent too many.
  mutating func admitMessage(from observer: ValidatorIndex, at now: Instant) -> Bool {
    if Mutant.has(.gatewayAllowanceIgnored), isGateway(observer) { return true }
    return audience[observer]?.messages.take(1, at: now) == true
  }

  mutating func admitKeyMessage(from observer: ValidatorIndex, at now: Instant) -> Bool {
    audience[observer]?.keyMessages.take(1, at: now) == true
  }

  /// OBS-5: charges a transaction and asks the host to check it; false if it is beyond a limit or the node has no room
  /// for it.
  mutating func beginCheck(
    of transaction: [UInt8], from observer: ValidatorIndex, hasRoom: Bool, at now: Instant, into effects: inout [Effect]
  ) -> Bool {
    guard let listener = audience[observer],
      listener.checks < (listener.isGateway ? Audience.gatewayChecksMax : Audience.checksMax),
      transaction.count <= TransactionCheck.bytesMax,
      audience[observer]?.transactionBytes.take(Int64(transaction.count), at: now) == true, hasRoom
    else { return false }
    audience[observer]?.checks += 1
    effects.append(.check(transaction, from: observer))
    return true
  }

  mutating func finishCheck(for observer: ValidatorIndex) {
    if let checks = audience[observer]?.checks { audience[observer]?.checks = max(0, checks - 1) }
  }

  // MARK: Blocks and states from the ledger

  mutating func asked(by observer: ValidatorIndex, from height: Height, at now: Instant) {
    audience.asked(observer, from: max(1, height), at: now)
  }

  mutating func asked(by observer: ValidatorIndex, for query: StateQuery) { audience.asked(observer, for: query) }

  /// Starts the reads that may begin now, from a ledger that ends at `committed`.
  mutating func serve(committed: Height, at now: Instant, into effects: inout [Effect]) {
    while let (observer, load) = audience.nextLoad(upTo: committed, at: now) {
      switch load {
      case .blocks(let height): effects.append(.loadBlocks(for: observer, from: height))
      case .state(let query): effects.append(.loadState(for: observer, query))
      }
    }
  }

  /// Sends the blocks that the host has read. `certificate` gives the group's signature at a height, if memory has it.
  mutating func loaded(
    _ blocks: [FinalBlock], for observer: ValidatorIndex, certificate: (Height) -> GroupCertificate?, at now: Instant,
    into effects: inout [Effect]
  ) {
    guard audience.loaded(observer, from: blocks.first?.proposal.header.height, bytes: blocks.bytesRead),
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
      blocks[place].groupCertificate = certificate(blocks[place].proposal.header.height)
    }
    effects.append(.send(to: observer, .answer(blocks)))
    audience.answered(observer, upTo: last + 1, at: now)
  }

  /// The host has read `bytes` of a state. False if the observer is gone.
  mutating func loadedState(bytes: Int, for observer: ValidatorIndex) -> Bool {
    audience.loadedState(observer, bytes: bytes)
  }

  // MARK: Blocks and certificates from memory

  /// Until then blocks may wait for an observer's next push.
  var pausedUntil: Instant { audience.pausedUntil }

  /// The lowest height in this range from which an observer may be sent blocks from memory.
  func lowestAwaited(above floor: Height, through top: Height, at now: Instant) -> Height? {
    audience.waited(above: floor, through: top, at: now)
  }

  /// OVERLAY-8: sends consecutive blocks, encoded once, to all who wait for `first`.
  mutating func publish(_ blocks: [FinalBlock], from first: Height, at now: Instant, into effects: inout [Effect]) {
    guard let end = blocks.last?.proposal.header.height else { return }
    let waiting: [ValidatorIndex] = audience.waiting(for: first, at: now)
    let message: [UInt8] = PeerMessage.blocks(blocks).wireBytes
    effects.append(.publish(to: waiting, message))
    let certified: Height = blocks.last { $0.groupCertificate != nil }?.proposal.header.height ?? 0
    for observer in waiting {
      audience.answered(observer, upTo: end + 1, encoded: message.count, at: now)
      audience.certified(observer, certified)
    }
  }

  /// The peer has shown that it holds the group certificate of this height.
  mutating func noteCertificate(at height: Height, heldBy peer: ValidatorIndex) { audience.certified(peer, height) }

  /// OVERLAY-7: a certificate that came too late for its block, to those who have had the block from here.
  mutating func tellFollowers(
    _ certificate: GroupCertificate, except sender: ValidatorIndex?, into effects: inout [Effect]
  ) {
    let followers = audience.followers(above: certificate.height).filter { $0 != sender }
    guard !followers.isEmpty else { return }
    for follower in followers { audience.certified(follower, certificate.height) }
    effects.append(.publish(to: followers, PeerMessage.certificate(certificate).wireBytes))
  }

  /// OVERLAY-7: the newest certificate, to whoever may not have it, and how far this ledger is. At once after a pause;
  /// then what has come meanwhile, together, for each message wakes a node up.
  mutating func announce(
    committed: Height, highestCertified: Height, newest: @autoclosure () -> GroupCertificate?, at now: Instant,
    into effects: inout [Effect]
  ) {
    let isCertificateDue =
      highestCertified > told.certified && now - told.certifiedAt >= Audience.pause
    let pause = committed > told.height ? Audience.pause : Audience.silence
    guard isCertificateDue || now - told.heightAt >= pause else { return }
    if isCertificateDue, let newest = newest() {
      let others = audience.numbers.filter { (audience[$0]?.certified ?? 0) < newest.height }
      if !others.isEmpty { effects.append(.publish(to: others, PeerMessage.certificate(newest).wireBytes)) }
      (told.certified, told.certifiedAt) = (newest.height, now)
    }
    if committed > told.height || now - told.heightAt >= pause {
      let all = audience.numbers
      if !all.isEmpty { effects.append(.publish(to: all, PeerMessage.tip(committed).wireBytes)) }
      (told.height, told.heightAt) = (committed, now)
    }
  }

  // MARK: Overlay

  /// OBS-6, OBS-11: reserves places for the nodes with these keys, and for the gateways.
  mutating func expect(_ keys: [PublicKey], at now: Instant, into effects: inout [Effect]) {
    guard keys != expected else { return }
    expected = keys
    let nodes = gateways.union(keys.map(NodeKey.init(ofIdentity:)))
    stepOverlay(.expected(nodes), at: now, into: &effects)
    effects.append(.expect(nodes))
  }

  /// Returns whether a certificate that was announced is worth a look (OVERLAY-7).
  @discardableResult
  mutating func stepOverlay(_ input: Overlay.Input, at now: Instant, into effects: inout [Effect]) -> Bool {
    overlay.step(input, at: now, into: &overlayEffects)
    var due: [Overlay.Effect] = []
    swap(&due, &overlayEffects)
    for effect in due { perform(effect, into: &effects) }
    return due.contains { if case .check = $0 { true } else { false } }
  }

  private mutating func perform(_ effect: Overlay.Effect, into effects: inout [Effect]) {
    switch effect {
    case .dial(let contact): effects.append(.dial(contact))
    case .hangUp(let peer, let reason):
      audience.leave(peer)
      effects.append(.dismiss(peer, reason))
    case .send(let peer, let message): effects.append(.send(to: peer, .overlay(message)))
    case .ask(let peer, let height): if let peer { effects.append(.send(to: peer, .getBlocks(from: height))) }
    case .release(let peer): effects.append(.stopBlocks(from: peer))
    // All neighbours are in the audience, to which `announce` speaks.
    case .check, .spread: break
    }
  }
}
