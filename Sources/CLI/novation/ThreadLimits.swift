// Keeps the number of threads small on a host with many processors. SwiftNIO and libdispatch would each use one thread for
// every processor, which is more than a unit's `TasksMax` allows on a large server.
//
// These are settings of the whole process, so only the executable makes them. The client library leaves them to its users.

import BookWallet
import CLinux
import NIOCore

enum ThreadLimits {
  /// They carry a command's or a service's connections. The node has loops of its own.
  private static let eventLoops: Int = 2
  /// They run Swift's tasks and the dispatch queues, and start only when there is work for them. With the other threads of
  /// a backup or a report, this many stay within the 16 tasks of those units.
  private static let workersMax: Int = 8

  /// Must come before the first task or connection. `command` is the first argument.
  static func apply(for command: String?) {
    // It is there to load the whole machine, and no unit runs it.
    guard command != "bench" else { return }
    NIOSingletons.groupLoopCountSuggestion = eventLoops
    NIOSingletons.blockingPoolThreadCountSuggestion = eventLoops
    linux_limit_dispatch_workers(UInt32(command == "private" ? ParallelProver.coresMax : workersMax))
  }
}
