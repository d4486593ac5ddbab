// The haircut, layer 8 of the waterfall (STAGE-9, LIQ-11): the last of a debt is taken from other holders of positions, in
// proportion. Each gets a claim on the insurance fund's future income. An account that holds nothing is not touched (INV-14).

import Ledger
import Primitives

extension EarlierRules {
  /// The most that a haircut may take from one account.
  typealias HaircutLimit = (account: AccountIndex, limit: Amount)

  static func takeHaircut(for debtor: AccountIndex, defaults: inout DefaultManagement, in market: inout MarketState) {
    let sharesByMargin = market.era.rules.boundsDefaultCosts
    let limits =
      if sharesByMargin {
        haircutLimitsByMargin(except: debtor, defaults: defaults, in: &market)
      } else {
        haircutLimitsByGain(except: debtor, defaults: defaults, in: &market)
      }
    let debt = -min(0, market.portfolios.cash(debtor))
    let parts = ProRata.split(debt, over: limits.map(\.limit))
    for (holder, part) in zip(limits, parts) where part > 0 {
      let before = sharesByMargin ? market.portfolios.requirement(holder.account) : nil
      market.portfolios.move(part, from: holder.account, to: debtor)
      if let before { grantRelief(to: holder.account, since: before, in: &market) }
      let claim = ClaimRecord(account: market.portfolios[holder.account].id, amount: part)
      let number = market.log.takeClaimNumber(for: part)
      defaults.claims.put(claim, for: ClaimKey(number))
      reportPayment(part, from: holder.account, as: .haircut, for: debtor, in: &market)
    }
  }

  /// From version 3, an account's limit is its own maintenance margin less its open claims, and at most its equity (DEFAULT-6).
  /// The result is in the order of accounts.
  static func haircutLimitsByMargin(
    except debtor: AccountIndex, defaults: DefaultManagement, in market: inout MarketState
  ) -> [HaircutLimit] {
    var claimed: [AccountID: Int128] = [:]
    defaults.claims.forEach { _, _, claim in claimed[claim.account, default: 0] += Int128(claim.amount) }
    var limits: [HaircutLimit] = []
    for account in market.portfolios.all where account != debtor {
      if market.portfolios.isFlat(account) { continue }
      let state = market.portfolios.requirement(account)
      let id = market.portfolios[account].id
      let uncut = Int128(ownMargin(of: account, state, in: market)) - claimed[id, default: 0]
      let limit = min(Amount(clamping: uncut), state.equity)
      if limit > 0, market.portfolios.hasRoom(account) { limits.append((account, limit)) }
    }
    return limits
  }

  /// Before version 3, an account's limit is its unrealised gain less its open claims, and at most its equity. The result is in
  /// the order of accounts.
  private static func haircutLimitsByGain(
    except debtor: AccountIndex, defaults: DefaultManagement, in market: inout MarketState
  ) -> [HaircutLimit] {
    let gains = uncutGains(defaults: defaults, in: market)
    var limits: [HaircutLimit] = []
    for (account, gain) in zip(market.portfolios.all, gains) where gain > 0 && account != debtor {
      let equity = max(0, market.portfolios.requirement(account).equity)
      let limit = Amount(clamping: min(gain, Int128(equity)))
      if limit > 0, market.portfolios.hasRoom(account) { limits.append((account, limit)) }
    }
    return limits
  }

  /// For every account, its unrealised gains less what was cut from them before.
  private static func uncutGains(defaults: DefaultManagement, in market: MarketState) -> [Int128] {
    var gains = market.portfolios.all.map { account in
      market.portfolios.positions(of: account).reduce(Int128(0)) { $0 + unrealisedGain(of: $1, in: market) }
    }
    defaults.claims.forEach { _, _, claim in
      if let account = market.portfolios.find(claim.account) { gains[account.offset] -= Int128(claim.amount) }
    }
    return gains
  }
}
