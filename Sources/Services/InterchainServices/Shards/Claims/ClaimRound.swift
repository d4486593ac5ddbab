// A watcher's claims on behalf of every owner who is owed something.

import Clearing
import Logging
import Platform
import Primitives
import Segments
import Shards

struct ClaimRound {
  /// Claims sent at once, in one pass. Challenges come between passes.
  private static let batchSize: Int = 32

  /// The accepted checkpoint of the last round, and whether that round was for exits.
  private var basis: (checkpoint: UInt64, isExit: Bool)?
  private var owed: [(owner: AccountID, amount: Amount)] = []
  /// When to look for unpaid owners again although nothing new is accepted; nil once all are paid.
  private var nextRound: Instant?

  mutating func pass(_ view: AnchorView, accepted: ShardState, in session: ShardSession) async throws {
    let isExit: Bool = session.payouts != nil
    // While the shard is being valued, the anchor takes neither kind of claim.
    guard isExit ? view.record.status == .finished : [.open, .closed].contains(view.record.status) else { return }
    if basis?.checkpoint != accepted.checkpoint.number || basis?.isExit != isExit {
      (basis, owed, nextRound) = ((accepted.checkpoint.number, isExit), [], 0)
    }
    if owed.isEmpty, let due = nextRound, Clock.monotonic >= due {
      let totals: [(owner: AccountID, total: Amount)] =
        session.payouts?.payouts.map { ($0.owner, $0.entitlement) } ?? accepted.records.sentHome
      let paid: [Amount] = try await session.anchor.reader.paid(to: totals.map(\.owner), by: view.record.id)
      owed = zip(totals, paid).filter { $0.total > $1 }.map { ($0.owner, $0.total &- $1) }
      // What the allowance holds back is tried again after a segment period.
      nextRound = owed.isEmpty ? nil : Clock.monotonic.saturatingAdding(view.record.terms.periods.segment)
    }
    let batch: [(owner: AccountID, amount: Amount)] = owed.suffix(Self.batchSize)
    owed.removeLast(batch.count)
    try await send(batch, under: accepted, in: session)
  }

  /// One owner's refusal does not hold up the others.
  private mutating func send(
    _ batch: [(owner: AccountID, amount: Amount)], under state: ShardState, in session: ShardSession
  ) async throws {
    let (anchor, log, payouts): (AnchorLink, Logger, PayoutTree?) = (session.anchor, session.log, session.payouts)
    let failures: [any Error] = await withTaskGroup(of: (any Error)?.self) { group in
      for (owner, amount) in batch {
        let claim: ShardAction? =
          if let payouts {
            payouts.claim(for: owner).map(ShardAction.exit)
          } else {
            state.records.claim(for: owner, under: state.checkpoint).map(ShardAction.claim)
          }
        guard let claim else { continue }
        group.addTask {
          do {
            guard try await anchor.send(claim) else { return nil }
          } catch {
            return error
          }
          log.info(
            payouts == nil ? "claimed cash sent home" : "claimed an exit payout",
            metadata: ["owner": "\(owner.hex)", "owed": "\(Decimal.format(amount, scale: Decimal.moneyScale))"])
          return nil
        }
      }
      return await group.reduce(into: []) { if let failure = $1 { $0.append(failure) } }
    }
    guard let failure = failures.first else { return }
    if failures.contains(where: { ($0 as? AnchorLink.Refusal)?.code == .overAllowance }) { owed = [] }
    throw failure
  }
}
