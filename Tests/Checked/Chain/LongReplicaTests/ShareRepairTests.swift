// Every way of losing a share on whole replicas, and what the validators know of each other's shares.

import Clearing
import Consensus
import Curve
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

extension Cluster {
  /// The epoch is long enough that no resharing takes effect during a test.
  fileprivate static func signing(validators: Int = 4, epochBlocks: UInt64 = 2_000) throws -> Cluster {
    let cluster = Cluster(validators: validators, seed: 11, epochBlocks: epochBlocks)
    try #require(cluster.certifies())
    return cluster
  }

  fileprivate func readiness(_ node: Int) -> CommitteeReadiness? {
    let now = now
    return nodes[node].replica?.inPlace { $0.readiness(at: now) }
  }

  fileprivate func holdsShare(_ node: Int) -> Bool { nodes[node].replica?.inPlace(\.holdsShare) == true }

  /// Whether all running nodes get a certificate for a block that does not exist yet.
  fileprivate func certifies(within seconds: Instant = 30) -> Bool {
    let height = (heights.max() ?? 0) + 1
    return run(for: seconds * Duration64.second) { nodes.allSatisfy { !$0.isUp || $0.certified > height } }
  }

  fileprivate func stop(_ node: Int) {
    crash(node)
    for peer in nodes.indices where nodes[peer].isUp { push(peer, .disconnected(ValidatorIndex(node)), after: 0) }
    run(for: Duration64.millisecond)
  }

  fileprivate func restart(_ node: Int, withSecrets secrets: SecretBytes?) {
    stop(node)
    nodes[node].secrets = secrets
    start(node)
  }

  /// Whether the node has caught up and, within 5 s of that, signs with the others' keys.
  fileprivate func repairs(_ node: Int) -> Bool {
    let height = heights.max() ?? 0
    return run(for: 60 * Duration64.second) { nodes[node].height >= height }
      && run(for: 5 * Duration64.second) { holdsShare(node) }
  }

  /// Makes blocks quickly until `done`.
  fileprivate func hurry(until done: () -> Bool) -> Bool {
    for _ in 0..<3_000 where !done() {
      submit(transaction(100, [.transfer(to: AccountID(Self.key(101)), amount: 1)]), to: 1)
      run(for: 50 * Duration64.millisecond, until: done)
    }
    return done()
  }

  fileprivate func dropRepairMessages(where isDropped: @escaping (RepairMessage, Int, Int) -> Bool) {
    forge = { message, from, to in
      if case .repair(let repair) = message, isDropped(repair, from, to) { nil } else { message }
    }
  }
}

@Suite struct ShareRepairTests {
  private static let second = Duration64.second

  /// Without repair messages this is the behaviour of version 1 nodes: the key is lost.
  @Test(arguments: [false, true]) func `SHARE-1 two of four are restored onto empty disks in turn`(repairs: Bool) throws
  {
    let cluster = try Cluster.signing()
    let keys = cluster.nodes[0].replica?.groupKeys
    cluster.dropRepairMessages { _, _, _ in !repairs }
    for node in [1, 2] {
      cluster.stop(node)
      (cluster.nodes[node].secrets, cluster.nodes[node].journal) = (nil, [])
      cluster.nodes[node].store = InMemoryStore()
      cluster.start(node, amnesiac: true)
      #expect(cluster.repairs(node) == repairs)
      #expect(cluster.run(for: 30 * Self.second) { cluster.readiness(0)?.voting[node] == true })
    }
    #expect(cluster.certifies() == repairs)
    #expect(cluster.nodes.allSatisfy { $0.replica?.groupKeys == keys })
    expectAgreement(cluster)
  }

  @Test func `SHARE-1 a repair takes one round trip on an idle network and is durable`() throws {
    let cluster = try Cluster.signing()
    cluster.restart(3, withSecrets: nil)
    #expect(cluster.run(for: 150 * Duration64.millisecond) { cluster.holdsShare(3) })
    cluster.dropRepairMessages { _, _, _ in true }
    cluster.restart(3, withSecrets: cluster.nodes[3].secrets)
    cluster.stop(0)
    #expect(cluster.certifies())
  }

  @Test func `SHARE-1 an older file and a wrong share are replaced`() throws {
    let cluster = try Cluster.signing(epochBlocks: 64)
    let older = cluster.nodes[3].secrets
    #expect(cluster.hurry { cluster.nodes[3].replica?.keyEpoch ?? 0 >= 3 })
    for secrets in [older, cluster.nodes[2].secrets] {
      cluster.restart(3, withSecrets: secrets)
      #expect(cluster.repairs(3) && cluster.nodes[3].replica?.counters.sharesRepaired ?? 0 > 0)
    }
    cluster.stop(0)
    #expect(cluster.certifies())
  }

  @Test func `SHARE-1 a lost share of the next epoch is repaired before it is needed`() throws {
    let cluster = try Cluster.signing(epochBlocks: 64)
    #expect(cluster.hurry { cluster.nodes.allSatisfy { $0.replica?.keySchedule.pending != nil } })
    let pending = try #require(cluster.nodes[0].replica?.keySchedule.pending)
    for node in [2, 3] {
      cluster.restart(node, withSecrets: nil)
      #expect(cluster.run(for: 5 * Self.second) { cluster.nodes[node].replica?.counters.sharesRepaired == 2 })
    }
    cluster.dropRepairMessages { _, _, _ in true }
    #expect(cluster.hurry { cluster.nodes.allSatisfy { $0.replica?.groupKeys == pending } })
    #expect(cluster.certifies())
  }

  @Test func `SHARE-5 a validator that was away for many epochs signs without a public share`() throws {
    let cluster = try Cluster.signing(epochBlocks: 64)
    let key = cluster.nodes[0].replica?.groupKey
    cluster.stop(3)
    #expect(cluster.hurry { cluster.nodes[0].replica?.groupKeys?.publicShares[3] == nil })
    cluster.start(3)
    #expect(cluster.repairs(3))
    cluster.stop(0)
    #expect(cluster.certifies())
    #expect(cluster.nodes[3].replica?.groupKeys?.publicShares[3] == nil && cluster.nodes[3].replica?.groupKey == key)
    expectAgreement(cluster)
  }

  /// The first validator dies right after the repair, so a resharing needs the dealing of the fourth.
  @Test(arguments: 1...newestProtocolVersion)
  func `SHARE-5 a validator without a public share deals from version 2 on`(version: ProtocolVersion) throws {
    let cluster = Cluster(seed: 11, epochBlocks: 64, version: version)
    try #require(cluster.certifies())
    cluster.stop(3)
    #expect(cluster.hurry { cluster.nodes[1].replica?.groupKeys?.publicShares[3] == nil })
    let before = try #require(cluster.nodes[1].replica?.groupKeys)
    cluster.start(3)
    #expect(cluster.repairs(3))
    cluster.stop(0)
    // Two resharings wait for the dead one in vain.
    let goal = cluster.nodes[1].height + 5 * 64
    #expect(cluster.hurry { cluster.nodes[1].height >= goal }, "\(cluster.heights)")
    let after = try #require(cluster.nodes[1].replica?.groupKeys)
    #expect((after.epoch > before.epoch) == (version >= 2), "epoch \(before.epoch), then \(after.epoch)")
    #expect(after.groupKey == before.groupKey && cluster.certifies())
  }

  @Test func `SHARE-5 a validator that missed the first key gets a share of it`() throws {
    let cluster = Cluster(seed: 11, epochBlocks: 2_000)
    cluster.stop(3)
    #expect(cluster.hurry { cluster.nodes[0].certified > 0 })
    cluster.start(3)
    #expect(cluster.repairs(3) && cluster.nodes[3].replica?.groupKeys?.publicShares[3] == nil)
    cluster.stop(0)
    #expect(cluster.certifies())
  }

  enum Helper: CaseIterable { case down, silent, withdrawing, lying }

  @Test(arguments: Helper.allCases) func `SHARE-4 one faulty helper of six is left out`(helper: Helper) throws {
    let cluster = try Cluster.signing(validators: 7)
    let held = [try #require(cluster.nodes[0].replica?.groupKeys).hash]
    var asked = 0
    // The first five that are heard are asked. Node 5 is slow, so that node 2 is among them.
    cluster.heldBack = { _, from, to in from == 5 && to == 6 ? 20 * Duration64.millisecond : 0 }
    cluster.forge = { [unowned cluster] message, from, _ in
      guard from == 2, case .repair(.answer(var answer)) = message else { return message }
      asked += 1
      if helper == .withdrawing {
        let back = PeerMessage.repair(.status(ShareStatus(held: held, isVoting: true)))
        cluster.push(6, .message(from: 2, back.wireBytes), after: 10 * Duration64.millisecond)
        return .repair(.status(ShareStatus(held: [], isVoting: true)))
      }
      answer.contribution = .zero
      return helper == .silent ? nil : .repair(.answer(answer))
    }
    if helper == .down { cluster.stop(2) }
    cluster.restart(6, withSecrets: nil)
    #expect(cluster.repairs(6))
    #expect(asked == (helper == .down ? 0 : 1))
    let blamed = cluster.nodes[6].reports.filter { $0.hasSuffix("share repair") }
    #expect(blamed == (helper == .lying ? ["2: an invalid contribution to a share repair"] : []))
  }

  @Test func `SHARE-2 a helper answers at most four requests of a peer in a second`() throws {
    let cluster = try Cluster.signing()
    let keys = try #require(cluster.nodes[0].replica?.groupKeys)
    let request = RepairRequest(keys: keys.hash, helpers: [1, 2, 3], ephemeral: EdwardsPoint.base.encoding)
    let observer = cluster.addObserver()
    cluster.run(for: Self.second)
    for peer in [observer, 3] {
      for _ in 0..<20 {
        let bytes = PeerMessage.repair(.request(request)).wireBytes
        cluster.push(0, .message(from: ValidatorIndex(peer), bytes), after: 0)
      }
      cluster.run(for: 100 * Duration64.millisecond)
      #expect(cluster.nodes[0].replica?.counters.repairsAnswered == (peer == observer ? 0 : 4))
    }
  }

  /// Four requests of each of six peers take 120 products, which is more than a burst allows.
  @Test func `SHARE-2 all peers together get a bounded rate, and each gets its turn`() throws {
    let cluster = try Cluster.signing(validators: 7)
    let keys = try #require(cluster.nodes[0].replica?.groupKeys)
    var answers = [Int](repeating: 0, count: 7)
    cluster.forge = { message, from, to in
      if from == 0, case .repair(.answer) = message { answers[to] += 1 }
      return message
    }
    for peer in 1...6 {
      let helpers = Array((1...7).filter { $0 != peer + 1 }.prefix(5)).map { Participant($0) }
      let request = RepairRequest(keys: keys.hash, helpers: helpers, ephemeral: EdwardsPoint.base.encoding)
      for _ in 0..<4 {
        cluster.push(0, .message(from: ValidatorIndex(peer), PeerMessage.repair(.request(request)).wireBytes), after: 0)
      }
    }
    cluster.run(for: Duration64.millisecond)
    #expect(answers == [0, 4, 4, 4, 4, 4, 1])
    cluster.run(for: Self.second)
    #expect(answers == [0, 4, 4, 4, 4, 4, 2])
  }

  @Test func `SHARE-6 and SHARE-7 a missing share is seen by all and forbids the others to stop`() throws {
    let cluster = try Cluster.signing()
    // No vote may be in flight when a node stops, so the coin key's ceremony has to be over.
    cluster.run(for: 3 * Self.second)
    cluster.runToJustAfterABlock()
    #expect((0..<4).allSatisfy { cluster.readiness($0)?.spareHolders == 1 })
    #expect((0..<4).allSatisfy { cluster.readiness($0)?.obstacleToStopping == nil })
    cluster.dropRepairMessages { message, _, _ in if case .answer = message { true } else { false } }
    cluster.stop(3)
    #expect(cluster.readiness(0)?.active?.states == [.held, .held, .held, .unknown])
    #expect(cluster.readiness(0)?.obstacleToStopping == .tooFewVoters(needed: 3, lacking: [3]))
    cluster.restart(3, withSecrets: nil)
    #expect(cluster.readiness(3)?.obstacleToStopping == .notInSync)
    cluster.run(for: 5 * Self.second)
    #expect((0..<4).allSatisfy { cluster.readiness($0)?.active?.states == [.held, .held, .held, .missing] })
    #expect(cluster.readiness(0)?.spareHolders == 0 && cluster.readiness(3)?.ownShare == .missing)
    #expect(cluster.readiness(0)?.obstacleToStopping == .tooFewHolders(needed: 3, lacking: [3], ofNextEpoch: false))
    #expect(cluster.readiness(3)?.obstacleToStopping == nil)
    cluster.dropRepairMessages { _, _, _ in false }
    #expect(cluster.run(for: 10 * Self.second) { cluster.readiness(0)?.obstacleToStopping == nil })
  }

  @Test func `SHARE-6 nonces show the share of a peer that sends no status`() throws {
    let cluster = try Cluster.signing()
    cluster.dropRepairMessages { _, from, to in from == 3 || to == 3 }
    for (secrets, state) in [(cluster.nodes[3].secrets, ShareState.held), (nil, .unknown)] {
      cluster.restart(3, withSecrets: secrets)
      cluster.run(for: 5 * Self.second)
      #expect(cluster.readiness(0)?.active?.states[3] == state)
      #expect((cluster.readiness(0)?.obstacleToStopping == nil) == (state == .held))
    }
  }

  @Test func `SHARE-7 a peer without a status counts for the next sharing only until it restarts`() throws {
    let cluster = Cluster(seed: 11, epochBlocks: 128)
    cluster.dropRepairMessages { _, from, to in from == 3 || to == 3 }
    try #require(cluster.certifies())
    let older = cluster.nodes[3].secrets
    #expect(cluster.hurry { cluster.nodes.allSatisfy { $0.replica?.keySchedule.pending != nil } })
    #expect(cluster.run(for: 2 * Self.second) { cluster.readiness(0)?.obstacleToStopping == nil })
    cluster.restart(3, withSecrets: older)
    cluster.run(for: 5 * Self.second)
    #expect(cluster.readiness(0)?.obstacleToStopping == .tooFewHolders(needed: 3, lacking: [3], ofNextEpoch: true))
  }

  @Test func `SHARE-7 without a group key only votes count, and an observer may always stop`() {
    let cluster = Cluster(seed: 11)
    let observer = cluster.addObserver()
    cluster.run(for: 3 * Self.second)
    #expect(cluster.readiness(0)?.obstacleToStopping == nil)
    // It hangs: its sessions stay.
    cluster.crash(2)
    cluster.run(for: 4 * Self.second)
    #expect(cluster.readiness(0)?.obstacleToStopping == .tooFewVoters(needed: 3, lacking: [2]))
    #expect(cluster.readiness(observer)?.own == nil && cluster.readiness(observer)?.obstacleToStopping == nil)
  }

  @Test func `SHARE-7 no validator may stop while shares are made for another committee`() throws {
    let cluster = try Cluster.signing(epochBlocks: 64)
    let joiner = cluster.addObserver()
    #expect(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, joiner)), 1, in: cluster))
    #expect(cluster.hurry { cluster.nodes[0].replica?.keySchedule.successors != nil })
    #expect(cluster.readiness(0)?.obstacleToStopping == .committeeChanging)
    #expect(cluster.hurry { SuccessionTests.everybodyIs(at: 1, cluster) })
    cluster.restart(joiner, withSecrets: nil)
    #expect(cluster.repairs(joiner))
    #expect(cluster.run(for: 10 * Self.second) { cluster.readiness(0)?.obstacleToStopping == nil })
  }
}
