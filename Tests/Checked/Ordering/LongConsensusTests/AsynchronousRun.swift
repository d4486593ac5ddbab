// One random run in which no scheduled leader is heard in time, so that progress depends on elections.
//
// At first messages are lost, repeated and delayed by seconds, validators restart or lose their journals, and they disagree on
// the key. Then only the delays and the Byzantine validators remain, and a candidate must become final everywhere.

import CommitteeKey
import Consensus
import Primitives

@testable import ConsensusFixtures

final class AsynchronousRun {
  let world: World
  private let checker: ElectionChecker
  private let keys: [[ThresholdCoin]]
  private var random: SeededRandom
  private var heldSince: [View: Instant] = [:]
  /// The share of ordinary proposals that are left alone before the network heals, in percent.
  private let mercy: UInt64

  init(seed: UInt64) {
    let world = World(options(seed: seed))
    var random = SeededRandom(seed: seed).stream(2)
    self.world = world
    checker = ElectionChecker(world)
    // Byzantine validators and those without a share are at most f together.
    let lacksShare = world.options.byzantine < world.committee.f && random.below(3) == 0
    keys = (0..<2).map { world.dealCoins(seed: seed * 2 + $0, withoutShare: lacksShare ? [3] : []) }
    mercy = [0, 0, 20, 60][Int(random.below(4))]
    self.random = random
    world.stepsMax = 1_000_000
    for (number, adversary) in world.adversaries {
      adversary.elections = ElectionAdversary(number: number, world: world)
    }
    // Two validators have the same key once they have the same final block.
    world.coin = { [unowned self] node in keys[Int(self.world.hosts[node].finalHeight / 2 % 2)][node] }
    world.latency = { [unowned self] _, _, _ in delay() }
    world.dataDelay = { [unowned self] proposal in
      proposal.cut.starts(with: ElectionAdversary.lostCut) ? nil : self.random.below(4) == 0 ? delay() : 0
    }
    world.isHeld = { [unowned self] node, message in isHeld(message, from: node) }
  }

  private func delay() -> Instant {
    let longest = random.below(20) == 0 ? 3 * Duration64.second : world.options.latencyMax
    return millisecond + Instant(random.below(UInt64(longest)))
  }

  /// Every message must arrive in the end, so a proposal is held for no more than the largest timeout.
  private func isHeld(_ message: ConsensusMessage, from node: Int) -> Bool {
    guard world.isTimelyProposal(message, for: node), let view = message.header?.view else { return false }
    let since = heldSince[view] ?? world.now
    heldSince[view] = since
    return world.now - since < 18 * Duration64.second && (world.healed || random.below(100) >= mercy)
  }

  /// Nil if all is well.
  func violation() -> String? {
    world.start()
    var mayForget = world.options.byzantine == 0 && keys[0].allSatisfy(\.hasShare)
    for _ in 0..<40 where world.highestView < 16 {
      world.run(for: Instant(random.below(1500)) * millisecond) { $0.highestView >= 16 }
      let node = world.honest[Int(random.below(UInt64(world.honest.count)))]
      guard world.hosts[node].up else { continue }
      switch random.below(8) {
      case 0, 1: world.step(node, .coin(keys[Int(random.below(2))][node]))
      case 2: world.step(node, .coin(nil))
      case 3 where mayForget:
        mayForget = false
        world.restart(node, amnesiac: true, journal: [])
      default: world.step(node, .coin(world.coin(node)))
      }
    }
    world.healed = true
    for node in world.honest where world.hosts[node].up { world.step(node, .coin(world.coin(node))) }
    let (view, height) = (world.highestView, world.highestFinal)
    var checked = height
    var goal: Height?
    world.run(for: 10 * Duration64.minute) { world in
      while goal == nil, let hash = world.chainByHeight[checked + 1] {
        checked += 1
        if world.headers[hash]?.isCandidate == true { goal = checked }
      }
      return goal.map { world.lowestFinal >= $0 } ?? false || world.highestView > view + 80
    }
    if let first = world.violations.first { return first }
    guard let goal, world.lowestFinal >= goal else {
      return "no final candidate after view \(view) and height \(height): views \(world.hosts.map(\.consensus.view)), "
        + "heights \(world.hosts.map(\.finalHeight))"
    }
    return nil
  }
}
