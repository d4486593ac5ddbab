// Version 0 witness addresses (BIP 173), as Bitcoin and Litecoin write them.

public struct SegwitAddress: Hashable, Sendable, CustomStringConvertible {
  private static let alphabet: [UInt8] = Array("qpzry9x8gf2tvdw0s3jn54khce6mua7l".utf8)

  /// Names the chain, such as `ltc` or `bc`.
  public let prefix: String
  /// The hash of a key (20 bytes) or of a script (32).
  public let program: [UInt8]

  init(prefix: String, program: [UInt8]) {
    self.prefix = prefix
    self.program = program
  }

  /// Nil for another kind of address, or a wrong checksum.
  public init?(_ text: String) {
    let lower: [UInt8] = text.utf8.map { (65...90).contains($0) ? $0 + 32 : $0 }
    let isMixed: Bool = !lower.elementsEqual(text.utf8) && text.utf8.contains { (97...122).contains($0) }
    guard lower.count <= 90, !isMixed, lower.allSatisfy({ (33...126).contains($0) }),
      let separator = lower.lastIndex(of: UInt8(ascii: "1")), separator > 0
    else { return nil }
    let name: [UInt8] = Array(lower[..<separator])
    let digits: [UInt8] = lower[(separator + 1)...].compactMap { Self.alphabet.firstIndex(of: $0).map { UInt8($0) } }
    guard digits.count == lower.count - separator - 1, digits.count > 7, digits[0] == 0 else { return nil }
    let bytes: [UInt8] = Self.regroup(digits.dropFirst().dropLast(6), from: 5, to: 8, pads: false)
    self.init(prefix: String(decoding: name, as: UTF8.self), program: bytes)
    // Writing it again checks the checksum and the padding.
    guard bytes.count == 20 || bytes.count == 32, description.utf8.elementsEqual(lower) else { return nil }
  }

  public var description: String {
    let name: [UInt8] = Array(prefix.utf8)
    let digits: [UInt8] = [0] + Self.regroup(program[...], from: 8, to: 5, pads: true)
    let expanded: [UInt8] = name.map { $0 >> 5 } + [0] + name.map { $0 & 31 }
    let remainder: UInt32 = Self.remainder(of: expanded + digits + Array(repeating: 0, count: 6)) ^ 1
    let checksum: [UInt8] = (0..<6).reversed().map { UInt8(remainder >> (5 * UInt32($0)) & 31) }
    return prefix + "1" + String(decoding: (digits + checksum).map { Self.alphabet[Int($0)] }, as: UTF8.self)
  }

  private static func remainder(of digits: [UInt8]) -> UInt32 {
    let generator: [UInt32] = [0x3b6a_57b2, 0x2650_8e6d, 0x1ea1_19fa, 0x3d42_33dd, 0x2a14_62b3]
    var state: UInt32 = 1
    for digit in digits {
      let carried: UInt32 = state >> 25
      state = (state & 0x1ff_ffff) << 5 ^ UInt32(digit)
      for (bit, term) in generator.enumerated() where carried >> UInt32(bit) & 1 == 1 { state ^= term }
    }
    return state
  }

  /// The same bits in groups of another width. A last partial group is filled with zeros, or dropped.
  private static func regroup(_ groups: ArraySlice<UInt8>, from: Int, to: Int, pads: Bool) -> [UInt8] {
    var result: [UInt8] = []
    var (pending, count): (UInt32, Int) = (0, 0)
    for group in groups {
      (pending, count) = (pending << UInt32(from) | UInt32(group), count + from)
      while count >= to {
        count -= to
        result.append(UInt8(pending >> UInt32(count)))
        pending &= 1 << UInt32(count) - 1
      }
    }
    if pads, count > 0 { result.append(UInt8(pending << UInt32(to - count))) }
    return result
  }
}
