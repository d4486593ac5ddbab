// The adversary of CUSTODY-13: a thief has the custodian's key, and books money that no bank has received.
//
// The engine runs beside the model, and rolls each block back once.

import Clearing
import Governance
import Primitives

public enum StolenCustodianKey {
  private static let allowanceDollars: Int64 = 1_000_000

  /// The thief tries one huge deposit and then many small ones, each for another account, and passes on whatever arrives. A
  /// quorum stops all that waits, except for an honest deposit. Returns the first expectation that fails.
  public static func violation() -> String? {
    let market = DefaultMarket(traders: 3)
    market.decide(.parameter(ParameterValue(.instantDepositDollars, allowanceDollars)))
    let accomplice = 1
    let before = market.equity(accomplice)

    let attempts: [Int64] = [1_000_000_000] + Array(repeating: 300_000, count: 6)
    for (place, dollars) in attempts.enumerated() {
      let mule = 30 + place
      let deposit = Deposit(
        account: DefaultMarket.id(mule), amount: dollars * DefaultMarket.usd,
        reference: BookingCorrection.reference(ofDeposit: UInt64(place + 1)))
      market.act(DefaultMarket.custodian, .deposit(deposit))
      market.act(mule, .transfer(to: DefaultMarket.id(accomplice), amount: deposit.amount))
      market.run(1)
    }
    // A correction would take these references for a reconciliation's payout and correction.
    for scope: UInt64 in [0, 1] {
      let disguised = Deposit(
        account: DefaultMarket.id(accomplice), amount: 1_000_000_000 * DefaultMarket.usd,
        reference: Digest(words: (.max, .max, scope, 1)))
      market.act(DefaultMarket.custodian, .deposit(disguised))
    }
    let loot = market.equity(accomplice) - before
    market.expect(loot == 900_000 * DefaultMarket.usd, "CUSTODY-13: only what fits the allowance moves, not \(loot)")

    let held = market.engine.statistics.deposits
    for (reference, record) in market.engine.custody.tables.delays.waiting() {
      let correction = BookingCorrection(
        reference: reference, booked: .init(account: record.account, amount: record.amount),
        corrected: .init(account: record.account, amount: 0))
      market.decide(.market(.correction(correction)))
    }
    let honest = Deposit(account: DefaultMarket.id(2), amount: 5_000_000 * DefaultMarket.usd, reference: .zero)
    market.act(DefaultMarket.custodian, .deposit(honest))
    market.run(2, every: 86_400)
    market.expect(
      market.engine.statistics.deposits == held + honest.amount, "CUSTODY-13: only what nobody stopped is credited")
    return market.fault
  }
}
