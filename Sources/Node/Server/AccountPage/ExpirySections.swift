// What the account page says about the account's next expiry: the margins and deltas afterwards, and a warning if equity would
// fall below a level.

import APIModel
import Platform
import Primitives

struct ExpirySections {
  private let next: AccountRiskDocument.NextExpiry
  private let risk: AccountRiskDocument

  /// Nil if the account has no position.
  init?(of risk: AccountRiskDocument) {
    guard let next = risk.nextExpiry else { return nil }
    self.next = next
    self.risk = risk
  }

  var warning: String? {
    guard let breach = next.after?.breach else { return nil }
    let shortfall = PageNumber.usd(String(breach.buffer.dropFirst()))
    return "By the expiry of \(next.expiry), at unchanged prices, equity is \(shortfall) below the "
      + "\(breach.level.title.lowercased()). \(fading) Deposit, or roll or close positions."
  }

  var html: String {
    let title = "Margin after the expiry of \(next.expiry)"
    let times = "<p>\(escaped("\(expiring) \(fading)"))</p>"
    guard let after = next.after else {
      let reason = risk.lacksPrice ? "A price is missing." : "The node is computing the effect of the expiry."
      return HTML.section("expiry", title, times + HTML.nothing(reason))
    }
    let age = after.isOutdated ? HTML.outdated(since: after.height) : ""
    return "<div class=two>" + HTML.section("expiry", title, age + times + levels(after))
      + HTML.section("expiry-deltas", "Delta after the expiry", deltas(after)) + "</div>"
  }

  private var expiring: String {
    guard next.secondsToExpiry > 0 else { return "It is being settled." }
    return "It comes in \(HumanText.seconds(next.secondsToExpiry))."
  }

  private var fading: String {
    guard next.secondsToFade > 0 else { return "Expiring contracts are losing their effect as hedges now." }
    return "Expiring contracts lose their effect as hedges from \(next.fadesAt), "
      + "in \(HumanText.seconds(next.secondsToFade))."
  }

  private func levels(_ after: AccountRiskDocument.AfterExpiry) -> String {
    "<p>Equity is then <b>\(PageNumber.usd(after.equity))</b>.</p>"
      + HTML.table(
        AccountRiskDocument.Level.columns, after.levels.map(\.cells),
        caption: "In USD, if prices and volatilities stay as they are.")
  }

  private func deltas(_ after: AccountRiskDocument.AfterExpiry) -> String {
    let rows = after.deltas.map { later -> [HTML.Cell] in
      let now = risk.underlyings.first { $0.symbol == later.underlying }?.greeks?.delta ?? "0"
      return [.init(later.underlying), .init(PageNumber.delta(now)), .init(PageNumber.delta(later.delta))]
    }
    return HTML.table(
      [.init(title: "Underlying"), .number("Now"), .number("Afterwards")], rows,
      caption: "All positions, in units of the underlying.")
  }
}
