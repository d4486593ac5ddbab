// The troubles that a node has found with itself, for `status`, `doctor`, the log and the metrics.

public import APIModel
import Consensus
import Platform
import Primitives
public import Replica
public import ServiceKit
import Transport

/// Taken on the host's loop in one moment.
public struct TroubleReport: Sendable {
  /// How the warning about descriptors begins.
  public static let descriptorsPrefix: String = "this process has no file descriptor left"
  /// How the warnings about this validator's own prices begin.
  public static let ownPricesPrefix: String = OwnPriceWatch.ownPrefix

  public let fork: String?
  public let chainEnd: String?
  public let lostFiles: [String]
  public let descriptors: String?
  public let unreachedPeers: [String]
  /// These are among the status's `priceWarnings`, and not in `warnings`.
  public let prices: [String]
  /// Nil while blocks come.
  public let halt: StatusDocument.Halt?
  private let areOwnPricesFaulty: Bool
  private let hasNoSparePublisher: Bool

  public init(_ replica: Replica, _ host: ReplicaHost) {
    let health = host.health
    fork = health.forkWarning
    chainEnd = ChainEnd(replica, host)?.warning
    lostFiles = health.lostFiles
    descriptors =
      health.isOutOfDescriptors
      ? "\(Self.descriptorsPrefix), so it accepts no connections: raise LimitNOFILE, or the system's fs.file-max" : nil
    let isAlone = host.connectedPeers == 0 && !replica.followsObserver
    // Outdated nodes stop at an activation, and then nothing is wrong with their addresses.
    let activationStall = ActivationStall.warning(
      in: replica.clearing, finalHeight: replica.finalHeight, validators: NodeWarnings.versions(replica, host))
    let unreached = activationStall == nil ? host.unreachedPeers : []
    unreachedPeers =
      host.identityKey.map {
        PeerAdvice.warnings(about: unreached, isAlone: isAlone, chain: replica.chain, ownKey: $0)
      } ?? []
    prices = health.priceWarnings
    let isStalled = NodeWarnings.standstill(host.sinceLastBlock, heartbeat: replica.settings.consensus.heartbeat) != nil
    // No block becomes final during a state sync either.
    halt =
      isStalled && replica.stateProgress == nil
      ? StatusDocument.Halt(seconds: host.sinceLastBlock / Duration64.second, permanent: chainEnd != nil) : nil
    areOwnPricesFaulty = health.prices.isFaulty
    hasNoSparePublisher = health.prices.hasNoSpare
  }

  /// The worst first. They explain several of the node's other warnings, so they go before those.
  public var warnings: [String] {
    [fork, chainEnd].compactMap { $0 } + lostFiles + [descriptors].compactMap { $0 } + unreachedPeers
  }

  public func render(into text: inout PrometheusText) {
    text.add(
      .gauge("novation_forked", "1 once this node has seen a valid certificate that conflicts with its ledger."),
      fork == nil ? 0 : 1)
    text.add(
      .gauge("novation_chain_ended", "1 while too many validators have lost their journals for a block to follow."),
      chainEnd == nil ? 0 : 1)
    text.add(
      .gauge("novation_files_lost", "How many of the ledger, the journal and the shares a restart would not find."),
      Double(lostFiles.count))
    text.add(
      .gauge("novation_own_prices_faulty", "1 while this validator's prices are missing, or far from the median."),
      areOwnPricesFaulty ? 1 : 0)
    text.add(
      .gauge("novation_price_no_spare", "1 while losing one more validator's prices would stop a market."),
      hasNoSparePublisher ? 1 : 0)
  }
}
