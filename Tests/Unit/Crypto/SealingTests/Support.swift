import Curve
import Primitives
import Sodium
import SodiumPoints
import Testing
import Threshold
import Wire

extension Optional {
  /// For values that the tests construct to exist.
  var known: Wrapped {
    guard let value = self else { preconditionFailure("a test's own value is missing") }
    return value
  }
}

func bytes(_ text: String) -> [UInt8] { Array(text.utf8) }

func seed(_ number: UInt8) -> SecretBytes { SecretBytes(copying: [UInt8](repeating: number, count: 32)) }

func scalar(_ name: String) -> Scalar25519 { Scalar25519(hashing: bytes(name)) }

func isValid(_ payload: [UInt8], label: [UInt8], key: PublicKey) -> Bool {
  SealedPayload(payload)?.isValid(label: label, key: key) == true
}

/// A shared key whose secrets the test knows.
struct Holders {
  static let batchID = Digest([UInt8](repeating: 1, count: 32)).known

  let secrets: [Scalar25519]
  var keys: GroupKeys
  var key: PublicKey { keys.groupKey }

  init(count: Int, coefficients: [Scalar25519]) {
    secrets = (1...count).map { index in coefficients.reversed().reduce(.zero) { $0 * Scalar25519(UInt64(index)) + $1 }
    }
    keys = GroupKeys(
      epoch: 0, groupKey: PublicKey(words: Edwards25519.base(times: coefficients[0]).words),
      threshold: UInt16(coefficients.count), publicShares: secrets.map { Edwards25519.base(times: $0) })
  }

  /// With threshold f+1.
  init(count: Int = 4, name: String = "key") {
    self.init(count: count, coefficients: (0...(count - 1) / 3).map { scalar("\(name) \($0)") })
  }

  func share(_ holder: Participant) -> SecretScalar {
    guard let share = SecretScalar(canonical: SecretBytes(copying: secrets[Int(holder) - 1].bytes.bytes)) else {
      preconditionFailure("a scalar is canonical")
    }
    return share
  }

  func envelope(_ body: [UInt8], label: String = "label") throws -> DecryptionBatch.Envelope {
    let payload = try SealedPayload(sealing: body, label: bytes(label), key: key, seed: seed(1))
    return DecryptionBatch.Envelope(label: bytes(label), payload: payload.bytes)
  }

  func envelopes(_ bodies: [[UInt8]]) throws -> [DecryptionBatch.Envelope] {
    try bodies.enumerated().map { try envelope($1, label: "label \($0)") }
  }

  func batch(_ envelopes: [DecryptionBatch.Envelope], id: Digest = batchID) -> DecryptionBatch {
    DecryptionBatch(id: id, keys: keys, envelopes: envelopes)
  }

  func bundle(_ holder: Participant, _ batch: DecryptionBatch) throws -> ShareBundle {
    let bundle = batch.bundle(from: holder, share: share(holder))
    return try #require(bundle)
  }

  func shares(_ holders: [Participant], _ batch: DecryptionBatch) throws -> [VerifiedShares] {
    try holders.map { try #require(batch.verify(try bundle($0, batch), from: $0)) }
  }
}

/// Follows the specification without the module, and makes honest proofs for dishonest values.
enum Forger {
  static let eighth = Scalar25519(8).inverted().known

  static let generator = (0...255 as ClosedRange<UInt8>).lazy.compactMap {
    EdwardsPoint(PointEncoding(words: Blake2b.hash(domain: "novation/seal-generator/v1", [$0]).words))
  }.first.known.timesEight()

  /// The eight points of small order, the neutral one first.
  static let torsion: [EdwardsPoint] = {
    let point = EdwardsPoint(
      PointEncoding(hex: "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05").known
    ).known
    return (0..<8).map { point.multiplied(by: Scalar25519($0)) }
  }()

  /// y = p, y = p + 1, the neutral point with a sign bit, and a y that is not on the curve.
  static let undecodable: [PointEncoding] = [
    [0xed] + repeatElement(0xff, count: 30) + [0x7f], [0xee] + repeatElement(0xff, count: 30) + [0x7f],
    [1] + repeatElement(0, count: 30) + [0x80], [2] + repeatElement(0, count: 31),
  ].map { (encoding: [UInt8]) in PointEncoding(encoding).known }

  /// `u` and `v` replace the transmitted points, and `spoil` changes the ciphertext before it is proven.
  static func payload(
    padded: [UInt8], label: [UInt8], key: PublicKey, r: Scalar25519 = scalar("r"), u: PointEncoding? = nil,
    v: PointEncoding? = nil, spoil: (inout [UInt8]) -> Void = { _ in }
  ) -> [UInt8] {
    let u = u ?? EdwardsPoint.base.multiplied(by: r * eighth).encoding
    let v = v ?? generator.multiplied(by: r * eighth).encoding
    let binding = Blake2b.hash(domain: "novation/seal-label/v1", key.bytes, label)
    var material = WireWriter()
    material.write("novation/seal-key/v1")
    material.write(UInt64(0))
    material.write(binding)
    material.write(u)
    material.write(EdwardsPoint(PointEncoding(words: key.words)).known.multiplied(by: r).encoding)
    let cipherKey = SecretBytes(copying: Blake2b.hash(material.bytes).bytes)
    var ciphertext = AEAD.seal(padded, key: cipherKey, nonce: Nonce96(counter: 0))
    spoil(&ciphertext)
    let statement = Blake2b.hash(domain: "novation/seal-statement/v1", binding.bytes, u.bytes, v.bytes, ciphertext)
    let k = scalar("k")
    let commitments = [EdwardsPoint.base, generator].flatMap { $0.multiplied(by: k).encoding.bytes }
    let c = Scalar25519(hashing: bytes("novation/seal-proof/v1"), statement.bytes, commitments)
    return [u.bytes, v.bytes, c.bytes.bytes, (k + c * r).bytes.bytes, ciphertext].flatMap { $0 }
  }

  static func context(
    _ points: [PointEncoding], from holder: Participant, _ committee: Holders, _ envelopes: [DecryptionBatch.Envelope]
  ) -> Digest {
    let batch = Blake2b.hash(
      domain: "novation/seal-batch/v1", Holders.batchID.bytes, committee.key.bytes,
      envelopes.flatMap { $0.payload.prefix(32) })
    return Blake2b.hash(domain: "novation/seal-bundle/v1", batch.bytes, [UInt8(holder), 0], points.flatMap(\.bytes))
  }

  static func weight(_ index: Int, _ context: Digest) -> Scalar25519 {
    let hash = Blake2b.hash(domain: "novation/seal-weight/v1", context.bytes, [UInt8(index), 0, 0, 0])
    return index == 0 ? .one : Scalar25519(reducing: Array(hash.bytes.prefix(16)) + [UInt8](repeating: 0, count: 48))
  }

  /// The best proof that a holder can make for `points`: the one for the true weighted sum.
  static func bundle(
    _ points: [PointEncoding], from holder: Participant, _ committee: Holders, _ envelopes: [DecryptionBatch.Envelope]
  ) -> ShareBundle {
    let context = context(points, from: holder, committee, envelopes)
    let sum = EdwardsPoint.sum(
      envelopes.enumerated().map {
        (weight($0, context), EdwardsPoint(PointEncoding($1.payload.prefix(32)).known).known)
      }
    ).timesEight()
    let shared = sum.multiplied(by: committee.secrets[Int(holder) - 1])
    let proof = EqualityProof(
      of: committee.share(holder), over: sum.encoding, shared: shared.encoding, context: context.bytes)
    return ShareBundle(points: points, proof: proof.known)
  }
}
