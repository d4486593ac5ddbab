// The binary bodies of the routes that relayers and shard services use.

import APIModel
import BlockSimulator
import Clearing
import Execution
import FuzzTargets
import Interchain
import Ledger
import Primitives
import Wire

extension FuzzTarget {
  private static var anchor: InterchainStory.Network { InterchainStory.told.anchor }

  /// One for each table that the story has changed.
  private static var names: [RecordName] {
    var seen: Set<TableID> = []
    return anchor.blocks.flatMap(\.executed.result.changes).filter { seen.insert($0.table).inserted }
      .map { RecordName(table: $0.table, key: $0.key) }
  }

  static let recordMessages: [FuzzTarget] = [
    decoder("records-request", { names.map { RecordsRequest([$0]) } }) { request in
      var lookup: RecordLookup = RecordLookup(request.names, bytesMax: RecordsRequest.answerBytesMax)
      lookup.search(anchor.house)
      lookup.search(anchor.system)
      for (name, value) in zip(request.names, lookup.values) where value != nil {
        precondition(
          anchor.stateTree.proof(table: name.table, key: name.key)
            .verify(root: anchor.stateTree.root, table: name.table, key: name.key, value: value),
          "a record was found that the state does not have")
      }
    },
    decoder("record-values", { [RecordValues(height: 7, time: 8, stateRoot: .zero, values: [[1, 2], nil, []])] }),
    decoder(
      "raw-blocks",
      {
        anchor.blocks.prefix(3).map {
          RawBlocks(
            head: 3, blocks: [RawBlock(proposal: $0.proposal, batches: $0.batches, stateRoot: $0.executed.stateRoot)])
        }
      }),
  ]
}
