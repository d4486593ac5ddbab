// Memory and processor time of processes.

import Glibc
import Platform
import Primitives

package enum ProcessFigures {
  /// Resident bytes that no file backs; nil if the process is not there.
  package static func anonymousBytes(of pid: Int32) -> Int64? { statusBytes("RssAnon:", of: pid) }

  /// The most resident bytes that this process has had.
  package static var ownPeakBytes: Int64? { statusBytes("VmHWM:", of: getpid()) }

  private static func statusBytes(_ field: String, of pid: Int32) -> Int64? {
    for line in text(of: "/proc/\(pid)/status").split(separator: "\n") where line.hasPrefix(field) {
      return line.split(separator: " ").compactMap { Int64($0) }.first.map { $0 * 1024 }
    }
    return nil
  }

  /// Processor time of a process, in nanoseconds; 0 if it is not there.
  package static func processorTime(of pid: Int32) -> Int64 { Clock.processTime(of: pid) }

  /// The name and the processor time in nanoseconds of each thread of a process, by the thread's id. Empty if the process is
  /// not there, or the kernel keeps no scheduling statistics.
  static func threads(of pid: Int32) -> [String: (name: String, time: Int64)] {
    var threads: [String: (name: String, time: Int64)] = [:]
    for id in FileAccess.names(in: "/proc/\(pid)/task") {
      guard let name: Substring = text(of: "/proc/\(pid)/task/\(id)/comm").split(separator: "\n").first,
        let time: Int64 = Int64(text(of: "/proc/\(pid)/task/\(id)/schedstat").prefix { $0 != " " })
      else { continue }
      threads[id] = (String(name), time)
    }
    return threads
  }

  /// Empty if the file cannot be read.
  private static func text(of path: String) -> String {
    String(decoding: (try? FileAccess.read(path, limit: 64 << 10)) ?? [], as: UTF8.self)
  }

  /// Processor time of the calling thread, in nanoseconds.
  package static var threadProcessorTime: Int64 { Clock.threadTime }

  /// Processor time of this process, in nanoseconds.
  static var ownProcessorTime: Int64 { Clock.processTime(of: getpid()) }
}

/// The cores that this process and others have used on average since the meter was made.
package struct ProcessorMeter {
  private let began: Instant = Clock.monotonic
  private let own: Int64 = ProcessFigures.ownProcessorTime
  private let others: [(pid: Int32, time: Int64)]

  package init(_ processes: [Int32]) { others = processes.map { ($0, ProcessFigures.processorTime(of: $0)) } }

  package func cores() -> (own: Double, others: [Double]) {
    let elapsed: Double = Double(max(1, Clock.monotonic - began))
    return (
      Double(ProcessFigures.ownProcessorTime - own) / elapsed,
      others.map { Double(max(0, ProcessFigures.processorTime(of: $0.pid) - $0.time)) / elapsed }
    )
  }
}

/// The cores that the threads of some processes have used on average since the meter was made. Making it and reading it each
/// take about a millisecond for a process.
struct ThreadMeter {
  private let began: Instant = Clock.monotonic
  private let processes: [(pid: Int32, times: [String: Int64])]

  init(_ processes: [Int32]) {
    self.processes = processes.map { ($0, ProcessFigures.threads(of: $0).mapValues(\.time)) }
  }

  /// Summed by the threads' names. A thread that has ended meanwhile is left out.
  func cores() -> [String: Double] {
    let elapsed: Double = Double(max(1, Clock.monotonic - began))
    var cores: [String: Double] = [:]
    for (pid, before) in processes {
      for (id, thread) in ProcessFigures.threads(of: pid) {
        cores[thread.name, default: 0] += Double(max(0, thread.time - (before[id] ?? 0))) / elapsed
      }
    }
    return cores
  }
}
