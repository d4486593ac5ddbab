// The debtor pays first, and what it recovers goes back to those who paid for it.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct RefundTests: RiskSuite {
  private let dave = key(13)

  // MARK: Refunds

  @Test func `CHARGE-8: nobody stays charged for a debt that a resting bid recovers`() {
    let venue = RiskMarket.protected(funds: [3_300_000, 4_000_000], limitsGaps: true)
    venue.trade(alice, 100_000, btc, with: bob)
    venue.setEquity(of: alice, to: 3_239_981)
    venue.order(maker, 100_000, btc, at: 67_700)
    let before = venue.equity(bob)
    venue.isReplayed = true
    venue.price(65_400)
    #expect(venue.debt == usd(220_019) && venue.paid(by: bob) == usd(115_019) && venue.held(maker, btc) == 100_000)
    #expect(venue.ownFunds == usd(105_000))
    #expect(venue.equity(bob) - before == usd(3_460_000))
  }

  /// A fall to 60,000 leaves Alice a debt of 20,000. The house's capital pays 2,000 and the insurance fund 3,000. Carol and Dave pay
  /// their shares of 3,000 and 1,000, and as much again. The winners Bob and the maker pay the other 7,000.
  private func chargedInEveryLayer() -> RiskMarket {
    let venue = RiskMarket(funds: [20_000, 30_000, 100_000, 100_000], insurance: 3_000) {
      $0.liquidation.houseCapital = usd(2_000)
    }
    venue.act(carol, .fund(amount: usd(3_000)))
    venue.act(dave, .fund(amount: usd(1_000)))
    venue.trade(alice, 750, btc, with: bob)
    venue.trade(alice, 250, btc)
    return venue
  }

  /// `left` is what stays paid: by the two winners, from the two members' cash, from their two shares, by the insurance fund and
  /// by the house's capital.
  @Test(
    arguments: [
      (4_000, [2_250, 750, 3_000, 1_000, 3_000, 1_000, 3_000, 2_000]),
      (9_000, [0, 0, 1_500, 500, 3_000, 1_000, 3_000, 2_000]), (13_000, [0, 0, 0, 0, 1_500, 500, 3_000, 2_000]),
      (16_000, [0, 0, 0, 0, 0, 0, 2_000, 2_000]), (19_000, [0, 0, 0, 0, 0, 0, 0, 1_000]),
      (21_000, [0, 0, 0, 0, 0, 0, 0, 0]),
    ] as [(Int64, [Int64])])
  func `CHARGE-8: a recovery goes back through the waterfall in reverse, pro-rata within a layer`(
    recovered: Int64, left: [Int64]
  ) {
    let venue = chargedInEveryLayer()
    venue.order(maker, 1_000, btc, at: 60_000 + recovered)
    venue.isReplayed = true
    venue.price(60_000)
    #expect(venue.layers == [3: 2_000, 4: 3_000, 5: 4_000, 6: 4_000, 7: 7_000].mapValues(usd))
    let funds = venue.market.house.funds(required: 0)
    let shares = [carol, dave].map { member in funds.members.first { $0.account == AccountID(member) }?.amount ?? 0 }
    let stillPaid = [
      venue.staysCharged(bob), venue.staysCharged(maker), usd(97_000) - venue.equity(carol),
      usd(99_000) - venue.equity(dave), usd(3_000) - shares[0], usd(1_000) - shares[1], usd(3_000) - funds.insurance,
      usd(2_000) - funds.houseCapital,
    ]
    #expect(stillPaid == left.map(usd))
    #expect(venue.equity(alice) == usd(max(0, recovered - 20_000)) && venue.stage(alice) == nil)
  }

  /// Her ETH has no price, so it cannot be closed with her BTC, and gains before its price returns.
  @Test func `CHARGE-8: a recovery in a later block is refunded, whatever restarts or is rolled back`() {
    let venue = RiskMarket(funds: [24_000, 30_000, 100_000])
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(alice, 5_000, eth, with: carol)
    (venue.isReplayed, venue.dead) = (true, [FeedKey(1), FeedKey(1, eth.expiry)])
    venue.price(100_000, every: 4)
    venue.price(60_000, rounds: 2)
    #expect(venue.staysCharged(bob) == usd(16_000) && venue.positions(alice) == [eth: 5_000])
    venue.market.house = restarted(&venue.market.house)
    venue.dead = []
    venue.price(60_000, eth: 4_800)
    #expect(venue.staysCharged(bob) == usd(12_000) && venue.equity(bob) == usd(58_000))
    #expect(venue.ownFunds == 0 && venue.equity(alice) == 0 && venue.stage(alice) == nil)
  }

  /// Alice's recovery of 8,000 is what Carol loses in that step, and Carol has only 4,000. No other winner could pay the rest.
  @Test func `CHARGE-8: a recovery pays the debts of its own step before it is refunded`() {
    let venue = RiskMarket(funds: [24_000, 30_000, 4_000])
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(alice, 5_000, eth, with: carol)
    (venue.isReplayed, venue.dead) = (true, [FeedKey(1), FeedKey(1, eth.expiry)])
    venue.price(100_000, every: 4)
    venue.price(60_000)
    #expect(venue.staysCharged(bob) == usd(16_000))
    venue.dead = []
    venue.price(60_000, eth: 5_600)
    #expect([alice, carol].map(venue.equity) == [0, 0] && venue.staysCharged(bob) == usd(12_000))
    #expect(venue.ownFunds == 0 && venue.market.house.liquidations().isEmpty)
  }

  /// The same moves, but Alice and Carol close their ETH while its price is disputed, as version 6 allowed.
  /// Alice is flat once her BTC is torn up, and
  /// her gain of 8,000 is certain. Carol's debt shows only when the dispute ends, and nobody else has gained from her loss.
  /// Her realised gain counts while she still has the BTC, so that much of the charge is only deferred.
  @Test func `CHARGE-5: a debtor without positions repays its open gain only when the step has ended`() {
    let venue = RiskMarket(funds: [24_000, 30_000, 4_000], version: 6)
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(alice, 5_000, eth, with: carol)
    (venue.isReplayed, venue.disputed) = (true, [FeedKey(1), FeedKey(1, eth.expiry)])
    venue.price(100_000, eth: 5_600)
    venue.trade(carol, 5_000, eth, with: alice)
    let gain = venue.equity(alice) - usd(24_000)
    #expect(gain >= usd(8_000) && venue.equity(carol) == usd(4_000) - gain)

    venue.price(60_000, eth: 5_600)
    #expect(venue.staysCharged(bob) == usd(16_000) - gain)
    #expect(venue.positions(alice).isEmpty)
    #expect(venue.withdraw(alice, 1) != nil)
    venue.market.house = restarted(&venue.market.house)
    venue.disputed = []
    venue.price(60_000, eth: 5_600)
    #expect([alice, carol].map(venue.equity) == [0, 0] && venue.staysCharged(bob) == usd(12_000))
    #expect(venue.ownFunds == 0 && venue.market.house.liquidations().isEmpty)
  }

  /// The members Carol and Dave pay Alice's debt of 16,000 with their shares. Her ETH then recovers all of it, at Carol's expense.
  /// Carol's debt takes 12,000 of the recovery, and the other 4,000 are refunded.
  @Test func `CHARGE-8: a member that has become a debtor does not get its contribution back`() {
    let venue = RiskMarket(funds: [24_000, 30_000, 12_000, 100_000])
    for member in [carol, dave] { venue.act(member, .fund(amount: usd(8_000))) }
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(alice, 5_000, eth, with: carol)
    (venue.isReplayed, venue.dead) = (true, [FeedKey(1), FeedKey(1, eth.expiry)])
    venue.price(100_000, every: 4)
    venue.price(60_000)
    #expect(venue.layers == [5: usd(16_000)])
    venue.market.house = restarted(&venue.market.house)
    venue.dead = []
    venue.price(60_000, eth: 7_200)
    let members = venue.market.house.funds(required: 0).members
    let shares = [carol, dave].map { member in members.first { $0.account == AccountID(member) }?.amount ?? 0 }
    #expect(shares == [0, usd(4_000)] && [alice, carol].map(venue.equity) == [0, 0])
    #expect(venue.ownFunds == 0 && venue.market.house.liquidations().isEmpty)
  }

  @Test func `CHARGE-8: a later default's recovery goes to its own payers, and not to those of a finished one`() {
    let venue = RiskMarket(funds: [20_000, 30_000, 20_000, 30_000])
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(carol, 25_000, eth, with: dave)
    venue.price(60_000)
    venue.order(maker, 25_000, eth, at: 2_600)
    venue.price(60_000, eth: 2_400)
    #expect([bob, dave].map(venue.staysCharged) == [20_000, 15_000].map(usd))
  }

  // MARK: The debtor's other money

  /// Each withdrawal is large, and so waits for a day.
  @Test func `CHARGE-7: a debtor's waiting withdrawals pay before anybody else, the newest first`() {
    let venue = RiskMarket.protected(funds: [560_000, 1_000_000])
    venue.trade(alice, 10_000, btc, with: bob)
    venue.setEquity(of: alice, to: 550_000)
    for amount in [130_000, 120_000, 100_000] as [Int64] { #expect(venue.withdraw(alice, amount) == nil) }
    venue.isReplayed = true
    venue.price(60_000)
    let waiting = venue.market.house.withdrawals(from: 0, limit: 9).map { wholeDollars($0.record.amount) }
    #expect(venue.debt == 0 && venue.ownFunds >= usd(105_000) && venue.equity(alice) == usd(20_000))
    #expect(waiting == [130_000])
  }

  @Test func `CHARGE-7: an authorised withdrawal stays, because it may have been paid`() {
    let venue = RiskMarket.protected(funds: [260_000, 1_000_000])
    venue.trade(alice, 10_000, btc, with: bob)
    venue.setEquity(of: alice, to: 250_000)
    #expect(venue.withdraw(alice, 50_000) == nil)
    venue.price(75_000)
    #expect(venue.debt == usd(50_000) && venue.market.house.withdrawals(from: 0, limit: 9).count == 1)
  }

  /// Only a serving validator's bond is locked.
  @Test(arguments: [false, true])
  func `CHARGE-7: a bond pays as much as is needed, unless it is locked`(isLocked: Bool) {
    let debtor = isLocked ? Market.validators[0] : alice
    let venue = RiskMarket.protected(funds: [1, 1_000_000])
    venue.setEquity(of: debtor, to: 600_000)
    #expect(venue.act(debtor, .postBond(amount: usd(300_000))) == nil)
    venue.trade(debtor, 10_000, btc, with: bob)
    venue.setEquity(of: debtor, to: 200_000)
    venue.isReplayed = true
    venue.price(60_000)
    let isRecalled = !isLocked
    // Beside the debt it releases 1 % of the margin, which can pay for the sale. Nobody bids here, so the debtor keeps that.
    let bond = venue.market.house.standing(of: debtor).bond
    #expect(bond + venue.equity(debtor) == usd(isRecalled ? 100_000 : 300_000))
    #expect(venue.debt == usd(isRecalled ? 0 : 200_000) && venue.staysCharged(bob) == usd(isRecalled ? 0 : 95_000))
    #expect((isRecalled ? usd(850)...usd(950) : 0...0).contains(venue.equity(debtor)) && venue.held(debtor, btc) < 100)
  }
}
