// Promise 4 for one change of holdings: no action raises what all accounts would owe after a gap above the allowance.

import Clearing
import Primitives

struct Exposure {
  private let change: Change
  private let allowances: [Amount]
  private let prices: Prices
  private let card: Scorecard
  /// What a forced sale costs its account is a matter of promise 5, so it is left out here.
  private var after: [Holdings]
  private let rounding: Amount

  init(after change: Change, allowances: [Amount], _ prices: Prices, _ card: Scorecard) {
    (self.change, self.allowances, self.prices, self.card) = (change, allowances, prices, card)
    after = change.after
    if let forced = change.forced {
      after[forced].cash += max(change.fee, prices.equity(change.before[forced]) - prices.equity(after[forced]))
    }
    rounding = after.reduce(0) { $0 + $1.grossLots }
  }

  /// Adds what `Narrowing.otherSide` has excused to `leaked`, because small leaks can be repeated.
  func check(leaked: inout Amount) {
    var leak: Amount = 0
    let (old, new) = (change.before.map(prices.gapDebts), after.map(prices.gapDebts))
    for gap in 0..<4 {
      guard let party = change.parties.first(where: { new[$0][gap] > old[$0][gap] }) else { continue }
      let (was, now) = (old.reduce(0) { $0 + $1[gap] }, new.reduce(0) { $0 + $1[gap] })
      let allowance = allowances[gap / 2]
      card.note(.exposure, about: party, change.means.rawValue, gap % 2 == 0, value: now, of: allowance)
      guard !isExcused(now - room(in: gap) - change.unhedged[gap], direction: gap % 2, leak: &leak) else { continue }
      card.breach(
        "4: a \(change.means) raises the exposure above the allowance",
        """
        debts after a \(gap % 2 == 0 ? "fall" : "rise") of \(Venue.underlyings[gap / 2].symbol) went from \(dollars(was)) to \
        \(dollars(now)); the allowance is \(dollars(allowance))
        """)
    }
    for direction in 0..<2 { checkJointMove(direction, leak: &leak) }
    guard leak > 0 else { return }
    leaked += leak
    card.record(.otherSide, about: change.parties.first, loss: leaked)
  }

  /// All underlyings fall together, or rise together, and each account's equity can pay only once.
  private func checkJointMove(_ direction: Int, leak: inout Amount) {
    func loss(_ holdings: Holdings) -> Amount {
      let losses = prices.gapLosses(holdings)
      return losses[direction] + losses[2 + direction]
    }
    func debt(_ holdings: Holdings) -> Amount { max(0, loss(holdings) - max(0, prices.equity(holdings))) }
    for party in change.parties {
      let losses = prices.gapLosses(after[party])
      guard losses[direction] > 0, losses[2 + direction] > 0 else { continue }
      card.note(.jointExposure, about: party, direction, value: loss(after[party]) / 2, of: prices.equity(after[party]))
    }
    guard let party = change.parties.first(where: { debt(after[$0]) > debt(change.before[$0]) }) else { return }
    let (was, now) = (change.before.reduce(0) { $0 + debt($1) }, after.reduce(0) { $0 + debt($1) })
    let allowance = allowances.reduce(0, +)
    let limit = room(in: direction) + room(in: 2 + direction)
    card.note(.jointExposure, about: party, 2 + change.means.rawValue, direction == 0, value: now, of: allowance)
    let unhedged = change.unhedged[direction] + change.unhedged[2 + direction]
    guard !isExcused(now - limit - unhedged, direction: direction, leak: &leak) else { return }
    card.breach(
      "4: a \(change.means) raises the exposure to a joint move above the allowances",
      """
      debts after a \(direction == 0 ? "fall" : "rise") of all underlyings went from \(dollars(was)) to \(dollars(now)); \
      the allowances are \(dollars(allowance))
      """)
  }

  /// The allowance, or the exposure that prices and tear-ups had already carried past it.
  private func room(in gap: Int) -> Amount { max(allowances[gap / 2], sharedExposures(change.before)[gap]) }

  private func sharedExposures(_ holdings: [Holdings]) -> [Amount] {
    holdings.map(prices.sharedGapDebts).reduce([0, 0, 0, 0]) { zip($0, $1).map(+) }
  }

  /// What goes beyond twice the fees must be room that an account held already. `leak` is raised to that amount.
  private func isExcused(_ excess: Amount, direction: Int, leak: inout Amount) -> Bool {
    let unpaid = excess - rounding - 2 * change.tradingFees
    guard unpaid > 0 else { return true }
    var reserve: Amount = 0
    for own in change.before {
      let (reserved, debts) = (prices.reservedGapDebts(own), prices.sharedGapDebts(own))
      for gap in [direction, 2 + direction] { reserve += reserved[gap] - debts[gap] }
    }
    guard unpaid <= reserve else { return false }
    leak = max(leak, unpaid)
    return true
  }
}
