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

@Suite struct WorkTests {
  private static let orders: Int = 2_000

  /// Makes the account's margin costly to add up.
  private func restOrders(for signer: Signer, on network: SimulatedNetwork) {
    let bid = PlaceOrder(instrument: network.market.future, side: .buy, quantity: 1, price: dollars(99_000))
    for _ in 0..<Self.orders / 500 { network.submit(Array(repeating: .place(bid), count: 500), by: signer) }
    network.makeBlock()
    #expect(network.house.trading.tables.orders.count == Self.orders)
  }

  /// Why each of so many copies of the action in one block was refused.
  private func flood(_ action: LinkAction, times: Int, by signer: Signer, on network: SimulatedNetwork)
    -> [RejectionCode?]
  {
    let sent = (0..<times).map { _ in network.submit(action.request, by: signer) }
    return sent.map(network.makeBlock().rejection(of:))
  }

  @Test func `WORK-1: transfers that fail at the recipient use up the relayer's budget, and no packet is lost`() throws
  {
    let pair = LinkedPair()
    restOrders(for: pair.bob, on: pair.b)
    let call = [lots(1, pair.a.market.call)]
    pair.accept(call)
    // The link account cannot pay for any of them.
    #expect(
      pair.b.send(.transfer(to: pair.sponsor.account, amount: LinkedPair.capital), by: pair.sponsor, account: pair.desk)
        == nil)
    pair.acquire([lots(60, pair.a.market.call)])
    #expect(
      flood(.send(pair.transfer(dollars(50), call)), times: 60, by: pair.alice, on: pair.a).allSatisfy { $0 == nil })
    #expect(pair.deliver(pair.a.certified((0..<60).map { .packet($0, of: pair.id) }), to: pair.b) == nil)
    let answered = try pair.link(on: pair.b).received
    #expect((1...UInt64(Limits.maxTakenBack / Self.orders)).contains(answered))
    pair.relayAll()
    #expect(try pair.link(on: pair.a).returned == 60 && pair.a.lots(pair.alice.account, pair.a.market.call) == 60)
    pair.expectSound()
  }
}
