// Keeps a validator's probe results, or an observer's uptime, in its home. Nothing that goes wrong here stops the node.

import Glibc
import Logging
import NIOCore
import NIOPosix
import Platform
import Primitives
import Reliability

/// Appends small records without syncing, and replaces the file when it has grown. Confined to the host's loop, except that the
/// writes run on `thread`, in order.
final class ProbeFile: @unchecked Sendable {
  static let name: String = "probes"
  /// How long a failed write is not tried again.
  private static let retryAfter: Int64 = 10 * Duration64.second

  private let path: String
  private let format: ProbeFileFormat
  private let thread: NIOThreadPool
  private let loop: any EventLoop
  private let log: Logger
  /// On `thread`: the file's size after the last write; nil if the next write has to replace the file.
  private var size: Int?
  private var writesUnderWay: Int = 0
  private var failedAt: Instant?

  init(
    home: String, name: String = ProbeFile.name, format: ProbeFileFormat, thread: NIOThreadPool, loop: any EventLoop,
    log: Logger
  ) {
    path = home + "/" + name
    self.format = format
    self.thread = thread
    self.loop = loop
    self.log = log
  }

  /// The saved results. A file that cannot be used is moved aside with one warning, and the log starts empty.
  func load() -> ProbeLog {
    let home: String = FilePaths.directory(of: path)
    // A crash while the file was being replaced leaves these.
    for name in FileAccess.names(in: home)
    where name.hasPrefix(FilePaths.name(of: path) + ".") && name.hasSuffix(".tmp") {
      unlink(home + "/" + name)
    }
    guard FileAccess.exists(path) else { return ProbeLog() }
    do {
      return try format.decode(FileAccess.read(path, limit: ProbeFileFormat.bytesMax))
    } catch {
      var metadata: Logger.Metadata = ["file": "\(path)", "reason": "\(error)"]
      if (try? FileAccess.move(path, to: path + ".damaged")) != nil { metadata["moved to"] = "\(path).damaged" }
      log.warning("cannot use the probe file; reliability figures start again from now", metadata: metadata)
      return ProbeLog()
    }
  }

  /// False while a write is under way and shortly after one failed, so that a slow or full disk collects no queue.
  var isReady: Bool { writesUnderWay == 0 && failedAt.map { Clock.monotonic - $0 >= Self.retryAfter } ?? true }

  /// Completes after this write and all earlier ones.
  @discardableResult func save(_ change: ProbeRecorder.Change, of results: ProbeLog) -> EventLoopFuture<Void> {
    writesUnderWay += 1
    let task = DiskWaits.Task("a write of the probe results", in: FilePaths.directory(of: path))
    return thread.runIfActive(eventLoop: loop) { [self] in try DiskWatch.during(task) { try write(change, of: results) }
    }
    .always { [self] in finished($0) }
  }

  private func write(_ change: ProbeRecorder.Change, of results: ProbeLog) throws {
    let before: Int? = size
    size = nil
    if let before, case .seconds(let seconds) = change {
      let record: [UInt8] = format.record(of: seconds, in: results)
      if before + record.count <= ProbeFileFormat.bytesMax, append(record, at: before) {
        return size = before + record.count
      }
    }
    let bytes: [UInt8] = format.encode(results)
    try FileAccess.write(bytes, to: path, mode: 0o600)
    size = bytes.count
  }

  /// False if the write fails, or if somebody has deleted the file or changed its size.
  private func append(_ record: [UInt8], at end: Int) -> Bool {
    let descriptor: Int32 = open(path, O_WRONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    return lseek(descriptor, 0, SEEK_END) == end && Glibc.write(descriptor, record, record.count) == record.count
  }

  private func finished(_ outcome: Result<Void, any Error>) {
    writesUnderWay -= 1
    switch outcome {
    case .success:
      if failedAt != nil { log.info("probe results are being saved again", metadata: ["file": "\(path)"]) }
      failedAt = nil
    case .failure(let error):
      if failedAt == nil {
        log.warning(
          "cannot save probe results; a restart would count the unsaved time as downtime",
          metadata: ["reason": "\(error)"])
      }
      failedAt = Clock.monotonic
    }
  }
}
