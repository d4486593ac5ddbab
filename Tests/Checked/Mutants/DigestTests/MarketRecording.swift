// Generates the inputs of a new run from a random market of the differential tests. Replaying a run never comes here.
//
//   market seed=N version=N [to=N] blocks=N [regime=halts|sparsePrices|defaults] [with=FEATURE,...] [reviews=N]
//
// The versions must be among those that `Reference` knows. The features are those of `SeededMarket`, and `reviews` limits the
// accounts that a block reviews.

import Primitives
import RandomMarkets
import RecordedRuns

struct MarketRecording {
  private static let regimes: [String: Generator.Regime] = [
    "halts": .halts, "sparsePrices": .sparsePrices, "defaults": .defaults,
  ]
  private static let blocksPerRollback: Int = 13
  private static let blocksPerRestart: Int = 59

  private(set) var inputs: RunInputs
  let lastVersion: ProtocolVersion

  init(_ description: String) throws(RunFault) {
    var settings = try RunSettings(description)
    _ = try settings.purposes()
    let versions = try settings.versions()
    let blockCount = try settings.required("blocks") { Int($0) }
    let reviews = try settings.optional("reviews") { Int($0) }
    var market = SeededMarket(
      seed: try settings.seed(), version: versions.lowerBound,
      regime: try settings.optional("regime") { Self.regimes[$0] } ?? .ordinary,
      features: Set(try settings.list("with", SeededMarket.Feature.init)), reviewsPerBlock: reviews)
    try settings.requireAllRead()

    lastVersion = versions.upperBound
    inputs = RunInputs(genesis: market.genesis, chain: market.chain, version: versions.lowerBound)
    if let reviews { inputs.steps.append(.reviewsPerBlock(reviews)) }
    for number in 1...blockCount {
      let block = market.nextBlock(upgradingUpTo: versions.due(at: number - 1, of: blockCount))
      if number.isMultiple(of: Self.blocksPerRestart) { inputs.steps.append(.restart) }
      if number.isMultiple(of: Self.blocksPerRollback) { inputs.steps.append(.abandonedBlock(block)) }
      inputs.steps.append(.block(block))
    }
  }
}
