// All that a stopped node knows of its chain: its ledger, and the later blocks in its journal (RESUME-11).

import Execution
import Ledger
import Node
import Platform
import Primitives
import Replica
import Sodium
import Storage
import Wire

/// Reads both files and changes neither.
struct StoppedLedger {
  /// Ends with the last final block that was executed.
  let final: LedgerView
  /// Goes on through the newest branch of `undecided`.
  let withUndecided: LedgerView
  /// The blocks of all branches that this node voted for, and that may have become final elsewhere.
  let undecided: [UnstoredBlock]
  /// Of the last block that this node knows to be final, whether or not it was executed.
  let finalHeight: Height
  /// Why other nodes may have later final blocks, as sentences.
  private(set) var warnings: [String] = []
  /// Which blocks of the journal were not executed, so that their transactions are neither kept nor listed; as sentences.
  private(set) var omissions: [String] = []

  /// `store` is the node's ledger, and must stay open while this is used.
  init(_ store: LMDBStore, of node: NodeSetup, extent: JournaledBlocks.Extent) throws {
    let compare = "other validators may have later blocks: export theirs too, and keep the highest state"
    var journal: [JournalRecord] = []
    do {
      journal = try Self.journal(of: node)
      if journal.isEmpty { warnings.append("this node has no journal of votes, so \(compare)") }
    } catch {
      // The ledger alone is still a state to resume from.
      warnings.append("this node's journal cannot be read (\(error)), so \(compare)")
    }
    let blocks: JournaledBlocks = try JournaledBlocks(
      in: journal, above: store, genesis: node.genesis, scheme: .ed25519, extent: extent)
    if blocks.lacksFinalBlock {
      warnings.append(
        """
        this node lacks blocks that it knows to be final: run it beside the other survivors until all show the same \
        height, and export again
        """)
    }
    let stored: Height = try store.head()?.height ?? 0
    let last: Height = blocks.final.last?.height ?? stored
    for fault in blocks.faults {
      omissions.append(
        """
        \(fault), so the last final state that this node can give is that after block \(last). Transactions of later \
        blocks may have been acknowledged, and may be missing from the list
        """)
    }
    if blocks.lacksUndecidedBlock {
      omissions.append(
        """
        this node voted for blocks after \(last) that it lacks the data to execute, so its list of undecided transactions \
        is incomplete: add the lists of the other survivors
        """)
    }
    if case .nothing = extent {
      omissions.append(
        """
        the journal was not executed, so transactions that were acknowledged after block \(stored) are neither kept nor \
        listed. The last block that this node knows to be final is \(blocks.finalHeight)
        """)
    }
    final = LedgerView(store, adding: blocks.final, certificates: blocks.certificates)
    withUndecided = LedgerView(store, adding: blocks.final + blocks.newestBranch)
    undecided = blocks.undecided
    finalHeight = blocks.finalHeight
  }

  static func journal(of node: NodeSetup) throws -> [JournalRecord] {
    let path = node.journalPath
    guard FileAccess.exists(path) else { return [] }
    let owner = NodeHome.journalOwner(try node.loadIdentityFile().file.publicKey)
    let contents = try Journal.examine(image: try Journal.image(at: path), owner: owner)
    if case .damaged(let reason) = contents.condition { throw NodeError(reason) }
    return try contents.records.map { try WireReader.decode(JournalRecord.self, from: $0) }
  }
}
