// What the state keeps between the close of a batch and its opening (SEAL-8 and SEAL-10 of docs/spec/protocol/sealing.md).

public import Clearing
import Gossip
import Governance
public import Ledger
public import Primitives
public import Threshold
public import Wire

extension VerifiedShares: TableRecord {}

/// The position of a `HeldRecord` in the order of the chain, from 0 at each close.
struct HeldKey: TableKey {
  let place: UInt32

  init(_ place: Int) { self.place = UInt32(truncatingIfNeeded: place) }

  func encode(to writer: inout WireWriter) { writer.write(place) }

  init(from reader: inout WireReader) throws(WireError) { place = try reader.read() }
}

/// The validly signed transactions of one lane batch in a waiting block, so no record is much larger than a batch.
///
/// It stores the verdicts of `TransactionCheck`, which the state root vouches for. Nobody verifies a held transaction again,
/// even after a restart or state sync.
public struct HeldRecord: TableRecord {
  /// VER-2: the rules of the committee that ordered the batch.
  private let rules: ProtocolRules
  private var encoded: [[UInt8]] = []
  public private(set) var transactions: [TransactionInput] = []

  public init(rules: ProtocolRules) { self.rules = rules }

  /// `input` is the result of `TransactionCheck` for `bytes`.
  public mutating func append(_ bytes: [UInt8], _ input: TransactionInput) {
    invariant(input.signatureValid && input.transaction != nil, "only validly signed transactions are held")
    encoded.append(bytes)
    transactions.append(input)
  }

  /// The verdicts follow from the bytes and the rules.
  public static func == (left: HeldRecord, right: HeldRecord) -> Bool {
    left.rules == right.rules && left.encoded == right.encoded
  }

  public var expectedBytes: Int { encoded.reduce(8) { $0 + $1.count + 6 } }

  public func encode(to writer: inout WireWriter) {
    writer.write(rules.version)
    writer.write(UInt32(truncatingIfNeeded: encoded.count))
    for (bytes, input) in zip(encoded, transactions) {
      writer.write(bytes: bytes)
      writer.write(input.isSealValid)
      writer.write(input.evidence.map(StoredVerdict.init))
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    rules = ProtocolRules(version: try reader.read())
    guard rules.allowsSealedOrders, ProtocolRules.newest.includes(rules.version) else {
      throw reader.invalid("version of held transactions")
    }
    for _ in 0..<(try reader.readCount(limit: LaneLimits.batchTransactions)) {
      let bytes: [UInt8] = try reader.readBytes(limit: LaneLimits.transactionBytes)
      var input: TransactionInput = TransactionInput(
        hash: TransactionCheck.hash(of: bytes),
        transaction: try WireReader.decode(Transaction.self, from: bytes, rules: rules), signatureValid: true,
        rules: rules)
      input.isSealValid = try reader.readBool()
      input.evidence = try reader.readOptional(of: StoredVerdict.self)?.verdict
      append(bytes, input)
    }
  }
}

private struct StoredVerdict: WireCodable {
  let verdict: EvidenceVerdict

  init(_ verdict: EvidenceVerdict) { self.verdict = verdict }

  func encode(to writer: inout WireWriter) {
    writer.write(verdict.offender)
    writer.write(verdict.place)
    writer.write(UInt32(truncatingIfNeeded: verdict.versions.count))
    for version in verdict.versions { writer.write(version) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    let offender: PublicKey = try reader.readBytes32()
    let place: UInt64 = try reader.read()
    var versions: [ProtocolVersion] = []
    for _ in 0..<(try reader.readCount(limit: Int(newestProtocolVersion))) { versions.append(try reader.read()) }
    verdict = EvidenceVerdict(offender: offender, place: place, versions: versions)
  }
}

/// What one validator has done during the lock. It is keyed by identity, because lanes are renumbered with the committee.
struct WaitRecord: TableRecord {
  /// The size of the transactions held from its lane.
  var heldBytes: UInt32 = 0
  /// SEAL-10: it has led a waiting block after the deadline.
  var hasLedLate: Bool = false

  init() {}

  func encode(to writer: inout WireWriter) {
    writer.write(heldBytes)
    writer.write(hasLedLate)
  }

  init(from reader: inout WireReader) throws(WireError) {
    heldBytes = try reader.read()
    hasLedLate = try reader.readBool()
  }
}
