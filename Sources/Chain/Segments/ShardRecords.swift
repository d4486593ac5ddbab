// A shard's state as the anchor's validators keep it: records and their tree, without an engine.

import Clearing
public import Execution
public import Ledger
public import Primitives
public import Shards
import Sodium
import Threshold
import Wire

/// Immutable, so the accepted state stays usable while later ones are derived from it.
public struct ShardRecords: Sendable {
  let list: RecordList
  let tree: StateTree

  init(list: RecordList, tree: StateTree) {
    self.list = list
    self.tree = tree
  }

  /// The state before block 1. Throws `wrongState` unless an engine can be founded on the genesis.
  public init(genesis: Genesis) throws(SegmentFault) {
    guard genesis.resume == nil, genesis.validators.map(\.key) == genesis.market.validators,
      genesis.market.fault() == nil, genesis.keys.fault() == nil
    else { throw .wrongState }
    let store: InMemoryStore = InMemoryStore()
    // The scheme is in no record.
    guard let state = try? LedgerState(of: store, genesis: genesis, scheme: .ed25519) else { throw .wrongState }
    self.init(list: try RecordList().applying(store.allRecords()).list, tree: state.tree)
  }

  /// Hashes every record. The caller compares `root` with a checkpoint's.
  public init(snapshot: [UInt8]) throws(SegmentFault) {
    list = try RecordList(snapshot: snapshot)
    var builder: StateTree.Builder = StateTree.Builder(count: list.count)
    for index in 0..<list.count {
      list.withEntry(index) { builder.add(table: $0.table, key: $0.key, value: $0.value) }
    }
    tree = builder.finish()
  }

  /// All records in the form of `RecordCoding`; at most `SegmentLimits.stateBytesMax`. Nothing is copied.
  public var snapshot: [UInt8] { list.bytes }
  public var root: Digest { tree.root }
  public var count: Int { list.count }

  public func value(table: TableID, key: [UInt8]) -> [UInt8]? { list.value(table: table, key: key) }
  public func proof(table: TableID, key: [UInt8]) -> StateProof { tree.proof(table: table, key: key) }

  // MARK: Following

  /// SEG-3: the records after a segment, if its changes give the checkpoint's root. It executes nothing.
  public func following(_ segment: [UInt8], to checkpoint: ShardCheckpoint) throws(SegmentFault) -> ShardRecords {
    guard segment.count <= SegmentLimits.segmentBytesMax else { throw .segmentTooLarge }
    guard Segment.hash(of: segment) == checkpoint.segment else { throw .wrongBytes }
    var reader: WireReader = WireReader(segment)
    guard let changes = try? Segment.readChanges(from: &reader) else { throw .malformed }
    let next: ShardRecords = try applying(changes)
    guard next.root == checkpoint.stateRoot else { throw .wrongRoot }
    return next
  }

  /// `changes` are strictly ascending, as in a `Segment`.
  public func applying(_ changes: [RecordChange]) throws(SegmentFault) -> ShardRecords {
    let (list, effective): (RecordList, [RecordChange]) = try list.applying(changes)
    var tree: StateTree = tree
    tree.update(effective)
    return ShardRecords(list: list, tree: tree)
  }

  // MARK: Claims

  /// What each owner has sent home in all, ascending by owner.
  public var sentHome: [(owner: AccountID, total: Amount)] {
    list.indices(of: ShardTable.sentHome).compactMap { index in
      let (key, value): ([UInt8], [UInt8]) = list.withEntry(index) { (Array($0.key), Array($0.value)) }
      guard let owner = try? WireReader.decode(AccountID.self, from: key),
        let total = try? WireReader.decode(TotalRecord.self, from: value)
      else { return nil }
      return (owner, total.amount)
    }
  }

  /// `checkpoint` is the one that has these records. Nil if the owner has sent nothing home.
  public func claim(for owner: AccountID, under checkpoint: ShardCheckpoint) -> HomeClaim? {
    let key: [UInt8] = owner.wireBytes
    guard let value = value(table: ShardTable.sentHome, key: key),
      let total = try? WireReader.decode(TotalRecord.self, from: value)
    else { return nil }
    return HomeClaim(
      shard: checkpoint.chain, checkpoint: checkpoint.number, owner: owner, sentHome: total.amount,
      path: proof(table: ShardTable.sentHome, key: key))
  }
}
