// ZK-14's formula alone, on amounts from one unit to the largest equity that a proof allows.

import Books
import Primitives
import Testing

@Suite struct PayoutTests {
  private func pay(_ cash: Amount, _ claims: [(Int128, Int128)], unopened: Int128? = nil) -> [Amount] {
    Payout(claims: claims.map { Payout.Claim(owed: $0, paid: $1) }, unopened: unopened).payments(from: cash)
  }

  @Test func `ZK-14 Worked examples`() {
    #expect(pay(100, [(30, 0), (20, 0)]) == [30, 20])
    #expect(pay(10, [(10, 0), (10, 0), (10, 0)]) == [4, 3, 3])
    #expect(pay(10, [(10, 0), (10, 0)], unopened: 10) == [3, 3])
    // A late claim catches up first, and nothing is taken back.
    #expect(pay(30, [(50, 50), (100, 0)]) == [0, 30])
    #expect(pay(70, [(50, 50), (100, 0)]) == [10, 60])
    #expect(pay(0, [(1, 0)]) == [0] && pay(5, []) == [])
    #expect(pay(.max, [(1 << 81, 0), (1 << 81, 0), (1, 0)]) == [1 << 62, (1 << 62) - 1, 0])
  }

  @Test(arguments: 0..<20) func `ZK-14 Payments are fair, never too large, and leave nothing stranded`(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    let bound: UInt64 = seed.isMultiple(of: 2) ? 20 : 1 << 40
    var claims: [(Int128, Int128)] = []
    var cash: Amount = 0
    for _ in 0..<40 {
      claims.append((Int128(1 + random.next() % bound), 0))
      cash += Amount(random.next() % bound)
      let unopened = random.next().isMultiple(of: 3) ? Int128(random.next() % bound) : nil
      let payments = pay(cash, claims, unopened: unopened)
      claims = zip(claims, payments).map { ($0.0 - Int128($1), $0.1 + Int128($1)) }
      cash -= payments.reduce(0, +)
      #expect(cash >= 0 && payments.allSatisfy { $0 >= 0 } && claims.allSatisfy { $0.0 >= 0 })
      #expect(unopened != nil || cash == 0 || claims.allSatisfy { $0.0 == 0 })
      // But for a unit of rounding, whoever was paid is not ahead of anybody.
      let isFair = zip(claims, payments).filter { $1 > 0 }.allSatisfy { mine, _ in
        claims.allSatisfy { (mine.1 - 1) * ($0.0 + $0.1) <= ($0.1 + 1) * (mine.0 + mine.1) }
      }
      #expect(isFair)
    }
  }
}
