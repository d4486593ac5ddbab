// A holder's positions in one underlying, compared with those that it had before its tear-ups (STOP-16). It trades nothing.
//
// There is a tolerance because a tear-up of one lot would otherwise start a repair, and each repair several more. The
// excess that it leaves is remembered, so that many small tear-ups cannot each add a tolerance. The former portfolio does
// not follow the owner's trades. If it did, a new hedge would count as a chosen risk, and the repair could leave it naked.

import Primitives
import Trading

struct TornHolder {
  /// An excess of up to one part in so many of the holder's equity needs no repair.
  private static let toleranceDivisor: Amount = 100

  let account: AccountIndex
  let key: RepairKey
  private(set) var record: RepairRecord

  init(
    _ account: AccountIndex, in underlying: UnderlyingID, records: borrowing RepairRecords,
    _ market: borrowing MarketState
  ) {
    self.account = account
    key = RepairKey(holder: market.portfolios[account].id, underlying: underlying)
    record = records[key] ?? RepairRecord()
  }

  // MARK: The record

  /// Notes signed lots that a tear-up has taken, which makes a repair due.
  mutating func noteTearUp(of lost: [Portfolios.Lots], trading: Trading, in market: MarketState) {
    let held = held(trading: trading, in: market)
    if !record.isOpen { record.former = Self.sum(held + lost, in: market) }
    record.taken = Self.sum(Self.unexpired(record.taken, trading: trading, market) + lost, in: market)
    forgetExpiredTrades(trading: trading, in: market)
    record.left = unrepaired(held, trading: trading, in: market)
    record.tornUpAt = market.now
    makeDue()
  }

  mutating func makeDue() { record.triedAt = 0 }

  /// Notes signed lots that the repair has traded.
  mutating func noteTrade(_ lots: Portfolios.Lots, in market: MarketState) {
    let id = market.marks[lots.of].id
    let total = Self.bounded((record.traded[id] ?? 0) + lots.lots)
    record.traded[id] = total == 0 ? nil : total
  }

  mutating func noteCost(_ cost: Amount) { record.cost += cost }

  mutating func noteAttempt(trading: Trading, in market: MarketState) {
    record.triedAt = market.height
    forgetExpiredTrades(trading: trading, in: market)
  }

  /// This keeps the record within the number of listed contracts, however long the repair waits.
  private mutating func forgetExpiredTrades(trading: Trading, in market: MarketState) {
    record.traded = Self.sum(Self.unexpired(record.traded, trading: trading, market), in: market)
  }

  /// Ends the repair if the excess is within the tolerance, and returns whether it did.
  @discardableResult mutating func endIfTolerable(trading: Trading, in market: inout MarketState) -> Bool {
    let excess = excess(of: held(trading: trading, in: market), trading: trading, in: &market)
    let tolerance = tolerance(in: &market)
    guard excess.worst <= tolerance else { return false }
    end()
    // An excess is positive, so there is none unless the tolerance is positive too.
    let sharesPpm = excess.byScenario.mapValues { Int64(Int128($0) * Int128(Ppm.whole) / Int128(tolerance)) }
    record.earlierExcess = sharesPpm.filter { $0.value > 0 }
    return true
  }

  /// Forgets everything but the repairs' cost and the time of the latest tear-up.
  mutating func end() {
    let (cost, tornUpAt) = (record.cost, record.tornUpAt)
    record = RepairRecord()
    (record.cost, record.tornUpAt) = (cost, tornUpAt)
  }

  // MARK: Risk

  func tolerance(in market: inout MarketState) -> Amount {
    max(0, market.portfolios.equity(account)) / (Mutant.has(.lostHedgeUnrepaired) ? 1 : Self.toleranceDivisor)
  }

  func excess(of held: [Portfolios.Lots], trading: Trading, in market: inout MarketState) -> ExcessLoss {
    let tolerance = tolerance(in: &market)
    let earlier = record.earlierExcess.mapValues { Amount(Int128($0) * Int128(tolerance) / Int128(Ppm.whole)) }
    let unrepaired = Self.unexpired(unrepaired(held, trading: trading, in: market), trading: trading, market)
    let inherited: [Portfolios.Lots] = unrepaired.map { leg in
      let left = record.left[market.marks[leg.of].id] ?? 0
      return (max(min(0, left), min(leg.lots, max(0, left))), leg.of)
    }
    let baseline = ExcessLoss.Baseline(
      former: Self.unexpired(record.former, trading: trading, market),
      taken: Self.unexpired(record.taken, trading: trading, market), unrepaired: unrepaired, inherited: inherited)
    return ExcessLoss(of: held, over: baseline, earlier: earlier, settles: true, in: market)
  }

  func held(trading: Trading, in market: MarketState) -> [Portfolios.Lots] {
    Self.positions(of: account, in: key.underlying, trading: trading, market)
  }

  /// Whether it has a position that no repair may trade now.
  func holdsDoubtedLeg(trading: Trading, in market: MarketState) -> Bool {
    held(trading: trading, in: market).contains { !trading.mayRepair(with: $0.of, in: market) }
  }

  /// The signed lots that tear-ups and the repair have taken, in the order of their contracts.
  func taken(trading: Trading, in market: MarketState) -> [Portfolios.Lots] {
    let taken = Self.unexpired(record.taken, trading: trading, market)
    return Self.unexpired(unrepaired(taken, trading: trading, in: market), trading: trading, market)
  }

  /// Whether losing these signed lots would leave a holder with an excess, beside a leg that no repair may trade now.
  static func wouldWait(_ holder: AccountIndex, losing lost: Portfolios.Lots, trading: Trading, in market: MarketState)
    -> Bool
  {
    let held = positions(of: holder, in: market.marks[lost.of].id.underlying, trading: trading, market)
    guard held.contains(where: { !trading.mayRepair(with: $0.of, in: market) }) else { return false }
    let baseline = ExcessLoss.Baseline(former: held)
    let left = held + [(-lost.lots, lost.of)]
    return ExcessLoss(of: left, over: baseline, earlier: [:], settles: false, in: market).worst > 0
  }

  // MARK: Lots

  /// These lots, less those that the repair has traded.
  private func unrepaired(_ legs: [Portfolios.Lots], trading: Trading, in market: MarketState) -> RepairRecord.Positions
  {
    let undone: [Portfolios.Lots] = Self.unexpired(record.traded, trading: trading, market).map { (-$0.lots, $0.of) }
    return Self.sum(legs + undone, in: market)
  }

  private static func sum(_ legs: [Portfolios.Lots], in market: MarketState) -> RepairRecord.Positions {
    var sums: RepairRecord.Positions = [:]
    for leg in legs { sums[market.marks[leg.of].id, default: 0] += leg.lots }
    return sums.filter { $0.value != 0 }.mapValues(bounded)
  }

  private static func bounded(_ lots: Quantity) -> Quantity {
    max(-Limits.maxAccountLots, min(lots, Limits.maxAccountLots))
  }

  /// Stored lots in the order of their contracts. No price moves one that has expired, so it is left out.
  private static func unexpired(_ positions: RepairRecord.Positions, trading: Trading, _ market: MarketState)
    -> [Portfolios.Lots]
  {
    positions.sorted { $0.key < $1.key }.compactMap { id, lots in
      guard let number = market.marks.numbers[id], !trading.record(of: number, in: market).state.hasExpired else {
        return nil
      }
      return (lots, number)
    }
  }

  /// The positions that have not expired, in the order of their contracts.
  private static func positions(
    of account: AccountIndex, in underlying: UnderlyingID, trading: Trading, _ market: MarketState
  ) -> [Portfolios.Lots] {
    let contracts = market.portfolios.positions(of: account).map(\.instrument).filter {
      market.marks[$0].id.underlying == underlying && !trading.record(of: $0, in: market).state.hasExpired
    }
    return market.marks.sorted(contracts).map { (market.portfolios.held(account, $0), $0) }
  }
}

extension Trading {
  /// Whether a repair may trade a contract. Its price must be usable, and its surface neither pending nor carried, or the trade
  /// would move money between two holders that owe nothing (STOP-2, STOP-12, CARRY-5).
  func mayRepair(with number: InstrumentIndex, in market: MarketState) -> Bool {
    guard !isStepOpen(number, in: market) else { return false }
    return !(market.awaitsSmile(number) || market.avoidsTearUp(of: number)) || Mutant.has(.repairTradesDoubtedOptions)
  }
}
