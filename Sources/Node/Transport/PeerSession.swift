// A session of the mesh: who is at the other end of a connection, how that peer stands, and which of its messages pass.
// The connection itself is a `PeerLink`, which may live on another event loop.

import Channel
import Consensus
import Glibc
import NIOCore
import Networking
import Platform
import Primitives
import Sodium
import Wire

/// It is created on its link's loop, and confined to its network's loop after that.
final class PeerSession: @unchecked Sendable {
  let network: PeerNetwork
  /// The key of the validator this side dialled; nil for an accepted connection.
  let dialled: AgreementPublicKey?
  /// ASYNC-11: it is the slow dial to a validator.
  let isSlowDial: Bool
  /// The dial has led to a session, or failed.
  var hasEndedDial: Bool = false
  var peer: Int?
  var pending: [[UInt8]] = []
  /// Whose session it is on the other side, and what was heard of it last; set when the handshake is over.
  var other = LifeState(Life(began: 0, bootId: 0), .confirmed)
  private(set) var heardAt: Instant = 0
  /// OBS-8: until then nothing of it is read.
  var restsUntil: Instant = 0
  /// Of the protocol, that the other side runs; set when the handshake is over.
  var newestVersion: ProtocolVersion = 1
  /// DUP-1: the other side gave this node the place of its key.
  var isTaken = false
  /// The delegate knows of it, and may be sent what comes.
  var isUp = false
  /// ASYNC-11: the delegate was told that the validator is gone, although the session is open.
  var isSilent: Bool = false
  /// RECONF-6: the limits on an observer's messages do not apply to it.
  var hasValidatorLimits: Bool = false
  let openedAt = Clock.monotonic
  /// The other side's first message is a round trip away when the handshake ends, so its silence counts from then.
  private var firstMessageDue: Instant = 0
  /// Life messages never reach the replica, which judges all others: an honest side says a few when something changes.
  private var lifeMessages = Allowance(perSecond: 4, burst: 32, at: 0)
  /// Twice what OBS-1 lets pass before the replica, which hears of it a turn later, ends the session.
  private var observerMessages = Allowance(perSecond: 256, burst: 1024, at: 0)
  /// The key that was dialled, or that the other side has proven.
  private(set) var remoteKey: AgreementPublicKey?
  /// What the other side said in the handshake.
  private(set) var remotePayload: [UInt8] = []
  /// Kept here, because the channel forgets it when it closes, which may be before the network has looked.
  private(set) var remoteAddress: SocketAddress?
  private let link: PeerLink
  /// The link enforces this too, but may have read ahead when it hears of a lower limit.
  private var receivedBytesMax: Int = .max
  private var deadline: Scheduled<Void>?
  /// The connection is open, and the network has yet to hear of its end.
  private var isConnected: Bool = false
  /// Messages can be sent.
  private var isEstablished: Bool = false
  private var isOver: Bool = false
  /// The dial has led to this node's own listener.
  private var isToItself: Bool = false
  private var inHandshake: Bool = true
  private var reason: String?
  /// Why a dial ended before the other side had answered the handshake. Set when the connection has closed.
  private(set) var dialFault: DialFault?

  init(network: PeerNetwork, link: PeerLink, dialled: AgreementPublicKey?, isSlowDial: Bool) {
    self.network = network
    self.link = link
    self.dialled = dialled
    self.isSlowDial = isSlowDial
    remoteKey = dialled
  }

  /// The delegate takes the peer for connected.
  var isReported: Bool { isUp && !isSilent }
  var isLive: Bool { silence(at: Clock.monotonic) < LifeGuard.lease && !isSilent && !isOver }

  func silence(at now: Instant) -> Instant { now - max(heardAt, restsUntil, firstMessageDue) }

  /// OBS-11: raises the limit on an observer's messages.
  func allow(perSecond rate: Int64) { observerMessages = Allowance(perSecond: rate, burst: 8 * rate, at: 0) }

  func limitReceived(to bytes: Int) {
    receivedBytesMax = bytes
    tellLink { $0.limitReceived(to: bytes) }
  }

  /// OBS-8: leaves what the peer sends in the kernel until `end`.
  func rest(until end: Instant) {
    restsUntil = end
    tellLink { $0.setReading(false) }
    network.loop.scheduleTask(in: .nanoseconds(max(0, end - Clock.monotonic))) { [self] in
      tellLink { $0.setReading(true) }
    }
  }

  /// Nanoseconds to the peer and back, smoothed by the kernel. The future may complete on the link's loop.
  func roundTrip() -> EventLoopFuture<Int64?> {
    guard let options = link.channel as? any SocketOptionProvider else { return network.loop.makeSucceededFuture(nil) }
    let time = options.getTCPInfo().map { info -> Int64? in Int64(info.tcpi_rtt) * Duration64.microsecond }
    return time.recover { _ in nil }
  }

  private func tellLink(_ command: @escaping @Sendable (PeerLink) -> Void) {
    network.loops.toLinks.post { [link] in command(link) }
  }

  // MARK: What the link reports

  func linkOpened() {
    deadline = network.loop.scheduleTask(in: network.dialTimeout(isSlow: isSlowDial)) { [self] in
      // OBS-7: a slow inbound handshake keeps nobody out, because newer ones evict it.
      if dialled != nil, !isEstablished { dialFault = .mute }
      guard dialled == nil, isEstablished || network.lacksValidator else { return fail("handshake timed out") }
      let end: Instant = openedAt + network.configuration.timeouts.slowHandshake
      deadline = network.loop.scheduleTask(in: .nanoseconds(end - Clock.monotonic)) { [self] in
        fail("handshake timed out")
      }
    }
  }

  func linkConnected(to address: SocketAddress?, from local: SocketAddress?) {
    remoteAddress = address
    if dialled != nil, let host = address?.ipAddress, host == local?.ipAddress {
      let own = network.configuration
      isToItself = address?.port == own.listenPort && [host, "0.0.0.0", "::"].contains(own.listenHost)
    }
    isConnected = true
    guard dialled == nil, !isOver else { return }
    guard let secure = network.admit(self) else { return close() }
    tellLink { $0.admit(with: secure) }
  }

  func take(_ arrival: PeerLink.Arrival) {
    guard !isOver else { return }
    if !isEstablished, let remote = arrival.remote {
      isEstablished = true
      remoteKey = remote.key
      remotePayload = remote.payload
    }
    // Before the last message of the handshake, on which the other side would give up the session that works.
    if inHandshake, let dialled, network.hasLiveSession(with: dialled) {
      return fail("duplicate connection: another session came up first")
    }
    if arrival.isConfirmed { heardAt = Clock.monotonic }
    if !arrival.reply.isEmpty { tellLink { [reply = arrival.reply] in $0.write(reply) } }
    // Only now is it certain that the other side is alive and no replay: an older session may give way.
    if inHandshake, arrival.isConfirmed {
      endHandshake()
      firstMessageDue = heardAt + (heardAt - openedAt)
      network.established(self)
    }
    if isSilent { network.resume(self) }
    for message in arrival.messages { take(message) }
  }

  private func take(_ message: [UInt8]) {
    guard let peer, !isOver else { return }
    guard message.count <= receivedBytesMax else {
      return fail("\(ChannelError.messageTooLong(count: message.count, limit: receivedBytesMax))")
    }
    if let kind = message.first, LifeMessage.kinds.contains(kind) {
      guard lifeMessages.take(1, at: heardAt) else { return fail("exceeded the rate limit for incarnation messages") }
      network.heard(message, in: self)
    } else if isUp {
      guard peer < network.validatorCount || hasValidatorLimits || observerMessages.take(1, at: heardAt) else {
        return fail("exceeded the rate limit")
      }
      network.received(message, from: peer, at: heardAt)
    }
  }

  /// `reason` is nil unless the link itself ended the connection. `isGarbled`: it did so because of the bytes that it read.
  func linkClosed(reason: String?, isGarbled: Bool = false) {
    if dialled != nil, !isEstablished, !isOver {
      dialFault = isGarbled ? .otherService : isToItself ? .ownAddress : .rejected
    }
    isOver = true
    guard isConnected else { return }
    isConnected = false
    endHandshake()
    network.closed(self, reason: self.reason ?? reason)
  }

  func linkRemoved() { endHandshake() }

  // MARK: Sending

  /// Sends one message without waiting for the network's next `flush`.
  func say(_ message: LifeMessage) {
    guard isEstablished, !isOver else { return }
    tellLink { [bytes = message.wireBytes] in $0.send([bytes], backlogMax: .max) }
  }

  func flush(backlogMax: Int) {
    guard isEstablished, !isOver else { return pending.removeAll() }
    // A direct call saves the two closures that `tellLink` allocates.
    if network.loops.toLinks.isDirect {
      link.send(pending, backlogMax: backlogMax)
    } else {
      tellLink { [pending] in $0.send(pending, backlogMax: backlogMax) }
    }
    pending.removeAll(keepingCapacity: true)
  }

  // MARK: Ending

  private func endHandshake() {
    guard inHandshake else { return }
    inHandshake = false
    deadline?.cancel()
    if dialled == nil { network.handshakeEnded(self) }
  }

  /// Ends the session, with a reason for the log.
  func fail(_ reason: String) {
    guard !isOver else { return }
    self.reason = reason
    close()
  }

  /// The network hears of the end before this returns, whichever loop closes the socket.
  func close() {
    isOver = true
    tellLink { $0.close() }
    linkClosed(reason: nil)
  }
}
