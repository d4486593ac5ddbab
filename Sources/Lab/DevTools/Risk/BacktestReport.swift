// What a backtest found, as JSON and as a table.

import APIModel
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
  }

  public let protocolVersion: ProtocolVersion
  public let windows: Int
  public let trials: Int
  public let breaches: Int
  public let coverage: Double
  public let worstLossOverMargin: Double
  public let portfolios: [Row]
  public let notes: [String]

  /// There must be at least one trial.
  init(
    _ all: [Backtest.Trial], names: [String], symbols: [String], version: ProtocolVersion, windows: Int, notes: [String]
  ) {
    func ratio(_ trial: Backtest.Trial) -> Double { Double(trial.loss ?? 0) / Double(max(1, trial.margin)) }
    let groups = Dictionary(grouping: all) { $0.underlying * names.count + $0.portfolio }
    portfolios = groups.sorted { $0.key < $1.key }.compactMap { _, group -> Row? in
      guard let worst = group.max(by: { ratio($0) < ratio($1) }) else { return nil }
      let breaches = group.count { ($0.loss ?? 0) > $0.margin }
      let margins = group.reduce(Int128(0)) { $0 + Int128($1.margin) }
      return Row(
        portfolio: names[worst.portfolio], underlying: symbols[worst.underlying], trials: group.count,
        breaches: breaches, coverage: Double(group.count - breaches) / Double(group.count),
        meanMargin: money(Amount(margins / Int128(group.count))), worstLossOverMargin: ratio(worst),
        worstAt: ISO8601.format(worst.window.lowerBound))
    }
    (protocolVersion, self.windows, self.notes, trials) = (version, windows, notes, all.count)
    breaches = portfolios.reduce(0) { $0 + $1.breaches }
    coverage = Double(trials - breaches) / Double(trials)
    worstLossOverMargin = portfolios.map(\.worstLossOverMargin).max() ?? 0
  }

  public func render(style: Style) -> String {
    // Both are rounded against the margin, so that a breach always shows.
    func covered(_ breaches: Int, of trials: Int) -> TextTable.Cell {
      TextTable.Cell(
        Decimal.format(Int64((trials - breaches) * 10_000 / trials), scale: 2) + "%", breaches > 0 ? .red : nil)
    }
    func ratio(_ value: Double) -> TextTable.Cell {
      TextTable.Cell(Decimal.format(Int64((min(value, 1e15) * 100).rounded(.up)), scale: 2), value > 1 ? .red : nil)
    }
    var table = TextTable([
      .init("portfolio"), .init("trials", .right), .init("coverage", .right), .init("worst loss/margin", .right),
      .init("mean margin", .right),
    ])
    for row in portfolios {
      table.add([
        .init("\(row.underlying) \(row.portfolio)"), .init(String(row.trials)), covered(row.breaches, of: row.trials),
        ratio(row.worstLossOverMargin), .init(String(row.meanMargin.dropLast(4))),
      ])
    }
    var facts = Facts()
    facts.add("protocol version", String(protocolVersion))
    facts.add("windows", String(windows))
    facts.add("breaches", TextTable.Cell("\(breaches) of \(trials) trials"))
    facts.add("coverage", covered(breaches, of: trials))
    facts.add("worst loss/margin", ratio(worstLossOverMargin))
    for note in notes { facts.add("note", note) }
    return table.render(style: style) + "\n" + facts.render(style: style)
  }
}
