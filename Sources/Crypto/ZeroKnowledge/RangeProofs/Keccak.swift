// The permutation Keccak-f[1600] and the two functions of FIPS 202 that derive the generators. For public data only:
// the protocol's own hash is `Blake2b`.

/// The 200 bytes that the permutation mixes.
struct KeccakState: Sendable {
  /// Lane (x, y) is at x + 5y, and holds its eight bytes in little-endian order.
  private var lanes: [UInt64] = Array(repeating: 0, count: 25)

  subscript(index: Int) -> UInt8 { UInt8(truncatingIfNeeded: lanes[index >> 3] >> (8 * (index & 7))) }

  mutating func xor(_ byte: UInt8, at index: Int) { lanes[index >> 3] ^= UInt64(byte) << (8 * (index & 7)) }

  /// FIPS 202, section 3.3.
  mutating func permute() {
    lanes.withUnsafeMutableBufferPointer { lanes in
      guard let lanes = lanes.baseAddress else { return }
      for constant in Self.roundConstants {
        Self.theta(lanes)
        Self.rhoAndPi(lanes)
        Self.chi(lanes)
        lanes[0] ^= constant
      }
    }
  }

  private static func theta(_ lanes: UnsafeMutablePointer<UInt64>) {
    func parity(_ x: Int) -> UInt64 { lanes[x] ^ lanes[x + 5] ^ lanes[x + 10] ^ lanes[x + 15] ^ lanes[x + 20] }
    func mix(_ x: Int, _ left: UInt64, _ right: UInt64) {
      let change: UInt64 = left ^ rotated(right, by: 1)
      lanes[x] ^= change
      lanes[x + 5] ^= change
      lanes[x + 10] ^= change
      lanes[x + 15] ^= change
      lanes[x + 20] ^= change
    }
    let (p0, p1, p2, p3, p4) = (parity(0), parity(1), parity(2), parity(3), parity(4))
    mix(0, p4, p1)
    mix(1, p0, p2)
    mix(2, p1, p3)
    mix(3, p2, p4)
    mix(4, p3, p0)
  }

  /// Pi moves all lanes but the first along one cycle, and rho rotates the t-th of them by the t-th triangular number.
  private static func rhoAndPi(_ lanes: UnsafeMutablePointer<UInt64>) {
    var moving: UInt64 = lanes[1]
    func move(to lane: Int, rotatedBy count: UInt64) {
      (lanes[lane], moving) = (rotated(moving, by: count), lanes[lane])
    }
    move(to: 10, rotatedBy: 1)
    move(to: 7, rotatedBy: 3)
    move(to: 11, rotatedBy: 6)
    move(to: 17, rotatedBy: 10)
    move(to: 18, rotatedBy: 15)
    move(to: 3, rotatedBy: 21)
    move(to: 5, rotatedBy: 28)
    move(to: 16, rotatedBy: 36)
    move(to: 8, rotatedBy: 45)
    move(to: 21, rotatedBy: 55)
    move(to: 24, rotatedBy: 2)
    move(to: 4, rotatedBy: 14)
    move(to: 15, rotatedBy: 27)
    move(to: 23, rotatedBy: 41)
    move(to: 19, rotatedBy: 56)
    move(to: 13, rotatedBy: 8)
    move(to: 12, rotatedBy: 25)
    move(to: 2, rotatedBy: 43)
    move(to: 20, rotatedBy: 62)
    move(to: 14, rotatedBy: 18)
    move(to: 22, rotatedBy: 39)
    move(to: 9, rotatedBy: 61)
    move(to: 6, rotatedBy: 20)
    move(to: 1, rotatedBy: 44)
  }

  private static func chi(_ lanes: UnsafeMutablePointer<UInt64>) {
    var row: UnsafeMutablePointer<UInt64> = lanes
    while row < lanes + 25 {
      let (a, b, c, d, e) = (row[0], row[1], row[2], row[3], row[4])
      row[0] = a ^ (~b & c)
      row[1] = b ^ (~c & d)
      row[2] = c ^ (~d & e)
      row[3] = d ^ (~e & a)
      row[4] = e ^ (~a & b)
      row += 5
    }
  }

  private static func rotated(_ lane: UInt64, by count: UInt64) -> UInt64 { lane &<< count | lane &>> (0 &- count) }

  /// From the shift register of FIPS 202, section 3.2.5.
  private static let roundConstants: [UInt64] = {
    var register: UInt8 = 1
    return (0..<24).map { _ in
      var constant: UInt64 = 0
      for bit in 0..<7 {
        constant |= UInt64(register & 1) << ((1 << bit) - 1)
        register = register << 1 ^ (register >> 7) * 0x71
      }
      return constant
    }
  }()
}

package enum Keccak {
  package static func shake256(_ message: [UInt8], count: Int) -> [UInt8] {
    sponge(message, rate: 136, suffix: 0x1f, count: count)
  }

  package static func sha3Of512Bits(_ message: [UInt8]) -> [UInt8] {
    sponge(message, rate: 72, suffix: 0x06, count: 64)
  }

  private static func sponge(_ message: [UInt8], rate: Int, suffix: UInt8, count: Int) -> [UInt8] {
    var state: KeccakState = KeccakState()
    for (index, byte) in message.enumerated() {
      state.xor(byte, at: index % rate)
      if index % rate == rate - 1 { state.permute() }
    }
    state.xor(suffix, at: message.count % rate)
    state.xor(0x80, at: rate - 1)
    return (0..<count).map { index in
      if index % rate == 0 { state.permute() }
      return state[index % rate]
    }
  }
}
