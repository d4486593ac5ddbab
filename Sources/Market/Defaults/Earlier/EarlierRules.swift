// The default rules that have been replaced. Stored blocks replay under them, so nothing in this folder may change its behaviour.
//
// Versions 1 to 3
//
// They had procedures of their own, which docs/spec/market/clearing/liquidation.md specifies. They apply for as long as
// `era.checksSolvency` is false, which can be longer than their version (Activation.swift). BlockPhases.swift starts their turns,
// and after an upgrade winds up their claims (Claims.swift), close-outs and reliefs.
//
// After new prices, a review warns an account that is below its maintenance margin, or puts it into liquidation (Review.swift).
// It then has one turn in each price round (Liquidation.swift), and passes through stages that are ever more forceful:
//
// 1. Slices of its positions are traded on the order book (BookSlices.swift).
// 2. Anybody can bid to take a share of them over, for a rising reward (Auction.swift).
// 3. The backstop providers have to take them over (BackstopCall.swift).
// 4. What is left is torn up against the holders of the opposite side (TearUp.swift).
//
// A debt is paid by the layers of the waterfall (Waterfall.swift), the last of which is a haircut (Haircut.swift).
//
// Version 2 adds the sale of pools (PoolSale.swift). Version 3 is recognised by `rules.boundsDefaultCosts`. It gives a close-out
// a budget (CloseOut.swift), shares losses by position (Deleveraging.swift), and protects those whom a default has hit
// (Relief.swift).
//
// Version 4
//
// It had today's procedures, without what `era.protectsBystanders` adds: refunds, unwindings, the recall of a debtor's money, cures
// during a grace, and some limits on a block's work. Those are opening guards that return at once. Like the versions before it, it
// reviewed every account in the block with the prices (ReviewLoop.swift). It alone lowered the offer of a forced sale after a
// margin raise (UnconfirmedRaises.swift).
//
// Version 5
//
// In place of today's repair it had the unwinding of STOP-13 (Unwinding.swift), which made exactly riskless positions riskless again
// (ExpiryPositions.swift), and otherwise restored a margin that had doubled within a block (LostHedges.swift).

import Ledger
import Primitives
import Trading

enum EarlierRules {
  /// Returns nil unless the account is warned, in liquidation or a pool on sale.
  @inline(never) static func view(of account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState)
    -> LiquidationView?
  {
    guard let record = progress(of: account, defaults: defaults, in: &market) else { return nil }
    let state = standing(of: account, defaults: defaults, in: &market)
    let reward = takeoverReward(for: account, record, state, defaults: defaults, in: market)
    return LiquidationView(
      account: market.portfolios[account].id, stage: record.stage, found: record.found, equity: state.equity,
      maintenance: state.maintenance, reward: reward)
  }

  /// Whether the house would act on the account. Being in liquidation is not enough, because rounds in doubt or in the grace
  /// also put an account there (DOUBT-6).
  @inline(never) static func isShortfallCertain(
    _ account: AccountIndex, defaults: DefaultManagement, trading: Trading, in market: inout MarketState
  ) -> Bool {
    let key = market.portfolios[account].key
    guard let record = defaults.liquidations[key], record.stage != .warned else { return false }
    guard market.era.rules.separatesDoubtFromAge, awaitsFirstTurn(record) else {
      return true
    }
    let state = market.portfolios.requirement(account)
    if isSpared(account, record, state, in: market) { return false }
    return mayAct(on: account, trading: trading, in: &market)
  }
}
