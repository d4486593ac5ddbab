// Why a listener cannot have its address, and what its operator can do about it.

import Glibc
public import NIOCore
public import Platform

/// Every listener of the node and of the services describes a failure to bind with this, and asks it whether to wait.
public struct ListenFault: Error, Sendable, CustomStringConvertible {
  /// Where the address came from, such as "api.listen" or "--listen".
  public let setting: String
  /// Such as "cannot listen on 192.0.2.7:7470: this host does not have that address".
  public let reason: String
  public let remedy: String
  /// Hosts get their addresses and name servers some time after they boot, so these two faults usually pass by themselves.
  private let isLate: Bool
  private let isLookup: Bool

  public init(_ error: any Error, setting: String, address: SocketAddressText) {
    self.setting = setting
    let lookup = error as? HostLookupError
    let code = (error as? IOError)?.errnoCode
    isLookup = lookup != nil
    isLate = lookup?.isTemporary ?? (code == EADDRNOTAVAIL)
    let cause = code == EADDRNOTAVAIL ? "this host does not have that address" : SocketFailure.reason(error)
    reason = isLookup ? cause : "cannot listen on \(address): \(cause)"
    let repair =
      switch code {
      case EADDRNOTAVAIL: "give the host this address (`ip address` lists those that it has)"
      case EADDRINUSE: "stop the program that has the port (`ss -ltnp` names it)"
      case EACCES where address.port < 1024: "allow ports below 1024 (sysctl net.ipv4.ip_unprivileged_port_start)"
      default: isLookup ? "check DNS and /etc/hosts" : "check the host's network"
      }
    remedy = "\(repair), or change \(setting)"
  }

  public var description: String { "\(setting): \(reason); \(remedy)" }

  /// Whether a process that meets this at its first attempt should end instead of waiting. Somebody who starts it by hand
  /// sees the error and corrects it. Under a service manager nobody is looking, and the rest of its work must go on.
  public var endsStart: Bool { !isLate && !SystemdNotifier().isManaged }

  /// Until the next attempt. A name that does not exist is asked for less often, to spare the name servers.
  public var retryDelay: TimeAmount { isLookup && !isLate ? .seconds(5) : .seconds(1) }
}
