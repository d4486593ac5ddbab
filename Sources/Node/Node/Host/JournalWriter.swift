// The journal on a thread of its own: one durable write at a time.

import NIOCore
import NIOPosix
import Platform
import Replica
import Storage
import Synchronization
import Wire

/// After `init` the journal is touched only under `lock`: by `thread`, and once a second by `FileKeeper`.
public final class JournalWriter: @unchecked Sendable {
  private let journal: Journal
  private let lock: Mutex<Void> = Mutex(())
  private let spare: JournalSpare
  private let thread = NIOThreadPool(numberOfThreads: 1)
  private let task: DiskWaits.Task
  let sizeAtStart: Int

  init(_ journal: Journal) {
    self.journal = journal
    spare = JournalSpare(path: journal.path, bytesMax: ReplicaSettings().journalBytesMax)
    task = DiskWaits.Task("a write of the journal", in: FilePaths.directory(of: journal.path), isJournalWrite: true)
    sizeAtStart = journal.size
    thread.start()
  }

  /// Calls `then` on `loop` with the bytes of the journal once `write` is durable. Every block takes several writes, and a
  /// future would add its allocations to each.
  func perform(
    _ write: JournalWrite, on loop: any EventLoop, then: @escaping @Sendable (Result<Int, any Error>) -> Void
  ) {
    thread.submit { [self] state in
      let result: Result<Int, any Error> = Result {
        guard case .active = state else { throw NIOThreadPoolError.ThreadPoolInactive() }
        let size = try DiskWatch.during(task) { try lock.withLock { _ in try makeDurable(write) } }
        spare.noteJournal(bytes: size)
        return size
      }
      loop.execute { then(result) }
    }
  }

  var path: String { journal.path }
  /// Waits for the write that is under way, like `restore`.
  var presence: FilePresence { lock.withLock { _ in journal.presence } }

  /// See `Journal.restore`.
  func restore() throws { try lock.withLock { _ in try journal.restore() } }

  private func makeDurable(_ write: JournalWrite) throws -> Int {
    // A key path would be instantiated and interpreted at run time here.
    let records = write.records.map { $0.wireBytes }
    if let replacement = write.replacement {
      // Its directory may be gone.
      try journal.restore()
      try spare.replace { try journal.rewrite(keeping: replacement.map { $0.wireBytes } + records, in: $0) }
    } else {
      for record in records { journal.append(record) }
      try journal.sync()
    }
    return journal.size
  }

  /// Ends after the write that is under way.
  public func stop() async {
    try? await thread.shutdownGracefully()
    await spare.stop()
  }
}
