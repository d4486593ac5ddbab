// The signals of `novation start`, from the first instruction of `main` to the restart after a state sync.

import Dispatch
import Glibc
import ServiceLifecycle
import Synchronization

/// Records SIGHUP, SIGTERM and SIGINT until the node can act on them.
///
/// A dispatch signal source hears a signal only while it is registered, which leaves gaps at start-up and shutdown. These
/// handlers stay installed and set a flag, so no signal is lost.
///
/// | Phase | SIGHUP | SIGTERM, SIGINT |
/// | --- | --- | --- |
/// | starting | reloads once the node serves | ends the process, which is safe at any point |
/// | serving | reloads | stops gracefully |
/// | stopping for a restart | ignored: the new program reads the configuration | cancels the restart |
public enum NodeSignals {
  private static let reloadRequested: Atomic<Bool> = Atomic(false)
  private static let stopRequested: Atomic<Bool> = Atomic(false)
  /// A handler writes a byte here to wake `listen`.
  private static let wakeup: (read: Int32, write: Int32) = {
    var ends: [Int32] = [-1, -1]
    let type: Int32 = Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)
    _ = socketpair(AF_UNIX, type, 0, &ends)
    return (ends[0], ends[1])
  }()

  /// Call it on the main thread, before the configuration is read.
  public static func install() {
    // A handler must not be the first to touch a lazily initialised variable.
    reloadRequested.store(false, ordering: .sequentiallyConsistent)
    stopRequested.store(false, ordering: .sequentiallyConsistent)
    wake()
    record(SIGHUP)
    // A closed log pipe must not end the node. NIO does the same, but only when it opens its first socket.
    signal(SIGPIPE, SIG_IGN)
    unblockAll()
  }

  /// From here on SIGTERM and SIGINT request a graceful stop.
  static func catchStops() {
    record(SIGTERM)
    record(SIGINT)
  }

  /// Sets up the signals that the program started by `execv` inherits. Returns false if the node was told to stop.
  static func prepareForExec() -> Bool {
    // `execv` resets a handled signal to its default action, but keeps an ignored one ignored.
    signal(SIGHUP, SIG_IGN)
    signal(SIGTERM, SIG_DFL)
    signal(SIGINT, SIG_DFL)
    unblockAll()
    return !stopRequested.load(ordering: .sequentiallyConsistent)
  }

  /// Calls `reload` after each SIGHUP, including one that came earlier. Returns on a stop signal or on cancellation.
  static func listen(reload: () -> Void) async {
    let (wakeups, continuation) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    let source: any DispatchSourceRead = DispatchSource.makeReadSource(fileDescriptor: wakeup.read)
    source.setEventHandler { @Sendable in
      var bytes: UInt64 = 0
      _ = read(wakeup.read, &bytes, MemoryLayout<UInt64>.size)
      continuation.yield()
    }
    source.resume()
    defer { source.cancel() }
    for await _ in wakeups {
      if stopRequested.load(ordering: .sequentiallyConsistent) { return }
      if reloadRequested.exchange(false, ordering: .sequentiallyConsistent) { reload() }
    }
  }

  private static func record(_ number: Int32) {
    var action: sigaction = sigaction()
    action.sa_flags = SA_RESTART
    action.__sigaction_handler.sa_handler = { NodeSignals.handle($0) }
    sigaction(number, &action, nil)
  }

  /// Runs in a signal handler: no locks and no allocation.
  private static func handle(_ number: Int32) {
    let interrupted: Int32 = errno
    if number == SIGHUP {
      reloadRequested.store(true, ordering: .sequentiallyConsistent)
    } else {
      stopRequested.store(true, ordering: .sequentiallyConsistent)
    }
    wake()
    errno = interrupted
  }

  private static func wake() {
    var byte: UInt8 = 0
    _ = write(wakeup.write, &byte, 1)
  }

  private static func unblockAll() {
    var none: sigset_t = sigset_t()
    sigemptyset(&none)
    pthread_sigmask(SIG_SETMASK, &none, nil)
  }
}

/// Acts on signals while the node serves; it ends when the node is told to stop.
struct SignalListener: Service {
  let serving: ServingSignal
  let reloader: Reloader

  func run() async throws {
    await cancelWhenGracefulShutdown {
      // A server that is still binding would miss a graceful shutdown.
      await serving.wait()
      await NodeSignals.listen(reload: reloader.reload)
    }
  }
}
