// Which proxy the environment names for an endpoint, by the rules of curl.

import FoundationEssentials
import Glibc
import Networking
public import Platform

public struct Proxy: Sendable, Equatable, CustomStringConvertible {
  public enum Kind: String, Sendable {
    case http, https, socks5
    /// The proxy resolves the host name.
    case socks5h
  }

  /// Names the variable, but never repeats its value, which may hold a password.
  public struct InvalidVariable: Error, Equatable, CustomStringConvertible {
    public let description: String
  }

  public let kind: Kind
  public let server: SocketAddressText
  let user: [UInt8]?
  let password: [UInt8]

  public var description: String { "\(kind.rawValue)://\(server)" }

  /// The value of `Proxy-Authorization`.
  var authorization: String? { user.map { "Basic " + Self.base64($0 + [UInt8(ascii: ":")] + password) } }

  /// Of this process.
  public static func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

  /// Nil for a direct connection.
  public static func choose(for endpoint: Endpoint, variable: (String) -> String?) throws(InvalidVariable) -> Proxy? {
    func first(of names: [String]) -> (name: String, value: String)? {
      for name in names {
        if let value = variable(name), !value.isEmpty { return (name, value) }
      }
      return nil
    }
    guard case .tcp(let target, let usesTLS) = endpoint.address else { return nil }
    // A CGI client can set HTTP_PROXY through a request header, so only the lower-case name counts.
    let names = (usesTLS ? ["https_proxy", "HTTPS_PROXY"] : ["http_proxy"]) + ["all_proxy", "ALL_PROXY"]
    guard let (name, value) = first(of: names),
      !isExempt(target.host, by: first(of: ["no_proxy", "NO_PROXY"])?.value ?? "")
    else { return nil }
    let proxy = Proxy(value)
    // To a proxy on another machine, a loopback address means that machine.
    if endpoint.isLoopback, proxy.map({ Endpoint.isLoopback($0.server.host) }) != true { return nil }
    guard let proxy else {
      throw InvalidVariable(
        description: "\(name) must be [SCHEME://][USER:PASSWORD@]HOST[:PORT], with http, https, socks5 or socks5h")
    }
    return proxy
  }

  private init?(_ text: String) {
    let parts = text.split(separator: "://", maxSplits: 1, omittingEmptySubsequences: false)
    guard let kind = parts.count == 2 ? Kind(rawValue: parts[0].lowercased()) : .http else { return nil }
    var authority = parts[parts.count - 1]
    var secrets: [[UInt8]] = []
    if let at = authority.lastIndex(of: "@") {
      secrets = authority[..<at].split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(Self.decode)
      authority = authority[at...].dropFirst()
    }
    authority = authority.prefix { $0 != "/" }
    let port = authority.contains(":") && !authority.hasSuffix("]") ? "" : kind == .https ? ":443" : ":1080"
    guard let server = SocketAddressText(authority.lowercased() + port), server.port > 0,
      secrets.allSatisfy({ $0.count <= UInt8.max })
    else { return nil }
    (self.kind, self.server, user, password) = (kind, server, secrets.first, secrets.dropFirst().first ?? [])
  }

  /// `list` has domains, addresses and CIDR ranges, or is `*`.
  private static func isExempt(_ host: String, by list: String) -> Bool {
    guard list != "*" else { return true }
    let entries = list.lowercased().split { $0 == "," || $0.isWhitespace }
    if let address = IPAddress(host) {
      return entries.contains { IPNetwork($0.filter { $0 != "[" && $0 != "]" })?.contains(address) == true }
    }
    func dotted(_ name: Substring) -> String { name.split(separator: ".").map { "." + $0 }.joined() }
    return entries.map(dotted).contains { !$0.isEmpty && dotted(host[...]).hasSuffix($0) }
  }

  /// Undoes percent-encoding.
  private static func decode(_ text: Substring) -> [UInt8] {
    var (bytes, rest): ([UInt8], ArraySlice<UInt8>) = ([], Array(text.utf8)[...])
    while let byte = rest.popFirst() {
      let digits = String(decoding: rest.prefix(2), as: UTF8.self)
      if byte == UInt8(ascii: "%"), digits.count == 2, digits.allSatisfy(\.isHexDigit),
        let escaped = UInt8(digits, radix: 16)
      {
        bytes.append(escaped)
        rest = rest.dropFirst(2)
      } else {
        bytes.append(byte)
      }
    }
    return bytes
  }

  private static func base64(_ bytes: [UInt8]) -> String { Data(bytes).base64EncodedString() }
}
