// A private book on the real engine, with real signatures and range proofs, and the certified records of its states.

import APIModel
import BlockSimulator
import Books
import Clearing
import Consensus
import Execution
import Interchain
import Ledger
import Node
import Platform
import Primitives
import Sodium
import Testing
import Verifier
import Wire
import ZeroKnowledge

/// Book 3 has seats 0 and 1 and one series. Seat 1 has signed the sale of a call.
struct ProvenBookFixture: Sendable {
  /// One certified state.
  struct Snapshot: Sendable {
    let records: PrivateBookRecords
    let certified: CertifiedRecords
    let certificate: CertificateDocument
    let underlyings: [UnderlyingTerms]

    fileprivate init(_ network: SimulatedNetwork) throws {
      records = try #require(PrivateBookRecords(book, in: network.interchain.books))
      certified = network.certified(names)
      certificate = CertificateDocument(
        certified.certificate, header: network.lastBlock.header, chain: network.chain, groupKey: network.groupKey)
      underlyings = network.genesis.market.underlyings
    }

    var bookDocument: JSONValue {
      document(
        PrivateBookDocument(records, underlyings: underlyings, at: point),
        [.book(book), .seat(0, of: book), .seat(1, of: book), .sheet(of: book), blockRecord])
    }

    var seatDocument: JSONValue { document(SeatDocument(records.seats[1], of: book, at: point), [.seat(1, of: book)]) }

    var sheetDocument: JSONValue {
      guard let sheet = records.sheet else { return .null }
      return document(
        SheetDocument(sheet, of: book, underlyings: underlyings, at: point), [.sheet(of: book), blockRecord])
    }

    private var point: ReadPoint {
      ReadPoint(height: certified.height, stateRoot: certified.stateRoot.hex, consistency: "linearizable")
    }

    private func document(_ body: some Encodable, _ names: [RecordName]) -> JSONValue {
      let records: [ProofDocument.Record] = names.compactMap { certified[$0] }.map {
        .init(
          table: Int($0.name.table.rawValue), key: Hex.encode($0.name.key), value: $0.value.map { Hex.encode($0) },
          path: Hex.encode($0.proof.wireBytes))
      }
      let proof = ProofDocument(
        records: records, solvency: nil, stateRoot: certified.stateRoot.hex, certificate: certificate)
      return .object(JSONValue.members(of: body).merging(["proof": .object(JSONValue.members(of: proof))]) { $1 })
    }
  }

  static let book: BookID = 3
  static let shared = Result { try ProvenBookFixture() }
  private static var blockRecord: RecordName { RecordName(SystemTables().blocks.id, SystemKey()) }
  private static var names: [RecordName] {
    [.totals, .book(book), .seat(0, of: book), .seat(1, of: book), .sheet(of: book), .batchQueue, blockRecord]
  }

  let genesis: Genesis
  let groupKey: PublicKey
  /// With the sheet, before anything is submitted.
  let ready: Snapshot
  /// With the next sheet.
  let later: Snapshot
  let queued: Snapshot
  let committed: Snapshot
  let batch: BookBatch
  /// The same trade, with a withdrawal that leaves the seat one unit short.
  let shortBatch: BookBatch
  private let queuedState: [RecordChange]

  var verifier: ProofVerifier { get throws { try ProofVerifier(chain: genesis.chain, groupKey: groupKey) } }

  /// The book's records of `queued`, in a state that the same group certifies at the present time.
  func certifiedNow() -> CertifiedRecords { Self.network().forge(Self.names, changing: queuedState, time: Clock.wall) }

  private static func network() -> SimulatedNetwork {
    SimulatedNetwork("books", clock: VirtualClock(), scheme: .ed25519)
  }

  private init() throws {
    let network = Self.network()
    func send(_ action: BookAction, by trader: Int = 0) throws {
      try #require(network.send(action.request, by: network.traders[trader]) == nil)
    }
    let create = BookAction.create(
      Self.book, member: network.traders[0].account, series: [network.market.call],
      terms: BookTerms(spacing: Duration64.second))
    try #require(network.send(create.request, by: network.authority) == nil)
    try send(.fund(Self.book, amount: dollars(300_000)))
    for seat in 0..<2 {
      try send(.admit(Self.book, client: network.traders[seat + 1].publicKey))
      try send(.deposit(Self.book, seat: SeatNumber(seat), amount: dollars(50_000)), by: seat + 1)
    }
    try send(.sheet(Self.book, nextSeries: []))
    (genesis, groupKey, ready) = (network.genesis, network.groupKey, try Snapshot(network))
    let position = SeatPosition(cash: Int128(dollars(6_000)), net: [-1_000])
    let surplus = try #require(
      ready.records.sheet?.coefficients.worstMargin(of: position, funds: Int128(dollars(50_000)))?.margin)
    batch = try Self.batch(position, withdrawing: Amount(surplus), ready.records, on: network)
    shortBatch = try Self.batch(position, withdrawing: Amount(surplus) + 1, ready.records, on: network)
    for action in batch.actions(book: Self.book, sheet: 1) { try send(action) }
    queued = try Snapshot(network)
    queuedState = queued.certified.entries.dropFirst().map {
      RecordChange(table: $0.name.table, key: $0.name.key, value: $0.value)
    }
    network.advance(by: 2 * Duration64.second)
    committed = try Snapshot(network)
    try send(.sheet(Self.book, nextSeries: []))
    later = try Snapshot(network)
  }

  private static func batch(
    _ position: SeatPosition, withdrawing amount: Amount, _ records: PrivateBookRecords, on network: SimulatedNetwork
  ) throws -> BookBatch {
    let seed = SecretBytes(copying: Digest(words: (UInt64(amount), 0, 0, 0)).bytes)
    let openings: [SeatOpenings] = [.identity(series: 1), SeatOpenings(position, seed: seed)]
    let state = SeatState(
      chain: network.chain, book: book, seat: 1, term: 0, series: records.book.series.map(\.raw), sequence: 1,
      deadline: network.clock.now + Duration64.hour, withdrawn: amount, commitments: openings[1].commitments())
    var batch = BookBatch(
      states: [SignedSeatState(state: state, signature: network.traders[2].sign(state.message(for: .client)))],
      totals: try #require(BookTotals(of: openings, series: 1)), transfer: .none, proof: [])
    let statement = try BatchCase(
      chain: network.chain, book: records.book, sheet: #require(records.sheet), seats: records.seats,
      batch: batch.wireBytes
    ).statement()
    batch.proof = try BookProver(unchecked: statement, openings: openings, seed: seed).proveAll()
    return batch
  }
}
