// Where an HTTP server is: at a Unix socket, or at an http:// or https:// URL.

import Glibc
public import Platform

public struct Endpoint: Sendable, Equatable, CustomStringConvertible {
  public enum Address: Sendable, Equatable {
    case socket(path: String)
    case tcp(SocketAddressText, usesTLS: Bool)
  }

  /// Why a text is not a URL. The message never repeats credentials or a query.
  public struct InvalidURL: Error, Equatable, CustomStringConvertible {
    public let description: String
  }

  private static let urlBytesMax: Int = 2048

  public let address: Address
  /// Goes in front of every request's target. Empty, or a path without a trailing slash.
  public let basePath: String

  public init(socket: String) {
    address = .socket(path: socket)
    basePath = ""
  }

  /// Reads `http[s]://host[:port][/path]`, with an IPv6 host in brackets. The name is not resolved here.
  public init(url: String) throws(InvalidURL) {
    guard url.utf8.count <= Self.urlBytesMax else {
      throw InvalidURL(description: "a URL has at most \(Self.urlBytesMax) bytes")
    }
    guard !url.contains("@") else { throw InvalidURL(description: "a URL cannot contain a user name or password") }
    guard !url.contains("?"), !url.contains("#") else {
      throw InvalidURL(description: "a URL cannot contain a query or fragment")
    }
    func invalid(_ reason: String) -> InvalidURL {
      InvalidURL(description: "\"\(printable(url))\" is not a URL: \(reason)")
    }
    let parts: [Substring] = url.split(separator: "://", maxSplits: 1, omittingEmptySubsequences: false)
    let scheme: String = parts.count == 2 ? parts[0].lowercased() : ""
    guard scheme == "http" || scheme == "https" else { throw invalid("it must start with https:// or http://") }
    let usesTLS: Bool = scheme == "https"
    let authority: Substring = parts[1].prefix { $0 != "/" }
    let hasPort: Bool = authority.contains(":") && !authority.hasSuffix("]")
    guard let server = SocketAddressText(authority.lowercased() + (hasPort ? "" : ":\(Self.defaultPort(usesTLS))")),
      server.port > 0, !authority.hasPrefix("[") || (server.host.contains(":") && Self.isNumeric(server.host))
    else { throw invalid("expected a host name or address (IPv6 in brackets), and an optional port from 1 to 65535") }
    var path: Substring = parts[1].dropFirst(authority.count)
    guard path.utf8.allSatisfy({ (0x21...0x7e).contains($0) }) else {
      throw invalid("its path must be percent-encoded")
    }
    while path.hasSuffix("/") { path.removeLast() }
    address = .tcp(server, usesTLS: usesTLS)
    basePath = String(path)
  }

  /// Nil for a URL.
  public var socketPath: String? {
    guard case .socket(let path) = address else { return nil }
    return path
  }

  public var usesTLS: Bool {
    guard case .tcp(_, let usesTLS) = address else { return false }
    return usesTLS
  }

  /// Whether traffic stays on this machine.
  public var isLoopback: Bool {
    guard case .tcp(let server, _) = address else { return true }
    return Self.isLoopback(server.host)
  }

  /// The socket's path, or the URL.
  public var description: String { socketPath ?? "\(usesTLS ? "https" : "http")://\(hostHeader)\(basePath)" }

  var hostHeader: String {
    guard case .tcp(let server, let usesTLS) = address else { return "novation" }
    guard server.port == Self.defaultPort(usesTLS) else { return server.description }
    return server.host.contains(":") ? "[\(server.host)]" : server.host
  }

  static func isLoopback(_ host: String) -> Bool {
    ["localhost", "::1"].contains(host) || (host.hasPrefix("127.") && isNumeric(host))
  }

  static func isNumeric(_ host: String) -> Bool { addressBytes(host) != nil }

  /// The 4 or 16 bytes of a numeric address.
  static func addressBytes(_ host: String) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: host.contains(":") ? 16 : 4)
    return inet_pton(bytes.count == 4 ? AF_INET : AF_INET6, host, &bytes) == 1 ? bytes : nil
  }

  private static func defaultPort(_ usesTLS: Bool) -> UInt16 { usesTLS ? 443 : 80 }
}
