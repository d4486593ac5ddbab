// A session of the mesh on its event loop.

import Channel
import Consensus
import NIOCore
import Networking
import Platform
import Primitives
import Sodium
import Wire

/// One TCP connection and its encrypted session.
final class PeerSession: ChannelInboundHandler, @unchecked Sendable {
  typealias InboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  let network: PeerNetwork
  let channel: any NIOCore.Channel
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
  private var secure: SecureChannel
  private var deadline: Scheduled<Void>?
  /// Set while the session is in its channel's pipeline.
  private var context: ChannelHandlerContext?
  /// Buffers of the last write, kept for their memory unless they are large.
  private var sealed: [UInt8] = []
  private var outgoing: ByteBuffer = ByteBuffer()
  private static let keptBytesMax: Int = 128 << 10
  private var isOver = false
  private var inHandshake = true
  private var reason: String?

  init(
    network: PeerNetwork, channel: any NIOCore.Channel, secure: SecureChannel, dialled: AgreementPublicKey?,
    isSlowDial: Bool
  ) {
    self.network = network
    self.channel = channel
    self.secure = secure
    self.dialled = dialled
    self.isSlowDial = isSlowDial
  }

  var remoteKey: AgreementPublicKey? { secure.remoteKey }
  var remotePayload: [UInt8] { secure.remotePayload }

  /// The delegate takes the peer for connected.
  var isReported: Bool { isUp && !isSilent }
  var isLive: Bool { silence(at: Clock.monotonic) < LifeGuard.lease && !isSilent && !isOver }

  func silence(at now: Instant) -> Instant { now - max(heardAt, restsUntil, firstMessageDue) }

  /// OBS-11: raises the limit on an observer's messages.
  func allow(perSecond rate: Int64) { observerMessages = Allowance(perSecond: rate, burst: 8 * rate, at: 0) }

  func limitReceived(to bytes: Int) { secure.limitReceived(to: bytes) }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    deadline = context.eventLoop.scheduleTask(in: network.dialTimeout(isSlow: isSlowDial)) { [self] in
      // OBS-7: a slow inbound handshake keeps nobody out, because newer ones evict it.
      guard dialled == nil, secure.isEstablished || network.lacksValidator else { return fail("handshake timed out") }
      let end: Instant = openedAt + network.configuration.timeouts.slowHandshake
      deadline = network.loop.scheduleTask(in: .nanoseconds(end - Clock.monotonic)) { [self] in
        fail("handshake timed out")
      }
    }
    if context.channel.isActive { begin() }
  }

  func channelActive(context: ChannelHandlerContext) { begin() }

  private func begin() {
    guard dialled != nil else { return }
    var output: [UInt8] = []
    do {
      try secure.start(into: &output)
    } catch {
      return fail("\(error)")
    }
    write(output)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard !isOver else { return }
    let buffer = unwrapInboundIn(data)
    var output: [UInt8] = []
    var messages: [[UInt8]] = []
    do {
      try buffer.withUnsafeReadableBytes { try secure.receive($0, output: &output, messages: &messages) }
    } catch {
      return fail("\(error)")
    }
    // Before the last message of the handshake, on which the other side would give up the session that works.
    if inHandshake, let dialled, network.hasLiveSession(with: dialled) {
      return fail("duplicate connection: another session came up first")
    }
    if secure.isConfirmed { heardAt = Clock.monotonic }
    if !output.isEmpty { write(output) }
    // Only now is it certain that the other side is alive and no replay: an older session may give way.
    if inHandshake, secure.isConfirmed {
      endHandshake()
      firstMessageDue = heardAt + (heardAt - openedAt)
      network.established(self)
    }
    if isSilent { network.resume(self) }
    for message in messages {
      guard let peer, !isOver else { return }
      if let kind = message.first, LifeMessage.kinds.contains(kind) {
        guard lifeMessages.take(1, at: heardAt) else { return fail("exceeded the rate limit for incarnation messages") }
        network.heard(message, in: self)
      } else if isUp {
        guard peer < network.validatorCount || hasValidatorLimits || observerMessages.take(1, at: heardAt) else {
          return fail("exceeded the rate limit")
        }
        network.received(message, from: peer)
      }
    }
  }

  /// Writes one message at once.
  func say(_ message: LifeMessage) {
    guard secure.isEstablished, !isOver else { return }
    var output: [UInt8] = []
    do {
      try secure.send(message.wireBytes, output: &output)
    } catch {
      return fail("\(error)")
    }
    write(output)
  }

  func flush(backlogMax: Int) {
    guard secure.isEstablished, !isOver else { return pending.removeAll() }
    guard backlog <= backlogMax else { return fail("peer reads too slowly: \(backlog) bytes unsent") }
    sealed.removeAll(keepingCapacity: sealed.capacity <= Self.keptBytesMax)
    do {
      try secure.send(contentsOf: pending, output: &sealed)
    } catch {
      return fail("\(error)")
    }
    pending.removeAll(keepingCapacity: true)
    write(sealed)
  }

  private func write(_ bytes: [UInt8]) {
    guard !bytes.isEmpty else { return }
    // Normally the channel has released the buffer by now, and its memory is used again. A write that has to queue must not
    // take a large buffer with it, or a slow reader would pin far more memory than its backlog.
    if outgoing.capacity > Self.keptBytesMax || !channel.isWritable { outgoing = ByteBuffer() }
    outgoing.clear()
    bytes.withUnsafeBytes { _ = outgoing.writeBytes($0) }
    context?.writeAndFlush(NIOAny(outgoing), promise: nil)
  }

  /// Bytes that the socket has not taken yet. Below the channel's high-water mark they count as none.
  private var backlog: Int {
    guard !channel.isWritable else { return 0 }
    return (try? channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
  }

  private func endHandshake() {
    guard inHandshake else { return }
    inHandshake = false
    deadline?.cancel()
    if dialled == nil { network.handshakeEnded(self) }
  }

  func fail(_ reason: String) {
    guard !isOver else { return }
    isOver = true
    self.reason = reason
    channel.close(promise: nil)
  }

  /// A dial that fails is never active, so it never becomes inactive either.
  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    endHandshake()
  }

  func channelInactive(context: ChannelHandlerContext) {
    isOver = true
    endHandshake()
    network.closed(self, reason: reason)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    fail(SocketFailure.reason(error))
  }
}
