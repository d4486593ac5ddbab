// Watches the threads of this process that wait for a disk, from a thread that never touches one.

import Dispatch
import Primitives
import Synchronization

/// Code that uses a disk says so with `during`. A process that wants to know of a stall keeps an `Observation`:
///
///     let observation = DiskWatch.observe { stall in ... }
///     defer { observation.end() }
///     try DiskWatch.during(.init("a commit of the ledger", in: directory)) { try store.commit(commit) }
public enum DiskWatch {
  public final class Observation: @unchecked Sendable {
    private let timer: any DispatchSourceTimer

    fileprivate init(_ timer: any DispatchSourceTimer) { self.timer = timer }

    public func end() { timer.cancel() }
  }

  private static let lookMilliseconds: Int = 500
  private static let waits: Mutex<DiskWaits> = Mutex(DiskWaits())

  /// Nil while the disk answers, and while nobody observes.
  public static var stall: DiskStall? { waits.withLock { $0.stall } }

  /// Whether some task has gone a second without an answer. Optional work on a thread that must stay free is then put off.
  public static var isBackedUp: Bool { waits.withLock { $0.longestWait } >= Duration64.second }

  /// Runs `body` on this thread. It must not sleep through the long work of another thread, which would look like a wait for
  /// the disk. Costs no system call.
  public static func during<Value, Failure: Error>(_ task: DiskWaits.Task, _ body: () throws(Failure) -> Value)
    throws(Failure) -> Value
  {
    let thread: DiskWaits.Thread = Clock.threadClock
    waits.withLock { $0.begin(task, on: thread) }
    defer { waits.withLock { $0.end(on: thread) } }
    return try body()
  }

  /// Calls `report` twice a second. A serial queue gets a thread even when all those of the tasks' pool are blocked.
  public static func observe(_ report: @escaping @Sendable (DiskStall?) -> Void) -> Observation {
    let timer: any DispatchSourceTimer = DispatchSource.makeTimerSource(queue: DispatchQueue(label: "disk-watch"))
    timer.schedule(deadline: .now(), repeating: .milliseconds(lookMilliseconds))
    timer.setEventHandler { @Sendable in
      waits.withLock { $0.look(at: Clock.monotonic, processorTime: Clock.threadTime(on:)) }
      report(stall)
    }
    timer.resume()
    return Observation(timer)
  }
}
