// SEAL-7: making, checking and combining the decryption shares of a batch of envelopes.
//
// A holder of key share x publishes xU for every envelope, and proves them all at once: with weights that hash every
// point, the weighted sum of the shares is x times the weighted sum of the U. Wrong shares pass with probability 2^-128.
// Every point is multiplied by eight before use, so any threshold of accepted bundles gives the same plain texts.
//
// Each envelope is decrypted separately. One key for a whole window would be cheaper, but would also open the envelopes
// that a leader kept out of it.

import Curve
public import Primitives
public import Sodium
import Wire

public struct DecryptionBatch: Sendable {
  public static let envelopesMax: Int = 256

  public struct Envelope: Hashable, Sendable {
    public var label: [UInt8]
    public var payload: [UInt8]

    public init(label: [UInt8], payload: [UInt8]) {
      self.label = label
      self.payload = payload
    }
  }

  private let keys: GroupKeys
  private let envelopes: [Envelope]
  /// U of each envelope.
  private let ephemerals: [EdwardsPoint]
  /// Covers the batch's identity, its key and every U.
  private let digest: Digest

  /// `id` distinguishes this batch from every other. Each payload must have passed `SealedPayload.isValid` with its label
  /// before a bundle is made: a share of anything else may open somebody else's envelope.
  public init(id: Digest, keys: GroupKeys, envelopes: [Envelope]) {
    let eighths: [PointEncoding] = envelopes.map { PointEncoding($0.payload.prefix(32)) ?? .zero }
    self.keys = keys
    self.envelopes = envelopes
    // Admission refuses a payload without a usable U. Should one get here, the base point stands in: its shares are the
    // public shares, so they reveal nothing, and the rest of the batch still opens.
    ephemerals =
      SealGroup.elements(fromEighths: eighths) ?? eighths.map { SealGroup.element(fromEighth: $0) ?? .base }
    digest = Blake2b.hash(domain: "novation/seal-batch/v1", id.bytes, keys.groupKey.bytes, eighths.flatMap(\.bytes))
  }

  /// The bundle of `holder`, the same every time. Nil if the batch is empty or too large, or `share` is not the holder's.
  /// Costs one constant-time multiplication per envelope, and about two more.
  public func bundle(from holder: Participant, share: borrowing SecretScalar) -> ShareBundle? {
    guard (1...Self.envelopesMax).contains(envelopes.count), share.timesBase() == keys.publicShare(of: holder) else {
      return nil
    }
    let eighthOfShare: SecretScalar = share.times(SealGroup.eighth)
    var points: [PointEncoding] = []
    for ephemeral: PointEncoding in EdwardsPoint.encode(ephemerals) {
      guard let point: PointEncoding = eighthOfShare.times(ephemeral) else { return nil }
      points.append(point)
    }
    // The proof's nonce follows from the share and the context, which hashes the whole statement.
    guard let claim: Claim = claim(points, from: holder),
      let proof: EqualityProof = EqualityProof(
        of: share, over: claim.ephemeralSum, shared: claim.shareSum, context: claim.context)
    else { return nil }
    return ShareBundle(points: points, proof: proof)
  }

  /// The shares, if they are those of `holder` for exactly this batch.
  public func verify(_ bundle: ShareBundle, from holder: Participant) -> VerifiedShares? {
    guard let publicShare: PointEncoding = keys.publicShare(of: holder),
      let claim: Claim = claim(bundle.points, from: holder)
    else { return nil }
    let isProven: Bool = bundle.proof.verify(
      key: publicShare, other: claim.ephemeralSum, shared: claim.shareSum, context: claim.context)
    return isProven || Mutant.has(.bundleUnchecked) ? VerifiedShares(holder: holder, points: bundle.points) : nil
  }

  /// The body of each envelope, or nil in the place of one that fails to decrypt or is wrongly padded. The result is nil
  /// unless a threshold of distinct holders gave shares for this many envelopes. Shares beyond the threshold are not used.
  public func open(with shares: [VerifiedShares]) -> [[UInt8]?]? {
    var holders: [Participant] = []
    var columns: [[EdwardsPoint]] = []
    for offered: VerifiedShares in shares.sorted(by: { $0.holder < $1.holder }) {
      guard holders.count < Int(keys.threshold) else { break }
      guard offered.holder != holders.last, keys.publicShare(of: offered.holder) != nil,
        offered.points.count == envelopes.count,
        let points: [EdwardsPoint] = SealGroup.elements(fromEighths: offered.points)
      else { continue }
      holders.append(offered.holder)
      columns.append(points)
    }
    guard holders.count == Int(keys.threshold),
      let coefficients: LagrangeCoefficients = try? LagrangeCoefficients(holders)
    else { return nil }
    let sharedPoints: [EdwardsPoint] = envelopes.indices.map { index in
      EdwardsPoint.sum(zip(coefficients.values, columns).map { ($0, $1[index]) })
    }
    return zip(envelopes, EdwardsPoint.encode(sharedPoints)).map { envelope, shared in
      SealedPayload(envelope.payload)?.open(label: envelope.label, key: keys.groupKey, shared: shared)
    }
  }

  /// What a bundle's proof is about: `shareSum` is the holder's key share times `ephemeralSum`.
  private struct Claim {
    let context: [UInt8]
    let ephemeralSum: PointEncoding
    let shareSum: PointEncoding
  }

  /// Nil unless there is one usable point for each envelope, and at least one.
  private func claim(_ points: [PointEncoding], from holder: Participant) -> Claim? {
    guard !points.isEmpty, points.count == envelopes.count,
      let shares: [EdwardsPoint] = SealGroup.elements(fromEighths: points)
    else { return nil }
    let context: Digest = context(of: points, from: holder)
    let weights: [Scalar25519] = (1..<points.count).map { Self.weight(at: $0, context: context) }
    let sums: [PointEncoding] = EdwardsPoint.encode([Self.sum(ephemerals, weights), Self.sum(shares, weights)])
    return Claim(context: context.bytes, ephemeralSum: sums[0], shareSum: sums[1])
  }

  private func context(of points: [PointEncoding], from holder: Participant) -> Digest {
    var sender: WireWriter = WireWriter()
    sender.write(holder)
    return Blake2b.hash(domain: "novation/seal-bundle/v1", digest.bytes, sender.finish(), points.flatMap(\.bytes))
  }

  /// 128 bits.
  private static func weight(at index: Int, context: Digest) -> Scalar25519 {
    var position: WireWriter = WireWriter()
    position.write(UInt32(truncatingIfNeeded: index))
    let hash: Digest = Blake2b.hash(domain: "novation/seal-weight/v1", context.bytes, position.finish())
    guard let weight: Scalar25519 = Scalar25519(canonical: Bytes32(words: (hash.words.0, hash.words.1, 0, 0))) else {
      preconditionFailure("128 bits are below the group's order")
    }
    return weight
  }

  /// The first point has weight one, so a batch of one envelope needs no multiplication here.
  private static func sum(_ points: [EdwardsPoint], _ weights: [Scalar25519]) -> EdwardsPoint {
    weights.isEmpty ? points[0] : points[0] + EdwardsPoint.sum(Array(zip(weights, points.dropFirst())))
  }
}
