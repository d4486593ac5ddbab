// The hash that Ethereum uses for checksums, function selectors and identifiers. libsodium does not have it.

public import Primitives

public enum KeccakTag: Sendable {}
/// A Keccak-256 hash.
public typealias EthereumHash = Bytes32<KeccakTag>

/// Keccak with a capacity of 512 bits. It differs from SHA3-256 of FIPS 202 only in the first byte of its padding.
///
/// It is for public data, and makes no effort to be fast or to erase its state.
public enum Keccak256 {
  private static let blockBytes: Int = 136
  private static let rounds: Int = 24

  public static func hash(_ message: [UInt8]) -> EthereumHash {
    var padded = message + [0x01]
    padded += repeatElement(0, count: (blockBytes - padded.count % blockBytes) % blockBytes)
    padded[padded.count - 1] |= 0x80

    // Lane (x, y) of the state is at x + 5 * y, and holds its bytes little-endian.
    var lanes = [UInt64](repeating: 0, count: 25)
    for start in stride(from: 0, to: padded.count, by: blockBytes) {
      for offset in 0..<blockBytes { lanes[offset / 8] ^= UInt64(padded[start + offset]) << (8 * (offset % 8)) }
      permute(&lanes)
    }
    return EthereumHash(words: (lanes[0].byteSwapped, lanes[1].byteSwapped, lanes[2].byteSwapped, lanes[3].byteSwapped))
  }

  /// The five steps of FIPS 202, section 3.2, in each round.
  private static func permute(_ lanes: inout [UInt64]) {
    var register: UInt8 = 1
    var row = [UInt64](repeating: 0, count: 5)
    for _ in 0..<rounds {
      // Theta adds the parities of two neighbouring columns to each lane.
      for x in 0..<5 { row[x] = lanes[x] ^ lanes[x + 5] ^ lanes[x + 10] ^ lanes[x + 15] ^ lanes[x + 20] }
      for index in 0..<25 { lanes[index] ^= row[(index + 4) % 5] ^ rotated(row[(index + 1) % 5], by: 1) }

      // Rho rotates each lane but the first, and pi moves it to the next place of one cycle through them all.
      var (x, y) = (1, 0)
      var moving = lanes[1]
      for step in 1...24 {
        (x, y) = (y, (2 * x + 3 * y) % 5)
        let displaced = lanes[x + 5 * y]
        lanes[x + 5 * y] = rotated(moving, by: step * (step + 1) / 2 % 64)
        moving = displaced
      }

      // Chi is the one step that is not linear.
      for start in stride(from: 0, to: 25, by: 5) {
        for x in 0..<5 { row[x] = lanes[start + x] }
        for x in 0..<5 { lanes[start + x] ^= ~row[(x + 1) % 5] & row[(x + 2) % 5] }
      }

      // Iota takes seven bits of the round's constant from a shift register.
      for bit in 0..<7 {
        lanes[0] ^= UInt64(register & 1) << ((1 << bit) - 1)
        register = register << 1 ^ (register & 0x80 == 0 ? 0 : 0x71)
      }
    }
  }

  private static func rotated(_ lane: UInt64, by count: Int) -> UInt64 { lane << count | lane >> (64 - count) }
}
