// Drives the port as a private book would, and checks every invariant after each block.

import Audits
import Clearing
import Primitives
import Testing

@testable import EngineFixtures

extension Market {
  static let pool = AccountID.pool(0)

  var pool: PoolState { house.state(ofPool: Self.pool) }

  /// Runs `body` as a request of Alice's. Returns why it was refused.
  @discardableResult func request(_ body: (inout HousePort) throws(Rejection) -> Void) -> RejectionCode? {
    portBlock([input(transaction(Self.alice, [.port(PortRequest(.book, body: []))]))]) { step, port throws(Rejection) in
      if case .request = step { try body(&port) }
    }
    return result.outcomes.first?.rejection
  }

  func portBlock(_ inputs: [TransactionInput], _ handler: PortHandler) {
    height += 1
    house.apply(BlockInput(height: height, timestamp: time, transactions: inputs), into: &result, interchain: handler)
    let violations = house.checkInvariants() + house.checkEvents(result.events)
    #expect(violations.isEmpty, "\(violations)")
    house.releaseBlock()
  }

  /// Alice, the member, opens the pool, funds it and sells it the lots.
  static func withPool(
    cash: Int64 = 100_000, holding lots: [InstrumentID: Quantity] = [:],
    liquidation: LiquidationParameters = LiquidationParameters()
  ) -> Market {
    let market = Market(genesis(liquidation: liquidation))
    let positions = lots.sorted { $0.key < $1.key }.map { MovedPosition(instrument: $0.key, quantity: $0.value) }
    let refusal = market.request { port throws(Rejection) in
      try port.openPool(pool)
      try port.transfer(positions, cash: usd(cash), from: AccountID(alice), toPool: pool)
    }
    #expect(refusal == nil)
    return market
  }
}
