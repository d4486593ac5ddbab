// A member and its clients on the real engine. They keep the openings of every seat, and build batches from the chain's records.

import BlockSimulator
import Books
import Clearing
import Execution
import Primitives
import Sodium
import Testing
import Wire
import ZeroKnowledge

extension BatchJudge {
  /// Reads the seats' openings from where the range proofs belong, since proving takes about a second a seat. Everything else
  /// is judged as on a real chain.
  static let clearText = BatchJudge { batch, scheme in
    batch.verdict(scheme: scheme) { statement, proof in
      var reader = WireReader(proof)
      guard let openings = try? reader.readArray(of: SeatOpenings.self, limit: BookLimits.seats) else {
        return .invalid(.proofEncoding)
      }
      return statement.verify(openings: openings)
    }
  }
}

extension BookTerms {
  /// Short enough for a test to wait for.
  static let brief = BookTerms(
    sheetAge: 20 * Duration64.second, silence: 5 * Duration64.minute, notice: Duration64.minute,
    claimPeriod: Duration64.minute, spacing: Duration64.second, reserve: dollars(10_000))
}

/// For what the fixture itself has set up.
func sure<Value>(_ value: Value?, file: StaticString = #file, line: UInt = #line) -> Value {
  guard let value else { preconditionFailure("the test's setup went wrong", file: file, line: line) }
  return value
}

final class TestBook {
  /// A seat's state that its client has signed.
  struct Offer {
    var signed: SignedSeatState
    var openings: SeatOpenings
  }

  let network: SimulatedNetwork
  let number: BookID
  let member: Signer
  /// By seat number.
  private(set) var clients: [Signer] = []
  /// Of the committed states.
  private(set) var openings: [SeatNumber: SeatOpenings] = [:]
  /// For the next batch.
  var offers: [SeatNumber: Offer] = [:]
  private var seeds: UInt64 = 0

  /// Trader 0 is the member and puts `capital` into the pool. Traders 1, 2, ... get seats 0, 1, ... and deposit `deposit` each.
  /// The default series are the call and the future that expire after 30 days.
  init(
    on network: SimulatedNetwork = .withoutGrace("books", judge: .clearText),
    number: BookID = 0, series: (SimulatedMarket) -> [InstrumentID] = { [$0.call, $0.future] },
    terms: BookTerms = .brief, seats: Int = 2, deposit: Amount = dollars(50_000), capital: Amount = dollars(200_000)
  ) {
    self.network = network
    self.number = number
    member = network.traders[0]
    let create = BookAction.create(
      number, member: member.account, series: series(network.market).sorted(), terms: terms)
    #expect(send(create, by: network.authority) == nil)
    if capital > 0 { #expect(send(.fund(number, amount: capital)) == nil) }
    for client in network.traders.dropFirst().prefix(seats) { admit(client, deposit: deposit) }
  }

  // MARK: Reading

  var record: BookRecord { sure(network.books.book(number)) }
  var sheet: SheetRecord? { network.books.sheet(of: number) }
  var pool: PoolState {
    var house = network.house
    return house.state(ofPool: record.pool)
  }
  var share: MemberShare { MemberShare(of: record, pool: pool) }
  var isPending: Bool { network.books.pending.contains { $0.book == number } }

  func seat(_ seat: SeatNumber) -> SeatRecord? { network.books.seat(seat, of: number) }

  /// Per lot, at present.
  func risk(of series: InstrumentID) -> SeriesRisk { sure(try? network.house.prices(of: [series])).series[0] }

  /// With the trades that are signed and not yet committed.
  func position(_ seat: SeatNumber) -> SeatPosition { (offers[seat]?.openings ?? sure(openings[seat])).position }

  /// Of the committed state.
  func opening(_ seat: SeatNumber) -> PublishedOpening { sure(openings[seat]).published() }

  // MARK: Actions

  /// Makes a block. The member signs unless somebody else is named.
  @discardableResult func send(_ action: BookAction, by signer: Signer? = nil) -> RejectionCode? {
    network.send(action.request, by: signer ?? member)
  }

  func admit(_ client: Signer, deposit: Amount) {
    let seat = record.nextSeat
    #expect(send(.admit(number, client: client.publicKey)) == nil)
    clients.append(client)
    openings[seat] = .identity(series: record.series.count)
    if deposit > 0 { #expect(send(.deposit(number, seat: seat, amount: deposit), by: client) == nil) }
  }

  /// The pool buys the signed lots from the member.
  @discardableResult func hedge(_ series: InstrumentID, lots: Quantity, cash: Amount = 0) -> RejectionCode? {
    send(.hedge(number, PoolTransfer(positions: [MovedPosition(instrument: series, quantity: lots)], cash: cash)))
  }

  @discardableResult func open(_ seat: SeatNumber, with transfer: PoolTransfer = .none) -> RejectionCode? {
    let refusal = send(.open(number, seat: seat, opening(seat), transfer))
    if refusal == nil { offers[seat] = nil }
    return refusal
  }

  // MARK: Off the chain

  /// The seat buys the signed lots from the member, at the mark unless a price per lot is given.
  func trade(_ seat: SeatNumber, _ series: InstrumentID, lots: Quantity, price: Amount? = nil) {
    var net = position(seat).net
    net[sure(record.series.firstIndex(of: series))] += lots
    sign(
      seat, SeatPosition(cash: position(seat).cash - Int128(lots) * Int128(price ?? risk(of: series).mark), net: net))
  }

  /// The client signs a new state, which `change` may alter first.
  func sign(
    _ seat: SeatNumber, _ position: SeatPosition? = nil, withdrawing amount: Amount = 0,
    change: (inout SeatState) -> Void = { _ in }
  ) {
    let openings = SeatOpenings(position ?? self.position(seat), seed: nextSeed())
    let (stored, last) = (sure(self.seat(seat)), offers[seat]?.signed.state)
    var state = SeatState(
      chain: network.chain, book: number, seat: seat, term: record.term, series: record.series.map(\.raw),
      sequence: (last?.sequence ?? stored.sequence) + 1, deadline: network.clock.now + 3 * Duration64.hour,
      withdrawn: (last?.withdrawn ?? stored.withdrawn) + amount, commitments: openings.commitments())
    change(&state)
    let signature = clients[Int(seat)].sign(state.message(for: .client))
    offers[seat] = Offer(signed: SignedSeatState(state: state, signature: signature), openings: openings)
  }

  private func nextSeed() -> SecretBytes {
    seeds += 1
    return SecretBytes(copying: Digest(words: (UInt64(number), seeds, 0, 0)).bytes)
  }

  // MARK: Batches

  @discardableResult func takeSheet(nextSeries: [InstrumentID] = []) -> RejectionCode? {
    send(.sheet(number, nextSeries: nextSeries.sorted()))
  }

  /// Of the active seats, with the offers applied.
  private var latest: [(seat: SeatNumber, openings: SeatOpenings)] {
    network.books.seats(of: number).filter(\.isActive).map {
      ($0.number, offers[$0.number]?.openings ?? sure(openings[$0.number]))
    }
  }

  private func rolled(_ openings: SeatOpenings) -> SeatOpenings {
    record.payoffs.map { sure(openings.rolled(payoffs: $0, series: sure(sheet).series.count)) } ?? openings
  }

  /// All offers against the present sheet, for `BatchJudge.clearText`.
  func batch(transfer: PoolTransfer = .none) -> BookBatch {
    var proof = WireWriter()
    proof.write(latest.map(\.openings))
    return BookBatch(
      states: offers.sorted { $0.key < $1.key }.map(\.value.signed),
      totals: sure(BookTotals(of: latest.map { rolled($0.openings) }, series: sure(sheet).series.count)),
      transfer: transfer,
      proof: proof.bytes)
  }

  /// The same with real range proofs, which are false if a seat lacks margin.
  func provenBatch() throws -> BookBatch {
    var batch = batch()
    let prover = try BookProver(
      unchecked: try batchCase(batch).statement(), openings: latest.map(\.openings), seed: nextSeed())
    batch.proof = prover.proveAll()
    return batch
  }

  func batchCase(_ batch: BookBatch) -> BatchCase {
    BatchCase(
      chain: network.chain, book: record, sheet: sure(sheet), seats: network.books.seats(of: number),
      batch: batch.wireBytes)
  }

  /// Sends the parts, and returns why the first was refused.
  @discardableResult func submit(_ batch: BookBatch, partBytes: Int = BookLimits.partBytes) -> RejectionCode? {
    for action in batch.actions(book: number, sheet: record.sheets, partBytes: partBytes) {
      if let refusal = send(action) { return refusal }
    }
    return nil
  }

  /// Makes blocks until the pending batch leaves the queue, and returns why it was refused. A commit uses up the offers.
  @discardableResult func decide() -> RejectionCode? {
    let next = sheet == nil ? [] : latest.map { ($0.seat, rolled($0.openings)) }
    #expect(isPending)
    while isPending { network.advance(by: Duration64.second) }
    if let refusal = record.lastBatch?.refusal { return refusal }
    for (seat, committed) in next { openings[seat] = committed }
    offers = [:]
    return nil
  }

  /// Takes a sheet, submits all offers in a batch that `tamper` may alter, and waits for the outcome.
  @discardableResult func commit(
    transfer: PoolTransfer = .none, nextSeries: [InstrumentID] = [], tamper: (inout BookBatch) -> Void = { _ in }
  ) -> RejectionCode? {
    if let refusal = takeSheet(nextSeries: nextSeries) { return refusal }
    var batch = batch(transfer: transfer)
    tamper(&batch)
    return submit(batch) ?? decide()
  }

  // MARK: The market

  /// BTC moves there in steps that the oracle accepts.
  func moveIndex(to price: Price) {
    while network.indexPrices[0] != price {
      let step = network.indexPrices[0] / 100
      network.indexPrices[0] += max(-step, min(step, price - network.indexPrices[0]))
      network.advance(by: Duration64.second)
    }
  }

  /// Skips to a minute before the term's expiry, as if the network had halted, and makes blocks until it has settled.
  func settle() {
    network.clock.now = max(network.clock.now, record.series[0].expiry - Duration64.minute)
    for _ in 0..<200 where record.payoffs == nil { network.advance(by: Duration64.second) }
    #expect(record.payoffs != nil)
  }
}

extension SimulatedNetwork {
  /// For tests that skip time, which looks like an outage.
  static func withoutGrace(_ name: String, judge: BatchJudge = .immediate) -> SimulatedNetwork {
    SimulatedNetwork(name, clock: VirtualClock(), judge: judge) { $0.market.liquidation.grace = 0 }
  }
}
