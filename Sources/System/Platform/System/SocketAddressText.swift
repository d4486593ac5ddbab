// A network address as configuration and genesis files write it.

/// `host:port`, with an IPv6 host in brackets. The name is not resolved here.
public struct SocketAddressText: Sendable, Equatable, CustomStringConvertible {
  public var host: String
  public var port: UInt16

  public init(host: String, port: UInt16) {
    self.host = host
    self.port = port
  }

  /// Nil unless there are a host of at most 253 letters, digits, '.', '-', '_' (or in brackets ':' and hexadecimal
  /// digits) and a port from 0 to 65535.
  public init?(_ text: String) {
    guard let colon = text.lastIndex(of: ":") else { return nil }
    let digits = text[text.index(after: colon)...]
    guard !digits.isEmpty, digits.utf8.allSatisfy({ (0x30...0x39).contains($0) }), let port = UInt16(digits) else {
      return nil
    }
    var host = text[..<colon]
    let bracketed = host.hasPrefix("[") && host.hasSuffix("]") && host.count > 2
    if bracketed { host = host.dropFirst().dropLast() }
    guard (1...253).contains(host.utf8.count), host.utf8.allSatisfy({ Self.allowed($0, bracketed: bracketed) }) else {
      return nil
    }
    self.init(host: String(host), port: port)
  }

  private static func allowed(_ byte: UInt8, bracketed: Bool) -> Bool {
    switch byte {
    case 0x30...0x39, 0x41...0x46, 0x61...0x66, 0x2e: true
    case 0x3a: bracketed
    case 0x47...0x5a, 0x67...0x7a, 0x2d, 0x5f: !bracketed
    default: false
    }
  }

  public var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}
