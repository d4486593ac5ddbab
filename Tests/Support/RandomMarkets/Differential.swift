// The engine beside the model on the same commands, with blocks taken back and restarts in between.

import Audits
public import Reference
public import Clearing
import Ledger
import Primitives
import Wire

/// One seed's run. The engine also applies blocks that are abandoned, and is restarted from its records.
public struct Differential {
  public private(set) var engine: ClearingHouse
  public private(set) var model: Model
  public private(set) var generator: Generator
  /// For what only the engine goes through.
  private var detours: SeededRandom
  private var result = BlockResult()
  public private(set) var report = Report()
  /// PERIOD-2. Otherwise the generator's jumps stand for time in which the market ran.
  public var detectsOutages: Bool = false

  /// What was reached.
  public struct Report: Sendable {
    public var blocks = 0
    public var commands = 0
    public var trades = 0
    public var comboTrades = 0
    public var negotiatedTrades = 0
    public var auctions = 0
    public var firedTriggers = 0
    public var retryingStops: Int = 0
    public var endedLeases = 0
    public var marginCalls = 0
    public var settled = 0
    /// Changes of a funding total.
    public var fundings: Int = 0
    /// Turns of liquidations by stage, and payments for accounts without equity by layer of the waterfall.
    public var turns: [LiquidationStage: Int] = [:]
    public var payments: [UInt8: Int] = [:]
    /// Liquidations that ended, and positions that changed hands in them.
    public var endedLiquidations = 0
    public var takenPositions: [LiquidationStage: Int] = [:]
    public var rollbacks = 0
    public var restarts = 0
    /// Blocks that ended with marks on an expected settlement price (MARK-1), and with a cooldown (AUCTION-1).
    public var forecastBlocks = 0
    public var cooldownBlocks = 0
    /// Withdrawals that waited although their owner's day was not large (OUTFLOW-1).
    public var sharedDelays = 0
    /// Refusals of actions and transactions by code.
    public var refusals: [RejectionCode: Int] = [:]
    /// Cancels without being asked by reason.
    public var cancels: [CancelReason: Int] = [:]
    public var outages: [OutageCase: Int] = [:]
    public var solvency: [SolvencyCase: Int] = [:]
    public var bystanders: [BystanderCase: Int] = [:]
    public var carries: [CarryCase: Int] = [:]
    public var bases: [BasisCase: Int] = [:]
    public var sealing: [SealingCase: Int] = [:]
    /// By kind and state, such as "payment refused".
    public var marketChanges: [String: Int] = [:]

    public init() {}

    public mutating func add(_ other: Report) {
      blocks += other.blocks
      commands += other.commands
      trades += other.trades
      comboTrades += other.comboTrades
      negotiatedTrades += other.negotiatedTrades
      auctions += other.auctions
      firedTriggers += other.firedTriggers
      retryingStops += other.retryingStops
      endedLeases += other.endedLeases
      marginCalls += other.marginCalls
      settled += other.settled
      fundings += other.fundings
      turns.merge(other.turns) { $0 + $1 }
      payments.merge(other.payments) { $0 + $1 }
      endedLiquidations += other.endedLiquidations
      takenPositions.merge(other.takenPositions) { $0 + $1 }
      rollbacks += other.rollbacks
      restarts += other.restarts
      forecastBlocks += other.forecastBlocks
      cooldownBlocks += other.cooldownBlocks
      sharedDelays += other.sharedDelays
      refusals.merge(other.refusals) { $0 + $1 }
      cancels.merge(other.cancels) { $0 + $1 }
      outages.merge(other.outages) { $0 + $1 }
      solvency.merge(other.solvency) { $0 + $1 }
      bystanders.merge(other.bystanders) { $0 + $1 }
      carries.merge(other.carries) { $0 + $1 }
      bases.merge(other.bases) { $0 + $1 }
      sealing.merge(other.sealing) { $0 + $1 }
      marketChanges.merge(other.marketChanges) { $0 + $1 }
    }
  }

  /// With `isSealing`, the validators turn sealed orders on.
  public init(
    seed: UInt64, regime: Generator.Regime = .ordinary, isSealing: Bool = false, isGoverned: Bool = false,
    hasRogueManager: Bool = false, losesSurfaces: Bool = false, mistypesDeposits: Bool = false,
    listsPerpetuals: Bool = false,
    listingRules: [ListingRule] = []
  ) {
    var (genesis, chain, cast) = Generator.market(seed: seed, regime: regime)
    genesis.listingRules = listingRules
    generator = Generator(seed: seed, cast: cast, regime: regime)
    if isSealing { generator.sealer = Sealer(seed: seed) }
    if losesSurfaces { generator.surfaceOutages = SurfaceOutages(seed: seed) }
    generator.isGoverned = isGoverned
    generator.hasRogueManager = hasRogueManager
    generator.mistypesDeposits = mistypesDeposits
    generator.listsPerpetuals = listsPerpetuals
    detours = SeededRandom(seed: seed).stream(2)
    let version = Generator.firstVersion(seed: seed)
    model = Model(genesis: genesis, chain: chain, version: version)
    engine = ClearingHouse(genesis: genesis, chain: chain, version: version)
    var changes: [RecordChange] = []
    engine.sealGenesis(into: &changes)
  }

  /// WATCH-3: lets a block review only so many accounts by their cover, in the engine and in the model.
  public mutating func limitReviews(to count: Int) {
    engine.workLimits = WorkLimits(reviewsPerBlock: count...count)
    model.reviewsPerBlock = count...count
  }

  /// How many accounts blocks have left waiting for a review, added up over the blocks.
  public var accountsLeftWaiting: Int { model.accountsLeftWaiting }

  /// Runs until this many commands are done. The first difference, with the block it was seen in.
  public mutating func run(commands: Int) -> String? {
    while report.commands < commands {
      if let difference = step() { return "block \(report.blocks): \(difference)" }
    }
    return nil
  }

  /// One block.
  public mutating func step() -> String? {
    var block = generator.block(on: model)
    block.detectsOutages = detectsOutages
    if let difference = takeDetour(block) { return difference }
    engine.apply(block, into: &result)
    engine.releaseBlock()
    let before = model
    let outcomes = model.apply(block)
    count(block, outcomes)
    report.outages = model.outageCases
    report.bystanders = model.bystanderCases
    report.carries = model.carryCases
    report.bases = model.basisCases
    countStates()
    for found in SealingCase.all(in: block, outcomes, before: before.state, model: model) {
      report.sealing[found, default: 0] += 1
    }
    for found in SolvencyCase.all(from: before, to: model) { report.solvency[found, default: 0] += 1 }
    return model.difference(outcomes, from: result) ?? model.difference(from: &engine)
  }

  /// Speculation that comes to nothing, and restarts.
  private mutating func takeDetour(_ block: BlockInput) -> String? {
    switch detours.below(24) {
    case 0...2:
      // Other blocks in the place of this one.
      var (other, ahead, changes) = (generator, model, [RecordChange]())
      other.random = detours.stream(UInt64(report.blocks))
      let depth = 1 + detours.below(3)
      for _ in 0..<depth {
        let fork = other.block(on: ahead)
        engine.apply(fork, into: &result)
        _ = ahead.apply(fork)
        if let difference = ahead.difference(from: &engine) { return "ahead: \(difference)" }
      }
      for _ in 0..<depth { engine.rollbackBlock(into: &changes) }
      report.rollbacks += Int(depth)
      return model.difference(from: &engine).map { "after rollback: \($0)" }
    case 3...4:
      // This block, twice.
      var changes: [RecordChange] = []
      engine.apply(block, into: &result)
      let first = result
      engine.rollbackBlock(into: &changes)
      engine.apply(block, into: &result)
      let isSame = first.outcomes == result.outcomes && first.events == result.events && first.changes == result.changes
      engine.rollbackBlock(into: &changes)
      report.rollbacks += 2
      return isSame ? nil : "a block applied again gave another result"
    case 5:
      engine.rebuildIndices()
      report.restarts += 1
      return nil
    case 6: return restart()
    // What rulebook and engine may have forgotten alike.
    case 7:
      let broken = engine.checkInvariants() + engine.checkEvents(result.events)
      return broken.first.map { "before it, INV-\($0.invariant): \($0.detail)" }
    default: return nil
    }
  }

  /// A new engine from the records of the old one.
  private mutating func restart() -> String? {
    var records = Records()
    engine.visitTables(&records)
    var fresh = ClearingHouse(restoring: engine.genesis, chain: engine.chain)
    for record in records.found {
      var load = LoadRecord(table: record.table, key: record.key, value: record.value ?? [])
      fresh.visitTables(&load)
      if !load.isTaken || load.error != nil { return "a record does not load: \(record)" }
    }
    fresh.rebuildIndices()
    fresh.workLimits = engine.workLimits
    engine = fresh
    report.restarts += 1
    return nil
  }

  private mutating func countStates() {
    let state: State = model.state
    let isInWindow: Bool = state.values.keys.contains { state.sources[$0]?.expectation != nil }
    if isInWindow { report.forecastBlocks += 1 }
    if state.cooldowns.keys.contains(where: model.isCoolingDown) { report.cooldownBlocks += 1 }
    for case .withdrawalRequested(let number, _, _) in model.events.map(\.kind) {
      guard let request = state.requests[number], request.authorised == nil else { continue }
      let own: Int128 = state.requests.values.filter { $0.owner == request.owner }.reduce(0) { $0 + $1.amount }
      if own < Int128(model.genesis.custody?.largeFrom ?? 0) { report.sharedDelays += 1 }
    }
  }

  private mutating func count(_ block: BlockInput, _ outcomes: [TransactionOutcome]) {
    report.blocks += 1
    for input in block.transactions { report.commands += max(1, input.transaction?.actions.count ?? 1) }
    for outcome in outcomes {
      for error in outcome.errors { report.refusals[error.code, default: 0] += 1 }
      if outcome.errors.isEmpty, let code = outcome.rejection { report.refusals[code, default: 0] += 1 }
    }
    var stages: [AccountID: LiquidationStage] = [:]
    for event in model.events {
      switch event.kind {
      case .liquidation(let turn):
        stages[turn.account] = turn.stage
        if model.requirement(model.portfolio(turn.account)).outageAddOn > 0 { model.reach(.liquidation) }
        report.turns[turn.stage, default: 0] += 1
      case .waterfall(_, let layer, _, _): report.payments[layer, default: 0] += 1
      case .liquidationEnded: report.endedLiquidations += 1
      case .positionMoved(let from, _, _, _, _, _):
        if let stage = stages[from] { report.takenPositions[stage, default: 0] += 1 }
      case .marketChange(let event):
        report.marketChanges["\("\(event.change)".prefix { $0 != "(" }) \(event.state)", default: 0] += 1
      case .measure(let event): report.marketChanges["measure \(event.state)", default: 0] += 1
      case .transfer(SystemAccount.fees.id, _, ..<0): report.marketChanges["debt collected", default: 0] += 1
      case .depositWaiting(_, let amount, _, _):
        report.marketChanges[amount > 0 ? "deposit waits" : "deposit stopped", default: 0] += 1
      case .trade: report.trades += 1
      case .comboTrade: report.comboTrades += 1
      case .negotiatedTrade: report.negotiatedTrades += 1
      case .auctionEnded: report.auctions += 1
      case .triggerFired: report.firedTriggers += 1
      case .triggerRetrying: report.retryingStops += 1
      case .leaseEnded: report.endedLeases += 1
      case .marginCall: report.marginCalls += 1
      case .funding: report.fundings += 1
      case .settled: report.settled += 1
      case .orderCancelled(_, _, _, _, let reason): report.cancels[reason, default: 0] += 1
      default: break
      }
    }
  }
}

/// All records of an engine.
private struct Records: TableVisitor {
  var found: [RecordChange] = []

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    for key in table.sortedKeys() {
      guard let record = table[key] else { continue }
      found.append(RecordChange(table: table.id, key: key.wireBytes, value: record.wireBytes))
    }
  }
}
