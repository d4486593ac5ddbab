// RESUME-8: what a network gives up, and must reconcile, if it goes on from a given state.

package import Clearing
public import Execution
import Interchain
package import Ledger
public import Primitives

public struct ResumptionReport: Codable, Sendable {
  public struct Entry: Codable, Sendable {
    /// Of the block; absent where only the outcome of all dropped blocks is known.
    public var height: Height?
    public var kind: String
    public var subject: String?
    public var account: String?
    /// In USD.
    public var amount: String?
    public var detail: String?

    init(
      _ kind: String, _ subject: String? = nil, account: AccountID? = nil, amount: Amount? = nil, detail: String? = nil
    ) {
      (self.kind, self.subject, self.account, self.detail) = (kind, subject, account?.hex, detail)
      self.amount = amount.map { Decimal.format($0, scale: Decimal.moneyScale) }
    }
  }

  /// The last block that was read, and a sentence on what that leaves unknown.
  public let knownThrough: Height
  public let unknown: String
  /// The first withdrawal number that the state has not used.
  public let nextWithdrawal: UInt64
  /// What is open in the state, and may have been paid, claimed or revoked since.
  public let openWithdrawals: [Entry]
  public let openSwaps: [Entry]
  public let delegatedKeys: [Entry]
  /// The links that stop. Their peers cannot learn of that, so each sponsor must halt its link there (LINK-10).
  public let openLinks: [Entry]
  /// What the known later blocks decided.
  public let dropped: [Entry]
  /// RESUME-11: the transactions of the blocks that this node voted for and did not see become final. Another node may have
  /// acknowledged them. One that is on several branches is listed for each, and `dropped` has the effects of the newest branch.
  public let undecided: [Entry]
  /// All their events, counted by kind.
  public let droppedEvents: [String: Int]

  /// Of a state whose later blocks are not at hand.
  public init(_ state: ExportedState) { self.init(state.records, later: nil, underlyings: []) }

  /// `later`: a ledger of the same chain, which may go on after `records`. What it cannot give is reported as unknown.
  /// `undecided`: the blocks that are not known to be final, of which `later` ends with one branch.
  package init(
    _ records: [RecordChange], later: (any LedgerStore)?, undecided: [UnstoredBlock] = [],
    underlyings: [UnderlyingTerms]
  ) {
    self.undecided = undecided.flatMap { block in
      block.executed.result.outcomes.map { outcome in
        var entry = Entry("transaction", outcome.hash.hex, detail: "\(outcome.status)")
        entry.height = block.height
        return entry
      }
    }
    let state = StateRecords(records)
    let blocks = DroppedBlocks(after: state, in: later, underlyings: underlyings)
    (knownThrough, dropped, droppedEvents) = (blocks.last, blocks.decisions, blocks.eventCounts)
    nextWithdrawal = state.totals?.nextWithdrawal ?? 1
    unknown =
      blocks.gaps.map { "\($0) cannot be read. " }.joined() + """
        Whatever the chain decided after block \(blocks.last) is unknown here: payouts, deposits, swap claims, link \
        transfers, trades, cancels, key revocations, and changes of validators or the market.
        """
    let withdrawals: [(WithdrawalKey, WithdrawalRecord)] = state.rows(ClearingTable.withdrawals)
    openWithdrawals = withdrawals.sorted { $0.0.number < $1.0.number }.map { key, record in
      let destination = String(validating: record.destination, as: UTF8.self) ?? Hex.encode(record.destination)
      var entry = Entry(
        "withdrawal", "\(key.number)", account: record.account, amount: record.amount, detail: "to \(destination)")
      entry.height = record.height
      return entry
    }
    let swaps: [(AccountKey, SwapLocksRecord)] = state.rows(SwapLocksRecord.table)
    openSwaps = swaps.flatMap(\.1.locks).map {
      Entry("swap", $0.hash.hex, account: $0.payer, amount: $0.amount, detail: "to \($0.recipient.hex)")
    }
    let links: [(LinkID, Link)] = state.rows(LinkTable.links)
    openLinks = links.filter { $1.state != .resumed }.map { id, link in
      Entry(
        "link", id.hex, account: link.local.account, amount: link.escrow,
        detail: "to chain \(link.peer.chain.hex), whose link account is \(link.peer.account.hex)")
    }
    let keys: [(AccountKey, DelegationsRecord)] = state.rows(Delegations().tables.delegations.id)
    delegatedKeys = keys.flatMap { owner, record in
      record.delegations.map { Entry("delegatedKey", $0.key.hex, account: owner.id) }
    }
  }
}
