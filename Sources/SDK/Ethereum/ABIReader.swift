// Reads the result of a contract's function, word by word. It is total: any bytes give a value or a fault.

public import Primitives

public struct ABIReader: Sendable {
  public struct Fault: Error, Equatable, CustomStringConvertible {
    public let description: String

    public init(_ description: String) { self.description = description }
  }

  private let bytes: [UInt8]
  /// How many bytes have been read.
  public private(set) var position: Int = 0

  public init(_ bytes: [UInt8]) { self.bytes = bytes }

  public mutating func bytes32<Tag>() throws(Fault) -> Bytes32<Tag> {
    guard let word = Bytes32<Tag>(bytes[position...].prefix(ABIValue.wordBytes)) else { throw Fault("it is too short") }
    position += ABIValue.wordBytes
    return word
  }

  /// A `uint256`. One that does not fit is a fault, and is never cut.
  public mutating func number<Number: FixedWidthInteger>() throws(Fault) -> Number {
    guard let number: Number = Self.number(in: try bytes32()) else { throw Fault("a number is too large") }
    return number
  }

  /// Nil if the word is too large.
  public static func number<Number: FixedWidthInteger>(in word: Bytes32<Never>) -> Number? {
    word.words.0 | word.words.1 | word.words.2 == 0 ? Number(exactly: word.words.3) : nil
  }

  public mutating func bool() throws(Fault) -> Bool {
    let value: UInt64 = try number()
    guard value <= 1 else { throw Fault("a flag is neither 0 nor 1") }
    return value == 1
  }

  /// Nil for the zero address.
  public mutating func address() throws(Fault) -> EthereumAddress? {
    let word: Bytes32<Never> = try bytes32()
    guard word.bytes.dropLast(EthereumAddress.byteCount).allSatisfy({ $0 == 0 }) else {
      throw Fault("an address is too long")
    }
    return EthereumAddress(bytes: word.bytes.suffix(EthereumAddress.byteCount))
  }

  /// An array of variable length. `offset` is its head, and the array must begin exactly where reading has got to.
  public mutating func array<Item>(
    at offset: Int, countMax: Int, _ item: (inout ABIReader) throws(Fault) -> Item
  ) throws(Fault) -> [Item] {
    guard offset == position else { throw Fault("a list is out of place") }
    let count: Int = try number()
    guard count <= countMax else { throw Fault("a list is too long") }
    var items: [Item] = []
    for _ in 0..<count { items.append(try item(&self)) }
    return items
  }

  public func requireEnd() throws(Fault) {
    guard position == bytes.count else { throw Fault("it is too long") }
  }
}
