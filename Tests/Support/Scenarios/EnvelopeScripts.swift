// The scripts of `SealingScenario` in which every batch opens promptly.

import Simulator
import Clearing
import CommitteeKey
import Consensus
import Execution
import Primitives
import Replica
import SealQueue
import Sodium
import Threshold

struct EnvelopeScripts {
  private let stage: SealingStage
  private var simulation: Simulation { stage.simulation }

  init(_ stage: SealingStage) { self.stage = stage }

  // MARK: Envelopes

  func forge() throws {
    let censored: MadeEnvelope = try stage.seal(stage.purchase())
    for forgery in Forgery.allCases {
      let forged: MadeEnvelope = stage.run.envelopes.forge(
        forgery, stage.purchase(), to: censored.key, by: stage.trader, copying: censored)
      let sound: MadeEnvelope = try stage.seal(stage.purchase())
      simulation.submit(together: [forged.bytes, sound.bytes], to: stage.front)
      try stage.expect(sound, .opened, nil)
      if forgery == .foreignKey {
        try stage.expect(forged, nil, .sealKeyChanged)
      } else {
        try stage.expect(forged, forgery.isRefused ? .refused : .opened, .badSeal)
      }
    }
  }

  /// The second envelope comes while the first is queued, and the third after it has executed.
  func sealAgain() throws {
    try stage.trade()
    let first: MadeEnvelope = try stage.send(stage.purchase(client: 7))
    try stage.reach("an envelope is queued") { stage.run.chain.isPending(first.hash) }
    try stage.expect(try stage.send(stage.purchase(client: 7)), nil, .duplicateClientId)
    try stage.expect(first, .opened, nil)
    let late: MadeEnvelope = try stage.send(stage.purchase(client: 7))
    try stage.expect(late, nil, .duplicateClientId)
    try stage.require(try stage.receipt(of: late).duplicateOf == first.hash, "a duplicate names the first envelope")
  }

  /// The window is two seconds. The client id of the expired envelope is free again.
  func expire() throws {
    try stage.trade()
    let brief: MadeEnvelope = try stage.send(stage.purchase(client: 7, milliseconds: 500))
    let lasting: MadeEnvelope = try stage.send(stage.purchase())
    try stage.expect(brief, .dropped, .expired)
    try stage.expect(lasting, .opened, nil)
    try stage.expect(try stage.send(stage.purchase(client: 7)), .opened, nil)
  }

  // MARK: Leaders and votes

  /// The front-runner has the best quotes, which it cancels whenever it reads an order.
  func tradeWithEveryLeader() throws {
    var random: SeededRandom = SeededRandom(seed: simulation.options.seed)
    for _ in 0..<64 {
      try stage.quote(levels: 1...1, by: FrontRunner.Accounts(simulation.identities).quoter)
      // An extra block now and then, so that the closing block falls on each leader.
      if random.below(2) == 0 { try stage.execute([.cancel(.all)], by: stage.trader) }
      try stage.trade()
      if simulation.report.marks[.leaderInsertedAfterReading] >= 2 { return }
    }
  }

  /// Three times, each with another leader.
  func splitVotes(undoes: Bool) throws {
    var (fallbacks, closingBlocks): (Set<Digest>, Set<Digest>) = ([], [])
    stage.run.onFinal = { [unowned run = stage.run] block in
      if block.header.height == run.chain.lockedAt { closingBlocks.insert(block.hash) }
    }
    for _ in 0..<3 {
      try stage.pass(milliseconds: 70)
      let split: SplitVote = SplitVote(stage, undoes: undoes)
      try split.run()
      if let block: Digest = split.fallback { fallbacks.insert(block) }
    }
    try stage.require(undoes || !fallbacks.isDisjoint(with: closingBlocks), "a closing block needs fallback votes")
  }

  // MARK: Shares

  /// Batches of two, until each forger has spoiled a bundle in every way.
  func tradeInPairs() throws {
    let forgers: [BundleForger] = stage.hosts.compactMap { $0.adversaryObject as? BundleForger }
    for _ in 0..<8 {
      let pair: [MadeEnvelope] = [try stage.seal(stage.purchase()), try stage.seal(stage.purchase())]
      simulation.submit(together: pair.map(\.bytes), to: stage.front)
      for envelope in pair { try stage.expect(envelope, .opened, nil) }
    }
    try stage.require(forgers.allSatisfy { $0.forgeries >= 5 && $0.cancellingPairs > 0 }, "bundles are forged")
    try stage.awaitCheckers()
    try stage.require(simulation.report.marks[.waitingBlock] >= 4, "forged bundles are checked and refused")
  }

  /// Every faulty validator lies in the ceremony of the sealing key, and every honest one gets a share all the same.
  func watchDealers() throws {
    var ceremonies: Set<Digest> = []
    try stage.reach("SEAL-1: the validators make a sealing key", seconds: 120) {
      let schedule: CommitteeKeySchedule? = stage.front.process?.replica.system.finalSealingKeys
      if let id: Digest = schedule?.ceremony?.state.ceremony.id { ceremonies.insert(id) }
      return schedule?.active != nil
    }
    let liars: [ForgedLane] = stage.hosts.compactMap { $0.forgedLane }
    try stage.require(
      liars.count == simulation.options.f && liars.allSatisfy { !$0.spoiledCeremonies.isDisjoint(with: ceremonies) },
      "the faulty validators lie while the sealing key is made")
    try stage.pass(milliseconds: 1_000)
    let key: ThresholdKey? = stage.front.process?.replica.system.finalSealingKeys.active
    try stage.require(
      key?.lostShares.allSatisfy { !stage.hosts[Int($0) - 1].isHonest } == true, "every honest validator has a share")
  }

  // MARK: Other networks

  func tradeAtObserver() throws {
    let observer: SimulatedHost = stage.hosts[simulation.options.validators]
    for _ in 0..<3 { try stage.trade(at: observer) }
    try stage.reach("SEAL-12: an observer answers its clients") { observer.submissions.isEmpty }
    try stage.require(observer.process?.replica.index == nil && observer.toldHeight > 0, "an observer follows")
  }

  /// Version 1 cannot decode an envelope. Version 2 refuses it until sealing is enabled.
  func sendBeforeUpgrade() throws {
    stage.run.operators.wantsSealing = false
    for rejection: RejectionCode in [.malformed, .sealingUnavailable] {
      let key: PublicKey = stage.run.envelopes.foreignKey
      let envelope: MadeEnvelope = stage.run.envelopes.seal(
        stage.purchase(milliseconds: 60_000), to: key, by: stage.trader)
      try stage.reach("the envelope is ordered") {
        if stage.front.isUp, stage.front.submissions.isEmpty { simulation.submit(envelope.bytes, to: stage.front) }
        return stage.run.chain.receipts[envelope.hash] != nil
      }
      try stage.expect(envelope, nil, rejection)
      try stage.reach("the upgrade activates") { stage.hosts.allSatisfy { $0.isUp && $0.rules.allowsSealedOrders } }
    }
    stage.run.operators.wantsSealing = true
  }
}
