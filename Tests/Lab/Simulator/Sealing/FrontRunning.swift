// Measures what a front-running validator gains from plain orders and from sealed ones (docs/spec/development/simulation.md).

import Clearing
import Execution
public import Primitives
import Replica
import Sodium

/// The sums over one or more seeds.
public struct FrontRunning: Sendable {
  /// Of plain orders, or of sealed ones. Amounts are in 1e-6 USD.
  public struct Tally: Sendable {
    /// The victim's orders, those that the front-runner read, and those that it got a transaction ahead of.
    public fileprivate(set) var orders: Int = 0
    public fileprivate(set) var read: Int = 0
    public fileprivate(set) var overtaken: Int = 0
    /// Envelopes that it kept back and copied, and waiting blocks that it led with transactions written after reading.
    public fileprivate(set) var censored: Int = 0
    public fileprivate(set) var insertedBlocks: Int = 0
    /// From its trades ahead after fees, with any remaining position valued at the middle of the book.
    public fileprivate(set) var profit: Amount = 0
    public fileprivate(set) var profitableSeeds: Int = 0
    /// How much worse the victim's prices were than those of the untouched book.
    public fileprivate(set) var victimLoss: Amount = 0

    fileprivate mutating func add(_ other: Tally) {
      orders += other.orders
      read += other.read
      overtaken += other.overtaken
      censored += other.censored
      insertedBlocks += other.insertedBlocks
      profit += other.profit
      profitableSeeds += other.profitableSeeds
      victimLoss += other.victimLoss
    }
  }

  public private(set) var plain: Tally = Tally()
  public private(set) var sealed: Tally = Tally()
  /// Each with its seed.
  public private(set) var violations: [String] = []

  public init() {}

  /// One network, in which a victim sends four orders of random side and size to random validators. The books are then restored,
  /// and it sends the same orders sealed. `validators` is at least 4.
  public init(seed: UInt64, validators: Int = 4) {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.sealing.rawValue)
    var options: SimulationOptions = SealingStage.options(seed: seed, validators: validators)
    options.network.latencyMin = random.between(1_000, 10_000) * Duration64.microsecond
    options.network.latencyMean = options.network.latencyMin / 8
    options.heartbeat = Duration64.second
    let place: Int = Int(random.below(UInt64(validators)))
    options.adversaries = [AdversaryAssignment(validator: place, kind: .frontRunner)]
    let stage: SealingStage = SealingStage(options)
    guard let runner: FrontRunner = stage.hosts[place].adversary as? FrontRunner else { return }
    let report: SimulationReport = stage.perform {
      _ = try stage.key()
      plain = try Session(stage: stage, runner: runner, isSealed: false).play(random)
      sealed = try Session(stage: stage, runner: runner, isSealed: true).play(random)
    }
    violations = report.violations.map { "seed \(seed): \($0)" }
  }

  public mutating func add(_ other: FrontRunning) {
    plain.add(other.plain)
    sealed.add(other.sealed)
    violations += other.violations
  }
}

/// The victim's orders in one mode.
private struct Session {
  let stage: SealingStage
  let runner: FrontRunner
  let isSealed: Bool

  func play(_ random: SeededRandom) throws -> FrontRunning.Tally {
    let accounts: FrontRunner.Accounts = FrontRunner.Accounts(stage.simulation.identities)
    // What is left of an earlier session must not trade with the new quotes.
    if isSealed { for signer in [accounts.taker, accounts.quoter] { try stage.execute([.cancel(.all)], by: signer) } }
    try stage.openMarket()
    try stage.quote(levels: 1...1, by: accounts.quoter)
    var (random, results): (SeededRandom, [BlockResult]) = (random, [])
    stage.run.onFinal = { results.append($0.executed.result) }
    let sent: [(hash: Digest, levels: Int64)] = try stage.futures.map { try order($0, &random) }
    try stage.pass(milliseconds: 50)

    var tally: FrontRunning.Tally = FrontRunning.Tally()
    for (hash, levels) in sent { try count(hash, levels: levels, in: results.flatMap(\.outcomes), into: &tally) }
    tally.profit = profit(of: AccountID(accounts.taker.publicKey), in: results.flatMap(\.events))
    tally.profitableSeeds = tally.profit > 0 ? 1 : 0
    if isSealed { try stage.awaitCheckers() }
    tally.censored = runner.censored
    tally.insertedBlocks = Int(stage.simulation.report.marks[.leaderInsertedAfterReading])
    return tally
  }

  /// The victim takes two to four levels. If its validator does not get the order executed, it tries an honest one.
  private func order(_ future: InstrumentID, _ random: inout SeededRandom) throws -> (hash: Digest, levels: Int64) {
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

  private func count(
    _ hash: Digest, levels: Int64, in outcomes: [TransactionOutcome], into tally: inout FrontRunning.Tally
  ) throws {
    let place: Int = outcomes.firstIndex { $0.hash == hash } ?? outcomes.count
    let (reactions, fills): ([Digest], [FillOutcome]) = (
      runner.reactions[hash] ?? [], outcomes[place...].first?.fills ?? []
    )
    let filled: Quantity = fills.reduce(0) { $0 + $1.quantity }
    try stage.require(filled == levels * SealingStage.levelQuantity, "the victim's order is filled")
    tally.orders += 1
    tally.read += reactions.isEmpty ? 0 : 1
    tally.overtaken += outcomes[..<place].contains { reactions.contains($0.hash) } ? 1 : 0
    let paid: Amount = fills.reduce(0) { $0 + abs($1.price - stage.centre) / Limits.pricePerLot * $1.quantity }
    let fair: Amount = levels * (levels + 1) / 2 * SealingStage.step / Limits.pricePerLot * SealingStage.levelQuantity
    tally.victimLoss += paid - fair
  }

  private func profit(of account: AccountID, in events: [Clearing.Event]) -> Amount {
    var profit: Amount = 0
    for event in events {
      guard case .trade(let trade) = event.kind else { continue }
      let buyersGain: Amount = (stage.centre - trade.price) / Limits.pricePerLot * trade.quantity
      let takersGain: Amount = trade.takerSide == .buy ? buyersGain : -buyersGain
      if trade.taker == account { profit += takersGain - trade.takerFee }
      if trade.maker == account { profit -= takersGain + trade.makerFee }
    }
    return profit
  }
}
