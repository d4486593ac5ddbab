// The listeners of a node that do not have their addresses yet, for its status and its log.

public import Logging
import NIOConcurrencyHelpers
import Platform
import Primitives

public final class WaitingListeners: Sendable {
  private struct Entry {
    var fault: ListenFault
    var lines: LogLimit = LogLimit(interval: Duration64.minute)
  }

  /// How each of the `warnings` begins.
  public static let warningPrefix: String = "a listener is waiting for its address"

  private let log: Logger
  /// By setting.
  private let entries: NIOLockedValueBox<[String: Entry]> = NIOLockedValueBox([:])

  public init(log: Logger) { self.log = log }

  /// One sentence for each listener, with its setting and the remedy.
  public var warnings: [String] {
    entries.withLockedValue { $0.values.map { "\(Self.warningPrefix): \($0.fault)" } }.sorted()
  }

  /// An attempt has failed. This is logged once a minute for each setting.
  public func note(_ fault: ListenFault) {
    let isDue = entries.withLockedValue { entries in
      var entry = entries[fault.setting] ?? Entry(fault: fault)
      defer { entries[fault.setting] = entry }
      entry.fault = fault
      return entry.lines.allows(at: Clock.monotonic)
    }
    if isDue { log.warning("\(Self.warningPrefix): \(fault)") }
  }

  /// The listener is bound, or no longer wanted.
  public func clear(_ setting: String) {
    guard entries.withLockedValue({ $0.removeValue(forKey: setting) }) != nil else { return }
    log.notice("\(setting) is no longer waiting for its address")
  }
}
