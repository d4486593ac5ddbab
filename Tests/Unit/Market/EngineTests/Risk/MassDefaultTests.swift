// A default whose cures take many blocks: what each of them reads, and that the indices which spare it the rest change nothing.

import Clearing
import LargeHouses
import Ledger
import Primitives
import Testing

struct MassDefaultTests {
  /// The entries that each block reads, from the one after the gap to the last cure.
  private func entriesRead(accounts: Int) -> [Int] {
    let market = MassDefault.house(accounts: accounts)
    market.house.workLimits = WorkLimits(cureWork: 200)
    market.round()
    #expect(market.house.defaults.liquidations.count > accounts / 4)
    var counts: [Int] = []
    while market.house.hasDeferredWork {
      market.block()
      counts.append(market.house.defaults.entriesRead)
    }
    #expect(market.house.defaults.liquidations.count == 0 && market.house.defaults.bystanderRecords == 0)
    return counts
  }

  /// A block has work for twenty cures here, however many wait.
  @Test func `STOP-15: a block of a mass default reads in proportion to its turns`() throws {
    let (few, many) = (entriesRead(accounts: 120), entriesRead(accounts: 1_200))
    #expect(few.count >= 2 && many.count >= 25)
    #expect(try #require(many.max()) <= #require(few.max()))
  }

  @Test(arguments: [(1, 4), (2, 5), (3, 6), (4, newestProtocolVersion)] as [(UInt64, ProtocolVersion)])
  func `STOP-6, STOP-8: queues that are kept between blocks give the turns of a full listing`(
    seed: UInt64, version: ProtocolVersion
  ) {
    #expect(MassDefault.fault(seed: seed, version: version) == nil)
  }
}
