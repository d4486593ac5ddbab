// REPORT-2: picks the blocks that end a minute of market time, so that their cut-off states are committed with them.

import Clearing
import Ledger
import Primitives
import Statements
import Storage
import Wire

struct CutOffRecorder {
  private let market: MarketGenesis
  private var tracker: CutOffTracker
  private var last: LedgerHead

  /// Nil if the ledger is empty or cannot be read.
  init?(following store: LMDBStore, market: MarketGenesis) {
    var tracker = CutOffTracker()
    guard let head = try? store.scan(CutOffTracker.tables, { tracker.follow($0, key: $1, value: $2) }) else {
      return nil
    }
    (self.market, self.tracker, last) = (market, tracker, head)
  }

  /// Only the next block shows that a block was the last of its minute. `commit` has one list of changes for each block.
  mutating func follow(_ commit: LedgerCommit) -> [StoredCutOff] {
    var found: [StoredCutOff] = []
    for (block, changes) in zip(commit.blocks, commit.changeLists) {
      let (then, now) = (market.marketTime(atRealTime: last.timestamp), market.marketTime(atRealTime: block.timestamp))
      if then / Duration64.minute < now / Duration64.minute, let state = tracker.state {
        let endsHalfHour = then / (Duration64.hour / 2) < now / (Duration64.hour / 2)
        found.append(
          StoredCutOff(height: last.height, marketTime: then, endsHalfHour: endsHalfHour, bytes: state.wireBytes))
      }
      tracker.follow(changes)
      last = LedgerHead(of: block)
    }
    return found
  }
}
