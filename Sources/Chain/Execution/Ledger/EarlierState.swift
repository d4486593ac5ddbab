// CLOCK-4 (docs/spec/protocol/liveness.md): the state from which a chain that is ahead of the clocks resumes.

import Clearing
import Consensus
import Gossip
public import Ledger
public import Primitives
public import Sodium
import Wire

/// The state after a chain's last block before some time, and what a chain that resumes from it gives up.
///
/// The block follows from the headers alone. Nodes keep votes and certificates for different blocks, so a choice by those would
/// differ between them.
public struct EarlierState: Sendable {
  public let state: ExportedState
  /// The final blocks after it.
  public let droppedBlocks: UInt64
  /// The withdrawals that those blocks made payable, and then their other payments in order.
  public let droppedPayments: [DroppedPayment]

  /// A ledger keeps only its newest state, so this executes its blocks again, from the state of `base`: an empty store for the
  /// genesis, or an older ledger of the chain. Memory is that of the state, and time that of the blocks since `base`.
  public init(
    of store: any LedgerStore, before time: Timestamp, base: any LedgerStore, genesis: Genesis, scheme: SignatureScheme,
    progress: (_ height: Height, _ last: Height) -> Void = { _, _ in }
  ) throws(StoreError) {
    let last = try Self.lastBlock(in: store, before: time)
    var replay = BlockReplay(after: try LedgerState(of: base, genesis: genesis, scheme: scheme))
    guard replay.header.height <= last.height else {
      throw StoreError(
        .missing, "The backup is at block \(replay.header.height), after block \(last.height).",
        advice: "Give an older backup.")
    }
    var records: [[UInt8]: RecordChange] = [:]
    for record in try base.allRecords() { records[[record.table.rawValue] + record.key] = record }
    while replay.header.height < last.height {
      progress(replay.header.height, last.height)
      for change in try Self.applyNext(of: store, to: &replay, scheme) {
        records[[change.table.rawValue] + change.key] = change.value == nil ? nil : change
      }
    }
    state = try ExportedState(
      of: store, chain: genesis.chain, at: last.height,
      records: records.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value))
    let head = try store.head()
    let (headHeight, headTime) = (head?.height ?? last.height, head?.timestamp ?? last.timestamp)
    droppedBlocks = headHeight - last.height
    let house = replay.executor.clearing
    let matured = house.withdrawals(from: 0, limit: .max)
      .filter { !$0.record.isAuthorised(at: house.timestamp) && $0.record.isAuthorised(at: headTime) }
      .map {
        DroppedPayment(
          height: $0.record.height, kind: "withdrawalPayable", subject: "\($0.number)", account: $0.record.account,
          amount: $0.record.amount)
      }
    droppedPayments = try matured + Self.payments(in: store, after: last.height)
  }

  private static func lastBlock(in store: any LedgerStore, before time: Timestamp) throws(StoreError) -> StoredBlock {
    let head = try store.head()
    if let head, head.timestamp < time {
      throw StoreError(
        .missing, "The ledger ends before that time, with block \(head.height), so other nodes may have later blocks.",
        advice: "Use a node that has a block from that time on, or omit --before to export this node's last state.")
    }
    var height = head?.height ?? 0
    while height > 0, let block = try store.block(at: height) {
      if block.timestamp < time { return block }
      height -= 1
    }
    throw StoreError(
      .missing, "The ledger has no block before that time.", advice: "Use the ledger of a node that keeps more history."
    )
  }

  private static func applyNext(of store: any LedgerStore, to replay: inout BlockReplay, _ scheme: SignatureScheme)
    throws(StoreError) -> [RecordChange]
  {
    let (height, committee) = (replay.header.height + 1, replay.committee)
    guard let stored = try store.block(at: height) else {
      throw StoreError(
        .missing, "The ledger does not have block \(height).",
        advice: "Start from a backup of a block that the ledger still has: --from BACKUP.")
    }
    let executed = replay.apply(stored) {
      TransactionCheck.run(
        all: $0.batch.transactions, chain: committee.chain, scheme: scheme, rules: committee.protocolRules)
    }
    guard let executed else {
      throw StoreError(
        .inconsistent, "Block \(height) does not give the state root that was stored with it.",
        advice: "Use another node's ledger, or a later backup.")
    }
    return executed.result.changes
  }

  private static func payments(in store: any LedgerStore, after last: Height) throws(StoreError) -> [DroppedPayment] {
    var found: [DroppedPayment] = []
    for height in stride(from: last + 1, through: try store.head()?.height ?? 0, by: 1) {
      guard let bytes = try store.events(at: height), let block = try? WireReader.decode(BlockEvents.self, from: bytes)
      else { throw StoreError(.inconsistent, "The events of block \(height) are missing or damaged.") }
      found += block.events.compactMap { DroppedPayment($0.kind, at: height) }
    }
    return found
  }
}
