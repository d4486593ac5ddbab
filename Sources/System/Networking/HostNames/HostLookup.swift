// One blocking lookup of a host name through the C library. `HostResolver` decides when it runs and on which thread.

import Glibc
import NIOCore
import Platform

/// Why a host name has no address.
public struct HostLookupError: Error, CustomStringConvertible {
  let host: String
  let cause: String
  /// False if the name servers said that the name does not exist.
  public let isTemporary: Bool

  public var description: String { "cannot resolve \"\(host)\": \(cause)" }
}

package enum HostLookup {
  typealias Outcome = Result<[SocketAddress], HostLookupError>

  /// The addresses of `host` with port 0, best first and at least one. Blocks for as long as `/etc/resolv.conf` allows,
  /// which can be minutes.
  static func run(_ host: String) -> Outcome {
    var hints: addrinfo = addrinfo()
    hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
    var list: UnsafeMutablePointer<addrinfo>?
    let code: Int32 = getaddrinfo(host, nil, &hints, &list)
    let systemError: Int32 = errno
    if code == 0, let list {
      defer { freeaddrinfo(list) }
      let addresses: [SocketAddress] = sequence(first: list, next: \.pointee.ai_next).compactMap { address($0.pointee) }
      if !addresses.isEmpty { return .success(addresses) }
    }
    // RFC 6761, section 6.3. Hosts that use nss-myhostname need not list these names in /etc/hosts.
    if isLocalhost(host), let loopback = try? SocketAddress(ipAddress: "127.0.0.1", port: 0) {
      return .success([loopback])
    }
    return .failure(failure(of: host, code: code, systemError: systemError))
  }

  private static func isLocalhost(_ host: String) -> Bool {
    let labels: [Substring] = host.lowercased().split(separator: ".")
    return labels.last == "localhost" || labels == ["localhost", "localdomain"]
  }

  private static func address(_ entry: addrinfo) -> SocketAddress? {
    guard let bytes = UnsafeRawPointer(entry.ai_addr) else { return nil }
    switch entry.ai_family {
    case AF_INET: return SocketAddress(bytes.loadUnaligned(as: sockaddr_in.self))
    case AF_INET6: return SocketAddress(bytes.loadUnaligned(as: sockaddr_in6.self))
    default: return nil
    }
  }

  /// Under systemd, which sets `INVOCATION_ID`.
  private static var sandboxAdvice: String? {
    guard getenv("INVOCATION_ID") != nil, let bytes = try? FileAccess.read("/etc/resolv.conf", limit: 64 << 10),
      let server = linkLocalServer(in: String(decoding: bytes, as: UTF8.self))
    else { return nil }
    return " (\(server) is link-local, so check that the unit has IPAddressAllow=\(server))"
  }

  /// The first name server of a resolv.conf that the units' sandbox blocks. Such names resolve in a shell, which misleads.
  package static func linkLocalServer(in resolvConf: String) -> String? {
    let lines = resolvConf.split(whereSeparator: \.isNewline).map { $0.split { $0.isWhitespace || $0 == "%" } }
    let servers = lines.filter { $0.count > 1 && $0[0] == "nameserver" }.map { $0[1].lowercased() }
    return servers.first { $0.hasPrefix("169.254.") || $0.hasPrefix("fe80:") }
  }

  private static func failure(of host: String, code: Int32, systemError: Int32) -> HostLookupError {
    switch code {
    case EAI_AGAIN, EAI_FAIL:
      HostLookupError(
        host: host, cause: "the name servers in /etc/resolv.conf failed or did not answer" + (sandboxAdvice ?? ""),
        isTemporary: true)
    case EAI_SYSTEM, EAI_MEMORY:
      HostLookupError(host: host, cause: String(cString: strerror(systemError)), isTemporary: true)
    default:
      HostLookupError(host: host, cause: "it has no address in /etc/hosts or DNS", isTemporary: false)
    }
  }
}
