// Compact JSON, appended to reusable memory without intermediate strings. The caller supplies the structure and the
// order of keys; commas are inserted here.

import Platform
import Primitives

package struct JSONBuffer: ~Copyable {
  private static let initialCapacity: Int = 4 << 10
  /// Memory above this is released when the buffer is reused.
  private static let retainedMax: Int = 1 << 20

  private var storage: UnsafeMutablePointer<UInt8> = .allocate(capacity: JSONBuffer.initialCapacity)
  private var capacity: Int = JSONBuffer.initialCapacity
  private var count: Int = 0
  /// Whether the next key or element follows another.
  private var needsComma: Bool = false

  package init() {}

  deinit { storage.deallocate() }

  /// Valid until the next change.
  package var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: storage, count: count) }

  static func quoted(_ text: String) -> String { JSONText.render(text, pretty: false) }

  package mutating func removeAll() {
    count = 0
    needsComma = false
    if capacity > Self.retainedMax { reallocate(Self.initialCapacity) }
  }

  // MARK: Structure

  /// Opens an object or array with `bracket`.
  @inline(__always) package mutating func open(_ bracket: Unicode.Scalar) {
    begin(reserving: 1)
    put(bracket)
    needsComma = false
  }

  @inline(__always) package mutating func close(_ bracket: Unicode.Scalar) {
    reserve(1)
    put(bracket)
    needsComma = true
  }

  /// `name` must need no escaping.
  @inline(__always) package mutating func key(_ name: StaticString) {
    word(name)
    reserve(1)
    put(":")
    needsComma = false
  }

  // MARK: Values

  /// A string that needs no escaping.
  @inline(__always) mutating func word(_ text: StaticString) {
    begin(reserving: text.utf8CodeUnitCount + 2)
    put("\"")
    put(text.utf8Start, count: text.utf8CodeUnitCount)
    put("\"")
  }

  @inline(__always) mutating func literal(_ text: StaticString) {
    begin(reserving: text.utf8CodeUnitCount)
    put(text.utf8Start, count: text.utf8CodeUnitCount)
  }

  /// A value that is JSON already.
  mutating func literal(encoded text: String) {
    var text: String = text
    text.withUTF8 { bytes in
      begin(reserving: bytes.count)
      if let start = bytes.baseAddress { put(start, count: bytes.count) }
    }
  }

  /// Through the general encoder, for values that are rare.
  package mutating func encode(_ value: some Encodable) { literal(encoded: JSONText.render(value, pretty: false)) }

  package mutating func string(_ text: String?) {
    guard var text else { return literal("null") }
    let isWritten: Bool = text.withUTF8 { bytes in
      guard bytes.allSatisfy({ $0 &- 0x20 < 0x5f && $0 != 0x22 && $0 != 0x5c }) else { return false }
      begin(reserving: bytes.count + 2)
      put("\"")
      if let start = bytes.baseAddress { put(start, count: bytes.count) }
      put("\"")
      return true
    }
    if !isWritten { encode(text) }
  }

  mutating func bool(_ value: Bool) {
    if value { literal("true") } else { literal("false") }
  }

  package mutating func number(_ value: UInt64?) {
    guard let value else { return literal("null") }
    begin(reserving: 20)
    put(digitsOf: value, decimals: 0)
  }

  mutating func number(signed value: Int64) {
    begin(reserving: 21)
    if value < 0 { put("-") }
    put(digitsOf: value.magnitude, decimals: 0)
  }

  /// An integer as a string.
  mutating func identifier(_ value: UInt64?) {
    guard let value else { return literal("null") }
    begin(reserving: 22)
    put("\"")
    put(digitsOf: value, decimals: 0)
    put("\"")
  }

  mutating func money(_ value: Int64?) { decimal(value, scale: Decimal.moneyScale) }
  mutating func lots(_ value: Int64?) { decimal(value, scale: Decimal.quantityScale) }

  mutating func hex<Tag>(_ value: Bytes32<Tag>?) {
    guard let value else { return literal("null") }
    begin(reserving: 66)
    put("\"")
    put(hexOf: value.words.0)
    put(hexOf: value.words.1)
    put(hexOf: value.words.2)
    put(hexOf: value.words.3)
    put("\"")
  }

  /// The text of `Decimal.format`, as a string.
  mutating func decimal(_ value: Int64?, scale: Int) {
    guard let value else { return literal("null") }
    begin(reserving: 24 + scale)
    put("\"")
    if value < 0 { put("-") }
    put(digitsOf: value.magnitude, decimals: scale)
    put("\"")
  }

  // MARK: Memory

  /// All that a `UInt64` can hold.
  private static let powersOfTen: [UInt64] = Array(sequence(first: 1) { $0 <= .max / 10 ? $0 * 10 : nil })

  /// Starts a value of at most `size` bytes. Every `put` is covered by this or by `reserve`.
  @inline(__always) private mutating func begin(reserving size: Int) {
    reserve(size + 1)
    if needsComma { put(",") }
    needsComma = true
  }

  @inline(__always) private mutating func reserve(_ size: Int) {
    if size > capacity - count { reallocate(2 * (count + size)) }
  }

  private mutating func reallocate(_ newCapacity: Int) {
    let new: UnsafeMutablePointer<UInt8> = .allocate(capacity: newCapacity)
    new.update(from: storage, count: count)
    storage.deallocate()
    storage = new
    capacity = newCapacity
  }

  @inline(__always) private mutating func put(_ character: Unicode.Scalar) {
    storage[count] = UInt8(ascii: character)
    count += 1
  }

  @inline(__always) private mutating func put(_ start: UnsafePointer<UInt8>, count length: Int) {
    (storage + count).update(from: start, count: length)
    count += length
  }

  /// At least one digit before the point, which is left out if there are no decimals.
  private mutating func put(digitsOf value: UInt64, decimals: Int) {
    var digits = decimals + 1
    while digits < Self.powersOfTen.count, value >= Self.powersOfTen[digits] { digits += 1 }
    let length = decimals > 0 ? digits + 1 : digits
    let start = storage + count
    count += length
    start.update(repeating: UInt8(ascii: "0"), count: length)
    let point = decimals > 0 ? length - 1 - decimals : -1
    if decimals > 0 { start[point] = UInt8(ascii: ".") }
    var place = length
    var rest = value
    while rest > 0 {
      place &-= place &- 1 == point ? 2 : 1
      start[place] = UInt8(ascii: "0") &+ UInt8(truncatingIfNeeded: rest % 10)
      rest /= 10
    }
  }

  private mutating func put(hexOf word: UInt64) {
    let digits: StaticString = "0123456789abcdef"
    let start: UnsafeMutablePointer<UInt8> = storage + count
    for position in 0..<16 { start[position] = digits.utf8Start[Int((word &>> UInt64(60 - 4 * position)) & 15)] }
    count += 16
  }
}
