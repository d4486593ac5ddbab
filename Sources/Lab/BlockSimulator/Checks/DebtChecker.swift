// The bounds of the one exception to PROMISE-4: a debt stays behind only if the funds are spent, and is at most what the gap
// could cost beyond the margin.

import Clearing
import Execution
import Ledger
import Primitives

final class DebtChecker {
  private let site: Site
  private let run: Run
  private var debtMax: Amount = 0

  init(of site: Site, run: Run) {
    (self.site, self.run) = (site, run)
    site.watch(witness)
  }

  /// Before the index moves by this much. No lot loses more than the index does.
  func expectGap(of move: Price) {
    var house = site.network.house
    for (account, held) in Holdings.read(house.tables) {
      var loss: Amount = 0
      for (series, lots) in held.lots where series.underlying == site.network.market.future.underlying {
        loss += abs(lots) * (move / Limits.pricePerLot)
      }
      if loss > 0 { debtMax += max(0, loss - (house.account(account)?.margin.maintenance ?? 0)) }
    }
  }

  /// Once all positions have settled.
  func checkRemainder() {
    var debt: Amount = 0
    for (account, held) in Holdings.read(site.network.house.tables) where !account.isReserved || account.isPool {
      debt -= min(0, held.cash)
    }
    if debt > 0 { run.count(Excuse.debtBeyondWaterfall) }
    run.require(
      debt <= debtMax, .exit, on: site, "a debt of \(debt) stays behind, but the gap explains only \(debtMax)")
  }

  /// LIQ-9: the turn of a flat debtor ends its debt, or empties the funds.
  private func witness(_ block: SimulatedBlock, before: BlockExecutor) {
    var debts: [AccountID: Amount] = [:]
    var funds: Amount = 0
    for event in block.events {
      switch event.kind {
      case .liquidation(let turn) where turn.stage == .debt: debts[turn.account] = -turn.equity
      case .waterfall(let debtor, let layer, _, let amount):
        debts[debtor]? -= amount
        if layer <= 5 { funds -= amount }
      case .claimPaid(_, let amount), .transfer(Books.insurance, _, let amount): funds -= amount
      default: break
      }
    }
    guard let debt = debts.values.max(), debt > 0 else { return }
    for fund in [SystemAccount.houseCapital, .insurance, .defaultFund] {
      funds += before.clearing.tables.accounts[AccountKey(fund.id)]?.cash ?? 0
    }
    run.require(funds <= 0, .exit, on: site, "a debt of \(debt) stays behind while the funds hold \(funds)")
  }
}
