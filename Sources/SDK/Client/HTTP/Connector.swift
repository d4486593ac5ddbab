// Opens connections to one endpoint: name lookup, TCP or Unix socket, proxy and TLS. Every failure says what to look at.

import Glibc
import Logging
import NIOConcurrencyHelpers
import NIOCore
import NIOPosix
import NIOSSL
import Networking
import Platform

final class Connector: Sendable {
  private let endpoint: Endpoint
  private let trustRoots: TrustRoots
  private let proxy: Result<Proxy?, Proxy.InvalidVariable>
  private let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
  private let resolver: HostResolver

  init(endpoint: Endpoint, trustRoots: TrustRoots, environment: (String) -> String?) {
    self.endpoint = endpoint
    proxy = Result { () throws(Proxy.InvalidVariable) in try Proxy.choose(for: endpoint, variable: environment) }
    self.trustRoots = trustRoots
    resolver = HostResolver(loop: loop, log: Logger(label: "client") { _ in SwiftLogNoOpLogHandler() })
  }

  /// The proxy that gets the requests themselves, and no tunnel.
  var forwardingProxy: Proxy? {
    guard let proxy = try? proxy.get(), !endpoint.usesTLS, [.http, .https].contains(proxy.kind) else { return nil }
    return proxy
  }

  /// A channel that is ready for HTTP.
  func connect(deadline: NIODeadline) async throws(ClientError) -> any Channel {
    switch endpoint.address {
    case .socket(let path): return try await connect(toSocket: path, deadline: deadline)
    case .tcp(let server, usesTLS: false): return try await connect(to: server, deadline: deadline)
    case .tcp(let server, usesTLS: true): return try await connectSecurely(to: server, deadline: deadline)
    }
  }

  private func connect(toSocket path: String, deadline: NIODeadline) async throws(ClientError) -> any Channel {
    do {
      return try await ClientBootstrap(group: MultiThreadedEventLoopGroup.singleton)
        .connectTimeout(Self.time(until: deadline)).connect(unixDomainSocketPath: path).get()
    } catch let error as IOError {
      let reason: String = error.errnoCode == ENOENT ? "the socket does not exist" : Self.reason(error)
      // With the directory, link or mode that is at fault, where the error alone does not say.
      let problem: String = PathProblem.find(connectingTo: path).map { ": \($0.text)" } ?? ""
      throw .cannotConnect(endpoint, reason: reason + problem)
    } catch {
      throw .cannotConnect(endpoint, reason: Self.reason(error))
    }
  }

  /// Directly or through the proxy.
  private func connect(to server: SocketAddressText, deadline: NIODeadline) async throws(ClientError) -> any Channel {
    var chosen: Proxy?
    do {
      chosen = try proxy.get()
      guard let chosen else { return try await dial(server, deadline: deadline) }
      return try await connect(to: server, through: chosen, deadline: deadline)
    } catch {
      throw .cannotConnect(endpoint, reason: (chosen.map { "proxy \($0): " } ?? "") + Self.reason(error))
    }
  }

  private func connect(to server: SocketAddressText, through proxy: Proxy, deadline: NIODeadline) async throws
    -> any Channel
  {
    let host = proxy.kind == .socks5 ? try await resolve(server, deadline: deadline).first?.ipAddress : nil
    let target = SocketAddressText(host: host ?? server.host, port: server.port)
    let channel = try await dial(proxy.server, deadline: deadline)
    do {
      if proxy.kind == .https {
        try await secure(channel, host: proxy.server.host, context: TrustRoots.system.context(), deadline: deadline)
      }
      guard forwardingProxy == nil else { return channel }
      try await unlessCancelled(
        channel.eventLoop.flatSubmit { ProxyTunnel.open(on: channel, through: proxy, to: target, deadline: deadline) })
      return channel
    } catch {
      channel.close(promise: nil)
      throw error
    }
  }

  private func dial(_ server: SocketAddressText, deadline: NIODeadline) async throws -> any Channel {
    let addresses: [SocketAddress] = try await resolve(server, deadline: deadline)
    let connected: EventLoopFuture<any Channel> = ClientBootstrap(group: loop)
      .resolver(ResolvedAddresses(addresses: addresses, loop: loop))
      .connectTimeout(Self.time(until: deadline))
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .connect(host: server.host, port: Int(server.port))
    do {
      return try await unlessCancelled(connected)
    } catch {
      connected.whenSuccess { $0.close(promise: nil) }
      throw error
    }
  }

  private func secure(_ channel: any Channel, host: String, context: NIOSSLContext, deadline: NIODeadline) async throws
  {
    try await unlessCancelled(
      channel.eventLoop.flatSubmit { TLSHandshake.start(on: channel, host: host, context: context, deadline: deadline) }
    )
  }

  private func resolve(_ server: SocketAddressText, deadline: NIODeadline) async throws -> [SocketAddress] {
    let found: EventLoopPromise<[SocketAddress]> = loop.makePromise()
    let expiry: Scheduled<Void> = loop.scheduleTask(deadline: deadline) {
      found.fail(NodeError("cannot resolve \"\(server.host)\": the name servers did not answer in time"))
    }
    defer { expiry.cancel() }
    loop.flatSubmit { [resolver] in resolver.resolve(server.host, port: Int(server.port)) }.cascade(to: found)
    return try await unlessCancelled(found.futureResult)
  }

  private func unlessCancelled<Value: Sendable>(_ future: EventLoopFuture<Value>) async throws -> Value {
    let result: EventLoopPromise<Value> = loop.makePromise()
    future.cascade(to: result)
    return try await withTaskCancellationHandler {
      try await result.futureResult.get()
    } onCancel: {
      result.fail(CancellationError())
    }
  }

  private func connectSecurely(
    to server: SocketAddressText, deadline: NIODeadline
  ) async throws(ClientError) -> any Channel {
    let context: NIOSSLContext
    do {
      context = try trustRoots.context()
    } catch {
      throw .badCertificate(endpoint, reason: error.description)
    }
    let channel: any Channel = try await connect(to: server, deadline: deadline)
    do {
      try await secure(channel, host: server.host, context: context, deadline: deadline)
      return channel
    } catch {
      channel.close(promise: nil)
      switch error as? TLSHandshake.Failure ?? .other(Self.reason(error)) {
      case .untrusted:
        let dates: String? = await dateProblem(of: server, context: context, deadline: deadline)
        throw .badCertificate(endpoint, reason: dates ?? trustRoots.refusal)
      case .wrongHost: throw .badCertificate(endpoint, reason: "its certificate is not valid for \(server.host)")
      case .notTLS: throw .cannotConnect(endpoint, reason: "the server does not use TLS on this port")
      case .closed: throw .cannotConnect(endpoint, reason: "the server closed the connection during the TLS handshake")
      case .timedOut: throw .cannotConnect(endpoint, reason: "the TLS handshake timed out")
      case .other(let reason): throw .cannotConnect(endpoint, reason: "the TLS handshake failed: \(reason)")
      }
    }
  }

  /// NIOSSL does not say why it refused a chain. A second handshake, which always fails, looks at the dates.
  private func dateProblem(of server: SocketAddressText, context: NIOSSLContext, deadline: NIODeadline) async -> String?
  {
    guard let channel = try? await connect(to: server, deadline: deadline) else { return nil }
    let problem: NIOLockedValueBox<String?> = NIOLockedValueBox(nil)
    try? await channel.eventLoop.flatSubmit {
      TLSHandshake.start(on: channel, host: server.host, context: context, deadline: deadline) { chain, verdict in
        problem.withLockedValue { $0 = chain.first.flatMap(TLSHandshake.dateProblem) }
        verdict.succeed(.failed)
      }
    }.get()
    channel.close(promise: nil)
    return problem.withLockedValue { $0 }
  }

  private static func time(until deadline: NIODeadline) -> TimeAmount { max(deadline - .now(), .milliseconds(1)) }

  private static func reason(_ error: any Error) -> String {
    let tooLong: String = "the path is too long for a socket, whose limit is \(UnixSocketPath.bytesMax) bytes"
    switch error {
    case let error as IOError where error.errnoCode == ENAMETOOLONG: return tooLong
    case SocketAddressError.unixDomainSocketPathTooLong: return tooLong
    case TLSHandshake.Failure.untrusted, TLSHandshake.Failure.wrongHost: return "its certificate is not trusted"
    case is TLSHandshake.Failure: return "the TLS handshake failed"
    case is CancellationError: return "cancelled"
    default: return SocketFailure.reason(error)
    }
  }
}
