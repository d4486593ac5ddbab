// Whether a ledger has the events of all its blocks: each block's name those before, and the certified state the last ones.

import Clearing
import Execution
import Ledger
import Primitives
import Storage
import Wire

enum EventAudit {
  case whole(ClosedRange<Height>)
  /// What is wrong, and where.
  case broken(String)
  /// The ledger has no block that has events.
  case none

  static func run(_ store: LMDBStore, genesis: Genesis?, progress: (String) -> Void) throws -> EventAudit {
    guard let (head, last) = try newest(store), let first = try store.firstHeight() else { return .none }
    // The block at which a ledger begins (genesis, or a checkpoint) may have none.
    let begin = max(first, genesis?.base ?? 0) + 1
    guard begin <= head else { return .none }
    var known: Digest?
    for height in begin...head {
      guard let bytes = try store.events(at: height), let link = try? WireReader.decode(BlockEvents.self, from: bytes)
      else {
        // A node that runs may have forgotten them meanwhile.
        if let first = try store.firstHeight(), height <= first {
          known = nil
          continue
        }
        return .broken("the events of block \(height) are missing or damaged")
      }
      guard known == nil || link.previous == known else {
        return .broken("the events of block \(height) do not chain to those of the previous block")
      }
      known = BlockEvents.hash(of: bytes)
      if height % 4096 == 0 { progress("events: \(height) of \(head) blocks") }
    }
    guard known == last.events else {
      return .broken("the state at height \(head) does not match the stored events")
    }
    return .whole(begin...head)
  }

  /// The newest block and what the state says of it, both of one moment although a node may go on meanwhile.
  private static func newest(_ store: LMDBStore) throws -> (Height, BlockRecord)? {
    while true {
      guard let head = try store.head(),
        let state = try store.record(table: SystemTables().blocks.id, key: SystemKey().wireBytes),
        let last = try? WireReader.decode(BlockRecord.self, from: state)
      else { return nil }
      if try store.head() == head { return (head.height, last) }
    }
  }
}
