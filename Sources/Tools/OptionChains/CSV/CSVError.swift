/// Why a CSV file was refused: one line that starts with the path and, where there is one, the line number.
public struct CSVError: Error, Equatable, CustomStringConvertible {
  public enum Kind: Sendable {
    case invalid
    /// The file is in another format altogether, such as a ZIP archive.
    case notCSV
    /// A number has two readings. Stating the decimal mark resolves it.
    case ambiguousNumber
    /// A date has two readings. Stating the order of day and month resolves it.
    case ambiguousDate
  }

  public var description: String
  public var kind: Kind

  public init(_ text: String, kind: Kind = .invalid) {
    description = text
    self.kind = kind
  }

  public init(path: String, line: Int, _ text: String, kind: Kind = .invalid) {
    self.init("\(path):\(line): \(text)", kind: kind)
  }
}
