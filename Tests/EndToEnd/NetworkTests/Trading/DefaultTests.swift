// Version 3: attempts to take the insurance fund, and a default against a hedged holder, on real processes.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct DefaultTests {
    @Test func `DEFAULT-1, DEFAULT-2 A default costs little more than its debt, and spares a hedged holder`() throws {
      let future = "BTC-26MAR26"
      let (wing, call, put) = (future + "-97750-P", future + "-100000-C", future + "-100000-P")
      try FedDevnet.run(["--protocol-version", "3"], listing: [future, wing, call, put]) { net in
        // These positions lose 148,700 between two scenarios, so that much cannot leave the account.
        try net.trade("maker2", 100, future, at: 100_000)
        try net.trade("maker2", 400, wing, at: 5)
        try net.wait { net.positions("maker2").count == 2 }
        #expect(net.account("maker2")["margin"]["initial"].amount > 148_700)

        // Bob holds a conversion. The gap leaves each of Alice's two sub-accounts a debt of 1,000.
        for (debtor, seller) in [("alice/1", "bob"), ("alice/2", "maker1")] {
          try net.open(debtor, with: 196_300)
          try net.trade(debtor, 10, future, at: 100_000, with: seller)
        }
        try net.trade("bob", 10, call, at: 240)
        try net.trade("maker1", 10, put, at: 240, with: "bob")
        try net.must("transfer --to maker1 --amount 970000", by: "bob")
        try net.submit([net.order(10, future, at: 80_290)], by: "maker1")
        try net.move(btc: 80_300)

        // One is sold to the bid, for 100 of slippage and 241 of fees. Alice bids for the other, and gets at most 1,213.
        var debtors: [JSON] = []
        try net.wait {
          debtors = net.liquidations["liquidations"].list
          return debtors.count == 1 && debtors[0]["reward"].amount > 200
        }
        try net.must("liquidation bid --account \(debtors[0]["account"].text) --percent 100", by: "alice")
        try net.wait { net.liquidations["liquidations"] == .array([]) }
        #expect(net.cost > 2_500 && net.cost < 3_555)
        #expect(net.positions("bob") == [future: -10, call: 10, put: -10] && net.equity("bob") > 29_000)
      }
    }
  }
}
