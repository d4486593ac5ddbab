// The moments in a block at which the house moves the funding of perpetuals and measures their books (PERP-4, PERP-6).
//
// A side of a book counts with its least value in a period, so it has to be measured between any loss of orders and whatever
// could replace them. Orders arrive only in transactions, which include the engine's own. The house therefore measures before
// each transaction, before new prices and at the end of the block.
//
// It measures only the books that the events since the last time name. Those are the same on every node, whatever it has rolled
// back or rebuilt. That matters, because a value also depends on the cover of the orders' owners.

import Governance
import Primitives

extension ClearingHouse {
  /// Moves the funding of the perpetuals whose underlyings have a new index. It comes before the marks, which carry the totals.
  mutating func accrueFunding(after indexRounds: [CompletedRound]) {
    for round in indexRounds {
      market.accrueFunding(of: InstrumentID(perpetualOf: round.key.underlying), after: round.previous)
    }
  }

  /// Measures their books against the new index. It comes after the marks.
  mutating func measurePremiums(after indexRounds: [CompletedRound]) {
    for round in indexRounds {
      guard let number = market.marks.numbers[InstrumentID(perpetualOf: round.key.underlying)] else { continue }
      trading.measurePremium(of: number, in: &market)
    }
  }

  /// Notes that a taker may find less in the underlying's perpetual. It is for changes that no event shows, too.
  mutating func outdatePremium(of underlying: UnderlyingID) { progress.changedPerpetuals |= 1 << underlying }

  /// Measures the perpetuals whose books or states have changed since the last call in this block.
  mutating func measureChangedPremiums() {
    guard !market.marks.perpetuals.isEmpty, !Mutant.has(.premiumCountsWithdrawnOrder) else { return }
    invariant(!market.transaction.isOpen, "a book is measured inside a transaction, which may yet be rolled back")
    for index in progress.measuredEvents..<market.log.events.count {
      if let underlying = market.log.events[index].kind.underlyingOfChangedPerpetual { outdatePremium(of: underlying) }
    }
    progress.measuredEvents = market.log.events.count

    let changed = progress.changedPerpetuals
    guard changed != 0 else { return }
    progress.changedPerpetuals = 0
    for number in market.marks.perpetuals where changed & (1 << market.marks[number].underlying) != 0 {
      trading.measurePremium(of: number, in: &market)
    }
  }
}

extension EventKind {
  /// The underlying in whose perpetual a taker may find less after this event than before.
  fileprivate var underlyingOfChangedPerpetual: UnderlyingID? {
    switch self {
    case .book(let change): change.instrument.isPerpetual ? change.instrument.underlying : nil
    case .stateChanged(let id, _), .auctionCalled(let id, _, _): id.isPerpetual ? id.underlying : nil
    case .measure(let event): event.entry.measure.underlying
    default: nil
    }
  }
}
