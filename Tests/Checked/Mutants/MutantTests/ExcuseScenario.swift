// Runs in which a checker excuses a loss, and the bound by which it must catch a mutant that takes more.

import BlockSimulator
import Primitives
import Simulator

struct ExcuseScenario: Sendable {
  /// What only the bound's message mentions.
  let symptom: String
  let violations: @Sendable (_ seed: UInt64) -> [String]
  /// What other violations in the same step may mention.
  private(set) var sideEffects: [String] = []

  /// With a mutant, a run counts only if nothing but the bound has noticed.
  func violation(seed: UInt64, isMutated: Bool) -> String? {
    guard isMutated else { return violations(seed).first }
    let found = violations(seed).filter { text in !sideEffects.contains { text.contains($0) } }
    return found.allSatisfy { $0.contains(symptom) } ? found.first : nil
  }

  private func with(sideEffects: String...) -> Self {
    Self(symptom: symptom, violations: violations, sideEffects: sideEffects)
  }

  static let killers: [Mutant: ExcuseScenario] = [
    .poolSaleEndsWithFee: world("losses beyond the margin explain only") {
      $0 = WorldOptions(seed: $0.seed, books: book(.gambles), gap: (16, -30))
    },
    .liquidationSpreadsToPools: bookInDefault("above its pool's margin", .diligent, gapStep: 20),
    .haircutTearsUpPool: bookInDefault("of which haircuts took only", .silent, gapStep: 74),
    // The emptied pool is then torn up.
    .haircutEmptiesPool: bookInDefault("and haircuts took only", .silent, gapStep: 74)
      .with(sideEffects: "of which haircuts took only"),
    .flatDebtUncovered: windDown("stays behind while the funds hold", [.defaults], [(16, .priceGap)], steps: 20),
    .parcelNeedsMainAccount: windDown("of margin to spare", [.defaults, .links], [(15, .priceGap)], steps: 16),
    .doubtEntersSettlement: windDown(
      "every lie of version 2", [.expiries, .disputedPrices], [(24, .upgrade(network: 0))], steps: 50),
    .haltPenaltyIgnoresRekey: shard("owes at most 0", .honest, [(22, .rekey(network: 0)), (22, .outage(hours: 25))]),
    .haltTakesWholeBond: shard("owes at most", .halts),
    .haltPeriodHalved: shard("for a halt of only", .halts),
    .claimDrainsAllowance: shard("of the allowance is left", .honest),
    .futureCandidateAccepted: clockJumps("ahead of the clock"),
    .callBackdated: clockJumps("a Call is not dated before its view"),
    // Its seed leaves a parcel in debt.
    .unpaidDebtGrows: world("the gap explains") {
      $0 = .combined(seed: $0.seed)
      $0.systems.remove(.marketChanges)
    },
  ]

  /// Bounds that catch a mutant whose own arena is elsewhere, each with the first seed to try.
  static let further: [Mutant: (seed: UInt64, scenario: ExcuseScenario)] = [
    .payoutIgnoresCover: (2, payout), .haircutEmptiesPool: (8, deficit), .missedCommitteeRefused: (2, briefCutOff),
    .shardKeepsOwnHistory: (12, amendedRange),
  ]

  /// Fees are paid out in a block that also opens a batch or changes the terms.
  private static let payout: Self = windDown(
    "before and after the block", [.marketChanges, .sealing, .defaults], [], steps: 70)

  /// A pool with short positions pays a haircut.
  private static let deficit: Self = world("what the gap explains") {
    ($0.books, $0.systems, $0.windsDown) = (book(.gambles), [.defaults], true)
    ($0.incidents, $0.faultySteps) = ([(16, .priceGap)], 20)
  }

  /// The shard cannot follow a missed committee until its own upgrade.
  private static let briefCutOff: Self = world("after it was cut off") {
    ($0.shards, $0.systems) = ([ShardOptions(.honest)], [])
    $0.incidents = [(22, .upgrade(network: 0)), (22, .missedCommittees(network: 0, count: 1))]
  }

  /// The first outage lets a move announce a wider range, and the others postpone it on the anchor (PERIOD-3).
  private static let amendedRange: Self = world("the shard's parameters allow only") {
    ($0.shards, $0.systems) = ([ShardOptions(.honest)], [.marketChanges])
    $0.incidents = [(36, .priceMove(percent: 15))] + [40, 43, 46].map { ($0, .outage(hours: 3)) }
  }

  /// A run without shards, or with a scripted upgrade, ends at version 3. Later versions have no haircuts.
  private static func world(_ symptom: String, _ shape: @escaping @Sendable (inout WorldOptions) -> Void) -> Self {
    Self(symptom: symptom) { seed in
      var options = WorldOptions(seed: seed, networks: 1)
      shape(&options)
      if options.shards.isEmpty
        || options.incidents.contains(where: { $0.incident == .upgrade(network: 0) })
      {
        options.lastVersion = 3
      }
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

  private static func book(_ conduct: MemberConduct) -> BookOptions {
    var books = BookOptions(members: [conduct], hasBuyer: false)
    books.expiring = 0
    return books
  }

  private static func bookInDefault(_ symptom: String, _ conduct: MemberConduct, gapStep: Int) -> Self {
    world(symptom) {
      ($0.books, $0.systems) = (book(conduct), [.defaults])
      ($0.incidents, $0.faultySteps) = ([(gapStep, .priceGap)], gapStep + 4)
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
