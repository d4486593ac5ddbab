import APIModel
public import NovationTypes
import Platform
import Primitives
import Verifier

/// Checks the proofs that nodes serve, without a connection and without trusting the node.
///
///     let verifier = try OfflineVerifier(chainID: chainID, groupKey: groupKey)
///     let fills = try verifier.receipt(of: hash, in: json).value.fills
///
/// Each method takes the JSON of an API response with a proof, or of `novation query ... --proof --json`. It throws if the
/// proof is invalid, is about something else, or contradicts a printed field. Ids, hashes and keys are hexadecimal,
/// and an account can also be given by its address.
///
/// It follows the successions of the group key that a proof brings, and remembers them together with this user's other clients.
/// It then refuses every proof under a retired key. It cannot know of a succession that none of them has seen.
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
      verifier = try ProofVerifier(chain: chain, trusting: TrustedKey(key, memory: .standard))
    } catch {
      throw VerificationError(description: error.description)
    }
  }

  /// The block that a certificate makes final.
  public func certificate(in document: some Collection<UInt8>) throws(VerificationError) -> CertifiedBlock {
    try Self.read(try report(of: .certificate, in: document)) { (_: CertificateDocument) in }.block
  }

  /// What the transaction with this hash did. A rejection can be proven too, so check `rejection`. One with the code
  /// `nonceUsed`, `nonceOutOfWindow` or `expired` may be that of a second copy, and does not prove that the first failed.
  public func receipt(of transaction: String, in document: some Collection<UInt8>) throws(VerificationError)
    -> Proven<Receipt>
  {
    let report = try report(of: .receipt, in: document)
    return try Self.read(report) { (receipt: ReceiptDocument) in
      try Self.require(receipt.transaction, toBe: transaction)
      return try Receipt(receipt, json: report.values)
    }
  }

  /// An account's cash, and positions and orders that it has. The proof does not show that there are no others.
  public func holdings(of account: String, in document: some Collection<UInt8>) throws(VerificationError)
    -> Proven<Holdings>
  {
    let id = try Self.id(of: account)
    return try Self.read(try report(of: .account, in: document)) { (proven: ProvenAccount) in
      try Self.require(proven.account, toBe: id)
      let positions = try proven.positions.map {
        try Position(instrument: $0.instrument, quantity: $0.quantity, averagePrice: $0.averagePrice)
      }
      return try Holdings(balances: proven.balances, positions: positions, orders: proven.orders)
    }
  }

  /// An open order of this account.
  public func order(of account: String, in document: some Collection<UInt8>) throws(VerificationError) -> Proven<Order>
  {
    let id = try Self.id(of: account)
    return try Self.read(try report(of: .order, in: document)) { (proven: ProvenOrder) in
      try Self.require(proven.account, toBe: id)
      return try Order(proven.order)
    }
  }

  /// An instrument's terms and settlement price. Marks and books have no proofs.
  public func contract(named name: String, in document: some Collection<UInt8>) throws(VerificationError)
    -> Proven<Contract>
  {
    try Self.read(try report(of: .instrument, in: document)) { (proven: ProvenInstrument) in
      try Self.require(proven.instrument.name, toBe: name)
      return try Contract(proven.instrument)
    }
  }

  private static func id(of account: String) throws(VerificationError) -> String {
    do { return try AccountID(text: account).hex } catch {
      throw VerificationError(description: "the account \(error)")
    }
  }

  /// Throws unless the proof is about what the caller has asked for.
  private static func require(_ proven: String, toBe subject: String) throws(VerificationError) {
    guard proven.lowercased() != subject.lowercased() else { return }
    throw VerificationError(description: "the proof is about \(proven), not \(printable(subject))")
  }

  /// Makes a value of what the proof determines, whatever the document has printed or left out.
  private static func read<Document: Decodable, Value>(_ report: ProofReport, _ make: (Document) throws -> Value)
    throws(VerificationError) -> Proven<Value>
  {
    do {
      guard let stateRoot = report.stateRoot else { throw MalformedField("it names no state root") }
      let block = CertifiedBlock(height: report.height, stateRoot: stateRoot, time: try report.timestamp.asTime)
      return Proven(value: try make(try report.values(as: Document.self)), block: block)
    } catch {
      throw error as? VerificationError ?? VerificationError(description: "the proof is incomplete: \(error)")
    }
  }

  private func report(of kind: ProofReport.Kind, in document: some Collection<UInt8>) throws(VerificationError)
    -> ProofReport
  {
    guard document.count <= ProofVerifier.bytesMax else {
      throw VerificationError(description: "the document is larger than \(ProofVerifier.bytesMax) bytes")
    }
    let report: ProofReport
    do throws(ProofFault) {
      report = try verifier.verify(Array(document))
    } catch {
      throw VerificationError(description: printable(error.description))
    }
    guard report.kind == kind else {
      throw VerificationError(description: "the proof is of kind \(report.kind.rawValue), not \(kind.rawValue)")
    }
    return report
  }
}

private struct ProvenOrder: Decodable {
  let account: String
  let order: OrderDocument
}

/// No record proves an instrument's prices, or that it is open, so this is no `InstrumentReadDocument`.
private struct ProvenInstrument: Decodable {
  struct Terms: Decodable, ContractTerms {
    let name: String
    let underlying: String
    let kind: String
    let expiry: String?
    let strike: String?
    let tick: String
    let lot: String
    let settlementPrice: String?
  }

  let instrument: Terms
}
