// The mutants that the profit search kills.

import Primitives
import ProfitSearch
import Testing

enum ProfitScenario: Sendable {
  case search
  /// A fixed plan, where a search would take too long. `make search-profit ARGS='--replay PLAN'` prints it.
  case plan(String)

  static let killers: [Mutant: ProfitScenario] = [
    .takerFillUnchecked: .search, .negotiationUnchecked: .search, .positionTransferUnchecked: .search,
    .payoutUnchecked: .search, .stopLevelIgnored: .search, .tearUpBeforeBook: .search, .salePriceUnlimited: .search,
    .chargeIgnoresUnderlying: .search, .chargeIgnoresGain: .search, .gapAllowanceIgnored: .search,
    .equityCountsForEachCoin: .search, .fundsKeepRecoveries: .search, .waitingWithdrawalEscapes: .search,
    .graceDelaysCure: .search, .pendingSmileTraded: .search, .withdrawableIgnoresAllowance: .search,
    .surfaceNotCarried: .search, .carriedSurfaceNeedsNoReserve: .search, .carriedOptionTornUpEarly: .search,
    .closingOnUnusablePrice: .search,
    // A margin raise is in force when a cure meets a bid near the mark.
    .raiseLimitsOffer: .plan("0.1kw.a519tds0.hed1r4waeiq.2rrvthnzeo.5hhcqgjy9g0odlvk.ao0iy3shko3l"),
    // A conversion loses one leg to a tear-up, and prices move on.
    .matchingLegsLeftOpen: .plan("pa8.e13wu2v4.3y29jpc.ecy3ieps.mtwcuiud0bfqh7a5t2wx"),
    // A bid rests on minimum margin, and is hit after a fall.
    .makerFillUnchecked: .plan("0.8bbnggzthc.8bbnggzthf.2rrvthnxtz.5jjrmzbvnl.13ydq8"),
    // A bidder takes over more than its initial margin carries.
    .bidderUnchecked: .plan("0.70u8.2rrvthnxtz.jef6qfnkzr.8bbnggzton.tn17adx0rgh.7h"),
    // A hedged winner's firm equity is negative while one expiry is in doubt.
    .hiddenDebtForgotten: .plan("0.1f218heyo0.jsfrivrfcctm38.ehogx6vwajyzup.cs2oq0plzpd"),
    // A charge takes the cash that a fully collateralised winner needs.
    .tornHolderUncured: .plan("0.76h2124g.1dz.8feo.hh4tmydybr5"),
  ]

  /// A finding's plan must pass without the mutant, so the search without one can be short.
  func violation(seed: UInt64, with mutant: Mutant?) -> String? {
    switch self {
    case .plan(let text): Plan(text).flatMap(Self.breach)
    case .search: Self.search(seed: seed, with: mutant)
    }
  }

  private static func search(seed: UInt64, with mutant: Mutant?) -> String? {
    var search = Search(seed: seed)
    guard let finding = search.first(within: mutant == nil ? 30 : 3_000) else { return nil }
    Mutant.active = nil
    if Self.breach(in: finding.plan) != nil { Issue.record("without a mutant: \(finding)") }
    return finding.kind
  }

  private static func breach(in plan: Plan) -> String? {
    Run(plan).breaches.first?.kind
  }
}
