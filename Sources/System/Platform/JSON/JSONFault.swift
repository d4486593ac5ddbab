// The limits of the JSON reader, and the error that it throws.

/// The limits of every JSON document. Most readers set a smaller size (docs/spec/operations/files.md).
public enum JSONLimits {
  public static let bytes: Int = 64 << 20
  /// Lists and objects inside one another.
  public static let depth: Int = 64
  /// Values of any kind. This bounds memory: a short value takes many times its size once it is read.
  public static let values: Int = 4_000_000
  /// The characters of a number, and the magnitude of its exponent.
  public static let numberLength: Int = 400
}

/// Why a JSON document was refused. The text is safe to print on a terminal.
public struct JSONFault: Error, Equatable, Sendable, CustomStringConvertible {
  /// Both count from 1. Columns count Unicode scalars.
  public struct Position: Equatable, Sendable {
    public let line: Int
    public let column: Int
  }

  /// The cause, without its position.
  public let reason: String
  /// Nil if the whole document is at fault.
  public let position: Position?

  public var description: String { position.map { "line \($0.line), column \($0.column): \(reason)" } ?? reason }

  init(_ reason: String) {
    self.reason = reason
    position = nil
  }

  init(_ reason: String, at offset: Int, in text: some RandomAccessCollection<UInt8>) {
    self.reason = reason
    position = Position(of: offset, in: text)
  }
}

extension JSONFault.Position {
  /// A line ends with LF, CRLF or CR.
  init(of offset: Int, in text: some RandomAccessCollection<UInt8>) {
    var line: Int = 1
    var column: Int = 1
    var previous: UInt8 = 0
    for byte in text.prefix(offset) {
      if byte == 0x0d || byte == 0x0a {
        if byte == 0x0d || previous != 0x0d { line += 1 }
        column = 1
      } else if !UTF8.isContinuation(byte) {
        column += 1
      }
      previous = byte
    }
    self.init(line: line, column: column)
  }
}

/// The start of a text from a document, for a message.
func excerpt(_ text: String) -> String {
  let start: Substring.UnicodeScalarView = text[...].unicodeScalars.prefix(64)
  return printable(String(start)) + (start.endIndex == text.endIndex ? "" : "...")
}
