// The blocks of a random market, for tests that run the engine without comparing it with the model.

public import Clearing
public import Primitives
import Reference

/// The generator chooses its commands by the state of the model, so the blocks never depend on the engine.
public struct SeededMarket {
  /// What a market has beyond its regime.
  public enum Feature: String, Sendable {
    /// The validators turn sealed orders on.
    case sealed
    /// Quorums change the market's terms.
    case governed
    /// Traders hold the risk manager's key.
    case measures
    /// The validators keep losing their surfaces.
    case lostSurfaces
    /// Deposits are mistyped, and quorums correct them.
    case corrections
    /// A gap between two blocks counts as an outage (PERIOD-2).
    case outages
  }

  public let genesis: MarketGenesis
  public let chain: Digest
  private let detectsOutages: Bool
  private var generator: Generator
  private var model: Model

  /// - Parameter reviewsPerBlock: As the engine's `WorkLimits` have it, if they are not the usual ones.
  public init(
    seed: UInt64, version: ProtocolVersion, regime: Generator.Regime, features: Set<Feature>, reviewsPerBlock: Int?
  ) {
    let market = Generator.market(seed: seed, regime: regime)
    genesis = market.genesis
    chain = market.chain
    detectsOutages = features.contains(.outages)

    generator = Generator(seed: seed, cast: market.cast, regime: regime)
    if features.contains(.sealed) { generator.sealer = Sealer(seed: seed) }
    if features.contains(.lostSurfaces) { generator.surfaceOutages = SurfaceOutages(seed: seed) }
    generator.isGoverned = features.contains(.governed)
    generator.hasRogueManager = features.contains(.measures)
    generator.mistypesDeposits = features.contains(.corrections)

    model = Model(genesis: genesis, chain: chain, version: version)
    if let reviewsPerBlock { model.reviewsPerBlock = reviewsPerBlock...reviewsPerBlock }
  }

  /// Below `lastVersion`, the validators may propose an upgrade in this block.
  public mutating func nextBlock(upgradingUpTo lastVersion: ProtocolVersion) -> BlockInput {
    generator.lastVersion = lastVersion
    var block = generator.block(on: model)
    block.detectsOutages = detectsOutages
    _ = model.apply(block)
    return block
  }
}
