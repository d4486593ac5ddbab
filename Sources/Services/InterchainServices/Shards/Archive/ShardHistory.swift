// Keeps an archive complete and small: fetches what it lacks, replaces old segments by snapshots, and rereads its files.

package import Execution
package import Logging
import Platform
package import Primitives
import Segments
import Shards

/// Every file is checked against a checkpoint that the anchor names, or a predecessor of one, before it is stored.
package struct ShardHistory: Sendable {
  /// A snapshot is due when the segments since the last one outweigh it. Writing snapshots then costs no more than storing
  /// segments. The two floors keep a small state from being written for every segment, and bound the number of files.
  private static let segmentWeightMin: Int = 64 << 10
  private static let snapshotWeightMin: Int = 1 << 20

  package let archive: ShardArchive
  package let sources: ArchiveSources
  let terms: ShardTerms
  let log: Logger
  /// How long a call waits for downloads before it throws `StillDownloading`.
  private let patience: Instant
  private let downloads: Downloads = Downloads()

  package init(archive: ShardArchive, sources: ArchiveSources, terms: ShardTerms, log: Logger, patience: Instant) {
    self.archive = archive
    self.sources = sources
    self.terms = terms
    self.log = log
    self.patience = patience
  }

  /// Fetches the genesis if the archive has none.
  package func genesis() async throws -> Genesis {
    if let genesis = try? archive.genesis() { return genesis }
    try await fetchGenesis(until: Clock.monotonic + patience)
    return try archive.genesis()
  }

  /// The records at `target`, after fetching whatever leads there. `accepted` is the number of the last accepted checkpoint.
  package func state(at target: CheckpointID, from known: ShardState?, accepted: UInt64) async throws -> ShardState {
    try await complete(to: target, from: known?.checkpoint.id, accepted: accepted)
    return try archive.state(at: target, from: known)
  }

  /// Makes sure of every segment up to `target`, back to `known` or to the records at an accepted checkpoint.
  package func complete(to target: CheckpointID, from known: CheckpointID? = nil, accepted: UInt64) async throws {
    let deadline: Instant = Clock.monotonic + patience
    var cursor: CheckpointID = target
    var acceptedHashes: Set<Digest> = []
    while cursor != known {
      if cursor.number <= accepted {
        if archive.holdsRecords(at: cursor) { return }
        acceptedHashes.insert(cursor.hash)
      }
      if let stored = archive.segment(cursor) {
        cursor = stored.predecessorID
        continue
      }
      if cursor.number == 0 {
        try await fetchGenesis(until: deadline)
      } else {
        try await fetchSegment(
          cursor, orSnapshotAmong: acceptedHashes, hasRecords: known?.number ?? .max < cursor.number, until: deadline)
      }
      // A snapshot may have come instead, of a checkpoint that is already passed.
      if archive.segment(cursor) == nil { (cursor, acceptedHashes) = (target, []) }
    }
  }

  /// Runs `fetch` in the background like a download of `item`, and stores the files that it gives.
  func download(_ item: ArchiveItem, _ fetch: @escaping @Sendable () async throws -> [ArchiveFile]) async throws {
    try await downloads.run(item, until: Clock.monotonic + patience) { [archive, log] in
      for file in try await fetch() { try Self.keep(file, in: archive, log: log) }
    }
  }

  private func fetchGenesis(until deadline: Instant) async throws {
    try await downloads.run(.genesis, until: deadline) { [archive, sources, terms, log] in
      try Self.keep(await sources.genesis(terms), in: archive, log: log)
    }
  }

  private func fetchSegment(
    _ id: CheckpointID, orSnapshotAmong hashes: Set<Digest>, hasRecords: Bool, until deadline: Instant
  )
    async throws
  {
    try await downloads.run(.segment(id.number), until: deadline) { [archive, sources, log] in
      let file: ArchiveFile
      do {
        // A process that joins late must not download all that its sources retain.
        file = try await sources.segment(id, orItsSnapshot: !hasRecords && hashes.contains(id.hash))
      } catch {
        // The sources may have compacted this segment away.
        guard !hashes.isEmpty, let snapshot = try? await sources.snapshot(among: hashes) else { throw error }
        file = snapshot
      }
      try Self.keep(file, in: archive, log: log)
    }
  }

  /// Writes a snapshot of `state` when one is due, and deletes what the newest accepted snapshot replaces. The snapshot may be
  /// ahead of `accepted`, so that no second copy of the records is needed. `isUrgent` writes it even if it is not due.
  /// The accepted segments of the last `retention` stay.
  package func compact(
    _ state: ShardState?, accepted: UInt64, isUrgent: Bool = false, keeping retention: Timestamp = 0
  ) throws {
    let newest: UInt64 = archive.snapshots.last ?? 0
    if let state, newest <= accepted, state.checkpoint.number > newest,
      isUrgent || isSnapshotDue(at: state.checkpoint.number, after: newest)
    {
      let item: ArchiveItem = .snapshot(state.checkpoint.number)
      try archive.store(ArchiveFile(item, of: state.checkpoint, payload: state.records.snapshot))
      log.info("wrote \(item)", metadata: ["records": "\(state.records.count)"])
    }
    guard let base = newestSnapshot(olderThan: retention, at: accepted),
      archive.items.contains(where: { $0 != .genesis && ($0.number < base || $0 == .segment(base)) })
    else { return }
    // From here on this file is the only way to the accepted state.
    _ = try archive.file(.snapshot(base))
    archive.removeAll(before: base)
  }

  /// A segment counts for at most a segment period, so neither an outage nor a jump of either network's clock ages a file.
  private func newestSnapshot(olderThan age: Timestamp, at accepted: UInt64) -> UInt64? {
    var (left, later) = (age, Timestamp?.none)
    for item in archive.items.reversed() where item.number <= accepted {
      guard let time = archive[item]?.checkpoint.time else { continue }
      left -= min(max(0, later?.subtracting(time) ?? 0), terms.periods.segment, left)
      if left <= 0, item == .snapshot(item.number) { return item.number }
      later = time
    }
    return nil
  }

  private func isSnapshotDue(at number: UInt64, after snapshot: UInt64) -> Bool {
    let weights: [Int] = archive.items.filter {
      $0 == .segment($0.number) && (snapshot + 1...number).contains($0.number)
    }
    .map { max(archive[$0]?.size ?? 0, Self.segmentWeightMin) }
    return weights.reduce(0, +) >= max(archive[.snapshot(snapshot)]?.size ?? 0, Self.snapshotWeightMin)
  }

  private static func keep(_ file: ArchiveFile, in archive: ShardArchive, log: Logger) throws {
    try archive.store(file)
    let isRoutine: Bool = file.header.item == .segment(file.header.item.number)
    log.log(
      level: isRoutine ? .debug : .info, "fetched \(file.header.item)", metadata: ["bytes": "\(file.bytes.count)"])
  }
}
