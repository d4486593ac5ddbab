// Promise 2 while a jump of a smile awaits its confirmation. The house cannot finish a cure then, so a step may leave a debt, but
// only through the positions that STOP-12 keeps open.

import Clearing
import Primitives

struct SmileWatch {
  /// The accounts whose positions have changed since the house last cured them. That cure goes on only in the next round.
  private var changed: Set<Party> = []

  mutating func beginCure(of party: Party) { changed.remove(party) }
  mutating func noteTrade(of party: Party) { changed.insert(party) }

  /// What the positions that STOP-12 keeps open lose in a step. Those are the options whose smile is pending, and the legs that do
  /// not lower the shortfall singly. An account above its stop level needs no cure, so nothing is kept open for it.
  func lossKeptOpen(of party: Party, _ own: Holdings, isCollateralised: Bool, from old: Prices, to new: Prices)
    -> Amount
  {
    guard old.awaitsSmile(own), old.equity(own) < old.margin(own).stop else { return 0 }
    func need(_ holdings: Holdings) -> Amount {
      isCollateralised ? old.uncoveredAmount(holdings) : old.margin(holdings).maintenance
    }
    let kept = own.held.filter { contract in
      if changed.contains(party) || old.pendingValue(of: contract) != nil { return true }
      var rest = own
      rest.buy(-own.lots[contract], of: contract, at: old.marks[contract] * Limits.pricePerLot)
      return need(rest) + own.grossLots >= need(own)
    }
    var loss: Amount = 0
    for contract in kept { loss += own.lots[contract] * (old.marks[contract] - new.marks[contract]) }
    return max(0, loss)
  }
}
