// How much more harm the house may show than its twin, once a rule has let the two differ (promise 9).
//
// The further harm has to come through the accounts that differ. For example, the twin sells 2 of Alice's 10 futures in a grace, and
// the price then falls by 10,000. She may owe 20,000 more in the house, less what that sale cost. Bob, who is the same in both, may not
// owe more at all. Her tear-ups have no such small bound: those 20,000 can make her a debtor, and then all 10 futures are closed.

import Primitives

struct Divergence {
  /// The further debt, and the value of the further tear-ups, that the differences have explained so far.
  private(set) var debt: Amount = 0
  private(set) var tearUps: Amount = 0
  /// The accounts whose holdings, or whose place in a liquidation, have differed.
  private var affected: Set<Party> = []
  /// After the last block that was compared. They are empty before the first.
  private var holdings: [Holdings] = []
  private var holdingsWithout: [Holdings] = []
  private var wereAllUsable: Bool = true

  /// The two houses hold the account at different stages of a liquidation, although its holdings may be the same.
  mutating func include(_ party: Party) { affected.insert(party) }

  /// Adds what the differences explain of one block's harm.
  mutating func explain(_ harm: Harm, without: Harm, _ prices: Prices) {
    // While a price is missing, a debt shows only as far as its account's prices allow, and so in different blocks in the two houses.
    let areAllUsable = wereAllUsable && !prices.isUsable.contains(false)
    for party in Party.all {
      let moreDebt = max(0, harm.debts[party] - without.debts[party])
      if !areAllUsable {
        if !affected.isEmpty { debt += moreDebt }
      } else if affected.contains(party), !holdings.isEmpty {
        let forgone = prices.equity(holdingsWithout[party]) - prices.equity(holdings[party]) + without.recalled[party]
        debt += min(moreDebt, max(0, forgone))
      }
      // An account can also meet other orders, other charges or other tear-ups in this very block.
      if affected.contains(party) || harm.dealings[party] != without.dealings[party] {
        tearUps += max(0, harm.torn[party] - without.torn[party])
      }
    }
  }

  mutating func endBlock(_ holdings: [Holdings], without: [Holdings], _ prices: Prices) {
    affected.formUnion(Party.all.filter { holdings[$0] != without[$0] })
    (self.holdings, holdingsWithout) = (holdings, without)
    wereAllUsable = !prices.isUsable.contains(false)
  }
}
