// What the account page says about one underlying: the chart of the account's value, how far the price may move, the scenario
// that sets the margin, and the summed Greeks.

import APIModel
import Clearing

struct UnderlyingSections {
  private let underlying: AccountRiskDocument.Underlying
  private let risk: AccountRiskDocument

  init(_ underlying: AccountRiskDocument.Underlying, of risk: AccountRiskDocument) {
    self.underlying = underlying
    self.risk = risk
  }

  var html: String {
    let symbol = underlying.symbol
    let id = escaped(symbol)
    guard let index = underlying.index else {
      return HTML.section("moves-\(id)", symbol, HTML.nothing("There is no price yet."))
    }
    let title = "\(symbol) at \(PageNumber.price(index))"
    guard let outlook = underlying.outlook else {
      return HTML.section(
        "moves-\(id)", title, HTML.nothing("The node is computing the effect of price moves.") + greeks)
    }
    let age = outlook.isOutdated ? HTML.outdated(since: outlook.height) : ""
    let chart = ValueChart(outlook, index: index, value: risk.value, symbol: symbol).html
    return "<div class=two>" + HTML.section("moves-\(id)", title, age + limits(outlook) + scenario(outlook) + greeks)
      + HTML.section("value-\(id)", "The account's value against \(symbol)", chart) + "</div>"
  }

  private func limits(_ outlook: AccountRiskDocument.Outlook) -> String {
    func cell(_ move: AccountRiskDocument.Move?) -> HTML.Cell {
      guard let move else { return HTML.Cell("never", "quiet") }
      return HTML.Cell("\(PageNumber.price(move.price)) (\(PageNumber.percent(move.change)))")
    }
    func cells(_ level: AccountRiskDocument.Level) -> [HTML.Cell] {
      if level.isBreached { return Array(repeating: HTML.Cell("below now", "bad"), count: 2) }
      guard let limit = outlook.limits.first(where: { $0.level == level.level }) else {
        return Array(repeating: HTML.Cell("computing", "warn"), count: 2)
      }
      return [cell(limit.fall), cell(limit.rise)]
    }
    let rows = risk.levels.map { [HTML.Cell($0.level.title)] + cells($0) }
    return HTML.table(
      [.init(title: "Level reached"), .number("On a fall to"), .number("On a rise to")], rows,
      caption: "If only this price moves, by at most -99% or +900%, and no stop fires.", style: "limits")
  }

  private func scenario(_ outlook: AccountRiskDocument.Outlook) -> String {
    guard let scenario = outlook.scenario else {
      let isCollateralised = risk.margin.mode == MarginMode.fullyCollateralised.rawValue
      return HTML.nothing(
        isCollateralised
          ? "The account is fully collateralised, so its margin is the most that it can lose at any price."
          : "No scenario loses, so the margin has only its charges.")
    }
    return "<p class=scenario>The scenario that sets the margin: <b>\(escaped(scenario.description))</b>. "
      + "It loses \(PageNumber.usd(scenario.loss)) USD.</p>"
  }

  private var greeks: String {
    guard let total = underlying.greeks else { return "" }
    let cells = PageNumber.greeks(
      delta: total.delta, gamma: total.gamma, vega: total.vegaPerPoint, theta: total.thetaPerDay)
    return HTML.table(
      ["Delta", "Gamma", "Vega", "Theta"].map(HTML.Column.number), [cells],
      caption: "All positions in \(underlying.symbol). Vega is in USD for a point of volatility, and theta for a day.",
      style: "greeks")
  }
}
