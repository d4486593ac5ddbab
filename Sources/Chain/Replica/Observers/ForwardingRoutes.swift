// Which validator gets the transactions that an observer forwards (OBS-5, OBS-11).

import Primitives

/// What a validator grants an observer that it names as a gateway.
public struct GatewayAllowance: Sendable, Equatable {
  public static let rates: ClosedRange<Int64> = 100...100_000
  /// Each of these in a transaction counts as another transaction.
  static let bytesPerTransaction: Int = 1 << 10

  public let transactionsPerSecond: Int64

  public init(transactionsPerSecond: Int64) {
    self.transactionsPerSecond = min(max(transactionsPerSecond, Self.rates.lowerBound), Self.rates.upperBound)
  }

  /// With room for reads, and for an acknowledgement of every block.
  public var messagesPerSecond: Int64 { transactionsPerSecond + 2_000 }
}

struct ForwardingRoutes: Sendable {
  /// What OBS-1 leaves beside reads and acknowledgements.
  static let ungrantedPerSecond: Int64 = 50

  private struct Route: Sendable {
    let grant: GatewayAllowance?
    var tokens: Allowance

    init(_ grant: GatewayAllowance?, at now: Instant) {
      let rate = grant?.transactionsPerSecond ?? ForwardingRoutes.ungrantedPerSecond
      (self.grant, tokens) = (grant, Allowance(perSecond: rate, burst: rate, at: now))
    }
  }

  private var routes: [ValidatorIndex: Route] = [:]
  private var turn: UInt64 = 0

  /// By all validators together; zero for an observer that is nobody's gateway.
  var grantedPerSecond: Int64 { routes.values.reduce(0) { $0 + ($1.grant?.transactionsPerSecond ?? 0) } }

  mutating func note(_ grant: GatewayAllowance, from validator: ValidatorIndex, at now: Instant) {
    if routes[validator]?.grant != grant { routes[validator] = Route(grant, at: now) }
  }

  mutating func forget(_ validator: ValidatorIndex) { routes[validator] = nil }

  /// A different one each time.
  mutating func next(among peers: [ValidatorIndex]) -> ValidatorIndex? {
    turn &+= 1
    return peers.isEmpty ? nil : peers[Int(turn % UInt64(peers.count))]
  }

  /// Charges a transaction to the first validator with room for it, beginning with `current`, or else with the next in turn.
  /// Validators that grant nothing get their turns too, so that granting does not attract an observer's traffic.
  mutating func reserve(
    bytes: Int, among validators: [ValidatorIndex], current: ValidatorIndex?, except failed: ValidatorIndex?,
    at now: Instant
  ) -> ValidatorIndex? {
    guard let start = (current ?? next(among: validators)).flatMap(validators.firstIndex) else { return nil }
    let cost = Int64(1 + bytes / GatewayAllowance.bytesPerTransaction)
    for step in validators.indices {
      let validator = validators[(start + step) % validators.count]
      guard validator != failed || validators.count == 1 else { continue }
      if routes[validator, default: Route(nil, at: now)].tokens.take(cost, at: now) { return validator }
    }
    return nil
  }
}
