// Reads recorded option chains, and fits their smiles as `novation replay` does.

import OptionChains
import Pricing
import Primitives
import SmileFit

enum RecordedSurfaces {
  /// One surface for each snapshot and underlying, in the order of time.
  static func read(_ folder: String) throws -> [Surface] {
    var snapshots: [ChainSnapshot] = []
    let summary = try ChainReader.read([folder], take: { snapshots.append($0) })
    return snapshots.sorted { $0.time < $1.time }.flatMap { snapshot in
      snapshot.index.enumerated().compactMap { underlying, index in
        let slices = snapshot.expiries.filter { $0.underlying == underlying }.compactMap { fit($0, at: snapshot.time) }
        guard let index, !slices.isEmpty else { return nil }
        let time = snapshot.time / Duration64.second
        return Surface(symbol: summary.symbols[underlying], time: time, index: index, slices: slices)
      }
    }
  }

  /// An expiry in its last hour is left out, because its marks soon follow the settlement price instead (MARK-1).
  private static func fit(_ expiry: ChainSnapshot.Expiry, at time: Timestamp) -> Surface.Slice? {
    guard expiry.expiry - time > Duration64.hour else { return nil }
    let quotes = expiry.options.map {
      ChainQuote(strike: $0.strike.units, isCall: $0.kind == .call, volatility: $0.volatility, mark: $0.mark)
    }
    let years = Double(expiry.expiry - time) / Double(365 * Duration64.day)
    guard let smile = FittedSmile(chain: quotes, forward: expiry.forward, years: years) else { return nil }
    return Surface.Slice(
      expiry: expiry.expiry / Duration64.second, forward: smile.forward, volatilities: smile.volatilities,
      strikes: Set(quotes.map(\.strike)).sorted())
  }
}
