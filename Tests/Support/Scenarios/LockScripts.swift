// The scripts of `SealingScenario` in which a batch stays locked while something else happens.

import Simulator
import Clearing
import CommitteeKey
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Replica
import SealQueue
import Sodium
import Threshold
import Wire

struct LockScripts {
  private let stage: SealingStage
  private var simulation: Simulation { stage.simulation }
  private var f: Int { simulation.options.f }
  private var withholders: [BundleWithholder] { stage.hosts.compactMap { $0.adversaryObject as? BundleWithholder } }
  /// The validator that `stall` takes down.
  private var absentee: SimulatedHost { stage.hosts[3 * f] }

  init(_ stage: SealingStage) { self.stage = stage }

  // MARK: Keeping a batch locked

  /// These validators crash as the next closing block becomes final there. They return at once, with or without their shares.
  private func strikeAtClose(_ validators: Range<Int>, losesShares: Bool) {
    var waiting: Set<Int> = Set(validators)
    stage.run.onClose = { [unowned simulation] host in
      guard waiting.remove(host.number) != nil else { return }
      simulation.crash(host, for: 20 * Duration64.millisecond)
      if losesShares { SealedRun.loseSealingShares(of: host) }
    }
  }

  /// Locks a batch that can neither open nor be abandoned, while blocks go on: f validators withhold their bundles, f report
  /// lost shares, f send bundles, and one is down.
  private func stall(_ plain: Transaction, isCopied: Bool = false) throws -> MadeEnvelope {
    simulation.crash(absentee)
    strikeAtClose(f..<2 * f, losesShares: true)
    let envelope: MadeEnvelope = try stage.send(plain, to: stage.hosts[2 * f])
    // The first copy to be ordered closes the batch, so the others are held.
    if isCopied { for host in stage.hosts[..<(2 * f)] { simulation.submit(envelope.bytes, to: host) } }
    try awaitLock(of: envelope, denials: f)
    return envelope
  }

  private func awaitLock(of envelope: MadeEnvelope, denials: Int) throws {
    try stage.reach("lost shares are reported while a batch is locked") {
      let key: ThresholdKey? = stage.front.process?.replica.system.finalSealingKeys.key(envelope.key)
      return stage.run.chain.closed.contains(envelope.hash) && key?.lostShares.count ?? 0 >= denials
        && withholders.allSatisfy { $0.withheld > 0 }
    }
    try requireLocked(envelope)
  }

  private func requireLocked(_ envelope: MadeEnvelope) throws {
    try stage.require(stage.run.chain.isPending(envelope.hash), "the batch is still locked")
  }

  /// The absent validator returns, and the withholders speak again.
  private func endStall() {
    simulation.restart(absentee)
    for withholder in withholders { withholder.isWithholding = false }
  }

  /// The maker cancels the side that the locked order needs, and quotes it again one level further out.
  private func moveQuotes() throws -> [[UInt8]] {
    let future: InstrumentID = stage.futures[0]
    let orders: [Action] = [(Side.buy, -3), (Side.sell, 3)].map { side, level in
      .place(PlaceOrder(instrument: future, side: side, quantity: 500, price: stage.centre + level * SealingStage.step))
    }
    let sent: [[UInt8]] = [[.cancel(.instrument(future))], orders].map { simulation.transaction(by: stage.maker, $0) }
    simulation.submit(together: sent, to: stage.hosts[2 * f])
    try stage.pass(milliseconds: 1_000)
    try stage.require(sent.allSatisfy { stage.status(of: $0) == nil }, "SEAL-8: transactions wait for the batch")
    return sent
  }

  /// The order fills at the price that was quoted when it closed, and the held cancel executes after it.
  private func expectOldPrice(for envelope: MadeEnvelope, before held: [[UInt8]]) throws {
    let fills: [FillOutcome] = try stage.receipt(of: envelope).fills
    try stage.awaitCheckers()
    try stage.expect(envelope, .opened, nil)
    try stage.require(
      fills.allSatisfy { abs($0.price - stage.centre) == 2 * SealingStage.step }, "SEAL-9: the prices of the close")
    try stage.require(stage.status(of: held[0]) == .executed, "SEAL-9: held transactions follow the batch")
    try stage.openMarket()
  }

  // MARK: Scripts

  func duplicate() throws {
    let locked: MadeEnvelope = try stall(stage.purchase(), isCopied: true)
    for host in simulation.honest where host.isUp { simulation.submit(locked.bytes, to: host, after: .start) }
    try stage.pass(milliseconds: 500)
    try requireLocked(locked)
    endStall()
    try stage.expect(locked, .opened, nil)
    _ = try stage.key(after: locked.key)
    try stage.trade()
    let queued: MadeEnvelope = try stage.send(stage.purchase(), to: stage.hosts[f])
    simulation.submit(queued.bytes, to: stage.hosts[2 * f], after: .start)
    try stage.reach("an envelope is queued") { stage.run.chain.isPending(queued.hash) }
    simulation.submit(queued.bytes, to: absentee, after: .start)
    try stage.expect(queued, .opened, nil)
    simulation.submit(queued.bytes, to: stage.hosts[f], after: .start)
    try stage.reach("every copy is answered") { simulation.honest.allSatisfy { $0.submissions.isEmpty } }
  }

  func withhold() throws {
    let envelope: MadeEnvelope = try stall(stage.purchase())
    let held: [[UInt8]] = try moveQuotes()
    try stage.pass(milliseconds: 16_000)
    try requireLocked(envelope)
    simulation.restart(absentee)
    try expectOldPrice(for: envelope, before: held)
  }

  func loseAllShares() throws {
    let cash: Amount = stage.cash(of: stage.trader)
    strikeAtClose(stage.hosts.indices, losesShares: true)
    let envelope: MadeEnvelope = try stage.send(stage.purchase(client: 7))
    try awaitLock(of: envelope, denials: f + 1)
    let held: [UInt8] = simulation.transaction(by: simulation.identities.prober, [.cancel(.all)])
    simulation.submit(held, to: stage.front)
    try stage.expect(envelope, .abandoned, .sealingUnavailable)
    try stage.require(stage.status(of: held) == .executed, "SEAL-10: held transactions execute")
    try stage.require(stage.cash(of: stage.trader) == cash, "SEAL-10: the fee returns")
    _ = try stage.key(after: envelope.key)
    try stage.trade()
    try stage.expect(try stage.send(stage.purchase(client: 7)), .opened, nil)
  }

  /// Either end is right. The seed chooses when the withholders speak, from 9.5 to 12.5 seconds after the close.
  func race() throws {
    strikeAtClose(f..<2 * f + 1, losesShares: true)
    let envelope: MadeEnvelope = try stage.send(stage.purchase(), to: stage.hosts[3 * f])
    let sentAt: Instant = simulation.now
    try awaitLock(of: envelope, denials: f + 1)
    var random: SeededRandom = SeededRandom(seed: simulation.options.seed)
    try stage.pass(milliseconds: random.between(9_500, 12_500) - (simulation.now - sentAt) / Duration64.millisecond)
    for withholder in withholders { withholder.isWithholding = false }
    _ = try stage.receipt(of: envelope)
  }

  func overflow() throws {
    // The overflowers' bundles count, so only the loss of every honest share keeps the batch locked.
    strikeAtClose(f..<stage.hosts.count, losesShares: true)
    let envelope: MadeEnvelope = try stage.send(stage.purchase())
    try awaitLock(of: envelope, denials: f + 1)
    let (faulty, honest): (SimulatedHost, SimulatedHost) = (stage.hosts[0], stage.hosts[f])
    guard let overflower: LaneOverflower = faulty.adversaryObject as? LaneOverflower else { return }
    for round in 0..<400 where stage.run.chain.isPending(envelope.hash) {
      if round < 72 {
        overflower.add(bulk())
        simulation.submit(bulk(), to: honest)
      }
      if overflower.hasMore {
        simulation.submit(simulation.transaction(by: faulty.signer, [.cancel(.all)]), to: faulty)
      }
      try stage.pass(milliseconds: 25)
    }
    try stage.expect(envelope, .abandoned, .sealingUnavailable)
    try stage.reach("every transaction that an honest lane took is answered") { honest.submissions.isEmpty }
  }

  /// A validly signed transaction of 120 KiB, from an account that does not exist.
  private func bulk() -> [UInt8] {
    let envelope: Envelope = Envelope(key: .zero, payload: [UInt8](repeating: 7, count: 120 << 10))
    return simulation.transaction(by: Identities.signer(3000, simulation.options.signatures), [.sealed(envelope)])
  }

  func crash() throws {
    let restarts: UInt64 = simulation.report.restarts
    for withholder in withholders { withholder.isWithholding = false }
    strikeAtClose(stage.hosts.indices, losesShares: false)
    try stage.trade()
    try stage.reach("every honest validator restarts") { simulation.report.restarts >= restarts + UInt64(2 * f + 1) }
    try stage.pass(milliseconds: 500)
    for withholder in withholders { withholder.isWithholding = true }
    let envelope: MadeEnvelope = try stall(stage.purchase())
    let held: [[UInt8]] = try moveQuotes()
    for host in simulation.honest { simulation.crash(host, for: 300 * Duration64.millisecond) }
    try stage.pass(milliseconds: 2_000)
    try requireLocked(envelope)
    endStall()
    try expectOldPrice(for: envelope, before: held)
  }

  func syncState() throws {
    let envelope: MadeEnvelope = try stall(stage.purchase())
    let held: [[UInt8]] = try moveQuotes()
    let needed: Height = absentee.toldHeight + 1
    try stage.reach("ledgers are pruned") {
      stage.hosts.allSatisfy {
        !$0.isUp || (try? $0.store.firstHeight()) ?? 0 > max(needed, stage.run.chain.lockedAt ?? 0)
      }
    }
    try requireLocked(envelope)
    simulation.restart(absentee)
    try expectOldPrice(for: envelope, before: held)
  }

  func handOver(opens: Bool) throws {
    let joiner: SimulatedHost = stage.hosts[simulation.options.validators]
    let change: ValidatorChange = .add(Validator(name: "joiner", key: joiner.signer.publicKey, host: "joiner", port: 1))
    try stage.execute([.proposeChange(change)], by: stage.hosts[0].signer)
    let proof = joiner.rules.changesValidatorsPromptly ? HeldProof(of: joiner, in: simulation) : nil
    for host in stage.hosts[1...2 * f] { try stage.execute([.approveChange(1)], by: host.signer) }
    try stage.reach("the successors have shares of the group key") {
      if let proof { return proof.isAwaited(at: stage.front) }
      let schedule: KeySchedule? = stage.front.process?.replica.keySchedule
      return schedule?.successors != nil && schedule?.pending != nil
    }
    let envelope: MadeEnvelope = try stall(stage.purchase())
    let held: [[UInt8]] = try moveQuotes()
    proof?.release()
    try stage.reach("the next committee takes over") { simulation.checker.finals.last?.epoch == 1 }
    try requireLocked(envelope)
    if opens {
      simulation.restart(absentee)
      try expectOldPrice(for: envelope, before: held)
    } else {
      try stage.expect(envelope, .abandoned, .sealingUnavailable)
      try stage.require(stage.status(of: held[0]) == .executed, "SEAL-11: held transactions survive a hand-over")
      endStall()
      try stage.openMarket()
    }
    _ = try stage.key(after: envelope.key)
  }

  func switchOffAndOn() throws {
    stage.run.operators.isIdle = true
    try stage.execute([.proposeChange(.parameter(ParameterValue(.sealing, 0)))], by: stage.hosts[0].signer)
    let locked: MadeEnvelope = try stall(stage.purchase())
    for host in stage.hosts[1...2 * f] {
      simulation.submit(simulation.transaction(by: host.signer, [.approveChange(1)]), to: stage.hosts[2 * f])
    }
    let queued: MadeEnvelope = try stage.send(stage.purchase(), to: stage.hosts[2 * f])
    let late: MadeEnvelope = try stage.seal(stage.purchase(milliseconds: 30_000))
    try stage.pass(milliseconds: 200)
    try requireLocked(locked)
    endStall()
    try stage.expect(locked, .opened, nil)
    try stage.expect(queued, .dropped, .sealingUnavailable)
    simulation.submit(late.bytes, to: stage.front)
    try stage.expect(late, nil, .sealingUnavailable)
    stage.run.operators.isIdle = false
    _ = try stage.key(after: locked.key)
  }
}
