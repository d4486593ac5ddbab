// Memory and processor time of processes.

import Glibc
import Platform
import Primitives

enum ProcessFigures {
  /// Resident bytes that no file backs; nil if the process is not there.
  static func anonymousBytes(of pid: Int32) -> Int64? { statusBytes("RssAnon:", of: pid) }

  /// The most resident bytes that this process has had.
  static var ownPeakBytes: Int64? { statusBytes("VmHWM:", of: getpid()) }

  private static func statusBytes(_ field: String, of pid: Int32) -> Int64? {
    guard let bytes = try? FileAccess.read("/proc/\(pid)/status", limit: 64 << 10) else { return nil }
    for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") where line.hasPrefix(field) {
      return line.split(separator: " ").compactMap { Int64($0) }.first.map { $0 * 1024 }
    }
    return nil
  }

  /// Processor time of a process, in nanoseconds; 0 if it is not there.
  static func processorTime(of pid: Int32) -> Int64 { Clock.processTime(of: pid) }

  /// Processor time of the calling thread, in nanoseconds.
  static var threadProcessorTime: Int64 { Clock.threadTime }

  /// Processor time of this process, in nanoseconds.
  static var ownProcessorTime: Int64 { Clock.processTime(of: getpid()) }
}

/// The cores that this process and others have used on average since the meter was made.
struct ProcessorMeter {
  private let began: Instant = Clock.monotonic
  private let own: Int64 = ProcessFigures.ownProcessorTime
  private let others: [(pid: Int32, time: Int64)]

  init(_ processes: [Int32]) { others = processes.map { ($0, ProcessFigures.processorTime(of: $0)) } }

  func cores() -> (own: Double, others: [Double]) {
    let elapsed: Double = Double(max(1, Clock.monotonic - began))
    return (
      Double(ProcessFigures.ownProcessorTime - own) / elapsed,
      others.map { Double(max(0, ProcessFigures.processorTime(of: $0.pid) - $0.time)) / elapsed }
    )
  }
}
