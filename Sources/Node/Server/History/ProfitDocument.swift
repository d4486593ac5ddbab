// An account's P&L: the history's records, valued at the marks of the same height.

package import APIModel
import Clearing
import History
import Ledger
import Primitives

/// P&L at exactly this height.
package struct ProfitDocument: Codable, Sendable {
  /// P&L in one instrument.
  package struct Position: Codable, Sendable {
    package let instrument: String
    package let quantity: DecimalText
    /// Null, like the mark, for a closed position.
    @Nullable package var averagePrice: DecimalText?
    @Nullable package var markPrice: DecimalText?
    /// Before fees.
    package let realised: DecimalText
    package let unrealised: DecimalText
    package let fees: DecimalText
    /// Realised plus unrealised, less fees.
    package let net: DecimalText
  }

  /// Over all positions, on every page. The fees include those of position transfers and sealed orders.
  package struct Totals: Codable, Sendable {
    /// Before fees.
    package let realised: DecimalText
    package let unrealised: DecimalText
    package let fees: DecimalText
    /// Liquidation fees and rewards, and losses from defaults and slashing; negative for a loss.
    package let liquidation: DecimalText
    /// Realised plus unrealised plus liquidation, less fees.
    package let net: DecimalText
  }

  /// Opening, deposits, transfers, collateral and the net P&L add up to `equity`.
  package struct Reconciliation: Codable, Sendable {
    package let opening: DecimalText
    package let deposits: DecimalText
    package let transfers: DecimalText
    package let collateral: DecimalText
    /// Cash and positions at their marks. The margin of a collateralised account counts only its cash.
    package let equity: DecimalText
    package let cash: DecimalText
  }

  private static let closedPositionsMax: Int = 500

  package let account: HashText
  /// The open positions, on the first page, and then closed ones.
  package let positions: [Position]
  /// The cursor of the next page; null on the last.
  @Nullable package var next: String?
  package let totals: Totals
  package let reconciliation: Reconciliation
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText

  /// `reader` must be at the height of `view`. `cursor` is the first closed position of a later page.
  init(
    _ view: AccountView, at point: ReadPoint, from reader: HistoryReader, _ covered: HistoryCoverage,
    cursor: InstrumentID?, underlyings: [UnderlyingTerms]
  ) throws(StoreError) {
    var rows: [Position] = []
    var (unrealised, optionCost): (Amount, Amount) = (0, 0)
    for held in view.positions {
      let profit: PositionProfit = try reader.position(of: view.account, in: held.instrument)
      unrealised &+= profit.unrealised(at: held.markPrice)
      if held.instrument.kind != .future { optionCost &+= profit.cost }
      if cursor == nil { rows.append(Self.row(held.instrument, profit, held, underlyings)) }
    }
    let closed: (positions: [(instrument: InstrumentID, profit: PositionProfit)], next: InstrumentID?) =
      try reader.closedPositions(of: view.account, from: cursor ?? InstrumentID(raw: 0), limit: Self.closedPositionsMax)
    positions = rows + closed.positions.map { Self.row($0.instrument, $0.profit, nil, underlyings) }
    let profit: AccountProfit = try reader.profit(of: view.account)
    totals = Totals(
      realised: money(profit.realised), unrealised: money(unrealised), fees: money(profit.fees),
      liquidation: money(profit.liquidation),
      net: money(profit.realised &+ unrealised &- profit.fees &+ profit.liquidation))
    reconciliation = Reconciliation(
      opening: money(profit.opening), deposits: money(profit.deposits), transfers: money(profit.transfers),
      collateral: money(profit.collateral),
      equity: money(view.cash &+ optionCost &+ unrealised),
      cash: money(view.cash))
    coverage = CoverageDocument(
      complete: covered.isFromGenesis, fromHeight: covered.start + 1, fromTime: ISO8601.format(covered.startTime))
    (account, height, stateRoot, consistency) = (view.account.hex, point.height, point.stateRoot, point.consistency)
    next = closed.next.map { String($0.raw) }
  }

  private static func row(
    _ instrument: InstrumentID, _ profit: PositionProfit, _ held: PositionView?, _ underlyings: [UnderlyingTerms]
  ) -> Position {
    let unrealised: Amount = profit.unrealised(at: held?.markPrice)
    return Position(
      instrument: InstrumentName.format(instrument, underlyings: underlyings), quantity: lots(profit.quantity),
      averagePrice: held.map { money($0.averagePrice) }, markPrice: held?.markPrice.map(money),
      realised: money(profit.realised), unrealised: money(unrealised), fees: money(profit.fees),
      net: money(profit.realised &+ unrealised &- profit.fees))
  }
}
