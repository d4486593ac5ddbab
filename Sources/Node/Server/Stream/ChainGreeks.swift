// The marks, volatilities and Greeks of every expiry. Each is priced and encoded once, when the first stream wants it.

import APIModel
import Clearing
import Primitives
import Synchronization

/// What they follow from. It shares no large array with the engine, so the next block copies nothing on its account.
struct ChainSample: Sendable {
  let height: Height
  fileprivate let instruments: [InstrumentView]
  fileprivate let sources: [(key: FeedKey, source: MarkSource?)]
  fileprivate let controls: RiskControls

  init(_ clearing: borrowing ClearingHouse, height: Height, root: Digest, _ catalog: InstrumentCatalog) {
    self.height = height
    instruments = catalog.views(of: clearing, root: root)
    sources = clearing.market.portfolios.marks.groups.map { ($0.key, $0.source) }
    controls = clearing.terms.controls
  }
}

struct ChainGreeks: Sendable {
  let height: Height
  /// By underlying and date.
  private let expiries: [ExpiryGreeks]

  /// An expiry that has not changed keeps its text.
  init(_ sample: ChainSample, after former: ChainGreeks?) {
    var rows: [FeedKey: [GreeksRow]] = [:]
    for view in sample.instruments {
      let state = sample.controls.state(view.state, in: view.id.underlying)
      rows[FeedKey(view.id.underlying, view.expiry), default: []].append(GreeksRow(view, state: state))
    }
    let known = Dictionary((former?.expiries ?? []).map { ($0.key, $0) }) { first, _ in first }
    let sources = sample.sources.sorted { ($0.key.underlying, $0.key.expiry) < ($1.key.underlying, $1.key.expiry) }
    height = sample.height
    expiries = sources.compactMap { key, source in
      guard let rows = rows[key] else { return nil }
      let source = rows.contains { $0.mark != nil } ? source : nil
      if let known = known[key], known.source == source, known.rows == rows { return known }
      return ExpiryGreeks(key, source, rows, changedAt: sample.height)
    }
  }

  /// Appends the wanted expiries that have changed after a height, or all of them.
  func append(changedAfter known: Height?, _ events: StreamEvents, to text: inout [UInt8]) {
    for expiry in expiries where events.wanted.concerns(expiry.key.underlying, expiry: expiry.key.expiry) {
      if let known, expiry.changedAt <= known { continue }
      let data = Array("{\"height\":\(height),".utf8) + expiry.json(events.encoder).dropFirst()
      StreamEvent.append(name: expiry.key.isPerpetual ? "perpetualGreeks" : "expiryGreeks", data: data, to: &text)
    }
  }
}

private final class ExpiryGreeks: Sendable {
  let key: FeedKey
  let source: MarkSource?
  /// Not priced yet.
  let rows: [GreeksRow]
  let changedAt: Height
  private let encoded: Mutex<[UInt8]?> = Mutex(nil)

  init(_ key: FeedKey, _ source: MarkSource?, _ rows: [GreeksRow], changedAt: Height) {
    (self.key, self.source, self.rows, self.changedAt) = (key, source, rows, changedAt)
  }

  func json(_ encoder: StreamEncoder) -> [UInt8] {
    encoded.withLock { encoded in
      if let encoded { return encoded }
      let market = source?.market(expiry: key.expiry)
      let priced = rows.map { Self.priced($0, in: market) }
      let json = encoder.write { $0.greeks(of: key, forward: market?.forward, remaining: market?.remaining, priced) }
      encoded = json
      return json
    }
  }

  private static func priced(_ row: GreeksRow, in market: ExpiryMarket?) -> GreeksRow {
    guard row.mark != nil, let greeks = market?.greeks(row.id) else { return row }
    var row = row
    (row.volatility, row.values) = (greeks.volatility, greeks.values)
    return row
  }
}
