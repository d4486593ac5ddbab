// Measures what a front-running validator gains from plain orders and from sealed ones (docs/spec/simulation.md).

import Clearing
import Execution
public import Primitives
import Replica
import Sodium

/// The sums over one or more runs. Amounts are in 1e-6 USD.
public struct FrontRunning: Sendable {
  /// The victim's orders, those that the front-runner read, and those that it got a transaction ahead of.
  public private(set) var orders: Int = 0
  public private(set) var read: Int = 0
  public private(set) var overtaken: Int = 0
  /// Envelopes that it kept back and copied, and waiting blocks that it led with transactions written after reading the batch.
  public private(set) var censored: Int = 0
  public private(set) var insertedBlocks: Int = 0
  /// Its trades ahead after fees, with any remaining position valued at the middle of the book.
  public private(set) var profit: Amount = 0
  /// How much worse the victim's prices were than those of the untouched book.
  public private(set) var victimLoss: Amount = 0
  /// Runs in which the front-runner made a profit.
  public private(set) var profitableRuns: Int = 0
  /// Each with its seed.
  public private(set) var violations: [String] = []

  public init() {}

  /// One network, in which a victim sends four orders of random side and size to random validators. Both modes use the same
  /// network, orders and front-runner. `validators` is at least 4.
  public init(seed: UInt64, isSealed: Bool, validators: Int = 4) {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.sealing.rawValue)
    var options: SimulationOptions = SealingStage.options(seed: seed, validators: validators)
    options.network.latencyMin = random.between(1_000, 10_000) * Duration64.microsecond
    options.network.latencyMean = options.network.latencyMin / 8
    options.heartbeat = Duration64.second
    let place: Int = Int(random.below(UInt64(validators)))
    options.adversaries = [AdversaryAssignment(validator: place, kind: .frontRunner)]
    let stage: SealingStage = SealingStage(options)
    guard let runner: FrontRunner = stage.hosts[place].adversary as? FrontRunner else { return }
    var results: [BlockResult] = []
    stage.run.onFinal = { results.append($0.executed.result) }
    var sent: [(hash: Digest, levels: Int64)] = []
    let report: SimulationReport = stage.perform {
      _ = try stage.key()
      try stage.openMarket()
      try stage.quote(levels: 1...1, by: FrontRunner.Accounts(stage.simulation.identities).quoter)
      for future in stage.futures { sent.append(try Self.order(future, isSealed, runner, on: stage, &random)) }
      try stage.pass(milliseconds: 50)
    }
    violations = report.violations.map { "seed \(seed), \(isSealed ? "sealed" : "plain"): \($0)" }
    (censored, insertedBlocks) = (runner.censored, Int(report.marks[.leaderInsertedAfterReading]))
    count(sent, in: results.flatMap(\.outcomes), runner, stage)
    count(results.flatMap(\.events), stage)
  }

  public mutating func add(_ other: FrontRunning) {
    orders += other.orders
    read += other.read
    overtaken += other.overtaken
    censored += other.censored
    insertedBlocks += other.insertedBlocks
    profit += other.profit
    victimLoss += other.victimLoss
    profitableRuns += other.profitableRuns
    violations += other.violations
  }

  /// The victim takes two to four levels. If its validator does not get the order executed, it tries an honest one.
  private static func order(
    _ future: InstrumentID, _ isSealed: Bool, _ runner: FrontRunner, on stage: SealingStage,
    _ random: inout SeededRandom
  ) throws -> (hash: Digest, levels: Int64) {
    try stage.pass(milliseconds: random.between(20, 60))
    let levels: Int64 = random.between(2, 4)
    let action: Action = stage.take(
      random.below(2) == 0 ? .buy : .sell, levels * SealingStage.levelQuantity, of: future)
    let simulation: Simulation = stage.simulation
    let bytes: [UInt8] =
      isSealed
      ? try stage.seal(simulation.unsigned(by: stage.trader, [action])).bytes
      : simulation.transaction(by: stage.trader, [action])
    let host: SimulatedHost = stage.hosts[Int(random.below(UInt64(stage.hosts.count)))]
    if host.isHonest { simulation.submit(bytes, to: host) } else { runner.serve(bytes, at: host, simulation) }
    let retry: Instant = simulation.now + 150 * Duration64.millisecond
    try stage.reach("time passes") { stage.status(of: bytes) != nil || simulation.now >= retry }
    if stage.status(of: bytes) == nil, !host.isHonest { simulation.submit(bytes, to: stage.front) }
    try stage.reach("the victim's order has an outcome") { stage.status(of: bytes) != nil }
    return (TransactionCheck.hash(of: bytes), levels)
  }

  private mutating func count(
    _ sent: [(hash: Digest, levels: Int64)], in outcomes: [TransactionOutcome], _ runner: FrontRunner,
    _ stage: SealingStage
  ) {
    for (hash, levels) in sent {
      guard let place: Int = outcomes.firstIndex(where: { $0.hash == hash }) else { continue }
      let (reactions, fills): ([Digest], [FillOutcome]) = (runner.reactions[hash] ?? [], outcomes[place].fills)
      orders += 1
      read += reactions.isEmpty ? 0 : 1
      overtaken += outcomes[..<place].contains { reactions.contains($0.hash) } ? 1 : 0
      if fills.reduce(0, { $0 + $1.quantity }) != levels * SealingStage.levelQuantity {
        violations.append("seed \(stage.simulation.options.seed): the victim's order was not filled")
      }
      let paid: Amount = fills.reduce(0) { $0 + abs($1.price - stage.centre) / Limits.pricePerLot * $1.quantity }
      let fair: Amount = levels * (levels + 1) / 2 * SealingStage.step / Limits.pricePerLot * SealingStage.levelQuantity
      victimLoss += paid - fair
    }
  }

  private mutating func count(_ events: [Clearing.Event], _ stage: SealingStage) {
    let account: AccountID = AccountID(FrontRunner.Accounts(stage.simulation.identities).taker.publicKey)
    for event in events {
      guard case .trade(let trade) = event.kind else { continue }
      let buyersGain: Amount = (stage.centre - trade.price) / Limits.pricePerLot * trade.quantity
      let takersGain: Amount = trade.takerSide == .buy ? buyersGain : -buyersGain
      if trade.taker == account { profit += takersGain - trade.takerFee }
      if trade.maker == account { profit -= takersGain + trade.makerFee }
    }
    profitableRuns = profit > 0 ? 1 : 0
  }
}
