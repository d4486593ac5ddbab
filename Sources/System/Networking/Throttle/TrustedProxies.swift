// Finds the address behind a chain of reverse proxies.

public struct TrustedProxies: Sendable {
  private let networks: [IPNetwork]

  public init(_ networks: [IPNetwork]) { self.networks = networks }

  public func contains(_ address: IPAddress) -> Bool { networks.contains { $0.contains(address) } }

  /// The origin of a request that came from `peer` with these X-Forwarded-For fields. Each proxy appends the address that it
  /// saw, so only entries on the right of the first untrusted one can be believed. A malformed entry ends the search at the
  /// proxy that wrote it.
  public func origin(peer: IPAddress, forwardedFor fields: [String]) -> IPAddress {
    guard contains(peer) else { return peer }
    var origin: IPAddress = peer
    let entries: [Substring] = fields.flatMap { $0.split(separator: ",", omittingEmptySubsequences: false) }
    for entry in entries.reversed() {
      guard contains(origin), let address = Self.address(in: entry) else { break }
      origin = address
    }
    return origin
  }

  /// Some proxies add the client's port.
  private static func address(in entry: Substring) -> IPAddress? {
    let text: String = entry.filter { $0 != " " && $0 != "\t" }
    if text.hasPrefix("[") { return IPAddress(text.dropFirst().prefix { $0 != "]" }) }
    return IPAddress(text.count { $0 == ":" } == 1 ? text.prefix { $0 != ":" } : text[...])
  }
}
