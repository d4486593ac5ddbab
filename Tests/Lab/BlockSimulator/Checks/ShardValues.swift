// SHARD-12: with the same bulletin, a shard has the marks and the price range that its anchor had, whichever rounds it missed.

import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Shards

final class ShardValues {
  private struct Values {
    var marks: [InstrumentID: Price] = [:]
    /// The expiries whose surfaces are carried.
    let carried: Set<Timestamp>
    let priceRange: Int64?
    /// Before the parameters limit it.
    let recordedRange: Int64?
    let risk: RiskParameters

    init(of network: SimulatedNetwork) {
      let house = network.house
      for id in network.market.instruments where id.expiry > house.marketTime(at: house.timestamp) {
        marks[id] = house.instrument(id)?.markPrice
      }
      let feeds = house.oracle().feeds
      carried = Set(feeds.filter(\.origin.isCarried).map(\.expiry))
      priceRange = feeds.first?.priceRange
      recordedRange = house.market.oracle.tables.ranges[ShardValues.index]?.range
      risk = house.terms.risk
    }
  }

  private static let index: FeedKey = FeedKey(0)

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
      guard let theirs = published.removeValue(forKey: height) else { return }
      compare(Values(of: shard.network), with: theirs, before: before.clearing)
    }
  }

  private func compare(_ ours: Values, with theirs: Values, before: ClearingHouse) {
    let (house, market) = (shard.network.house, shard.network.market)
    for id in market.instruments {
      guard let mark = ours.marks[id], let due = theirs.marks[id] else { continue }
      if theirs.carried.contains(id.expiry) {
        // A shard that has yet to follow its anchor to version 5 lets such an expiry become stale (CARRY-6).
        guard house.rules.carriesSurfaces else { continue }
        run.count(.carriedMarksOnShards)
      }
      run.require(mark == due, .anchorValues, on: shard, "a mark is \(mark), but \(due) on the anchor")
      if id == market.nearFuture, id.expiry - house.marketTime(at: house.timestamp) < Limits.settlementWindow {
        run.count(.shardMarksInSettlementWindow)
      }
    }
    // GOV-8: a shard's notice of new risk parameters ends later than its anchor's.
    guard ours.risk.priceRange == theirs.risk.priceRange, ours.risk.priceRangeMost == theirs.risk.priceRangeMost else {
      guard let range = ours.priceRange else { return }
      let allowed = allowedRanges(given: theirs.recordedRange, before: before)
      run.count(Excuse.rangeParametersDiffering)
      return run.require(
        allowed.contains(range), .anchorValues, on: shard,
        "the price range is \(range), but the shard's parameters allow only \(allowed)")
    }
    run.require(
      ours.priceRange == theirs.priceRange, .anchorValues, on: shard,
      "the price range is \(ours.priceRange ?? 0), but \(theirs.priceRange ?? 0) on the anchor")
  }

  /// Z4, GOV-8: a new index brings the anchor's range, unless the shard announces a least range as high. Without one from the
  /// anchor, the shard's own moves on. Either is held within the shard's parameters.
  private func allowedRanges(given anchors: Int64?, before: ClearingHouse) -> [Int64] {
    let house = shard.network.house
    let (risk, own) = (house.terms.risk, before.market.oracle.tables.ranges[Self.index])
    let kept = own?.range ?? before.terms.risk.priceRange
    let hasNewIndex =
      house.market.oracle.tables.feeds[Self.index]?.round != before.market.oracle.tables.feeds[Self.index]?.round
    // A notice may begin or end in the block.
    let ranges = [before, house].flatMap { state -> [Int64] in
      let least = state.terms.risk.priceRange
      guard let anchors, state.rules.shardsTakeAnchorHistory else { return [kept, own?.next ?? least] }
      let coming = state.amendments.announcedTerms(after: state.terms).risk.priceRange
      return [hasNewIndex && (coming <= least || anchors > coming) ? anchors : own?.range ?? least]
    }
    return Set(ranges.map { max(risk.priceRange, min($0, risk.priceRangeMost)) }).sorted()
  }
}
