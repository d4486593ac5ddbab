// The oracle turns what validators observe outside the chain into the prices that the engine acts on.
//
// Terms
//
// - A *feed* is one series of prices: the index of an underlying, or the forward and nine volatilities of one of its expiries.
// - A *round* is one second of real time, counted from genesis. An *observation* is what one validator reports for a round.
// - A round of a feed is *complete* once a quorum of validators has reported that round or a later one. Its prices are the
//   medians of the recent observations, so a dishonest minority cannot move them outside the honest ones' range (rule 17).
// - A round's *confidence* is the fraction of validators that took part, reduced for their disagreement. Below 0.55 the round is
//   *in doubt* (Y5). The other index rounds are *trusted*, and are kept for the settlement price.
// - The *grace* is the time after an outage of an index in which traders can repair their accounts before liquidation resumes.
// - An expiry's *basis* is its forward less the index. It moves only a little in a round, so the stored forward can trail the
//   reported one (BASIS-1).
// - An expiry for which the validators report nothing is *carried*: its last trusted surface moves with the index (CARRY-2).
// - A shard has no observations of its own. It adopts the rounds that its *anchor*, the network above it, has completed.
//
// What it touches
//
// The oracle writes only its own tables, and reads only the `Rulebook`. It knows no accounts, orders or events. It returns each
// `CompletedRound`, and the clearing house draws the consequences: slashing, auctions, events, new marks and margin checks.
//
// Invariants
//
// 1. The rounds of a feed only ascend, and so do those of one validator's observations of it. Only a carried record repeats the
//    round before it.
// 2. `trustedRounds` lists the keys of the history table, by underlying and ascending. It is derived, and never stored.
// 3. Storing the smile of an expiry removes its SVI slice.
// 4. Every observed feed has been examined by the end of the block.
//
// Example
//
// Of four validators, three are a quorum. Three report round 100 of an index at 60,000.10, 60,000.50 and 60,001.00 USD, and the
// fourth last reported round 97. Round 100 is complete. The fourth observation is more than two rounds old and does not count, so
// the index is 60,000.50. Three of four took part and nearly agree, so the confidence is about 0.75. Had the fourth reported
// 59,990.00 for round 98, it would have counted, and the index would be the lower of the two middle values, 60,000.10.

public import ClearingModel
public import Ledger
public import Outage

public struct Oracle: StateTables {
  public struct Tables: StateTables {
    /// The latest completed round of each feed.
    public internal(set) var feeds: Table<FeedKey, FeedRecord> = Table(id: ClearingTable.feeds)
    /// Each validator's latest observation of each feed.
    public internal(set) var observations: Table<ObservationKey, ObservationRecord> = Table(id: TableID(10))
    /// The trusted index rounds that a settlement price may still need.
    public internal(set) var history: Table<HistoryKey, HistoryRecord> = Table(id: TableID(11))
    /// By underlying: when the grace after its latest outage ends.
    public internal(set) var graces: Table<FeedKey, GraceRecord> = Table(id: TableID(16))
    /// On a shard, by underlying: what the anchor has derived from its index rounds.
    public internal(set) var anchorHistories: Table<FeedKey, IndexHistory> = Table(id: TableID(39), since: 3)
    /// By expiry: an SVI slice that earlier rules have left. Today's rules write none.
    public internal(set) var surfaces: Table<FeedKey, SurfaceRecord> = Table(id: TableID(43))
    /// By expiry: the checked smile.
    public internal(set) var smiles: Table<FeedKey, SmileRecord> = Table(id: TableID(44), since: 2)
    /// By underlying: the adaptive price range of the margin scenarios.
    public internal(set) var ranges: Table<FeedKey, RangeRecord> = Table(id: TableID(54))
    /// The gaps between index rounds, and the margin add-on that follows from them. Tables 59 to 61.
    public internal(set) var outages: OutageMonitor = OutageMonitor()
    /// The surfaces that are carried when the validators report none. Tables 110 and 111.
    var keeper: SurfaceKeeper = SurfaceKeeper()
    /// The basis of each expiry, which moves only a little in a round. Table 132.
    var bases: BasisKeeper = BasisKeeper()

    public mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (
        visitor.list(busy: &feeds), visitor.list(busy: &observations), visitor.list(&history), visitor.list(&graces),
        visitor.list(&anchorHistories), visitor.list(&surfaces), visitor.list(busy: &smiles), visitor.list(&ranges),
        visitor.list(&outages), visitor.list(&keeper), visitor.list(&bases)
      )
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  public internal(set) var tables: Tables = Tables()
  /// By underlying: the rounds in the history table, ascending.
  var trustedRounds: [UnderlyingID: [Round]] = [:]
  /// The feeds that got an observation in the open block, and may therefore have completed a round.
  var observedFeeds: [FeedKey] = []

  /// Never read. An existential makes the compiler pass this struct by address, instead of copying it for calls that only read.
  private let byAddress: any Sendable = 0

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }
}

// MARK: Start-up and rollback

extension Oracle {
  /// The slots of the history records that are missing from `trustedRounds` between `unload` and `load`.
  public struct Unloaded {
    fileprivate let history: [Int32]
  }

  /// Drops the records in a scope from memory. Call it before the tables roll back, and `load` afterwards.
  public mutating func unload(_ scope: TableScope) -> Unloaded {
    let unloaded = Unloaded(history: tables.history.slots(in: scope))
    if case .everything = scope {
      trustedRounds = [:]
      return unloaded
    }
    for (key, _) in tables.history.records(at: unloaded.history) {
      trustedRounds[key.underlying]?.removeAll { $0 == key.round }
    }
    return unloaded
  }

  /// Indexes whatever the unloaded slots hold now.
  public mutating func load(_ unloaded: Unloaded) {
    guard !unloaded.history.isEmpty else { return }
    for (key, _) in tables.history.records(at: unloaded.history) {
      trustedRounds[key.underlying, default: []].append(key.round)
    }
    trustedRounds = trustedRounds.mapValues { $0.sorted() }
  }
}
