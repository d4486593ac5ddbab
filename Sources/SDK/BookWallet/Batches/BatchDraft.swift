// ZK-6: a batch before its proof, made from the member's wallet and the book's sheet.

public import ChainModel
import ClearingModel
public import Client
public import Platform
public import Primitives
import Sodium
import Wire
public import ZeroKnowledge

public struct BatchDraft: Sendable {
  public struct SeatMargin: Hashable, Sendable {
    public let seat: SeatNumber
    /// The worst of the forty, from 0.
    public let scenario: Int
    /// Negative if the seat is short.
    public let surplus: Int128
  }

  /// A refusal names no more seats than this.
  private static let namedSeatsMax: Int = 10

  /// The number of the sheet.
  public let sheet: UInt64
  /// Its proof is empty.
  public let batch: BookBatch
  public let statement: BookStatement
  /// Of the statement's seats.
  public let openings: [SeatOpenings]
  public let margins: [SeatMargin]
  /// Seats whose last signed state is left out, because it expires before the batch could arrive.
  public let expiredSeats: [SeatNumber]
  /// Seats whose request for a withdrawal is left out, because it would leave them short of margin.
  public let deferredSeats: [SeatNumber]

  public var shortSeats: [SeatMargin] { margins.filter { $0.surplus < 0 } }

  /// Refuses at once if a seat is short of margin. `dishonestly` proves nonetheless, to show that the network refuses.
  public func prove(
    dishonestly: Bool = false, progress: (_ done: Int, _ total: Int) -> Void = { _, _ in }
  ) async throws(CommandFailure) -> BookBatch {
    if !dishonestly { try requireMargin() }
    let prover: BookProver
    do throws(ProverError) {
      prover =
        dishonestly
        ? try BookProver(unchecked: statement, openings: openings, seed: .random(32))
        : try BookProver(statement, openings: openings, seed: .random(32))
    } catch {
      throw CommandFailure(.failed, "the batch cannot be proven: \(error)")
    }
    var proven: BookBatch = batch
    proven.proof = await ParallelProver.prove(prover, progress: progress)
    return proven
  }

  private func requireMargin() throws(CommandFailure) {
    let short: [SeatMargin] = shortSeats
    guard let first: SeatMargin = short.first else { return }
    var parts: [String] = short.prefix(Self.namedSeatsMax).map {
      "seat \($0.seat) is \(usd(-$0.surplus)) short of margin"
    }
    if short.count > parts.count { parts.append("and so are \(short.count - parts.count) more") }
    let isChanged: Bool = batch.states.contains { $0.state.seat == first.seat }
    throw CommandFailure(
      .failed, "nothing was proven: " + parts.joined(separator: ", "),
      hint: "have the client deposit or reduce, "
        + (isChanged ? "leave its new trades out with --without \(first.seat), " : "")
        + "or remove it with `novation private open \(statement.book) --seat \(first.seat)`")
  }
}

extension MemberWallet {
  /// Takes each seat's last usable state, except for the seats in `without`. With `pool`, the batch moves the positions
  /// that make the pool match the seats. `cash` goes from the member to the pool; a negative amount is a withdrawal.
  public func draft(
    state: BookState, pool: PoolHoldings?, cash: Amount = 0, without: Set<SeatNumber> = [],
    progress: (_ done: Int, _ total: Int) -> Void = { _, _ in }
  ) throws(CommandFailure) -> BatchDraft {
    try store.requireTrusted(state)
    guard let sheet: SheetRecord = state.sheet else {
      throw CommandFailure(.failed, "the sheet was discarded, by a new or opened seat or an expiry", hint: "try again")
    }
    let seats: [SeatRecord] = state.activeSeats
    // Deadlines are judged when the batch arrives, and a full seat takes up to two seconds to prove on one core.
    let arrival: Timestamp = state.time + Int64(1 + 2 * seats.count / ParallelProver.cores) * Duration64.second
    var (states, openings): ([SignedSeatState], [SeatOpenings]) = ([], [])
    var (expired, deferred): ([SeatNumber], [SeatNumber]) = ([], [])
    for seat in seats {
      progress(openings.count, seats.count)
      let history: SeatHistory = try store.history(of: seat, in: state)
      let isIncluded: Bool = !without.contains(seat.number)
      let usable: Offer? = isIncluded ? history.usable(at: arrival, under: sheet) : nil
      if isIncluded, let last: Offer = history.uncommitted.last, last != usable {
        if last.deadline < arrival { expired.append(seat.number) } else { deferred.append(seat.number) }
      }
      if let usable, let signature: Signature = usable.clientSignature {
        states.append(SignedSeatState(state: usable.state(), signature: signature))
        openings.append(usable.openings)
      } else {
        openings.append(try history.committedOpenings())
      }
    }
    let proven: [SeatOpenings] = openings.compactMap { opening in
      state.book.payoffs.map { opening.rolled(payoffs: $0, series: sheet.series.count) } ?? opening
    }
    guard proven.count == seats.count, let totals: BookTotals = BookTotals(of: proven, series: sheet.series.count)
    else { throw CommandFailure(.failed, "the seats' totals are too large for a batch") }
    let hedge: [MovedPosition] = pool?.hedge(to: totals.lots, of: sheet.series) ?? []
    let batch: BookBatch = BookBatch(
      states: states, totals: totals, transfer: PoolTransfer(positions: hedge, cash: cash),
      proof: [])
    let statement: BookStatement = try statement(of: batch, sheet: sheet, state: state)
    return BatchDraft(
      sheet: sheet.number, batch: batch, statement: statement, openings: openings,
      margins: Self.margins(of: proven, in: statement), expiredSeats: expired, deferredSeats: deferred)
  }

  private func statement(
    of batch: BookBatch, sheet: SheetRecord, state: BookState
  ) throws(CommandFailure) -> BookStatement {
    do {
      return try BatchCase(
        chain: store.folder.chain, book: state.book, sheet: sheet, seats: state.seats, batch: batch.wireBytes
      ).statement()
    } catch {
      throw CommandFailure(refusal: error.code, "the network would refuse the batch")
    }
  }

  private static func margins(of openings: [SeatOpenings], in statement: BookStatement) -> [BatchDraft.SeatMargin] {
    zip(statement.seats, openings).compactMap { seat, opening in
      statement.sheet.worstMargin(of: opening.position, funds: Int128(seat.deposited) - Int128(seat.withdrawn))
        .map { BatchDraft.SeatMargin(seat: seat.number, scenario: $0.scenario, surplus: $0.margin) }
    }
  }
}
