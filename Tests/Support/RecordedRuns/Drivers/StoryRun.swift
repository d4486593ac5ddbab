// Short scripts on a `DefaultMarket`.
//
//   defaults|crisis|corrections story=NAME version=N
//   latePrices seed=N version=N [to=N]
//
// The stories are the cases of `DefaultScenario`, `CrisisScenario` and `CorrectionScenario`. Their expectations hold only under the
// version that they were written for, so they are not checked here.

import Clearing
import Primitives
import RandomMarkets

struct StoryRun {
  private typealias Observer = (BlockResult, ClearingHouse) -> Void

  private let tell: (@escaping Observer) -> Void

  init(_ settings: inout RunSettings) throws(RunFault) {
    if settings.kind == "latePrices" {
      let seed = try settings.seed()
      let versions = try settings.versions()
      tell = { Self.withholdPrices(seed: seed, versions: versions, observer: $0) }
      return
    }
    let version = try settings.version()
    switch settings.kind {
    case "defaults":
      let story = try settings.required("story", DefaultScenario.named)
      tell = { _ = story.violation(version: version, observer: $0) }
    case "crisis":
      let story = try settings.required("story", CrisisScenario.named)
      tell = { _ = story.violation(version: version, observer: $0) }
    default:
      let story = try settings.required("story", CorrectionScenario.named)
      tell = { _ = story.violation(version: version, observer: $0) }
    }
  }

  func play(_ recorder: Recorder) throws(RunFault) { tell { recorder.record($0, after: $1) } }

  /// Traders hedge one future with another, and the index jumps while some expiries get no price. That defers gains (CHARGE-6).
  private static func withholdPrices(
    seed: UInt64, versions: ClosedRange<ProtocolVersion>, observer: @escaping Observer
  ) {
    var random = SeededRandom(seed: seed)
    func below(_ bound: Int64) -> Int64 { Int64(random.below(UInt64(bound))) }
    let market = DefaultMarket(version: versions.lowerBound, hasModel: false) {
      $0.insurance = 0
      $0.grace = 2 * Duration64.second
    }
    market.observer = observer
    let futures = (0..<3).map { market.instrument(.future, day: $0) }
    for trader in 1..<6 {
      let other = trader > 3 ? trader - 3 : DefaultMarket.bank
      market.trade(trader, 1_000, futures[trader % 3], with: DefaultMarket.bank)
      market.trade(trader, -600 - below(800), futures[(trader + 1) % 3], with: other)
    }
    for trader in 1..<6 { market.withdraw(trader) }

    let rounds = 12
    for round in 0..<rounds {
      if market.engine.protocolVersion < versions.due(at: round, of: rounds) { market.upgrade() }
      if below(2) == 0 { market.silentDays = [below(3), below(3)] }
      market.run(1, at: (60_000 + below(80_000)) * DefaultMarket.usd)
      for trader in 1..<6 {
        market.order(trader, below(1_000) - 500, futures[Int(below(3))])
        market.act(trader, .transfer(to: DefaultMarket.id(DefaultMarket.bank), amount: market.equity(trader) / 2))
      }
    }
    market.silentDays = []
    market.run(4)
  }
}

extension CaseIterable {
  fileprivate static func named(_ name: String) -> Self? { allCases.first { "\($0)" == name } }
}
