// The coin key on whole replicas (ASYNC-9), and the coins that their consensus gets (ASYNC-5).

import Clearing
import CommitteeKey
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import StateSync
import Synchronization
import Testing
import Threshold

@testable import ReplicaFixtures

@Suite struct CoinKeyTests {
  private static let second = Duration64.second

  /// The coins that the nodes of a cluster have given to their consensus, in order.
  private final class Coins: Sendable {
    private let given = Mutex<[any LeaderCoin]>([])

    func settings() -> ReplicaSettings {
      var settings = ReplicaSettings()
      settings.wrapCoin = { coin in
        self.given.withLock { $0.append(coin) }
        return coin
      }
      return settings
    }

    /// Those since the last call.
    func take() -> [any LeaderCoin] { given.withLock { exchange(&$0, with: []) } }
  }

  private let coins = Coins()

  private func network(validators: Int = 4, _ parameters: [ParameterValue] = []) -> Cluster {
    Cluster(validators: validators, settings: coins.settings(), epochBlocks: 80, parameters: parameters)
  }

  private func running(_ cluster: Cluster) -> [Int] { cluster.nodes.indices.filter { cluster.nodes[$0].isUp } }

  private func key(of node: Int, in cluster: Cluster) -> ThresholdKey? {
    cluster.nodes[node].replica?.inPlace(\.coinKey)
  }

  /// The running nodes whose consensus has a coin.
  private func available(in cluster: Cluster) -> [Int] {
    running(cluster).filter { cluster.nodes[$0].replica?.inPlace(\.consensus.isFallbackAvailable) == true }
  }

  /// Runs until every running node has this generation active in its final state.
  private func key(_ generation: UInt64, in cluster: Cluster, within seconds: Int64) throws -> ThresholdKey {
    let nodes = running(cluster)
    let isActive = cluster.run(for: seconds * Self.second) {
      nodes.allSatisfy { key(of: $0, in: cluster)?.generation == generation }
    }
    try #require(isActive)
    return try #require(key(of: nodes[0], in: cluster))
  }

  /// The nodes whose durable secrets have a share of the key.
  private func holders(of key: ThresholdKey, in cluster: Cluster) -> [Int] {
    cluster.nodes.indices.filter { node in
      guard let keeper = cluster.nodes[node].secrets.flatMap({ ShareKeeper(contents: $0) }) else { return false }
      return CommitteeKeyHolder.share(of: key, purpose: .coin, heldBy: cluster.key(node), in: keeper) != nil
    }
  }

  /// The validators whose shares all of `coins` accept. They must name one leader.
  private func toss(_ coins: [any LeaderCoin], among validators: Int) -> [ValidatorIndex] {
    let shares = coins.compactMap { $0.share(for: 9) }.compactMap { share in
      (0..<ValidatorIndex(validators)).first { sender in coins.allSatisfy { $0.isValid(share, from: sender, in: 9) } }
        .map { (validator: $0, share: share) }
    }
    let leaders = Set(coins.map { $0.leader(from: shares, in: 9) })
    #expect(leaders.count == 1 && !leaders.contains(nil))
    return shares.map(\.validator).sorted()
  }

  private func expectNoCommitteeKey(in cluster: Cluster) throws {
    var tables: Set<TableID> = []
    try cluster.nodes[0].store.records { table, _, _ in
      tables.insert(table)
      return true
    }
    #expect(tables.isDisjoint(with: CommitteeKeyTables().ids) && available(in: cluster).isEmpty)
    #expect(cluster.nodes.allSatisfy { $0.secrets?.withBytes { $0[0] } == 1 })
  }

  @Test(arguments: [1, 4, 7]) func theFirstKeyFollowsTheGroupKeyAtOnce(n: Int) throws {
    let cluster = network(validators: n)
    _ = try #require(cluster.groupKey())
    let key = try key(1, in: cluster, within: 1)
    #expect(key.threshold == VoteRules(n: n).f + 1 && holders(of: key, in: cluster) == Array(0..<n))
    cluster.run(for: 3 * Self.second)
    #expect(
      available(in: cluster) == Array(0..<n) && toss(coins.take(), among: n) == (0..<n).map { ValidatorIndex($0) })
  }

  @Test func bothKeysAreMadeSideBySide() throws {
    let cluster = network([ParameterValue(.sealing, 1)])
    let areBothRunning = cluster.run(for: 60 * Self.second) {
      let schedules = cluster.nodes[0].replica?.inPlace(\.system.finalCommitteeKeys)
      return KeyPurpose.allCases.allSatisfy { schedules?[$0].ceremony != nil }
    }
    #expect(areBothRunning)
    let coin = try key(1, in: cluster, within: 1)
    cluster.run(for: Self.second)
    let sealing = try #require(cluster.activeSealingKey)
    #expect(coin.publicKey != sealing.publicKey && [coin.keys.epoch, sealing.keys.epoch] == [1, 1])
    #expect(
      cluster.nodes.allSatisfy { node in [coin, sealing].allSatisfy { node.replica?.holdsShare(of: $0) == true } })
  }

  @Test func theParameterSwitchesTheKeyOnAndOff() throws {
    let cluster = network([ParameterValue(.fallback, 0)])
    _ = try #require(cluster.groupKey())
    cluster.run(for: 5 * Self.second)
    try expectNoCommitteeKey(in: cluster)
    #expect(SuccessionTests.propose(.parameter(ParameterValue(.fallback, 1)), 1, in: cluster))
    let key = try key(1, in: cluster, within: 300)
    #expect(available(in: cluster) == [0, 1, 2, 3])
    #expect(SuccessionTests.propose(.parameter(ParameterValue(.fallback, 0)), 2, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { available(in: cluster).isEmpty })
    #expect(holders(of: key, in: cluster).isEmpty)
    expectAgreement(cluster)
  }

  @Test func aVersionOneChainGetsItsKeyWithTheUpgrade() throws {
    let cluster = Cluster(settings: coins.settings(), epochBlocks: 80, version: 1)
    _ = try #require(cluster.groupKey())
    let from = try #require(cluster.heights.max()) + 40
    #expect(SuccessionTests.propose(.upgrade(Upgrade(version: 2, from: from)), 1, in: cluster))
    #expect(cluster.run(for: 120 * Self.second) { cluster.heights[0] >= from - 3 })
    try expectNoCommitteeKey(in: cluster)
    _ = try key(1, in: cluster, within: 10)
    #expect(toss(coins.take(), among: 4) == [0, 1, 2, 3])
    expectAgreement(cluster)
  }

  @Test func aRestartedValidatorHasItsCoinBeforeAnyBlock() throws {
    let cluster = network()
    _ = try key(1, in: cluster, within: 60)
    cluster.run(for: 3 * Self.second)
    let before = coins.take().map { $0.share(for: 9) }
    cluster.crash(2)
    cluster.isCut = { _, _ in true }
    cluster.start(2)
    cluster.run(for: Self.second)
    let after = coins.take()
    #expect(after.count == 1 && after.allSatisfy { $0.hasShare && before.contains($0.share(for: 9)) })
  }

  @Test func aValidatorWithoutItsShareHasACoinAndCausesARenewal() throws {
    let cluster = network()
    let first = try key(1, in: cluster, within: 60)
    cluster.run(for: 3 * Self.second)
    cluster.crash(1)
    cluster.nodes[1].secrets = nil
    cluster.start(1)
    let second = try key(2, in: cluster, within: 20)
    let given = coins.take()
    #expect(given.filter { $0.key == first.publicKey }.map(\.hasShare) == [true, true, true, true, false])
    #expect(toss(given.filter { $0.key == second.publicKey }, among: 4) == [0, 1, 2, 3])
    #expect(holders(of: first, in: cluster).isEmpty)
    expectAgreement(cluster)
  }

  @Test func successorsTakeOfficeWithTheirCoin() throws {
    let cluster = network([ParameterValue(.sealing, 1)])
    let joiner = cluster.addObserver()
    let first = try key(1, in: cluster, within: 60)
    #expect(toss(coins.take(), among: 4) == [0, 1, 2, 3])
    #expect(SuccessionTests.propose(.replaceKey(cluster.key(1), by: cluster.key(joiner)), 1, in: cluster))
    var hadGap = false
    let isHandedOver = cluster.run(for: 300 * Self.second) {
      hadGap = hadGap || key(of: 0, in: cluster) == nil
      return SuccessionTests.everybodyIs(at: 1, cluster)
    }
    #expect(isHandedOver && !hadGap && available(in: cluster) == running(cluster))
    let second = try key(2, in: cluster, within: 1)
    // The old committee's consensus got no coin of the new key: there is one for each node.
    let given = coins.take()
    #expect(
      given.count == 5 && given.allSatisfy { $0.key == second.publicKey } && toss(given, among: 4) == [0, 1, 2, 3])
    #expect(holders(of: second, in: cluster) == [0, 2, 3, joiner] && holders(of: first, in: cluster).isEmpty)
    expectAgreement(cluster)
  }

  @Test func aNodeThatFetchesTheStateGetsTheCoin() throws {
    let cluster = network()
    let key = try key(1, in: cluster, within: 60)
    for node in cluster.nodes { node.keptBlocks = 10 }
    let height = cluster.heights[0]
    #expect(cluster.run(for: 60 * Self.second) { cluster.heights[0] > height + 30 })
    cluster.catchUpBy = .stateIfNeeded
    let observer = cluster.addObserver()
    #expect(cluster.run(for: 60 * Self.second) { available(in: cluster).contains(observer) })
    let given = coins.take()
    #expect(cluster.nodes[observer].adoptions == 1 && given.last?.key == key.publicKey && given.last?.hasShare == false)
    #expect(toss(given, among: 4) == [0, 1, 2, 3])
  }
}
