// A holder's positions in one underlying, compared with those that it had before its tear-ups (STOP-16). It trades nothing.

import Ledger
import Primitives
import Trading

struct TornHolder {
  /// An excess of up to one part in so many of the holder's equity needs no repair.
  private static let toleranceDivisor: Amount = 100

  let account: AccountIndex
  let key: RepairKey
  private(set) var record: RepairRecord

  init(_ account: AccountIndex, in underlying: UnderlyingID, records: borrowing RepairRecords, _ market: MarketState) {
    self.account = account
    key = RepairKey(holder: market.portfolios[account].id, underlying: underlying)
    record = records[key] ?? RepairRecord()
  }

  // MARK: The record

  /// Notes signed lots that a tear-up has taken, which makes a repair due.
  mutating func noteTearUp(of lost: [Portfolios.Lots], trading: Trading, in market: MarketState) {
    for leg in lost { record.take(leg.lots, of: market.marks[leg.of].id) }
    record.left = [:]
    for leg in held(trading: trading, in: market) { record.left[market.marks[leg.of].id] = leg.lots }
    record.tornUpAt = market.now
    record.triedAt = 0
  }

  /// Notes signed lots that the repair has traded, so that the former portfolio stays the same.
  mutating func noteTrade(_ lots: Quantity, of id: InstrumentID) { record.take(-lots, of: id) }

  mutating func noteAttempt(in market: MarketState) { record.triedAt = market.height }

  /// Ends the repair if the excess is within the tolerance, and returns whether it did.
  ///
  /// The lots that the holder still has from the time of the tear-up are also judged by themselves. If they show no such excess,
  /// then the owner has closed what had lost its hedge, and any risk that it has now is its own choice.
  @discardableResult mutating func endIfTolerable(trading: Trading, in market: inout MarketState) -> Bool {
    let held = held(trading: trading, in: market)
    let inherited: [Portfolios.Lots] = held.map { leg in
      let left = record.left[market.marks[leg.of].id] ?? 0
      return (max(min(0, left), min(leg.lots, max(0, left))), leg.of)
    }
    var excess = excess(of: held, trading: trading, in: &market)
    if !inherited.elementsEqual(held, by: ==) {
      let inheritedExcess = self.excess(of: inherited, trading: trading, in: &market)
      if inheritedExcess.worst < excess.worst { excess = inheritedExcess }
    }
    guard excess.worst <= tolerance(in: &market) else { return false }
    end(leaving: excess.byScenario)
    return true
  }

  mutating func end(leaving excess: [ExcessLoss.Scenario: Amount]) {
    record.taken = [:]
    record.left = [:]
    record.earlierExcess = excess
    record.triedAt = 0
  }

  // MARK: Risk

  func tolerance(in market: inout MarketState) -> Amount {
    max(0, market.portfolios.equity(account)) / (Mutant.has(.lostHedgeUnrepaired) ? 1 : Self.toleranceDivisor)
  }

  func excess(of held: [Portfolios.Lots], trading: Trading, in market: inout MarketState) -> ExcessLoss {
    let tolerance = tolerance(in: &market)
    let earlier = record.earlierExcess.mapValues { min($0, tolerance) }
    return ExcessLoss(of: held, without: taken(trading: trading, in: market), earlier: earlier, in: market)
  }

  func held(trading: Trading, in market: MarketState) -> [Portfolios.Lots] {
    Self.positions(of: account, in: key.underlying, trading: trading, market)
  }

  /// The lots that have been taken, in the order of their contracts. No price moves one that has expired, so it is left out.
  func taken(trading: Trading, in market: MarketState) -> [Portfolios.Lots] {
    record.taken.sorted { $0.key < $1.key }.compactMap { id, lots in
      guard let number = market.marks.numbers[id], !trading.record(of: number, in: market).state.hasExpired else {
        return nil
      }
      return (lots, number)
    }
  }

  /// Whether losing these signed lots would leave a holder with an excess, beside a leg that no repair may trade now.
  static func wouldWait(_ holder: AccountIndex, losing lost: Portfolios.Lots, trading: Trading, in market: MarketState)
    -> Bool
  {
    let held = positions(of: holder, in: market.marks[lost.of].id.underlying, trading: trading, market)
    guard held.contains(where: { !trading.mayRepair(with: $0.of, in: market) }) else { return false }
    return ExcessLoss(of: held + [(-lost.lots, lost.of)], without: [lost], earlier: [:], in: market).worst > 0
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
