// The same commands give the same state, events and receipts as they always did: a change of the engine that is to change
// no rule is held against this.

import Clearing
import Ledger
import Primitives
import Sodium
import Testing
import Wire

@testable import EngineFixtures

@Suite struct HistoryTests {
  /// Of protocol version 1, which is released: these digests never change.
  static let recorded: [UInt64: String] = [
    1: "490798752ed250ab3740b3e69290e4b04da9e36929bbaffba37c689cc404ee37",
    2: "bb89f2cdb43f576286b7a862f953689f3431044892ffd2461fe111acc0a49891",
    3: "498568134d872a49bb9ca13072cbe3155be859c6909909772937d0db25088cc1",
    4: "615cffc9c3f895bc8f4a640b123561140f035fe45d6e4aa31dfbc37ba3f5fc21",
  ]

  @Test(arguments: [1, 2, 3, 4] as [UInt64]) func `A fixed history ends where it always did`(_ seed: UInt64) {
    var chaos = Chaos(seed: seed)
    (chaos.delegates, chaos.waits) = (seed == 2, seed == 3)
    let market = Market(
      Market.genesis(
        funds: 400_000, liquidation: seed % 2 == 0 ? .off : FuzzTests.rules,
        trading: seed % 3 == 0 ? FuzzTests.trading : TradingRules()), version: 1)
    chaos.time = market.time
    var tree = StateTree()
    tree.update(market.genesisChanges)
    tree.update(market.result.changes)
    var history = Digest.zero
    for round in 0..<250 {
      if round == 200 { chaos.time = Market.friday - 5 * second }
      market.house.apply(chaos.block(market.house), into: &market.result)
      market.house.releaseBlock()
      tree.update(market.result.changes)
      var writer = WireWriter()
      writer.write(history)
      writer.write(tree.root)
      writer.write(market.result.events)
      writer.write(market.result.outcomes)
      history = Blake2b.hash(writer.bytes)
    }
    #expect(history.hex == Self.recorded[seed], "seed \(seed)")
  }
}
