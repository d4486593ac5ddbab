// What a backtest found, as JSON and as a table.

import APIModel
import OptionChains
public import Platform
public import Primitives

public struct BacktestReport: Encodable, Sendable {
  public struct Row: Encodable, Sendable {
    public let portfolio: String
    public let underlying: String
    public let trials: Int
    /// Trials whose loss exceeded their initial margin.
    public let breaches: Int
    public let coverage: Double
    /// In USD.
    public let meanMargin: String
    public let worstLossOverMargin: Double
    /// When the worst trial was opened.
    public let worstAt: String

    /// Nil without a trial that counts.
    fileprivate init?(_ tally: TrialTally, countsInconclusive: Bool) {
      trials = tally.opened - (countsInconclusive ? tally.frozen : tally.inconclusive)
      guard trials > 0, let worst = tally.worst else { return nil }
      (portfolio, underlying, breaches) = (tally.portfolio, tally.underlying, tally.breaches)
      coverage = Double(trials - breaches) / Double(trials)
      meanMargin = money(Amount(tally.margins / Int128(tally.opened)))
      (worstLossOverMargin, worstAt) = (worst.ratio, ISO8601.format(worst.window.lowerBound))
    }
  }

  public struct Gap: Encodable, Sendable {
    public let underlying: String
    public let from: String
    public let to: String
    public let hours: Double
    /// Of the index, as a fraction. Nil before the underlying's first snapshot and after its last.
    public let move: Double?

    init(_ underlying: String, _ span: ClosedRange<Timestamp>, move: Double?) {
      (self.underlying, self.move) = (underlying, move)
      (from, to) = (ISO8601.format(span.lowerBound), ISO8601.format(span.upperBound))
      hours = Double(span.upperBound - span.lowerBound) / Double(Duration64.hour)
    }

    fileprivate var note: String {
      func tenths(_ value: Double) -> String { Decimal.format(Int64((min(value, 1e15) * 10).rounded()), scale: 1) }
      let change = move.map { "the index moved \($0 > 0 ? "+" : "")\(tenths($0 * 100))%" } ?? "the move is unknown"
      return "\(underlying): gap of \(tenths(hours)) hours from \(from) to \(to), across which \(change)"
    }
  }

  public struct Untested: Encodable, Sendable {
    public let portfolio: String
    public let underlying: String
    public let reason: String

    fileprivate init(_ tally: TrialTally) {
      (portfolio, underlying) = (tally.portfolio, tally.underlying)
      reason = tally.untestedReason
    }

    fileprivate var note: String { "\(underlying) \(portfolio): not tested, because \(reason)" }
  }

  public let protocolVersion: ProtocolVersion
  public let windows: Int
  public let trials: Int
  public let breaches: Int
  /// Zero without trials.
  public let coverage: Double
  public let worstLossOverMargin: Double
  public let portfolios: [Row]
  /// Trials that showed no breach in incomplete data. If `isUpperBound`, those whose prices move are among `trials`.
  public let inconclusive: Int
  /// No trial had a full day of data, so the true coverage may be lower.
  public let isUpperBound: Bool
  public let gaps: [Gap]
  public let untested: [Untested]
  public let notes: [String]

  init(_ all: [TrialTally], gaps: [Gap], version: ProtocolVersion, windows: Int, notes: [String]) throws(ReplayError) {
    let distinct = all.filter { $0.exclusion == nil }
    let isBound = !distinct.contains(where: \.hasFullTrial)
    func row(_ tally: TrialTally) -> Row? { Row(tally, countsInconclusive: isBound) }
    (protocolVersion, self.windows, self.gaps) = (version, windows, gaps)
    portfolios = all.compactMap(row)
    untested = all.filter { row($0) == nil }.map(Untested.init)
    let omissions = untested.map(\.note) + all.filter { $0.opened > 0 }.flatMap(\.notes)
    trials = distinct.compactMap(row).reduce(0) { $0 + $1.trials }
    guard distinct.contains(where: { $0.opened > 0 }) else {
      throw ReplayError(printable((omissions + notes).joined(separator: "; ")))
    }
    breaches = distinct.reduce(0) { $0 + $1.breaches }
    inconclusive = distinct.reduce(0) { $0 + $1.inconclusive }
    isUpperBound = isBound && trials > breaches
    coverage = Double(trials - breaches) / Double(max(1, trials))
    worstLossOverMargin = all.compactMap { $0.worst?.ratio }.max() ?? 0
    let byMove = gaps.sorted { abs($0.move ?? 0) > abs($1.move ?? 0) }
    self.notes =
      byMove.map(\.note) + Trial.Doubt.allCases.compactMap { Self.note(on: $0, in: distinct) } + omissions + notes
  }

  private static func note(on doubt: Trial.Doubt, in tallies: [TrialTally]) -> String? {
    let counts = tallies.compactMap { $0.doubts[doubt] }
    let trials = counts.reduce(0) { $0 + $1.trials }
    let breaches = counts.reduce(0) { $0 + $1.breaches }
    guard trials > 0 else { return nil }
    return
      "\(counted(trials, "trial")) in doubt (\(breaches) in breach, \(trials - breaches) inconclusive): \(doubt.rawValue)"
  }

  public func render(style: Style) -> String {
    // Both are rounded against the margin, so that a breach always shows.
    func covered(_ breaches: Int, of trials: Int) -> TextTable.Cell {
      guard trials > 0 else { return TextTable.Cell("unknown, because prices are frozen", .yellow) }
      return TextTable.Cell(
        Decimal.format(Int64((trials - breaches) * 10_000 / trials), scale: 2) + "%", breaches > 0 ? .red : nil)
    }
    func ratio(_ value: Double) -> TextTable.Cell {
      TextTable.Cell(Decimal.format(Int64((min(value, 1e15) * 100).rounded(.up)), scale: 2), value > 1 ? .red : nil)
    }
    var table = TextTable([
      .init("portfolio"), .init("trials", .right), .init("coverage", .right), .init("worst loss/margin", .right),
      .init("mean margin", .money),
    ])
    for row in portfolios {
      table.add([
        .init("\(row.underlying) \(row.portfolio)"), .init(String(row.trials)), covered(row.breaches, of: row.trials),
        ratio(row.worstLossOverMargin), .init(String(row.meanMargin.dropLast(4))),
      ])
    }
    for row in untested {
      table.add([
        .init("\(row.underlying) \(row.portfolio)"), .init("0"), .init("untested", .yellow), .init("-"), .init("-"),
      ])
    }
    var facts = Facts()
    facts.add("protocol version", String(protocolVersion))
    facts.add("windows", String(windows))
    facts.add("breaches", TextTable.Cell("\(breaches) of \(trials) trials"))
    facts.add("coverage", covered(breaches, of: trials))
    if isUpperBound {
      facts.add(
        "warning", TextTable.Cell("no trial has a full day of data, so coverage is only an upper bound", .yellow))
    } else if inconclusive > 0 {
      facts.add("inconclusive", TextTable.Cell("\(counted(inconclusive, "further trial")), not counted", .yellow))
    }
    if !gaps.isEmpty { facts.add("gaps in the data", TextTable.Cell(String(gaps.count), .yellow)) }
    if breaches > 0, portfolios.count > 1, let lowest = portfolios.min(by: { $0.coverage < $1.coverage }) {
      facts.add("lowest coverage", covered(lowest.breaches, of: lowest.trials))
    }
    if trials > 0 { facts.add("worst loss/margin", ratio(worstLossOverMargin)) }
    for note in notes { facts.add("note", note) }
    return table.render(style: style) + "\n" + facts.render(style: style)
  }
}
