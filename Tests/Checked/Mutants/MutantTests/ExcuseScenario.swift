// Runs in which a checker excuses a loss, and the bound by which it must catch a mutant that takes more.

import BlockSimulator
import Primitives
import Simulator

struct ExcuseScenario: Sendable {
  /// What only the bound's message mentions.
  let symptom: String
  let violations: @Sendable (_ seed: UInt64) -> [String]

  /// With a mutant, a run counts only if nothing but the bound has noticed.
  func violation(seed: UInt64, isMutated: Bool) -> String? {
    guard isMutated else { return violations(seed).first }
    let found = violations(seed)
    return found.allSatisfy { $0.contains(symptom) } ? found.first : nil
  }

  static let killers: [Mutant: ExcuseScenario] = [
    // Each outage leaves parcels in transit, and the move puts one of their owners into a margin call.
    .parcelNeedsMainAccount: windDown(
      "of margin to spare", [.defaults, .links],
      [(15, .priceMove(percent: -17))] + (9...14).map { ($0, .outage(hours: 3)) }, steps: 16),
    .doubtEntersSettlement: windDown("below every true price", [.expiries, .disputedPrices], [], steps: 50),
    .haltPenaltyIgnoresRekey: shard("owes at most 0", .honest, [(22, .rekey(network: 0)), (22, .outage(hours: 25))]),
    .haltTakesWholeBond: shard("owes at most", .halts),
    .haltPeriodHalved: shard("for a halt of only", .halts),
    .claimDrainsAllowance: shard("of the allowance is left", .honest),
    .futureCandidateAccepted: clockJumps("ahead of the clock"),
    .callBackdated: clockJumps("a Call is not dated before its view"),
  ]

  /// Bounds that catch a mutant whose own arena is elsewhere, each with the first seed to try.
  static let further: [Mutant: (seed: UInt64, scenario: ExcuseScenario)] = [
    .payoutIgnoresCover: (8, payout), .salePriceUnlimited: (1, lastingDebt), .missedCommitteeRefused: (2, briefCutOff),
    .shardKeepsOwnHistory: (12, amendedRange),
  ]

  /// Fees are paid out in a block that also opens a batch or changes the terms.
  private static let payout: Self = windDown(
    "before and after the block", [.marketChanges, .sealing, .defaults], [], steps: 70)

  /// A gap makes debtors, whose forced sales then cost more than the waterfall has paid for them.
  private static let lastingDebt: Self = windDown("have outlived their step", [.defaults], [(16, .priceGap)], steps: 20)

  /// A shard cannot follow a missed committee until its upgrade to version 3. Nothing else cuts one off for only a while.
  private static let briefCutOff: Self = world("after it was cut off") {
    ($0.shards, $0.systems, $0.lastVersion) = ([ShardOptions(.honest)], [], 3)
    $0.incidents = [(22, .upgrade(network: 0)), (22, .missedCommittees(network: 0, count: 1))]
  }

  /// The first outage lets a move announce a wider range, and the others postpone it on the anchor (PERIOD-3).
  private static let amendedRange: Self = world("the shard's parameters allow only") {
    ($0.shards, $0.systems) = ([ShardOptions(.honest)], [.marketChanges])
    $0.incidents = [(36, .priceMove(percent: 15))] + [40, 43, 46].map { ($0, .outage(hours: 3)) }
  }

  private static func world(_ symptom: String, _ shape: @escaping @Sendable (inout WorldOptions) -> Void) -> Self {
    Self(symptom: symptom) { seed in
      var options = WorldOptions(seed: seed, networks: 1)
      shape(&options)
      return WorldSimulation.run(options).violations.map(\.description)
    }
  }

  /// The clocks differ only by their jumps.
  private static func clockJumps(_ symptom: String) -> Self {
    Self(symptom: symptom) { seed in
      var options = SimulationOptions.asynchronous(seed: seed)
      (options.clock.skew, options.faults) = (0, [.clockJump])
      (options.faultPhase, options.faultEvery) = (options.duration, 2 * Duration64.second)
      return Simulation(options).run().violations.map(\.description)
    }
  }

  private static func windDown(
    _ symptom: String, _ systems: Set<WorldSystem>, _ incidents: [(step: Int, incident: Incident)], steps: Int
  ) -> Self {
    world(symptom) {
      ($0.systems, $0.incidents, $0.faultySteps, $0.windsDown) = (systems, incidents, steps, true)
      $0.networks = systems.contains(.links) ? 2 : 1
    }
  }

  private static func shard(
    _ symptom: String, _ conduct: ShardConduct, _ incidents: [(step: Int, incident: Incident)] = []
  ) -> Self {
    world(symptom) { ($0.shards, $0.incidents) = ([ShardOptions(conduct)], incidents) }
  }
}
