// What the house remembers of the tear-ups that a holder has suffered, and whose repair is due (STOP-16).

import Ledger
import Primitives
import Wire

struct RepairKey: TableKey {
  let holder: AccountID
  let underlying: UnderlyingID

  func encode(to writer: inout WireWriter) {
    writer.write(holder)
    writer.write(underlying)
  }
}

extension RepairKey {
  init(from reader: inout WireReader) throws(WireError) {
    holder = try reader.readBytes32()
    underlying = try reader.read()
  }
}

/// One holder's tear-ups in one underlying. While a repair is open it has their lots. Afterwards it has only the small excess that
/// they have left and what their repairs have cost, so that many small tear-ups count like one large one.
struct RepairRecord: TableRecord {
  typealias Positions = [InstrumentID: Quantity]

  /// The positions before the tear-up that has opened the repair.
  var former: Positions = [:]
  /// The signed lots that tear-ups have taken since.
  var taken: Positions = [:]
  /// The signed lots that the repair has traded, and that turns have sold while it was open.
  var traded: Positions = [:]
  /// The positions after the latest tear-up, without the repair's trades.
  var left: Positions = [:]
  /// The excesses that earlier tear-ups have left, in millionths of the tolerance.
  var earlierExcess: [ExcessLoss.Scenario: Int64] = [:]
  /// What the repairs' fills have cost against the marks.
  var cost: Amount = 0
  var tornUpAt: Timestamp = 0
  /// The block of the last attempt at the repair. It is zero while another attempt is due at once, as after a tear-up.
  var triedAt: Height = 0

  init() {}

  var isOpen: Bool { !former.isEmpty }

  func encode(to writer: inout WireWriter) {
    for positions in [former, taken, traded, left] {
      writer.write(UInt32(positions.count))
      for (id, lots) in positions.sorted(by: { $0.key < $1.key }) {
        writer.write(id)
        writer.write(lots)
      }
    }
    writer.write(UInt32(earlierExcess.count))
    for (scenario, sharePpm) in earlierExcess.sorted(by: { $0.key < $1.key }) {
      writer.write(scenario.expiry)
      writer.write(scenario.slot)
      writer.write(scenario.strike)
      writer.write(sharePpm)
    }
    writer.write(cost)
    writer.write(tornUpAt)
    writer.write(triedAt)
  }

  init(from reader: inout WireReader) throws(WireError) {
    former = try Self.readPositions(from: &reader)
    taken = try Self.readPositions(from: &reader)
    traded = try Self.readPositions(from: &reader)
    left = try Self.readPositions(from: &reader)
    for _ in 0..<(try reader.readCount(limit: Limits.maxInstruments)) {
      let scenario = ExcessLoss.Scenario(expiry: try reader.read(), slot: try reader.read(), strike: try reader.read())
      let sharePpm: Int64 = try reader.read()
      earlierExcess[scenario] = sharePpm
    }
    cost = try reader.read()
    tornUpAt = try reader.read()
    triedAt = try reader.read()
  }

  private static func readPositions(from reader: inout WireReader) throws(WireError) -> Positions {
    var positions: Positions = [:]
    for _ in 0..<(try reader.readCount(limit: Limits.maxInstruments)) {
      let id = try InstrumentID(from: &reader)
      let lots: Quantity = try reader.read()
      positions[id] = lots
    }
    return positions
  }
}

/// An open repair that has had no attempt since it became due. The oldest account comes first.
struct UntriedRepair: Comparable, Sendable {
  let holder: AccountIndex
  let underlying: UnderlyingID

  static func < (a: Self, b: Self) -> Bool { (a.holder, a.underlying) < (b.holder, b.underlying) }
}

struct RepairRecords: StateTables {
  /// A small excess and the repairs' cost are forgotten so long after the holder's latest tear-up.
  private static let memory: Timestamp = Duration64.day

  private var table: Table<RepairKey, RepairRecord> = Table(id: TableID(131), since: 6)
  /// It is derived, and spares blocks without prices a pass over the table. It is as new as the last call of `listDue`.
  private(set) var untried: SortedSet<UntriedRepair> = SortedSet()
  /// The records that have changed since then. Nil if the whole table has to be read.
  private var changed: [RepairKey]?

  init() {}

  mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&table) }

  /// Call it when the table has been rolled back or loaded.
  mutating func reload() { changed = nil }

  var count: Int { table.count }

  subscript(key: RepairKey) -> RepairRecord? { table[key] }

  /// Stores a record, or removes one that says nothing.
  mutating func put(_ record: RepairRecord, for key: RepairKey) {
    if record.isOpen || table[key]?.isOpen == true { changed?.append(key) }
    let isKept = record.isOpen || !record.earlierExcess.isEmpty || record.cost > 0
    if isKept { table.put(record, for: key) } else { table.remove(key) }
  }

  /// The holder's open repair in the first underlying that has one.
  func firstOpen(of holder: AccountID, in market: MarketState) -> (key: RepairKey, record: RepairRecord)? {
    guard table.count > 0 else { return nil }
    for underlying in market.marks.rates.indices.map(UnderlyingID.init) {
      let key = RepairKey(holder: holder, underlying: underlying)
      if let record = table[key], record.isOpen { return (key, record) }
    }
    return nil
  }

  mutating func noteCost(_ cost: Amount, for key: RepairKey) {
    if cost > 0 { table.update(key) { $0.cost += cost } }
  }

  /// A repair is tried after each tear-up. If it has to wait, it is tried again with new prices, or after a turn's sales (`WaitingRepairs`).
  func isDue(_ key: RepairKey, in market: MarketState) -> Bool {
    guard let record = table[key], record.isOpen else { return false }
    return record.triedAt == 0 || (Self.hasNewPrices(in: market) && record.triedAt < market.height)
  }

  /// Brings `untried` up to the table. With new prices, it also returns the holders whose repairs are tried again, beginning with
  /// the one that has waited longest, and forgets the records that are old enough.
  mutating func listDue(entriesRead: inout Int, in market: MarketState) -> [AccountIndex] {
    defer { changed = [] }
    guard let changed, !Self.hasNewPrices(in: market) else {
      entriesRead += table.count
      return listAll(in: market)
    }
    entriesRead += changed.count
    for key in changed {
      guard let holder = market.portfolios.find(key.holder) else { continue }
      let repair = UntriedRepair(holder: holder, underlying: key.underlying)
      untried.remove(repair)
      if let record = table[key], record.isOpen, record.triedAt == 0 { untried.insert(repair) }
    }
    return []
  }

  private mutating func listAll(in market: MarketState) -> [AccountIndex] {
    untried = SortedSet()
    guard table.count > 0 else { return [] }
    let hasNewPrices = Self.hasNewPrices(in: market)
    var found: [UntriedRepair] = []
    var waiting: [RankedAccount] = []
    var outdated: [RepairKey] = []
    table.forEach { key, _, record in
      if !record.isOpen {
        if hasNewPrices, market.now - Self.memory >= record.tornUpAt { outdated.append(key) }
      } else if let holder = market.portfolios.find(key.holder) {
        if record.triedAt == 0 {
          found.append(UntriedRepair(holder: holder, underlying: key.underlying))
        } else if hasNewPrices {
          waiting.append(RankedAccount(rank: record.triedAt, account: holder))
        }
      }
    }
    for key in outdated.sorted(by: { ($0.holder, $0.underlying) < ($1.holder, $1.underlying) }) { table.remove(key) }
    untried = SortedSet(sorted: found.sorted())
    return waiting.sorted().map(\.account)
  }

  private static func hasNewPrices(in market: MarketState) -> Bool { market.totals.rounds != market.block.roundsBefore }
}
