// A shard's records at a checkpoint, from the files of a local archive.

public import Execution
import Primitives
public import Segments
import Shards
import Wire

public struct ShardState: Sendable {
  public let checkpoint: ShardCheckpoint
  /// Their root is the checkpoint's.
  public let records: ShardRecords

  package init(checkpoint: ShardCheckpoint, records: ShardRecords) {
    self.checkpoint = checkpoint
    self.records = records
  }
}

/// The segment is the one that the checkpoint names, but its changes do not lead to the checkpoint. No source can help.
package struct RefusedSegment: Error, CustomStringConvertible {
  let number: UInt64
  let fault: SegmentFault

  package var description: String { "segment \(number) is refused: \(fault)" }
}

extension ShardCheckpoint {
  /// Not for checkpoint 0.
  var predecessorID: CheckpointID { CheckpointID(shard: chain, number: number &- 1, hash: predecessor) }
}

extension ArchiveFile {
  package init(_ genesis: Genesis, terms: ShardTerms) throws(ArchiveFault) {
    try self.init(.genesis, of: terms.genesisCheckpoint, payload: genesis.wireBytes)
  }

  /// Throws unless the genesis is that of the checkpoint's chain.
  func genesis() throws(ArchiveFault) -> Genesis {
    guard let genesis = try? WireReader.decode(Genesis.self, from: payload), genesis.chain == header.checkpoint.chain,
      genesis.fault() == nil
    else { throw ArchiveFault("it is not the shard's genesis") }
    return genesis
  }

  /// Of a genesis or a snapshot. Throws unless the records have the checkpoint's root.
  func state() throws(ArchiveFault) -> ShardState {
    let records: ShardRecords? =
      try? header.item == .genesis ? ShardRecords(genesis: genesis()) : ShardRecords(snapshot: payload)
    guard let records, records.root == header.checkpoint.stateRoot else {
      throw ArchiveFault("its records do not have the checkpoint's root")
    }
    return ShardState(checkpoint: header.checkpoint, records: records)
  }
}

extension ShardArchive {
  public func genesis() throws -> Genesis { try file(.genesis).genesis() }

  /// The newest checkpoint that the stored segments lead to, from the newest snapshot or the genesis.
  public var tip: ShardCheckpoint? { tip(fromAtMost: .max) }

  /// The same, without the snapshots after checkpoint `base`.
  func tip(fromAtMost base: UInt64) -> ShardCheckpoint? {
    // No successor vouches for the last header. If its file is damaged, that is absent in the next round.
    reach(fromAtMost: base).flatMap { (try? file($0))?.header.checkpoint ?? tip(fromAtMost: base) }
  }

  /// The file of that tip, by the headers alone.
  func reach(fromAtMost base: UInt64) -> ArchiveItem? {
    var item: ArchiveItem = snapshots.last { $0 <= base }.map(ArchiveItem.snapshot) ?? .genesis
    guard var tip: Entry = self[item] else { return nil }
    while let next = self[.segment(item.number &+ 1)], next.checkpoint.predecessor == tip.hash {
      (item, tip) = (.segment(next.checkpoint.number), next)
    }
    return item
  }

  /// The records at `target`: from `known` if the stored segments lead from there, or else from the nearest snapshot.
  public func state(at target: CheckpointID, from known: ShardState? = nil) throws -> ShardState {
    var state: ShardState
    let path: [ShardCheckpoint]
    if let known, let onward = segments(to: target, until: { [id = known.checkpoint.id] in $0 == id }) {
      (state, path) = (known, onward)
    } else if let onward = segments(to: target, until: holdsRecords) {
      (state, path) = (try records(at: onward.first?.predecessorID ?? target), onward)
    } else {
      throw ArchiveFault("the archive lacks files that lead to checkpoint \(target.number)")
    }
    for checkpoint in path {
      try Task.checkCancellation()
      state = try follow(state, to: checkpoint)
    }
    return state
  }

  /// Whether a snapshot, or the genesis, has the records at this checkpoint.
  func holdsRecords(at id: CheckpointID) -> Bool { self[Self.recordsItem(id)]?.hash == id.hash }

  /// The checkpoint, if its segment is stored.
  package func segment(_ id: CheckpointID) -> ShardCheckpoint? {
    self[.segment(id.number)].flatMap { $0.hash == id.hash ? $0.checkpoint : nil }
  }

  private static func recordsItem(_ id: CheckpointID) -> ArchiveItem {
    id.number == 0 ? .genesis : .snapshot(id.number)
  }

  /// Walks back along the predecessors. The result is ascending; nil if a segment is missing.
  private func segments(to target: CheckpointID, until isStart: (CheckpointID) -> Bool) -> [ShardCheckpoint]? {
    var path: [ShardCheckpoint] = []
    var cursor: CheckpointID = target
    while !isStart(cursor) {
      guard let checkpoint = segment(cursor) else { return nil }
      path.append(checkpoint)
      cursor = checkpoint.predecessorID
    }
    return path.reversed()
  }

  private func records(at id: CheckpointID) throws -> ShardState {
    let stored: ArchiveFile = try file(Self.recordsItem(id))
    do { return try stored.state() } catch { throw discard(stored.header.item, because: error.description) }
  }

  private func follow(_ state: ShardState, to checkpoint: ShardCheckpoint) throws -> ShardState {
    let item: ArchiveItem = .segment(checkpoint.number)
    let segment: [UInt8] = try payload(of: item)
    do {
      return ShardState(checkpoint: checkpoint, records: try state.records.following(segment, to: checkpoint))
    } catch {
      if error == .wrongBytes { throw discard(item, because: error.description) }
      throw RefusedSegment(number: checkpoint.number, fault: error)
    }
  }
}
