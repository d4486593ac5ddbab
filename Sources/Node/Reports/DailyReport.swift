// Reads a day's books from a node's ledger, in another process than the node's (docs/spec/operations/reports.md).

import Clearing
import Consensus
import Execution
import Glibc
import Gossip
import Ledger
import Node
public import Platform
import Primitives
import Sodium
import Statements
import Storage
import Wire

public struct DailyReport {
  private let store: LMDBStore
  private let genesis: Genesis
  private let progress: Progress

  public init(configurationPath: String, progress: Progress) throws {
    let node = try NodeSetup(configurationPath: configurationPath)
    let ledger = node.configuration.node.home + "/ledger"
    setpriority(Int32(PRIO_PROCESS.rawValue), 0, 19)
    store = try FileAccess.asOwner(of: ledger) { () throws(StoreError) in
      do throws(StoreError) {
        return try LMDBStore(glancingAt: NodeHome.databasePath(ledger: ledger), chain: node.genesis.chain)
      } catch {
        throw node.namingGenesis(in: error)
      }
    }
    try store.requireConfirmed()
    (genesis, self.progress) = (node.genesis, progress)
  }

  /// Writes the day's folder into `directory`. After an error there is no new file.
  public func write(_ cutOff: CutOff, as formats: Set<ReportFormat>, into directory: String) throws -> (
    path: String, summary: ReportSummary
  ) {
    // A wrong day or directory is refused before the long part.
    _ = try ReportDay(endingAt: cutOff, in: store, head: required(store.head()), genesis: genesis)
    let folder = try ReportFolder(in: directory)
    defer { folder.discard() }
    var (books, newest) = (DayBooks(), CutOffTracker())
    let head = try load(&books, &newest)
    let day = try ReportDay(endingAt: cutOff, in: store, head: head, genesis: genesis)
    let stored = day.isFinished ? try storedState(at: day.closing.height) : newest.state
    let (opening, state) = (try storedState(at: day.opening.height), try stored ?? replay(to: day.closing.height))
    let writer = try ReportWriter(day, formats: formats, in: folder)
    var totals = state.fundingTotals
    try forEachBlock(in: day.opening.height + 1..<head.height + 1) { height, block in
      guard height <= day.closing.height else { return books.undo(block.events, totals: &totals) }
      let movements = books.book(block.events)
      try writer.addCustody(movements, of: block.events, height, genesis.market.marketTime(atRealTime: block.timestamp))
    }
    let valuer: Valuer
    do {
      valuer = try books.close(at: state, after: opening, genesis: genesis.market)
    } catch {
      throw Self.inconsistent("the \(error) that follow from the ledger's events differ from those of its state")
    }
    let summary = ReportSummary(day, books, chain: genesis.chain)
    // Under release 0.4.0, which did not store them, only a resumed chain could have payout debts.
    let debts = state.payoutDebts ?? (genesis.resume == nil ? [:] : nil)
    if debts == nil { warn("release 0.4.0 stored this cut-off without the payout debts, so their column is empty") }
    try writer.write(summary, books, at: state, valuer, debts: debts) {
      progress.update(done: $0, of: summary.accountCount, "accounts")
    }
    if let gap = day.gap(in: FileAccess.names(in: directory)) {
      warn("\(directory) has earlier days, but not \(gap); write it with --date")
    }
    return (try folder.finish(as: day.name), summary)
  }

  private func load(_ books: inout DayBooks, _ tracker: inout CutOffTracker) throws -> LedgerHead {
    var count: Int64 = 0
    let head = try store.scan(CutOffTracker.tables + [ClearingTable.positions]) {
      (table, key, value) throws(StoreError) in
      tracker.follow(table, key: key, value: value)
      do throws(WireError) { try books.load(table, key: Array(key), value: Array(value)) } catch {
        throw StoreError(.inconsistent, "A record in \(store.path) does not decode: \(error).")
      }
      count += 1
      if count.isMultiple(of: 8192) { progress.update("read \(HumanText.count(count)) records") }
    }
    return try required(head)
  }

  private func forEachBlock(in heights: Range<Height>, _ body: (Height, BlockEvents) throws -> Void) throws {
    var left = heights
    while !left.isEmpty {
      let some = try store.events(startingAt: left)
      guard !some.isEmpty else { throw ReportDay.pruned(store, genesis.market) }
      for (height, bytes) in zip(left, some) {
        guard let block = try? WireReader.decode(BlockEvents.self, from: bytes) else {
          throw Self.inconsistent("the events of block \(height) do not decode")
        }
        try body(height, block)
      }
      left = left.dropFirst(some.count)
      progress.update(done: heights.count - left.count, of: heights.count, "blocks")
    }
  }

  private func storedState(at height: Height) throws -> CutOffState? {
    try store.cutOff(at: height).flatMap { try? WireReader.decode(CutOffState.self, from: $0) }
  }

  /// For a cut-off without a stored state. It takes the node's memory, and the time of all blocks since the genesis.
  private func replay(to last: Height) throws -> CutOffState {
    guard try store.firstHeight() == 0 else {
      throw CommandFailure(
        .failed, "the ledger has neither the prices of block \(last) nor all the blocks that they follow from",
        hint:
          "release 0.3.0 did not store them; use a node that was upgraded earlier, or one with every block from height 0"
      )
    }
    warn("the prices of block \(last) are not stored, so the chain is executed again, with as much memory as the node")
    let founded = InMemoryStore()
    var replay = BlockReplay(after: try LedgerState(of: founded, genesis: genesis, scheme: .ed25519))
    var tracker = CutOffTracker()
    tracker.follow(founded.allRecords())
    for height in stride(from: 1, through: last, by: 1) {
      guard let block = try store.block(at: height) else { throw ReportDay.pruned(store, genesis.market) }
      let committee = replay.committee
      let executed = replay.apply(block) {
        TransactionCheck.run(
          all: $0.batch.transactions, chain: committee.chain, scheme: .ed25519, rules: committee.protocolRules)
      }
      guard let executed else { throw Self.inconsistent("block \(height) does not give its stored state root") }
      tracker.follow(executed.result.changes)
      progress.update(done: Int(height), of: Int(last), "blocks executed again for the cut-off's prices")
    }
    return try required(tracker.state)
  }

  private func warn(_ text: String) {
    progress.finish()
    Terminal.error.line("warning: " + printable(text))
  }

  private func required<Value>(_ value: Value?) throws -> Value {
    guard let value else { throw CommandFailure(.failed, "\(store.path) has no state yet", hint: "start the node") }
    return value
  }

  private static func inconsistent(_ message: String) -> CommandFailure {
    CommandFailure(.failed, message, hint: "no report was written; run `novation doctor`, or use another node")
  }
}
