// The allowance that all withdrawals without delay share: OUTFLOW-1.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct InstantOutflowTests: InstantOutflowFixture {
  /// How value gets from Alice to another account.
  enum Route: CaseIterable, Sendable {
    case transfer, subAccountOfOther, positionTransfer, offMarketTrade
  }

  private static let day: Timestamp = Duration64.day
  private let future: InstrumentID = Market.future()

  /// Whether the withdrawal is authorised at once. It must be accepted.
  private func isInstant(
    _ market: Market, _ dollars: Int64, by signer: PublicKey, from account: AccountID? = nil
  ) throws -> Bool {
    var transaction: Transaction = market.transaction(signer, [.withdraw(amount: usd(dollars), destination: [1])])
    transaction.account = account ?? AccountID(signer)
    market.submit(transaction)
    return isAuthorised(market, try #require(market.result.outcomes.first?.withdrawals.first))
  }

  private func isAuthorised(_ market: Market, _ number: UInt64) -> Bool {
    market.house.withdrawal(number)?.isAuthorised(at: market.time) == true
  }

  /// Moves about 90,000 from Alice to an account of the helper, and returns that account.
  private func send(_ market: Market, to helper: PublicKey, by route: Route) -> AccountID {
    switch route {
    case .transfer: market.act(Market.alice, .transfer(to: AccountID(helper), amount: usd(90_000)))
    case .subAccountOfOther:
      let account: AccountID = AccountID(subAccount: 1, of: AccountID(helper))
      market.act(helper, .openSubAccount(1))
      market.act(Market.alice, .transfer(to: account, amount: usd(90_000)))
      return account
    case .positionTransfer:
      market.order(Market.bob, .sell, future, 1, at: 100_000)
      market.order(Market.alice, .buy, future, 1, at: 100_000)
      var transfer: PositionTransfer = PositionTransfer(
        account: AccountID(Market.alice), positions: [MovedPosition(instrument: future, quantity: 1)], cash: usd(90_000)
      )
      market.act(helper, .acceptPositions(Acceptance(transfer: transfer, until: market.time + second)))
      transfer.account = AccountID(helper)
      market.act(Market.alice, .transferPositions(transfer))
    case .offMarketTrade:
      market.order(helper, .buy, future, 1_000, at: 100_000)
      market.order(Market.alice, .sell, future, 1_000, at: 100_000)
      market.order(helper, .sell, future, 1_000, at: 190_000)
      market.order(Market.alice, .buy, future, 1_000, at: 190_000)
    }
    return AccountID(helper)
  }

  @Test(arguments: Route.allCases)
  func `OUTFLOW-1: splitting 360,000 over four owners does not avoid the delay`(route: Route) throws {
    let market: Market = market()
    var instant: [Bool] = []
    for helper in Self.helpers {
      let account: AccountID = send(market, to: helper, by: route)
      instant.append(try isInstant(market, 90_000, by: helper, from: account))
    }
    #expect(instant == [true, false, false, false])
    market.time += Self.day
    market.submit()
    #expect((1...4 as ClosedRange<UInt64>).allSatisfy { isAuthorised(market, $0) })
  }

  @Test func `OUTFLOW-1: the allowance returns evenly over the delay, not at midnight`() throws {
    let market: Market = market()
    market.time = (market.time / Self.day + 1) * Self.day - second
    #expect(try isInstant(market, 99_990, by: Market.alice))
    market.time += second
    #expect(try !isInstant(market, 20, by: Market.alice))
    market.house.rebuildIndices()
    market.time += Self.day / 2 - second
    #expect(try !isInstant(market, 50_010, by: Market.bob) && isInstant(market, 50_009, by: Market.carol))
  }

  @Test func `OUTFLOW-1: requests that wait, are taken back or are undone use none of it`() throws {
    let market: Market = market()
    #expect(try !isInstant(market, 500_000, by: Market.alice))
    #expect(market.act(Market.alice, .cancelWithdrawal(number: 1)).rejection == nil)
    let undone: TransactionOutcome = market.act(
      Market.alice, .withdraw(amount: usd(90_000), destination: [1]),
      .transfer(to: AccountID(Market.bob), amount: .max),
      mode: .allOrNothing)
    #expect(undone.status == .rejected)
    #expect(try isInstant(market, 99_999, by: Market.bob))
  }

  @Test func `OUTFLOW-1: who uses up the allowance and the queue delays a small withdrawal by a day, no longer`() throws
  {
    let market: Market = market(networkDaily: 1_000_000)
    #expect(try isInstant(market, 99_999, by: Market.alice))
    #expect(try !isInstant(market, 500_000, by: Market.alice) && !isInstant(market, 500_000, by: Market.bob))
    #expect(try !isInstant(market, 1_000, by: Market.carol))
    market.time += Self.day
    market.submit()
    #expect(isAuthorised(market, 2) && !isAuthorised(market, 3) && isAuthorised(market, 4))
  }

  @Test func `OUTFLOW-1: a quorum changes the allowance, and a full day makes a withdrawal wait`() throws {
    let market: Market = market(networkDaily: 200_000)
    market.decide(.parameter(ParameterValue(.instantOutflowPercent, 500)))
    #expect(try isInstant(market, 90_000, by: Market.alice) && isInstant(market, 90_000, by: Market.bob))
    #expect(try !isInstant(market, 90_000, by: Market.carol) && isInstant(market, 20_000, by: Self.helpers[0]))
    market.decide(.parameter(ParameterValue(.instantOutflowPercent, 0)))
    market.time += 2 * Self.day
    #expect(try !isInstant(market, 10, by: Market.alice))
  }

  @Test func `OUTFLOW-1: it begins with the upgrade`() throws {
    let market: Market = market(version: 1)
    #expect(try isInstant(market, 90_000, by: Market.alice) && market.house.custody.tables.instantOutflow.count == 0)
    market.upgradeNow()
    #expect(try isInstant(market, 90_000, by: Market.bob) && !isInstant(market, 90_000, by: Market.carol))
  }
}
