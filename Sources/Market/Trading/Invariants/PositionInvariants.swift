// What must hold of positions and open interest after every block. The checks use the tables alone, and none of the
// engine's running sums.

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// Checks that the variation account mirrors the entry values of futures (INV-3), that positions net to zero and longs
  /// equal the open interest (INV-2), and that every position in a settled expiry is waiting to be paid (INV-16).
  ///
  /// Every node runs this from time to time, so it keeps no sums by instrument. It gives each instrument a pseudo-random
  /// weight and adds up all of them at once. Only if that checksum fails does it look for the instrument at fault.
  public func checkPositionTotals(in market: MarketState) -> [Violation] {
    // An expiry that is being paid over several blocks has lost some of its positions, so the rest do not net to zero.
    let unpaidExpiries = market.marks.groups
      .filter { $0.instruments.contains { market.portfolios.isUnpaid($0) } }
      .map(\.key)
    var checksum = PositionChecksum()
    var unpaidCount = 0
    market.portfolios.tables.positions.forEach { key, _, record in
      if !unpaidExpiries.isEmpty, unpaidExpiries.contains(FeedKey(key.instrument.underlying, key.instrument.expiry)) {
        unpaidCount += 1
      } else {
        checksum.add(record, in: key.instrument)
      }
    }
    tables.instruments.forEach { id, _, record in checksum.subtractOpenInterest(record, of: id) }

    var found: [Violation] = []
    let variation = market.portfolios.cash(.variation)
    if Int128(variation) != -checksum.futureEntries {
      found.append(Violation(invariant: 3, detail: "variation \(variation) against entries \(checksum.futureEntries)"))
    }
    let dueCount = market.portfolios.unpaidCount
    if unpaidCount != dueCount {
      found.append(Violation(invariant: 16, detail: "\(unpaidCount) expired positions, and \(dueCount) to pay"))
    }
    if !checksum.isBalanced { found += checkEachInstrument(except: unpaidExpiries, in: market) }
    return found
  }

  /// Names the instruments whose positions do not net to zero or do not match their open interest (INV-2, INV-16).
  private func checkEachInstrument(except unpaidExpiries: [FeedKey], in market: MarketState) -> [Violation] {
    var sums: [InstrumentID: (net: Int128, long: Int128)] = [:]
    var found: [Violation] = []
    market.portfolios.tables.positions.forEach { key, _, record in
      guard !unpaidExpiries.contains(FeedKey(key.instrument.underlying, key.instrument.expiry)) else { return }
      sums[key.instrument, default: (0, 0)].net += Int128(record.quantity)
      sums[key.instrument, default: (0, 0)].long += Int128(max(0, record.quantity))
      if record.quantity == 0 { found.append(Violation(invariant: 2, detail: "an empty position is kept")) }
      if !tables.instruments.contains(key.instrument) {
        found.append(Violation(invariant: 16, detail: "a position in no instrument"))
      }
    }
    tables.instruments.forEach { id, _, record in
      let sum = sums[id] ?? (0, 0)
      if sum.net != 0 { found.append(Violation(invariant: 2, detail: "\(id.raw) nets to \(sum.net)")) }
      if sum.long != Int128(record.openInterest) {
        found.append(Violation(invariant: 2, detail: "\(id.raw) long \(sum.long), interest \(record.openInterest)"))
      }
      if record.state == .settled, sum.long != 0 {
        found.append(Violation(invariant: 16, detail: "\(id.raw) is settled and held"))
      }
    }
    return found
  }
}

/// Weighted sums over all instruments, which come to zero if every instrument is in balance.
private struct PositionChecksum {
  /// The plain sum of the entry values of all positions in futures.
  private(set) var futureEntries: Int128 = 0
  private var netLots: Int64 = 0
  private var longsLessOpenInterest: Int64 = 0
  private var hasImpossibleRecord: Bool = false

  var isBalanced: Bool { !hasImpossibleRecord && netLots == 0 && longsLessOpenInterest == 0 }

  mutating func add(_ position: PositionRecord, in id: InstrumentID) {
    if id.kind == .future { futureEntries += Int128(position.entry) }
    let weight = Self.weight(of: id)
    netLots &+= weight &* position.quantity
    longsLessOpenInterest &+= weight &* max(0, position.quantity)
    if position.quantity == 0 { hasImpossibleRecord = true }
  }

  mutating func subtractOpenInterest(_ instrument: InstrumentRecord, of id: InstrumentID) {
    longsLessOpenInterest &-= Self.weight(of: id) &* instrument.openInterest
    if instrument.state == .settled, instrument.openInterest != 0 { hasImpossibleRecord = true }
  }

  /// The weight is odd, so an error in a single instrument cannot wrap around to zero.
  private static func weight(of id: InstrumentID) -> Int64 { Int64(truncatingIfNeeded: WordHash.hash(id.raw) | 1) }
}
