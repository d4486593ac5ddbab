// A quorum's correction of an amount or an account that was mistyped when money was booked (CORRECT-1).

public import Primitives
public import Wire

/// Replaces one booking by another. It names what it replaces, so it no longer fits once it has been applied.
public struct BookingCorrection: Hashable, Sendable, WireCodable {
  /// What a booking has given to an account. The amount is negative for a payout.
  public struct Entry: Hashable, Sendable {
    public let account: AccountID
    public let amount: Amount

    public init(account: AccountID, amount: Amount) {
      self.account = account
      self.amount = amount
    }
  }

  /// The index of the funding source, or 0 for a lone custodian.
  public let source: UInt8
  /// The reference of the deposit's event, or `reference(ofPayout:)`.
  public let reference: Digest
  public let booked: Entry
  public let corrected: Entry

  public init(source: UInt8 = 0, reference: Digest, booked: Entry, corrected: Entry) {
    self.source = source
    self.reference = reference
    self.booked = booked
    self.corrected = corrected
  }

  /// The reference of a deposit that was booked by its number.
  public static func reference(ofDeposit number: UInt64, source: UInt8 = 0) -> Digest {
    Digest(words: (0, 0, UInt64(source), number))
  }

  /// The reference under which a resumed chain's reconciliation has booked a payout (RESUME-7).
  public static func reference(ofPayout number: UInt64) -> Digest { Digest(words: (.max, .max, 0, number)) }

  public var isOfPayout: Bool { reference == Self.reference(ofPayout: reference.words.3) }

  /// Such as "deposit 17".
  public var subject: String {
    let ofSource = source == 0 ? "" : " of source \(source)"
    if isOfPayout { return "payout \(reference.words.3)" + ofSource }
    guard case (0, 0, _, let number) = reference.words else { return "deposit 0x" + reference.hex }
    return "deposit \(number)" + ofSource
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(source)
    writer.write(reference)
    for entry in [booked, corrected] {
      writer.write(entry.account)
      writer.write(entry.amount)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    try reader.require(version: 5)
    source = try reader.read()
    reference = try reader.readBytes32()
    booked = Entry(account: try reader.readBytes32(), amount: try reader.read())
    corrected = Entry(account: try reader.readBytes32(), amount: try reader.read())
  }
}
