// A random market of the differential tests, on the engine alone.
//
//   market seed=N version=N [to=N] blocks=N [regime=halts|sparsePrices|defaults] [with=FEATURE,...] [reviews=N]
//
// The features are those of `SeededMarket`, and `reviews` limits the accounts that a block reviews.

import Clearing
import Ledger
import Primitives
import RandomMarkets

struct RandomMarketRun {
  private static let regimes: [String: Generator.Regime] = [
    "halts": .halts, "sparsePrices": .sparsePrices, "defaults": .defaults,
  ]
  private static let blocksPerRollback: Int = 13
  private static let blocksPerRestart: Int = 59

  private let founded: ClearingHouse
  private let blocks: [BlockInput]
  private let lastVersion: ProtocolVersion

  init(_ settings: inout RunSettings) throws(RunFault) {
    let versions = try settings.versions()
    let blockCount = try settings.required("blocks") { Int($0) }
    let reviews = try settings.optional("reviews") { Int($0) }
    var market = SeededMarket(
      seed: try settings.seed(), version: versions.lowerBound,
      regime: try settings.optional("regime") { Self.regimes[$0] } ?? .ordinary,
      features: Set(try settings.list("with", SeededMarket.Feature.init)), reviewsPerBlock: reviews)
    blocks = (0..<blockCount).map { market.nextBlock(upgradingUpTo: versions.due(at: $0, of: blockCount)) }
    lastVersion = versions.upperBound

    var house = ClearingHouse(genesis: market.genesis, chain: market.chain, version: versions.lowerBound)
    if let reviews { house.workLimits = WorkLimits(reviewsPerBlock: reviews...reviews) }
    var changes: [RecordChange] = []
    house.sealGenesis(into: &changes)
    founded = house
  }

  func play(_ recorder: Recorder) throws(RunFault) {
    var house = founded
    var result = BlockResult()
    for (number, block) in zip(1..., blocks) where !recorder.hasDiverged {
      if number.isMultiple(of: Self.blocksPerRestart) { house = house.reloaded() }
      if number.isMultiple(of: Self.blocksPerRollback) {
        house.apply(block, into: &result)
        house.rollbackBlock(into: &result.changes)
      }
      house.apply(block, into: &result)
      house.releaseBlock()
      recorder.record(result, after: house)
    }
    guard house.protocolVersion == lastVersion else { throw RunFault("it ends at version \(house.protocolVersion)") }
  }
}
