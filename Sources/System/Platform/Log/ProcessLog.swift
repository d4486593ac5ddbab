// Standard error of a long-running command: buffered, and flushed with a bounded wait before the process ends.

import Glibc
import Logging
import Synchronization

public enum ProcessLog {
  private static let capacityBytes: Int = 256 << 10
  /// How long an exit, an exec or a crash waits for the log's reader.
  static let flushMilliseconds: Int = 1000

  private static let buffer: AtomicLazyReference<LogBuffer> = AtomicLazyReference()
  private static let noticeFormat: Mutex<LogFormat> = Mutex(.text)

  /// Evaluated once. Without a writer thread, standard error stays unbuffered.
  private static let setUp: Void = {
    guard let made = LogBuffer(descriptor: STDERR_FILENO, capacityBytes: capacityBytes, notice: notice) else { return }
    _ = buffer.storeIfNil(made)
    atexit { ProcessLog.flush() }
    CrashFlush.install()
  }()

  /// From now on no write to `Terminal.error` blocks.
  public static func start() { setUp }

  /// Like `start()`, with dropped lines reported in the log's own format.
  static func start(format: LogFormat) {
    noticeFormat.withLock { $0 = format }
    start()
  }

  public static var droppedLines: Int { buffer.load()?.droppedLines ?? 0 }

  /// Queues text for standard error; false if it is not buffered, and the caller has to write the text.
  static func append(_ text: String) -> Bool {
    guard let buffer = buffer.load() else { return false }
    buffer.append(text)
    return true
  }

  /// False if the reader did not take everything in time. Async-signal-safe.
  @discardableResult public static func flush() -> Bool {
    buffer.load()?.flush(milliseconds: flushMilliseconds) ?? true
  }

  @Sendable private static func notice(dropped: Int) -> String {
    let line: LogLine = LogLine(
      time: Clock.wall, level: Logger.Level.warning.rawValue,
      message: "log lines were dropped because standard error did not accept them", fields: ["dropped": "\(dropped)"])
    return ServiceJournal.prefix(.warning) + line.render(noticeFormat.withLock { $0 }) + "\n"
  }
}
