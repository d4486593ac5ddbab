// ZK-8 on whole replicas, with real proofs: nodes that restart or join by state sync while batches wait for their verdicts.

import Books
import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import StateSync
import Testing
import Wire
import ZeroKnowledge

@testable import ReplicaFixtures

@Suite struct PendingBatchTests {
  private static let second = Duration64.second
  private static let dollar: Amount = 1_000_000
  private static let price: Price = 100_000 * dollar
  private static let (member, client): (UInt8, UInt8) = (100, 101)

  private let future: InstrumentID
  private let cluster: Cluster
  private let seed = SecretBytes(copying: [UInt8](repeating: 7, count: 32))

  init() throws {
    // Thirty days after the cluster's genesis.
    future = try #require(InstrumentID(underlying: 0, kind: .future, expiry: 1_770_192_000 * Self.second, strike: 0))
    cluster = Cluster(listings: [Listing(instrument: future, tick: 10_000, lot: 1)])
  }

  @Test func `ZK-8 Nodes that restart or join by state sync while batches wait reach the same verdicts`() throws {
    // Without the first blocks, a newcomer has to fetch a state.
    for node in cluster.nodes { node.keptBlocks = 8 }
    try run { cluster.heights[0] > 4 }
    let openings = SeatOpenings(SeatPosition(cash: -10 * Int128(Self.price / 1_000), net: [10]), seed: seed)
    var honest = try draft(book: 0, spacing: 20 * Self.second, openings: openings)
    var replayed = try draft(book: 1, spacing: Self.second, openings: openings)
    honest.proof = try BookProver(statement(of: honest, book: 0), openings: [openings], seed: seed).proveAll()
    replayed.proof = honest.proof
    try send(honest.actions(book: 0, sheet: 1, partBytes: 1_000) + replayed.actions(book: 1, sheet: 1))
    let (queued, pending) = (cluster.heights[0], try books(at: 0).pending)
    try #require(pending.map(\.book) == [0, 1] && pending[0].parts > 1)

    let restarted = 3
    try run { (try? cluster.nodes[restarted].store.head())?.height ?? 0 >= queued }
    cluster.crash(restarted)
    // The journal's blocks are not executed yet, so this is what the ledger alone holds.
    cluster.start(restarted)
    #expect(try books(at: restarted).pending == pending)

    cluster.catchUpBy = .stateIfNeeded
    let newcomer = cluster.addObserver()
    try run { cluster.nodes[newcomer].adoptions == 1 }
    #expect(try #require(try cluster.nodes[newcomer].store.firstHeight()) >= queued)
    #expect(try books(at: newcomer).pending == pending)

    try run { (try? books(at: 0))?.pending == [] }
    let decided = try #require(try books(at: 0).book(1)?.lastBatch).height
    try run { cluster.heights.allSatisfy { $0 >= decided } }
    let committed = try #require(try books(at: 0).book(0)?.lastBatch).height
    let roots = try [committed, decided].map { try #require(cluster.root(0, at: $0)) }
    for node in cluster.nodes.indices {
      // A node has the root of a block only if it executed that block itself.
      #expect([committed, decided].map { cluster.root(node, at: $0) } == roots, "node \(node)")
      let books = try books(at: node)
      #expect([0, 1].map { books.book($0)?.batches } == [1, 0])
      #expect(books.seat(0, of: 0)?.commitments == openings.commitments())
      #expect(books.book(1)?.lastBatch?.refusal == .badRangeProof)
      #expect(cluster.nodes[node].halted == nil && cluster.nodes[node].reports == [])
    }
    #expect(cluster.nodes.map(\.adoptions) == [0, 0, 0, 0, 1])
  }

  // MARK: The member

  /// Creates a book with one seat and a sheet. Returns the batch, without a proof, that gives the seat these openings.
  private func draft(book: BookID, spacing: Timestamp, openings: SeatOpenings) throws -> BookBatch {
    let (member, client) = (AccountID(Cluster.key(Self.member)), Cluster.key(Self.client))
    let terms = BookTerms(spacing: spacing, reserve: 0)
    try send([.create(book, member: member, series: [future], terms: terms)], by: Cluster.authority)
    try send([.fund(book, amount: 10_000 * Self.dollar), .admit(book, client: client)])
    try send([.deposit(book, seat: 0, amount: 1_000 * Self.dollar)], by: Self.client)
    try send([.sheet(book, nextSeries: [])])
    let state = SeatState(
      chain: cluster.genesis.chain, book: book, seat: 0, term: 0, series: [future.raw], sequence: 1,
      deadline: cluster.moment.wall + Duration64.hour, withdrawn: Self.dollar, commitments: openings.commitments())
    let signature = Signer.standIn(client).sign(state.message(for: .client))
    return BookBatch(
      states: [SignedSeatState(state: state, signature: signature)],
      totals: try #require(BookTotals(of: [openings], series: 1)),
      transfer: PoolTransfer(positions: [MovedPosition(instrument: future, quantity: 10)], cash: 0), proof: [])
  }

  private func statement(of batch: BookBatch, book: BookID) throws -> BookStatement {
    let books = try books(at: 0)
    return try BatchCase(
      chain: cluster.genesis.chain, book: try #require(books.book(book)), sheet: try #require(books.sheet(of: book)),
      seats: books.seats(of: book), batch: batch.wireBytes
    ).statement()
  }

  // MARK: The network

  private func books(at node: Int) throws -> PrivateBooks {
    let books = cluster.nodes[node].replica?.inPlace(\.system.tables.interchain.books)
    return try #require(books)
  }

  /// One transaction for each action, each after the one before is final.
  private func send(_ actions: [BookAction], by sender: UInt8 = Self.member) throws {
    for action in actions {
      let ticket = cluster.submit(cluster.transaction(sender, [.port(action.request)]), to: 0)
      try run { cluster.nodes[0].receipts[ticket] != nil }
      let outcome = try #require(cluster.nodes[0].receipts[ticket]).outcome
      try #require(outcome.rejection ?? outcome.errors.first?.code == nil, "\(action)")
    }
  }

  /// Runs until `done`, for at most a minute. Three validators publish prices at the start of every round.
  private func run(until done: () -> Bool) throws {
    for _ in 0..<60 {
      if cluster.run(for: Self.second - cluster.now % Self.second, until: done) { break }
      publishPrices()
    }
    let isDone = done()
    try #require(isDone)
  }

  private func publishPrices() {
    let surface = SurfaceQuote(
      underlying: 0, expiry: future.expiry, forward: Self.price, volatilities: SurfaceQuote.pillars.map { _ in 500_000 }
    )
    let observation = Observation(
      round: Round(cluster.now / Self.second), prices: [IndexQuote(underlying: 0, price: Self.price)],
      surfaces: [surface])
    for node in 0..<3 { cluster.submit(cluster.transaction(UInt8(node + 1), [.observe(observation)]), to: node) }
  }
}
