// An account or a contract on Ethereum, as people write it.

import Primitives

public struct EthereumAddress: Hashable, Sendable, CustomStringConvertible {
  /// Why a text is not an address. The description continues a sentence about that text.
  public enum Fault: Error, Equatable, CustomStringConvertible {
    case malformed
    case wrongChecksum
    case zero

    public var description: String {
      switch self {
      case .malformed: "is not an Ethereum address, which is 0x and 40 hexadecimal digits"
      case .wrongChecksum: "has a wrong checksum, so a character of it is mistyped"
      case .zero: "is the zero address, which belongs to nobody"
      }
    }
  }

  static let byteCount: Int = 20

  public let bytes: [UInt8]

  /// Nil unless there are 20 bytes, of which one is not zero.
  public init?(bytes: some Collection<UInt8>) {
    guard bytes.count == Self.byteCount, bytes.contains(where: { $0 != 0 }) else { return nil }
    self.bytes = Array(bytes)
  }

  /// Letters of both cases carry a checksum (EIP-55), which must then be right. An address in one case has none.
  public init(_ text: String) throws(Fault) {
    let digits = String(decoding: text.utf8.dropFirst(2), as: UTF8.self)
    guard text.utf8.starts(with: "0x".utf8), let bytes = Hex.decode(digits), bytes.count == Self.byteCount else {
      throw .malformed
    }
    guard let address = EthereumAddress(bytes: bytes) else { throw .zero }
    let hasChecksum = digits != digits.lowercased() && digits != digits.uppercased()
    guard !hasChecksum || text == address.description else { throw .wrongChecksum }
    self = address
  }

  /// With the checksum: a letter is a capital if the same digit of the hash of all the digits is 8 or more.
  public var description: String {
    let digits = Hex.encode(bytes)
    let hash = Keccak256.hash(Array(digits.utf8))
    return "0x" + digits.enumerated().map { hash.bit(4 * $0) ? $1.uppercased() : String($1) }.joined()
  }
}
