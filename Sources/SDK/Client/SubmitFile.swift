// Tells apart the forms of the file that `novation submit` reads.

public import ClearingModel
public import Platform
import Primitives
import Wire

public enum SubmitFile: Sendable {
  /// JSON for `ActionDocument`, still to be signed.
  case actions(JSONValue)
  /// A signed transaction, with its canonical bytes. The file has them raw or in hexadecimal.
  case signed(Transaction, bytes: [UInt8])

  /// Room for the JSON of as many actions as a transaction may have.
  public static let bytesMax: Int = 4 << 20

  /// `name` is for messages.
  public init(_ bytes: [UInt8], name: String) throws(CommandFailure) {
    let text: [UInt8] = TextEncoding.utf8(bytes)
    // A transaction starts with its version, which no text does.
    let hasVersion = (1...8).contains(bytes.first ?? 0)
    let isText = !hasVersion && text.prefix(64).allSatisfy { $0 > 0x20 || Self.isSpace($0) }
    if isText, text.contains(where: "{[\"".utf8.contains) {
      do {
        self = .actions(try JSONText.read(JSONValue.self, text))
      } catch {
        throw CommandFailure(.failed, "\(name): \(error)")
      }
      return
    }
    let raw: [UInt8] = isText ? try Self.decodeHex(text, name: name) : bytes
    do {
      self = .signed(try WireReader.decode(Transaction.self, from: raw), bytes: raw)
    } catch {
      let hint = hasVersion || isText ? nil : "if it is JSON or hexadecimal, save it as UTF-8"
      throw CommandFailure(.failed, "\(name) is not a signed transaction: \(error)", hint: hint)
    }
  }

  private static func decodeHex(_ text: [UInt8], name: String) throws(CommandFailure) -> [UInt8] {
    let compact: String = String(decoding: text.filter { !isSpace($0) }, as: UTF8.self)
    let digits: String = compact.hasPrefix("0x") || compact.hasPrefix("0X") ? String(compact.dropFirst(2)) : compact
    if !digits.isEmpty, let bytes = Hex.decode(digits) { return bytes }
    let cause: String =
      if digits.isEmpty {
        "it is empty"
      } else if digits.allSatisfy(\.isHexDigit) {
        "it has an odd number of hexadecimal digits"
      } else {
        "its text is neither hexadecimal nor JSON"
      }
    throw CommandFailure(.failed, "\(name) is not a signed transaction: \(cause)", hint: "see `novation submit --help`")
  }

  private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0d).contains(byte) }
}
