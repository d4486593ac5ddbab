// SEAL-3: one body encrypted to a committee's key, by TDH2 (Shoup and Gennaro, "Securing threshold cryptosystems against
// chosen ciphertext attack", 2001). docs/spec/protocol/sealing.md gives every byte.
//
// The payload proves that its author knows r, and the proof covers the label and the ciphertext. Without that, anybody
// could copy U into an envelope of their own, and the shares released for the copy would open the original.

import Curve
public import Primitives
public import Sodium
import Wire

public enum SealError: Error, Hashable, Sendable {
  /// The body has more than `SealPadding.bodyBytesMax` bytes.
  case bodyTooLarge
  /// The key is not an element of the prime-order group.
  case invalidKey
}

/// An encrypted body with its proof. Having one says nothing about its validity: see `isValid`.
public struct SealedPayload: Hashable, Sendable {
  /// What a payload adds to its padded body: two points, two scalars and the authentication tag.
  public static let overheadBytes: Int = 4 * 32 + AEAD.tagBytes

  /// An eighth of U = rG. Decryption shares depend on nothing else in the payload.
  public let ephemeral: PointEncoding
  /// An eighth of V = rH.
  private let twin: PointEncoding
  private let challenge: Scalar25519
  private let answer: Scalar25519
  private let ciphertext: [UInt8]

  /// Nil unless the length is that of a padded body plus `overheadBytes`, and both scalars are canonical.
  public init?(_ bytes: [UInt8]) {
    guard SealPadding.sizes.contains(bytes.count - Self.overheadBytes),
      let ephemeral: PointEncoding = PointEncoding(bytes[0..<32]),
      let twin: PointEncoding = PointEncoding(bytes[32..<64]),
      let challenge: Scalar25519 = Bytes32(bytes[64..<96]).flatMap(Scalar25519.init(canonical:)),
      let answer: Scalar25519 = Bytes32(bytes[96..<128]).flatMap(Scalar25519.init(canonical:))
    else { return nil }
    self.ephemeral = ephemeral
    self.twin = twin
    self.challenge = challenge
    self.answer = answer
    ciphertext = Array(bytes[128...])
  }

  public var bytes: [UInt8] {
    var writer: WireWriter = WireWriter(capacity: 128 + ciphertext.count)
    writer.write(ephemeral)
    writer.write(twin)
    writer.write(challenge.bytes)
    writer.write(answer.bytes)
    writer.write(raw: ciphertext)
    return writer.finish()
  }

  /// Pads and encrypts `body`. `seed` is at least 32 secret random bytes: whoever learns it can confirm guesses at the
  /// body. It may serve many envelopes, because r also depends on the key, the label and the body.
  public init(sealing body: [UInt8], label: [UInt8], key: PublicKey, seed: SecretBytes) throws(SealError) {
    guard let padded: [UInt8] = SealPadding.pad(body) else { throw .bodyTooLarge }
    try self.init(sealingPadded: padded, label: label, key: key, seed: seed)
  }

  /// The same for a body that the caller has padded to one of `SealPadding.sizes`.
  public init(sealingPadded padded: [UInt8], label: [UInt8], key: PublicKey, seed: SecretBytes) throws(SealError) {
    precondition(SealPadding.sizes.contains(padded.count), "a padded body has one of the three sizes")
    precondition(seed.count >= 32, "a short seed would let anybody search for r")
    let binding: Digest = Self.binding(label: label, key: key)
    let secret: SecretScalar = SecretScalar(
      seed: seed, domain: "novation/seal-secret/v1", context: binding.bytes + padded)
    guard let shared: SecretBytes = secret.agree(with: PointEncoding(words: key.words)),
      let twin: PointEncoding = secret.times(SealGroup.eighth).times(SealGroup.generatorEncoding)
    else { throw .invalidKey }
    self.twin = twin
    ephemeral = secret.timesBase(scaledBy: SealGroup.eighth)
    let cipherKey: SecretBytes = BodyKey.derive(binding: binding, ephemeral: ephemeral, secret: shared)
    ciphertext = AEAD.seal(padded, key: cipherKey, nonce: BodyKey.nonce)

    // The proof's nonce follows from r and the whole statement, so it never serves two statements.
    let statement: Digest = Self.statement(binding, ephemeral, twin, ciphertext)
    let nonce: SecretScalar = secret.proofNonce(context: statement.bytes)
    guard let second: PointEncoding = nonce.times(SealGroup.generatorEncoding) else {
      preconditionFailure("a hash is not a multiple of the group's order")
    }
    challenge = Self.challenge(statement, commitments: [nonce.timesBase(), second])
    answer = secret.answer(to: challenge, nonce: nonce)
  }

  /// Whether the author knew r and made this payload for this label and key. No share may be released for a payload that
  /// fails. One that passes can still fail to decrypt. Costs two double multiplications.
  public func isValid(label: [UInt8], key: PublicKey) -> Bool {
    guard let points: [EdwardsPoint] = SealGroup.elements(fromEighths: [ephemeral, twin]) else { return false }
    let negated: Scalar25519 = -challenge
    let first: EdwardsPoint = EdwardsPoint.sum([(negated, points[0])], base: answer)
    let second: EdwardsPoint = EdwardsPoint.sum([(negated, points[1]), (answer, SealGroup.generator)])
    let statement: Digest = Self.statement(Self.binding(label: label, key: key), ephemeral, twin, ciphertext)
    return challenge == Self.challenge(statement, commitments: EdwardsPoint.encode([first, second]))
  }

  /// The body, given the shared point rP. Nil if it fails to decrypt or is wrongly padded.
  func open(label: [UInt8], key: PublicKey, shared: PointEncoding) -> [UInt8]? {
    let binding: Digest = Self.binding(label: label, key: key)
    let cipherKey: SecretBytes = BodyKey.derive(binding: binding, ephemeral: ephemeral, revealed: shared)
    return AEAD.open(ciphertext, key: cipherKey, nonce: BodyKey.nonce).flatMap(SealPadding.unpad)
  }

  /// What ties both the cipher's key and the proof to one label and one committee key.
  private static func binding(label: [UInt8], key: PublicKey) -> Digest {
    Blake2b.hash(domain: "novation/seal-label/v1", key.bytes, Mutant.has(.sealLabelUnbound) ? [] : label)
  }

  private static func statement(
    _ binding: Digest, _ ephemeral: PointEncoding, _ twin: PointEncoding, _ ciphertext: [UInt8]
  ) -> Digest {
    Blake2b.hash(domain: "novation/seal-statement/v1", binding.bytes, ephemeral.bytes, twin.bytes, ciphertext)
  }

  private static func challenge(_ statement: Digest, commitments: [PointEncoding]) -> Scalar25519 {
    Scalar25519(hashing: Array("novation/seal-proof/v1".utf8), statement.bytes, commitments.flatMap(\.bytes))
  }
}
