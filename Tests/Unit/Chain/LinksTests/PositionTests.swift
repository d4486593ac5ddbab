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
  private func spread(on network: SimulatedNetwork) -> [MovedPosition] {
    [lots(1_000, network.market.call), lots(-1_000, network.market.higherCall)]
  }

  private func parcel(_ pair: LinkedPair, _ number: UInt64 = 0) throws -> AccountID {
    try #require(pair.a.links.packet(number, of: pair.id)?.parcel)
  }

  private func holdings(_ account: AccountID, on network: SimulatedNetwork) -> [MovedPosition] {
    (network.account(account)?.positions ?? []).map { lots($0.quantity, $0.instrument) }
      .sorted { $0.instrument < $1.instrument }
  }

  @Test func `LINK-6 to LINK-8: a spread arrives exactly, by the underlying's name, and the sponsor is hedged`() throws
  {
    let pair = LinkedPair(symbolsOfB: ["ETH", "BTC"])
    let (here, there) = (spread(on: pair.a), spread(on: pair.b))
    pair.acquire(here)
    let before = pair.a.cash(pair.alice.account)
    #expect(pair.accept(there, netCashMin: dollars(10_000)) == nil)
    #expect(pair.send(dollars(10_000), here) == nil)
    #expect(holdings(try parcel(pair), on: pair.a) == here)
    pair.relayAll()
    #expect(try pair.refusal(0) == nil)
    #expect(holdings(pair.bob.account, on: pair.b) == there && pair.b.gain(pair.bob) == dollars(10_000))
    #expect(holdings(pair.alice.account, on: pair.a) == [])
    #expect(pair.a.cash(pair.alice.account) == before - dollars(10_000) - LinkedPair.cent)
    #expect(holdings(pair.desk, on: pair.a) == here)
    #expect(holdings(pair.desk, on: pair.b) == there.map { lots(-$0.quantity, $0.instrument) })
    #expect(pair.a.cash(pair.desk) + pair.b.cash(pair.desk) == 2 * LinkedPair.capital)
    #expect(pair.a.links.parcels.isEmpty && pair.b.links.acceptances(of: pair.bob.account, at: 0).isEmpty)
    pair.expectSound()
  }

  @Test func `LINK-6: a parcel needs its positions, 125 % of their margin, and time before expiry`() throws {
    let pair = LinkedPair()
    let (future, near) = ([lots(1_000, pair.a.market.future)], [lots(1, pair.a.market.nearFuture)])
    #expect(pair.send(dollars(50_000), future) == .badQuantity)
    pair.acquire(future + near)
    #expect(pair.send(dollars(50_000), future + future) == .badTerms)
    #expect(pair.send(dollars(50_000), future) { $0.lifetime = Duration64.minute + 1 } == .badTime)
    #expect(pair.send(dollars(50_000), future) == nil)
    let margin = try #require(pair.a.account(try parcel(pair))).margin.initial
    pair.relayAll()
    #expect(pair.send(margin * 124 / 100, future) == .insufficientMargin)
    #expect(pair.send(margin * 126 / 100, future) == nil)
    pair.relayAll()
    pair.skip(59 * Duration64.minute)
    #expect(pair.send(dollars(1_000), near) == .badTime)
    pair.expectSound()
  }

  @Test func `LINK-7: without the exact acceptance the parcel returns, and its account is reused`() throws {
    let pair = LinkedPair()
    let spread = spread(on: pair.a)
    pair.acquire(spread)
    let before = pair.a.cash(pair.alice.account)
    let attempts: [() -> Void] = [
      {}, { pair.accept([spread[0]]) }, { pair.accept(spread, netCashMin: dollars(10_000) + 1) },
      {
        pair.accept(spread)
        #expect(pair.accept([]) == nil)
      },
      {
        pair.accept(spread)
        pair.skip(Duration64.hour)
        // DOUBT-2
        pair.a.clock.advance(by: Duration64.minute, [pair.a, pair.b])
      },
    ]
    var parcels: Set<AccountID> = []
    for (number, prepare) in attempts.enumerated() {
      prepare()
      #expect(pair.send(dollars(10_000), spread) == nil)
      parcels.insert(try parcel(pair, UInt64(number)))
      pair.relayAll()
      #expect(try pair.refusal(UInt64(number)) == .notAccepted)
    }
    #expect(parcels.count == 1 && holdings(pair.alice.account, on: pair.a) == spread)
    #expect(pair.a.cash(pair.alice.account) == before - 5 * LinkedPair.cent)
    pair.expectSound()
  }

  @Test func `LINK-7: an acceptance is used once, and an account holds eight`() throws {
    let pair = LinkedPair()
    let half = [lots(500, pair.a.market.call)]
    pair.acquire(half + half)
    pair.accept(half)
    for _ in 0..<2 { #expect(pair.send(dollars(5_000), half) == nil) }
    pair.relayAll()
    #expect(try (0...1).map(pair.refusal) == [nil, .notAccepted])
    func accept(from sender: UInt64, _ positions: [MovedPosition], for span: Int64 = Duration64.hour) -> RejectionCode?
    {
      let terms = LinkAcceptance(
        link: pair.id, sender: AccountID(words: (sender, 0, 0, 0)), positions: positions, netCashMin: 0,
        until: pair.clock.now + span)
      return pair.b.run(.accept(terms), by: pair.bob)
    }
    #expect(accept(from: 1, half + half) == .badTerms)
    #expect(accept(from: 1, half, for: -1) == .badTime && accept(from: 1, half, for: 2 * Duration64.day) == .badTime)
    #expect(accept(from: 1, []) == .notAccepted)
    #expect((1...9).map { accept(from: $0, half) } == Array(repeating: nil, count: 8) + [.limitReached])
    #expect(accept(from: 1, half) == nil)
  }

  @Test func `LINK-7: a link account that lacks margin refuses, and nothing moves`() throws {
    let pair = LinkedPair()
    let future = [lots(1_000, pair.a.market.future)]
    pair.acquire(future)
    pair.accept(future)
    let drain = Action.transfer(to: pair.sponsor.account, amount: LinkedPair.capital - dollars(51_000))
    #expect(pair.b.send(drain, by: pair.sponsor, account: pair.desk) == nil)
    pair.send(dollars(50_000), future)
    pair.relayAll()
    #expect(try pair.refusal(0) == .insufficientMargin)
    #expect(holdings(pair.desk, on: pair.b) == [] && pair.b.gain(pair.bob) == 0)
    #expect(pair.b.links.acceptances(of: pair.bob.account, at: 0).count == 1)
    #expect(holdings(pair.alice.account, on: pair.a) == future)
    pair.expectSound()
  }

  @Test func `LINK-7: an answer settles without prices, and only the owner collects the parcel later`() throws {
    let pair = LinkedPair()
    let spread = spread(on: pair.a)
    pair.acquire(spread)
    pair.accept(spread)
    pair.send(dollars(10_000), spread)
    let parcel = try parcel(pair)
    #expect(pair.a.run(.collect(parcel: parcel), by: pair.alice) == .tooEarly)
    pair.relay(from: pair.a, to: pair.b)
    pair.a.publishesPrices = false
    pair.skip(Duration64.second)
    pair.relay(from: pair.b, to: pair.a)
    #expect(try pair.link(on: pair.a).unsettled == 0 && pair.a.links.parcel(parcel)?.owner == pair.desk)
    #expect(pair.a.run(.collect(parcel: parcel), by: pair.sponsor) == .stalePrice)
    pair.a.publishesPrices = true
    pair.skip(Duration64.second)
    #expect(pair.a.run(.collect(parcel: parcel), by: pair.alice) == .notAuthorized)
    #expect(pair.a.run(.collect(parcel: parcel), by: pair.sponsor) == nil)
    #expect(holdings(pair.sponsor.account, on: pair.a) == spread)
    #expect(pair.a.run(.collect(parcel: parcel), by: pair.sponsor) == .unknownAccount)
    pair.expectSound()
  }

  @Test(arguments: [true, false])
  func `LINK-8: a parcel that is liquidated in transit goes to the answer's winner`(isAccepted: Bool) throws {
    let pair = LinkedPair()
    let future = [lots(1_000, pair.a.market.future)]
    pair.acquire(future)
    if isAccepted { pair.accept(future) }
    #expect(pair.send(dollars(26_000), future) == nil)
    let parcel = try parcel(pair)
    pair.relay(from: pair.a, to: pair.b)
    let winner = isAccepted ? pair.desk : pair.alice.account
    let before = pair.a.cash(winner)
    // The fall leaves 3,000 USD, which is below the stop level.
    pair.a.indexPrices[0] = dollars(77_000)
    pair.a.advance(by: 6 * Duration64.second)
    let left = holdings(parcel, on: pair.a)
    #expect(left != future)

    pair.relay(from: pair.b, to: pair.a)
    #expect(holdings(winner, on: pair.a) == left && pair.a.links.parcels.isEmpty)
    #expect(pair.a.cash(winner) == before + dollars(3_000))
    #expect(holdings(pair.bob.account, on: pair.b) == (isAccepted ? future : []))
    pair.expectSound()
  }

  /// One future and 26,000 USD, which `b` has refused.
  private func refusedFuture(_ pair: LinkedPair) throws -> AccountID {
    let future = [lots(1_000, pair.a.market.future)]
    pair.acquire(future)
    #expect(pair.send(dollars(26_000), future) == nil)
    pair.relay(from: pair.a, to: pair.b)
    return try parcel(pair)
  }

  /// Above the stop level, below it, and in debt.
  @Test(arguments: [(82_000, 1_000...1_000), (77_000, 1...999), (70_000, 0...0)] as [(Int64, ClosedRange<Quantity>)])
  func `LINK-7: a parcel returns with what its liquidation has left so far`(price: Int64, left: ClosedRange<Quantity>)
    throws
  {
    let pair = LinkedPair()
    let parcel = try refusedFuture(pair)
    let before = pair.a.cash(pair.alice.account)
    pair.a.indexPrices[0] = dollars(price)
    pair.a.advance(by: 6 * Duration64.second)
    #expect(pair.a.house.defaults.liquidations.contains(AccountKey(parcel)) == (price == 82_000))
    pair.relay(from: pair.b, to: pair.a)
    #expect(left.contains(pair.a.lots(pair.alice.account, pair.a.market.future)) && pair.a.links.parcels.isEmpty)
    #expect(pair.a.cash(pair.alice.account) == before + dollars(max(0, price - 74_000)))
    pair.expectSound()
  }

  @Test func `GAP-3: beyond the allowance a parcel still returns, and a new one must cover the gap`() throws {
    let pair = LinkedPair()
    let future = [lots(1_000, pair.a.market.future)]
    _ = try refusedFuture(pair)
    let spare = pair.a.cash(pair.alice.account) - dollars(1_000)
    #expect(pair.a.send(.transfer(to: pair.bob.account, amount: spare), by: pair.alice) == nil)
    pair.a.setGapAllowance(0)
    pair.relay(from: pair.b, to: pair.a)
    #expect(holdings(pair.alice.account, on: pair.a) == future && pair.a.links.parcels.isEmpty)
    pair.a.fund(pair.alice.account, dollars(10_000))
    #expect(pair.send(dollars(26_000), future) == .insufficientMargin && pair.send(dollars(34_000), future) == nil)
    pair.expectSound()
  }

  @Test func `CHARGE-2: a parcel with an open gain waits for the end of its step`() throws {
    let pair = LinkedPair()
    let parcel = try refusedFuture(pair)
    let before = pair.a.cash(pair.alice.account)
    pair.a.indexPrices[0] = dollars(101_000)
    pair.a.publishesPrices = false
    pair.a.makeDividedRound([dollars(104_000), dollars(4_000)])
    pair.relay(from: pair.b, to: pair.a)
    pair.a.restart()
    #expect(pair.a.run(.collect(parcel: parcel), by: pair.alice) == .stalePrice)
    pair.a.publishesPrices = true
    pair.a.advance(by: 2 * Duration64.second)
    #expect(pair.a.run(.collect(parcel: parcel), by: pair.alice) == nil)
    #expect(pair.a.links.parcels.isEmpty && pair.a.cash(pair.alice.account) == before + dollars(27_000))
    pair.expectSound()
  }

  /// The first usable price after an outage ends the step, although the grace goes on.
  @Test func `CHARGE-2, STOP-10: a parcel returns with what it has gained in an outage`() throws {
    let pair = LinkedPair()
    _ = try refusedFuture(pair)
    let before = pair.a.cash(pair.alice.account)
    pair.a.indexPrices[0] = dollars(101_000)
    pair.skip(11 * Duration64.second)
    pair.relay(from: pair.b, to: pair.a)
    pair.a.restart()
    #expect(pair.a.links.parcels.isEmpty && pair.a.cash(pair.alice.account) == before + dollars(27_000))
    pair.expectSound()
  }

  @Test func `LINK-7: a parcel that is still in a margin call after its liquidation is emptied`() throws {
    let pair = LinkedPair()
    let future = [lots(1_000, pair.a.market.future)]
    pair.acquire(future)
    #expect(pair.send(dollars(26_000), future) == nil)
    let parcel = try parcel(pair)
    pair.relay(from: pair.a, to: pair.b)
    var price = dollars(84_000)
    repeat {
      pair.a.indexPrices[0] = price
      pair.a.advance(by: 2 * Duration64.second)
      price += dollars(500)
    } while pair.a.house.defaults.liquidations.contains(AccountKey(parcel)) && price < dollars(100_000)
    #expect(pair.a.house.market.portfolios.tables.accounts[AccountKey(parcel)]?.marginCall == true)

    pair.relay(from: pair.b, to: pair.a)
    #expect(holdings(pair.alice.account, on: pair.a) == future && pair.a.links.parcels.isEmpty)
    #expect(pair.a.house.market.portfolios.tables.accounts[AccountKey(parcel)]?.marginCall == false)
    pair.expectSound()
  }

  @Test func `LINK-6: cash paid into a spare parcel blocks nothing`() throws {
    let pair = LinkedPair()
    let spread = spread(on: pair.a)
    pair.acquire(spread)
    pair.send(dollars(10_000), spread)
    let parcel = try parcel(pair)
    pair.relayAll()
    #expect(pair.a.send(.transfer(to: parcel, amount: 7), by: pair.dealer) == nil)
    pair.accept(spread)
    #expect(pair.send(dollars(10_000), spread) == nil)
    pair.relayAll()
    #expect(pair.b.gain(pair.bob) == dollars(10_000))
    #expect(pair.a.cash(pair.desk) == LinkedPair.capital + dollars(10_000) + 7)
  }
}
