// ZK-8 on the real engine: parts, the queue, and everything that can happen while a batch waits.

import BlockSimulator
import Books
import Clearing
import Execution
import Primitives
import Sodium
import Testing
import Wire
import ZeroKnowledge

@Suite struct QueueTests {
  private let book = TestBook()
  private var network: SimulatedNetwork { book.network }

  private func part(_ index: UInt8, of count: UInt8, bytes: Int = 1, sheet: UInt64 = 1) -> RejectionCode? {
    book.send(.submit(0, BatchPart(sheet: sheet, index: index, count: count, bytes: Array(repeating: 7, count: bytes))))
  }

  private func queueTrade() {
    book.trade(0, network.market.call, lots: 1_000)
    book.sign(1, withdrawing: dollars(1_000))
    #expect(book.takeSheet() == nil)
    #expect(book.submit(book.batch()) == nil)
  }

  @Test func `ZK-8 Parts arrive in order, each for a fee, and the first starts again`() {
    #expect(part(0, of: 2) == .noSheet)
    book.trade(0, network.market.call, lots: 1_000)
    #expect(book.takeSheet() == nil)
    #expect(part(0, of: 2, sheet: 2) == .noSheet)
    #expect([part(1, of: 3), part(0, of: 0), part(0, of: 3, bytes: 0)].allSatisfy { $0 == .outOfSequence })
    #expect([part(0, of: 10), part(1, of: 10)] == [nil, nil])
    #expect([part(1, of: 10), part(3, of: 10), part(2, of: 3), part(255, of: 10)].allSatisfy { $0 == .outOfSequence })
    network.restart()
    let (batch, cash) = (book.batch(), network.cash(book.member.account))
    #expect(book.submit(batch, partBytes: batch.wireBytes.count / 3 + 1) == nil)
    #expect(network.cash(book.member.account) == cash - 3 * BookLimits.fee)
    #expect(network.books.pending.map(\.parts) == [3])
    #expect(book.decide() == nil)
    #expect(network.violations() == [])
  }

  @Test func `ZK-8 A new sheet or seat discards the parts that have arrived`() {
    #expect(book.takeSheet() == nil)
    #expect(part(0, of: 2) == nil)
    #expect(book.takeSheet() == nil)
    #expect(part(1, of: 2, sheet: 2) == .outOfSequence)
    book.admit(network.traders[3], deposit: 0)
    #expect(part(0, of: 2, sheet: 2) == .noSheet)
  }

  @Test func `ZK-8 An oversized batch is refused before it is stored or paid for`() {
    #expect(book.takeSheet() == nil)
    let (most, cash) = (BookBatch.bytesMax(seats: 2, series: 2), network.cash(book.member.account))
    #expect(part(0, of: 11) == .batchTooLarge)
    #expect(part(0, of: 1, bytes: most + 1) == .batchTooLarge)
    #expect(part(0, of: 1, bytes: BookLimits.partBytes + 1) == .batchTooLarge)
    #expect(network.cash(book.member.account) == cash)
    #expect(part(0, of: 2, bytes: most) == nil)
    #expect(part(1, of: 2) == .batchTooLarge)
    #expect(!book.isPending)
  }

  @Test(arguments: [(0, 1), (1, 1), (3, 24), (320, 1), (320, 24)])
  func `ZK-8 The largest valid batch is within the bound, and its parts fit in transactions`(seats: Int, series: Int) {
    let state = SeatState(
      chain: .zero, book: 0, seat: 0, term: 0, series: Array(1...UInt64(series)), sequence: 1, deadline: 0,
      withdrawn: 0,
      commitments: .identity(series: series))
    // A batch that begins a term may have more series in its totals and its transfer than in its states.
    let batch = BookBatch(
      states: Array(repeating: SignedSeatState(state: state, signature: book.member.sign([])), count: seats),
      totals: sure(BookTotals(of: [], series: 24)),
      transfer: PoolTransfer(
        positions: Array(repeating: MovedPosition(instrument: network.market.call, quantity: 1), count: 24), cash: 0),
      proof: Array(repeating: 0, count: BookStatement.proofBytes(seats: seats, series: series, isRoll: false)))
    #expect(batch.wireBytes.count <= BookBatch.bytesMax(seats: seats, series: series))
    let actions = batch.actions(book: 0, sheet: 1)
    #expect(actions.count <= BookLimits.parts)
    let largest = network.transaction([.port(actions[0].request)], by: book.member)
    #expect(largest.wireBytes.count <= TransactionCheck.bytesMax)
  }

  @Test func `ZK-8 A book holds one place in the queue, even after its batch is voided`() {
    queueTrade()
    let place = network.books.pending.map(\.due)
    for _ in 0..<2 {
      #expect(book.takeSheet() == .batchPending)
      #expect(part(0, of: 1) == .batchPending)
      #expect(book.send(.admit(0, client: network.traders[3].publicKey)) == .batchPending)
      book.open(0)
    }
    #expect(network.books.pending.map(\.due) == place)
    #expect(book.decide() == .batchVoided)
    #expect(book.commit() == nil)
  }

  @Test func `ZK-8 Members who flood the queue delay a batch, but expire neither its sheet nor its states`() throws {
    var slow = BookTerms.brief
    slow.spacing = 10 * Duration64.second
    let flooders = (1...3).map { TestBook(on: network, number: $0, terms: slow, seats: 0, capital: 0) }
    for flooder in flooders {
      #expect(flooder.takeSheet() == nil)
      #expect(flooder.send(.submit(flooder.number, BatchPart(sheet: 1, index: 0, count: 1, bytes: [0]))) == nil)
    }
    book.sign(0) { $0.deadline = network.clock.now + Duration64.second }
    #expect(book.takeSheet() == nil)
    #expect(book.submit(book.batch()) == nil)
    let first = try #require(network.books.pending.first).admitted
    #expect(network.books.pending.map { ($0.due - first) / Duration64.second } == [10, 20, 30, 31])
    #expect(book.decide() == nil)
    #expect(network.clock.now - first > BookTerms.brief.sheetAge)
    #expect(flooders.allSatisfy { $0.record.lastBatch?.refusal == .malformedBatch })
  }

  @Test func `ZK-8 A batch is decided in the first block at its due time, and after a halt one in each block`() throws {
    let other = TestBook(on: network, number: 1)
    #expect([book, other].map { $0.takeSheet() ?? $0.submit($0.batch()) } == [nil, nil])
    network.clock.now = try #require(network.books.pending.first).due - 2 * SimulatedNetwork.blockTime
    #expect(network.makeBlock().bookEvents == [])
    network.clock.now += Duration64.minute
    #expect([network.makeBlock(), network.makeBlock()].map { $0.bookEvents.map(\.book) } == [[0], [1]])
    #expect([book, other].map { $0.takeSheet() ?? $0.submit($0.batch()) } == [nil, nil])
    network.clock.now = try #require(network.books.pending.first).due - SimulatedNetwork.blockTime
    #expect(network.makeBlock().bookEvents.map(\.kind) == [.batchCommitted])
  }

  @Test func `ZK-8 Deposits, notices and hedges do not change what is judged`() throws {
    queueTrade()
    let pending = try #require(network.books.pending.first)
    let digest = try #require(network.books.batchCase(of: pending, chain: network.chain)).digest
    #expect(book.send(.deposit(0, seat: 1, amount: dollars(5)), by: book.clients[1]) == nil)
    #expect(book.send(.notice(0, seat: 0), by: book.clients[0]) == nil)
    #expect(book.hedge(network.market.call, lots: 500) == nil)
    #expect(book.decide() == nil)
    #expect(book.record.lastBatch?.digest == digest)
    #expect(book.seat(1)?.netDeposits == Int128(dollars(49_005)))
    #expect(book.seat(0)?.notice != nil)
    #expect(network.books.batchCase(of: pending, chain: network.chain) == nil)
    #expect(network.violations() == [])
  }

  @Test func `ZK-8 A deposit counts as margin only from the next sheet`() {
    book.sign(0, withdrawing: dollars(60_000))
    #expect(book.takeSheet() == nil)
    #expect(book.send(.deposit(0, seat: 0, amount: dollars(10_000)), by: book.clients[0]) == nil)
    #expect(book.submit(book.batch()) == nil)
    #expect(book.decide() == .badRangeProof)
    #expect(book.commit() == nil)
  }

  @Test func `ZK-8 The digest of a case changes with every record that the verdict reads`() throws {
    queueTrade()
    typealias Records = (chain: Digest, book: BookRecord, sheet: SheetRecord, seats: [SeatRecord], bytes: [UInt8])
    let changes: [(inout Records) -> Void] = [
      { _ in }, { $0.chain = .zero }, { $0.book.number = 1 }, { $0.book.batches = 9 }, { $0.book.term = 9 },
      { $0.book.series.reverse() }, { $0.book.payoffs = [0, 0] }, { $0.sheet.deposits[0] += 1 }, { $0.sheet.term = 9 },
      { $0.seats[0].number = 9 }, { $0.seats[0].client = .zero }, { $0.seats[0].sequence = 9 },
      { $0.seats[0].withdrawn = 9 }, { $0.seats[0].commitments = .identity(series: 1) }, { $0.seats[0].owed = 1 },
      { $0.bytes[0] ^= 1 },
    ]
    let records: Records = (
      network.chain, book.record, try #require(book.sheet), network.books.seats(of: 0), book.batch().wireBytes
    )
    let digests = changes.map { change in
      var own = records
      change(&own)
      return BatchCase(chain: own.chain, book: own.book, sheet: own.sheet, seats: own.seats, batch: own.bytes).digest
    }
    #expect(Set(digests).count == changes.count)
  }

  @Test func `ZK-8 A commit that is rolled back, or reached from the records alone, gives the same state`() throws {
    queueTrade()
    let due = try #require(network.books.pending.first).due
    // The round's prices come first, so that the block that commits has no transactions.
    network.clock.now = due - 2 * SimulatedNetwork.blockTime
    network.makeBlock()
    network.publishesPrices = false
    let before = network.root
    var roots: Set<Digest> = []
    for restarts in [false, false, true] {
      if restarts { network.restart() }
      network.clock.now = due - SimulatedNetwork.blockTime
      #expect(network.makeBlock().bookEvents.last?.kind == .batchCommitted)
      roots.insert(network.root)
      network.rollBack()
      #expect(network.root == before && book.isPending && book.record.batches == 0)
    }
    #expect(roots.count == 1)
    #expect(network.violations() == [])
  }

  @Test func `ZK-8 A resumed chain keeps the books, voids their batches and refuses the old chain's states`() {
    queueTrade()
    #expect(book.decide() == nil)
    queueTrade()
    let seats = network.books.seats(of: 0)
    network.resume()
    #expect(network.books.seats(of: 0) == seats && book.sheet == nil)
    #expect(book.decide() == .batchVoided)
    #expect(book.commit() == .wrongChain)
    for seat: SeatNumber in [0, 1] { book.sign(seat) }
    #expect(book.commit() == nil)
    #expect(network.violations() == [])
  }

  @Test func `ZK-8 Execution asks the judge that it was given`() {
    let strict = SimulatedNetwork("strict", clock: VirtualClock(), judge: BatchJudge { _, _ in .refused(.badProof) })
    #expect(TestBook(on: strict).commit() == .badProof)
  }
}
