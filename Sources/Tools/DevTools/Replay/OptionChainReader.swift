// Makes a recording from option-chain files. The `OptionChains` module reads them; this adds each expiry's surface.

import Clearing
public import OptionChains
import Platform
import Pricing
import Primitives
import SmileFit

public enum OptionChainReader {
  /// `progress` is told what is being read. Of a history, only the indexes and surfaces are kept.
  public static func read(
    _ paths: [String], format: ChainFormat = ChainFormat(), progress: @escaping (String) -> Void = { _ in }
  ) throws(ReplayError) -> Recording {
    var snapshots: [MarketSnapshot] = []
    var withoutSurface: Int = 0
    var limits = ChainLimits()
    if format.isHistory { limits.instruments = 10_000_000 }
    let summary: ChainSummary
    do throws(CSVError) {
      summary = try ChainReader.read(paths, format: format, limits: limits, progress: progress) {
        (chain: ChainSnapshot) in
        var expiries: [RecordedExpiry] = chain.expiries.compactMap { recorded($0, at: chain.time) }
        withoutSurface += chain.expiries.count - expiries.count
        for place in expiries.indices where format.isHistory {
          expiries[place].volatilitySum = expiries[place].options.compactMap(\.volatility).reduce(0, +)
          expiries[place].options = []
        }
        if format.isHistory || !expiries.isEmpty {
          snapshots.append(MarketSnapshot(time: chain.time, index: chain.index, expiries: expiries))
        }
      }
    } catch {
      throw ReplayError(error.description)
    }
    // An early batch may not know all underlyings.
    for place in snapshots.indices {
      let lacking = summary.symbols.count - snapshots[place].index.count
      snapshots[place].index += [Double?](repeating: nil, count: lacking)
    }
    snapshots.sort { $0.time < $1.time }
    var recording: Recording = Recording(symbols: summary.symbols, snapshots: snapshots)
    recording.skipped = summary.skipped.map { Recording.Skipped(path: $0.path, reason: $0.reason) }
    recording.notes = summary.notes
    if withoutSurface > 0 {
      recording.notes.append("left out expiries that have no implied volatility (\(withoutSurface) in all snapshots)")
    }
    guard snapshots.contains(where: { !$0.expiries.isEmpty }) else {
      throw ReplayError(
        "no option-chain snapshots in \(paths.joined(separator: ", ")): \(whyEmpty(recording, summary))")
    }
    for name in format.underlyings
    where format.isHistory && !summary.symbols.contains(String(name.prefix { $0 != "_" })) {
      recording.notes.append("the files have no rows of \(printable(name))")
    }
    if !summary.unusedColumns.isEmpty {
      recording.notes.append("columns not used: \(summary.unusedColumns.joined(separator: ", "))")
    }
    return recording
  }

  private static func whyEmpty(_ recording: Recording, _ summary: ChainSummary) -> String {
    if summary.rows > 0 { return recording.notes.joined(separator: "; ") }
    // A table that lacks columns is more likely to be the chain than any other file of the directory.
    guard let first = summary.skipped.first(where: { $0.remedy != nil }) ?? summary.skipped.first else {
      return "there are no rows of data"
    }
    return "skipped \(FilePaths.name(of: first.path)) (\(first.reason)); files are CSV or CSV.gz with the columns "
      + ChainColumn.allCases.map(\.rawValue).joined(separator: ", ") + (first.remedy.map { "; " + $0 } ?? "")
  }

  /// Nil if no option has a volatility.
  private static func recorded(_ expiry: ChainSnapshot.Expiry, at time: Timestamp) -> RecordedExpiry? {
    let options: [RecordedOption] = expiry.options.map { (option: ChainSnapshot.Option) in
      RecordedOption(
        kind: option.kind == .call ? .call : .put, strike: option.strike, bid: option.bid, ask: option.ask,
        mark: option.mark, volatility: option.volatility)
    }
    let years: Double = Double(expiry.expiry - time) / Double(365 * Duration64.day)
    let chain: [ChainQuote] = options.map {
      ChainQuote(strike: Double($0.strike) / 1e6, isCall: $0.kind == .call, volatility: $0.volatility, mark: $0.mark)
    }
    guard let smile: FittedSmile = FittedSmile(chain: chain, forward: expiry.forward, years: years) else { return nil }
    return RecordedExpiry(
      underlying: expiry.underlying, expiry: expiry.expiry, forward: smile.forward, pillars: smile.volatilities,
      options: options)
  }
}
