// Which prices the network has had lately, and which validator publishes which, by the chain's state alone.

public import Clearing
import Ledger
import Primitives

public struct PriceSupply: Sendable {
  /// Prices count as present for this many rounds, of a second each, after their last complete one. A single late round is no
  /// stopped market, and neither is the moment after a hand-over, which discards all observations.
  public static let presentForRounds: UInt64 = 10
  /// An observation that is older can complete no round (rule 17).
  private static let observationAgeMaxRounds: Round = 2

  /// Empty on a shard, which takes its prices from its anchor.
  public private(set) var needs: Set<PriceNeed> = []
  /// In the committee's order. A validator has an underlying's surfaces if it publishes any of its expiries.
  public private(set) var published: [Set<PriceNeed>]

  /// As of the newest block, so that this machine's clock plays no part.
  public init(of clearing: ClearingHouse) {
    published = Array(repeating: [], count: clearing.validators.count)
    guard clearing.genesis.anchor == nil else { return }
    let round = clearing.round(at: clearing.timestamp)
    var feeds: [FeedKey] = []
    clearing.market.oracle.tables.feeds.forEach { feed, _, record in
      if record.round.saturatingAdding(Self.presentForRounds) >= round { feeds.append(feed) }
    }
    for feed in feeds {
      let need = PriceNeed(of: feed)
      needs.insert(need)
      for place in published.indices where !published[place].contains(need) {
        let key = ObservationKey(feed, ValidatorIndex(truncatingIfNeeded: place))
        guard let observed = clearing.market.oracle.tables.observations[key]?.round else { continue }
        if observed.saturatingAdding(Self.observationAgeMaxRounds) >= round { published[place].insert(need) }
      }
    }
  }
}
