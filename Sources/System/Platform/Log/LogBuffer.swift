// A bounded queue of log lines and the thread that writes them, so that no other thread waits for the log's reader.
//
// swift-log's own handler writes on the thread that logs. A reader that stalls, such as a full pipe or a paused terminal,
// would then stop a validator.

import Dispatch
import DequeModule
import Glibc
import Synchronization

/// Writes lines to a descriptor in order. When the queue is full the oldest lines are dropped, since the newest explain
/// an exit. A line that the descriptor refuses (closed pipe, full disk) is dropped too. Once writes succeed again, a
/// notice marks the gap. The buffer and its thread last until the process ends.
public final class LogBuffer: Sendable {
  private struct Queue {
    var lines: Deque<String> = []
    var bytes: Int = 0
    /// Dropped lines that no notice has reported yet.
    var unreported: Int = 0
    var isWriterIdle: Bool = false
  }

  private let descriptor: Int32
  private let capacityBytes: Int
  private let notice: @Sendable (Int) -> String
  private let queue: Mutex<Queue> = Mutex(Queue())
  private let wakeUp: DispatchSemaphore = DispatchSemaphore(value: 0)
  /// Lines queued or being written. Atomic, because `flush` also runs in signal handlers.
  private let pending: Atomic<Int> = Atomic(0)
  private let dropped: Atomic<Int> = Atomic(0)

  /// Starts the writer thread; nil if the system refuses one. `notice` makes the line that reports a number of dropped
  /// lines.
  public init?(descriptor: Int32, capacityBytes: Int, notice: @escaping @Sendable (Int) -> String) {
    self.descriptor = descriptor
    self.capacityBytes = capacityBytes
    self.notice = notice
    guard startWriter() else { return nil }
  }

  /// Lines dropped since the start.
  public var droppedLines: Int { dropped.load(ordering: .relaxed) }

  /// Queues a line, which includes its line end. Never waits for the descriptor.
  public func append(_ line: String) {
    let wasIdle: Bool = queue.withLock { queue in
      while queue.bytes + line.utf8.count > capacityBytes, let oldest = queue.lines.popFirst() {
        queue.bytes -= oldest.utf8.count
        queue.unreported += 1
        dropped.add(1, ordering: .relaxed)
        pending.subtract(1, ordering: .relaxed)
      }
      queue.lines.append(line)
      queue.bytes += line.utf8.count
      pending.add(1, ordering: .relaxed)
      defer { queue.isWriterIdle = false }
      return queue.isWriterIdle
    }
    if wasIdle { wakeUp.signal() }
  }

  /// Waits until every line is written or dropped; false if the time runs out first. Async-signal-safe.
  @discardableResult public func flush(milliseconds: Int) -> Bool {
    let deadline: Int64 = Clock.monotonic + Int64(milliseconds) * 1_000_000
    while pending.load(ordering: .acquiring) > 0 {
      guard Clock.monotonic < deadline else { return false }
      poll(nil, 0, 1)
    }
    return true
  }

  /// The thread blocks all signals: SIGPIPE and SIGXFSZ become failed writes, and SIGTTOU cannot stop the process.
  private func startWriter() -> Bool {
    var all: sigset_t = sigset_t()
    var previous: sigset_t = sigset_t()
    sigfillset(&all)
    pthread_sigmask(SIG_SETMASK, &all, &previous)
    defer { pthread_sigmask(SIG_SETMASK, &previous, nil) }
    return DetachedThread.start { [self] in writeLines() } == 0
  }

  private func writeLines() {
    var isMidLine: Bool = false
    while true {
      let (line, gap): (String?, Int) = takeNext()
      let isGapReported: Bool = gap == 0 || write(notice(gap), isMidLine: &isMidLine)
      if !isGapReported { queue.withLock { $0.unreported += gap } }
      guard let line else {
        // A notice that failed is retried, so that it appears even if nothing more is logged.
        _ = wakeUp.wait(timeout: isGapReported ? .distantFuture : .now() + .seconds(1))
        continue
      }
      if !write(line, isMidLine: &isMidLine) {
        queue.withLock { $0.unreported += 1 }
        dropped.add(1, ordering: .relaxed)
      }
      pending.subtract(1, ordering: .releasing)
    }
  }

  /// The oldest line, and how many were dropped before it.
  private func takeNext() -> (line: String?, gap: Int) {
    queue.withLock { queue in
      let line: String? = queue.lines.popFirst()
      queue.bytes -= line?.utf8.count ?? 0
      queue.isWriterIdle = line == nil
      defer { queue.unreported = 0 }
      return (line, queue.unreported)
    }
  }

  /// False if the descriptor refused part of the line. `isMidLine` then makes the next write end the fragment first.
  private func write(_ line: String, isMidLine: inout Bool) -> Bool {
    let bytes: [UInt8] = Array(((isMidLine ? "\n" : "") + line).utf8)
    var written: Int = 0
    while written < bytes.count {
      let count: Int = bytes[written...].withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
      if count > 0 {
        written += count
      } else if count < 0, errno == EAGAIN || errno == EINTR {
        var request: pollfd = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
        poll(&request, 1, -1)
      } else {
        if written > 0 { isMidLine = bytes[written - 1] != UInt8(ascii: "\n") }
        return false
      }
    }
    isMidLine = false
    return true
  }
}
