// HTTP/1.1 over a Unix socket, TCP or TLS. Connections are kept and used again, one request at a time on each; as many are
// open as requests run at once. Redirects are not followed.
//
// This is not AsyncHTTPClient. Its version 1.37 links statically without ICU, but lacks what users rely on:
// - It leaves the check of the server's name to NIOSSL, and offers no hook to replace it. That check accepts a certificate for
//   whichever address the socket is connected to: `https://localhost` succeeds with one that names only 127.0.0.1, which curl
//   refuses. So a forged DNS answer and a certificate for the forger's own address could stand in for a venue or a node. See
//   `TLSHandshake`.
// - It takes no resolver of ours. SwiftNIO's runs all lookups of an event loop on one queue, so a venue whose name resolves
//   slowly would delay the others. See `HostResolver`.
// - It reaches a proxy only in plain text, and cannot log in to a SOCKS proxy.

import APIModel
import NIOCore
import NIOHTTP1
import NIOHTTPCompression
import Primitives
import Synchronization

/// A static executable must call `Hardening.apply()` before it connects to a host name.
public final class HTTPClient: Sendable {
  public let endpoint: Endpoint
  /// Largest body that is taken, after decompression. That of a status other than 200 is cut off instead.
  public let replyLimit: Int
  private let commonHeaders: HTTPHeaders
  private let connector: Connector
  private let idle = Mutex<[(connection: Connection, since: NIODeadline)]>([])
  /// Those that wait for a reply.
  private let busy: Mutex<[ObjectIdentifier: Connection]> = Mutex([:])
  /// How long a connection may be idle and still be used again.
  private let keptFor: TimeAmount

  /// `headers` go with every request, and may replace the default `User-Agent`. `environment` may name a proxy.
  public convenience init(
    _ endpoint: Endpoint, trustRoots: TrustRoots = .system, headers: [String: String] = [:], replyLimit: Int = 64 << 20,
    environment: (String) -> String? = Proxy.variable
  ) {
    // No node ends a connection that was idle for so short a time: a write on it would be lost, and nobody knew.
    self.init(
      endpoint, trustRoots: trustRoots, headers: headers, replyLimit: replyLimit, keptFor: .seconds(5),
      environment: environment)
  }

  /// A client that only reads may keep idle connections for longer, because a read is repeated if its connection has ended.
  package init(
    _ endpoint: Endpoint, trustRoots: TrustRoots, headers: [String: String], replyLimit: Int, keptFor: Duration,
    environment: (String) -> String? = Proxy.variable
  ) {
    self.keptFor = TimeAmount(keptFor)
    connector = Connector(endpoint: endpoint, trustRoots: trustRoots, environment: environment)
    var common: HTTPHeaders = ["Host": endpoint.hostHeader, "User-Agent": "novation"]
    for (name, value) in headers.sorted(by: { $0.key < $1.key }) { common.replaceOrAdd(name: name, value: value) }
    if let secret = connector.forwardingProxy?.authorization { common.add(name: "Proxy-Authorization", value: secret) }
    self.endpoint = endpoint
    self.replyLimit = replyLimit
    commonHeaders = common
  }

  public convenience init(socket: String, replyLimit: Int = 64 << 20) {
    self.init(Endpoint(socket: socket), replyLimit: replyLimit)
  }

  deinit { close() }

  /// Closes the connections that wait for use.
  public func close() {
    let connections = idle.withLock { idle in
      defer { idle = [] }
      return idle
    }
    for kept in connections { kept.connection.channel.close(promise: nil) }
  }

  /// Ends the requests that wait for a reply.
  public func interrupt() {
    for connection in busy.withLock({ Array($0.values) }) {
      connection.channel.eventLoop.execute {
        connection.handler.value.fail(.interrupted)
        connection.channel.close(promise: nil)
      }
    }
  }

  /// Sends a request and gives its whole reply, whatever its status.
  public func send(_ request: HTTPRequest, timeout: Duration = .seconds(30)) async throws(ClientError) -> HTTPReply {
    let deadline = NIODeadline.now() + TimeAmount(timeout)
    if let kept = takeIdle() {
      do {
        return try await exchange(request, on: kept, deadline: deadline, timeout: timeout)
      } catch ClientError.connectionLost where request.method == .get {
        // The node may have closed a connection that was idle: reading again is safe.
      }
    }
    return try await exchange(request, on: connect(deadline: deadline), deadline: deadline, timeout: timeout)
  }

  /// Opens a stream of server-sent events. The status of a refusal comes as `.refused`. `after`: the `id` to resume
  /// from. `withPositions`: see `ServerSentEventParser`. The stream fails after `silenceMax` without a byte; a node sends
  /// one at least every 15 s. `onWarning` hears, before this returns, why an account's stream will stay empty.
  public func events(
    _ target: String, after lastEventID: String? = nil, withPositions: Bool = false, timeout: Duration = .seconds(30),
    silenceMax: Duration = .seconds(45), onWarning: @escaping @Sendable (String) -> Void = { _ in }
  ) async throws(ClientError) -> EventStreamReply {
    let deadline = NIODeadline.now() + TimeAmount(timeout)
    let connection = try await connect(deadline: deadline, silenceMax: silenceMax)
    let receiver = StreamReceiver(
      channel: connection.channel, errorLimit: replyLimit, withPositions: withPositions, onWarning: onWarning)
    var headers: HTTPHeaders = ["Accept": MediaType.eventStream, "Accept-Encoding": "identity"]
    if let lastEventID { headers.add(name: "Last-Event-ID", value: lastEventID) }
    return try await run(.get(target), headers: headers, on: connection, receiver, deadline, timeout)
  }

  private func exchange(
    _ request: HTTPRequest, on connection: Connection, deadline: NIODeadline, timeout: Duration
  ) async throws(ClientError) -> HTTPReply {
    let receiver = WholeReceiver(limit: replyLimit, promise: connection.channel.eventLoop.makePromise())
    let (reply, reusable) = try await run(
      request, headers: ["Accept": MediaType.json], on: connection, receiver, deadline, timeout)
    if reusable {
      idle.withLock { $0.append((connection, .now())) }
    } else {
      connection.channel.close(promise: nil)
    }
    return reply
  }

  /// Writes the request and waits for what the receiver makes of the reply.
  private func run<Receiver: PromisedReceiver>(
    _ request: HTTPRequest, headers: HTTPHeaders, on connection: Connection, _ receiver: Receiver,
    _ deadline: NIODeadline,
    _ timeout: Duration
  ) async throws(ClientError) -> Receiver.Value {
    let channel = connection.channel
    let expiry = channel.eventLoop.scheduleTask(deadline: deadline) {
      connection.handler.value.fail(.timedOut(seconds: timeout.components.seconds))
      channel.close(promise: nil)
    }
    busy.withLock { $0[ObjectIdentifier(receiver)] = connection }
    defer {
      expiry.cancel()
      busy.withLock { $0[ObjectIdentifier(receiver)] = nil }
    }
    let head: HTTPRequestHead = head(of: request, headers: headers)
    channel.eventLoop.execute {
      // The expiry above may have closed the connection before anybody waited on it.
      guard NIODeadline.now() < deadline else {
        return receiver.failed(.timedOut(seconds: timeout.components.seconds))
      }
      guard channel.isActive else { return receiver.failed(.connectionLost) }
      connection.handler.value.expect(receiver)
      Self.write(head, body: request.body, to: channel)
    }
    do {
      return try await withTaskCancellationHandler {
        try await receiver.promise.futureResult.get()
      } onCancel: {
        channel.close(promise: nil)
      }
    } catch {
      throw error as? ClientError ?? .connectionLost
    }
  }

  private func head(of request: HTTPRequest, headers: HTTPHeaders) -> HTTPRequestHead {
    let base = connector.forwardingProxy == nil ? endpoint.basePath : endpoint.description
    var head = HTTPRequestHead(
      version: .http1_1, method: request.method == .get ? .GET : .POST, uri: base + request.target,
      headers: commonHeaders)
    head.headers.add(contentsOf: headers)
    if request.method == .post { head.headers.add(name: "Content-Length", value: String(request.body.count)) }
    if let type = request.contentType { head.headers.add(name: "Content-Type", value: type) }
    if let key = request.knownKey { head.headers.add(name: KnownKeyHeader.name, value: key.hex) }
    return head
  }

  private static func write(_ head: HTTPRequestHead, body: [UInt8], to channel: any Channel) {
    channel.write(HTTPClientRequestPart.head(head), promise: nil)
    if !body.isEmpty { channel.write(HTTPClientRequestPart.body(.byteBuffer(ByteBuffer(bytes: body))), promise: nil) }
    channel.writeAndFlush(HTTPClientRequestPart.end(nil), promise: nil)
  }

  private func takeIdle() -> Connection? {
    idle.withLock { idle in
      while let (connection, since) = idle.popLast() {
        if connection.channel.isActive, since + keptFor > .now() { return connection }
        connection.channel.close(promise: nil)
      }
      return nil
    }
  }

  private func connect(deadline: NIODeadline, silenceMax: Duration? = nil) async throws(ClientError) -> Connection {
    let channel: any Channel = try await connector.connect(deadline: deadline)
    do {
      return try await channel.eventLoop.submit { [endpoint] in
        let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline.syncOperations
        if let silenceMax { try pipeline.addHandler(IdleStateHandler(readTimeout: TimeAmount(silenceMax))) }
        try pipeline.addHTTPClientHandlers(leftOverBytesStrategy: .dropBytes)
        // The receiver closes the connection at its own limit, and one read inflates to at most a thousand times its size.
        if endpoint.socketPath == nil { try pipeline.addHandler(NIOHTTPResponseDecompressor(limit: .none)) }
        let handler: ReplyHandler = ReplyHandler()
        try pipeline.addHandler(handler)
        return Connection(channel: channel, handler: NIOLoopBound(handler, eventLoop: channel.eventLoop))
      }.get()
    } catch {
      channel.close(promise: nil)
      throw .cannotConnect(endpoint, reason: "the server closed the connection at once")
    }
  }
}

private struct Connection: Sendable {
  let channel: any Channel
  let handler: NIOLoopBound<ReplyHandler>
}

/// A receiver that ends in a value.
protocol PromisedReceiver: ReplyReceiver {
  associatedtype Value: Sendable
  var promise: EventLoopPromise<Value> { get }
}

/// Collects a whole reply. Its state belongs to the connection's event loop.
private final class WholeReceiver: PromisedReceiver, @unchecked Sendable {
  let promise: EventLoopPromise<(HTTPReply, reusable: Bool)>
  private let limit: Int
  private var reply = HTTPReply(status: 0)

  init(limit: Int, promise: EventLoopPromise<(HTTPReply, reusable: Bool)>) {
    self.limit = limit
    self.promise = promise
  }

  func head(_ head: HTTPResponseHead) {
    reply = HTTPReply(head)
  }

  func body(_ bytes: [UInt8]) -> Bool {
    guard reply.body.count + bytes.count <= limit else {
      // The status and headers of an error matter more than its page.
      if reply.status == 200 { promise.fail(ClientError.tooLarge(limit: limit)) } else { end(reusable: false) }
      return false
    }
    reply.body += bytes
    return true
  }

  func end(reusable: Bool) { promise.succeed((reply, reusable)) }
  func failed(_ error: ClientError) { promise.fail(error) }
}
