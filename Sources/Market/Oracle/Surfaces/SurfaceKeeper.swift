// Keeps each expiry's last trusted surface, and derives prices from it when the validators report none (CARRY-1, CARRY-2).
//
// An index has many venues, but forwards and volatilities have few. Without them nobody could close a position or withdraw, and
// the house could liquidate nobody while the index falls. So the last surface is *carried*: it moves with the live index.
//
// For example, the last trusted round has an index of 100,000 and a forward of 100,200, with 20 hours to expiry. Five hours later
// the index is 90,000. The basis of 0.2 % has run down to 0.15 %, so the carried forward is 90,135. The nine volatilities are
// unchanged. Their pillars are relative to the forward, so the smile has moved with it.

import ClearingModel
import Ledger
import Primitives
import Wire

struct SurfaceKeeper: StateTables {
  private struct Tables: StateTables {
    /// By expiry. A shard has none, because its anchor sends it the carried prices.
    var lastSurfaces: Table<FeedKey, LastSurface> = Table(id: TableID(110), since: 5)
    /// The expiries whose surfaces are overdue (CARRY-4).
    var overdue: Table<FeedKey, OverdueRecord> = Table(id: TableID(111), since: 5)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&lastSurfaces), visitor.list(&overdue))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private var tables: Tables = Tables()

  mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// Notes a trusted round of an expiry, beside the index of the same round.
  mutating func remember(_ feed: FeedRecord, of key: FeedKey, index: Price) {
    var surface = LastSurface(
      basis: Basis(marketTime: feed.marketTime, index: index, forward: feed.price), volatilities: feed.volatilities)
    // A validator repeats its feeder's last forward for up to 3 s. What the index does meanwhile is no change of the basis.
    if let last = tables.lastSurfaces[key], last.basis.forward == feed.price { surface.basis.index = last.basis.index }
    tables.lastSurfaces.put(surface, for: key)
  }

  /// The record that replaces `last` at a round of the index. Nil if the expiry never had a trusted round.
  ///
  /// It keeps the number of the last observed round, and takes its times and its confidence from the index.
  func carried(_ last: FeedRecord, of key: FeedKey, on index: FeedRecord) -> FeedRecord? {
    guard let surface = tables.lastSurfaces[key] else { return nil }
    var record = index
    record.round = last.round
    record.price = surface.basis.forward(atIndex: index.price, marketTime: index.marketTime, expiry: key.expiry)
    record.volatilities = surface.volatilities
    return record
  }

  /// Marks depend on this, so it is stored with a round and not derived from a parameter that can change in any block.
  mutating func setOverdue(_ isOverdue: Bool, of key: FeedKey, at time: Timestamp) {
    guard isOverdue != tables.overdue.contains(key) else { return }
    if isOverdue { tables.overdue.put(OverdueRecord(since: time), for: key) } else { tables.overdue.remove(key) }
  }

  func isOverdue(_ key: FeedKey) -> Bool { tables.overdue.contains(key) }

  /// Forgets an expiry that has settled or was delisted.
  mutating func drop(_ key: FeedKey) {
    tables.lastSurfaces.remove(key)
    tables.overdue.remove(key)
  }

  /// Gives an excerpt what its marks of an expiry depend on.
  mutating func copy(_ key: FeedKey, from source: SurfaceKeeper) {
    if let record = source.tables.overdue[key] { tables.overdue.load(record, for: key) }
  }
}

/// An expiry's latest trusted round, and the index that belongs to its forward.
private struct LastSurface: TableRecord {
  var basis: Basis
  let volatilities: [Int64]

  func encode(to writer: inout WireWriter) {
    for value in [basis.marketTime, basis.index, basis.forward] { writer.write(value) }
    for value in volatilities { writer.write(value) }
  }
}

extension LastSurface {
  init(from reader: inout WireReader) throws(WireError) {
    basis = Basis(marketTime: try reader.read(), index: try reader.read(), forward: try reader.read())
    var volatilities: [Int64] = []
    for _ in SurfaceQuote.pillars { volatilities.append(try reader.read()) }
    self.volatilities = volatilities
  }
}

private struct OverdueRecord: TableRecord {
  /// The real time of the first round that found the surface overdue.
  let since: Timestamp

  func encode(to writer: inout WireWriter) { writer.write(since) }
}

extension OverdueRecord {
  init(from reader: inout WireReader) throws(WireError) { since = try reader.read() }
}
