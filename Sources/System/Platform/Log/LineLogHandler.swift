// One line a message on standard error, as text for people or JSON for machines; the journal adds what is missing.

public import Logging
import Synchronization

/// The level of all loggers of the process, which a reload may change.
public final class LogLevelSetting: Sendable {
  private let box: Mutex<Logger.Level>
  public init(_ level: LogLevel) { box = Mutex(Self.level(level)) }

  var level: Logger.Level { box.withLock { $0 } }
  public func set(_ level: LogLevel) { box.withLock { $0 = Self.level(level) } }

  private static func level(_ level: LogLevel) -> Logger.Level {
    Logger.Level(rawValue: level.rawValue) ?? .info
  }
}

public struct LineLogHandler: LogHandler {
  /// Set on one logger, such as the server's: it may say less than the others, never more.
  private var own: Logger.Level?
  public var metadata: Logger.Metadata = [:]
  private let setting: LogLevelSetting
  private let format: LogFormat

  public init(format: LogFormat, level: LogLevelSetting) {
    self.format = format
    setting = level
    ProcessLog.start(format: format)
  }

  public var logLevel: Logger.Level {
    get { max(setting.level, own ?? .trace) }
    set { own = newValue }
  }

  public subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  public func log(event: LogEvent) {
    let line: LogLine = LogLine(
      time: Clock.wall, level: event.level.rawValue, message: "\(event.message)",
      fields: metadata.merging(event.metadata ?? [:]) { $1 }.mapValues { "\($0)" })
    Terminal.error.line(ServiceJournal.prefix(event.level) + line.render(format))
  }
}
