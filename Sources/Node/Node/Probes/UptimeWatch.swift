// Connects an `UptimeRecorder` to the node's clocks and to its file (DSR-11 of docs/spec/operations/reliability.md).

import NIOCore
import Platform
import Reliability

/// Confined to the host's loop.
final class UptimeWatch {
  static let fileName: String = "uptime"

  private var uptime: UptimeRecorder
  private let file: ProbeFile
  /// An idle network makes a block at every heartbeat, and may lose a few of them to a missing leader.
  private let silenceMax: Int64

  /// Reads the seconds of earlier runs from `file`.
  init(file: ProbeFile, heartbeat: Int64) {
    let now = Clock.sinceBoot
    uptime = UptimeRecorder(recorder: ProbeRecorder(saved: file.load(), at: now, wall: Clock.wall), at: now)
    self.file = file
    silenceMax = 4 * heartbeat + ProbeWindow.tradingDeadline
  }

  var log: ProbeLog { uptime.recorder.log(at: Clock.sinceBoot) }

  /// Call it once in every second.
  func tick(on host: ReplicaHost, _ conditions: ProbeSchedule.Conditions) {
    let now = Clock.sinceBoot
    let isServing = conditions.isCurrent && host.sinceLastBlock <= silenceMax
    uptime.recorder.followWallClock(Clock.wall, at: now)
    uptime.tick(at: now, conditions.isValidator ? .validating : isServing ? .serving : .cutOff)
    if file.isReady, let change = uptime.recorder.takeChange() { file.save(change, of: log) }
  }

  /// For a node that is stopping.
  func saveAll(on loop: any EventLoop) -> EventLoopFuture<Void> {
    let results = log
    return results.isEmpty ? loop.makeSucceededVoidFuture() : file.save(.everything, of: results)
  }
}
