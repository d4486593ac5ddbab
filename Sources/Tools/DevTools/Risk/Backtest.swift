// Compares the engine's initial margin with the losses that followed in a recording (docs/spec/operations/backtest.md).

import Clearing
import Node
import Platform
import Pricing
public import Primitives

/// A value walks through the history of one underlying.
public struct Backtest {
  private struct Position {
    let portfolio: Int
    let trades: [WhatIf.Trade]
    let cost: Int128
    var trial: Trial
  }

  private let history: PriceHistory
  private let portfolios: [ModelPortfolio]
  private let version: ProtocolVersion
  private var tallies: [TrialTally]
  private var open: [Position] = []
  /// Each expiry as last quoted, with the index of that time.
  private var quotes: [Timestamp: (chain: RecordedExpiry, index: Double)] = [:]
  private var settlements: [Timestamp: [Price]] = [:]

  public static func run(
    _ recording: Recording, portfolios: [ModelPortfolio], version: ProtocolVersion,
    progress: (_ done: Int, _ total: Int) -> Void = { _, _ in }
  ) throws(ReplayError) -> BacktestReport {
    let histories = recording.symbols.indices.map { PriceHistory(recording, underlying: $0) }
    var notes = recording.notes + recording.skipped.map { "skipped \(FilePaths.name(of: $0.path)): \($0.reason)" }
    let steps = histories.flatMap { zip($0.points, $0.points.dropFirst()).map { $1.time - $0.time } }
    guard let first = recording.snapshots.first, let last = recording.snapshots.last,
      steps.contains(where: { $0 <= PriceHistory.day.upperBound })
    else {
      let found = steps.min().map { "the shortest gap is \(HumanText.duration($0))" } ?? "there is only one"
      throw ReplayError(
        (["a backtest needs snapshots that are at most 27 hours apart, but \(found)"] + notes).joined(separator: "; "))
    }
    let total = histories.reduce(0) { $0 + $1.points.count }
    var tallies: [TrialTally] = []
    var (done, windows, settled) = (0, 0, 0)
    for history in histories {
      var test = Backtest(history, portfolios: portfolios, version: version)
      let openings = history.openings
      for place in history.points.indices {
        progress(done + place, total)
        try test.step(place, opens: openings.contains(place))
      }
      tallies += test.tallies
      notes += history.notes
      done += history.points.count
      settled += test.settlements.count
      windows = max(windows, openings.count)
    }
    if settled > 0 { notes.append("expiries settled at an index interpolated between two snapshots: \(settled)") }
    return try BacktestReport(
      tallies, gaps: histories.flatMap { $0.gaps(within: first.time...last.time) }, version: version, windows: windows,
      notes: notes)
  }

  private init(_ history: PriceHistory, portfolios: [ModelPortfolio], version: ProtocolVersion) {
    (self.history, self.portfolios, self.version) = (history, portfolios, version)
    tallies = portfolios.map { TrialTally(portfolio: $0.name, underlying: history.symbol) }
    for (number, original) in ModelPortfolio.originals(portfolios).enumerated() {
      if original != number { tallies[number].exclusion = "it repeats \"\(portfolios[original].name)\"" }
      if portfolios[number].isEmpty { tallies[number].exclusion = "its legs cancel each other" }
    }
  }

  private mutating func step(_ place: Int, opens: Bool) throws(ReplayError) {
    let point = history.points[place]
    let opening = opens ? portfolios.map { $0.trades(in: point.snapshot, underlying: 0) } : []
    let wanted = Set(opening.compactMap { $0 }.joined().map(\.instrument))
    let held = wanted.union(open.flatMap(\.trades).map(\.instrument))
    for id in held where id.expiry <= point.time && settlements[id.expiry] == nil {
      settlements[id.expiry] = history.settlementPrices(of: id.expiry, before: place).map(SyntheticMarket.micro)
    }
    let live = held.filter { $0.expiry > point.time }
    let unquoted = Set(live.map(\.expiry)).subtracting(point.expiries.map(\.expiry))
    let snapshot = snapshot(at: point, estimating: unquoted)
    var marks: [InstrumentID: Price] = [:]
    var unpriced = live.sorted()[...]
    var house: ClearingHouse
    // The open trials can hold more instruments than one house lists.
    repeat {
      let part = unpriced.prefix(Limits.maxInstruments - wanted.count)
      house = try OfflineMarket(snapshot, symbols: [history.symbol], instruments: wanted.union(part), version: version)
        .house
      for id in part { marks[id] = house.instrument(id)?.markPrice }
      unpriced.removeFirst(part.count)
    } while !unpriced.isEmpty
    for index in open.indices {
      let trial = revalued(open[index], at: marks, unquoted: unquoted)
      open[index].trial = trial
      if trial.window.upperBound == point.time { tallies[open[index].portfolio].add(trial) }
    }
    open.removeAll { $0.trial.window.upperBound == point.time }
    if opens { try start(opening, from: place, in: house, at: marks) }
  }

  /// An expiry without quotes keeps its last smile, and its forward moves with the index.
  private mutating func snapshot(at point: PriceHistory.Point, estimating unquoted: Set<Timestamp>) -> MarketSnapshot {
    for chain in point.expiries { quotes[chain.expiry] = (chain, point.index) }
    var snapshot = point.snapshot
    for var last in unquoted.compactMap({ quotes[$0] }) {
      last.chain.forward *= point.index / last.index
      snapshot.expiries.append(last.chain)
    }
    snapshot.expiries.sort { $0.expiry < $1.expiry }
    return snapshot
  }

  private mutating func start(
    _ opening: [[WhatIf.Trade]?], from place: Int, in house: ClearingHouse,
    at marks: [InstrumentID: Price]
  ) throws(ReplayError) {
    let window = history.points[place].time...history.windowEnd(from: place)
    let length = window.upperBound - window.lowerBound
    var doubt: Trial.Doubt? = PriceHistory.day.contains(length) ? nil : length < Duration64.day ? .short : .gap
    if history.isFrozen(from: place, to: window.upperBound) { doubt = .frozen }
    for (number, trades) in opening.enumerated() {
      guard let trades, let cost = value(of: trades, at: marks) else {
        tallies[number].unopened += 1
        if portfolios[number].trades(in: listed(at: place), underlying: 0) != nil { tallies[number].unquoted += 1 }
        continue
      }
      var question = WhatIf()
      question.trades = trades
      guard let view = try? house.whatIf(AccountID(OfflineMarket.founder), question) else {
        throw ReplayError("the portfolio \"\(printable(portfolios[number].name))\" exceeds an account's limits")
      }
      if portfolios[number].isStretched(to: trades, at: window.lowerBound) { tallies[number].stretched += 1 }
      let trial = Trial(window: window, margin: view.after.margin.initial, doubt: doubt)
      open.append(Position(portfolio: number, trades: trades, cost: cost, trial: trial))
    }
  }

  /// A snapshot with every expiry that exists at its time: those quoted before it, or within the next hour.
  private func listed(at place: Int) -> MarketSnapshot {
    var snapshot = history.points[place].snapshot
    let time = snapshot.time
    let soon = history.points[place...].prefix { $0.time - time <= Duration64.hour }.flatMap(\.expiries)
    snapshot.expiries = (quotes.values.map(\.chain) + soon).filter { $0.expiry > time }.sorted { $0.expiry < $1.expiry }
    return snapshot
  }

  private func revalued(_ position: Position, at marks: [InstrumentID: Price], unquoted: Set<Timestamp>) -> Trial {
    var trial = position.trial
    let choices = position.trades.map { settlements[$0.instrument.expiry]?.count ?? 1 }.max() ?? 1
    let losses = (0..<choices).compactMap { value(of: position.trades, at: marks, settlement: $0) }
      .map { Amount(clamping: position.cost - $0) }
    if losses.isEmpty || position.trades.contains(where: { unquoted.contains($0.instrument.expiry) }) {
      trial.doubt = trial.doubt ?? .unquoted
    }
    trial.loss = max(trial.loss, losses.first ?? 0)
    if let worst = losses.max(), worst > trial.margin, !trial.isBreach {
      (trial.loss, trial.doubt) = (worst, .settlement)
    }
    return trial
  }

  /// - Parameter settlement: Which of its possible settlement prices an expired leg gets.
  private func value(of trades: [WhatIf.Trade], at marks: [InstrumentID: Price], settlement: Int = 0) -> Int128? {
    var sum: Int128 = 0
    for trade in trades {
      let id = trade.instrument
      guard
        let price = marks[id] ?? settlements[id.expiry].map({ Self.payoff(id, at: $0[min(settlement, $0.count - 1)]) })
      else { return nil }
      sum += Int128(trade.lots) * Int128(price / Limits.pricePerLot)
    }
    return sum
  }

  private static func payoff(_ id: InstrumentID, at price: Price) -> Price {
    id.kind == .future ? price : Black76.intrinsic(id.kind == .call ? .call : .put, forward: price, strike: id.strike)
  }
}
