// The bounds of the one exception to PROMISE-4: a debt stays behind only if the funds are spent, and is at most the deficit
// that a gap has left in its account. From version 4 it must also predate that version.

import Clearing
import Execution
import Ledger
import Primitives

final class DebtChecker {
  private let site: Site
  private let run: Run
  private var deficits: Deficits = Deficits()
  /// What is left of the deficits that version 4 took over.
  private var inherited: Amount = 0

  init(of site: Site, run: Run) {
    (self.site, self.run) = (site, run)
    site.watch(witness)
    if run.options.incidents.contains(where: { $0.incident == .priceGap }) { site.watch(followDeficits) }
  }

  /// What layers 2 to 5 of the waterfall hold.
  static func funds(in house: ClearingHouse) -> Amount {
    [SystemAccount.houseCapital, .insurance, .defaultFund].reduce(0) {
      $0 + (house.market.portfolios.tables.accounts[AccountKey($1.id)]?.cash ?? 0)
    }
  }

  /// Once all positions have settled.
  func checkRemainder() {
    for (account, held) in Holdings.read(site.network.house.market.portfolios).sorted(by: { $0.key < $1.key })
    where held.cash < 0 && (!account.isReserved || account.isPool) {
      let (debt, most) = (-held.cash, deficits.explained(of: account))
      run.count(Excuse.debtBeyondWaterfall)
      run.require(debt <= most, .exit, on: site, "a debt of \(debt) stays behind, but the gap explains only \(most)")
    }
  }

  private func followDeficits(_ block: SimulatedBlock, before: BlockExecutor) {
    deficits.follow(block.events, from: before.clearing, to: site.network.house)
    // A shard's state may have left the rules, so it is judged only if it is still open in the end.
    guard site.network.genesis.market.anchor == nil else { return }
    run.require(
      deficits.unexplained == 0, .exit, on: site, "deficits exceed what the gap explains by \(deficits.unexplained)")
    let house = site.network.house
    guard !house.hasOpenSteps else { return }
    run.require(
      !house.curesAtStopLevel || deficits.total <= inherited, "CHARGE-3",
      "debts of \(deficits.total - inherited) have outlived their step on \(site.network.name)")
    inherited = deficits.total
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
    funds += Self.funds(in: before.clearing)
    run.require(funds <= 0, .exit, on: site, "a debt of \(debt) stays behind while the funds hold \(funds)")
  }
}
