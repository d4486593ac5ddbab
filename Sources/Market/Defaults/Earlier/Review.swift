// Who enters liquidation and who leaves it (LIQ-1).

import Ledger
import Primitives

extension EarlierRules {
  /// Judges an account after new prices. It is liquidated if it is below its maintenance margin in two rounds, or far below it
  /// in one. The first round alone gives a warning.
  static func review(
    _ account: AccountIndex, _ state: Requirement, defaults: inout DefaultManagement, in market: inout MarketState
  ) {
    guard market.terms.liquidation.isOn else { return }
    let key = market.portfolios[account].key
    let round = market.currentRound
    let record = defaults.liquidations[key]
    reviewRelief(of: account, state, defaults: defaults, in: &market)
    guard state.equity < state.maintenance else {
      if record?.stage == .warned { defaults.liquidations.remove(key) }
      // What others paid for the account goes back before anything else can take it (LIQ-9).
      if let record, record.covered > 0, isCured(state, in: market),
        market.pricesPermit(.irreversible, account: account)
      {
        endLiquidation(of: account, state, defaults: &defaults, in: &market)
      }
      return
    }
    let mayHedge = hasTimeToHedge(account, state, in: market)
    let isFarBelow = !mayHedge && isEquity(of: state, belowPpm: market.terms.liquidation.certainBelow)
    guard let record else {
      var found = LiquidationRecord(found: round)
      if isFarBelow { found.stage = .book }
      defaults.liquidations.put(found, for: key)
      return
    }
    guard record.stage == .warned, !mayHedge, isFarBelow || round > record.found else { return }
    defaults.liquidations.update(key) { $0.stage = .book }
  }

  /// Whether the equity is below a share of the maintenance margin.
  static func isEquity(of state: Requirement, belowPpm share: Int64) -> Bool {
    Int128(state.equity) * Ppm.million < Int128(state.maintenance) * Int128(share)
  }

  /// Whether the account covers its maintenance margin with the buffer that ends a liquidation. A pool on sale never does.
  static func isCured(_ state: Requirement, in market: MarketState) -> Bool {
    !state.isOnSale && state.equity >= 0 && !isEquity(of: state, belowPpm: market.terms.liquidation.buffer)
  }

  /// The equity at which an account is cured, rounded down.
  static func curingEquity(_ state: Requirement, in market: MarketState) -> Int128 {
    Int128(state.maintenance) * Int128(market.terms.liquidation.buffer) / Ppm.million
  }

  static func awaitsFirstTurn(_ record: LiquidationRecord) -> Bool { record.turns == 0 && record.insolventTurns == 0 }

  /// Until its first turn an account needs no buffer to leave, since the rounds that put it here may have been in doubt.
  static func isSpared(
    _ account: AccountIndex, _ record: LiquidationRecord, _ state: Requirement, in market: MarketState
  ) -> Bool {
    guard awaitsFirstTurn(record) else { return false }
    return state.equity >= state.maintenance || hasTimeToHedge(account, state, in: market)
  }

  /// Ends a liquidation. What the waterfall paid goes to the insurance fund, as far as there is equity above the buffer.
  static func endLiquidation(
    of account: AccountIndex, _ state: Requirement, defaults: inout DefaultManagement, in market: inout MarketState
  ) {
    let key = market.portfolios[account].key
    let spare = Int128(state.equity) - curingEquity(state, in: market)
    if let record = defaults.liquidations[key], record.covered > 0 {
      let cash = max(0, market.portfolios.cash(account))
      let repaid = min(Int128(record.covered), spare, Int128(cash))
      market.moveInLiquidation(Amount(clamping: repaid), from: account, to: .insurance)
    }
    defaults.forgetLiquidation(key)
    market.emit(.liquidationEnded(account: key.id))
  }
}
