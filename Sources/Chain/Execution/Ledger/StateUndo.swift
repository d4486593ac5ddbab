// The way back from a ledger's last state to its last certified one (PROOF-3 of docs/spec/cryptography/proofs.md).

public import Ledger
import Primitives
import Wire

/// A record is proven only by the certificate of exactly its state, and a ledger keeps only its newest state. So a commit that
/// goes beyond the last certificate also notes the values that it overwrites.
///
/// For example, block 140 is certified and the ledger ends at 143. The note then has three steps, with the former values of the
/// records that blocks 141, 142 and 143 changed. There is a step for each block, because the certificate of 142 may yet arrive.
struct StateUndo: WireCodable {
  static let note: String = "undo"
  /// A network that goes further without a certificate has lost its key or its signers, and must not pay for that in every commit.
  /// Pruning keeps more blocks than this.
  static let blocksMax: Height = 96
  static let changesMax: Int = 1 << 18

  /// The ledger's last block when this was written.
  private var head: Height
  /// For each of the blocks up to `head`, oldest first: the changes that take it back.
  private var steps: [[RecordChange]]

  /// Has no steps if the ledger lacks the note, or if a release that does not write it has added blocks since.
  init(in store: any LedgerStore) throws(StoreError) {
    let height = try store.head()?.height ?? 0
    let noted = try store.meta(Self.note).flatMap { try? WireReader.decode(StateUndo.self, from: $0) }
    head = height
    steps = noted.flatMap { $0.head == height ? $0.steps : nil } ?? []
  }

  /// The note for the ledger after `commit`, which has one list of changes for each block. Nil if none is needed, or it would exceed
  /// its bounds. A commit that ends with a certified block costs one lookup.
  init?(after commit: LedgerCommit, in store: any LedgerStore) throws(StoreError) {
    let stored = try store.latestCertificate()?.height
    guard let last = commit.blocks.last?.height, commit.changeLists.count == commit.blocks.count,
      let certified = (commit.certificates.map(\.height) + [stored].compactMap { $0 }).max(), certified < last,
      last - certified <= Self.blocksMax
    else { return nil }
    let count = Int(last - certified)
    let unsigned = commit.changeLists.suffix(count)
    head = last
    steps = []
    if count > unsigned.count { steps = Array(try StateUndo(in: store).steps.suffix(count - unsigned.count)) }
    guard (steps + unsigned).reduce(0, { $0 + $1.count }) <= Self.changesMax else { return nil }

    var latest: [RecordName: RecordChange] = [:]
    for change in commit.changeLists.dropLast(count).joined() {
      latest[RecordName(table: change.table, key: change.key)] = change
    }
    for changes in unsigned {
      var step: [RecordChange] = []
      for change in changes {
        let name = RecordName(table: change.table, key: change.key)
        if let former = latest.updateValue(change, forKey: name) {
          step.append(former)
        } else {
          let value = try store.record(table: name.table, key: name.key)
          step.append(RecordChange(table: name.table, key: name.key, value: value))
        }
      }
      steps.append(step)
    }
  }

  /// What turns the ledger's records into those after the block at `height`, if the last change of a record counts. Nil if that
  /// block is out of reach.
  func changes(downTo height: Height) -> [RecordChange]? {
    guard let count = head.subtracting(height), count <= steps.count else { return nil }
    return steps.suffix(Int(count)).joined().reversed()
  }

  func encode(to writer: inout WireWriter) {
    writer.write(head)
    writer.write(UInt32(truncatingIfNeeded: steps.count))
    for step in steps {
      writer.write(UInt32(truncatingIfNeeded: step.count))
      for change in step {
        writer.write(change.withBytes { _, value in value != nil })
        RecordCoding.write(change, to: &writer)
      }
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    head = try reader.readOrdinal()
    steps = []
    for _ in 0..<(try reader.readCount(limit: Int(Self.blocksMax))) {
      var step: [RecordChange] = []
      for _ in 0..<(try reader.readCount(limit: Self.changesMax)) {
        let hasValue = try reader.readBool()
        let record = try RecordCoding.read(after: nil, from: &reader)
        step.append(hasValue ? record : RecordChange(table: record.table, key: record.key, value: nil))
      }
      steps.append(step)
    }
  }
}

extension LedgerCommit {
  /// PROOF-3: adds the note that keeps the last certified state of `store` provable after this commit. A damaged record costs the
  /// note, and never the commit.
  public mutating func keepCertifiedState(of store: any LedgerStore) {
    guard !blocks.isEmpty else { return }
    meta[StateUndo.note] = (try? StateUndo(after: self, in: store))?.wireBytes ?? []
  }

  /// Takes that note out again, for a ledger that has no room for it. Returns whether there was one.
  public mutating func forgoCertifiedState() -> Bool {
    guard meta[StateUndo.note]?.isEmpty == false else { return false }
    meta[StateUndo.note] = []
    return true
  }
}
