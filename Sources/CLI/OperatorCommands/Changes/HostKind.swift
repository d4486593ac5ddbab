// What the text of a host says about who can dial it. Nothing is looked up, because names resolve differently on each host.

import Glibc

enum HostKind: Equatable {
  case name
  case publicAddress
  /// RFC 1918, RFC 3927, RFC 4193 and RFC 6598.
  case privateAddress
  case loopback
  /// `0.0.0.0` or `::`, on which a node listens for all its addresses.
  case unspecified
  /// Nobody can dial it. The words follow "which".
  case unusable(String)

  init(_ host: String) {
    if host.contains(":") {
      var bytes = [UInt8](repeating: 0, count: 16)
      self = inet_pton(AF_INET6, host, &bytes) == 1 ? Self.kind(version6: bytes) : .unusable("is no valid IPv6 address")
      return
    }
    // The resolver also takes short forms such as 127.1.
    var address = in_addr()
    if host.allSatisfy({ $0.isHexDigit || $0 == "." || $0 == "x" }), inet_aton(host, &address) == 1 {
      self = Self.kind(version4: withUnsafeBytes(of: address.s_addr) { Array($0) })
    } else {
      self = Self.kind(name: host.lowercased())
    }
  }

  /// Why no other host can dial it, in words that follow "which"; nil if one may.
  var fault: String? {
    switch self {
    case .unspecified: "is an address to listen on, and not one that peers can dial"
    case .unusable(let reason): reason
    case .name, .publicAddress, .privateAddress, .loopback: nil
    }
  }

  private static func kind(version4 bytes: [UInt8]) -> HostKind {
    switch (bytes[0], bytes[1]) {
    case _ where bytes == [0, 0, 0, 0]: .unspecified
    case _ where bytes == [255, 255, 255, 255]: .unusable("is the broadcast address")
    case (224...239, _): .unusable("is a multicast address")
    case (127, _): .loopback
    case (0, _), (10, _), (100, 64...127), (169, 254), (172, 16...31), (192, 168), (240..., _): .privateAddress
    default: .publicAddress
    }
  }

  private static func kind(version6 bytes: [UInt8]) -> HostKind {
    let zeros = bytes.prefix { $0 == 0 }.count
    if zeros == 16 { return .unspecified }
    if zeros == 15, bytes[15] == 1 { return .loopback }
    if zeros == 10, bytes[10...11] == [0xff, 0xff] { return kind(version4: Array(bytes[12...])) }
    switch (bytes[0], bytes[1]) {
    case (0xff, _): return .unusable("is a multicast address")
    case (0xfe, 0x80...0xbf): return .unusable("is link-local, and cannot be dialled without naming an interface")
    case (0xfc...0xfd, _): return .privateAddress
    default: return .publicAddress
    }
  }

  private static func kind(name: String) -> HostKind {
    let labels = (name.hasSuffix(".") ? name.dropLast() : name[...]).split(
      separator: ".", omittingEmptySubsequences: false)
    if labels.allSatisfy({ $0.allSatisfy(\.isNumber) }) { return .unusable("is no valid IPv4 address") }
    guard labels.allSatisfy({ $0.wholeMatch(of: /[a-z0-9_][a-z0-9_-]{0,62}/) != nil }) else {
      return .unusable("is no valid host name")
    }
    return labels.last == "localhost" ? .loopback : .name
  }
}
