// LINK-2: records of another network, with everything needed to believe them under its group key.

public import ClearingModel
public import Ledger
public import Primitives
public import Threshold
public import Wire

/// A certificate, and records with their paths to its state root. Nothing in it is trusted before `verify`.
public struct CertifiedRecords: Hashable, Sendable, WireCodable {
  public struct Entry: Hashable, Sendable, WireCodable {
    public var name: RecordName
    /// Nil if the state has no such record.
    public var value: [UInt8]?
    public var proof: StateProof

    public init(name: RecordName, value: [UInt8]?, proof: StateProof) {
      self.name = name
      self.value = value
      self.proof = proof
    }

    public func isProven(under root: Digest) -> Bool {
      proof.verify(root: root, table: name.table, key: name.key, value: value)
    }

    /// Nil if the record is absent or is not a `Record`.
    public func decode<Record: WireDecodable>(_ type: Record.Type) -> Record? {
      value.flatMap { try? WireReader.decode(type, from: $0) }
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(name)
      writer.write(value != nil)
      if let value { writer.write(bytes: value) }
      writer.write(proof)
    }

    public init(from reader: inout WireReader) throws(WireError) {
      name = try RecordName(from: &reader)
      value = try reader.readBool() ? try reader.readBytes(limit: CertifiedRecords.valueBytesMax) : nil
      proof = try StateProof(from: &reader)
    }
  }

  /// In a node's answer.
  public static let entriesMax: Int = 4_096
  public static let valueBytesMax: Int = 8 << 20
  /// In one request.
  public static let requestEntriesMax: Int = 256
  /// In one request. Leaves room for the action's other fields.
  public static let requestBytesMax: Int = PortRequest.bytesMax - 256

  public var certificate: GroupCertificate
  public var entries: [Entry]

  public init(certificate: GroupCertificate, entries: [Entry]) {
    self.certificate = certificate
    self.entries = entries
  }

  public var height: Height { certificate.height }
  public var stateRoot: Digest { certificate.stateRoot }

  /// The first entry of that name. Takes linear time.
  public subscript(name: RecordName) -> Entry? { entries.first { $0.name == name } }

  /// The block's time, if the entries include `RecordName.totals`.
  public var time: Timestamp? {
    guard let value = self[.totals]?.value else { return nil }
    // Only the beginning is read, because a later protocol version may extend the record.
    var reader: WireReader = WireReader(value)
    guard (try? reader.readOrdinal()) != nil, let time = try? reader.readOrdinal() else { return nil }
    return Timestamp(time)
  }

  /// Checks the certificate and every path. Throws `tooLarge` for more entries than a request may have, and `badProof`.
  public func verify(chain: Digest, groupKey: PublicKey) throws(Rejection) {
    guard entries.count <= Self.requestEntriesMax else { throw Rejection(.tooLarge) }
    guard certificate.verify(chain: chain, groupKey: groupKey) || Mutant.has(.peerCertificateUnchecked),
      entries.allSatisfy({ $0.isProven(under: stateRoot) }) || Mutant.has(.peerPathUnchecked)
    else { throw Rejection(.badProof) }
  }

  /// As many of the first entries as fit one request.
  public var requestPrefix: CertifiedRecords { fitting(entries[...]) }

  /// The entries in order, in parts that each fit one request. Ends before an entry that is too large on its own.
  public func split() -> [CertifiedRecords] {
    var parts: [CertifiedRecords] = []
    var rest: ArraySlice<Entry> = entries[...]
    while case let part = fitting(rest), !part.entries.isEmpty {
      parts.append(part)
      rest = rest.dropFirst(part.entries.count)
    }
    return parts
  }

  private func fitting(_ candidates: ArraySlice<Entry>) -> CertifiedRecords {
    var part: CertifiedRecords = CertifiedRecords(certificate: certificate, entries: [])
    var bytes: Int = part.wireBytes.count
    for entry in candidates.prefix(Self.requestEntriesMax) {
      bytes += entry.wireBytes.count
      guard bytes <= Self.requestBytesMax else { break }
      part.entries.append(entry)
    }
    return part
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(certificate)
    writer.write(entries)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    certificate = try GroupCertificate(from: &reader)
    entries = try reader.readArray(limit: Self.entriesMax)
  }
}
