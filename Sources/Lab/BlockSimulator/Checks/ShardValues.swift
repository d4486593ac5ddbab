// SHARD-12: with the same bulletin, a shard has the marks and the price range that its anchor had, whichever rounds it missed.

import Clearing
import Consensus
import Execution
import Primitives
import Shards

final class ShardValues {
  private struct Values {
    var marks: [InstrumentID: Price] = [:]
    let priceRange: Int64?
    let risk: RiskParameters

    init(of network: SimulatedNetwork) {
      let house = network.house
      for id in network.market.instruments where id.expiry > house.marketTime(at: house.timestamp) {
        marks[id] = house.instrument(id)?.markPrice
      }
      priceRange = house.oracle().feeds.first?.priceRange
      risk = house.terms.risk
    }
  }

  private let shard: Site
  private let anchor: Site
  private let run: Run
  /// By the height of the anchor's bulletin.
  private var published: [Height: Values] = [:]

  init(of shard: Site, under anchor: Site, run: Run) { (self.shard, self.anchor, self.run) = (shard, anchor, run) }

  func start() {
    anchor.watch { [self] block, _ in
      guard anchor.network.interchain.shards.bulletin?.height == block.header.height,
        run.options.version != nil || anchor.network.house.rules.shardsTakeAnchorHistory
      else { return }
      published[block.header.height] = Values(of: anchor.network)
    }
    shard.watch { [self] _, before in
      let height = shard.network.interchain.home.record.bulletinHeight
      guard height != before.system.tables.interchain.home.record.bulletinHeight else { return }
      if let theirs = published.removeValue(forKey: height) { compare(Values(of: shard.network), with: theirs) }
    }
  }

  private func compare(_ ours: Values, with theirs: Values) {
    let (house, market) = (shard.network.house, shard.network.market)
    for id in market.instruments {
      guard let mark = ours.marks[id], let due = theirs.marks[id] else { continue }
      run.require(mark == due, .anchorValues, on: shard, "a mark is \(mark), but \(due) on the anchor")
      if id == market.nearFuture, id.expiry - house.marketTime(at: house.timestamp) < Limits.settlementWindow {
        run.count(.shardMarksInSettlementWindow)
      }
    }
    // GOV-8: a shard's notice of new risk parameters ends later than its anchor's.
    guard ours.risk.priceRange == theirs.risk.priceRange, ours.risk.priceRangeMost == theirs.risk.priceRangeMost else {
      return
    }
    run.require(
      ours.priceRange == theirs.priceRange, .anchorValues, on: shard,
      "the price range is \(ours.priceRange ?? 0), but \(theirs.priceRange ?? 0) on the anchor")
  }
}
