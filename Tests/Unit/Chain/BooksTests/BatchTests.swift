// ZK-3, ZK-5, ZK-6 and ZK-9 on the real engine: which batches are committed, and that the others change nothing.

import BlockSimulator
import Books
import Clearing
import Primitives
import Sodium
import Testing
import Wire
import ZeroKnowledge

@Suite struct BatchTests {
  private let book = TestBook()
  private var network: SimulatedNetwork { book.network }
  private var market: SimulatedMarket { network.market }

  /// Submits the offers, and expects a refusal that leaves everything but the outcome as it was.
  private func expectRefusal(
    _ code: RejectionCode, transfer: PoolTransfer = .none, sourceLocation: SourceLocation = #_sourceLocation,
    tamper: (inout BookBatch) -> Void = { _ in }
  ) {
    #expect(book.takeSheet() == nil, sourceLocation: sourceLocation)
    var batch = book.batch(transfer: transfer)
    tamper(&batch)
    #expect(book.submit(batch) == nil, sourceLocation: sourceLocation)
    let accounts = [book.record.pool] + network.traders.map(\.account)
    var record = book.record
    let (seats, sheet, cash) = (network.books.seats(of: 0), book.sheet, accounts.map(network.cash))
    let portfolio = book.pool.portfolio
    #expect(book.decide() == code, sourceLocation: sourceLocation)
    record.lastBatch = book.record.lastBatch
    let isUnchanged =
      book.record == record && network.books.seats(of: 0) == seats && book.sheet == sheet
      && accounts.map(network.cash) == cash && book.pool.portfolio == portfolio
    #expect(isUnchanged, sourceLocation: sourceLocation)
    let event = PrivateBookEvent(.batchRefused, book: 0, number: record.sheets, reason: code)
    #expect(network.lastBlock.bookEvents == [event], sourceLocation: sourceLocation)
    #expect(network.violations() == [], sourceLocation: sourceLocation)
    book.offers = [:]
  }

  /// Gives the seat's position exactly so much to spare in its worst scenario of the present sheet.
  private func leave(_ spare: Int128, in seat: SeatNumber, of book: TestBook) throws {
    var position = book.position(seat)
    let funds = try #require(book.seat(seat)).netDeposits
    position.cash -= try #require(book.sheet?.coefficients.worstMargin(of: position, funds: funds)).margin - spare
    book.sign(seat, position)
  }

  @Test func `ZK-3 Only the latest state of each seat is committed`() {
    for lots: Quantity in [500, -200, 700] { book.trade(0, market.call, lots: lots, price: 5_000_000) }
    let latest = book.offers[0]?.signed.state
    #expect(book.commit() == nil)
    #expect(book.seat(0)?.sequence == 3)
    #expect(book.seat(0)?.commitments == latest?.commitments)
    #expect(book.seat(1)?.commitments == .identity(series: 2))
    #expect(book.record.cash == -5_000_000_000)
    #expect(book.record.lots == book.record.series.map { $0 == market.call ? 1_000 : 0 })
    #expect(book.record.batches == 1 && book.sheet == nil)
    #expect(network.violations() == [])
  }

  @Test func `ZK-3 A state needs its own client's signature, as a client`() {
    let forgers: [(Signer, SeatState.Party)] = [
      (book.member, .client), (book.clients[1], .client), (book.clients[0], .member),
    ]
    for (signer, party) in forgers {
      book.sign(0)
      expectRefusal(.badSeatSignature) { $0.states[0].signature = signer.sign($0.states[0].state.message(for: party)) }
    }
    let changes: [(inout SeatState) -> Void] = [
      { $0.sequence += 1 }, { $0.deadline += 1 }, { $0.withdrawn += 1 }, { $0.commitments = .identity(series: 2) },
    ]
    for change in changes {
      book.sign(0)
      expectRefusal(.badSeatSignature) { change(&$0.states[0].state) }
    }
  }

  @Test func `ZK-3 A state cannot be replayed on another chain, book, seat or term, or twice`() throws {
    let elsewhere: [(RejectionCode, (inout SeatState) -> Void)] = [
      (.wrongChain, { $0.chain = .zero }), (.unknownSeat, { $0.book = 1 }), (.unknownSeat, { $0.seat = 7 }),
      (.wrongTerm, { $0.term = 1 }), (.wrongTerm, { $0.series[0] += 1 }),
    ]
    for (code, change) in elsewhere {
      book.sign(0)
      let here = try #require(book.offers[0]).signed.state
      book.offers = [:]
      book.sign(0, change: change)
      let offers = book.offers
      expectRefusal(code)
      book.offers = offers
      expectRefusal(.badSeatSignature) {
        let state = $0.states[0].state
        $0.states[0].state = here
        ($0.states[0].state.deadline, $0.states[0].state.commitments) = (state.deadline, state.commitments)
      }
    }
    book.sign(0, withdrawing: dollars(10))
    let used = book.offers
    #expect(book.commit() == nil)
    book.offers = used
    expectRefusal(.staleSeatState)
  }

  @Test func `ZK-5 A sheet records the engine's scenario values and the seats' deposits, for a fee`() throws {
    #expect(book.send(.deposit(0, seat: 1, amount: 7), by: book.clients[1]) == nil)
    let cash = network.cash(book.member.account)
    #expect(book.takeSheet(nextSeries: [market.put]) == .badTerms)
    #expect(book.takeSheet() == nil)
    let (sheet, prices) = (try #require(book.sheet), try network.house.prices(of: book.record.series).forSheet)
    #expect(sheet.deposits == [dollars(50_000), dollars(50_000) + 7])
    #expect(sheet.series == book.record.series && sheet.forward == dollars(100_000))
    #expect(sheet.coefficients.series.map(\.values) == prices.series.map(\.values))
    #expect(sheet.coefficients.series.map(\.shortCharge) == prices.series.map(\.shortCharge))
    #expect(sheet.coefficients.series.map(\.longCharge) == prices.series.map(\.longCharge))
    #expect(network.cash(book.member.account) == cash - BookLimits.fee)
    network.publishesPrices = false
    network.advance(by: 4 * Duration64.second)
    #expect(book.takeSheet() == .stalePrice)
    #expect(book.sheet == sheet)
  }

  @Test func `ZK-6 Real proofs commit a seat with exactly its margin, and refuse one that is one unit short`() throws {
    let real = TestBook(on: SimulatedNetwork("real", clock: VirtualClock(), scheme: .ed25519), seats: 1)
    real.trade(0, market.call, lots: -1_000)
    #expect(real.takeSheet() == nil)
    try leave(-1, in: 0, of: real)
    #expect(real.submit(try real.provenBatch()) == nil)
    #expect(real.decide() == .badRangeProof)
    try leave(0, in: 0, of: real)
    let batch = try real.provenBatch()
    let digest = real.batchCase(batch).digest
    #expect(real.submit(batch, partBytes: 700) == nil)
    real.network.restart()
    #expect(real.decide() == nil)
    #expect(real.record.lastBatch == BatchOutcome(sheet: 1, height: real.network.height, digest: digest, refusal: nil))
    #expect(real.network.violations() == [])
  }

  @Test func `ZK-6 False totals, unordered seats and bytes that are no batch are refused by name`() {
    expectRefusal(.wrongTotals) { $0.totals.cash -= 1 }
    expectRefusal(.wrongTotals) { $0.totals.lots[1] += 1 }
    expectRefusal(.malformedBatch) { $0.totals.cash = .min }
    expectRefusal(.malformedBatch) { $0.totals.lots[0] = .max }
    expectRefusal(.malformedBatch) { $0.transfer.cash = .min }
    expectRefusal(.badRangeProof) { $0.proof = [] }
    for order in [[1, 0], [0, 0]] {
      for seat: SeatNumber in [0, 1] { book.sign(seat) }
      expectRefusal(.unknownSeat) { batch in batch.states = order.map { batch.states[$0] } }
    }
    book.sign(0) { $0.commitments = .identity(series: 3) }
    expectRefusal(.malformedBatch)
    #expect(book.send(.submit(0, BatchPart(sheet: book.record.sheets, index: 0, count: 1, bytes: [1, 2, 3]))) == nil)
    #expect(book.decide() == .malformedBatch)
  }

  @Test func `ZK-6 A state must be unexpired and must not take back a withdrawal`() {
    book.sign(0) { $0.deadline = network.clock.now }
    expectRefusal(.seatStateExpired)
    book.sign(0, withdrawing: dollars(100))
    #expect(book.commit() == nil)
    for withdrawn: Amount in [dollars(100) - 1, .max] {
      book.sign(0) { $0.withdrawn = withdrawn }
      expectRefusal(.withdrawalReduced)
    }
  }

  @Test func `ZK-9 A commit moves positions, pays clients and lets the member withdraw, all together`() {
    book.trade(0, market.future, lots: 1_000)
    book.sign(1, withdrawing: dollars(50_000))
    let hedge = [MovedPosition(instrument: market.future, quantity: 1_000)]
    let offers = book.offers
    expectRefusal(.shareUncovered, transfer: PoolTransfer(positions: hedge, cash: -dollars(185_000)))
    book.offers = offers
    let cash = network.cash(book.member.account)
    #expect(book.commit(transfer: PoolTransfer(positions: hedge, cash: -dollars(100_000))) == nil)
    #expect(network.cash(book.member.account) == cash + dollars(100_000) - 2 * BookLimits.fee)
    #expect(network.cash(book.clients[1].account) == dollars(1_000_000))
    #expect(book.pool.portfolio.positions == hedge)
    #expect(book.record.netDeposits == Int128(dollars(50_000)))
    #expect(network.lastBlock.bookEvents.map(\.kind) == [.funded, .paid, .batchCommitted])
    #expect(network.violations() == [])
  }

  @Test func `ZK-9 The share keeps its reserve to the last unit, and a client cannot withdraw more than it has`() {
    expectRefusal(.shareUncovered, transfer: PoolTransfer(positions: [], cash: -dollars(190_000) - 1))
    book.sign(0, withdrawing: dollars(50_000) + 1)
    expectRefusal(.badRangeProof)
    #expect(book.commit(transfer: PoolTransfer(positions: [], cash: -dollars(190_000))) == nil)
    #expect(book.pool.cash == dollars(110_000))
  }

  @Test func `ZK-9 A batch needs a young sheet, fresh prices and a forward near the sheet's`() throws {
    #expect(book.takeSheet() == nil)
    network.advance(by: BookTerms.brief.sheetAge)
    #expect(book.submit(book.batch()) == .sheetTooOld)

    #expect(book.takeSheet() == nil)
    network.publishesPrices = false
    network.advance(by: 3 * Duration64.second)
    #expect(book.submit(book.batch()) == nil)
    #expect(book.decide() == .stalePrice)
    network.publishesPrices = true
    network.advance(by: 2 * Duration64.second)

    #expect(book.takeSheet() == nil)
    let sheet = try #require(book.sheet)
    for (move, outcome) in [
      (sheet.priceRange / 4 + dollars(1), RejectionCode.forwardMoved), (sheet.priceRange / 4, nil),
    ] {
      book.moveIndex(to: sheet.forward - move)
      #expect(book.submit(book.batch()) == nil)
      #expect(book.decide() == outcome)
    }
  }
}
