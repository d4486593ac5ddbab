// Promise 7: an account that was riskless keeps nine tenths of its equity after a tear-up, although its owner does nothing.
// This also measures what tear-ups have cost the bystanders, which the search maximises.

import Clearing
import Primitives

struct HedgeWatch {
  /// A riskless account, as the first tear-up found it.
  private struct Sleeper {
    let equity: Amount
    let contracts: [Int]
    let marks: [Amount]
    var waiting: WaitingLoss = WaitingLoss()
    var leftover: LeftoverRisk = LeftoverRisk()
  }

  private var sleepers: [Sleeper?] = Array(forEachParty: nil)
  /// The lots that tear-ups took from each account, less what it got for them.
  private var lost: [Holdings]
  /// The accounts that a tear-up has reached in this block. What they hold in the middle of a chain is not their own choice.
  private var reached: Set<Party> = []

  init(_ prices: Prices) {
    lost = Array(forEachParty: Holdings(cash: 0, lots: prices.contracts.map { _ in 0 }))
  }

  /// `unsure` is the account's gain in steps that have not ended, which may yet be charged.
  mutating func tearUp(
    _ party: Party, from old: Holdings, to new: Holdings, unsure: Amount, _ prices: Prices, _ card: Scorecard
  ) {
    for contract in old.held where old.lots[contract] != new.lots[contract] {
      let price = prices.marks[contract] * Limits.pricePerLot
      lost[party].buy(old.lots[contract] - new.lots[contract], of: contract, at: price)
    }
    let equity = prices.equity(old) - unsure
    if reached.insert(party).inserted, sleepers[party] == nil, prices.isRiskless(old),
      equity > 0, equity >= prices.margin(old).maintenance
    {
      sleepers[party] = Sleeper(equity: equity, contracts: old.held, marks: prices.marks)
      card.note(
        .sleeper, about: party, 0, party == .pool, old.held.count > 3, value: old.grossLots * 1_000, of: equity / 100)
    }
    for contract in old.held where old.lots[contract] != new.lots[contract] {
      sleepers[party]?.leftover.noteTearUp(of: contract, prices)
    }
  }

  /// The owner has traded or paid, or the account is liquidated for a reason of its own.
  mutating func wake(_ party: Party) { sleepers[party] = nil }

  /// Neither a charge nor an assessment is the result of a tear-up, so `charges` count only as a bystander's harm.
  mutating func endBlock(_ holdings: [Holdings], charges: [Amount], lot: Quantity, _ prices: Prices, _ card: Scorecard)
  {
    reached = []
    for party in Party.all {
      let harm = charges[party] + max(0, prices.equity(lost[party]))
      if !party.isInCoalition, harm > 0 { card.note(.harm, about: party, charges[party] > 0 ? 1 : 0, amount: harm) }
      if let first = sleepers[party]?.equity {
        let own = holdings[party]
        sleepers[party]?.leftover.follow(own, prices)
        sleepers[party]?.waiting.note(behind: first - max(0, prices.equity(own)), mustWait: prices.doubtsAny(of: own))
      }
      guard let sleeper = sleepers[party], prices.areUsable(for: holdings[party]) else { continue }
      let loss = sleeper.equity - max(0, prices.equity(holdings[party])) - holdings[party].grossLots
      guard loss > 0 else { continue }
      card.note(.sleeper, about: party, 1, party == .pool, false, value: loss, of: sleeper.equity / 10)
      guard loss > sleeper.equity / 10 else { continue }
      if party != .pool, loss - sleeper.waiting.total <= sleeper.equity / 10 {
        card.record(.waitingRepair, about: party, loss: loss)
        continue
      }
      if party != .pool, loss - sleeper.waiting.total <= sleeper.leftover.bound(for: sleeper.equity) {
        card.record(.leftoverRisk, about: party, loss: loss - sleeper.waiting.total - sleeper.equity / 10)
        continue
      }
      // A pool is left as an unhedged account, which can lose its equity. Rounding leaves at most one lot of each leg.
      let rounded = sleeper.contracts.reduce(0) { $0 + lot * abs(prices.marks[$1] - sleeper.marks[$1]) }
      let bound = party == .pool ? sleeper.equity : sleeper.equity / 10 + rounded + sleeper.waiting.total
      card.excuse(
        party == .pool ? .pool : .lotRounding, about: party, loss: loss, upTo: bound,
        otherwise: "7: a tear-up ruins a riskless " + (party == .pool ? "pool" : "account"),
        "\(party) had \(dollars(sleeper.equity)), and has lost \(dollars(loss))")
    }
  }
}
