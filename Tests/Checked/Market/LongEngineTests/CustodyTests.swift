// Money from and to elsewhere: rules CUSTODY-1 to CUSTODY-8.

import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct CustodyTests: CustodyFixture {
  let bob = AccountID(Market.bob)

  // MARK: Anything

  static let extremes: [Int64] = [0, 1, -1, .max, .min, 1_000_000_000_000_000_000, 4_000_000_000_000_000_000]

  func anything(_ random: inout SeededRandom) -> Action {
    func any(_ usual: Int64) -> Int64 {
      random.below(6) == 0 ? Self.extremes[Int(random.below(UInt64(Self.extremes.count)))] : usual
    }
    let number = random.below(9) == 0 ? UInt64(bitPattern: any(9)) : 1 + random.below(4)
    switch random.below(8) {
    case 0...2:
      return .attest(
        .deposit(
          source: UInt8(truncatingIfNeeded: any(Int64(random.below(2)))), number: number, account: bob,
          amount: any(usd(5))))
    case 3: return payment(number, random.below(2) == 0)
    case 4: return .cancelWithdrawal(number: number)
    case 5:
      var rule = ListingRule(underlying: UInt8(random.below(3)))
      (rule.days, rule.weeks) = (UInt8(random.below(4)), UInt8(truncatingIfNeeded: any(1)))
      (rule.strikes, rule.step) = (UInt8(random.below(3)), any(20_000))
      (rule.tick, rule.lot) = (any(1_000), any(1))
      (rule.futureTick, rule.futureLot) = (any(1_000), any(1))
      rule.limit = UInt32(truncatingIfNeeded: any(30))
      return .setListingRule(rule)
    default:
      return .withdraw(
        amount: any(usd(20)), destination: Array(repeating: 7, count: Int(random.below(130))),
        source: UInt8(random.below(3)))
    }
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>) func `No word, rule or amount makes the engine trap or lose a unit`(
    _ seed: UInt64
  ) {
    var random = SeededRandom(seed: seed)
    let market = market()
    let signers = Market.validators + [Market.alice, Market.bob, Market.authority, Market.authority]
    for _ in 0..<120 {
      market.price(Int64(90_000 + random.below(20_000)), after: random.below(20) == 0 ? 61 * second : second)
      let inputs = (0..<12).map { _ in
        let signer = signers[Int(random.below(UInt64(signers.count)))]
        return market.input(
          market.transaction(
            signer, [anything(&random), anything(&random)], mode: random.below(2) == 0 ? .allOrNothing : .bestEffort))
      }
      market.block(inputs)
    }
    #expect(market.house.source(0).next > 1 && market.house.statistics.nextWithdrawal > 1)
  }
}
