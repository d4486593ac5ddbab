// `Ed25519Verifier` against libsodium, on every backend of this processor, with and without tables.

import Primitives
import Sodium
import SodiumPoints
import Testing

@Suite struct VerifierTests {
  @Test func thePortableBackendIsAlwaysSupported() {
    #expect(CurveBackend.supported.last?.name == "portable")
    #expect(CurveBackend.supported.first?.name == Ed25519.backendName)
  }

  /// The lengths cross every padding boundary of SHA-512.
  @Test(arguments: CurveBackend.supported)
  func `SIG-1: messages of every length verify`(backend: CurveBackend) throws {
    let signer: CraftedSigner = try CraftedSigner(1)
    let cases: [SignedMessage] = try (Array(0...200) + [4096]).map { length in
      try signer.sign((0..<length).map { UInt8(truncatingIfNeeded: $0 &* 7) })
    }
    #expect(try compare(cases, backend, tablesFor: [signer]) == cases.count)
  }

  @Test(arguments: CurveBackend.supported)
  func `SIG-1: a flipped bit anywhere is refused`(backend: CurveBackend) throws {
    let signer: CraftedSigner = try CraftedSigner(2)
    let good: SignedMessage = try signer.sign([1, 2])
    let bytes: [UInt8] = good.signature.bytes + good.key.bytes + good.message
    let cases: [SignedMessage] = try (0..<8 * bytes.count).map { bit in
      var changed: [UInt8] = bytes
      changed[bit / 8] ^= 1 << UInt8(bit % 8)
      return SignedMessage(
        try #require(Signature(changed[..<64])), Array(changed[96...]), by: try #require(PublicKey(changed[64..<96])))
    }
    #expect(try compare(cases + [good], backend, tablesFor: [signer]) == 1)
  }

  /// With A = aB + T and R = rB + U, the equation holds exactly if U = -hT. A cofactored rule would accept all of these.
  @Test(arguments: CurveBackend.supported)
  func `SIG-1: torsion in the key and in R is judged exactly`(backend: CurveBackend) throws {
    let torsion: [PointEncoding] = try Self.points(Self.smallOrder)
    for (index, keyTorsion) in torsion.enumerated() {
      let signer: CraftedSigner = try CraftedSigner(3, torsion: keyTorsion)
      let cases: [SignedMessage] = try torsion.flatMap { nonceTorsion in
        try (UInt8(0)..<8).map { try signer.sign([$0], torsion: nonceTorsion) }
      }
      let accepted: Int = try compare(cases, backend, tablesFor: [signer])
      #expect(index == 0 ? accepted == 8 : (1..<32).contains(accepted))
    }
  }

  /// Many of these solve the equation, so only the checks of form refuse them.
  @Test(arguments: CurveBackend.supported)
  func `SIG-1: small orders and non-canonical points are refused`(backend: CurveBackend) throws {
    let weak: [PointEncoding] = try Self.points(Self.smallOrder + Self.notCanonical)
    let signer: CraftedSigner = try CraftedSigner(4, torsion: weak[4])
    var cases: [SignedMessage] = []
    for point in weak {
      let weakKey: CraftedSigner = CraftedSigner(secret: .zero, key: PublicKey(words: point.words))
      for message in UInt8(0)..<24 {
        cases.append(try weakKey.sign([message]))
        cases.append(signer.sign([message], nonce: .zero, commitment: point))
      }
    }
    #expect(try compare(cases, backend, tablesFor: [signer]) == 0)
  }

  @Test(arguments: CurveBackend.supported)
  func `SIG-1: a scalar of L or more is refused`(backend: CurveBackend) throws {
    let signer: CraftedSigner = try CraftedSigner(5)
    let good: SignedMessage = try signer.sign([5])
    let order: [UInt8] = try #require(Hex.decode("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010"))
    // s + kL for every k that fits in 256 bits.
    let cases: [SignedMessage] = try (0..<15).map { (multiple: Int) in
      var carry: Int = 0
      let s: [UInt8] = zip(good.signature.s.bytes, order).map { byte, orderByte in
        carry = (carry >> 8) + Int(byte) + multiple * Int(orderByte)
        return UInt8(truncatingIfNeeded: carry)
      }
      return SignedMessage(try #require(Signature(good.signature.r.bytes + s)), good.message, by: good.key)
    }
    #expect(try compare(cases, backend, tablesFor: [signer]) == 1)
  }

  /// Keys with and without tables are mixed, and the bad signature drops out at each stage in turn.
  @Test(arguments: CurveBackend.supported)
  func `SIG-1: a bad signature affects no other in its batch`(backend: CurveBackend) throws {
    let signers: [CraftedSigner] = try (10..<15).map { try CraftedSigner($0) }
    let verifier: Ed25519Verifier = Ed25519Verifier(backend: backend, capacity: 2)
    for signer in signers[..<2] { try Self.use(signer, times: 2000, in: verifier) }
    let good: [SignedMessage] = try (0..<66).map { try signers[$0 * 3 % 5].sign([UInt8($0)]) }
    let notOnCurve: PublicKey = try #require(PublicKey([2] + [UInt8](repeating: 0, count: 31)))
    #expect(verifier.verify(all: []) == [])
    for size in Array(1...11) + [31, 32, 33, 66] {
      for position in 0..<size where size < 12 || [0, 30, 31, 32, size - 1].contains(position) {
        var batch: [SignedMessage] = Array(good[..<size])
        let old: SignedMessage = batch[position]
        batch[position] =
          switch (size + position) % 3 {
          case 0: SignedMessage(old.signature, [], by: old.key)
          case 1: SignedMessage(old.signature, old.message, by: notOnCurve)
          default: SignedMessage(.zero, old.message, by: old.key)
          }
        #expect(verifier.verify(all: batch) == (0..<size).map { $0 != position }, "\(position) of \(size)")
      }
    }
    #expect(signers.map { verifier.hasTable(for: $0.key) } == [true, true, false, false, false])
  }

  @Test func `SIG-2: only repeated valid signatures earn a table`() throws {
    let verifier: Ed25519Verifier = Ed25519Verifier(capacity: 4)
    let signer: CraftedSigner = try CraftedSigner(20)
    let forged: SignedMessage = SignedMessage(try signer.sign([1]).signature, [2], by: signer.key)
    #expect(!verifier.verify(all: Array(repeating: forged, count: 40)).contains(true))
    try Self.use(signer, times: 7, in: verifier)
    #expect(!verifier.hasTable(for: signer.key))
    try Self.use(signer, times: 1, in: verifier)
    #expect(verifier.hasTable(for: signer.key))
  }

  @Test func `SIG-2: a table gives way only to a much busier key`() throws {
    let verifier: Ed25519Verifier = Ed25519Verifier(capacity: 1)
    let (resident, busier) = (try CraftedSigner(21), try CraftedSigner(22))
    try Self.use(resident, times: 20, in: verifier)
    for number in UInt64(100)..<130 { try Self.use(CraftedSigner(number), times: 8, in: verifier) }
    try Self.use(busier, times: 40, in: verifier)
    #expect(verifier.hasTable(for: resident.key) && !verifier.hasTable(for: busier.key))
    try Self.use(busier, times: 8, in: verifier)
    #expect(!verifier.hasTable(for: resident.key) && verifier.hasTable(for: busier.key))
  }

  @Test func `SIG-2: old uses count for less`() throws {
    let verifier: Ed25519Verifier = Ed25519Verifier(capacity: 2)
    let (idle, steady, new) = (try CraftedSigner(23), try CraftedSigner(24), try CraftedSigner(25))
    try Self.use(idle, times: 40, in: verifier)
    try Self.use(steady, times: 16384, in: verifier)
    try Self.use(new, times: 48, in: verifier)
    #expect([idle, steady, new].map { verifier.hasTable(for: $0.key) } == [false, true, true])
  }

  /// Each key signs three times as often as the one before, so that it evicts a table which other threads still read.
  @Test func `SIG-2: eviction under threads changes no verdict`() async throws {
    let signers: [CraftedSigner] = try (30..<35).map { try CraftedSigner($0) }
    let good: [SignedMessage] = try signers.map { try $0.sign([1]) }
    let verifier: Ed25519Verifier = Ed25519Verifier(capacity: 1)
    await withTaskGroup(of: Void.self) { group in
      for _ in 0..<4 {
        group.addTask {
          for (index, rounds) in [3, 9, 27, 81, 243].enumerated() {
            let previous: SignedMessage = good[max(index - 1, 0)]
            let batch: [SignedMessage] = [good[index], SignedMessage(previous.signature, [2], by: previous.key)]
            for _ in 0..<rounds { #expect(verifier.verify(all: batch) == [true, false]) }
          }
        }
      }
    }
    try Self.use(signers[4], times: 1000, in: verifier)
    #expect(signers.map { verifier.hasTable(for: $0.key) } == [false, false, false, false, true])
  }

  /// Expects libsodium's verdicts, alone and in a batch, without and with tables. Returns how many are valid.
  private func compare(_ cases: [SignedMessage], _ backend: CurveBackend, tablesFor signers: [CraftedSigner]) throws
    -> Int
  {
    let expected: [Bool] = cases.map { Ed25519.verifyWithLibsodium($0.signature, $0.message, by: $0.key) }
    let cached: Ed25519Verifier = Ed25519Verifier(backend: backend, capacity: 8)
    for signer in signers {
      // A key of mixed order signs validly for one message in eight, or more.
      for number in UInt8(0)..<255 where !cached.hasTable(for: signer.key) {
        _ = cached.verify(all: [try signer.sign([number])])
      }
      #expect(cached.hasTable(for: signer.key))
    }
    for verifier in [Ed25519Verifier(backend: backend, capacity: 0), cached] {
      #expect(verifier.verify(all: cases) == expected)
      let alone: [Bool] = cases.map { signed in
        signed.message.withUnsafeBytes { verifier.verify(signed.signature, $0, by: signed.key) }
      }
      #expect(alone == expected)
    }
    return expected.count { $0 }
  }

  private static func use(_ signer: CraftedSigner, times: Int, in verifier: Ed25519Verifier) throws {
    let signed: SignedMessage = try signer.sign([0])
    #expect(!verifier.verify(all: Array(repeating: signed, count: times)).contains(false))
  }

  private static func points(_ list: [String]) throws -> [PointEncoding] {
    try list.map { try #require(PointEncoding(hex: $0)) }
  }

  /// Of order 1, 2, 4, 4 and four times 8.
  private static let smallOrder: [String] = [
    "0100000000000000000000000000000000000000000000000000000000000000",
    "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
    "0000000000000000000000000000000000000000000000000000000000000000",
    "0000000000000000000000000000000000000000000000000000000000000080",
    "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
    "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85",
    "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
    "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
  ]

  /// x = 0 with the sign set; y = p and p + 1 with either sign; y = p + 3, which is of large order.
  private static let notCanonical: [String] = [
    "0100000000000000000000000000000000000000000000000000000000000080",
    "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
    "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
    "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
    "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
    "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
    "f0ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
  ]
}

/// Signs with libsodium's point and scalar arithmetic, so that the key and R can be any point.
private struct CraftedSigner: Sendable {
  let secret: Scalar25519
  let key: PublicKey

  init(secret: Scalar25519, key: PublicKey) {
    self.secret = secret
    self.key = key
  }

  init(_ number: UInt64, torsion: PointEncoding? = nil) throws {
    let secret: Scalar25519 = Scalar25519(hashing: Scalar25519(number).bytes.bytes)
    self.init(secret: secret, key: PublicKey(words: try Self.point(secret, plus: torsion).words))
  }

  func sign(_ message: [UInt8], torsion: PointEncoding? = nil) throws -> SignedMessage {
    let nonce: Scalar25519 = Scalar25519(hashing: key.bytes, message)
    return sign(message, nonce: nonce, commitment: try Self.point(nonce, plus: torsion))
  }

  func sign(_ message: [UInt8], nonce: Scalar25519, commitment: PointEncoding) -> SignedMessage {
    let s: Scalar25519 = nonce + Scalar25519(hashing: commitment.bytes, key.bytes, message) * secret
    return SignedMessage(
      Signature(r: Bytes32(words: commitment.words), s: Bytes32(words: s.bytes.words)), message, by: key)
  }

  private static func point(_ scalar: Scalar25519, plus torsion: PointEncoding?) throws -> PointEncoding {
    let point: PointEncoding = Edwards25519.base(times: scalar)
    guard let torsion else { return point }
    return try #require(Edwards25519.add(point, torsion))
  }
}
