import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Sodium
import Testing
import Threshold
import Wire

@testable import LinksFixtures

@Suite struct PositionTests {
  private func parcel(_ pair: LinkedPair, _ number: UInt64 = 0) throws -> AccountID {
    try #require(pair.a.links.packet(number, of: pair.id)?.parcel)
  }

  private func holdings(_ account: AccountID, on network: SimulatedNetwork) -> [MovedPosition] {
    (network.account(account)?.positions ?? []).map { lots($0.quantity, $0.instrument) }
      .sorted { $0.instrument < $1.instrument }
  }

  @Test(arguments: [true, false])
  func `LINK-8: a parcel expires in transit, and the sponsor bears differing settlement prices`(isAccepted: Bool) throws
  {
    let pair = LinkedPair(terms: LinkTerms(outbound: dollars(900_000), inbound: dollars(900_000)))
    let future = [lots(10_000, pair.a.market.nearFuture)]
    pair.acquire(future)
    let before = pair.a.cash(pair.alice.account)
    if isAccepted { pair.accept(future) }
    #expect(pair.send(dollars(260_000), future) == nil)
    let parcel = try parcel(pair)
    pair.relay(from: pair.a, to: pair.b)
    (pair.a.indexPrices[0], pair.b.indexPrices[0]) = (dollars(100_030), dollars(100_010))
    pair.skip(Duration64.hour)
    for _ in 0..<200 where holdings(parcel, on: pair.a) + holdings(pair.bob.account, on: pair.b) != [] {
      pair.skip(Duration64.minute)
    }
    pair.relay(from: pair.b, to: pair.a)
    #expect(pair.a.links.parcels.isEmpty)
    let sponsorGain = pair.a.cash(pair.desk) + pair.b.cash(pair.desk) - 2 * LinkedPair.capital
    #expect(sponsorGain == (isAccepted ? dollars(200) : 0))
    #expect(pair.b.gain(pair.bob) == (isAccepted ? dollars(260_100) : 0))
    #expect(pair.a.cash(pair.alice.account) - before + LinkedPair.cent == dollars(isAccepted ? -260_000 : 300))
    pair.expectSound()
  }
}
