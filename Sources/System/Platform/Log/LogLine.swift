// One log entry as one line of text or JSON, whatever characters its message and values contain.

public import Primitives

public struct LogLine: Sendable {
  /// Longer messages and values are cut. journald splits a line at 48 KiB, and the rest would be an entry of its own.
  public static let scalarsMax: Int = 2000

  private let time: String
  private let level: String
  private let message: String
  private let fields: [String: String]

  public init(time: Timestamp, level: String, message: String, fields: [String: String]) {
    self.time = ISO8601.format(time / Duration64.millisecond * Duration64.millisecond)
    self.level = level
    self.message = Self.shortened(message)
    self.fields = fields.mapValues(Self.shortened)
  }

  /// Without a line end, and without any character for which `isControl` holds.
  public func render(_ format: LogFormat) -> String {
    switch format {
    case .text:
      let pairs: [String] = fields.sorted { $0.key < $1.key }.map { " \(Self.escaped($0))=\(Self.escaped($1))" }
      return "\(time) \(level) \(Self.escaped(message))" + pairs.joined()
    case .json:
      let values: [String: String] = fields.merging(["time": time, "level": level, "message": message]) { $1 }
      return JSONText.render(values, pretty: false)
    }
  }

  private static func shortened(_ text: String) -> String {
    let kept: Substring.UnicodeScalarView = text.unicodeScalars.prefix(scalarsMax)
    return kept.endIndex == text.endIndex ? text : String(kept) + "..."
  }

  /// An equals sign is escaped too, so that every bare one in a line separates a real key from its value.
  private static func escaped(_ text: String) -> String {
    text.unicodeScalars.reduce(into: "") { result, scalar in
      switch scalar {
      case "\\": result += "\\\\"
      case "=": result += "\\="
      case "\n": result += "\\n"
      case "\r": result += "\\r"
      case "\t": result += "\\t"
      case _ where isControl(scalar): result += unicodeEscape(scalar)
      default: result.unicodeScalars.append(scalar)
      }
    }
  }
}
