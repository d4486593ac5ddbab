public import NovationTypes
import Platform
import Primitives
import Verifier

/// Checks the proofs that nodes serve, without input or output and without trusting the node.
///
///     let verifier = try OfflineVerifier(chainID: chainID, groupKey: groupKey)
///     let fills = try verifier.receipt(of: hash, in: json).value.fills
///
/// Each method takes the JSON of an API response with a proof, or of `novation query ... --proof --json`. It throws if the
/// proof is invalid, is about something else, or contradicts a printed field. Ids, hashes and keys are hexadecimal,
/// and an account can also be given by its address.
public struct OfflineVerifier: Sendable {
  private let verifier: ProofVerifier

  /// Get both values from a source that you trust, not from the node whose answers you check.
  public init(chainID: String, groupKey: String) throws(VerificationError) {
    guard let chain: Digest = Digest(hex: chainID) else {
      throw VerificationError(description: "the chain id is not 64 hexadecimal digits")
    }
    guard let key: PublicKey = PublicKey(hex: groupKey) else {
      throw VerificationError(description: "the group key is not 64 hexadecimal digits")
    }
    do throws(ProofFault) {
      verifier = try ProofVerifier(chain: chain, groupKey: key)
    } catch {
      throw VerificationError(description: error.description)
    }
  }

  /// The block that a certificate makes final.
  public func certificate(in document: some Collection<UInt8>) throws(VerificationError) -> CertifiedBlock {
    try prove(.certificate, in: document) { _ in }.block
  }

  /// What the transaction with this hash did. A rejection can be proven too, so check `rejection`. One with the code
  /// `nonceUsed`, `nonceOutOfWindow` or `expired` may be that of a second copy, and does not prove that the first failed.
  public func receipt(of transaction: String, in document: some Collection<UInt8>) throws(VerificationError)
    -> Proven<Receipt>
  {
    try prove(.receipt, about: (["transaction"], transaction), in: document) { fields throws(MalformedField) in
      try Receipt(fields, document: fields.json)
    }
  }

  /// An account's cash, and positions and orders that it has. The proof does not show that there are no others.
  public func holdings(of account: String, in document: some Collection<UInt8>) throws(VerificationError)
    -> Proven<Holdings>
  {
    try prove(.account, about: (["account"], Self.id(of: account)), in: document, Holdings.init)
  }

  /// An open order of this account.
  public func order(of account: String, in document: some Collection<UInt8>) throws(VerificationError) -> Proven<Order>
  {
    try prove(.order, about: (["account"], Self.id(of: account)), in: document) { fields throws(MalformedField) in
      try Order(fields.object("order"))
    }
  }

  /// An instrument's terms and settlement price. Marks and books have no proofs.
  public func contract(named name: String, in document: some Collection<UInt8>) throws(VerificationError)
    -> Proven<Contract>
  {
    try prove(.instrument, about: (["instrument", "name"], name), in: document) { fields throws(MalformedField) in
      try Contract(fields.object("instrument"))
    }
  }

  private static func id(of account: String) throws(VerificationError) -> String {
    do { return try AccountID(text: account).hex } catch {
      throw VerificationError(description: "the account \(error)")
    }
  }

  /// `subject`: the path of the proven field that says what the document is about, and the value that it must have.
  private func prove<Value>(
    _ kind: ProofReport.Kind, about subject: (path: [String], value: String)? = nil,
    in document: some Collection<UInt8>, _ read: (DocumentFields) throws(MalformedField) -> Value
  ) throws(VerificationError) -> Proven<Value> {
    let report: ProofReport = try verify(document)
    guard report.kind == kind else {
      throw VerificationError(description: "the proof is of kind \(report.kind.rawValue), not \(kind.rawValue)")
    }
    if let subject {
      let proven: String = subject.path.reduce(report.values) { $0[$1] ?? .null }.string ?? ""
      guard proven.lowercased() == subject.value.lowercased() else {
        throw VerificationError(description: "the proof is about \(proven), not \(printable(subject.value))")
      }
    }
    do throws(MalformedField) {
      let state: DocumentFields = DocumentFields([
        "stateRoot": report.stateRoot.map(JSONValue.string) ?? .null, "timestamp": .string(report.timestamp),
      ])
      let block: CertifiedBlock = CertifiedBlock(
        height: report.height, stateRoot: try state.text("stateRoot"), time: try state.time("timestamp"))
      return Proven(value: try read(DocumentFields(report.values)), block: block)
    } catch {
      throw VerificationError(description: "the proof is incomplete: \(error)")
    }
  }

  private func verify(_ document: some Collection<UInt8>) throws(VerificationError) -> ProofReport {
    guard document.count <= ProofVerifier.bytesMax else {
      throw VerificationError(description: "the document is larger than \(ProofVerifier.bytesMax) bytes")
    }
    do throws(ProofFault) {
      return try verifier.verify(Array(document))
    } catch {
      throw VerificationError(description: printable(error.description))
    }
  }
}
