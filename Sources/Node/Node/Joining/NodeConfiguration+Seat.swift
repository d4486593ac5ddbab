// The settings that an invitation hands from one validator to the next.

public import Execution
import Primitives
import Replica
import Sodium

extension NodeConfiguration {
  public var seat: Invitation.Seat {
    get {
      Invitation.Seat(
        gateways: network.gateways.compactMap { PublicKey(hex: $0) },
        gatewayTransactionsPerSecond: network.gatewayTransactionsPerSecond,
        minimumBlockInterval: consensus.minimumBlockInterval ?? 0)
    }
    set {
      network.gateways = newValue.gateways.map(\.hex)
      network.gatewayTransactionsPerSecond = newValue.gatewayTransactionsPerSecond
      consensus.minimumBlockInterval = newValue.minimumBlockInterval == 0 ? nil : newValue.minimumBlockInterval
    }
  }
}

extension Invitation.Seat {
  /// Whether a configuration file may have these values.
  var isAccepted: Bool {
    gateways.allSatisfy { Ed25519.agreementKey(of: $0) != nil }
      && GatewayAllowance.rates.contains(gatewayTransactionsPerSecond)
      && (minimumBlockInterval == 0 || NodeConfiguration.Consensus.minimumBlockIntervals.contains(minimumBlockInterval))
  }
}
