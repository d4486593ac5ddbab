// The socket and the cipher of one peer connection. It reads, decrypts, encrypts and writes, and decides nothing: its
// `PeerSession` says who the peer is and what becomes of its messages.
//
// The two may live on different event loops, and then speak only through the handoffs of `PeerLoops`. Each direction keeps
// its order, so a peer's messages reach the replica as they were sent, and a close never overtakes a write.

import Channel
import NIOCore
import Networking
import Sodium

/// Confined to the loop of its channel.
final class PeerLink: ChannelDuplexHandler, @unchecked Sendable {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  /// What one read of the socket has brought.
  struct Arrival: Sendable {
    var messages: [[UInt8]] = []
    /// The answer of the handshake. The session has it written, unless it has no use for the connection any more.
    var reply: [UInt8] = []
    /// Set in the one arrival with which the handshake shows who the other side is.
    var remote: (key: AgreementPublicKey, payload: [UInt8])?
    /// The other side has proven that it is there now.
    var isConfirmed: Bool = false
  }

  /// After reading this much, the link waits until the session has taken it. A busy replica thus leaves what peers send in
  /// the kernel, as it does when it reads the sockets itself.
  private static let windowBytes: Int = 256 << 10
  /// What a message, or a read, counts besides its bytes: about the memory that it takes while it waits.
  private static let overheadBytes: Int = 128
  private static let keptBytesMax: Int = 128 << 10

  let channel: any NIOCore.Channel
  private let loops: PeerLoops
  /// Set while the link is in its channel's pipeline, like `context` and `socket`.
  private var session: PeerSession?
  private var context: ChannelHandlerContext?
  private var socket: ChannelSocket?
  /// Nil while an accepted connection waits for its admission. Nothing is read until then.
  private var secure: SecureChannel?
  private var hasReportedRemote: Bool = false
  /// The buffer of the last write, kept for its memory unless it is large.
  private var sealed: [UInt8] = []
  /// The channel has been given bytes that the socket did not take, and may still hold some. No write may overtake them.
  private var isQueueing: Bool = false
  private var windowUsed: Int = 0
  private var isReadHeld: Bool = false
  private var isOver: Bool = false
  private var reason: String?
  private var isGarbled: Bool = false

  /// `secure` is given where this node dialled.
  init(channel: any NIOCore.Channel, secure: SecureChannel?, loops: PeerLoops) {
    self.channel = channel
    self.secure = secure
    self.loops = loops
  }

  /// Joins the channel's pipeline, and reports to `session` from then on.
  func install(for session: PeerSession) -> EventLoopFuture<Void> {
    self.session = session
    return channel.eventLoop.makeCompletedFuture { try channel.pipeline.syncOperations.addHandler(self) }
  }

  private func tellSession(_ news: @escaping @Sendable (PeerSession) -> Void) {
    guard let session else { return }
    loops.toSessions.post { news(session) }
  }

  // MARK: Opening and closing

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    socket = ChannelSocket(channel)
    tellSession { $0.linkOpened() }
    if context.channel.isActive { begin() }
  }

  func channelActive(context: ChannelHandlerContext) { begin() }

  private func begin() {
    tellSession { [remote = channel.remoteAddress, local = channel.localAddress] in
      $0.linkConnected(to: remote, from: local)
    }
    var output: [UInt8] = []
    do {
      try secure?.start(into: &output)
    } catch {
      return fail("\(error)")
    }
    write(output)
  }

  /// Lets an accepted connection begin its handshake.
  func admit(with secure: SecureChannel) {
    self.secure = secure
    resumeReading()
  }

  func close() {
    isOver = true
    channel.close(promise: nil)
  }

  private func fail(_ reason: String) {
    guard !isOver else { return }
    self.reason = reason
    close()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { fail(SocketFailure.reason(error)) }

  func channelInactive(context: ChannelHandlerContext) {
    isOver = true
    tellSession { [reason, isGarbled] in $0.linkClosed(reason: reason, isGarbled: isGarbled) }
  }

  /// A dial that fails is never active, so it never becomes inactive either.
  func handlerRemoved(context: ChannelHandlerContext) {
    tellSession { $0.linkRemoved() }
    self.context = nil
    socket = nil
    session = nil
  }

  // MARK: Reading

  func limitReceived(to bytes: Int) { secure?.limitReceived(to: bytes) }

  /// While this is false, what the peer sends waits in the kernel.
  func setReading(_ isReading: Bool) { _ = channel.setOption(.autoRead, value: isReading) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard !isOver, secure != nil else { return }
    let buffer = unwrapInboundIn(data)
    var arrival = Arrival()
    do {
      try buffer.withUnsafeReadableBytes {
        try secure?.receive($0, output: &arrival.reply, messages: &arrival.messages)
      }
    } catch {
      isGarbled = true
      return fail("\(error)")
    }
    if !hasReportedRemote, secure?.isEstablished == true, let key = secure?.remoteKey {
      hasReportedRemote = true
      arrival.remote = (key, secure?.remotePayload ?? [])
    }
    arrival.isConfirmed = secure?.isConfirmed == true
    if loops.toSessions.isDirect {
      session?.take(arrival)
    } else {
      windowUsed += buffer.readableBytes + (1 + arrival.messages.count) * Self.overheadBytes
      tellSession { [arrival] in $0.take(arrival) }
    }
  }

  func read(context: ChannelHandlerContext) {
    guard secure == nil || windowUsed >= Self.windowBytes else { return context.read() }
    guard !isReadHeld else { return }
    isReadHeld = true
    guard secure != nil else { return }
    // The answer to this comes back when the session has taken everything before it.
    loops.toSessions.post { [self] in loops.toLinks.post { [self] in resumeReading() } }
  }

  private func resumeReading() {
    windowUsed = 0
    guard isReadHeld else { return }
    isReadHeld = false
    let isReading: Bool = (try? channel.syncOptions?.getOption(.autoRead)) ?? false
    if isReading, !isOver { context?.read() }
  }

  // MARK: Writing

  /// Encrypts the messages for one write. Ends the connection instead if more than `backlogMax` bytes are still unsent.
  func send(_ messages: [[UInt8]], backlogMax: Int) {
    guard !isOver else { return }
    guard backlog <= backlogMax else { return fail("peer reads too slowly: \(backlog) bytes unsent") }
    sealed.removeAll(keepingCapacity: sealed.capacity <= Self.keptBytesMax)
    do {
      try secure?.send(contentsOf: messages, output: &sealed)
    } catch {
      return fail("\(error)")
    }
    write(sealed)
  }

  /// Writes bytes that are encrypted already.
  func write(_ bytes: [UInt8]) {
    guard !bytes.isEmpty, !isOver else { return }
    if isQueueing { isQueueing = queuedBytes > 0 }
    let sent = isQueueing ? 0 : bytes.withUnsafeBytes { socket?.send($0) ?? 0 }
    guard sent < bytes.count else { return }
    isQueueing = true
    context?.writeAndFlush(NIOAny(ByteBuffer(bytes: bytes[sent...])), promise: nil)
  }

  /// Bytes that the socket has not taken yet. Below the channel's high-water mark they count as none.
  private var backlog: Int { isQueueing && !channel.isWritable ? queuedBytes : 0 }

  private var queuedBytes: Int { (try? channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0 }
}
