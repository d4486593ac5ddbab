// Whole replicas heal themselves: who is dead gives its place to who stands by, and nobody else does (H1 to H9 of
// docs/spec/protocol/validators.md).

import ReplicaCluster
import TestSupport
import Clearing
import Execution
import Consensus
import Foundation
import Gossip
import Governance
import Primitives
import Replica
import Testing

@testable import ReplicaFixtures

@Suite struct HealthTests {
  static let second = Duration64.second
  static let epochBlocks: Height = 80

  /// Validators, and one node that stands by and has said that it is ready.
  static func network(validators: Int = 4, seed: UInt64, version: ProtocolVersion = newestProtocolVersion) -> Cluster? {
    var settings = ReplicaSettings()
    settings.consensus.heartbeat = 200 * Duration64.millisecond
    // Messages take about a millisecond here.
    settings.lateAfter = 10 * Duration64.millisecond
    let cluster = Cluster(
      validators: validators, seed: seed, settings: settings, epochBlocks: epochBlocks, version: version)
    let standby = cluster.addObserver()
    guard cluster.groupKey() != nil else { return nil }
    let validator = SuccessionTests.validator(cluster, standby)
    for node in 0..<(validators + (validators - 1) / 3) / 2 + 1 {
      cluster.submit(cluster.transaction(of: node, [.standby(.nominate(validator))]), to: node)
    }
    guard cluster.run(for: 20 * second, until: { record(of: standby, cluster)?.approvedAt != nil }) else { return nil }
    cluster.submit(cluster.transaction(of: standby, [.standby(.rejoin)]), to: 0)
    guard cluster.run(for: 20 * second, until: { record(of: standby, cluster)?.readySince != nil }) else { return nil }
    return cluster
  }

  static func record(of node: Int, _ cluster: Cluster) -> StandbyRecord? {
    cluster.nodes[0].replica?.clearing.standbys.first { $0.validator.key == cluster.key(node) }
  }

  /// Small payments, now through this node and now through that one, so that blocks follow each other.
  static func run(_ cluster: Cluster, blocks: Height) {
    let to = AccountID(Cluster.key(101))
    let end = (cluster.heights.max() ?? 0) + blocks
    var step = 0
    while (cluster.heights.max() ?? 0) < end, step < 20_000 {
      let node = step % cluster.validators
      if cluster.nodes[node].replica?.index != nil {
        cluster.submit(cluster.transaction(100, [.transfer(to: to, amount: 1)]), to: node)
      }
      cluster.run(for: 60 * Duration64.millisecond)
      step += 1
    }
  }

  static func keys(_ cluster: Cluster) -> [PublicKey] { cluster.nodes[0].replica?.clearing.validators.map(\.key) ?? [] }

  /// It is found faulty in the epoch after the one in which it failed, at the latest. Version 4 takes one more epoch to give its
  /// seat away, and puts the standby last. Version 5 takes a few blocks, and the standby gets the same index.
  static func expectReplaced(_ node: Int, in cluster: Cluster, since height: Height) {
    let isOver = cluster.run(for: 300 * second) { SuccessionTests.everybodyIs(at: 1, cluster) }
    let standby = cluster.validators
    #expect(isOver, "\(cluster.nodes[0].replica?.clearing.health(of: cluster.key(node)) as Any)")
    let isPrompt = ProtocolRules(version: cluster.genesis.version).healsWithoutConcentrating
    let index = isPrompt ? node : cluster.validators - 1
    var expected = (0..<cluster.validators).filter { $0 != node }
    expected.insert(standby, at: index)
    #expect(keys(cluster) == expected.map(cluster.key))
    let since = cluster.nodes[0].replica?.clearing.committees.last?.record.since ?? .max
    #expect(
      since <= (height / epochBlocks + 2) * epochBlocks + (isPrompt ? epochBlocks / 2 : epochBlocks),
      "failed at \(height), replaced at \(since)")
    // The new committee proves states, without the one that left.
    let before = cluster.heights[0]
    #expect(cluster.run(for: 60 * second) { cluster.nodes[0].certified > before && cluster.heights[standby] > before })
    #expect(cluster.nodes[standby].replica?.index == ValidatorIndex(index))
    #expect(record(of: node, cluster)?.readySince == nil && record(of: node, cluster)?.removals == 1)
    expectAgreement(cluster)
  }

  @Test(arguments: [(1, 4), (2, newestProtocolVersion), (3, newestProtocolVersion)] as [(UInt64, ProtocolVersion)])
  func theDeadAreReplaced(seed: UInt64, version: ProtocolVersion) throws {
    let cluster = try #require(Self.network(seed: seed, version: version))
    cluster.crash(3)
    Self.expectReplaced(3, in: cluster, since: cluster.heights[0])
    // It comes back as an observer, and may not say yet that it is ready.
    cluster.start(3)
    let height = cluster.heights[0]
    #expect(cluster.run(for: 120 * Self.second) { cluster.heights[3] > height })
    #expect(cluster.nodes[3].replica?.index == nil && cluster.nodes[3].replica?.rejoinsByItself == true)
    let ticket = cluster.submit(cluster.transaction(of: 3, [.standby(.rejoin)]), to: 0)
    #expect(cluster.run(for: 20 * Self.second) { cluster.nodes[0].receipts[ticket] != nil })
    #expect(cluster.nodes[0].receipts[ticket]?.outcome.rejection == .standbyRests)
    // H9: when it has rested it says so by itself, and is there for the next one that fails.
    #expect(cluster.run(for: 300 * Self.second) { Self.record(of: 3, cluster)?.readySince != nil })
    cluster.crash(1)
    #expect(cluster.run(for: 300 * Self.second) { SuccessionTests.everybodyIs(at: 2, cluster) })
    #expect(Self.keys(cluster).contains(cluster.key(3)) && !Self.keys(cluster).contains(cluster.key(1)))
    expectAgreement(cluster)
  }

  /// Time to finality of payments through every validator but `besides`, one after the other: 99 of 100 took at most this.
  static func finality(_ cluster: Cluster, besides: Int) -> Instant {
    var times: [Instant] = []
    for step in 0..<300 {
      let node = step % cluster.validators
      guard node != besides, cluster.nodes[node].replica?.index != nil else { continue }
      let began = cluster.now
      let payment = cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 1)])
      let ticket = cluster.submit(payment, to: node)
      cluster.run(for: 10 * second) { cluster.nodes[node].receipts[ticket] != nil }
      times.append(cluster.now - began)
      cluster.run(for: 7 * Duration64.millisecond)
    }
    return times.sorted()[times.count * 99 / 100]
  }

  /// H4: at 20 times the latency of the others a validator loses its place, and the network is quick again.
  @Test(arguments: [1, 2] as [UInt64]) func theSlowAreReplaced(seed: UInt64) throws {
    let cluster = try #require(Self.network(seed: 10 + seed))
    let healthy = Self.finality(cluster, besides: 2)
    cluster.slowness = { $0 == 2 || $1 == 2 ? 20 : 1 }
    let slowed = Self.finality(cluster, besides: 2)
    #expect(slowed > healthy * 2)
    Self.expectReplaced(2, in: cluster, since: cluster.heights[0])
    let healed = Self.finality(cluster, besides: 2)
    #expect(healed * 2 < slowed)
    print("p99 to finality: \(healthy) ns, \(slowed) with a slow validator, \(healed) after its replacement")
  }

  /// What f rogues do to make an honest validator look slow.
  enum Attack: CaseIterable {
    /// Vote late for its blocks, and send it their own blocks and lanes late.
    case slow
    /// Send it no blocks, no votes and nothing of their lanes.
    case withheld
    /// The same, and let it hear only them answer at once: it finds the honest ones slow, and they it.
    case isolated
  }

  private static let campaign = max(
    1, ProcessInfo.processInfo.environment["NOVATION_CAMPAIGN"].flatMap { UInt64($0) } ?? 1)

  /// Rogues attack one victim, and say each epoch that it is late: it stays, and so does every other honest validator, while
  /// somebody else stands ready.
  @Test(arguments: 1...TestVolume.choose(quick: 3, full: 4) * campaign) func fRoguesPushNobodyOut(seed: UInt64) throws {
    let validators = seed % 4 == 0 ? 7 : 4
    let cluster = try #require(Self.network(validators: validators, seed: 20 + seed))
    let rogues = Set((0..<validators).suffix((validators - 1) / 3))
    let victim = Int(seed / 4) % (validators - rogues.count)
    let attack = Attack.allCases[Int(seed) % 3]
    let late = 60 * Duration64.millisecond
    cluster.heldBack = { message, from, to in
      guard rogues.contains(from) else { return 0 }
      switch (message, attack) {
      case (.consensus(.vote(let vote)), .slow):
        return cluster.nodes[0].committee?.leader(of: vote.view) == ValidatorIndex(victim) ? late : 0
      case (.consensus(.proposal), .slow), (.lane, .slow): return to == victim ? late : 0
      case (.consensus, _), (.lane, _): return to == victim ? nil : 0
      case (.echoed, .isolated): return to == victim ? 0 : late
      default: return 0
      }
    }
    for _ in 0..<4 {
      for rogue in rogues where cluster.nodes[rogue].replica?.index != nil {
        let word = LatenessReport(committee: 0, late: [ValidatorIndex(victim)])
        cluster.submit(cluster.transaction(of: rogue, [.report(word)]), to: rogue)
      }
      Self.run(cluster, blocks: Self.epochBlocks)
    }
    // Who is attacked may be a little behind.
    #expect(cluster.heights[0] > 4 * Self.epochBlocks - 10)
    let keys = Self.keys(cluster)
    for honest in 0..<validators where !rogues.contains(honest) {
      #expect(keys.contains(cluster.key(honest)), "\(honest) lost its place, seed \(seed), \(attack) against \(victim)")
      #expect(cluster.nodes[0].replica?.clearing.health(of: cluster.key(honest))?.faults.contains(.late) != true)
    }
    expectAgreement(cluster)
  }

  /// Nothing is wrong: nobody says a word, and nobody moves.
  @Test func theHealthyStay() throws {
    let cluster = try #require(Self.network(seed: 30))
    Self.run(cluster, blocks: 3 * Self.epochBlocks)
    for node in 0..<4 {
      let health = try #require(cluster.nodes[0].replica?.clearing.health(of: cluster.key(node)))
      #expect(health.faults.isEmpty && health.reporters.isEmpty && health.silentEpochs == 0, "\(node): \(health)")
    }
    #expect(cluster.nodes[0].committee?.epoch == 0)
    expectAgreement(cluster)
  }
}
