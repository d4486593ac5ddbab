// An account's P&L: the history's records, valued at the marks of the same height.

import APIModel
import Clearing
import History
import Ledger
import Primitives

extension ProfitDocument {
  private static let closedPositionsMax: Int = 500

  /// Since the history began. `cursor` is the first closed position of a later page.
  init(_ present: PresentAccount, cursor: InstrumentID?, underlyings: [UnderlyingTerms]) throws(StoreError) {
    let (view, reader) = (present.view, present.reader)
    var rows: [Position] = []
    var (unrealised, optionCost): (Amount, Amount) = (0, 0)
    var unsettledFunding: Amount = 0
    for held in view.positions {
      let profit: PositionProfit = try reader.position(of: view.account, in: held.instrument)
      unrealised &+= profit.unrealised(at: held.markPrice)
      unsettledFunding &+= profit.unsettledFunding(at: held.fundingTotal)
      if held.instrument.kind != .future { optionCost &+= profit.cost }
      if cursor == nil { rows.append(Position(held.instrument, profit, held: held, underlyings)) }
    }
    let closed: (positions: [(instrument: InstrumentID, profit: PositionProfit)], next: InstrumentID?) =
      try reader.closedPositions(of: view.account, from: cursor ?? InstrumentID(raw: 0), limit: Self.closedPositionsMax)
    rows += closed.positions.map { Position($0.instrument, $0.profit, held: nil, underlyings) }
    let profit: AccountProfit = try reader.profit(of: view.account)
    let total = ProfitParts(
      realised: profit.realised, unrealised: unrealised, funding: profit.settledFunding &+ unsettledFunding,
      fees: profit.fees, liquidation: profit.liquidation)
    let equity = view.cash &+ optionCost &+ unrealised &+ unsettledFunding
    let reconciliation = Reconciliation(
      opening: money(profit.opening), deposits: money(profit.deposits), transfers: money(profit.transfers),
      collateral: money(profit.collateral), equity: money(equity), cash: money(view.cash)
    )
    self.init(
      account: view.account.hex, positions: rows, totals: Totals(total), reconciliation: reconciliation,
      coverage: CoverageDocument(sinceStartOf: present.covered), at: present.point)
    next = closed.next.map { String($0.raw) }
  }

  /// For a period. Its coverage is always complete, because a period with a gap is refused.
  init(
    _ profit: PeriodProfit, from opening: PeriodEnd, to closing: PeriodEnd, at point: ReadPoint,
    underlyings: [UnderlyingTerms]
  ) {
    let period = Period(opening: Balance(profit.opening, at: opening), closing: Balance(profit.closing, at: closing))
    let reconciliation = Reconciliation(
      opening: period.opening.equity, deposits: money(profit.change(of: \.deposits)),
      transfers: money(profit.change(of: \.transfers)), collateral: money(profit.change(of: \.collateral)),
      equity: period.closing.equity, cash: period.closing.cash)
    self.init(
      account: profit.closing.account.hex, positions: profit.instruments.map { Position($0, in: profit, underlyings) },
      totals: Totals(profit.total), reconciliation: reconciliation,
      coverage: CoverageDocument(complete: true, fromHeight: opening.height + 1, fromTime: period.opening.time),
      at: point)
    self.period = period
  }
}

extension ProfitDocument.Position {
  /// Since the history began. `held` is nil for a closed position.
  fileprivate init(_ id: InstrumentID, _ profit: PositionProfit, held: PositionView?, _ underlyings: [UnderlyingTerms])
  {
    let parts = ProfitParts(
      realised: profit.realised, unrealised: profit.unrealised(at: held?.markPrice),
      funding: profit.settledFunding &+ profit.unsettledFunding(at: held?.fundingTotal ?? .zero), fees: profit.fees)
    self.init(id, profit, mark: held?.markPrice, parts, underlyings)
  }

  fileprivate init(_ id: InstrumentID, in period: PeriodProfit, _ underlyings: [UnderlyingTerms]) {
    let last = period.closing[id]
    self.init(id, last.profit, mark: last.mark, period.parts(in: id), underlyings)
    opening = ProfitDocument.Holding(period.opening[id])
    closing = ProfitDocument.Holding(last)
  }

  private init(
    _ id: InstrumentID, _ position: PositionProfit, mark: Price?, _ parts: ProfitParts, _ underlyings: [UnderlyingTerms]
  ) {
    self.init(
      instrument: InstrumentName.format(id, underlyings: underlyings), quantity: lots(position.quantity),
      averagePrice: position.averagePrice.map(money), markPrice: mark.map(money), realised: money(parts.realised),
      unrealised: money(parts.unrealised), funding: id.isPerpetual ? money(parts.funding) : nil,
      fees: money(parts.fees), net: money(parts.net))
  }
}

extension ProfitDocument.Holding {
  fileprivate init(_ holding: AccountBooks.Holding) {
    self.init(quantity: lots(holding.profit.quantity), markPrice: holding.mark.map(money), value: money(holding.value))
  }
}

extension ProfitDocument.Totals {
  fileprivate init(_ parts: ProfitParts) {
    self.init(
      realised: money(parts.realised), unrealised: money(parts.unrealised), funding: money(parts.funding),
      fees: money(parts.fees),
      liquidation: money(parts.liquidation), net: money(parts.net))
  }
}

extension ProfitDocument.Balance {
  fileprivate init(_ books: AccountBooks, at end: PeriodEnd) {
    self.init(time: ISO8601.format(end.time), height: end.height, cash: money(books.cash), equity: money(books.equity))
  }
}
