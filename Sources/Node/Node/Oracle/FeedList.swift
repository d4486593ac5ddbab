// What a feeder needs to know about the market: the listed expiries and the network's own prices.

public import APIModel
public import Clearing
import Ledger
public import Primitives

extension FeedListDocument {
  /// Reads every instrument once, and the index history for each expiry in its settlement window.
  public init(_ clearing: borrowing ClearingHouse, underlyings: [UnderlyingTerms], rules: ProtocolRules, now: Timestamp)
  {
    let marketTime: Timestamp = clearing.marketTime(at: now)
    let open: [(underlying: UnderlyingID, expiry: Timestamp)] = clearing.openExpiries(at: marketTime)
    var entries: [Underlying] = []
    for (place, terms) in underlyings.enumerated() {
      let id: UnderlyingID = UnderlyingID(truncatingIfNeeded: place)
      var expiries: [Expiry] = []
      for (underlying, expiry) in open where underlying == id {
        let average: Price? = Self.average(clearing, of: id, from: expiry - Limits.settlementWindow, to: marketTime)
        expiries.append(Expiry(expiry: ISO8601.format(expiry), average: average.map(Self.money)))
      }
      let index: FeedRecord? = clearing.market.oracle.tables.feeds[FeedKey(id)]
      entries.append(
        Underlying(
          name: terms.symbol, index: index.map { Self.money($0.price) }, time: index.map { ISO8601.format($0.time) },
          expiries: expiries))
    }
    self.init(
      time: ISO8601.format(now), marketTime: ISO8601.format(marketTime), protocolVersion: rules.version,
      underlyings: entries)
  }

  private static func money(_ price: Price) -> String { Decimal.format(price, scale: Decimal.moneyScale) }

  /// As in rule 27, each price counts until the next one. Nil if no price covers any part of the span.
  private static func average(
    _ clearing: borrowing ClearingHouse, of underlying: UnderlyingID, from start: Timestamp, to end: Timestamp
  ) -> Price? {
    guard start < end else { return nil }
    var history: [HistoryRecord] = []
    clearing.market.oracle.tables.history.forEach { key, _, record in
      if key.underlying == underlying { history.append(record) }
    }
    var sum: Int128 = 0
    var coveredFrom: Timestamp = end
    for record in history.sorted(by: { $0.marketTime > $1.marketTime }) where record.marketTime < coveredFrom {
      let from: Timestamp = max(record.marketTime, start)
      sum += Int128(coveredFrom - from) * Int128(record.price)
      coveredFrom = from
    }
    return coveredFrom < end ? Price(sum / Int128(end - coveredFrom)) : nil
  }
}
