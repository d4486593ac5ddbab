// The fault table of elections (docs/spec/development/simulation.md), and the family of runs that goes through it. Each scenario is a script
// under the scheduler and all checkers. It fails if a rule is broken, and also if its fault did not happen.

public import Primitives

public enum ElectionScenario: String, CaseIterable, Sendable {
  // f Byzantine validators of one kind.
  case equivocatingCandidates, backdatedCandidates, falseCalls, postdatedCandidates, unavailableCandidates
  case falseShares, withheldShares, falseAnswers, earlyNullify, partialHeaders, flood
  /// One identity runs on two machines, and each view has another partition.
  case twins

  // Crashes.
  /// f validators stay down.
  case crashed
  /// A validator restarts after each kind of message, with its journal or without it.
  case crashAtEachStep, amnesiaAtEachStep
  /// All validators restart after proposing, and before anybody has heard a Ready.
  case restartBeforeReady

  // Keys.
  /// One share is lost, and the new key reaches the validators at different steps of an election.
  case renewal
  /// f validators stay down, and only f of the others keep their shares.
  case lostShares
  /// A validator causes a renewal while another is out of reach, and f validators stop afterwards.
  case hostileRenewal

  // Validators that disagree.
  /// f validators have no share, and propose ordinary headers during elections.
  case sharelessMinority
  /// Ever fewer validators have a share, and so prefer an election.
  case splitPreference
  /// One proposer's candidates reach f+1 validators late, or all of them.
  case missingCandidates

  // Other systems, under attack.
  case sealedOrders, validatorChange
  /// A committee's last block is notarised and cannot become final by its own votes, while f validators are down.
  case lastBlock
  /// The validators learn of an upgrade from version 1 in different views.
  case upgrade
  case observer, stateSync, reads
  /// Random faults of every kind, and random adversaries.
  case storm

  /// The seed of its run with this number in the family.
  public func seed(run: UInt64) -> UInt64 {
    run * UInt64(Self.allCases.count) + UInt64(Self.allCases.firstIndex(of: self) ?? 0)
  }

  private var adversary: AdversaryKind? {
    switch self {
    case .equivocatingCandidates: .candidateEquivocator
    case .backdatedCandidates: .candidateBackdater
    case .falseCalls: .callForger
    case .postdatedCandidates: .candidatePostdater
    case .unavailableCandidates: .dataWithholder
    case .falseShares: .coinForger
    case .withheldShares: .coinWithholder
    case .falseAnswers: .electionLiar
    case .earlyNullify: .earlyNullifier
    case .partialHeaders: .partialLeader
    case .flood: .electionFlooder
    default: nil
    }
  }

  fileprivate func prepare(_ options: inout SimulationOptions, _ random: inout SeededRandom) {
    if let adversary {
      options.adversaries = (0..<options.f).map { AdversaryAssignment(validator: 2 * $0 + 1, kind: adversary) }
    }
    switch self {
    case .sealedOrders:
      options.sealing = SealingOptions()
      options.sealing?.forgedPerMille = 150
      (options.load.rate, options.load.clockRate) = (10_000, 1)
      let kind: AdversaryKind = random.element(of: [.frontRunner, .bundleWithholder, .bundleForger]) ?? .frontRunner
      options.adversaries = [AdversaryAssignment(validator: 1, kind: kind)]
    case .validatorChange, .lastBlock: (options.joiners, options.epochBlocks) = (1, 64)
    case .upgrade: options.planUpgrade(within: 2 * Duration64.second, &random)
    case .observer: options.joiners = 1
    case .stateSync: options.stateSync = StateSyncOptions()
    case .reads: (options.clients.count, options.clients.pause) = (16, 100 * Duration64.millisecond)
    case .storm:
      options.faults = FaultKind.allCases.filter { _ in random.below(2) == 0 }
      options.faultEvery = random.between(500, 4_000) * Duration64.millisecond
      (options.network.loss, options.network.duplication) = (random.below(50), random.below(200))
      options.disk.draw(&random)
      options.journalBytesMax = Int(random.between(16, 128)) << 10
      options.drawAdversaries(&random, quarters: 3)
      for place in options.adversaries.indices where random.below(3) != 0 {
        options.adversaries[place].kind = random.element(of: AdversaryKind.ofElections) ?? .electionLiar
      }
    default: break
    }
  }

  /// Runs on a network that has begun. The scheduler's epilogue follows.
  func play(in simulation: Simulation) {
    let stage: ElectionStage = ElectionStage(simulation)
    try? play(on: stage)
    simulation.isBlocked = nil
  }

  private func play(on stage: ElectionStage) throws {
    let (faults, systems): (ElectionFaults, ElectionWorkloads) = (ElectionFaults(stage), ElectionWorkloads(stage))
    if self == .upgrade { try systems.upgrade() }
    if self == .twins { try ElectionTwins(stage).duplicate() }
    try stage.awaitCoin()
    try stage.elect(blocks: 2)
    switch self {
    case .equivocatingCandidates, .backdatedCandidates, .falseCalls, .postdatedCandidates, .unavailableCandidates,
      .withheldShares, .falseAnswers, .earlyNullify:
      try stage.reach(.faultyLeaderElected, times: 4)
    case .falseShares: try stage.wait("ASYNC-5: false shares are counted") { stage.invalidMessages >= 12 }
    case .partialHeaders: try faults.awaitSplitBallots()
    case .flood: try faults.flood()
    case .twins: try ElectionTwins(stage).partition()
    case .crashed: faults.crashTolerated()
    case .crashAtEachStep: try faults.crashAtEachStep(losesJournal: false)
    case .amnesiaAtEachStep: try faults.crashAtEachStep(losesJournal: true)
    case .restartBeforeReady: try faults.restartBeforeReady()
    case .renewal: try faults.renewInMidElection()
    case .lostShares: try faults.loseMostShares()
    case .hostileRenewal: try faults.renewWithoutHolder()
    case .sharelessMinority: try faults.proposeWithoutShares()
    case .splitPreference: try faults.splitPreference()
    case .missingCandidates: try faults.delayCandidates()
    case .sealedOrders: try systems.sealOrders()
    case .validatorChange: try systems.addValidator(withholdsFinality: false)
    case .lastBlock: try systems.addValidator(withholdsFinality: true)
    case .observer: try systems.observe()
    case .stateSync: try systems.syncState()
    case .reads: try systems.read()
    case .storm: try faults.storm()
    case .upgrade: break
    }
    // A storm ends with the usual epilogues, which heal it first.
    guard self != .storm else { return }
    try stage.elect(blocks: 4)
    stage.isAttacking = false
    try stage.wait("ASYNC-7: a reserved view ends the fallback", blocks: 40) {
      stage.simulation.checker.finals.last?.isCandidate == false
    }
  }
}

extension SimulationOptions {
  /// The seeds go through `ElectionScenario` in turn, and each pass has the next size from four to seven. Twins have four. A
  /// script takes as long as it needs, so `duration` applies only to the faults of `storm`.
  public static func elections(
    seed: UInt64, validators: Int? = nil, duration: Instant = 60 * Duration64.second
  ) -> Self {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.elections.rawValue)
    let (run, place): (UInt64, UInt64) = seed.quotientAndRemainder(dividingBy: UInt64(ElectionScenario.allCases.count))
    let scenario: ElectionScenario = ElectionScenario.allCases[Int(place)]
    let drawn: Int = scenario == .twins ? 4 : 4 + Int(run % 4)
    var options: Self = calm(seed: seed, validators: max(4, validators ?? drawn), duration: duration).underScheduler()
    (options.family, options.electionScenario) = (.elections, scenario)
    options.heartbeat = 200 * Duration64.millisecond
    options.network.latencyMin = random.between(20, 50) * Duration64.millisecond
    options.network.latencyMean = random.between(0, 8) * Duration64.millisecond
    // Scripts delay single messages.
    options.network.isOrdered = false
    options.load.rate = 2_000
    scenario.prepare(&options, &random)
    return options
  }
}
