// The fault table of sealed orders (docs/spec/development/simulation.md). Each scenario is a script on a calm network, under all checkers.
// It fails if a rule is broken, and also if its fault did not happen.

public import Simulator
public import Primitives

public enum SealingScenario: CaseIterable, Sendable {
  // Envelopes.
  /// Every `Forgery`, beside sound envelopes. The copies are of an envelope that was never sent.
  case forgedEnvelopes
  /// The same bytes reach several validators, while queued, while locked and after the opening.
  case duplicates
  /// The client seals its order again under the same id, as after a false `sealKeyChanged` receipt.
  case falseReceipt
  /// An envelope expires in the queue.
  case expiry

  // Leaders and votes.
  /// A leader reads batches, and proposes waiting blocks with its own orders, cancels and prices.
  case readingLeader
  /// Closing blocks are notarised only through fallback votes; some are then replaced.
  case fallbackClose, undoneClose

  // Shares.
  /// f validators send wrong bundles.
  case forgedBundles
  /// The batch lacks one bundle for longer than its orders live and than the deadline. Held cancels and prices wait.
  case withheldBundles
  /// Every validator loses its share at the close.
  case lostShares
  /// f+1 shares are lost, and the missing bundle comes around the deadline, after the key was renewed.
  case racingAbandonment
  /// f validators deal bad shares, complain falsely or repeat old messages while the key is made.
  case badDealers

  // While locked.
  /// One lane puts more into waiting blocks than may be held, and clients flood an honest one.
  case overflow
  /// Every validator crashes at the close, and again with bundles and held transactions in the state.
  case crashes
  /// A validator returns by state sync, and its bundle opens the batch.
  case stateSync
  /// A validator joins. The missing bundle comes afterwards under odd seeds, and never under even ones.
  case handOver
  /// Sealing is turned off by approvals that are held, and on again.
  case switching

  // Other networks.
  /// An observer takes the envelopes and follows the chain.
  case observer
  /// A network of version 1 is upgraded, and then enables sealing.
  case upgrade

  /// No violation is what is expected. `validators` is 3f + 1, from 4 on.
  public func run(seed: UInt64, validators: Int = 4, version: ProtocolVersion = newestProtocolVersion)
    -> SimulationReport
  {
    let stage: SealingStage = SealingStage(options(seed: seed, validators: validators, version: version))
    var report: SimulationReport = stage.perform { try play(on: stage) }
    for mark in marks + [.sealedOrderFilled, .finalBatchRead] where report.violations.isEmpty && report.marks[mark] == 0
    {
      report.violations.append(SimulationViolation(at: report.elapsed, rule: "the scenario happens", detail: "\(mark)"))
    }
    return report
  }

  private var marks: [Mark] {
    switch self {
    case .forgedEnvelopes: [.forgeryRefused, .forgeryOpened]
    case .expiry: [.envelopeExpired]
    case .readingLeader: [.leaderInsertedAfterReading]
    case .undoneClose: [.closingBlockUndone]
    case .withheldBundles, .crashes, .duplicates: [.waitingBlock, .transactionHeld]
    case .lostShares: [.envelopeAbandoned, .transactionHeld]
    case .racingAbandonment: [.keyRenewedWhileLocked]
    case .overflow: [.heldShareExceeded, .submissionRefused]
    case .stateSync: [.stateAdopted, .transactionHeld]
    case .handOver: [.handOverWhileLocked, .joinerVoted]
    case .switching: [.envelopeRefunded, .envelopeRefused]
    case .upgrade: [.upgradeActivated, .envelopeRefused]
    case .falseReceipt, .fallbackClose, .forgedBundles, .badDealers, .observer: []
    }
  }

  private func options(seed: UInt64, validators: Int, version: ProtocolVersion) -> SimulationOptions {
    var options: SimulationOptions = SealingStage.options(seed: seed, validators: validators)
    options.version = version
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.sealing.rawValue)
    // The first f validators are faulty. An opening uses the bundles of the first f+1.
    func corrupt(_ kind: AdversaryKind) {
      options.adversaries = (0..<options.f).map { AdversaryAssignment(validator: $0, kind: kind) }
    }
    switch self {
    case .readingLeader: corrupt(.frontRunner)
    case .forgedBundles: corrupt(.bundleForger)
    case .overflow: corrupt(.laneOverflower)
    case .badDealers: corrupt([.badDealer, .falseComplainer, .staleDealer][Int(seed % 3)])
    case .duplicates, .withheldBundles, .racingAbandonment, .crashes, .stateSync, .handOver, .switching:
      corrupt(.bundleWithholder)
    case .forgedEnvelopes, .falseReceipt, .expiry, .fallbackClose, .undoneClose, .lostShares, .observer, .upgrade: break
    }
    switch self {
    case .duplicates, .falseReceipt, .expiry, .switching: options.sealing?.windowMilliseconds = 2_000
    case .forgedBundles:
      // The forgers' links are the fastest, so their bundles are ordered first.
      options.network.latencies = Array(
        repeating: Array(repeating: Duration64.microsecond, count: validators), count: options.f)
      options.network.latencyMean /= 8
    case .stateSync: options.stateSync = StateSyncOptions()
    case .handOver: (options.joiners, options.epochBlocks, options.heartbeat) = (1, 96, 30 * Duration64.millisecond)
    case .observer: options.joiners = 1
    case .upgrade: options.planUpgrade(within: 2 * Duration64.second, &random)
    default: break
    }
    options.hasOracle = options.joiners == 0 && options.stateSync == nil
    return options
  }

  private func play(on stage: SealingStage) throws {
    let (envelopes, locks): (EnvelopeScripts, LockScripts) = (EnvelopeScripts(stage), LockScripts(stage))
    if self == .upgrade { try envelopes.sendBeforeUpgrade() }
    if self == .badDealers { try envelopes.watchDealers() }
    _ = try stage.key()
    try stage.openMarket()
    switch self {
    case .forgedEnvelopes: try envelopes.forge()
    case .falseReceipt: try envelopes.sealAgain()
    case .expiry: try envelopes.expire()
    case .readingLeader: try envelopes.tradeWithEveryLeader()
    case .fallbackClose: try envelopes.splitVotes(undoes: false)
    case .undoneClose: try envelopes.splitVotes(undoes: true)
    case .forgedBundles: try envelopes.tradeInPairs()
    case .observer: try envelopes.tradeAtObserver()
    case .duplicates: try locks.duplicate()
    case .withheldBundles: try locks.withhold()
    case .lostShares: try locks.loseAllShares()
    case .racingAbandonment: try locks.race()
    case .overflow: try locks.overflow()
    case .crashes: try locks.crash()
    case .stateSync: try locks.syncState()
    case .handOver: try locks.handOver(opens: !stage.simulation.options.seed.isMultiple(of: 2))
    case .switching: try locks.switchOffAndOn()
    case .badDealers, .upgrade: break
    }
    // Whatever happened, sealed orders work afterwards.
    try stage.trade()
  }
}
