// The full mesh of validators over TCP: one encrypted session per pair, dialled by the lower index, re-dialled with
// growing, jittered delays; and the sessions of observers, who dial validators and each other (`PeerNetwork+Overlay`) and
// have places and budgets of their own.
// A peer's number is a validator's index, or from the number of validators on an observer's place. Another committee numbers
// its members anew: sessions belong to keys and stay. Every decision is made on the event loop that carries the replica.
// The sockets and their ciphers are on that loop too, unless the node has processors for another (`PeerLoops`).

import Channel
public import Consensus
public import Gossip
public import Governance
public import Logging
public import NIOCore
public import Networking
import Platform
public import Primitives
public import Sodium
import Wire

/// What the mesh needs to know of the network and of this node.
public struct PeerNetworkConfiguration {
  public var chain: Digest
  public var identity: SigningKey
  public var chosen: ChosenPeers
  /// During a rotation in place: the key whose seat this node is taking over. Dialling that validator would reach this node.
  public var formerKey: PublicKey?
  /// Where observers are that the operator named.
  public var named: [AgreementPublicKey: (host: String, port: Int)] = [:]
  /// OBS-11: the observers that may send more, and how many messages a second.
  public var gateways: (keys: Set<AgreementPublicKey>, messagesPerSecond: Int64) = ([], 0)
  /// Places for observers.
  public var observersMax: Int
  public var listenHost: String
  public var listenPort: Int
  /// Largest message and largest unsent backlog of one peer, in bytes.
  public var messageBytesMax: Int
  public var backlogBytesMax: Int
  /// Which start of the node this is (DUP-1); nil for one that need not wait for its place.
  public var life: Life?
  /// V15: of the protocol.
  public var newestVersion: ProtocolVersion
  public var timeouts: SessionTimeouts = SessionTimeouts()

  public init(
    chain: Digest, identity: SigningKey, addresses: [PublicKey: (host: String, port: Int)] = [:],
    fed: Set<PublicKey> = [], observersMax: Int = 0, listenHost: String, listenPort: Int, messageBytesMax: Int,
    backlogBytesMax: Int, life: Life? = nil, newestVersion: ProtocolVersion = newestProtocolVersion
  ) {
    self.chain = chain
    self.identity = identity
    chosen = ChosenPeers(addresses: addresses, fed: fed)
    self.observersMax = observersMax
    self.listenHost = listenHost
    self.listenPort = listenPort
    self.messageBytesMax = messageBytesMax
    self.backlogBytesMax = backlogBytesMax
    self.life = life
    self.newestVersion = newestVersion
  }
}

/// Receives what happens on the mesh; on the event loop.
public protocol PeerNetworkDelegate: AnyObject {
  func peerConnected(_ peer: ValidatorIndex)
  func peerDisconnected(_ peer: ValidatorIndex)
  func peerMessage(_ message: [UInt8], from peer: ValidatorIndex)
  /// DUP-3: this node may speak for its key; once, and before it hears of any peer.
  func mayWork()
  /// DUP-4: another life of this node's key goes on, and this one must not. A sentence for the operator.
  func mustStop(_ reason: String)
  /// Told after `peerConnected` of a node that is no validator. The port is 0 where it dialled this node.
  func observerConnected(_ peer: ValidatorIndex, _ contact: Contact, isDialled: Bool)
  /// `dial` led to no session.
  func unreachable(_ key: AgreementPublicKey)
}

extension PeerNetworkDelegate {
  public func observerConnected(_ peer: ValidatorIndex, _ contact: Contact, isDialled: Bool) {}
  public func unreachable(_ key: AgreementPublicKey) {}
  public func mayWork() {}
  public func mustStop(_ reason: String) {}
}

/// Confined to `loop`: every method must be called there.
public final class PeerNetwork: @unchecked Sendable {
  /// Of the handshake itself; what nodes say after it is agreed on in their greetings.
  private static let handshakeVersion: UInt32 = 1
  /// Largest message that an observer may send, and what may wait to go to one: above a transaction, and above the
  /// answers that may be under way to it.
  static let observerMessageBytesMax = LaneLimits.transactionBytes + 64
  static let observerBacklogBytesMax = 32 << 20
  private static let listenSetting: String = "network.listen"

  let loop: any EventLoop
  let loops: PeerLoops
  public let configuration: PeerNetworkConfiguration
  /// Those of the configuration, after the rotations since.
  private var chosen: ChosenPeers
  let log: Logger
  weak var delegate: (any PeerNetworkDelegate)?

  private let agreementKey: AgreementKey
  private let resolver: HostResolver
  /// The committee and this node's place in it; nil for an observer.
  var members: [Validator] = []
  var index: Int?
  var keys: [AgreementPublicKey?] = []
  var sessions: [PeerSession?] = []
  private var dirty: [Int] = []
  /// OBS-7. Connections from elsewhere in their handshake, by place; those dialled from here are not counted: where
  /// many validators are unreachable they would leave no room for anybody.
  private var gate = HandshakeGate(at: Clock.monotonic)
  private var guests = [PeerSession?](repeating: nil, count: HandshakeGate.places)
  /// Dialling since the last session, by the key of the one who is dialled.
  var backoffs: [AgreementPublicKey: Backoff] = [:]
  private var listener: (any NIOCore.Channel)?
  private var isListening = false
  /// Has this listener while it cannot be bound. The node adds its other listeners.
  public let waitingListeners: WaitingListeners
  private var overdue: Scheduled<Void>?
  private var isOverdue = false
  /// Whose sessions are on their way.
  var dialling: Set<AgreementPublicKey> = []
  /// ASYNC-11: validators to which a slow dial is under way, with the timer after which ordinary dials go on beside it.
  /// Once that has fired, the slow dial no longer counts in `dialling`.
  private var slowDials: [AgreementPublicKey: (timer: Scheduled<Void>, hasFired: Bool)] = [:]
  /// Who is dialled again after a pause.
  private var resting: Set<AgreementPublicKey> = []
  /// Validators that had no place for this observer.
  private var full: Set<AgreementPublicKey> = []
  var stopped = false
  private var jitter: SeededRandom
  /// By validator.
  public private(set) var traffic: [PeerTraffic] = []
  /// Of all observers together.
  public private(set) var observerTraffic = PeerTraffic()
  /// Who has a place among the observers before all others.
  private var expected: Set<AgreementPublicKey> = []
  /// By place.
  private var observerKeys: [AgreementPublicKey?] = []
  var closings = LogLimit()
  private var failures = LogLimit()
  /// When it is to be said that somebody cannot be reached.
  private var unreached: [AgreementPublicKey: Instant] = [:]
  private var dialFaults: DialFaults = DialFaults()
  /// DUP-3, DUP-4.
  var lives: LifeGuard
  /// DUP-4: another process goes on with this node's key.
  public internal(set) var isDuplicate: Bool = false
  var strangers = LogLimit()
  /// Sessions that were refused and are left open for a moment, so that what they were told arrives.
  var leaving: [AgreementPublicKey: PeerSession] = [:]
  /// When a peer was last told of another life of its key.
  var toldAt: [AgreementPublicKey: Instant] = [:]

  /// `members` is the committee at the start, and `index` this node's place in it. `socketLoop` carries the connections.
  public init(
    configuration: PeerNetworkConfiguration, members: [Validator], index: Int?, loop: any EventLoop,
    socketLoop: any EventLoop, log: Logger
  ) {
    self.configuration = configuration
    chosen = configuration.chosen
    self.loop = loop
    loops = PeerLoops(sessions: loop, sockets: socketLoop)
    self.log = log
    agreementKey = configuration.identity.agreementKey()
    resolver = HostResolver(loop: loop, log: log)
    waitingListeners = WaitingListeners(log: log)
    jitter = SeededRandom(seed: SecureRandom.uint64())
    lives = LifeGuard(configuration.life ?? Life(began: 0, bootId: 0), at: Clock.monotonic)
    observerKeys = Array(repeating: nil, count: configuration.observersMax)
    number(members, index)
  }

  private func number(_ members: [Validator], _ index: Int?) {
    chosen.follow(from: self.members, to: members)
    self.members = members
    self.index = index
    keys = members.map { Ed25519.agreementKey(of: $0.key) }
    sessions = Array(repeating: nil, count: members.count + configuration.observersMax)
    traffic = Array(repeating: PeerTraffic(), count: members.count)
    toldAt = [:]
    dialFaults.keep { [keys, configuration] in keys.contains($0) || configuration.named[$0] != nil }
    tellGate()
  }

  private func tellGate() { gate.expect(expected.union(keys.compactMap(\.self))) }

  var ownKey: AgreementPublicKey { agreementKey.publicKey }
  public var validatorCount: Int { members.count }
  /// Validators with whom there is a session.
  public var connectedCount: Int { members.indices.count(where: isConnected) }
  /// Those of them that speak: a session with a machine that has stopped stays open.
  public var heardCount: Int {
    let since = Clock.monotonic - LifeGuard.lease
    return sessions.prefix(validatorCount).count { $0.map { $0.heardAt > since } ?? false }
  }
  public func isConnected(_ peer: Int) -> Bool { sessions.indices.contains(peer) && sessions[peer]?.isSilent == false }
  /// Whether some peer has dialled this node, and is still connected.
  public var hasInboundSession: Bool { sessions.contains { $0.map { $0.isUp && $0.dialled == nil } ?? false } }
  /// The newest version of the protocol that a peer runs; nil without a session.
  public func newestVersion(of peer: Int) -> ProtocolVersion? {
    sessions.indices.contains(peer) ? sessions[peer]?.newestVersion : nil
  }

  /// The validators, and then the peers of the configuration, that cannot be reached.
  public var unreachedPeers: [UnreachedPeer] {
    let now = Clock.monotonic
    func unreached(_ key: AgreementPublicKey?, _ name: String, _ target: (host: String, port: Int)) -> UnreachedPeer? {
      guard let fault = key.flatMap({ dialFaults.lasting(of: $0, at: now) }) else { return nil }
      let address = SocketAddressText(host: target.host, port: UInt16(clamping: target.port))
      return UnreachedPeer(name: name, address: "\(address)", fault: fault)
    }
    let validators = members.indices.filter { isDialled($0) && !isConnected($0) }.compactMap {
      unreached(keys[$0], members[$0].name, address(of: members[$0]))
    }
    let named = configuration.named.filter { !keys.contains($0.key) }.sorted { $0.key < $1.key }
    return validators + named.compactMap { unreached($0.key, "a peer of network.peers", $0.value) }
  }

  private func address(of member: Validator) -> (host: String, port: Int) {
    chosen.address(of: member)
  }

  private func note(_ fault: DialFault, of key: AgreementPublicKey?) {
    guard let key, keys.contains(key) || configuration.named[key] != nil else { return }
    dialFaults.note(fault, of: key, at: Clock.monotonic)
  }

  /// The number of a connected node that is no validator.
  public func observer(_ key: AgreementPublicKey) -> ValidatorIndex? {
    guard let place = observerKeys.firstIndex(of: key), sessions[validatorCount + place]?.isUp == true else {
      return nil
    }
    return ValidatorIndex(truncatingIfNeeded: validatorCount + place)
  }

  /// Nanoseconds to each validator and back, smoothed by the kernel; nil without a session.
  public func roundTrips() -> EventLoopFuture<[Int64?]> {
    EventLoopFuture.whenAllSucceed(sessions.map { $0?.roundTrip() ?? loop.makeSucceededFuture(nil) }, on: loop)
  }

  /// Binds the listener and dials every validator of a higher index. While the address cannot be bound, the node dials
  /// all its peers and keeps trying. The future fails only for a validator's `ListenFault` that `endsStart`.
  ///
  /// The delegate is given here because it must hear of every session: one that is established before anybody listens
  /// would count as not connected for as long as it lasts.
  public func start(reportingTo delegate: any PeerNetworkDelegate) -> EventLoopFuture<Void> {
    self.delegate = delegate
    watchSessions(lookedAt: Clock.monotonic)
    guard index != nil else {
      beginLife()
      dialMissing()
      // Others may follow it, but it does not need them.
      if mayListen { listenSoon() }
      return loop.makeSucceededVoidFuture()
    }
    return listen().flatMapErrorThrowing { [self] error in
      let fault = listenFault(error)
      if fault.endsStart { throw fault }
      retryListening(after: fault)
    }.map { [self] in
      beginLife()
      dialMissing()
      dialOverdue()
    }
  }

  /// For an observer's session until its node is at work.
  private static let beginningMax: Instant = Duration64.minute

  private func watchSessions(lookedAt: Instant) {
    guard !stopped else { return }
    let now = Clock.monotonic
    for (peer, session) in sessions.enumerated() {
      guard let session else { continue }
      if peer >= validatorCount {
        let isLate = !session.isUp && lives.own.isWorking && now - session.openedAt > Self.beginningMax
        if isLate { session.fail("the session did not become active in time") }
      } else if index == nil, session.isUp, now / Duration64.second % 4 == 0 {
        // Whoever catches up as an observer is a validator to others, and says nothing to most of them.
        session.say(.taken(lives.own.standing))
      } else if session.isReported, session.silence(at: now) > configuration.timeouts.silence,
        // While this loop was held up it heard nobody.
        now - lookedAt < 2 * Duration64.second
      {
        suspend(session, as: peer)
      }
    }
    loop.scheduleTask(in: .seconds(1)) { [self] in watchSessions(lookedAt: now) }
  }

  /// ASYNC-11: the link may only be slow, so the session stays open and messages are still sent in it. It ends when a new one
  /// replaces it, or when its backlog is full.
  private func suspend(_ session: PeerSession, as peer: Int) {
    log.info("peer is silent; dialling it again", metadata: ["peer": "\(name(peer))"])
    session.isSilent = true
    // DUP-3: the peer may give this node's lease to another incarnation meanwhile.
    lives.left(members[peer].key)
    delegate?.peerDisconnected(ValidatorIndex(peer))
    if let key: AgreementPublicKey = session.remoteKey { redial(key) }
  }

  /// A silent session speaks again.
  func resume(_ session: PeerSession) {
    session.isSilent = false
    guard let peer: Int = session.peer, session.isUp else { return }
    if members.indices.contains(peer) { lives.taken(by: members[peer].key) }
    judge()
    tellUp(session, as: peer)
  }

  /// Another committee, or other addresses: on the loop. Sessions stay with their keys, and the delegate hears of each
  /// by its new number; those for which there is no place any more end. Where only addresses change, numbers mean the same
  /// as before and nothing is told: the next dial takes the new address.
  ///
  /// `isNewCommittee`: after an upgrade the keys are the same, but the replica has forgotten all sessions (VER-3).
  public func reconfigure(_ members: [Validator], index: Int?, isNewCommittee: Bool = false) {
    guard isNewCommittee || index != self.index || members.map(\.key) != self.members.map(\.key) else {
      return self.members = members
    }
    // A session that breaks while it is flushed has a number that will mean somebody else when the delegate looks at it.
    let told = delegate
    delegate = nil
    flush()
    delegate = told
    let open = sessions.compactMap { $0 }
    let known = zip(keys, traffic).map { ($0, $1) }
    number(members, index)
    for (key, counted) in known {
      if let key, let place = keys.firstIndex(of: key) { traffic[place] = counted }
    }
    for (place, key) in observerKeys.enumerated() where key.map({ keys.contains($0) }) ?? false {
      observerKeys[place] = nil
    }
    if !mayListen {
      listener?.close(promise: nil)
      listener = nil
      isListening = false
      waitingListeners.clear(Self.listenSetting)
    }
    for session in open {
      let isSilentStranger: Bool = session.isSilent && !keys.contains(session.remoteKey)
      guard !isSilentStranger, let peer = place(of: session), peer != index else {
        session.peer = nil
        session.fail("not in the current committee")
        continue
      }
      take(session, as: peer)
    }
    if mayListen, !isListening { listenSoon() }
    dialMissing()
    dialOverdue()
    for (peer, session) in sessions.enumerated() {
      if let session, session.isReported { tellUp(session, as: peer) }
    }
    judge()
  }

  /// OBS-6: from now on these have a place, and somebody else has none where there are too few.
  public func expect(_ nodes: Set<AgreementPublicKey>) {
    expected = nodes
    tellGate()
    if index == nil, nodes.contains(ownKey) { dialMissing() }
  }

  private var mayListen: Bool { index != nil || configuration.observersMax > 0 }

  private func listenSoon() {
    listen().whenFailure { [self] error in retryListening(after: listenFault(error)) }
  }

  private func listenFault(_ error: any Error) -> ListenFault {
    let address = SocketAddressText(host: configuration.listenHost, port: UInt16(clamping: configuration.listenPort))
    return ListenFault(error, setting: Self.listenSetting, address: address)
  }

  private func retryListening(after fault: ListenFault) {
    guard mayListen, !isListening, !stopped else { return }
    waitingListeners.note(fault)
    loop.scheduleTask(in: fault.retryDelay) { [self] in
      if mayListen, !isListening, !stopped { listenSoon() }
    }
  }

  private func listen() -> EventLoopFuture<Void> {
    isListening = true
    return resolver.resolve(configuration.listenHost, port: configuration.listenPort).flatMap { [self] addresses in
      loops.listen(on: addresses[0]) { [self] in open($0, secure: nil, dialled: nil, isSlowDial: false) }
    }.map { [self] channel in
      // Meanwhile this node may have ceased to be a validator, or have become one again.
      guard isListening, listener == nil, !stopped else { return channel.close(promise: nil) }
      listener = channel
      waitingListeners.clear(Self.listenSetting)
    }.flatMapErrorThrowing { [self] error in
      isListening = listener != nil
      throw error
    }
  }

  public func stop() {
    stopped = true
    overdue?.cancel()
    resolver.stop()
    listener?.close(promise: nil)
    for session in sessions { session?.close() }
    loops.toLinks.close()
  }

  // MARK: Sending

  /// Queues a message; it leaves with the next `flush`.
  /// VER-9: a peer that does not run `minimumVersion` gets nothing.
  public func send(_ message: [UInt8], to peer: Int, minimumVersion: ProtocolVersion = 1) {
    guard sessions.indices.contains(peer), let session = sessions[peer], session.isUp,
      session.newestVersion >= minimumVersion
    else { return }
    if session.pending.isEmpty { dirty.append(peer) }
    session.pending.append(message)
    if peer < validatorCount { traffic[peer].send(message) } else { observerTraffic.send(message) }
  }

  /// To every validator.
  public func broadcast(_ message: [UInt8], minimumVersion: ProtocolVersion = 1) {
    for peer in 0..<validatorCount { send(message, to: peer, minimumVersion: minimumVersion) }
  }

  /// Ends the session with an observer, or with a validator that has no place for this one.
  public func dismiss(_ peer: Int, _ reason: String) {
    guard sessions.indices.contains(peer), let session = sessions[peer] else { return }
    if peer < validatorCount, let key = session.remoteKey {
      full.insert(key)
      note(.full, of: key)
    }
    session.fail(reason)
  }

  /// RECONF-6: a peer that this node takes for an observer, and that takes this node for a validator, sends what validators
  /// send each other.
  public func liftLimits(of peer: Int) {
    guard sessions.indices.contains(peer), let session = sessions[peer] else { return }
    session.hasValidatorLimits = true
    session.limitReceived(to: configuration.messageBytesMax)
  }

  /// OBS-8: what the peer sends waits in the kernel until then, and in time with the peer.
  public func rest(_ peer: Int, until end: Instant) {
    guard sessions.indices.contains(peer), let session = sessions[peer] else { return }
    log.warning("temporarily ignoring a validator that sent invalid signatures", metadata: ["peer": "\(name(peer))"])
    session.rest(until: end)
  }

  /// Encrypts and writes what was queued in this turn, one write a peer.
  public func flush() {
    for peer in dirty {
      guard let session = sessions[peer] else { continue }
      session.flush(
        backlogMax: peer < validatorCount ? configuration.backlogBytesMax : Self.observerBacklogBytesMax)
    }
    dirty.removeAll(keepingCapacity: true)
    loops.toLinks.flush()
  }

  // MARK: Connections

  private var greeting: Greeting {
    Greeting(newest: configuration.newestVersion, life: configuration.life == nil ? nil : lives.own)
  }

  private var prologue: [UInt8] {
    SecureChannel.prologue(chain: configuration.chain, version: Self.handshakeVersion)
  }

  private var limits: ChannelLimits {
    var limits = ChannelLimits()
    limits.messageBytesMax = configuration.messageBytesMax
    return limits
  }

  /// OBS-7: the cipher for an accepted connection; nil if it may not begin a handshake.
  func admit(_ session: PeerSession) -> SecureChannel? {
    // Before a key is made for it.
    let origin = NodeAddress(session.remoteAddress, port: 0)?.origin ?? 0
    guard !stopped, let place = gate.enter(from: origin, at: Clock.monotonic) else { return nil }
    // Anybody may observe, where there are places.
    let allowed = configuration.observersMax > 0 ? nil : Set(keys.compactMap { $0 })
    let secure = SecureChannel.responder(
      identity: agreementKey, ephemeral: AgreementKey.generate(), prologue: prologue, limits: limits, allow: allowed,
      payload: greeting.wireBytes)
    let former = guests[place]
    guests[place] = session
    former?.fail("evicted to make room for another handshake")
    return secure
  }

  /// A validator dials those after it, and whoever has not come for a while: a node that has missed a change of the
  /// committee does not know that nobody dials it any more. An observer dials those who feed it. One that may become a
  /// validator dials them all, because it takes a seat only if it reaches a quorum (CHANGE-8).
  private func isDialled(_ peer: Int) -> Bool {
    guard members.indices.contains(peer), members[peer].key != configuration.formerKey else { return false }
    if let index { return peer > index || (peer < index && isOverdue) }
    return (expected.contains(ownKey) && !chosen.isExclusive) || chosen.feeds(from: members[peer], among: members)
  }

  /// Without a session to a peer before this one in the order, it has had this long to dial.
  private static let overdueMilliseconds: Int64 = 3000
  /// A life that waits for its place dials sooner: those before it look for the key elsewhere, where another life is.
  private static let overdueAtStartMilliseconds: Int64 = 1000

  private func dialOverdue() {
    overdue?.cancel()
    isOverdue = false
    guard index != nil, !stopped else { return }
    let wait = lives.own.isWorking ? Self.overdueMilliseconds : Self.overdueAtStartMilliseconds
    overdue = loop.scheduleTask(in: .milliseconds(wait)) { [self] in
      isOverdue = true
      dialMissing()
    }
  }

  private func dialMissing() {
    for peer in members.indices where isDialled(peer) {
      if let key = keys[peer] { dial(key) }
    }
  }

  private func dial(_ remote: AgreementPublicKey) {
    guard !stopped, let peer = keys.firstIndex(of: remote), isDialled(peer), !isConnected(peer),
      !dialling.contains(remote)
    else { return }
    let member = members[peer]
    let target = address(of: member)
    dialling.insert(remote)
    let isSlow: Bool = slowDials[remote] == nil
    if isSlow {
      let timer: Scheduled<Void> = loop.scheduleTask(in: dialTimeout(isSlow: false)) { [self] in
        slowDials[remote]?.hasFired = true
        dialling.remove(remote)
        redial(remote)
      }
      slowDials[remote] = (timer, false)
    }
    connect(remote, target, isSlow: isSlow) { [self] error in
      endDial(remote, isSlow: isSlow)
      notReached(remote, member.name, target, error)
      redial(remote)
    }
  }

  private func endDial(_ remote: AgreementPublicKey, isSlow: Bool) {
    if isSlow, let slow = slowDials.removeValue(forKey: remote) {
      slow.timer.cancel()
      if slow.hasFired { return }
    }
    dialling.remove(remote)
  }

  /// For connecting and for the handshake together.
  func dialTimeout(isSlow: Bool) -> TimeAmount {
    .nanoseconds(isSlow ? configuration.timeouts.slowHandshake : configuration.timeouts.handshake)
  }

  /// A wrong address has to show. That somebody is not up yet, or starts again, has not.
  func notReached(
    _ key: AgreementPublicKey, _ name: String, _ target: (host: String, port: Int), _ error: any Error
  ) {
    note(DialFault(error), of: key)
    let now = Clock.monotonic
    let due = unreached[key] ?? now + 5 * Duration64.second
    let isDue = due <= now
    unreached[key] = isDue ? now + 10 * Duration64.minute : due
    guard isDue || failures.next(at: now) != nil else { return }
    log.log(
      level: isDue ? .warning : .debug, "cannot connect to peer",
      metadata: [
        "peer": "\(name)", "address": "\(target.host):\(target.port)", "reason": "\(SocketFailure.reason(error))",
      ])
  }

  /// Connects and begins the handshake; `failed` where there is no connection.
  func connect(
    _ remote: AgreementPublicKey, _ target: (host: String, port: Int), isSlow: Bool = false,
    failed: @escaping @Sendable (any Error) -> Void
  ) {
    resolver.resolve(target.host, port: target.port).whenComplete { [self] result in
      guard !stopped else { return }
      // A validator may have dialled this node during the lookup. A second session would replace that one.
      if let peer = keys.firstIndex(of: remote), isConnected(peer) { return endDial(remote, isSlow: isSlow) }
      switch result {
      case .success(let addresses): connect(remote, target, at: addresses, isSlow: isSlow, failed: failed)
      case .failure(let error): failed(error)
      }
    }
  }

  /// The timeout starts here, after the lookup, which may have needed as long to get past a dead name server.
  private func connect(
    _ remote: AgreementPublicKey, _ target: (host: String, port: Int), at addresses: [SocketAddress], isSlow: Bool,
    failed: @escaping @Sendable (any Error) -> Void
  ) {
    let secure = SecureChannel.initiator(
      identity: agreementKey, remote: remote, ephemeral: AgreementKey.generate(), prologue: prologue, limits: limits,
      payload: greeting.wireBytes)
    loops.connect(to: target, at: addresses, timeout: dialTimeout(isSlow: isSlow)) { [self] channel in
      open(channel, secure: secure, dialled: remote, isSlowDial: isSlow)
    }.whenFailure(failed)
  }

  /// Whoever has no place now has none in a moment either.
  private static let fullMilliseconds: Int64 = 30_000

  /// Delays 50 ms, 100 ms, ... up to 500 ms, each with a quarter of chance added so that nodes do not dial in step. A
  /// validator that comes back is waited for: a longer pause would be most of the time until it votes again.
  ///
  /// One pause at a time for each: whoever replays the first message of somebody's handshake closes connections in his
  /// name, and each would begin a row of dials of its own.
  func redial(_ key: AgreementPublicKey) {
    guard !stopped, let peer = keys.firstIndex(of: key), isDialled(peer), !isConnected(peer),
      !dialling.contains(key), resting.insert(key).inserted
    else { return }
    let milliseconds = backoffs[key, default: Backoff()].next(in: 50...500)
    let delay = full.remove(key) == nil ? milliseconds : Self.fullMilliseconds
    let chance = Int64(jitter.below(UInt64(delay / 4 + 1)))
    loop.scheduleTask(in: .milliseconds(delay + chance)) { [self] in
      resting.remove(key)
      dial(key)
    }
  }

  /// The only method that runs on the sockets' loop. It touches nothing that changes.
  private func open(
    _ channel: any NIOCore.Channel, secure: SecureChannel?, dialled: AgreementPublicKey?, isSlowDial: Bool
  )
    -> EventLoopFuture<Void>
  {
    let link = PeerLink(channel: channel, secure: secure, loops: loops)
    return link.install(for: PeerSession(network: self, link: link, dialled: dialled, isSlowDial: isSlowDial))
  }

  // MARK: What sessions report

  /// Whether an inbound connection that has not said whose it is could be that of a validator behind a slow link.
  var lacksValidator: Bool { index != nil && connectedCount < validatorCount - 1 }

  /// Whether a validator has a session that works. Completing a dial to it would replace that one.
  func hasLiveSession(with key: AgreementPublicKey) -> Bool {
    keys.firstIndex(of: key).flatMap { sessions[$0] }?.isLive == true
  }

  func handshakeEnded(_ session: PeerSession) {
    guard let place = guests.firstIndex(where: { $0 === session }) else { return }
    guests[place] = nil
    gate.leave(place)
  }

  private func endDial(of session: PeerSession) {
    guard let dialled: AgreementPublicKey = session.dialled, !session.hasEndedDial else { return }
    session.hasEndedDial = true
    endDial(dialled, isSlow: session.isSlowDial)
  }

  func established(_ session: PeerSession) {
    endDial(of: session)
    if let key = session.remoteKey {
      unreached[key] = nil
      if let address = NodeAddress(session.remoteAddress, port: 0) { gate.welcome(address.origin, as: key) }
    }
    guard let said = Greeting(heard: session.remotePayload) else { return session.fail("malformed handshake payload") }
    guard said.canTalk(to: greeting) else {
      note(.version(said.newest), of: session.remoteKey)
      return session.fail(
        "the peer runs protocol version \(said.newest) and this node runs \(configuration.newestVersion); they may differ by at most one, so upgrade the older node"
      )
    }
    if let key = session.remoteKey { dialFaults.forget(key) }
    session.newestVersion = said.newest
    if let life = said.life { session.other = life }
    guard let peer = place(of: session), peer != index else { return session.fail("no free observer slot") }
    if chosen.isExclusive, peer < validatorCount, !isDialled(peer) {
      return session.fail("not a validator of this node's invitation")
    }
    let old = sessions[peer]
    if let old, peer < validatorCount, keepsPlace(old, against: session) { return }
    if let old, peer >= validatorCount || old.isLive, isCrossed(old, by: session) {
      return session.fail("duplicate connection: both nodes dialled")
    }
    // The newest session of a life wins: the old one of a peer that crashed may look open for minutes.
    take(session, as: peer)
    if let old {
      // TSS-4 counts the sessions that are lost, those that another one replaces among them.
      if old.isReported { delegate?.peerDisconnected(ValidatorIndex(peer)) }
      old.peer = nil
      old.isUp = false
      old.close()
    }
    log.debug("peer connected", metadata: ["peer": "\(name(peer))"])
    session.say(.taken(lives.own.standing))
  }

  func take(_ session: PeerSession, as peer: Int) {
    session.peer = peer
    sessions[peer] = session
    guard let key = session.remoteKey else { return }
    if peer < validatorCount {
      session.limitReceived(to: configuration.messageBytesMax)
    } else {
      observerKeys[peer - validatorCount] = key
      if configuration.gateways.keys.contains(key) {
        session.allow(perSecond: configuration.gateways.messagesPerSecond)
      }
      // Blocks are taken only from those that this node dialled, that its operator named, or that it chose by RECONF-6.
      let isTrusted = session.dialled != nil || configuration.named[key] != nil || session.hasValidatorLimits
      session.limitReceived(to: isTrusted ? configuration.messageBytesMax : Self.observerMessageBytesMax)
    }
  }

  private func place(of session: PeerSession) -> Int? {
    session.remoteKey.flatMap { key in keys.firstIndex(of: key) ?? observerPlace(of: key, in: session) }
  }

  /// The number of a peer that is no validator: the one it has, or a free one. Nil where there is none.
  private func observerPlace(of key: AgreementPublicKey, in session: PeerSession) -> Int? {
    if let place = observerKeys.firstIndex(of: key) { return validatorCount + place }
    guard expected.contains(key) || configuration.named[key] != nil || session.dialled != nil || hasRoom(for: session)
    else { return nil }
    let free = observerKeys.firstIndex(of: nil).map { validatorCount + $0 }
    return free ?? (expected.contains(key) ? clearedPlace() : nil)
  }

  /// OBS-3: one machine can make any number of keys, but not of addresses.
  private func hasRoom(for session: PeerSession) -> Bool {
    guard let group = group(of: session) else { return true }
    return sessions.dropFirst(validatorCount).count { $0.map { self.group(of: $0) == group } ?? false }
      < max(2, observerKeys.count / 2)
  }

  private func group(of session: PeerSession) -> UInt64? {
    NodeAddress(session.remoteAddress, port: 0)?.group
  }

  /// OBS-6: of the last observer that dialled this node and is neither expected nor named.
  private func clearedPlace() -> Int? {
    let place = observerKeys.indices.last { place in
      guard let key = observerKeys[place], let session = sessions[validatorCount + place] else { return false }
      return session.dialled == nil && !expected.contains(key) && configuration.named[key] == nil
    }
    guard let peer = place.map({ validatorCount + $0 }), let session = sessions[peer] else { return nil }
    vacate(session)
    session.peer = nil
    session.isUp = false
    session.fail("evicted to make room for an incoming validator")
    return peer
  }

  func name(_ peer: Int) -> String {
    peer < validatorCount ? "validator \(peer)" : "observer \(peer - validatorCount)"
  }

  func received(_ message: [UInt8], from peer: Int, at now: Instant) {
    if peer < validatorCount {
      traffic[peer].receive(message, at: now)
    } else {
      observerTraffic.receive(message, at: now)
    }
    delegate?.peerMessage(message, from: ValidatorIndex(peer))
  }

  func closed(_ session: PeerSession, reason: String?) {
    endDial(of: session)
    if let fault = session.dialFault { note(fault, of: session.dialled) }
    let peer = session.peer ?? session.dialled.flatMap { keys.firstIndex(of: $0) }
    if let reason, let unsaid = closings.next(at: Clock.monotonic) {
      let name = peer.map(name) ?? "unknown"
      log.info(
        "peer session closed", metadata: ["peer": "\(name)", "reason": "\(reason)", "unsaid": "\(unsaid)"])
    }
    vacate(session)
    if session.peer == nil, let dialled = session.dialled, !keys.contains(dialled) { delegate?.unreachable(dialled) }
    if let key = session.remoteKey, leaving[key] === session { leaving[key] = nil }
    // Whoever of the two dialled: it is for this side now, if the order of the committee says so.
    if let key = session.dialled ?? session.remoteKey { redial(key) }
  }

  private func vacate(_ session: PeerSession) {
    guard let peer = session.peer, sessions[peer] === session else { return }
    sessions[peer] = nil
    if peer >= validatorCount { observerKeys[peer - validatorCount] = nil }
    if session.isReported {
      delegate?.peerDisconnected(ValidatorIndex(peer))
    } else if peer >= validatorCount, let dialled = session.dialled {
      delegate?.unreachable(dialled)
    }
    if members.indices.contains(peer) { lives.left(members[peer].key) }
  }
}
