// The moments in a block at which the house moves the funding of perpetuals and measures their books (PERP-4, PERP-6).
//
// A side of a book counts with its least value in a period, so it has to be measured between any loss of orders and whatever
// could replace them. Orders arrive only in transactions, which include the engine's own. The house therefore measures before
// each transaction, before new prices and at the end of the block.
//
// A value also depends on the orders' owners, who could take their margin away after each index and bring it back before the next.
// So a book is measured if it has changed, and if an account with an order in it has acted or traded. Only transactions and events
// decide that. They are the same on every node, whatever it has rolled back or rebuilt.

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

  /// Notes that an account is about to act, so that a taker may then get less from its orders.
  mutating func outdatePremiums(of account: AccountIndex) {
    progress.changedPerpetuals |= market.perpetuals(orderedBy: account)
  }

  /// Measures the perpetuals in which a taker may find less than at the last call in this block.
  mutating func measureChangedPremiums() {
    guard !market.marks.perpetuals.isEmpty, !Mutant.has(.premiumCountsWithdrawnOrder) else { return }
    invariant(!market.transaction.isOpen, "a book is measured inside a transaction, which may yet be rolled back")
    for index in progress.measuredEvents..<market.log.events.count {
      progress.changedPerpetuals |= market.perpetuals(affectedBy: market.log.events[index].kind)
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

// These return sets of perpetuals, with a bit for each underlying.
extension MarketState {
  /// Those in which a taker may find less after the event than before.
  fileprivate func perpetuals(affectedBy event: EventKind) -> UInt64 {
    switch event {
    case .book(let change): change.instrument.perpetualBit
    case .stateChanged(let id, _), .auctionCalled(let id, _, _): id.perpetualBit
    case .measure(let event): InstrumentID(perpetualOf: event.entry.measure.underlying).perpetualBit
    case .trade(let trade): perpetuals(affectedBy: trade)
    case .comboTrade(let combo): perpetuals(affectedBy: combo.legs)
    case .negotiatedTrade(let deal): perpetuals(affectedBy: deal.trades)
    case .positionMoved(let from, let to, let id, _, _, _):
      id.perpetualBit | perpetuals(orderedBy: from) | perpetuals(orderedBy: to)
    case .positionsTransferred(let transfer): perpetuals(orderedBy: transfer.to)
    case .triggerFired(_, let account, _, _), .waterfall(_, _, let account, _): perpetuals(orderedBy: account)
    default: 0
    }
  }

  private func perpetuals(affectedBy trades: [TradeEvent]) -> UInt64 {
    var affected: UInt64 = 0
    for trade in trades { affected |= perpetuals(affectedBy: trade) }
    return affected
  }

  /// A trade in the perpetual itself changes its depth, even off the book.
  private func perpetuals(affectedBy trade: TradeEvent) -> UInt64 {
    trade.instrument.perpetualBit | perpetuals(orderedBy: trade.taker) | perpetuals(orderedBy: trade.maker)
  }

  private func perpetuals(orderedBy id: AccountID) -> UInt64 {
    guard let account = portfolios.find(id) else { return 0 }
    return perpetuals(orderedBy: account)
  }

  /// Those in which the account has an open order.
  fileprivate func perpetuals(orderedBy account: AccountIndex) -> UInt64 {
    guard !Mutant.has(.premiumIgnoresOwnersActions) else { return 0 }
    var ordered: UInt64 = 0
    for number in marks.perpetuals where portfolios.holding(account, number)?.hasOrders == true {
      ordered |= marks[number].id.perpetualBit
    }
    return ordered
  }
}

extension InstrumentID {
  /// Zero unless it is a perpetual.
  fileprivate var perpetualBit: UInt64 { isPerpetual ? 1 << underlying : 0 }
}
