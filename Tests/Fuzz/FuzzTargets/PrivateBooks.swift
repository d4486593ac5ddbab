// Private books: their decoders, and the real engine under mutated requests and batches.

import Audits
import BlockSimulator
import Books
import Clearing
import Execution
import Primitives
import Sodium
import Wire
import ZeroKnowledge

extension FuzzTarget {
  private static var steps: [BookStep] { BookStep.history }

  static let privateBooks: [FuzzTarget] = [
    decoder("book-action", { steps.map(\.action) }) { _ = $0.book },
    decoder("book-record", { steps.compactMap { $0.system.books.book(0) } }) {
      _ = ($0.pool, $0.time(at: .max))
    },
    decoder("seat-record", { steps.flatMap { $0.system.books.seats(of: 0) } }) { _ = $0.netDeposits },
    decoder("sheet-record", { steps.compactMap { $0.system.books.sheet(of: 0) } }) { _ = $0.series },
    decoder("batch-queue", { steps.map { BatchQueue(of: $0.system.books) } }),
    decoder("closure-record", { steps.compactMap { $0.system.books.closure(of: 0) } }),
    bookRequest, bookBatch,
  ]

  /// The step whose state is used, the step whose signer is, and the body. Every batch passes as proven, so that the
  /// rules behind the verdict see the worst that a broken proof system could send them.
  private static let bookRequest: FuzzTarget = FuzzTarget(
    "book-request", seeds: { steps.enumerated().map { [UInt8($0), UInt8($0)] + $1.action.wireBytes } },
    run: { bytes in
      var script: Script = Script(bytes)
      let (state, sender): (Int, Int) = (Int(script.byte()) % steps.count, Int(script.byte()) % steps.count)
      steps[state].execute(PortRequest(.book, body: script.remainder()), by: steps[sender].signer)
    })

  /// The step that has a sheet, and a batch for the real verdict. The seeds have no proofs, so none may be proven.
  private static let bookBatch: FuzzTarget = FuzzTarget(
    "book-batch",
    seeds: {
      steps.enumerated().compactMap {
        if case .submit(_, let part) = $1.action { [UInt8($0)] + part.bytes } else { nil }
      }
    },
    run: { bytes in
      var script: Script = Script(bytes)
      let step: BookStep = steps[Int(script.byte()) % steps.count]
      guard let book = step.system.books.book(0), let sheet = step.system.books.sheet(of: 0) else { return }
      let batch: BatchCase = BatchCase(
        chain: step.house.chain, book: book, sheet: sheet, seats: step.system.books.seats(of: 0),
        batch: script.remainder())
      if case .proven = batch.verdict(scheme: .standIn) { preconditionFailure("book-batch: proven without a proof") }
    })
}

extension BatchQueue {
  fileprivate init(of books: PrivateBooks) {
    self.init()
    pending = books.pending
  }
}

extension BatchJudge {
  fileprivate static let credulous: BatchJudge = BatchJudge { batch, _ in
    guard let statement = try? batch.statement() else { return .refused(.malformedBatch) }
    return .proven(rolledCash: statement.payoffs == nil ? [] : statement.seats.map(\.commitments.cash))
  }
}

/// An action that was executed, and the state that it was sent to.
private struct BookStep: Sendable {
  let house: ClearingHouse
  let system: InterchainSystem
  let time: Timestamp
  let signer: PublicKey
  let action: BookAction

  /// One book from its creation through a batch, an opening and an expiry to a claim.
  static let history: [BookStep] = BookHistory().record()

  /// Runs the request in one block, and then a block in which a batch falls due. Cash, lots and the books must add up.
  func execute(_ request: PortRequest, by signer: PublicKey) {
    var (house, system): (ClearingHouse, InterchainSystem) = (house, system)
    let transaction: Transaction = Transaction(
      chain: house.chain, signer: signer, nonce: Nonce.make(time: time, random: 0xf_ffff),
      expiry: time + Duration64.second, mode: .allOrNothing, actions: [.port(request)])
    let input: TransactionInput = TransactionInput(hash: .zero, transaction: transaction, signatureValid: true)
    for (time, inputs) in [(time, [input]), (time + Duration64.second, [])] {
      var result: BlockResult = BlockResult()
      house.apply(BlockInput(height: house.height + 1, timestamp: time, transactions: inputs), into: &result) {
        step, port throws(Rejection) in
        try system.perform(step, &port, groupKey: nil, scheme: .standIn, judge: .credulous)
      }
      precondition(house.checkEvents(result.events).isEmpty, "the events do not explain the block")
    }
    precondition(house.checkInvariants().isEmpty, "\(house.checkInvariants())")
    precondition(system.books.inconsistency == nil, system.books.inconsistency ?? "")
  }
}

private final class BookHistory {
  private let network: SimulatedNetwork = SimulatedNetwork(
    "books", clock: VirtualClock(), traders: 3, judge: .credulous)
  private var steps: [BookStep] = []
  private var member: Signer { network.traders[0] }
  private var book: BookRecord {
    guard let book = network.books.book(0) else { preconditionFailure("the history has no book") }
    return book
  }

  func record() -> [BookStep] {
    let market: SimulatedMarket = network.market
    let terms: BookTerms = BookTerms(silence: 5 * Duration64.minute, spacing: Duration64.second, reserve: dollars(100))
    let hedge: PoolTransfer = PoolTransfer(
      positions: [MovedPosition(instrument: market.nearCall, quantity: 5)], cash: 1)
    let held: SeatOpenings = SeatOpenings(
      SeatPosition(cash: -9, net: [5, 5]), seed: SecretBytes(copying: Digest.zero.bytes))
    send(
      .create(0, member: member.account, series: [market.nearCall, market.nearFuture].sorted(), terms: terms),
      by: network.authority)
    send(.fund(0, amount: dollars(100_000)), by: member)
    for (seat, client) in network.traders.dropFirst().enumerated() {
      send(.admit(0, client: client.publicKey), by: member)
      send(.deposit(0, seat: SeatNumber(seat), amount: dollars(10_000)), by: client)
    }
    send(.hedge(0, hedge), by: member)
    commit(held, transfer: hedge)
    send(.notice(0, seat: 0), by: network.traders[1])
    send(.open(0, seat: 0, held.published(), hedge), by: member)
    network.clock.now = market.nearCall.expiry - Duration64.minute
    network.advance(by: 70 * Duration64.second)
    commit(nil, transfer: PoolTransfer(positions: [], cash: -1), nextSeries: [market.future])
    network.advance(by: terms.silence + 2 * Duration64.second)
    send(.claim(0, seat: 1, SeatOpenings.identity(series: 1).published()), by: network.traders[2])
    return steps
  }

  /// Gives seat 0 the openings, if there are any.
  private func commit(_ openings: SeatOpenings?, transfer: PoolTransfer, nextSeries: [InstrumentID] = []) {
    send(.sheet(0, nextSeries: nextSeries), by: member)
    let states: [SignedSeatState] = [openings].compactMap { $0 }.map {
      let state: SeatState = SeatState(
        chain: network.chain, book: 0, seat: 0, term: 0, series: book.series.map(\.raw), sequence: 1, deadline: .max,
        withdrawn: 1, commitments: $0.commitments())
      return SignedSeatState(state: state, signature: network.traders[1].sign(state.message(for: .client)))
    }
    let series: Int = nextSeries.isEmpty ? book.series.count : nextSeries.count
    guard let totals = BookTotals(of: [openings].compactMap { $0 }, series: series) else {
      preconditionFailure("the openings have other series than the book")
    }
    let batch: BookBatch = BookBatch(states: states, totals: totals, transfer: transfer, proof: [])
    for action in batch.actions(book: 0, sheet: book.sheets) { send(action, by: member) }
    network.advance(by: 2 * Duration64.second)
    precondition(book.lastBatch?.sheet == book.sheets && book.lastBatch?.refusal == nil, "the history's batch failed")
  }

  private func send(_ action: BookAction, by signer: Signer) {
    steps.append(
      BookStep(
        house: network.house, system: network.interchain, time: network.clock.now + SimulatedNetwork.blockTime,
        signer: signer.publicKey, action: action))
    let refusal: RejectionCode? = network.send(action.request, by: signer)
    precondition(refusal == nil, "step \(steps.count) of the history was refused: \(String(describing: refusal))")
  }
}
