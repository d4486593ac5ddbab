// Compares the engine's initial margin with the losses that followed in a recording (docs/risk.md).

import Clearing
import Node
import Platform
import Pricing
public import Primitives

public struct Backtest {
  /// One portfolio in one underlying, opened at one snapshot.
  struct Trial {
    let portfolio: Int
    let underlying: Int
    let window: ClosedRange<Timestamp>
    let trades: [WhatIf.Trade]
    var margin: Amount = 0
    var value: Amount = 0
    /// The largest so far; nil until a later snapshot has valued it.
    var loss: Amount?
  }

  /// How far a window's length may be from a day and still count as one.
  private static let tolerance: Int64 = 3 * Duration64.hour
  /// Lets hourly snapshots through, and bounds the number of open trials.
  private static let spacing: Int64 = 50 * Duration64.minute

  private let symbols: [String]
  private let portfolios: [ModelPortfolio]
  private let version: ProtocolVersion
  private var snapshots: [MarketSnapshot] = []
  private var open: [Trial] = []
  private var closed: [Trial] = []
  private var windows: [Int64] = []
  private var settlements: [FeedKey: Price] = [:]

  public static func run(
    _ recording: Recording, portfolios: [ModelPortfolio], version: ProtocolVersion,
    progress: (_ done: Int, _ total: Int) -> Void = { _, _ in }
  ) throws(ReplayError) -> BacktestReport {
    var test = Backtest(symbols: recording.symbols, portfolios: portfolios, version: version)
    for snapshot in recording.snapshots where test.snapshots.last.map({ snapshot.time - $0.time >= spacing }) ?? true {
      test.snapshots.append(snapshot)
    }
    for place in test.snapshots.indices {
      progress(place, test.snapshots.count)
      try test.step(place)
    }
    guard !test.windows.isEmpty else { throw ReplayError("a backtest needs snapshots that are 1 to 27 hours apart") }
    guard !test.closed.isEmpty else { throw ReplayError("the chains lack the expiries that the portfolios need") }
    return BacktestReport(
      test.closed, names: portfolios.map(\.name), symbols: recording.symbols, version: version,
      windows: test.windows.count, notes: test.notes(on: recording))
  }

  private mutating func step(_ place: Int) throws(ReplayError) {
    let snapshot = snapshots[place]
    let opening = trials(openingAt: place)
    let held = Set((open + opening).flatMap { $0.trades.map(\.instrument) })
    let quoted = Set(snapshot.expiries.map { FeedKey(UnderlyingID(truncatingIfNeeded: $0.underlying), $0.expiry) })
    let listed = held.filter { quoted.contains(FeedKey($0.underlying, $0.expiry)) }
    let house = try OfflineMarket(snapshot, symbols: symbols, instruments: listed, version: version).house
    var prices: [InstrumentID: Price] = [:]
    for id in held { prices[id] = id.expiry > snapshot.time ? house.instrument(id)?.markPrice : payoff(id) }
    for index in open.indices {
      guard let value = Self.value(of: open[index].trades, at: prices) else { continue }
      open[index].loss = max(open[index].loss ?? 0, open[index].value - value)
    }
    closed += open.filter { $0.window.upperBound == snapshot.time && $0.loss != nil }
    open.removeAll { $0.window.upperBound == snapshot.time }
    for var trial in opening {
      guard trial.trades.allSatisfy({ prices[$0.instrument] != nil }) else { continue }
      var question = WhatIf()
      question.trades = trial.trades
      guard let view = try? house.whatIf(AccountID(OfflineMarket.founder), question),
        let value = Self.value(of: trial.trades, at: prices)
      else { throw ReplayError("the portfolio \"\(portfolios[trial.portfolio].name)\" exceeds an account's limits") }
      (trial.margin, trial.value) = (view.after.margin.initial, value)
      open.append(trial)
    }
  }

  /// Their window ends at the snapshot that is nearest to a day later.
  private mutating func trials(openingAt place: Int) -> [Trial] {
    let start = snapshots[place]
    let due = start.time + Duration64.day
    let later = snapshots[(place + 1)...].prefix { $0.time <= due + Self.tolerance }.map(\.time)
    guard let end = later.min(by: { abs($0 - due) < abs($1 - due) }) else { return [] }
    windows.append(end - start.time)
    var trials: [Trial] = []
    for (number, portfolio) in portfolios.enumerated() {
      for underlying in symbols.indices {
        guard let trades = portfolio.trades(in: start, underlying: underlying) else { continue }
        trials.append(Trial(portfolio: number, underlying: underlying, window: start.time...end, trades: trades))
      }
    }
    return trials
  }

  private static func value(of trades: [WhatIf.Trade], at prices: [InstrumentID: Price]) -> Amount? {
    var sum: Int128 = 0
    for trade in trades {
      guard let price = prices[trade.instrument] else { return nil }
      sum += Int128(trade.lots) * Int128(price / Limits.pricePerLot)
    }
    return Amount(exactly: sum)
  }

  private mutating func payoff(_ id: InstrumentID) -> Price? {
    let key = FeedKey(id.underlying, id.expiry)
    guard let price = settlements[key] ?? index(of: Int(id.underlying), at: id.expiry) else { return nil }
    settlements[key] = price
    return id.kind == .future
      ? price : Black76.intrinsic(id.kind == .call ? .call : .put, forward: price, strike: id.strike)
  }

  /// Chains hold no settlement prices, so this interpolates between the snapshots on either side.
  private func index(of underlying: Int, at time: Timestamp) -> Price? {
    guard let next = snapshots.firstIndex(where: { $0.time >= time }), next > 0,
      let from = snapshots[next - 1].index[underlying], let to = snapshots[next].index[underlying]
    else { return nil }
    let share = Double(time - snapshots[next - 1].time) / Double(snapshots[next].time - snapshots[next - 1].time)
    return SyntheticMarket.micro(from + (to - from) * share)
  }

  private func notes(on recording: Recording) -> [String] {
    var notes = recording.notes + recording.skipped.map { "skipped \(FilePaths.name(of: $0.path)): \($0.reason)" }
    if snapshots.count < recording.snapshots.count {
      notes.append("used \(snapshots.count) of \(recording.snapshots.count) snapshots, at least 50 minutes apart")
    }
    let short = windows.filter { $0 < Duration64.day - Self.tolerance }
    if let least = short.min() {
      notes.append(
        "the data cuts \(short.count) of \(windows.count) windows short of a day, the shortest to "
          + "\(HumanText.duration(least)); that can overstate coverage")
    }
    if !settlements.isEmpty {
      notes.append("expiries settled at an index interpolated between two snapshots: \(settlements.count)")
    }
    let missing = windows.count * portfolios.count * symbols.count - closed.count
    if missing > 0 { notes.append("trials left out for lack of a fitting expiry: \(missing)") }
    return notes
  }
}
