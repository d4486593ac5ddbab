// A member and a client who collude to withdraw one unit more than the seat's margin allows, to show what the network does about it.

public import APIModel
import BookWallet
import Books
import Clearing
import Client
import DevTools
import Platform
import Primitives
import ZeroKnowledge

extension DevnetBook {
  /// One batch, as `devnet overdraw --json` prints it.
  public struct Attempt: Codable, Sendable {
    public var sheet: UInt64
    public var withdrawal: String
    /// What the seat has left in its worst scenario.
    public var surplus: String
    /// Of the block that judged the batch.
    public var height: UInt64
    /// Null if the batch was committed.
    @Nullable public var refusal: String?
    /// The text of the batch's file for `novation verify`. It is not printed.
    public var file: String = ""

    private enum CodingKeys: String, CodingKey { case sheet, withdrawal, surplus, height, refusal }
  }

  /// Submits a batch that leaves `seat` one unit short, with a well-formed proof. If the network refuses it, submits the
  /// batch with one unit less withdrawn against the same sheet, which shows that this unit was the reason.
  public func overdraw(seat: UInt32, progress: @escaping (String) -> Void) async throws -> [Attempt] {
    let lock: WalletLock = try member.lockForProving()
    let sender: BatchSender = BatchSender(api: api, wallet: member, key: memberKey)
    let state: BookState = try await sender.takeSheet()
    let pool: PoolHoldings = try await sender.pool(of: state)
    let client: SeatHolder = try client(of: try state.activeSeat(numbered: seat))
    let before: BatchDraft = try member.draft(state: state, pool: pool)
    guard before.shortSeats.isEmpty, let free: Amount = before.surplus(of: seat), free > 0 else {
      throw DevnetError("seat \(seat) has nothing to withdraw, or a seat is short of margin already")
    }
    var attempts: [Attempt] = []
    var base: UInt64?
    for excess in [Amount(1), 0] {
      let offer: Offer = try member.offer(
        PrivateTrade(withdrawal: free + excess), seat: seat, key: memberKey, state: state, after: base, allowShort: true
      )
      let signed: Offer = try client.wallet.sign(offer, key: client.key, state: state, replacing: base != nil)
      try member.record(signed, state: state, allowShort: true)
      base = offer.previous
      let draft: BatchDraft = try member.draft(state: state, pool: pool)
      let batch: BookBatch = try await draft.prove(dishonestly: excess > 0) {
        progress("batch \(attempts.count + 1), range proof \($0) of \($1)")
      }
      let file: String = try await api.batchFile(batch, of: number, timeout: Self.timeout)
      let sheet: UInt64 = state.book.sheets
      let outcome: BatchOutcome = try await sender.outcome(sheet: sheet, after: sender.submit(batch, sheet: sheet)) {
        _ in
        progress("batch \(attempts.count + 1) waits for its verdict")
      }
      attempts.append(
        Attempt(
          sheet: sheet, withdrawal: money(free + excess), surplus: money(draft.surplus(of: seat) ?? 0),
          height: outcome.height, refusal: outcome.refusal?.name, file: file))
      if outcome.refusal == nil { break }
    }
    lock.release()
    return attempts
  }
}

extension BatchDraft {
  fileprivate func surplus(of seat: SeatNumber) -> Amount? {
    margins.first { $0.seat == seat }.flatMap { Amount(exactly: $0.surplus) }
  }
}
