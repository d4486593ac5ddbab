// LINK-7: a parcel may wait for its expiry only while it and the account that asks for it lack margin between them.

import Clearing
import Execution
import Interchain
import Ledger
import Primitives

struct ParcelChecker {
  private let site: Site
  private let run: Run

  init(of site: Site, run: Run) { (self.site, self.run) = (site, run) }

  func start() { site.watch(witness) }

  /// Only once trading has stopped do the states around a block bound the margins within it.
  private func witness(_ block: SimulatedBlock, before: BlockExecutor) {
    guard run.isCalm else { return }
    for outcome in block.executed.result.outcomes {
      guard let code = outcome.rejection ?? outcome.errors.first?.code,
        code == .marginCall || code == .insufficientMargin,
        case .collect(let parcel)? = try? site.requests[outcome.hash]?.request.decode(LinkAction.self),
        let taker = block.inputs.first(where: { $0.hash == outcome.hash })?.transaction?.account,
        let old = Self.excess(of: parcel, and: taker, in: before.clearing),
        let new = Self.excess(of: parcel, and: taker, in: site.network.house)
      else { continue }
      run.require(
        min(old, new) < 0, "LINK-7", "a parcel was refused as \(code) with \(min(old, new)) of margin to spare")
    }
  }

  /// Above their initial margins. Nil if P3 bars either of them.
  private static func excess(of parcel: AccountID, and taker: AccountID, in house: ClearingHouse) -> Amount? {
    guard house.market.portfolios.tables.accounts[AccountKey(taker)]?.marginCall == false else { return nil }
    var house = house
    var sum: Amount = 0
    for account in [parcel, taker] {
      guard let margin = house.account(account)?.margin else { return nil }
      let record = house.defaults.liquidations[AccountKey(account)]
      if account == parcel, house.curesAtStopLevel {
        guard margin.equity >= 0, record?.covered ?? 0 == 0 else { return nil }
      } else {
        guard margin.equity >= margin.maintenance, record == nil else { return nil }
      }
      sum += margin.excess
    }
    return sum
  }
}
