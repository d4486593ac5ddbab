// Hands addresses that are already known to SwiftNIO, which then races IPv6 against IPv4 (RFC 8305) without a lookup.

public import NIOCore
public import NIOPosix

public struct ResolvedAddresses: Resolver, Sendable {
  let addresses: [SocketAddress]
  let loop: any EventLoop

  public init(addresses: [SocketAddress], loop: any EventLoop) {
    self.addresses = addresses
    self.loop = loop
  }

  public func initiateAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    loop.makeSucceededFuture(addresses.filter { $0.protocol == .inet })
  }

  public func initiateAAAAQuery(host: String, port: Int) -> EventLoopFuture<[SocketAddress]> {
    loop.makeSucceededFuture(addresses.filter { $0.protocol == .inet6 })
  }

  public func cancelQueries() {}
}
