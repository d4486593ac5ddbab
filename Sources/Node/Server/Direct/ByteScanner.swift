// Reads ASCII text from borrowed memory, front to back and without allocating.

import Primitives

struct ByteScanner {
  private let bytes: UnsafeRawBufferPointer
  private var position: Int = 0

  init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

  var isAtEnd: Bool { position == bytes.count }

  /// Consumes `text` if it comes next.
  mutating func skip(_ text: StaticString) -> Bool {
    let count: Int = text.utf8CodeUnitCount
    guard count <= bytes.count - position else { return false }
    for offset in 0..<count where bytes[position + offset] != text.utf8Start[offset] { return false }
    position += count
    return true
  }

  /// Consumes `text` if it comes next.
  mutating func skip(bytes text: [UInt8]) -> Bool {
    guard text.count <= bytes.count - position else { return false }
    for offset in text.indices where bytes[position + offset] != text[offset] { return false }
    position += text.count
    return true
  }

  /// Consumes `token` and the JSON white space after it.
  mutating func skip(token: StaticString) -> Bool {
    guard skip(token) else { return false }
    while skip(" ") || skip("\n") || skip("\r") || skip("\t") {}
    return true
  }

  /// Up to 19 decimal digits, which cannot overflow. Nil if there are none.
  mutating func number() -> UInt64? {
    let start: Int = position
    var value: UInt64 = 0
    while position - start < 19, !isAtEnd, bytes[position] &- 0x30 < 10 {
      value = value * 10 + UInt64(bytes[position] - 0x30)
      position += 1
    }
    return position > start ? value : nil
  }

  /// Two hexadecimal digits of either case.
  mutating func hexByte() -> UInt8? {
    guard bytes.count - position >= 2, let high = Self.nibble(bytes[position]),
      let low = Self.nibble(bytes[position + 1])
    else { return nil }
    position += 2
    return high << 4 | low
  }

  /// Sixty-four hexadecimal digits.
  mutating func account() -> AccountID? {
    guard let first = hexWord(), let second = hexWord(), let third = hexWord(), let fourth = hexWord() else {
      return nil
    }
    return AccountID(words: (first, second, third, fourth))
  }

  private mutating func hexWord() -> UInt64? {
    var word: UInt64 = 0
    for _ in 0..<8 {
      guard let byte = hexByte() else { return nil }
      word = word << 8 | UInt64(byte)
    }
    return word
  }

  private static func nibble(_ character: UInt8) -> UInt8? {
    if character &- 0x30 < 10 { return character - 0x30 }
    let letter: UInt8 = (character | 0x20) &- 0x61
    return letter < 6 ? letter + 10 : nil
  }
}
