// Why dialling a peer leads to no session. Each cause has its own remedy, and only one of them is a firewall.

import Glibc
import NIOCore
import NIOPosix
import Networking
public import Primitives
import Sodium

public enum DialFault: Equatable, Sendable {
  /// The resolver's words.
  case unresolved(String)
  /// The host answers, and nothing listens on the port.
  case refused
  /// The system's words for a host that does not answer.
  case unanswered(String)
  /// The connection is accepted, and nothing is said on it.
  case mute
  /// What answers speaks another protocol, such as HTTP.
  case otherService
  /// The other side hangs up on the first message. It cannot decrypt that if it has another genesis or another key, and it
  /// does not say which.
  case rejected
  /// The address leads back to this node.
  case ownAddress
  /// The peer's newest protocol version is more than one away from this node's.
  case version(ProtocolVersion)
  /// The peer admits no more observers.
  case full

  /// Of a failure to look up the host or to connect to it.
  init(_ error: any Error) {
    let cause = (error as? NIOConnectionError)?.connectionErrors.last?.error ?? error
    if let lookup = cause as? HostLookupError {
      self = .unresolved(lookup.description)
    } else if (cause as? IOError)?.errnoCode == ECONNREFUSED {
      self = .refused
    } else {
      self = .unanswered(SocketFailure.reason(cause))
    }
  }
}

/// A peer that this node has dialled in vain for some seconds.
public struct UnreachedPeer: Sendable {
  public let name: String
  public let address: String
  public let fault: DialFault

  public init(name: String, address: String, fault: DialFault) {
    self.name = name
    self.address = address
    self.fault = fault
  }
}

/// The latest fault of each peer that has had no session since. Only validators and the operator's peers are entered.
struct DialFaults {
  /// A peer that only restarts is back by then.
  private static let patience: Instant = 5 * Duration64.second

  private var faults: [AgreementPublicKey: (fault: DialFault, since: Instant)] = [:]

  mutating func note(_ fault: DialFault, of key: AgreementPublicKey, at now: Instant) {
    faults[key] = (fault, faults[key]?.since ?? now)
  }

  mutating func forget(_ key: AgreementPublicKey) { faults[key] = nil }

  mutating func keep(where isWanted: (AgreementPublicKey) -> Bool) { faults = faults.filter { isWanted($0.key) } }

  func lasting(of key: AgreementPublicKey, at now: Instant) -> DialFault? {
    faults[key].flatMap { now - $0.since >= Self.patience ? $0.fault : nil }
  }
}
