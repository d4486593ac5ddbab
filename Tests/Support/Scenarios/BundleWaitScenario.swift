// Checks of a leader's wait for share bundles (PACE-11 of docs/spec/protocol/blocks.md), on links that are long enough for it to matter.

public import Simulator
import Clearing
import Consensus
import Execution
import Gossip
import Primitives
import Replica

public enum BundleWaitScenario: CaseIterable, Sendable {
  /// Sealed and plain orders arrive all the time, and under odd seeds f validators withhold their bundles.
  case steadyFlow
  /// The batches that carry bundles are lost, so that a leader waits in vain.
  case lostBundles

  /// No violation is what is expected.
  public func run(seed: UInt64) -> SimulationReport {
    var options = SealingStage.options(seed: seed, validators: 4)
    options.heartbeat = Duration64.second
    (options.network.latencyMin, options.network.latencyMean) = (50 * Duration64.millisecond, Duration64.millisecond)
    options.tuning = TuningOptions()
    if self == .steadyFlow, !seed.isMultiple(of: 2) {
      options.adversaries = [AdversaryAssignment(validator: 3, kind: .bundleWithholder)]
    }
    let stage = SealingStage(options)
    return stage.perform {
      _ = try stage.key()
      try stage.pass(milliseconds: 3_000)
      try self == .steadyFlow ? Self.sendSteadily(on: stage) : Self.loseBundles(on: stage)
    }
  }

  private static func sendSteadily(on stage: SealingStage) throws {
    let simulation = stage.simulation
    for turn in 0..<200 {
      let host = stage.hosts[turn % 3]
      if turn.isMultiple(of: 4) {
        try stage.send(stage.purchase(), to: host)
      } else {
        simulation.submit(simulation.transaction(by: stage.maker, [.cancel(.all)]), to: host)
      }
      try stage.pass(milliseconds: 25)
    }
    try stage.pass(milliseconds: 2_000)
    let opened = stage.front.process?.replica.sealing.batchesOpened ?? 0
    let waiting = stage.front.process?.replica.sealing.waitingBlocks ?? 0
    try stage.require(
      opened >= 10 && waiting <= opened / 10, "PACE-11: the block after a close opens the batch",
      "\(waiting) waiting blocks for \(opened) batches")
  }

  private static func loseBundles(on stage: SealingStage) throws {
    // A lane that was late at the start needs proofs for many views, and its own voter's timer is short for those.
    while stage.hosts.contains(where: { host in
      !(0..<4).allSatisfy { host.process?.replica.lanes.isInGoodStanding($0) == true }
    }) {
      try stage.require(stage.simulation.now < 120 * Duration64.second, "D5: lanes regain their standing")
      stage.simulation.submit(stage.simulation.transaction(by: stage.maker, [.cancel(.all)]), to: stage.hosts[1])
      try stage.pass(milliseconds: 100)
    }
    try stage.pass(milliseconds: 1_000)
    stage.simulation.isBlocked = { [unowned simulation = stage.simulation] from, _, message in
      if case .consensus(.vote(let vote)) = message, vote.kind == .first, vote.block == nil {
        simulation.violate("PACE-11: a leader proposes before its voters give up", "node \(from) in view \(vote.view)")
      }
      guard case .lane(.batch(let batch)) = message else { return false }
      return batch.transactions.contains { BundleEntry.isOne($0, under: .newest) }
    }
    _ = try stage.receipt(of: stage.send(stage.purchase()))
  }
}
