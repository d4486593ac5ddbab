// A doubt that a measure asks for, although the validators agree on the price (HALT-12).
//
// While the measure is in force, each round of the underlying's index is stored with no confidence. Every mark stands on its
// index, so the rules for a round in doubt do all the rest: no cure, no liquidation, no trigger and no withdrawal uses the price
// (DOUBT-1). Shards take their rounds from these records, so they follow whichever version they run.
//
// The observations stay as they are, so validators are judged as always, and a doubt is no outage.

public import ClearingModel
import Ledger
import Primitives
public import Rulebook

extension Oracle {
  /// Takes the confidence from the latest round of an index, if a measure doubts it.
  public mutating func doubtStandingRound(of underlying: UnderlyingID, under rulebook: Rulebook) {
    let key = FeedKey(underlying)
    guard let record = tables.feeds[key] else { return }
    let doubted = Self.withRequestedDoubt(record, of: key, under: rulebook)
    if doubted != record { tables.feeds.put(doubted, for: key) }
  }

  /// A round as it is stored. A shard changes none, because its anchor has done so.
  static func withRequestedDoubt(_ record: FeedRecord, of key: FeedKey, under rulebook: Rulebook) -> FeedRecord {
    guard rulebook.era.rules.doubtsPricesOnRequest, !Mutant.has(.doubtMeasureIgnored) else { return record }
    guard key.isIndex, !rulebook.isShard, rulebook.terms.controls.doubtsPrice(of: key.underlying) else { return record }
    var doubted = record
    doubted.confidence = 0
    return doubted
  }

  /// Whether a measure keeps an underlying's rounds out of settlement prices. Only a quorum's does. Otherwise one stolen key could
  /// hold the index at a moment of its choice for a sixth of the settlement window, and so move money.
  static func isWithheldFromSettlement(_ underlying: UnderlyingID, under rulebook: Rulebook) -> Bool {
    !rulebook.isShard && rulebook.terms.controls.doubtsPrice(of: underlying, by: .quorum)
  }
}
