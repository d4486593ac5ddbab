// What a connection may cost before it has asked anything: clients that say nothing, or take no answer, must not have the
// descriptors that ledger, journal and peers need.

import HTTPServing
import Hummingbird
import HummingbirdCore
import NIOCore
import Node
import Platform

extension APIServer {
  /// A stream is an answer under way: its client need not say anything, but must take what it is told.
  func connectionRules(direct: DirectService?, prepare: @escaping @Sendable (any Channel) throws -> Void = { _ in })
    -> HTTPServerBuilder
  {
    let noHost = APIError.malformed("the request needs exactly one Host header", hint: "See RFC 9112, section 3.2.")
    return .guarded(idleTimeout: .nanoseconds(limits.idleTimeout), withoutHost: { APIResponse.error(noHost) }) {
      channel, rules in
      if let direct {
        try channel.pipeline.syncOperations.addHandler(
          DirectHandler(service: direct, connection: rules), position: .after(rules))
      }
      try prepare(channel)
    }
  }

  func connectionsMax(share: Int) -> any AvailableConnectionsDelegate {
    MaximumAvailableConnections(Self.connectionCount(share: share, info.configuration), logger: log)
  }

  /// How many connections the socket accepts each time that its loop polls. Many clients connect during a long block, and with
  /// NIO's default of four the last of them would wait for dozens of further blocks (PACE-10). The limit on connections is checked
  /// only between polls, so this stays a small share of it.
  var acceptsPerPass: UInt { UInt(min(max(4, Self.connectionCount(share: 1, info.configuration) / 64), 64)) }

  /// Connections at once where one `share`-th of `limits.connections` may be open. There are fewer where the system lets this
  /// process have few descriptors.
  static func connectionCount(share: Int, _ configuration: NodeConfiguration) -> Int {
    var count = Int(configuration.limits.connections) / share
    if let spare = DescriptorBudget(configuration).spare {
      // Of what is left the socket gets four parts, and each listener one.
      let left = spare - broadcastSeats(configuration)
      count = min(count, left / (configuration.trading.listen.isEmpty ? 5 : 6) * 4 / share)
    }
    return max(4, count)
  }

  /// Streams that `StreamBroadcaster` may write at once. Each has a second descriptor.
  static func broadcastSeats(_ configuration: NodeConfiguration) -> Int {
    min(Int(configuration.limits.streams), max(0, DescriptorBudget(configuration).spare ?? .max) / 8)
  }
}
