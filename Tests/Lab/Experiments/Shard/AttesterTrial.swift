// An attester's work on one segment, without an anchor or a network, for `novation-lab bench shard`.

public import Execution
import Glibc
import InterchainServices
import Platform
import Primitives
public import Segments
import Shards

/// It uses the attester's own archive, files and child process.
public struct AttesterTrial: Sendable {
  private let archive: ShardArchive
  private let next: ShardCheckpoint

  /// Fills an empty directory with the state at `accepted`, and puts the next segment beside it, as if just downloaded.
  public init(
    directory: String, genesis: Genesis, accepted: ShardCheckpoint, records: ShardRecords, next: SealedSegment
  ) throws {
    archive = try ShardArchive(directory: directory)
    self.next = next.checkpoint
    let terms: ShardTerms = ShardTerms(
      name: genesis.name, chain: accepted.chain, genesisRoot: try ShardRecords(genesis: genesis).root,
      committee: genesis.validators.map(\.key))
    try archive.store(ArchiveFile(genesis, terms: terms))
    try archive.store(ArchiveFile(.snapshot(accepted.number), of: accepted, payload: records.snapshot))
    let file: ArchiveFile = try ArchiveFile(.segment(next.checkpoint.number), of: next.checkpoint, payload: next.bytes)
    try FileAccess.write(file.bytes, to: download, mode: 0o600)
  }

  private var download: String { archive.directory + "/download" }

  /// Reads and checks the download, and stores it durably.
  public func store() throws {
    let item: ArchiveItem = .segment(next.number)
    try archive.store(ArchiveFile(bytes: try FileAccess.read(download, limit: item.bytesMax)))
  }

  /// Applies the stored segment's changes, compares the root, and writes a snapshot, which an attester does at most this often.
  public func follow(from accepted: ShardCheckpoint, records: ShardRecords) throws {
    let state: ShardState = try archive.state(at: next.id, from: ShardState(checkpoint: accepted, records: records))
    try archive.store(ArchiveFile(.snapshot(next.number), of: next, payload: state.records.snapshot))
  }

  /// Has a new child process replay the stored segment. Throws unless it is valid.
  public func replay(period: Int64, progress: (_ done: Int, _ total: Int) -> Void) async throws {
    let child: ReplayProcess = try ReplayProcess(
      [ProductExecutable.path(), "shard", "replay", "--dir", FilePaths.absolute(archive.directory), "--background"])
    child.start(ReplayJob(id: next.id, period: period))
    while true {
      for event in child.events() {
        switch event {
        case .report(.progress(let done, let total)): progress(done, total)
        case .report(.valid): return
        case .report(let report): throw CommandFailure(.failed, "the replay of a valid segment said: \(report.line)")
        case .ended(let signal): throw CommandFailure(.failed, "the replay died of signal \(signal)")
        }
      }
      try await Task.sleep(for: .milliseconds(20))
    }
  }

  /// Deletes a trial's directory.
  public static func remove(directory: String) {
    for name in FileAccess.names(in: directory) { unlink(directory + "/" + name) }
    rmdir(directory)
  }
}
