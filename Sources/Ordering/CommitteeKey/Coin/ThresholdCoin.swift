// The threshold coin of Cachin, Kursawe and Shoup, over Edwards25519 (ASYNC-5; the bytes are in docs/spec/cryptography/committee-keys.md).
//
// Each view has a point H whose logarithm nobody knows. The holder of key share x publishes xH and proves that it used the x of
// its public share. Any f + 1 such points interpolate to the same point, whose hash names the leader.

public import Consensus
import Curve
public import Primitives
public import Sodium
public import Threshold
import Wire

/// One node's view of one committee's coin. It is a class so that nothing copies the secret.
public final class ThresholdCoin: LeaderCoin {
  private let keys: GroupKeys
  private let committee: Digest
  private let holder: Holder?

  private final class Holder: Sendable {
    let validator: ValidatorIndex
    let secret: SecretScalar

    init(_ validator: ValidatorIndex, secret: borrowing SecretScalar) {
      self.validator = validator
      self.secret = SecretScalar(isolating: secret)
    }
  }

  /// A coin that checks and combines shares, and makes none. Validator i is participant i + 1 of `keys`, and `committee` is the
  /// hash of the validator set.
  public init(keys: GroupKeys, committee: Digest) {
    self.keys = keys
    self.committee = committee
    holder = nil
  }

  /// A coin that also makes the shares of `validator`, provided that `secret` matches its public share.
  public init(keys: GroupKeys, committee: Digest, validator: ValidatorIndex, secret: borrowing SecretScalar) {
    self.keys = keys
    self.committee = committee
    holder = secret.timesBase() == keys.publicShare(ofValidator: validator) ? Holder(validator, secret: secret) : nil
  }

  public var key: PublicKey { keys.groupKey }
  public var hasShare: Bool { holder != nil }

  /// The same bytes every time, because the proof's nonce follows from the secret and the statement.
  public func share(for view: View) -> [UInt8]? {
    guard let holder else { return nil }
    let toss: Toss = toss(in: view)
    let base: PointEncoding = toss.base
    guard let point: PointEncoding = holder.secret.times(base),
      let proof: EqualityProof = EqualityProof(
        of: holder.secret, over: base, shared: point, context: toss.proofContext(of: holder.validator))
    else { return nil }
    return point.bytes + proof.wireBytes
  }

  /// The proof's check admits only the canonical encoding of a point of prime order, so a validator has one valid point per view.
  public func isValid(_ share: [UInt8], from validator: ValidatorIndex, in view: View) -> Bool {
    guard let publicShare: PointEncoding = keys.publicShare(ofValidator: validator),
      let point: PointEncoding = Self.point(of: share),
      let proof: EqualityProof = try? WireReader.decode(EqualityProof.self, from: Array(share.dropFirst(32)))
    else { return false }
    let toss: Toss = toss(in: view)
    return proof.verify(key: publicShare, other: toss.base, shared: point, context: toss.proofContext(of: validator))
  }

  /// It does not check the proofs. Repeated validators and shares beyond the threshold are ignored.
  public func leader(from shares: [(validator: ValidatorIndex, share: [UInt8])], in view: View) -> ValidatorIndex? {
    var holders: [Participant] = []
    var encodings: [PointEncoding] = []
    for (validator, share) in shares.sorted(by: { $0.validator < $1.validator }) {
      guard holders.count < Int(keys.threshold) else { break }
      guard keys.publicShare(ofValidator: validator) != nil, holders.last != Participant(validator) + 1,
        let point: PointEncoding = Self.point(of: share)
      else { continue }
      holders.append(Participant(validator) + 1)
      encodings.append(point)
    }
    guard holders.count == Int(keys.threshold), let points: [EdwardsPoint] = EdwardsPoint.decode(encodings),
      let coefficients: LagrangeCoefficients = try? LagrangeCoefficients(holders)
    else { return nil }
    let combined: EdwardsPoint = EdwardsPoint.sum(Array(zip(coefficients.values, points)))
    return toss(in: view).leader(of: combined, among: keys.publicShares.count)
  }

  private func toss(in view: View) -> Toss { Toss(committee: committee, key: key, view: view) }

  /// Nil unless `share` has the length of a share.
  private static func point(of share: [UInt8]) -> PointEncoding? {
    share.count == ElectionMessage.shareBytes ? PointEncoding(share.prefix(32)) : nil
  }
}

extension GroupKeys {
  fileprivate func publicShare(ofValidator validator: ValidatorIndex) -> PointEncoding? {
    Int(validator) < min(publicShares.count, Frost.participantsMax) ? publicShares[Int(validator)] : nil
  }
}
