// The port takes the house over for a step. If a second copy stayed alive meanwhile, each write would duplicate a table.

import AllocationCounter
import Clearing
import LargeHouses
import Primitives
import Testing

@Suite struct PortMemoryTests {
  /// What a block allocates in which one trader pays another through the port, once the undo logs have their size.
  private func bytesOfPayment(among accounts: Int) -> Int {
    let large = LargeHouse(funds: Array(repeating: 100, count: accounts))
    let payer = large.traders[0]
    let payee = AccountID(large.traders[1])
    var bytes = 0
    for _ in 0..<4 {
      let before = allocated_bytes()
      large.request(by: payer) { port throws(Rejection) in try port.pay(1_000_000, from: AccountID(payer), to: payee) }
      bytes = Int(allocated_bytes() - before)
      #expect(large.result.outcomes.map(\.rejection) == [nil])
    }
    return bytes
  }

  @Test func `A payment through the port allocates no more in a large house than in a small one`() {
    let small = bytesOfPayment(among: 10)
    let large = bytesOfPayment(among: 1_000)
    // A copy of any table of accounts takes more than eight bytes for each.
    #expect(small > 0 && large - small < 8 * 1_000, "\(small) and \(large) bytes")
  }
}
