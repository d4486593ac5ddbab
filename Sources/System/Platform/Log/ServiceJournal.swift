// How grave a line is, for the journal of systemd: `journalctl -p warning` shows those that matter.

import Glibc
import Logging

public enum ServiceJournal {
  /// systemd.exec(5) names what standard error was connected with; somebody may have redirected it since.
  private static let isListening: Bool = {
    var file = stat()
    guard let name = getenv("JOURNAL_STREAM"), fstat(STDERR_FILENO, &file) == 0 else { return false }
    return String(cString: name) == "\(file.st_dev):\(file.st_ino)"
  }()

  /// What a line of this level begins with there, by sd-daemon(3); empty elsewhere.
  static func prefix(_ level: Logger.Level) -> String {
    guard isListening else { return "" }
    let priority =
      switch level {
      case .trace, .debug: 7
      case .info: 6
      case .notice: 5
      case .warning: 4
      case .error: 3
      case .critical: 2
      }
    return "<\(priority)>"
  }

  /// An error that a command ends with, which may have several lines.
  public static func error(_ text: String) -> String {
    let prefix = prefix(.error)
    return prefix.isEmpty ? text : prefix + text.replacing("\n", with: "\n" + prefix)
  }
}
