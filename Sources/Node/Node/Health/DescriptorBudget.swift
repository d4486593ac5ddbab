// How a node divides the file descriptors that it may have open.

import Glibc
import Platform

public struct DescriptorBudget: Sendable {
  /// For ledger, journal, validators and handshakes, and what a command beside them may open.
  private static let kept: Int = 512
  /// Enough for the API's smallest limits on connections.
  private static let clientsMin: Int = 64

  private let reserved: Int
  /// Nil where the system does not tell.
  private let limit: Int?

  public init(_ configuration: NodeConfiguration) {
    reserved = Self.kept + Int(configuration.network.maxPeers)
    limit = Hardening.descriptors
  }

  /// What is left for the API's clients. Nil without a known limit.
  public var spare: Int? { limit.map { $0 - reserved } }

  /// Throws if the node would run out of descriptors in ordinary use.
  public func check() throws {
    let needed = reserved + Self.clientsMin
    guard let limit, limit < needed else { return }
    throw NodeError(
      "this process may open only \(limit) files, and the node needs \(needed) with its network.max_peers: raise the "
        + "hard limit with `ulimit -Hn`, or with LimitNOFILE in the service's unit")
  }

  /// Whether this process cannot open another file now, by its own limit or the system's.
  static var isExhausted: Bool {
    let descriptor = open("/dev/null", O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return errno == EMFILE || errno == ENFILE }
    close(descriptor)
    return false
  }
}
