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
    .payoutUnchecked: .search, .stopLevelIgnored: .search, .tornHolderUncured: .search, .tearUpBeforeBook: .search,
    .salePriceUnlimited: .search, .chargeIgnoresUnderlying: .search, .chargeIgnoresGain: .search,
    .gapAllowanceIgnored: .search,
    // A bid rests on minimum margin, and is hit after a fall.
    .makerFillUnchecked: .plan("0.8bbnggzthc.8bbnggzthf.2rrvthnxtz.5jjrmzbvnl.13ydq8"),
    // A bidder takes over more than its initial margin carries.
    .bidderUnchecked: .plan("1t.acwud728.a31oubr4.2gqwsn4d8g.6xfl9beo.ll.2rrvthny99.9xgj6br4.c5wdnfj2h35.ld.lp"),
    // A hedged winner's firm equity is negative while one expiry is in doubt.
    .hiddenDebtForgotten: .plan("0.1f218heyo0.jsfrivrfcctm38.ehogx6vwajyzup.cs2oq0plzpd"),
    // A gap's winner closes its position in the grace.
    .stepForgetsTrades: .plan("0.0.2rrvthnxtz.z1d9z0dq3rldt.a2fi8.13f0kjf8h3i9"),
  ]

  /// A finding's plan must pass without the mutant, so the search without one can be short.
  func violation(seed: UInt64, with mutant: Mutant?) -> String? {
    if case .plan(let text) = self { return Plan(text).flatMap(Self.breach) }
    var search = Search(seed: seed, version: newestProtocolVersion)
    guard let finding = search.first(within: mutant == nil ? 30 : 3_000) else { return nil }
    Mutant.active = nil
    if Self.breach(in: finding.plan) != nil { Issue.record("without a mutant: \(finding)") }
    return finding.kind
  }

  private static func breach(in plan: Plan) -> String? {
    Run(plan, version: newestProtocolVersion).breaches.first?.kind
  }
}
