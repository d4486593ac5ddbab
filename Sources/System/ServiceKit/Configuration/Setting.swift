// A key of a TOML configuration file: its place, type, range and documentation.

import Platform

/// One key of a file that is read into a `Configuration`.
public struct Setting<Configuration> {
  public let section: String
  public let name: String
  public let documentation: [String]
  public let kind: Kind
  /// The file has it as a comment while it has its default value, so that a release that does not know it reads the file.
  public var isCommentedByDefault: Bool = false
  public var path: String { "\(section).\(name)" }

  public static func setting(_ section: String, _ name: String, _ kind: Kind, _ documentation: String...) -> Self {
    Setting(section: section, name: name, documentation: documentation, kind: kind)
  }

  public typealias Place<Value> = WritableKeyPath<Configuration, Value>

  /// The type of the value, where it belongs, and what is accepted.
  public enum Kind {
    case text(Place<String>, accepted: String, isAccepted: (String) -> Bool)
    /// Relative paths start at the directory of the file.
    case path(Place<String>)
    /// The same, or "". A file that is missing is left to its reader.
    case optionalPath(Place<String>)
    /// A path or `credential:NAME`; may be empty where `optional`.
    case secret(Place<String>, optional: Bool)
    case choice(choices: [String], get: (Configuration) -> String, set: (inout Configuration, String) -> Void)
    /// Possibly empty.
    case list(Place<[String]>, accepted: String, isAccepted: (String) -> Bool)
    case integer(Place<Int64>, ClosedRange<Int64>)
    case size(Place<Int64>, ClosedRange<Int64>)
    case duration(Place<Int64>, ClosedRange<Int64>)
    /// Unset by default, or by "".
    case optionalSize(Place<Int64?>, ClosedRange<Int64>)
    case optionalDuration(Place<Int64?>, ClosedRange<Int64>)
    case peers(Place<[Peer]>, limit: Int)
  }
}

extension Setting.Kind {
  public static func choice<Value: RawRepresentable & CaseIterable>(_ place: Setting.Place<Value>) -> Self
  where Value.RawValue == String {
    .choice(choices: Value.allCases.map(\.rawValue), get: { $0[keyPath: place].rawValue }) { configuration, text in
      if let value = Value(rawValue: text) { configuration[keyPath: place] = value }
    }
  }

  public static func listener(_ place: Setting.Place<String>, optional: Bool) -> Self {
    .text(place, accepted: "\"host:port\"" + (optional ? ", or \"\" for none" : "")) {
      (optional && $0.isEmpty) || SocketAddressText($0) != nil
    }
  }

  /// What the key accepts, for documentation and refusals.
  public var accepted: String {
    switch self {
    case .text(_, let accepted, _), .list(_, let accepted, _): accepted
    case .path: "a path of 1 to 4095 bytes"
    case .optionalPath: "a path of at most 4095 bytes, or \"\" for none"
    case .secret(_, let optional): "a path or \"credential:NAME\"" + (optional ? ", or \"\"" : "")
    case .choice(let choices, _, _): choices.map { "\"\($0)\"" }.joined(separator: " or ")
    case .integer(_, let range): "an integer from \(range.lowerBound) to \(range.upperBound)"
    case .size(_, let range):
      "a size from \"\(ByteSize.format(range.lowerBound))\" to \"\(ByteSize.format(range.upperBound))\""
    case .duration(_, let range):
      "a duration from \"\(TimeSpan.format(range.lowerBound))\" to \"\(TimeSpan.format(range.upperBound))\""
    case .optionalSize(_, let range):
      "a size from \"\(ByteSize.format(range.lowerBound))\" to \"\(ByteSize.format(range.upperBound))\", or \"\" for none"
    case .optionalDuration(_, let range):
      "a duration from \"\(TimeSpan.format(range.lowerBound))\" to \"\(TimeSpan.format(range.upperBound))\", or \"\" for none"
    case .peers(_, let limit): "a list of at most \(limit) \"INDEX@host:port\" or \"PUBLICKEY@host:port\""
    }
  }
}
