// Checks what `novation query ... --proof --json` printed offline: every printed field is either recomputed from bytes that
// the group signed, or named as one that cannot be proven; one that differs makes the whole document refused.
//
// Trusted are a chain id and a group key, which follows the successions that a proof brings. With the genesis of the chain as
// well, lists of single votes are checked too (see docs/spec/cryptography/proofs.md).

public import APIModel
public import ChainModel
import ClearingModel
import Consensus
import FoundationEssentials
import Ledger
public import Platform
public import Primitives
import Wire

/// Why a document proves nothing, in a sentence.
public struct ProofFault: Error, Equatable, CustomStringConvertible {
  public var description: String
  /// Whether a later key has replaced the proof's. The same request to an up-to-date node gives a proof that counts.
  public var isUnderRetiredKey: Bool

  init(_ text: String, isUnderRetiredKey: Bool = false) {
    description = text
    self.isUnderRetiredKey = isUnderRetiredKey
  }
}

/// What a document was found to prove.
public struct ProofReport: Codable, Sendable, Equatable {
  public enum Kind: String, Codable, Sendable {
    case certificate, block, receipt, account, order, instrument, withdrawal, reliability, sealing
    case privateBook, seat, sheet, batch
  }

  public struct Unproven: Codable, Sendable, Equatable {
    /// Path of the field, such as "margin.initial" or "orders.0.id".
    public var field: String
    public var reason: String
  }

  public var kind: Kind
  public var chainId: String
  public var height: UInt64
  /// Nil for a block whose state the proof does not name.
  public var stateRoot: String?
  /// Consensus time of the block.
  public var timestamp: String
  public var groupKey: String?
  /// When a node confirmed that the key is still in force. `novation verify` sets either this or `keyDoubt`.
  public var keyConfirmedAt: String?
  /// Why the key may have been replaced without the verifier's knowledge.
  public var keyDoubt: String?
  /// Validators whose own votes were verified as well.
  public var voters: Int?
  /// Paths of the fields that were recomputed and found equal.
  public var proven: [String]
  public var unproven: [Unproven]
  /// Only for a batch of a private book.
  public var batch: BatchReport?
  /// The document as its proof determines it, whatever was printed or left out. It is not printed.
  public var values: JSONValue = .null
  /// The network's underlyings in the order of their numbers, where the proof consists of records. It is not printed.
  public var underlyings: [String] = []
  /// The header that the group signed. It is not printed.
  var certifiedHeader: Header?
  /// Those that came with the certificate, checked or not. They are not printed.
  var successions: [String] = []

  private enum CodingKeys: String, CodingKey {
    case kind, chainId, height, stateRoot, timestamp, groupKey, keyConfirmedAt, keyDoubt, voters, proven, unproven,
      batch
  }
}

public struct ProofVerifier: Sendable {
  let chain: Digest
  let key: TrustedKey?
  let genesis: Genesis?

  /// Largest document read.
  public static let bytesMax = 64 << 20

  /// `chain` is the chain id that the caller trusts. At least one of the others is needed; a genesis must be the chain's.
  public init(chain: Digest, groupKey: PublicKey?, genesis: Genesis? = nil) throws(ProofFault) {
    try self.init(chain: chain, trusting: groupKey.map { TrustedKey($0) }, genesis: genesis)
  }

  /// The same with a key that others share.
  public init(chain: Digest, trusting key: TrustedKey?, genesis: Genesis? = nil) throws(ProofFault) {
    if let genesis, genesis.chain != chain {
      throw ProofFault("the genesis file belongs to chain \(genesis.chain.hex), not \(chain.hex)")
    }
    guard key != nil || genesis != nil else { throw ProofFault("a trusted group key or genesis is required") }
    self.chain = chain
    self.key = key
    self.genesis = genesis
  }

  static func parse(_ bytes: [UInt8]) throws(ProofFault) -> JSONValue {
    let document: JSONValue
    do throws(JSONFault) {
      document = try JSONText.read(JSONValue.self, bytes)
    } catch {
      throw ProofFault("the document is not valid JSON: \(error)")
    }
    guard document.object != nil else { throw ProofFault("the document is not a JSON object") }
    return document
  }

  public func verify(_ bytes: [UInt8]) throws(ProofFault) -> ProofReport {
    let document: JSONValue = try Self.parse(bytes)
    let members: [String: JSONValue] = document.object ?? [:]
    if members["transaction"] != nil { return try verifyReceipt(document) }
    if members["withdrawal"] != nil { return try verifyWithdrawal(document) }
    if members["order"] != nil { return try verifyOrder(document) }
    if members["instrument"]?.object != nil { return try verifyInstrument(document) }
    if members["account"] != nil { return try verifyAccount(document) }
    if members["underlying"] != nil { return try verifyReliability(document) }
    if members["enabled"] != nil { return try verifySealing(document).report }
    if members["signature"] != nil { return try verifyCertificate(document) }
    if members["parent"] != nil { return try verifyBlock(document) }
    if members["batch"] != nil { return try verifyBatch(document) }
    if members["privateBook"] != nil { return try verifyPrivateBook(document).report }
    if members["seat"] != nil { return try verifySeat(document) }
    if members["sheet"] != nil { return try verifySheet(document) }
    throw ProofFault(
      """
      the document is not a certificate, block, receipt, account, order, instrument or withdrawal, nor a reliability \
      record, a sealing key, or a private book, seat, sheet or batch
      """
    )
  }

  // MARK: Certificates

  /// Throws if the chain's latest certificate, from a node that the caller trusts, shows that others have taken over from
  /// those whom this verifier trusts. A lost key names no successor, and neither do the votes of the founders.
  public func requireSameSigners(as latest: CertificateDocument) throws(ProofFault) {
    if let key {
      guard let present = PublicKey(hex: latest.groupKey), try key.isKnown(present) else {
        throw ProofFault(
          """
          the node's group key \(printable(latest.groupKey)) does not follow from the trusted \(try key.current().hex): \
          confirm it out of band and pass it as --group-key
          """)
      }
    } else if let genesis {
      let header: Header = try CertifiedState.decode(["header": .string(latest.header)], "header", "header")
      let founders = Committee(chain: chain, epoch: header.epoch, keys: genesis.committee.keys)
      guard header.validatorSetHash == founders.setHash else {
        throw ProofFault(
          "the validators of the genesis have changed since, so their votes prove nothing: give --group-key")
      }
    }
  }

  private func verifyCertificate(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let certified = try CertifiedState(document, verifier: self)
    return try report(
      .certificate, certified, document, expected: certified.expected,
      reasons: [
        "votes": Self.votesReason, "certificate": Self.votesReason, "groupKey": Self.keyReason,
        "signature": Self.keyReason, "message": Self.keyReason,
      ])
  }

  private static let keyReason = "no trusted group key was given, and votes do not identify one"
  static let votesReason = "the voters' identities come from the genesis"

  // MARK: Receipts

  private func verifyReceipt(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    guard let proof = document["proof"], proof != .null else {
      if document["status"]?.string == "queued" {
        throw ProofFault("the envelope is still queued; its receipt can be proven once it has left the queue")
      }
      throw ProofFault("the receipt has no proof; request it with --proof once its height is certified")
    }
    let certified = try CertifiedState(proof, verifier: self)
    if let expected = try ProvenReceipt.expected(document, proof: proof, certified: certified, chain: chain) {
      return try report(.receipt, certified, document, expected: expected, reasons: [:])
    }
    guard let height = document["height"]?.integer else {
      throw ProofFault("the receipt has no height: it is not final")
    }
    guard height <= Int64(clamping: certified.header.height) else {
      throw ProofFault("the receipt is for height \(height), above the certified height \(certified.header.height)")
    }
    throw ProofFault(
      """
      height \(height) has no certificate of its own; the certificate for height \(certified.header.height) \
      proves that the block is final, but not the transaction's outcome
      """
    )
  }

  // MARK: Records

  static let otherRecord = "in a record that is not part of this proof"

  /// The records that are a document's proof, and the certified state that they are of.
  func records(of document: JSONValue, _ noun: String, allowsAbsence: Bool = false) throws(ProofFault) -> (
    CertifiedState, ProvenRecords
  ) {
    guard let proof = document["proof"], proof != .null else {
      throw ProofFault("the \(noun) has no proof; request it with --proof")
    }
    guard let certificate = proof["certificate"] else { throw ProofFault("proof.certificate is missing") }
    let certified = try CertifiedState(certificate, verifier: self)
    return (certified, try ProvenRecords(proof, root: certified.stateRoot, allowsAbsence: allowsAbsence))
  }

  private func verifyAccount(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    let (certified, records) = try records(of: document, "account")
    guard let text = document["account"]?.string, let account = AccountID(hex: text) else {
      throw ProofFault("account is not 64 hex digits")
    }
    let expected = try records.expectedAccount(account)
    var solvency: JSONValue?
    if let printed = document["proof"]?["solvency"], printed != .null {
      solvency = try records.expectedSolvency(account, printed)
    }
    let computed = "computed from marks and risk arrays, which are not records"
    return try report(
      .account, certified, records, document, expected: expected, solvency: solvency,
      reasons: [
        "": "not a record", "fees": "computed from daily turnover, which is in other records", "margin": computed,
        "positions": computed, "orders": Self.otherRecord, "delegations": Self.otherRecord,
        "owner": Self.otherRecord, "subAccount": Self.otherRecord, "subAccounts": Self.otherRecord,
        "acceptances": Self.otherRecord,
      ],
      also: ["positions", "orders", "triggers"].filter { document[$0] != nil }.map {
        .init(field: $0, reason: "each entry is proven, but not that the list is complete")
      })
  }

  // MARK: Comparison

  /// Of a document whose proof are records; `expected` is what they say of it.
  func report(
    _ kind: ProofReport.Kind, _ certified: CertifiedState, _ records: ProvenRecords, _ document: JSONValue,
    expected: [String: JSONValue], solvency: JSONValue? = nil, totals: JSONValue? = nil, reasons: [String: String],
    also: [ProofReport.Unproven] = []
  ) throws(ProofFault) -> ProofReport {
    let root = JSONValue.string(certified.stateRoot.hex)
    var proof = ["certificate": certified.expected, "stateRoot": root, "records": records.document]
    proof["solvency"] = solvency
    proof["totals"] = totals
    var expected = expected
    expected["height"] = JSONValue(ordinal: certified.header.height)
    expected["stateRoot"] = root
    expected["proof"] = .object(proof)
    var report: ProofReport = try report(
      kind, certified, document, expected: .object(expected), reasons: reasons, also: also)
    report.underlyings = (try? records.underlyings())?.map(\.symbol) ?? []
    return report
  }

  func report(
    _ kind: ProofReport.Kind, _ certified: CertifiedState, _ document: JSONValue, expected: JSONValue,
    reasons: [String: String], also: [ProofReport.Unproven] = []
  ) throws(ProofFault) -> ProofReport {
    let common = [
      "consistency": "a property of the read, not of the state", "proof.certificate.votes": Self.votesReason,
      "proof.certificate.certificate": Self.votesReason,
    ]
    var comparison = DocumentComparison(reasons: common.merging(reasons) { $1 })
    try comparison.compare(document, expected, at: "")
    return ProofReport(
      kind: kind, chainId: chain.hex, height: certified.header.height, stateRoot: certified.stateRoot.hex,
      timestamp: ISO8601.format(certified.header.timestamp), groupKey: certified.trustedKey?.hex,
      voters: certified.voters, proven: comparison.proven, unproven: comparison.unproven + also,
      values: expected, certifiedHeader: certified.header, successions: certified.successions)
  }
}

extension JSONValue {
  /// As a decoder reads it: signed where it fits.
  init(ordinal: UInt64) { self = Int64(exactly: ordinal).map { .integer($0) } ?? .unsigned(ordinal) }
}

extension ProofReport {
  /// `values` as a type that asks only for what the proof covers.
  public func values<Document: Decodable>(as type: Document.Type) throws(JSONFault) -> Document {
    try JSONText.read(type, Array(JSONText.render(values, pretty: false).utf8))
  }

  /// One screen: what is proven, and what is not and why.
  public func render(style: Style) -> String {
    var facts = Facts()
    let own = values["height"]?.integer.flatMap { UInt64(exactly: $0) } ?? height
    facts.add("proven", .init("\(kind.rawValue) at height \(own)", .green))
    if own != height { facts.add("certified", "at height \(height)") }
    batch?.add(to: &facts)
    facts.add("state root", stateRoot)
    facts.add("time", timestamp)
    if let groupKey { facts.add("signed by", "the group \(groupKey)") }
    if let keyConfirmedAt { facts.add("key in force", "yes, as the node confirmed at \(keyConfirmedAt)") }
    if let keyDoubt { facts.add("key in force", .init("unknown: \(keyDoubt)", .yellow)) }
    if let voters { facts.add("votes", "\(voters) validators") }
    facts.add("chain id", chainId)
    facts.add("fields", printable(proven.joined(separator: " ")))
    var text = facts.render(style: style)
    if let batch { text += "\n" + batch.scope }
    if !unproven.isEmpty {
      var table = TextTable([.init("not proven"), .init("reason")])
      // Once for all entries of a list.
      var seen: Set<String> = []
      for entry in unproven {
        let field = entry.field.split(separator: ".").map { Int($0) == nil ? $0 : "*" }.joined(separator: ".")
        if seen.insert(field).inserted { table.add([.init(field, .yellow), .init(entry.reason)]) }
      }
      text += "\n" + table.render(style: style)
    }
    return text
  }
}
