// ZK-1, ZK-2 and ZK-4 on the real engine: books, seats and the member's share.

import BlockSimulator
import Books
import Clearing
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct SeatTests {
  private let book = TestBook()
  private var network: SimulatedNetwork { book.network }
  private var market: SimulatedMarket { network.market }

  private func create(
    _ number: BookID = 1, member: AccountID? = nil, series: [InstrumentID]? = nil, terms: BookTerms = .brief,
    by signer: Signer? = nil
  ) -> RejectionCode? {
    book.send(
      .create(number, member: member ?? book.member.account, series: series ?? [market.call], terms: terms),
      by: signer ?? network.authority)
  }

  @Test func `ZK-1 Only the listing authority creates a book, with sound terms and one expiry`() throws {
    let unlisted = try #require(InstrumentID(underlying: 0, kind: .put, expiry: market.put.expiry, strike: dollars(7)))
    #expect(create(by: book.member) == .notAuthorized)
    #expect(create(0) == .alreadyExists)
    #expect(create(192) == .badTerms)
    #expect(create(terms: BookTerms(spacing: 0)) == .badTerms)
    #expect(create(terms: BookTerms(reserve: -1)) == .badTerms)
    for series in [[], [market.call, market.call], [market.higherCall, market.call], [market.nearCall, market.call]] {
      #expect(create(series: series) == .badTerms)
    }
    #expect(create(series: [unlisted]) == .unknownInstrument)
    #expect(create(member: SimulatedNetwork.signer("nobody").account) == .unknownAccount)
    #expect(create(member: book.record.pool) == .unknownAccount)
    #expect(network.books.numbers == [0])
    #expect(book.send(.fund(1, amount: 1)) == .unknownBook)
    #expect(create(191) == nil)
    #expect(network.lastBlock.bookEvents == [PrivateBookEvent(.created, book: 191, account: book.member.account)])
    #expect(network.violations() == [])
  }

  @Test func `ZK-1 At most 32 books are open`() {
    for number in 1..<32 { #expect(create(BookID(number)) == nil) }
    #expect(create(32) == .limitReached)
  }

  @Test func `ZK-1 No route moves a foreign series into the pool`() {
    let foreign = PoolTransfer(positions: [MovedPosition(instrument: market.put, quantity: 10)], cash: 0)
    #expect(book.send(.hedge(0, foreign)) == .foreignSeries)
    #expect(book.open(0, with: foreign) == .foreignSeries)
    #expect(book.commit(transfer: foreign) == .foreignSeries)
    #expect(network.trade(market.put, lots: 10, buyer: book.member, seller: network.traders[5]) == nil)
    let direct = PositionTransfer(account: book.record.pool, positions: foreign.positions, cash: 0)
    #expect(network.send(.transferPositions(direct), by: book.member) == .unknownAccount)
    #expect(book.pool.portfolio.positions == [])
  }

  @Test func `ZK-2 The member admits each client once, and seat numbers are not reused`() {
    let carol = network.traders[3]
    #expect(book.send(.admit(0, client: carol.publicKey), by: carol) == .notAuthorized)
    #expect(book.send(.admit(0, client: book.clients[0].publicKey)) == .alreadyExists)
    #expect(book.send(.admit(0, client: SimulatedNetwork.signer("nobody").publicKey)) == .unknownAccount)
    #expect(book.open(1) == nil)
    #expect(book.commit() == nil)
    book.admit(book.clients[1], deposit: 0)
    #expect(book.record.seats == [0, 2])
    #expect(book.seat(2) == SeatRecord(number: 2, client: book.clients[1].publicKey, series: 2))
    #expect(network.violations() == [])
  }

  @Test func `ZK-2 ZK-8 A book has 320 seats, whose batch waits four seconds whatever the terms say`() {
    let crowd = SimulatedNetwork("crowd", clock: VirtualClock(), traders: BookLimits.seats + 1)
    let full = TestBook(on: crowd, seats: 0)
    let admissions = crowd.traders.map {
      crowd.submit(BookAction.admit(0, client: $0.publicKey).request, by: full.member)
    }
    let block = crowd.makeBlock()
    #expect(admissions.compactMap(block.rejection(of:)) == [.limitReached])
    #expect(full.takeSheet() == nil)
    crowd.restart()
    #expect(full.sheet?.deposits.count == 320)
    #expect(full.send(.submit(0, BatchPart(sheet: 1, index: 0, count: 1, bytes: [0]))) == nil)
    #expect(crowd.books.pending.map { $0.due - $0.admitted } == [4 * Duration64.second])
  }

  @Test func `ZK-2 Only its client deposits in a seat, out of free cash, until it is opened`() {
    let alice = book.clients[0]
    #expect(book.send(.deposit(0, seat: 0, amount: 1), by: book.clients[1]) == .notAuthorized)
    #expect(book.send(.deposit(0, seat: 2, amount: 1), by: alice) == .unknownSeat)
    for amount in [0, -1, .max, .min, dollars(950_000) + 1] {
      #expect(book.send(.deposit(0, seat: 0, amount: amount), by: alice) == .badAmount)
    }
    #expect(book.send(.deposit(0, seat: 0, amount: dollars(950_000)), by: alice) == nil)
    #expect(book.seat(0)?.deposited == dollars(1_000_000))
    #expect(book.pool.cash == dollars(1_250_000))
    #expect(book.share.cash == Int128(dollars(200_000)))
    #expect(book.open(1) == nil)
    #expect(book.send(.deposit(0, seat: 1, amount: 1), by: book.clients[1]) == .unknownSeat)
    #expect(network.violations() == [])
  }

  @Test func `ZK-4 The share holds what the pool does not hedge`() {
    book.trade(0, market.call, lots: 3_000)
    book.trade(1, market.call, lots: -1_000)
    #expect(book.commit() == nil)
    let marks = book.record.series.map { book.risk(of: $0).mark }
    let (call, equity) = (sure(book.record.series.firstIndex(of: market.call)), book.share.equity(at: marks))
    #expect(book.share.lots[call] == -2_000)
    #expect(book.hedge(market.call, lots: 2_000) == nil)
    #expect(book.share.lots == [0, 0])
    #expect(book.share.equity(at: marks) == equity)
    #expect(network.lots(book.member.account, market.call) == -2_000)
    #expect(network.violations() == [])
  }

  @Test func `ZK-4 The member cannot use its clients' money as margin, or withdraw outside a batch`() {
    let thin = TestBook(on: network, number: 1, deposit: dollars(400_000), capital: dollars(10_000))
    #expect(thin.hedge(market.future, lots: 5_000) == .shareUncovered)
    #expect(thin.pool.portfolio.positions == [])
    #expect(thin.hedge(market.future, lots: 5_000, cash: dollars(150_000)) == nil)
    #expect(thin.send(.hedge(1, PoolTransfer(positions: [], cash: -1))) == .badTerms)
    #expect(thin.open(0, with: PoolTransfer(positions: [], cash: -1)) == .badTerms)
    #expect(thin.send(.fund(1, amount: -1)) == .badAmount)
    for lots: Quantity in [0, .min, .max] { #expect(thin.hedge(market.future, lots: lots) == .badTerms) }
    #expect(network.violations() == [])
  }

  @Test func `ZK-4 Only the member acts for a book`() {
    let part = BatchPart(sheet: 1, index: 0, count: 1, bytes: [0])
    let actions: [BookAction] = [
      .fund(0, amount: 1), .hedge(0, .none), .sheet(0, nextSeries: []), .submit(0, part),
      .open(0, seat: 0, book.opening(0), .none),
    ]
    for action in actions { #expect(book.send(action, by: book.clients[0]) == .notAuthorized) }
  }
}
