// A log that a test can read.

import Logging
import Synchronization

final class RecordedLog: Sendable {
  private struct Recorder: LogHandler {
    let target: RecordedLog
    var metadata: Logger.Metadata = [:]
    var logLevel: Logger.Level = .trace

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
      get { metadata[key] }
      set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
      let fields = (event.metadata ?? [:]).map { " \($0)=\($1)" }.sorted().joined()
      target.recorded.withLock { $0.append("\(event.level) \(event.message)\(fields)") }
    }
  }

  private let recorded: Mutex<[String]> = Mutex([])

  var logger: Logger { Logger(label: "test") { _ in Recorder(target: self) } }
  /// Each has its level, its message, and its fields in the order of their names.
  var lines: [String] { recorded.withLock { $0 } }
}
