// The limits of the trading listener: their values, their use by each client, and their metrics.

import Networking
import Node
import Platform
import Primitives
import ServiceKit
import Synchronization

final class RemoteClients: Sendable {
  /// A held slot, which the last reference gives back.
  final class Permit: Sendable {
    private let release: @Sendable () -> Void
    fileprivate init(release: @escaping @Sendable () -> Void) { self.release = release }
    deinit { release() }
  }

  private struct State {
    var limiter: ClientLimiter
    var ownRefusals: [String: Int] = [:]
    var totalRefusals: [String: Int] = [:]
  }

  /// A validator takes 256 messages a second from an observer that is no gateway (OBS-1). Its reads may need 100 of them,
  /// and its requests for certificates 40.
  private static let forwardedPerSecond: Int64 = 100

  let proxies: TrustedProxies
  private let state: Mutex<State>

  /// `connections`: how many the listener accepts in all.
  init(_ configuration: NodeConfiguration, connections: Int) {
    proxies = TrustedProxies(configuration.trading.trustedProxies.compactMap(IPNetwork.init))
    state = Mutex(
      State(
        limiter: ClientLimiter(
          client: Self.clientQuota(configuration.trading), total: Self.totalQuota(configuration, Int64(connections)))))
  }

  private static func clientQuota(_ trading: NodeConfiguration.Trading) -> Quota {
    Quota(
      rate: { meter in
        switch meter {
        case .requests: Quota.Rate(perSecond: trading.clientRequestsPerSecond)
        case .transactions, .forwarded: Quota.Rate(perSecond: trading.clientTransactionsPerSecond)
        case .replicaTime: Quota.Rate(perSecond: 50 * Duration64.millisecond, burst: Duration64.second)
        case .scanTime: Quota.Rate(perSecond: 250 * Duration64.millisecond, burst: 8 * Duration64.second)
        }
      },
      slots: { slot in
        switch slot {
        case .connections: trading.clientConnections
        case .excessConnections: 4
        case .streams: trading.clientStreams
        case .pendingReads, .pendingTransactions: trading.clientPendingRequests
        case .scans: 2
        }
      })
  }

  private static func totalQuota(_ configuration: NodeConfiguration, _ connections: Int64) -> Quota {
    let limits: NodeConfiguration.Limits = configuration.limits
    return Quota(
      rate: { meter in
        switch meter {
        case .requests: Quota.Rate(perSecond: limits.requestsPerSecond / 4)
        case .transactions: Quota.Rate(perSecond: configuration.trading.transactionsPerSecond)
        case .forwarded: Quota.Rate(perSecond: forwardedPerSecond)
        case .replicaTime: Quota.Rate(perSecond: 200 * Duration64.millisecond, burst: Duration64.second)
        case .scanTime: Quota.Rate(perSecond: Duration64.second, burst: 8 * Duration64.second)
        }
      },
      slots: { slot in
        switch slot {
        case .connections, .excessConnections: connections
        case .streams: limits.streams / 2
        case .pendingReads, .pendingTransactions: max(1, limits.concurrentRequests / 4)
        case .scans: 16
        }
      })
  }

  /// With 0 units, only checks that the meter is not exhausted.
  func admit(_ meter: Meter, units: Int64 = 1, for client: IPAddress) throws(ClientLimiter.Refusal) {
    try counted { limiter throws(ClientLimiter.Refusal) in
      try limiter.admit(meter, units: units, for: client, at: Clock.monotonic)
    }
  }

  func charge(_ meter: Meter, units: Int64, to client: IPAddress) {
    state.withLock { $0.limiter.charge(meter, units: units, to: client, at: Clock.monotonic) }
  }

  func acquire(_ slot: Slot, for client: IPAddress) throws(ClientLimiter.Refusal) -> Permit {
    let ticket: ClientLimiter.Ticket = try counted { limiter throws(ClientLimiter.Refusal) in
      try limiter.acquire(slot, for: client, at: Clock.monotonic)
    }
    return Permit { [self] in state.withLock { $0.limiter.release(ticket) } }
  }

  private func counted<R: Sendable>(
    _ attempt: (inout ClientLimiter) throws(ClientLimiter.Refusal) -> R
  ) throws(ClientLimiter.Refusal) -> R {
    try state.withLock { state throws(ClientLimiter.Refusal) in
      do throws(ClientLimiter.Refusal) {
        return try attempt(&state.limiter)
      } catch {
        if error.isOwn {
          state.ownRefusals[error.limit, default: 0] += 1
        } else {
          state.totalRefusals[error.limit, default: 0] += 1
        }
        throw error
      }
    }
  }

  func render(into text: inout PrometheusText) {
    let now: State = state.withLock { state in
      state.limiter.sweep(at: Clock.monotonic)
      return state
    }
    let limits: [String] = Meter.allCases.map { "\($0)" } + Slot.allCases.map { "\($0)" }
    text.add(
      .gauge("novation_trading_clients", "Clients that are connected to the trading listener or used it recently."),
      Double(now.limiter.clientCount))
    text.add(
      .gauge(
        "novation_trading_in_use",
        "Connections, streams, scans and requests that the trading listener holds, by `limit`."),
      Slot.allCases.map { (labels: [("limit", "\($0)")], value: Double(now.limiter.held($0))) })
    text.add(
      .counter(
        "novation_trading_refusals_total",
        "Times that a limit of the trading listener was hit since start, by `limit` and `scope`."),
      [("client", now.ownRefusals), ("total", now.totalRefusals)].flatMap { scope, counts in
        limits.map { (labels: [("limit", $0), ("scope", scope)], value: Double(counts[$0] ?? 0)) }
      })
  }
}
