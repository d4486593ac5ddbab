// On a fatal signal, gives the log a bounded time to reach its reader, then lets the signal end the process.

@preconcurrency import Glibc

enum CrashFlush {
  private static let signals: [Int32] = [SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV]
  /// At most PIPE_BUF, so that a pipe with any room takes the message without blocking.
  private static let messageBytesMax: Int = 4096

  // `install` fills both before any handler can run.
  /// By signal number: the handlers that were there before, such as the Swift runtime's backtracer.
  nonisolated(unsafe) private static let previous: UnsafeMutablePointer<sigaction> = .allocate(capacity: Int(NSIG))
  /// What the Swift runtime or a C library printed to `stderr` before it aborted; ends with a zero byte.
  nonisolated(unsafe) private static let message: UnsafeMutablePointer<CChar> = .allocate(capacity: messageBytesMax)

  static func install() {
    // Written straight to a full pipe, the message of `fatalError` would block, and the process would never crash.
    message.initialize(repeating: 0, count: messageBytesMax)
    if let stream = fmemopen(message, messageBytesMax - 1, "w") {
      setvbuf(stream, nil, _IONBF, 0)
      stderr = stream
    }
    var action: sigaction = sigaction()
    action.__sigaction_handler.sa_handler = { CrashFlush.handle($0) }
    action.sa_flags = SA_ONSTACK
    // A closed pipe must not replace the signal that is being handled.
    sigaddset(&action.sa_mask, SIGPIPE)
    for number in signals { sigaction(number, &action, previous + Int(number)) }
  }

  private static func handle(_ number: Int32) {
    var request: pollfd = pollfd(fd: STDERR_FILENO, events: Int16(POLLOUT), revents: 0)
    if ProcessLog.flush(), poll(&request, 1, Int32(ProcessLog.flushMilliseconds)) == 1, request.revents == POLLOUT {
      _ = write(STDERR_FILENO, message, strlen(message))
      message.pointee = 0
      sigaction(number, previous + Int(number), nil)
    } else {
      // A backtrace would block on the same descriptor.
      signal(number, SIG_DFL)
    }
    raise(number)
  }
}
