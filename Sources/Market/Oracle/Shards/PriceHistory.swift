// The records in which an anchor publishes what it has derived from the sequence of its rounds. A shard sees only some of the
// rounds, so it takes these values with each bulletin instead of deriving its own (SHARD-12).

public import ClearingModel
public import Ledger
import Outage
import Primitives
public import Wire

/// What follows from the sequence of one underlying's index rounds, as of the latest.
public struct IndexHistory: TableRecord {
  let underlying: UnderlyingID
  /// The end of the grace after the latest outage, in real time. Zero if there was none (LIQ-2).
  let graceUntil: Timestamp
  /// The adaptive price range. Nil where the terms fix it (Z4).
  let range: RangeRecord?
  /// The margin add-on for outages (DSR-8).
  let addOn: AddOnRecord?
  /// The fixed part of the next settlement price. Expiries are whole hours, so at most one is in its window (MARK-1).
  let mean: FixedMean?

  public func encode(to writer: inout WireWriter) {
    writer.write(underlying)
    writer.write(graceUntil)
    writer.write(range)
    writer.write(addOn)
    writer.write(mean)
  }
}

extension IndexHistory {
  public init(from reader: inout WireReader) throws(WireError) {
    underlying = try reader.read()
    graceUntil = try reader.read()
    range = try reader.readOptional()
    addOn = try reader.readOptional()
    mean = try reader.readOptional()
  }
}

/// All that an anchor has derived from its rounds. It writes this together with the bulletin of the rounds themselves, so one
/// certificate proves both.
public struct PriceHistory: TableRecord {
  /// With this many smiles the record has less than 22 KiB, and fits a delivery beside the largest bulletin and message.
  public static let smilesMax: Int = 96

  struct CheckedSmile: Equatable, Sendable, WireCodable {
    let key: FeedKey
    let record: SmileRecord

    init(_ record: SmileRecord, of key: FeedKey) {
      self.key = key
      self.record = record
    }

    func encode(to writer: inout WireWriter) {
      writer.write(key)
      writer.write(record)
    }

    init(from reader: inout WireReader) throws(WireError) {
      key = try FeedKey(from: &reader)
      record = try SmileRecord(from: &reader)
    }
  }

  private let indexes: [IndexHistory]
  /// The smiles that were repaired or await confirmation. Every other smile equals the medians of its round.
  private let smiles: [CheckedSmile]
  /// False if there were more than `smilesMax`. A shard then checks the remaining ones itself.
  private let hasAllSmiles: Bool
  /// Nil until the anchor has changed its terms. Unlike the rest, it also changes between rounds (GOV-8).
  public var amendments: MarketAmendments?

  /// If not all smiles fit, unconfirmed jumps are kept first: only they depend on earlier rounds, which a shard may have missed.
  init(indexes: [IndexHistory], smiles: [CheckedSmile]) {
    let ranked = smiles.filter { $0.record.fault == .jump } + smiles.filter { $0.record.fault != .jump }
    self.indexes = indexes
    self.smiles = Array(ranked.prefix(Self.smilesMax))
    hasAllSmiles = smiles.count <= Self.smilesMax
  }

  func index(of underlying: UnderlyingID) -> IndexHistory? { indexes.first { $0.underlying == underlying } }

  /// The anchor's smile for the bulletin's round, with `timeLeft` nanoseconds to expiry. Nil if it was left out.
  func smile(of key: FeedKey, medians: [Int64], timeLeft: Int64) -> SmileRecord? {
    if let checked = smiles.first(where: { $0.key == key }) { return checked.record.at(left: timeLeft) }
    return hasAllSmiles ? SmileRecord(accepting: medians, left: timeLeft) : nil
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(indexes)
    writer.write(smiles)
    writer.write(hasAllSmiles)
    writer.write(amendments)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    indexes = try reader.readArray(limit: Limits.maxUnderlyings)
    smiles = try reader.readArray(limit: Self.smilesMax)
    hasAllSmiles = try reader.readBool()
    amendments = try reader.readOptional()
  }
}
