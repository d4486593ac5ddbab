// HISTORY-7: an account's books at a past cut-off. The positions come from the history's journal, and the marks from the
// ledger's cut-off state (REPORT-2), as in the daily report. It reads from disk, so it must not run on the replica's loop.

import Clearing
import HTTPTypes
import History
import Ledger
import Primitives
import Statements
import Storage
import Wire

/// One end of a period.
struct PeriodEnd: Sendable {
  /// In market time.
  let time: Timestamp
  /// The last block that it includes.
  let height: Height
}

struct PastBooks {
  private let present: PresentAccount
  private let books: AccountBooks
  private let store: LMDBStore
  private let market: MarketGenesis

  /// `books` are those of `present`, with every instrument that was held since the earliest cut-off that will be read.
  init(_ present: PresentAccount, _ books: AccountBooks, store: LMDBStore, market: MarketGenesis) {
    self.present = present
    self.books = books
    self.store = store
    self.market = market
  }

  /// The books after the last block before a whole minute, with their marks. The ledger must have a later block.
  func read(before cutOff: Timestamp) throws -> (books: AccountBooks, end: PeriodEnd) {
    guard let height = try lastHeight(before: cutOff) else { throw try tooEarly() }
    let past = try present.reader.books(books, before: cutOff)
    guard try present.reader.journalStart() <= height else { throw try tooEarly() }
    let end = PeriodEnd(time: max(cutOff, market.clockStart), height: height)
    let held = past.held
    guard !held.isEmpty else { return (past, end) }
    guard let bytes = try store.cutOff(at: height), let state = try? WireReader.decode(CutOffState.self, from: bytes),
      let valuer = state.valuer(of: held, genesis: market)
    else {
      throw APIError(
        .gone, "noMarks", "this node has no marks for \(ISO8601.format(cutOff))",
        hint: "Marks of each minute are kept for a week. Before that, use a full or half hour, or ask another node.")
    }
    return (past.marked(by: valuer.mark, total: valuer.fundingTotal), end)
  }

  /// Zero for the genesis, and nil if the block is pruned.
  private func lastHeight(before cutOff: Timestamp) throws(StoreError) -> Height? {
    guard cutOff > market.clockStart else { return 0 }
    let head = try store.head()?.height ?? 0
    let oldest = min(try store.firstHeight() ?? 0, head)
    let next = try store.firstHeight(since: market.realTime(reaching: cutOff), in: oldest..<head + 1)
    // The search can be misled by a block that is damaged, or pruned meanwhile.
    guard next > oldest, let before = try marketTime(of: next - 1), let after = try marketTime(of: next),
      before < cutOff, cutOff <= after
    else { return nil }
    return next - 1
  }

  /// Names the first minute for which both the journal and the ledger have all that is needed.
  private func tooEarly() throws(StoreError) -> APIError {
    let first = max(try present.reader.journalStart(), try store.firstHeight() ?? 0)
    // A block that the ledger has yet to commit is no later than the present.
    let time = try marketTime(of: first) ?? present.marketTime
    let earliest = ISO8601.format(time - time % Duration64.minute + Duration64.minute)
    return APIError(
      .gone, "pruned", "this node has the P&L only of periods that start at \(earliest) or later",
      hint: "Start the period then, or use a node with more history.")
  }

  private func marketTime(of height: Height) throws(StoreError) -> Timestamp? {
    try store.block(at: height).map { market.marketTime(atRealTime: $0.timestamp) }
  }
}
