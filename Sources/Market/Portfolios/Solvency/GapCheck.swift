// Whether one change has room in the gap allowances, and what deposit would make room for it (GAP-6).
//
// Where an allowance is exceeded, a change may add to the exposure no more than twice the fees that the house keeps from it.
// For example, a roll of two futures at the marks costs 120 in fees and changes no gap loss. It adds 120 to the trader's gap
// debt, and so it passes. A transfer between sub-accounts has no fee, and may add nothing.
//
// The rule makes no exception for a purpose, such as hedging, because anybody can feign a purpose and repeat it. Whatever is
// repeated here pays for at least half of the exposure that it adds.
//
// The fee counts twice because it lowers the equity, which counts twice against a two-way loss. A rebate makes no room,
// since one owner can be both taker and maker. Nor does a challenge's stake, which can return. Every amount is continuous in
// the equity, because a rule that jumps at a threshold can be crossed for a cent, and then cashed in.

import Primitives

struct GapCheck {
  /// What the change does to one of its parties.
  struct Party {
    let account: AccountIndex
    /// False if the house closes or empties the account, which is then never refused.
    let canBeRefused: Bool
    let before: GapRisk
    let after: GapRisk
    /// The part of its fees that the house keeps.
    let fee: Amount
  }

  /// A deposit is named in whole USD.
  private static var depositStep: Amount { 1_000_000 }

  private let parties: [Party]

  init(parties: [Party]) { self.parties = parties }

  /// The first party that adds too much to the exposures which end above their allowances. All gap debts must be recorded.
  ///
  /// A party may take over what another gives up, as the buyer in a forced sale does. So nobody fails unless all parties
  /// together add too much. Coins move together, so what is added in one direction is summed over the underlyings.
  func firstWithoutRoom(in all: borrowing Portfolios) -> AccountIndex? {
    let slackOfAll = parties.reduce(Int128(0)) { $0 + Self.slack(of: $1) }
    for party in parties where party.canBeRefused {
      var fall: (own: Int128, joint: Int128) = (0, 0)
      var rise = fall
      for underlying in party.after.parts.indices {
        var own = GapSums()
        own.replace(party.before.debts(underlying), by: party.after.debts(underlying))
        var joint = GapSums()
        for other in parties { joint.replace(other.before.debts(underlying), by: other.after.debts(underlying)) }
        guard max(own.fall, own.rise, joint.fall, joint.rise) > 0 else { continue }

        let exposure = exposure(of: underlying, in: all)
        let allowance = Int128(all.gapAllowance(of: underlying))
        if exposure.fall > allowance { fall = (fall.own + max(0, own.fall), fall.joint + max(0, joint.fall)) }
        if exposure.rise > allowance { rise = (rise.own + max(0, own.rise), rise.joint + max(0, joint.rise)) }
      }
      let slack = Self.slack(of: party)
      if fall.own > slack, fall.joint > slackOfAll { return party.account }
      if rise.own > slack, rise.joint > slackOfAll { return party.account }
    }
    return nil
  }

  /// The least deposit with which a party would be left without a gap debt wherever the allowance is exceeded.
  ///
  /// A smaller one can be enough. But with this one every part of the change passes too, and so does any larger deposit.
  /// The bisection takes at most 44 steps, and none of them prices anything or reads a table.
  func deposit(for account: AccountIndex, in all: borrowing Portfolios) -> Amount {
    guard let risk = parties.first(where: { $0.account == account })?.after else { return 0 }
    var rooms: [GapAmounts] = []
    for underlying in risk.parts.indices { rooms.append(room(for: risk.debts(underlying), of: underlying, in: all)) }
    var stepsTooFew: Amount = -1
    var stepsEnough = min(risk.shortfall / Self.depositStep + 1, Amount.max / Self.depositStep)
    while stepsEnough - stepsTooFew > 1 {
      let steps = stepsTooFew + (stepsEnough - stepsTooFew) / 2
      if Self.fits(risk, afterDeposit: steps * Self.depositStep, into: rooms) {
        stepsEnough = steps
      } else {
        stepsTooFew = steps
      }
    }
    return stepsEnough * Self.depositStep
  }

  /// What the debts of everybody else leave of an allowance, for a party that has `debts` after the change.
  private func room(for debts: GapAmounts, of underlying: Int, in all: borrowing Portfolios) -> GapAmounts {
    var ofOthers = exposure(of: underlying, in: all)
    ofOthers.replace(debts, by: GapAmounts())
    let allowance = Int128(all.gapAllowance(of: underlying))
    return GapAmounts(
      fall: Amount(clamping: max(0, allowance - ofOthers.fall)),
      rise: Amount(clamping: max(0, allowance - ofOthers.rise)))
  }

  private static func fits(_ risk: GapRisk, afterDeposit deposit: Amount, into rooms: [GapAmounts]) -> Bool {
    rooms.indices.allSatisfy { underlying in
      let debts = risk.debts(underlying, afterDeposit: deposit)
      return debts.fall <= rooms[underlying].fall && debts.rise <= rooms[underlying].rise
    }
  }

  /// The exposures after the change.
  private func exposure(of underlying: Int, in all: borrowing Portfolios) -> GapSums {
    var exposure = all.tables.gaps[underlying]
    for party in parties {
      exposure.replace(all.tables.gaps[all[party.account].id, underlying], by: party.after.debts(underlying))
    }
    return exposure
  }

  /// What a fee lets a gap debt grow by. The fee itself comes out of the equity, which counts twice against a two-way loss.
  /// Each underlying's share of the equity is rounded down, so the shares can lose one more unit for each underlying but one.
  private static func slack(of party: Party) -> Int128 {
    invariant(party.fee >= 0, "a rebate is larger than the fee that pays for it")
    if Mutant.has(.feeCountsAsGapDebt) { return 0 }
    let rounding = party.fee > 0 ? party.after.parts.count - 1 : 0
    return 2 * (Int128(party.fee) + Int128(rounding)) + (Mutant.has(.gapSlackWithoutFee) ? 100_000_000 : 0)
  }
}
