// Tells a disk that does not answer from one that is slow ("A disk that does not answer" in
// docs/spec/operations/monitoring.md). It reads no clock and starts no thread: `DiskWatch` does that.

public import Primitives

/// The tasks that use a disk at this moment, and how long each has gone without an answer.
///
/// A task's length says nothing about the disk, because pruning a large ledger takes minutes on a sound one. But each answer
/// of the disk wakes the task's thread, so a thread whose processor time stands still is in one unanswered request.
public struct DiskWaits: Sendable {
  public struct Task: Sendable, Equatable {
    /// Completes "... has waited", as "a write of the journal" does.
    public let name: String
    public let directory: String
    /// A journal write is small and durable. So it gets no extra time, and its end proves that the disk answers.
    public let isJournalWrite: Bool

    public init(_ name: String, in directory: String, isJournalWrite: Bool = false) {
      self.name = name
      self.directory = directory
      self.isJournalWrite = isJournalWrite
    }
  }

  /// A thread, by the ID of its processor clock.
  public typealias Thread = Int32

  /// The longest that one request may take. Linearizable reads time out after as long.
  public static let patience: Instant = 5 * Duration64.second
  /// The same while the journal is being written, when the request is only large or queued. Linux gives a SCSI or NVMe
  /// device as long.
  public static let patienceBesideJournal: Instant = 30 * Duration64.second
  /// A longer gap between two looks means that the whole process did not run, which is no fault of the disk.
  private static let gapMax: Instant = Duration64.second

  private struct Running: Sendable {
    let task: Task
    let thread: Thread
    /// Nil before the first look.
    var processorTime: Int64?
    var waited: Instant = 0
  }

  /// In the order of their beginning.
  private var running: [Running] = []
  private var lastLook: Instant?
  private var sinceJournalWrite: Instant = DiskWaits.patience

  public init() {}

  /// The tasks of one thread may nest. The innermost is the one that waits.
  public mutating func begin(_ task: Task, on thread: Thread) { running.append(Running(task: task, thread: thread)) }

  /// Ends the innermost task of the thread.
  public mutating func end(on thread: Thread) {
    guard let index = running.lastIndex(where: { $0.thread == thread }) else { return }
    if running.remove(at: index).task.isJournalWrite { sinceJournalWrite = 0 }
    // The thread has run, so the tasks around this one start their wait anew.
    for outer in running.indices where running[outer].thread == thread { running[outer].waited = 0 }
  }

  /// Call it at least once a second.
  public mutating func look(at now: Instant, processorTime: (Thread) -> Int64) {
    let elapsed: Instant = min(now - (lastLook ?? now), Self.gapMax)
    lastLook = now
    sinceJournalWrite += elapsed
    for index in running.indices {
      let time: Int64 = processorTime(running[index].thread)
      running[index].waited = time == running[index].processorTime ? running[index].waited + elapsed : 0
      running[index].processorTime = time
    }
  }

  /// The longest present wait, whether or not it is overdue.
  public var longestWait: Instant { running.map(\.waited).max() ?? 0 }

  /// Nil while the disk answers.
  public var stall: DiskStall? {
    let isJournalMoving: Bool = sinceJournalWrite < Self.patience
    let overdue: [Running] = innermost.filter {
      $0.waited >= (isJournalMoving && !$0.task.isJournalWrite ? Self.patienceBesideJournal : Self.patience)
    }
    guard let longest = overdue.max(by: { $0.waited < $1.waited }) else { return nil }
    return DiskStall(
      task: longest.task, waited: longest.waited, others: overdue.map(\.task).filter { $0 != longest.task })
  }

  private var innermost: [Running] {
    running.indices.filter { index in !running[(index + 1)...].contains { $0.thread == running[index].thread } }
      .map { running[$0] }
  }
}
