// IP addresses and networks, as rate limits and lists of trusted proxies need them.

import Glibc

/// IPv4 addresses are stored IPv4-mapped (RFC 4291, section 2.5.5.2), so both spellings of one are equal.
public struct IPAddress: Hashable, Sendable {
  private static let mappedPrefix: UInt128 = 0xffff << 32

  fileprivate let bits: UInt128

  /// Nil unless the text is a numeric address without brackets, port or zone.
  public init?(_ text: some StringProtocol) {
    guard text.utf8.count <= INET6_ADDRSTRLEN, !text.utf8.contains(0) else { return nil }
    let isVersion6: Bool = text.utf8.contains(UInt8(ascii: ":"))
    var bytes: [UInt8] = Array(repeating: 0, count: isVersion6 ? 16 : 4)
    guard inet_pton(isVersion6 ? AF_INET6 : AF_INET, String(text), &bytes) == 1 else { return nil }
    bits = bytes.reduce(0) { $0 << 8 | UInt128($1) } | (isVersion6 ? 0 : Self.mappedPrefix)
  }

  private init(bits: UInt128) { self.bits = bits }

  /// `::`, which no connection comes from.
  public static let unspecified: IPAddress = IPAddress(bits: 0)

  /// The client that this address counts as: an IPv4 address itself, or the /64 of an IPv6 address.
  public var client: IPAddress {
    (bits >> 32) << 32 == Self.mappedPrefix ? self : IPAddress(bits: ((bits >> 64) << 64) | 1)
  }
}

/// One address, or a range in CIDR notation.
public struct IPNetwork: Sendable {
  private let base: IPAddress
  private let hostBits: Int

  public init?(_ text: String) {
    let parts: [Substring] = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    guard let base = IPAddress(parts[0]) else { return nil }
    let width: UInt8 = parts[0].contains(":") ? 128 : 32
    guard let length = parts.count == 2 ? UInt8(parts[1]) : width, length <= width else { return nil }
    self.base = base
    hostBits = Int(width - length)
  }

  public func contains(_ address: IPAddress) -> Bool { (address.bits ^ base.bits) >> hostBits == 0 }
}
