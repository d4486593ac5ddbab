// Makes this node's seat report once a second (GUARD-4).

import NIOCore
import Primitives
import Replica
import Sodium

/// Confined to the host's loop.
public final class SeatReporter: @unchecked Sendable {
  private let host: ReplicaHost
  private let publisher: PricePublisher
  /// The identity keys of `network.gateways`, each with the key by which its session is known.
  private let gateways: [(identity: PublicKey, session: AgreementPublicKey)]
  private let gatewayRate: UInt32

  /// Nil for a node in the observer role, which can never take a seat.
  public init?(host: ReplicaHost, publisher: PricePublisher, setup: NodeSetup) {
    guard setup.configuration.node.role == .validator, setup.newestVersion >= PeerSeatReport.minimumVersion else {
      return nil
    }
    self.host = host
    self.publisher = publisher
    gateways = setup.configuration.network.gateways.compactMap { PublicKey(hex: $0) }.compactMap { key in
      Ed25519.agreementKey(of: key).map { (key, $0) }
    }
    gatewayRate = UInt32(clamping: setup.gatewayAllowance.transactionsPerSecond)
  }

  public func start() { host.loop.execute { [self] in tick() } }

  private func tick() {
    let (isSeated, isBehind) = host.withReplica { ($0.index != nil, $0.isBehind) }
    let served = gateways.filter { !isSeated || host.observer($0.session) != nil }
    let report = PeerSeatReport(
      isInSync: host.isStarted && !isBehind, prices: isSeated ? [] : publisher.offeredPrices,
      gateways: served.map(\.identity), gatewayRate: gatewayRate)
    // A validator without gateways has nothing to tell that the others do not see.
    host.announce(isSeated && gateways.isEmpty ? nil : report)
    host.loop.scheduleTask(in: .seconds(1)) { [self] in tick() }
  }
}
