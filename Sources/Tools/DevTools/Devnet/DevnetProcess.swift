// One detached process of a devnet, found again through the files in its directory.

import Glibc
import Platform

package struct DevnetProcess: Sendable {
  /// Holds the files `pid` and `log`.
  let home: String
  /// An argument that only this process has. It tells the process from another that has since got its id.
  let marker: String

  var log: String { home + "/log" }
  private var pidFile: String { home + "/pid" }

  /// The id at the last start, whether or not the process still runs.
  var recordedID: Int32? {
    guard let bytes: [UInt8] = try? FileAccess.read(pidFile, limit: 64) else { return nil }
    return Int32(String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace })
  }

  var runningID: Int32? { recordedID.flatMap { ChildProcess.isRunning($0, argument: marker) ? $0 : nil } }

  /// Starts `program` with `arguments`, which must include `marker`.
  @discardableResult func start(_ program: String, _ arguments: [String]) throws -> Int32 {
    let id: Int32 = try ChildProcess.start(program, arguments, log: log)
    do {
      try FileAccess.write(Array("\(id)\n".utf8), to: pidFile, mode: 0o600)
    } catch {
      // Nobody could find it again.
      kill(id, SIGKILL)
      throw error
    }
    return id
  }

  /// The error for a process that has ended too early, with the last line of its log.
  func endedWhileStarting(name: String) -> DevnetError {
    let tail: [UInt8] = (try? FileAccess.readTail(log, limit: 4096)) ?? []
    let said: String = tail.split(separator: 0x0a).last.map { ": " + String(decoding: $0, as: UTF8.self) } ?? ""
    return DevnetError("\(name) stopped while starting\(printable(said)) (log: \(log))")
  }

  /// Sends SIGTERM, and SIGKILL after ten seconds. Cancellation does not shorten the wait.
  /// - Returns: how many were running.
  @discardableResult package static func stop(
    _ processes: [DevnetProcess], called noun: String, progress: (String) -> Void
  ) async -> Int {
    let running: [Int32] = processes.compactMap(\.runningID)
    for id in running { kill(id, SIGTERM) }
    for attempt in 0..<200 {
      let left: Int = running.count(where: ChildProcess.isRunning)
      if left == 0 { break }
      if attempt % 20 == 10 { progress("waiting for \(left) of \(running.count) \(noun) to stop") }
      await Task.detached { try? await Task.sleep(for: .milliseconds(50)) }.value
    }
    for id in running where ChildProcess.isRunning(id) { kill(id, SIGKILL) }
    for process in processes { unlink(process.pidFile) }
    return running.count
  }
}
