// What validators say of money elsewhere, and rules of listing.

import Reference
import Clearing
import Primitives

extension Generator {
  /// Limits so low that they are met.
  static func custody(_ random: inout SeededRandom) -> CustodyTerms {
    var custody = CustodyTerms(sources: ["bank", "chain"])
    let usd: Int64 = 1_000_000
    custody.accountDaily = [20_000, 500_000, 100_000_000][Int(random.below(3))] * usd
    custody.networkDaily = custody.accountDaily * Int64(1 + random.below(4))
    custody.least = Int64(random.below(3)) * 100 * usd
    custody.largeFrom = Int64(random.below(UInt64(custody.accountDaily)))
    custody.delay = Int64(random.below(20)) * Model.second
    custody.lifetime = 60 * Model.second
    return custody
  }

  /// Mostly of the deposit that comes next, or of the oldest withdrawal, and mostly the truth.
  mutating func attestation(_ model: Model, isPayment: Bool) -> Wish {
    let word: Attestation
    if isPayment {
      let open = model.state.withdrawals.keys.sorted()
      let number = open.isEmpty || chance(50) ? random.below(model.state.nextWithdrawal + 1) : open[0]
      let until = model.state.withdrawals[number]?.until ?? 0
      word = .payment(withdrawal: number, paid: chance(50) ? random.below(2) == 0 : time <= until)
    } else {
      let source = UInt8(random.below(chance(20) ? 4 : 2))
      let number = model.lowestOpen(source) + (chance(200) ? random.below(66) : random.below(2))
      let trader = cast.traders[Int(number % UInt64(cast.traders.count))]
      let amount = chance(50) ? perhaps(0) : Int64(number * 7_919 % 100_000) * 1_000_000
      word = .deposit(
        source: source, number: number, account: chance(20) ? AccountID(words: (0, 0, 0, 3)) : AccountID(trader),
        amount: amount)
    }
    let signer = chance(20) ? cast.custodian : pick(cast.validators)
    return Wish(signer: signer, actions: [.attest(word)], mode: .bestEffort)
  }

  mutating func listingRule() -> Wish {
    var rule = ListingRule(underlying: UInt8(random.below(chance(20) ? 3 : 2)))
    rule.days = UInt8(random.below(3))
    rule.weeks = UInt8(random.below(2))
    rule.months = UInt8(random.below(2))
    rule.quarters = UInt8(random.below(2))
    rule.hour = UInt8(random.below(24))
    rule.strikes = UInt8(random.below(3))
    rule.step = perhaps(between(1_000, 60_000))
    rule.tick = 1_000
    rule.lot = 1
    rule.futureTick = 500_000
    rule.futureLot = Int64(random.below(2))
    rule.limit = UInt32(10 + random.below(40))
    return Wish(signer: cast.authority, actions: [.setListingRule(rule)], mode: .bestEffort)
  }
}
