// Elections among real validators. NOVATION_CAMPAIGN multiplies the number of seeds.

import CommitteeKey
import Consensus
import DealtCoins
import Primitives
import Testing

@testable import ConsensusFixtures

extension World {
  func dealCoins(seed: UInt64 = 0, withoutShare: Set<ValidatorIndex> = []) -> [ThresholdCoin] {
    ThresholdCoin.dealt(
      validators: committee.n, threshold: committee.f + 1, committee: committee.setHash, seed: seed,
      withoutShare: withoutShare)
  }

  var finalCandidates: [Header] { chainByHeight.values.compactMap { headers[$0] }.filter(\.isCandidate) }

  /// Whether `message` is a scheduled leader's proposal that its receiver could still give a first vote.
  func isTimelyProposal(_ message: ConsensusMessage, for node: Int) -> Bool {
    guard case .proposal(let proposal) = message, !proposal.header.isCandidate else { return false }
    let header = proposal.header
    return hosts[node].consensus.view <= header.view && votes["\(node)/\(header.view)"] == nil
  }
}

@Suite struct ElectionNetworkTests {
  private static let link = 50 * millisecond
  private let minute = Duration64.minute

  /// Every link takes 50 ms. If `isAttacked`, no ordinary proposal arrives.
  private func network(n: Int, isAttacked: Bool = true) -> (world: World, checker: ElectionChecker) {
    let world = World(WorldOptions(validators: n)) { $0.delayInitial = 100 * millisecond }
    let coins = world.dealCoins()
    world.coin = { coins[$0] }
    world.latency = isAttacked ? Self.attacked : { _, _, _ in Self.link }
    return (world, ElectionChecker(world))
  }

  private static func attacked(from: Int, to: Int, message: ConsensusMessage) -> Instant? {
    message.header?.isCandidate == false ? nil : link
  }

  @Test(arguments: [4, 5, 6, 7]) func `a candidate is final seven message delays after its view begins`(n: Int) throws {
    let (world, _) = network(n: n)
    world.start()
    world.run(for: minute) { $0.lowestFinal >= 1 }
    let header = try #require(world.finalCandidates.first)
    // Candidates are dated when the Calls arrive.
    #expect(world.moment.wall - header.timestamp == 6 * Self.link)
    world.run(for: minute) { $0.lowestFinal >= 6 }
    #expect(world.violations == [] && world.finalCandidates.count >= 6 && world.evidence == 0)
    #expect(world.hosts.allSatisfy { $0.consensus.statistics.invalidElectionMessages == 0 })
  }

  @Test(arguments: [2, 3]) func `a committee that tolerates no fault elects too`(n: Int) {
    let (world, _) = network(n: n)
    world.latency = { _, _, _ in Self.link }
    world.isHeld = { [unowned world] node, message in world.isTimelyProposal(message, for: node) }
    world.start()
    world.run(for: minute) { !$0.finalCandidates.isEmpty }
    #expect(world.violations == [] && !world.finalCandidates.isEmpty)
  }

  @Test func `without a coin the same attack stops the network`() {
    let (world, _) = network(n: 4)
    world.coin = { _ in nil }
    world.start()
    world.run(for: minute) { $0.highestView >= 20 }
    #expect(world.violations == [] && world.highestView >= 20 && world.highestFinal == 0)
  }

  /// With ten validators, three dead leaders and a block in flight are enough for a Call, but the ordinary proposal is faster.
  @Test(arguments: [4, 7, 9, 10], [false, true])
  func `ASYNC-1: a calm network elects nobody, even with f dead leaders in a row`(n: Int, hasDead: Bool) {
    let (world, checker) = network(n: n, isAttacked: false)
    let dead = (0..<(hasDead ? world.committee.f : 0)).map { Int(world.committee.leader(of: View($0 + 2))) }
    world.blocked = { from, to in dead.contains(from) || dead.contains(to) }
    world.start()
    for node in dead { world.hosts[node].up = false }
    world.run(for: minute) { $0.highestView > 2 * View(n) + 4 }
    #expect(world.violations == [] && world.highestFinal > Height(n) && world.finalCandidates.isEmpty)
    #expect(checker.electionViews.isEmpty || hasDead && n == 10)
    let finalViews = Set(world.chainByHeight.values.compactMap { world.headers[$0]?.view })
    #expect(
      (1...2 * View(n)).allSatisfy { finalViews.contains($0) != dead.contains(Int(world.committee.leader(of: $0))) })
  }

  @Test(arguments: [4, 7]) func `ASYNC-7: the network returns to the fast path at the next reserved view`(n: Int) {
    let (world, checker) = network(n: n)
    world.start()
    world.run(for: minute) { $0.lowestFinal >= 2 }
    world.latency = { _, _, _ in Self.link }
    let reserved = ((world.highestView + 1)...).first { Bench.isReserved($0, n: n) } ?? 0
    world.run(for: minute) { $0.highestView > reserved + 10 }
    #expect(world.violations == [] && checker.electionViews.allSatisfy { $0 <= reserved + 1 })
    #expect(world.hosts.allSatisfy { !$0.consensus.isInFallback && $0.consensus.statistics.fastFinals >= 8 })
  }

  enum Accident: CaseIterable { case allRestart, allRestartFromRewrittenJournals, allMessagesLost, keyChanges }

  @Test(arguments: Accident.allCases, 0..<7)
  func `ASYNC-8: an election survives an accident after any of its steps`(accident: Accident, delays: Int) {
    let (world, checker) = network(n: 4)
    world.start()
    world.run(for: minute) { _ in !checker.electionViews.isEmpty }
    world.run(for: Instant(delays) * Self.link + millisecond)
    switch accident {
    case .allRestart, .allRestartFromRewrittenJournals:
      for (node, host) in world.hosts.enumerated() {
        world.restart(
          node, amnesiac: false, journal: accident == .allRestart ? host.journal : host.consensus.liveJournal())
      }
    case .allMessagesLost:
      world.latency = { _, _, _ in nil }
      world.run(for: 30 * Duration64.second)
      world.latency = Self.attacked
    case .keyChanges:
      let coins = world.dealCoins(seed: 1)
      world.coin = { coins[$0] }
      for node in world.honest { world.step(node, .coin(coins[node])) }
    }
    world.run(for: minute) { $0.lowestFinal >= 2 }
    #expect(world.violations == [] && world.lowestFinal >= 2 && world.evidence == 0)
  }

  @Test(arguments: 0..<4) func `agrees and finishes under asynchronous schedules`(part: UInt64) {
    for seed in part * 1_000_000..<part * 1_000_000 + 4 * campaign {
      let run = AsynchronousRun(seed: seed)
      let found = run.violation()
      #expect(found == nil, "seed \(seed): \(found ?? "") \(run.world.options)")
    }
  }
}
