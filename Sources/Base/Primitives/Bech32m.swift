/// Text with a checksum, as BIP-350 defines it: a prefix, "1", and digits of five bits, of which the last six are the
/// checksum. It detects any four wrong digits. Nothing is ever corrected, since a guess could be somebody else's text.
public struct Bech32m: Equatable, Sendable {
  public enum Fault: Error, Equatable, Sendable {
    /// Too long, or without a prefix, a separator or room for the checksum.
    case layout
    case mixedCase
    /// Counted from 1.
    case character(position: Int)
    case checksum
  }

  private static let alphabet: [UInt8] = Array("qpzry9x8gf2tvdw0s3jn54khce6mua7l".utf8)
  private static let generator: [UInt32] = [0x3b6a_57b2, 0x2650_8e6d, 0x1ea1_19fa, 0x3d42_33dd, 0x2a14_62b3]
  private static let residue: UInt32 = 0x2bc8_30a3
  private static let checksumDigits: Int = 6
  private static let lengthMax: Int = 90

  /// In lower case.
  public let prefix: String
  /// Without the checksum.
  private let digits: [UInt8]

  /// `prefix` is printable ASCII in lower case.
  public init(prefix: String, bytes: [UInt8]) {
    self.prefix = prefix
    digits = Self.regroup(bytes, from: 8, to: 5)
  }

  public init(_ text: String) throws(Fault) {
    guard text.utf8.count <= Self.lengthMax else { throw .layout }
    if let index = Array(text.utf8).firstIndex(where: { !(33...126).contains($0) }) {
      throw .character(position: index + 1)
    }
    guard text == text.lowercased() || text == text.uppercased() else { throw .mixedCase }
    let characters = Array(text.lowercased().utf8)
    guard let separator = characters.lastIndex(of: UInt8(ascii: "1")), separator > 0,
      separator + Self.checksumDigits < characters.count
    else { throw .layout }
    var all: [UInt8] = []
    for index in separator + 1..<characters.count {
      guard let digit = Self.alphabet.firstIndex(of: characters[index]) else { throw .character(position: index + 1) }
      all.append(UInt8(digit))
    }
    let prefix = String(decoding: characters[..<separator], as: UTF8.self)
    guard Self.remainder(prefix, all) == Self.residue else { throw .checksum }
    self.prefix = prefix
    digits = all.dropLast(Self.checksumDigits)
  }

  public var text: String {
    let checksum = Self.remainder(prefix, digits + repeatElement(0, count: Self.checksumDigits)) ^ Self.residue
    let tail: [UInt8] = (0..<Self.checksumDigits).reversed().map { UInt8(checksum >> UInt32(5 * $0) & 31) }
    let characters: [UInt8] = (digits + tail).map { Self.alphabet[Int($0)] }
    return prefix + "1" + String(decoding: characters, as: UTF8.self)
  }

  /// Nil unless the digits are whole bytes with the shortest padding of zeros, so that bytes have only one text.
  public var bytes: [UInt8]? {
    let bytes = Array(Self.regroup(digits, from: 5, to: 8).prefix(digits.count * 5 / 8))
    return Self.regroup(bytes, from: 8, to: 5) == digits ? bytes : nil
  }

  /// The same bits in groups of another width. Zeros fill the last group.
  private static func regroup(_ groups: [UInt8], from old: Int, to new: Int) -> [UInt8] {
    var result = [UInt8](repeating: 0, count: (groups.count * old + new - 1) / new)
    for index in 0..<groups.count * old {
      let bit: UInt8 = groups[index / old] >> UInt8(old - 1 - index % old) & 1
      result[index / new] |= bit << UInt8(new - 1 - index % new)
    }
    return result
  }

  /// Of the text, read as a polynomial over GF(32), by the code's generator.
  private static func remainder(_ prefix: String, _ digits: [UInt8]) -> UInt32 {
    var remainder: UInt32 = 1
    func append(_ digit: UInt8) {
      let carry = remainder >> 25
      remainder = (remainder & 0x1ff_ffff) << 5 | UInt32(digit)
      for (bit, multiple) in generator.enumerated() where carry >> UInt32(bit) & 1 == 1 { remainder ^= multiple }
    }
    for character in prefix.utf8 { append(character >> 5) }
    append(0)
    for character in prefix.utf8 { append(character & 31) }
    digits.forEach(append)
    return remainder
  }
}
