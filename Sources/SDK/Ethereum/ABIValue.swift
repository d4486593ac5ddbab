// Writes the arguments of a contract's function in Ethereum's ABI. It has the types that the vault needs.
//
// A list of values is written as one head for each, and then their tails. A value of fixed size is its own head. The head of
// any other is the distance from the start of the list to its tail.

public import Primitives

public enum ABIValue: Sendable {
  /// A number, a `bytes32` or an address, in 32 bytes.
  case word([UInt8])
  case bytes([UInt8])
  /// An array of variable length.
  case array([ABIValue])
  /// A struct, or an array of fixed length.
  case tuple([ABIValue])

  static let wordBytes: Int = 32
  private static let selectorBytes: Int = 4

  public static func number(_ value: UInt64) -> ABIValue { .word(Bytes32<Never>(words: (0, 0, 0, value)).bytes) }
  public static func bytes32<Tag>(_ value: Bytes32<Tag>) -> ABIValue { .word(value.bytes) }

  public static func address(_ value: EthereumAddress) -> ABIValue {
    .word(repeatElement(0, count: wordBytes - EthereumAddress.byteCount) + value.bytes)
  }

  /// The data of a call. `signature` is the function's name with its types, such as "pay(bytes32)".
  public static func call(_ signature: String, _ arguments: [ABIValue]) -> [UInt8] {
    Keccak256.hash(Array(signature.utf8)).bytes.prefix(selectorBytes) + tuple(arguments).encoded
  }

  public var encoded: [UInt8] {
    switch self {
    case .word(let bytes): return bytes
    case .bytes(let bytes):
      let padding = (Self.wordBytes - bytes.count % Self.wordBytes) % Self.wordBytes
      return Self.number(UInt64(bytes.count)).encoded + bytes + repeatElement(0, count: padding)
    case .array(let items): return Self.number(UInt64(items.count)).encoded + Self.tuple(items).encoded
    case .tuple(let items):
      let parts = items.map { (bytes: $0.encoded, isFixed: $0.hasFixedSize) }
      let headBytes = parts.reduce(0) { $0 + ($1.isFixed ? $1.bytes.count : Self.wordBytes) }
      var heads: [UInt8] = []
      var tails: [UInt8] = []
      for part in parts {
        heads += part.isFixed ? part.bytes : Self.number(UInt64(headBytes + tails.count)).encoded
        if !part.isFixed { tails += part.bytes }
      }
      return heads + tails
    }
  }

  private var hasFixedSize: Bool {
    switch self {
    case .word: true
    case .bytes, .array: false
    case .tuple(let items): items.allSatisfy(\.hasFixedSize)
    }
  }
}
