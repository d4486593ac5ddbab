// From the chunks of a state to a ledger (rule CKPT-5 of docs/spec/protocol/consensus.md).

import Execution
public import Ledger
public import Primitives
import Wire

/// The commits that fill a store from an archive which holds every chunk of a checkpoint. They may be made in one thread
/// while another one commits those before.
///
/// The store is empty, or was being filled before: records come in the order of their keys, and it goes on after the last
/// one. The last commit is that of the block, so that a store that is not finished has no head, and one that is stays as
/// it is.
public struct StateLoading: Sendable {
  /// Records in memory, in bytes: the node will need more than that when it starts with them.
  public static let bytesMax = 2 << 30
  private static let recordsAtOnce = 1 << 17

  private let checkpoint: Checkpoint
  private let archive: any StateArchive
  private let chain: Digest
  private let name: Digest
  /// Where the records are divided: each part ends with such a one.
  private var ends: ArraySlice<RecordChange?>
  /// Bytes of a part, more or less.
  private let partBytes: Int
  private var reached: RecordChange?
  private var pile = RecordPile(bytes: 0)
  private var taken = 0
  private var isOver: Bool

  public init(
    of checkpoint: Checkpoint, in archive: any StateArchive, for store: any LedgerStore, chain: Digest,
    bytesMax: Int = Self.bytesMax
  ) throws(StoreError) {
    (self.checkpoint, self.archive, self.chain) = (checkpoint, archive, chain)
    name = checkpoint.manifest.name
    isOver = false
    if let head = try store.head() {
      guard head.height == checkpoint.height, head.stateRoot == checkpoint.manifest.root else {
        throw StoreError(.damaged, "The ledger created for the fetched state contains a different state.")
      }
      isOver = true
    }
    if let arriving = try store.meta(LedgerMeta.arriving).flatMap({ try? WireReader.decode(Arriving.self, from: $0) }) {
      guard arriving.manifest == name else {
        throw StoreError(.inconsistent, "The store holds parts of another state.")
      }
      reached = arriving.last
    }
    let (samples, bytes): ([Sample], Int) = try Self.sample(archive, of: checkpoint.manifest, every: bytesMax / 1024)
    let parts: Int = max(1, (bytes + bytesMax - 1) / max(1, bytesMax))
    var found: [RecordChange?] = []
    var covered: Int = 0
    for sample in samples where found.count + 1 < parts {
      covered += sample.bytes
      if covered >= bytes / parts * (found.count + 1) { found.append(sample.key) }
    }
    ends = (found + [nil])[...]
    partBytes = bytes / parts + bytes / parts / 8
  }

  /// A key that stands for so many bytes of records.
  private struct Sample {
    let key: RecordChange
    let bytes: Int
  }

  /// Keys at every `step` bytes of the state, ascending, and the bytes of the state. BOUND-2: users decide what a single chunk
  /// holds, so all of them are read.
  private static func sample(
    _ archive: any StateArchive, of manifest: StateManifest, every step: Int
  ) throws(StoreError) -> ([Sample], Int) {
    var samples: [Sample] = []
    var (total, unsampled): (Int, Int) = (0, 0)
    for chunk in manifest.chunks {
      let records: [UInt8] = try read(chunk, in: archive)
      total += records.count
      try scan(records, chunk) { table, key, value in
        // A table number and two lengths precede key and value.
        unsampled += 9 + key.count + value.count
        guard unsampled >= step else { return true }
        samples.append(Sample(key: RecordChange(table: table, key: Array(key), value: nil), bytes: unsampled))
        unsampled = 0
        return true
      }
    }
    return (samples.sorted { RecordCoding.precedes($0.key, $1.key.table, $1.key.key) }, total)
  }

  /// Nil after the last one.
  public mutating func next() throws(StoreError) -> LedgerCommit? {
    if isOver { return nil }
    while taken == pile.count {
      guard let end = ends.popFirst() else {
        isOver = true
        return checkpoint.lastCommit(chain: chain)
      }
      // What comes before was in the parts before this one.
      if let end, let reached, !RecordCoding.precedes(reached, end.table, end.key) { continue }
      try gather(upTo: end)
    }
    let some = pile.records(taken..<min(pile.count, taken + Self.recordsAtOnce))
    taken += some.count
    reached = some.last ?? reached
    let arriving = reached.map { Arriving(manifest: name, last: $0).wireBytes }
    return LedgerCommit(changes: some, meta: [LedgerMeta.arriving: arriving ?? []])
  }

  /// All records after the last one that was taken, up to `end`.
  private mutating func gather(upTo end: RecordChange?) throws(StoreError) {
    let after = reached
    var next = RecordPile(bytes: partBytes)
    for chunk in checkpoint.manifest.chunks {
      try Self.scan(try Self.read(chunk, in: archive), chunk) { table, key, value in
        if let after, !RecordCoding.precedes(after, table, key) { return true }
        if let end, RecordCoding.precedes(end, table, key) { return false }
        next.add(table, key, value)
        return true
      }
    }
    next.sort()
    (pile, taken) = (next, 0)
  }

  private static func damage(_ chunk: Int) -> StoreError {
    StoreError(.damaged, "Chunk \(chunk) of the fetched state is missing or damaged.")
  }

  private static func read(_ chunk: Int, in archive: any StateArchive) throws(StoreError) -> [UInt8] {
    guard let bytes = try archive.read(UInt32(truncatingIfNeeded: chunk)) else { throw damage(chunk) }
    return bytes
  }

  private static func scan(
    _ bytes: [UInt8], _ chunk: Int,
    _ body: (_ table: TableID, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Bool
  ) throws(StoreError) {
    do throws(WireError) { try RecordCoding.scan(bytes, body) } catch { throw damage(chunk) }
  }

  /// How far a ledger is made of a state: up to this record, whose value is left out.
  private struct Arriving: WireCodable {
    var manifest: Digest
    var last: RecordChange

    init(manifest: Digest, last: RecordChange) {
      self.manifest = manifest
      self.last = RecordChange(table: last.table, key: last.key, value: nil)
    }
    func encode(to writer: inout WireWriter) {
      writer.write(manifest)
      RecordCoding.write(last, to: &writer)
    }
    init(from reader: inout WireReader) throws(WireError) {
      manifest = try reader.readBytes32()
      last = try RecordCoding.read(after: nil, from: &reader)
    }
  }
}
