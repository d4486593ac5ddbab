// A second engine that restarts before each transaction and checks every account, while the first also rolls blocks back.

import Clearing
import Ledger
import Primitives

final class Twin {
  private(set) var fault: String?
  private var house: ClearingHouse

  /// `rollsBack`: whether the first engine applies a block twice.
  init(of market: LargeHouse, rollsBack: @escaping () -> Bool) {
    house = market.house
    house.rebuildsBeforeTransactions = true
    var result = BlockResult()
    market.willApply = { [unowned market] block in
      guard rollsBack() else { return }
      market.house.apply(block, into: &result)
      market.house.rollbackBlock(into: &result.changes)
    }
    market.didApply = { [unowned market, self] block in
      if block.transactions.isEmpty { house.rebuildIndices() }
      house.apply(block, into: &result)
      house.releaseBlock()
      require(result.events == market.result.events, "the events differ from those of a full scan")
      require(Set(result.changes) == Set(market.result.changes), "the records differ from those of a full scan")
      for broken in market.house.checkSums() { require(false, broken.detail) }
    }
  }

  func require(_ holds: Bool, _ text: String) {
    if !holds, fault == nil { fault = "height \(house.height): \(text)" }
  }
}
