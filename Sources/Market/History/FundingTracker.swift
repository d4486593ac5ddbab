// HISTORY-8: keeps what each account's funding by the hour follows from. Like the engine, it writes no account when a total changes.
//
// It stores what a long lot has paid in each hour, and one record for each hour in which an account's position changed. In any
// other hour the account held the lots of its last record throughout.
//
// For example, a lot pays 30 in some hour, and Alice buys two when it has paid 10. Her record has two lots and a rebate of 20,
// because she was not there for the first 10. So she has received 20 - 2 * 30 = -40.
//
// A bot asks what it has received since its last fill. So a fill also notes what the account has received in the hour until
// then, unless the note before says the same. These notes are pruned with their blocks.

import ClearingModel
import Ledger
import Primitives
import Wire

/// An account's position in a perpetual, in an hour in which that changed.
struct HeldHour {
  /// After the hour's last fill.
  var quantity: Quantity = 0
  /// For each fill, its signed lots times what a long lot had paid in the hour until then.
  var rebate: Amount = 0
  /// What the hour's latest note says.
  var noted: Amount = 0

  /// The account's funding in the hour, given what a long lot has paid in all of it.
  func received(after change: Amount) -> Amount { rebate &- quantity &* change }
}

/// What an account had received in an hour when one of its fills happened.
struct FundingNote {
  let received: Amount
}

struct FundingTracker {
  /// After the latest event.
  private(set) var totals: FundingTotals
  private var savedTotals: FundingTotals
  private var hours: FundingHours
  /// The records that have changed since the last save, by their keys.
  private var held: [[UInt8]: HeldHour] = [:]
  /// The notes since the last save, by their blocks and keys.
  private var notes: [Height: [[UInt8]: FundingNote]] = [:]
  private var pruned: [HistoryChange] = []
  private let saved: HistoryReader

  /// Continues from the totals in the store, which are `stored`.
  init(stored: FundingTotals, saved: HistoryReader) {
    totals = stored
    savedTotals = stored
    hours = FundingHours(.accounts, saved: saved)
    self.saved = saved
  }

  var unsavedCount: Int { hours.unsavedCount + held.count + notes.count }

  /// Begins with the totals and positions of a state.
  mutating func begin(with seed: HistorySeed) {
    totals = seed.fundingTotals
    let hour = CandleInterval.hour.start(of: seed.time)
    for (position, profit) in seed.positions where position.instrument.isPerpetual {
      held[Self.key(of: position, hour: hour)] = HeldHour(quantity: profit.quantity)
    }
  }

  mutating func follow(_ event: EventKind, at time: Timestamp) {
    totals.follow(event)
    if case .funding(let funding) = event { hours.add(funding, at: time) }
  }

  /// Notes a fill of the latest event.
  mutating func add(_ fill: Fill, of account: AccountID, in block: HistoryBlock) throws(StoreError) {
    guard fill.instrument.isPerpetual else { return }
    let hour = CandleInterval.hour.start(of: block.time)
    let change = try hours.change(of: fill.instrument, inHour: hour)
    let key = Self.key(of: PositionKey(account, fill.instrument), hour: hour)
    var record = try record(for: key)
    record.quantity = fill.position
    record.rebate &+= fill.lots &* change
    let received = record.received(after: change)
    if received != record.noted {
      let place = HistoryCursor(block.time, block.height)
      let noteKey = HistoryKeys.fundingNotes(of: account, in: fill.instrument) + place.key
      notes[block.height, default: [:]][noteKey] = FundingNote(received: received)
      record.noted = received
    }
    held[key] = record
  }

  /// Forgets the saved notes of the blocks below `height`, up to the block in which it has removed `limit`.
  mutating func prune(below height: Height, limit: Int) throws(StoreError) {
    try saved.store.scanKeyLists(HistoryKeys.noteBlocks, below: height, keyBytes: HistoryKeys.noteKeyBytes) {
      block, keys in
      for key in keys + [HistoryKeys.noteBlock(block)] { pruned.append((key, nil)) }
      return pruned.count < limit
    }
  }

  /// The caller must write them before it passes another event.
  mutating func takeChanges() throws(StoreError) -> [HistoryChange] {
    var changes = try pruned + hours.takeChanges()
    for (block, added) in notes {
      for (key, note) in added { changes.append((key, note.wireBytes)) }
      changes.append((HistoryKeys.noteBlock(block), added.keys.flatMap { $0 }))
    }
    for (key, record) in held { changes.append((key, record.wireBytes)) }
    if totals != savedTotals { changes.append((HistoryKeys.fundingTotals, totals.wireBytes)) }
    (held, notes, pruned) = ([:], [:], [])
    savedTotals = totals
    return changes
  }

  private func record(for key: [UInt8]) throws(StoreError) -> HeldHour {
    if let changed = held[key] { return changed }
    return try saved.record(key) ?? HeldHour()
  }

  private static func key(of position: PositionKey, hour: Timestamp) -> [UInt8] {
    HistoryKeys.heldHours(of: position.account, in: position.instrument) + HistoryCursor(hour, 0).key
  }
}

extension HeldHour: WireCodable {
  func encode(to writer: inout WireWriter) {
    for value in [quantity, rebate, noted] { writer.write(value) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    self.init(quantity: try reader.read(), rebate: try reader.read(), noted: try reader.read())
  }
}

extension FundingNote: WireCodable {
  func encode(to writer: inout WireWriter) { writer.write(received) }

  init(from reader: inout WireReader) throws(WireError) { self.init(received: try reader.read()) }
}
