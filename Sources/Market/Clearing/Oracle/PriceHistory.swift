// SHARD-12: what an anchor has derived from the sequence of its rounds. A shard sees only some of them, so it takes these
// values with each bulletin instead of deriving its own.

public import Ledger
import Outage
import Primitives
public import Wire

/// What follows from one underlying's index rounds, as of the latest.
public struct IndexHistory: TableRecord {
  let underlying: UnderlyingID
  /// LIQ-2, in real time; zero if there was no outage.
  let graceUntil: Timestamp
  /// Z4; nil where the range is fixed.
  let range: RangeRecord?
  /// DSR-8
  let addOn: AddOnRecord?
  /// MARK-1. Expiries are whole hours, so at most one is in its settlement window.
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

/// The anchor writes it together with the bulletin, so one certificate proves both for the same rounds.
public struct PriceHistory: TableRecord {
  /// With this many smiles it has less than 22 KiB, and fits a delivery beside the largest bulletin and message.
  public static let smilesMax: Int = 96

  fileprivate struct CheckedSmile: Equatable, Sendable, WireCodable {
    let key: FeedKey
    let record: SmileRecord

    init(_ record: SmileRecord, of key: FeedKey) { (self.key, self.record) = (key, record) }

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
  /// Those that are repaired or wait for a second round. All others are their round's medians.
  private let smiles: [CheckedSmile]
  /// False if there were too many. A shard then checks the remaining ones itself.
  private let hasAllSmiles: Bool
  /// GOV-8: nil until the anchor has changed its terms. Unlike the rest, it also changes between rounds.
  public var amendments: MarketAmendments?

  /// Jumps come first, because only they depend on earlier rounds.
  fileprivate init(indexes: [IndexHistory], smiles: [CheckedSmile]) {
    let ranked = smiles.filter { $0.record.fault == .jump } + smiles.filter { $0.record.fault != .jump }
    self.indexes = indexes
    self.smiles = Array(ranked.prefix(Self.smilesMax))
    hasAllSmiles = smiles.count <= Self.smilesMax
  }

  func index(of underlying: UnderlyingID) -> IndexHistory? { indexes.first { $0.underlying == underlying } }

  /// The anchor's smile for the bulletin's round, with `left` nanoseconds to expiry. Nil if it was left out.
  func smile(of key: FeedKey, medians: [Int64], left: Int64) -> SmileRecord? {
    if let checked = smiles.first(where: { $0.key == key }) { return checked.record.at(left: left) }
    return hasAllSmiles ? SmileRecord(accepting: medians, left: left) : nil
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

extension ClearingHouse {
  // MARK: On an anchor

  var priceHistory: PriceHistory {
    var indexes: [IndexHistory] = []
    var smiles: [PriceHistory.CheckedSmile] = []
    for key in tables.feeds.sortedKeys() {
      guard let feed = tables.feeds[key] else { continue }
      if key.expiry == 0 {
        indexes.append(history(of: key, index: feed))
      } else if let smile = tables.smiles[key], !smile.accepts(feed.volatilities) {
        smiles.append(PriceHistory.CheckedSmile(smile, of: key))
      }
    }
    return PriceHistory(indexes: indexes, smiles: smiles)
  }

  private func history(of key: FeedKey, index: FeedRecord) -> IndexHistory {
    let next = marks.groups.first { $0.key.underlying == key.underlying && $0.key.expiry > index.marketTime }
    return IndexHistory(
      underlying: key.underlying, graceUntil: tables.graces[key]?.until ?? 0, range: tables.ranges[key],
      addOn: tables.outages.addOn(of: key.underlying), mean: next.flatMap { fixedMean($0.key, index: index) })
  }

  // MARK: On a shard

  /// With an index round. The shard keeps a grace of its own as well, because its traders had no prices either.
  mutating func take(_ history: IndexHistory?, of key: FeedKey) {
    guard let history else {
      tables.anchorHistories.remove(key)
      return
    }
    if history != tables.anchorHistories[key] { tables.anchorHistories.put(history, for: key) }
    if let range = history.range, range.isPlausible, range != tables.ranges[key], !isUnderNotice(range) {
      tables.ranges.put(range, for: key)
    }
    if history.graceUntil > max(totals.timestamp, tables.graces[key]?.until ?? 0) {
      tables.graces.put(GraceRecord(until: history.graceUntil), for: key)
    }
  }

  /// GOV-8: the anchor's range may come from a higher least range, of which the shard's traders still have notice.
  private func isUnderNotice(_ record: RangeRecord) -> Bool {
    let coming = amendments.announcedTerms(after: terms).risk.priceRange
    return coming > terms.risk.priceRange && record.range <= coming
  }
}
