// ZK-3: what each side accepts from the other.

import BlockSimulator
import BookWallet
import Books
import Clearing
import Client
import Platform
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct OfferTests {
  @Test func `ZK-3 A client refuses an offer that lies, even under the member's signature`() throws {
    let desk = try Desk(clients: 2)
    try desk.trade(desk.buying(1_000))
    let honest = try desk.offer(desk.buying(500))
    let place = try #require(honest.series.firstIndex(of: desk.call))
    let lies: [(String, (inout Offer) -> Void)] = [
      ("trading cash of -450.000001 USD", { $0.position.cash -= 1 }),
      ("has positions", { $0.position.long[place] -= 1 }),
      ("has positions", { $0.position.short[1 - place] += 1 }),
      // The same net position, with the charges of both sides.
      ("has positions", { ($0.position.long[place], $0.position.short[place]) = (1_501, 1) }),
      ("has trading cash", { $0.trade.legs[0].price -= 1_000 }),
      ("has trading cash", { $0.previous = 0 }),
      ("has withdrawals", { $0.withdrawn = 1 }),
      ("has withdrawals", { $0.trade.withdrawal = 1 }),
      ("out of range", { ($0.trade.withdrawal, $0.withdrawn) = (-1, -1) }),
      ("multiple of 0.001", { $0.trade.legs[0].price += 1 }),
      ("multiple of 0.001", { $0.trade.legs[0].price = .min }),
      ("larger than a seat", { $0.trade.legs[0].quantity = .max }),
      ("names a series twice", { $0.trade.legs += $0.trade.legs }),
      ("not a series", { $0.trade.legs[0].instrument = desk.network.market.put }),
      ("not for term 0", { $0.term = 1 }),
      ("not for term 0", { $0.series.reverse() }),
      ("cannot follow", { $0.sequence = 1 }),
      ("cannot follow", { $0.sequence = 1 << 40 }),
      ("does not hold", { ($0.previous, $0.sequence) = (5, 6) }),
      ("expired", { $0.deadline = desk.network.clock.now - 1 }),
      ("more than 7 days", { $0.deadline = .max }),
      ("another network or book", { $0.chain = .zero }),
      ("another network or book", { $0.book = 1 }),
      ("another key", { $0.seat = 1 }),
      ("no seat 9", { $0.seat = 9 }),
    ]
    for (reason, change) in lies {
      var offer = honest
      change(&offer)
      offer = try offer.signed(as: .member, by: desk.memberKey)
      let message = failure { try desk.client.sign(offer, key: desk.keys[0], state: desk.state(), replacing: true) }
      #expect(message.contains(reason), "\(message)")
    }
    #expect(try desk.check().uncommitted.map(\.sequence) == [1])
    #expect(try desk.sign(honest).position.net[place] == 1_500)
  }

  @Test func `ZK-3 Each side needs the other's signature of exactly that state`() throws {
    let desk = try Desk()
    let offer = try desk.offer(desk.buying(1_000))
    var reblinded = offer
    reblinded.seed = .zero
    var swapped = try offer.signed(as: .client, by: desk.memberKey)
    swapped.memberSignature = swapped.clientSignature
    for forged in [reblinded, swapped, try offer.signed(as: .member, by: desk.keys[1])] {
      #expect(failure { try desk.sign(forged) }.contains("signature of the book's member"))
    }
    for forged in [offer, try offer.signed(as: .client, by: desk.keys[1])] {
      #expect(failure { try desk.member.record(forged, state: desk.state()) }.contains("signature of seat 0's client"))
    }
    let signed = try desk.sign(offer)
    #expect(try desk.member.record(signed, state: desk.state()).isNew)
    #expect(try !desk.member.record(signed, state: desk.state()).isNew)
  }

  @Test func `ZK-3 A client cannot record a trade or a balance of its own making`() throws {
    let desk = try Desk()
    var cheaper = try desk.offer(desk.buying(1_000))
    (cheaper.trade.legs[0].price, cheaper.position.cash) = (0, 0)
    var unoffered = cheaper
    unoffered.memberSignature = nil
    var richer = try desk.client.requestWithdrawal(dollars(1), key: desk.keys[0], state: desk.state())
    richer.position.cash += 1
    var overdrawn = richer
    (overdrawn.position.cash, overdrawn.trade.withdrawal, overdrawn.withdrawn) = (0, dollars(50_001), dollars(50_001))
    let cases = [
      (cheaper, "not an open offer"), (unoffered, "not an open offer"), (richer, "has trading cash"),
      (overdrawn, "1 USD short of margin"),
    ]
    for (offer, reason) in cases {
      let message = failure { try desk.member.record(offer.signed(as: .client, by: desk.keys[0]), state: desk.state()) }
      #expect(message.contains(reason), "\(message)")
    }
  }

  @Test func `ZK-3 Two states with one sequence number and position share no commitment`() throws {
    let desk = try Desk()
    let offer = try desk.offer(PrivateTrade(withdrawal: 1))
    let request = try desk.client.requestWithdrawal(1, key: desk.keys[0], state: desk.state())
    #expect(offer.sequence == request.sequence && offer.position == request.position)
    let points = [offer, request].map { $0.state().commitments }.flatMap { [$0.cash] + $0.long + $0.short }
    #expect(Set(points).count == 10)
  }

  @Test func aSignedTradeIsCancelledOnlyIfBothSidesSaySo() throws {
    let desk = try Desk()
    let (first, second) = (try desk.offer(desk.buying(1_000)), try desk.offer(desk.buying(2_000)))
    try desk.member.record(desk.sign(first), state: desk.state())
    #expect(failure { try desk.sign(second) }.contains("cancels 1"))
    let replacement = try desk.sign(second, replacing: true)
    #expect(failure { try desk.member.record(replacement, state: desk.state()) }.contains("not an open offer"))

    let agreed = try desk.sign(desk.offer(desk.buying(3_000), after: 0), replacing: true)
    try desk.member.record(agreed, state: desk.state())
    #expect(try desk.trade(desk.buying(1)).position.net.max() == 3_001)
  }

  @Test func aRepeatedRequestDoesNotWithdrawTwice() throws {
    let desk = try Desk()
    func request(_ amount: Amount?) throws -> Offer {
      try desk.client.requestWithdrawal(amount, key: desk.keys[0], state: desk.state())
    }
    let first = try request(dollars(100))
    #expect(try request(dollars(100)) == first)
    let all = try request(nil)
    #expect(all.withdrawn == dollars(50_000) && all.sequence == first.sequence)
    #expect(failure { try request(dollars(50_000) + 1) }.contains("holds only 50000 USD"))

    // The member has the first request, so the next offer builds on that one.
    try desk.member.record(first, state: desk.state())
    #expect(failure { try desk.member.record(all, state: desk.state()) }.contains("builds on state 0"))
    let offer = try desk.offer(desk.buying(1_000))
    #expect(failure { try desk.sign(offer) }.contains("--replace"))
    #expect(try desk.sign(offer, replacing: true).withdrawn == dollars(100))
    #expect(failure { try request(nil) }.contains("open positions"))
  }
}
