// Proves ZK-6, in jobs that the caller may run on as many threads as it likes.

import Primitives
public import Sodium

/// Makes the proof of one statement.
///
/// ```swift
/// let prover = try BookProver(statement, openings: openings, seed: .random(32))
/// let proof = (0..<prover.jobCount).flatMap(prover.prove(job:))
/// ```
///
/// A job is one range proof of at most 4,096 bits, so its time and memory do not depend on the size of the book.
public struct BookProver: Sendable {
  private let statement: BookStatement
  private let digest: Digest
  private let layout: ProofLayout
  private let rows: [[Scalar25519]]
  /// After the roll, if there is one.
  private let openings: [SeatOpenings]
  private let seed: SecretBytes

  /// Refuses a false statement, and names the seat at fault.
  ///
  /// `openings` belong to the statement's seats, in their order; for a roll they are those of the ended term. Whether they
  /// open the commitments is not checked here, because that is costly and known from when each state was signed.
  public init(_ statement: BookStatement, openings: [SeatOpenings], seed: SecretBytes) throws(ProverError) {
    try self.init(unchecked: statement, openings: openings, seed: seed)
    try statement.checkRanges(of: self.openings)
    guard statement.totalsFault(of: self.openings) == nil else { throw .totalsMismatch }
  }

  /// A dishonest prover, for tests and demonstrations: its proof is well formed even if the statement is false.
  public init(unchecked statement: BookStatement, openings: [SeatOpenings], seed: SecretBytes) throws(ProverError) {
    if let defect = statement.defect { throw .statement(defect) }
    guard let proven = statement.proven(openings) else { throw .openingsMismatch }
    self.statement = statement
    self.openings = proven
    self.seed = seed
    digest = statement.digest
    layout = ProofLayout(statement)
    rows = layout.rows(of: statement.sheet)
  }

  public var jobCount: Int { layout.parts.count }

  /// One of `0..<jobCount`. The proof is the results of all jobs, joined in their order.
  public func prove(job: Int) -> [UInt8] {
    let part: ProofLayout.Part = layout.parts[job]
    let secrets: [(values: SecretScalars, blindings: SecretScalars)] = part.runs.map { self.secrets(part.kind, $0) }
    return RangeProof(
      provingImplicit: SecretScalars(joining: secrets.map(\.values)),
      blindings: SecretScalars(joining: secrets.map(\.blindings)), shape: part.shape,
      transcript: ProofLayout.transcript(statement: digest, part: job), seed: seed
    ).bytes
  }

  /// All jobs on the calling thread.
  public func proveAll() -> [UInt8] { (0..<jobCount).flatMap(prove(job:)) }

  private func secrets(
    _ kind: ProofLayout.Kind, _ run: ProofLayout.Run
  ) -> (values: SecretScalars, blindings: SecretScalars) {
    let width: Int = 1 + 2 * layout.series
    let values: SecretScalars = SecretScalars(Array(openings[run.seat].position.values.prefix(width)))
    let blindings: SecretScalars = openings[run.seat].blindings[0..<width]
    switch kind {
    case .lots: return (values[run.items], blindings[run.items])
    case .margins:
      let factors: [[Scalar25519]] = Array(rows[run.items])
      let funds: Scalar25519 = Scalar25519(signed: statement.seats[run.seat].funds)
      return (values.innerProducts(rows: factors) + funds, blindings.innerProducts(rows: factors))
    }
  }
}
