// The whole life of a perpetual on the real engine, block by block, with each account's funding counted the plain way.

import Clearing
import Governance
import History
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

/// Seeded trades while the total moves both ways, both kinds of transfer, a default with a tear-up, the ending, and a new listing.
struct PerpetualStory: RiskSuite {
  struct Step {
    /// Its time is stretched, so that six rounds make an hour.
    let block: HistoryBlock
    let changes: [RecordChange]
    let house: ClearingHouse
    let views: [AccountID: AccountView]
    /// What each account received in this block: its lots before the block, times each change of the total.
    let funding: [AccountID: Amount]
  }

  static let subAccount = AccountID(subAccount: 1, of: AccountID(Market.bob))
  static let accounts = [Market.alice, Market.bob, Market.carol, key(9)].map { AccountID($0) } + [subAccount]

  private(set) var genesisChanges: [RecordChange] = []
  private(set) var steps: [Step] = []

  var genesis: MarketGenesis { steps[0].house.genesis }

  init(seed: UInt64) {
    let venue = perpetualMarket(funds: [20_000, 1_000_000, 1_000_000]) { $0.liquidation.insurance = usd(5_000) }
    var recorded = [Self.step(of: venue.market, after: nil)]
    venue.market.afterBlock = { recorded.append(Self.step(of: $0, after: recorded.last)) }
    trade(on: venue, seed: seed)
    transfer(on: venue)
    defaultAndEnd(on: venue)
    listAgain(on: venue)
    genesisChanges = venue.market.genesisChanges
    steps = recorded
  }

  /// What an account received in these steps.
  func funding(of account: AccountID, in range: Range<Int>) -> Amount {
    steps[range].reduce(0) { $0 + $1.funding[account, default: 0] }
  }

  /// The first step that has such an event.
  func firstStep(with isWanted: (EventKind) -> Bool) throws -> Int {
    let found = steps.firstIndex { $0.block.events.map(\.kind).contains(where: isWanted) }
    return try #require(found)
  }

  private func trade(on venue: RiskMarket, seed: UInt64) {
    var random = SeededRandom(seed: seed)
    venue.charge(200)
    venue.trade(bob, 2_000, perpetual, with: carol)
    for dollars: Int64 in [500, -300, 45] {
      venue.charge(dollars)
      for _ in 0..<3 {
        let lots = Int64(1 + random.below(100)) * (random.below(2) == 0 ? 1 : -1)
        let price = usd(99_900) + Int64(random.below(200_000)) * 1_000
        #expect(venue.negotiate(bob, lots, with: carol, at: price) == nil)
        venue.price(100_000)
      }
    }
  }

  /// The last block has no funding event but the one that repeats the total.
  private func transfer(on venue: RiskMarket) {
    venue.price(100_400)
    #expect(venue.transfer(300, from: bob, to: carol) == nil)
    let positions = [MovedPosition(instrument: perpetual, quantity: 400)]
    let own = PositionTransfer(account: Self.subAccount, positions: positions, cash: usd(100_000))
    #expect(venue.act(bob, .openSubAccount(1), .transferPositions(own)) == nil)
  }

  private func defaultAndEnd(on venue: RiskMarket) {
    venue.price(100_000)
    venue.trade(alice, 1_000, perpetual, with: carol)
    venue.charge(100)
    venue.price(60_000, rounds: 2)
    #expect(venue.held(alice, perpetual) < 1_000)
    venue.allowPerpetual(false)
    venue.price(60_000, rounds: 63)
    #expect(venue.funding == nil)
  }

  private func listAgain(on venue: RiskMarket) {
    venue.allowPerpetual(true)
    venue.price(100_000, rounds: 60)
    #expect(venue.act(Market.authority, .list([Listing(instrument: perpetual, tick: 1_000, lot: 1)])) == nil)
    venue.price(100_000)
    venue.trade(bob, -700, perpetual, with: carol)
    venue.charge(50)
    venue.price(100_100)
  }

  private static func step(of market: Market, after last: Step?) -> Step {
    var views: [AccountID: AccountView] = [:]
    var funding: [AccountID: Amount] = [:]
    for account in accounts {
      views[account] = market.house.account(account)
      let lots = last?.views[account]?.positions.first?.quantity ?? 0
      for case .funding(let event) in market.result.events.map(\.kind) {
        funding[account, default: 0] -= lots * event.change
      }
    }
    let block = HistoryBlock(
      height: market.height, time: start + (market.time - start) * 600, transactions: [:],
      outcomes: market.result.outcomes, events: market.result.events)
    return Step(block: block, changes: market.result.changes, house: market.house, views: views, funding: funding)
  }
}
