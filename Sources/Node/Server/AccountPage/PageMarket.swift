// The part of the account page that is the same for everybody: the network's warnings and the option chains. It is read once
// a second, and each chain is written when the first page asks for it.

import APIModel
import Clearing
import Platform
import Primitives
import Synchronization

final class PageMarket: Sendable {
  /// The contracts of one expiry of one underlying.
  struct Series: Sendable {
    /// As the expiry's future is called, such as BTC-27MAR26 or BTC-PERP.
    let name: String
    let symbol: String
    let expiry: Timestamp
    fileprivate let instruments: [InstrumentView]
  }

  let status: StatusDocument
  /// By underlying and then by expiry.
  let series: [Series]
  private let oracle: OracleView
  private let markets: ExpiryMarkets
  private let written: Mutex<[String: String]> = Mutex([:])

  init(status: StatusDocument, instruments: [InstrumentView], oracle: OracleView, markets: ExpiryMarkets) {
    self.status = status
    self.oracle = oracle
    self.markets = markets
    let listed = instruments.filter { $0.state != .settled && !$0.id.isCombo }
    series = Dictionary(grouping: listed) { FeedKey($0.id.underlying, $0.expiry) }
      .sorted { ($0.key.underlying, $0.key.expiry) < ($1.key.underlying, $1.key.expiry) }
      .compactMap { key, instruments in
        guard let first = instruments.first else { return nil }
        let name = key.isPerpetual ? first.name : "\(first.underlying)-\(ExpiryName.format(key.expiry))"
        return Series(
          name: name, symbol: first.underlying, expiry: key.expiry,
          instruments: instruments)
      }
  }

  /// The forward, the future and the table of options.
  func chain(of series: Series) -> String {
    if let html = written.withLock({ $0[series.name] }) { return html }
    let surface = oracle.feeds.first { $0.underlying == series.symbol && $0.expiry == series.expiry }
    let chain = ExpiryChain(series.instruments, surface: surface, markets: markets)
    let html = "<p><b>\(escaped(series.name))</b> <span class=quiet>\(chain.facts)</span></p>" + chain.table
    written.withLock { $0[series.name] = html }
    return html
  }
}
