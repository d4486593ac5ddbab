import Platform

/// The row of column names, and the separator that it uses.
public struct CSVHeader: Sendable {
  public let line: Int
  /// As written, without the empty names after the last one.
  public let names: [String]
  /// The `key` of each name.
  public let keys: [String]
  let separator: UInt8
  /// Fields in the row, including empty ones at its end.
  let width: Int
  /// The lines with text above it.
  var titleLines: [Int] = []

  init(line: Int, fields: [String], separator: UInt8) {
    self.line = line
    self.separator = separator
    width = fields.count
    names = Array(fields.prefix((fields.lastIndex { !$0.isEmpty } ?? -1) + 1))
    keys = names.map(Self.key)
  }

  /// A name's letters and digits in lower case, without a unit in brackets: `Bid Price (USD)` is `bidprice`.
  public static func key(_ name: String) -> String {
    let isBracketed: Bool = name.last == ")" || name.last == "]"
    let bracket: String.Index? = isBracketed ? name.dropFirst().lastIndex { $0 == "(" || $0 == "[" } : nil
    return name[..<(bracket ?? name.endIndex)].lowercased().filter { $0.isLetter || $0.isNumber }
  }

  /// The columns with this name. Those that spell it exactly are preferred to those that only have its `key`.
  public func columns(named name: String) -> [Int] {
    let exact: [Int] = names.indices.filter { names[$0] == name }
    guard exact.isEmpty else { return exact }
    let key: String = Self.key(name)
    return key.isEmpty ? [] : keys.indices.filter { keys[$0] == key }
  }

  /// The names of all other columns, safe to print.
  public func names(besides used: [Int]) -> [String] {
    names.indices.filter { !used.contains($0) }.map {
      names[$0].isEmpty ? "number \($0 + 1)" : printable(String(names[$0].prefix(40)))
    }
  }

  var separatorName: String {
    [0x2c: "comma", 0x3b: "semicolon", 0x09: "tab", 0x7c: "pipe"][separator] ?? "\"\(Unicode.Scalar(separator))\""
  }
}
