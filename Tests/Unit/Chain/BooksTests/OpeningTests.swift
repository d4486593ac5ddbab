// ZK-10 and ZK-11 on the real engine: margin calls, opened seats and the ways out of a book.

import BlockSimulator
import Books
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Sodium
import Testing
import Wire
import ZeroKnowledge

@Suite struct OpeningTests {
  private let book = TestBook()
  private var network: SimulatedNetwork { book.network }
  private var market: SimulatedMarket { network.market }
  private var marks: [Amount] { book.record.series.map { book.risk(of: $0).mark } }

  @Test func `ZK-10 A seat below its margin blocks every batch until its client deposits`() {
    book.trade(0, market.future, lots: 2_500)
    #expect(book.commit() == nil)
    book.moveIndex(to: dollars(92_000))
    book.trade(1, market.call, lots: 10)
    #expect(book.commit() == .badRangeProof)
    #expect(book.send(.deposit(0, seat: 0, amount: dollars(30_000)), by: book.clients[0]) == nil)
    #expect(book.commit() == nil)
  }

  @Test func `ZK-10 An opened seat's lots fall to the share, and the next commit pays its equity`() {
    book.trade(0, market.future, lots: 2_000)
    #expect(book.commit() == nil)
    #expect(book.hedge(market.future, lots: 2_000) == nil)
    book.moveIndex(to: dollars(95_000))
    let equity = book.share.equity(at: marks)
    #expect(book.open(0) == nil)
    #expect(book.seat(0)?.owed == Int128(dollars(40_000)))
    #expect(book.share.equity(at: marks) == equity)
    #expect(book.share.lots.sorted() == [0, 2_000])
    #expect(book.open(0) == .unknownSeat)
    network.restart()
    #expect(network.violations() == [])
    #expect(book.commit() == nil)
    #expect(network.cash(book.clients[0].account) == dollars(990_000))
    #expect(book.seat(0) == nil && book.record.unpaid == 0 && book.record.seats == [1])
    #expect(network.violations() == [])
  }

  @Test func `ZK-10 A deficit falls to the share`() {
    book.trade(0, market.future, lots: 2_500)
    #expect(book.commit() == nil)
    book.moveIndex(to: dollars(78_000))
    let equity = book.share.equity(at: marks)
    #expect(book.open(0) == nil)
    #expect(network.lastBlock.bookEvents.map(\.amount) == [-dollars(5_000)])
    #expect(book.seat(0) == nil)
    #expect(book.share.equity(at: marks) == equity - Int128(dollars(5_000)))
    #expect(book.commit() == nil)
  }

  @Test func `ZK-10 Opening one of two offsetting seats needs cover for its risk`() {
    let thin = TestBook(on: network, number: 1, deposit: dollars(200_000), capital: dollars(10_000))
    thin.trade(0, market.future, lots: 8_000)
    thin.trade(1, market.future, lots: -8_000)
    #expect(thin.commit() == nil)
    let (record, cash) = (thin.record, network.cash(thin.member.account))
    #expect(thin.open(0) == .shareUncovered)
    #expect(thin.record == record && network.cash(thin.member.account) == cash)
    #expect(thin.open(0, with: PoolTransfer(positions: [], cash: dollars(200_000))) == nil)
    #expect(network.violations() == [])
  }

  @Test func `ZK-10 A wrong opening changes nothing but costs its fee, and a book checks eight in a block`() {
    book.trade(0, market.call, lots: 1_000)
    #expect(book.commit() == nil)
    #expect(book.takeSheet() == nil)
    var poorer = book.opening(0)
    poorer.position.cash -= 1
    let (record, seat, sheet) = (book.record, book.seat(0), book.sheet)
    let (cash, pool) = (network.cash(book.member.account), book.pool.cash)
    let attempts = (0..<9).map {
      let action = BookAction.open(0, seat: 0, $0 == 0 ? book.opening(1) : poorer, PoolTransfer(positions: [], cash: 5))
      return network.submit(action.request, by: book.member)
    }
    let block = network.makeBlock()
    #expect(attempts.map(block.rejection(of:)) == Array(repeating: .badOpening, count: 8) + [.limitReached])
    #expect(book.record == record && book.seat(0) == seat && book.sheet == sheet && block.bookEvents == [])
    #expect(network.cash(book.member.account) == cash - 8 * BookLimits.fee && book.pool.cash == pool)
    poorer.position = .flat(series: 3)
    #expect(book.send(.open(0, seat: 0, poorer, .none)) == .badOpening)
    #expect(book.open(0) == nil)
    #expect(network.violations() == [])
  }

  @Test func `ZK-10 Each book has its own eight openings in a block`() {
    let books = [book, TestBook(on: network, number: 1), TestBook(on: network, number: 2)]
    var wrong = book.opening(0)
    wrong.position.cash += 1
    func open(_ number: BookID, _ opening: PublishedOpening) -> Digest {
      network.submit(BookAction.open(number, seat: 0, opening, .none).request, by: book.member)
    }
    // Books 0 and 1 take turns, so a shared count would stop both after four.
    let failures = (0..<16).map { open($0 % 2, wrong) }
    let honest = books.map { open($0.number, $0.opening(0)) }
    let block = network.makeBlock()
    #expect(failures.map(block.rejection(of:)) == Array(repeating: .badOpening, count: 16))
    #expect(honest.map(block.rejection(of:)) == [.limitReached, .limitReached, nil])
    #expect(books.map { $0.seat(0)?.isActive } == [true, true, false])
    #expect([books[0].open(0), books[1].open(0)] == [nil, nil])
    #expect(network.violations() == [])
  }

  @Test func `ZK-10 A member pays for opening a seat of its own`() {
    book.admit(book.member, deposit: 0)
    let cash = network.cash(book.member.account)
    #expect(book.open(2) == nil)
    #expect(network.cash(book.member.account) == cash - BookLimits.fee)
  }

  @Test func `ZK-10 An opening needs fresh prices, and voids the sheet and the pending batch`() {
    network.publishesPrices = false
    network.advance(by: 4 * Duration64.second)
    #expect(book.open(0) == .stalePrice)
    network.publishesPrices = true
    book.sign(1, withdrawing: dollars(1))
    network.advance(by: 2 * Duration64.second)
    #expect(book.takeSheet() ?? book.submit(book.batch()) == nil)
    #expect(book.open(0) == nil)
    #expect(book.sheet == nil)
    #expect(network.lastBlock.bookEvents.map(\.reason) == [.batchVoided, nil])
    #expect(book.decide() == .batchVoided)
    #expect(book.seat(1)?.withdrawn == 0)
  }

  @Test func `ZK-11 A client finds the commitments of its openings under the state root`() throws {
    book.trade(1, market.call, lots: -300)
    #expect(book.commit() == nil)
    let records = network.certified([.seat(1, of: 0)])
    _ = try records.verify(chain: network.chain, groupKey: network.groupKey)
    let seat = try WireReader.decode(
      SeatRecord.self, from: try #require(records.entries.last { $0.name == .seat(1, of: 0) }?.value))
    #expect(seat.commitments == book.openings[1]?.commitments())
  }

  @Test func `ZK-11 A client leaves by a flat state that withdraws everything`() {
    book.trade(0, market.call, lots: 1_000, price: 5_000_000)
    book.trade(0, market.call, lots: -1_000, price: 6_000_000)
    book.sign(0, withdrawing: dollars(51_000))
    #expect(book.commit() == nil)
    #expect(network.cash(book.clients[0].account) == dollars(1_001_000))
    #expect(book.open(0) == nil)
    #expect(book.seat(0) == nil && book.record.cash == 0)
    #expect(book.share.cash == Int128(dollars(199_000)))
  }

  @Test func `ZK-11 A notice stands until its seat is opened and paid`() {
    #expect(book.send(.notice(0, seat: 0)) == .notAuthorized)
    #expect(book.send(.notice(0, seat: 1), by: book.clients[1]) == nil)
    #expect(book.send(.notice(0, seat: 1), by: book.clients[1]) == .alreadyExists)
    #expect(book.send(.notice(0, seat: 0), by: book.clients[0]) == nil)
    let (first, second) = (book.seat(1)?.notice, book.seat(0)?.notice)
    #expect(first != nil && first != second)
    #expect(book.commit() == nil)
    #expect(book.open(1) == nil)
    #expect(book.record.oldestNotice == first)
    #expect(book.commit() == nil)
    #expect(book.record.oldestNotice == second)
    #expect(book.open(0) ?? book.commit() == nil)
    #expect(book.record.oldestNotice == nil)
    #expect(book.clients.map { network.cash($0.account) } == [dollars(1_000_000), dollars(1_000_000)])
    #expect(network.violations() == [])
  }

  @Test func `A node does not vote for a book whose totals contradict its seats`() {
    var record = book.record
    record.netDeposits += 1
    network.overwrite([RecordChange(table: BookRecord.table, key: PrivateBookKey(0).wireBytes, value: record.wireBytes)]
    )
    #expect(network.violations().contains { $0.contains("private book 0 has net deposits") })
  }
}
