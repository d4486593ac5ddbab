public import Curve
public import Primitives
public import Sodium

/// A Pedersen commitment as the verifier needs it: the encoding for the transcript, and the point for the equation.
public struct ValueCommitment: Sendable {
  public let point: RistrettoPoint
  public let encoding: RistrettoEncoding

  /// The caller guarantees that `encoding` is that of `point`, as when it has converted many points at once.
  public init(point: RistrettoPoint, encoding: RistrettoEncoding) {
    self.point = point
    self.encoding = encoding
  }

  public init(_ point: RistrettoPoint) { self.init(point: point, encoding: point.encoding) }

  /// Nil unless the encoding is canonical. The identity is a commitment like any other.
  public init?(_ encoding: RistrettoEncoding) {
    guard let point = RistrettoPoint(encoding) else { return nil }
    self.init(point: point, encoding: encoding)
  }
}

/// A proof with the statement that it is meant to prove.
public struct RangeClaim: Sendable {
  public let proof: RangeProof
  public let commitments: [ValueCommitment]
  /// In the state in which the prover received it.
  public let transcript: Transcript

  public init(proof: RangeProof, commitments: [ValueCommitment], transcript: Transcript) {
    self.proof = proof
    self.commitments = commitments
    self.transcript = transcript
  }
}
