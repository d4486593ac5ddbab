// The mutants that the profit search kills.

import Primitives
import ProfitSearch
import Testing

enum ProfitScenario: Sendable {
  /// The search for the first five promises has fewer situations to explore, and so finds their mutants sooner.
  case search(Promises)
  /// A fixed plan, where a search would take too long. `make search-profit ARGS='--replay PLAN'` prints it.
  case plan(String)

  static let killers: [Mutant: ProfitScenario] = [
    .takerFillUnchecked: .search(.firstFive), .negotiationUnchecked: .search(.firstFive), .positionTransferUnchecked: .search(.firstFive),
    .payoutUnchecked: .search(.firstFive), .stopLevelIgnored: .search(.firstFive), .tornHolderUncured: .search(.firstFive), .tearUpBeforeBook: .search(.firstFive),
    .salePriceUnlimited: .search(.firstFive), .chargeIgnoresUnderlying: .search(.firstFive), .chargeIgnoresGain: .search(.firstFive),
    .gapAllowanceIgnored: .search(.firstFive),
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
    switch self {
    case .plan(let text): Plan(text).flatMap(Self.breach)
    case .search(let promises): Self.search(for: promises, seed: seed, with: mutant)
    }
  }

  private static func search(for promises: Promises, seed: UInt64, with mutant: Mutant?) -> String? {
    var search = Search(seed: seed, version: newestProtocolVersion, promises: promises, usesNewerActions: promises == .all)
    guard let finding = search.first(within: mutant == nil ? 30 : 3_000) else { return nil }
    Mutant.active = nil
    if Self.breach(in: finding.plan) != nil { Issue.record("without a mutant: \(finding)") }
    return finding.kind
  }

  private static func breach(in plan: Plan) -> String? {
    Run(plan, version: newestProtocolVersion).breaches.first?.kind
  }
}
