// A key's delegators are found through an index, which must follow the table through every change and rollback.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct DelegatorIndexTests {
  private let bot: PublicKey = key(77)
  private let alice: AccountID = AccountID(Market.alice)
  private let market: Market = Market()

  private func grant(until: Height = 1_000) -> Action { .delegate(Delegation(key: bot, scope: .trade, until: until)) }
  private var delegators: [AccountID] { market.house.market.delegators(of: AccountID(bot)).valid }

  @Test func aDelegatorIsFoundUntilItRevokesTheKey() {
    #expect(delegators.isEmpty)
    market.act(Market.alice, grant())
    market.act(Market.bob, grant())
    #expect(delegators == [alice, AccountID(Market.bob)].sorted())
    market.act(Market.bob, .revoke(bot))
    #expect(delegators == [alice])
    market.house.rebuildIndices()
    #expect(delegators == [alice])
  }

  @Test func aDelegationThatHasRunOutIsToldApart() {
    market.act(Market.alice, grant(until: market.house.height + 2))
    for _ in 0..<3 { market.act(Market.bob, .cancel(.all)) }
    let found = market.house.market.delegators(of: AccountID(bot))
    #expect(found.valid.isEmpty && found.ended == [alice])
  }

  @Test func aRejectedTransactionChangesNothing() {
    market.submit(market.transaction(Market.alice, [grant(), .cancel(.order(999))], mode: .allOrNothing))
    #expect(market.house.market.delegators(of: AccountID(bot)) == ([], []))
    market.act(Market.alice, grant())
    market.submit(market.transaction(Market.alice, [.revoke(bot), .cancel(.order(999))], mode: .allOrNothing))
    #expect(delegators == [alice])
  }

  @Test func aBlockThatIsRolledBackChangesNothing() {
    market.act(Market.alice, grant())
    market.block([market.input(market.transaction(Market.alice, [.revoke(bot)]))], release: false)
    #expect(delegators.isEmpty)
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(delegators == [alice])
  }
}
