import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing

/// STORE-3: the ledger follows the journal at a distance.
@Suite struct GroupedCommitTests {
  let cluster: Cluster

  init() { self.init(epochBlocks: 0) }

  init(epochBlocks: UInt64) {
    var settings: ReplicaSettings = ReplicaSettings()
    settings.commitInterval = 5 * Duration64.second
    cluster = Cluster(settings: settings, epochBlocks: epochBlocks)
  }

  func restartAll() {
    for node in 0..<4 { cluster.crash(node) }
    for node in 0..<4 { cluster.start(node) }
  }

  /// Sends transfers to node 0 one after the other, and returns their receipts. `after` is called with each.
  @discardableResult func trade(count: Int, after: (Receipt) -> Void = { _ in }) throws -> [Receipt] {
    try (0..<count).map { _ in
      let bytes: [UInt8] = cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 1)])
      let ticket: UInt64 = cluster.submit(bytes, to: 0)
      cluster.run(for: 5 * Duration64.second) { cluster.nodes[0].receipts[ticket] != nil }
      let receipt: Receipt = try #require(cluster.nodes[0].receipts[ticket])
      after(receipt)
      return receipt
    }
  }

  func stored(_ node: Int) -> Height { (try? cluster.nodes[node].store.head())?.height ?? 0 }

  /// Trades until no ledger has the last `count` receipts.
  func tradeAheadOfTheLedgers(by count: Int) throws -> [Receipt] {
    var receipts: [Receipt] = try trade(count: count)
    while (0..<4).contains(where: { stored($0) >= receipts[receipts.count - count].height }) {
      try #require(receipts.count < 200)
      receipts += try trade(count: 1)
    }
    return receipts
  }

  @Test func store3_blocksShareCommitsUnderLoadAndAllAreStoredInTheEnd() throws {
    var heads: Set<Height> = []
    let receipts: [Receipt] = try trade(count: 60) { _ in heads.insert(stored(0)) }
    #expect(heads.count < 15)
    cluster.run(for: cluster.settings.commitInterval + 50 * Duration64.millisecond)
    #expect(try receipts.allSatisfy { try cluster.nodes[3].store.place(of: $0.transaction)?.height == $0.height })
  }

  @Test func store3_validatorsTakeTurnsToCommit() throws {
    try trade(count: 30)
    let interval: Instant = cluster.settings.commitInterval
    cluster.run(for: interval)
    var heads: [Height] = (0..<4).map(stored)
    var quarters: [[Instant]] = Array(repeating: [], count: 4)
    cluster.run(for: 2 * interval) {
      for node in 0..<4 where stored(node) != heads[node] {
        heads[node] = stored(node)
        quarters[node].append(cluster.moment.wall % interval / (interval / 4))
      }
      return false
    }
    for node in 0..<4 {
      let index: ValidatorIndex = try #require(cluster.nodes[node].replica?.index)
      #expect(Set(quarters[node]) == [Instant(index)])
    }
  }

  @Test func store3_aReaderHurriesTheCommit() throws {
    let receipts: [Receipt] = try tradeAheadOfTheLedgers(by: 4)
    _ = cluster.nodes[0].replica?.hurryCommit()
    cluster.push(0, .tick, after: 0)
    cluster.run(for: Duration64.millisecond)
    #expect(stored(0) >= receipts[receipts.count - 3].height)
  }

  /// More blocks than consensus retains. A validator that was cut off has journaled none of them.
  @Test(arguments: [false, true]) func store3_receiptsSurviveALossOfPowerOnAllNodes(isOneCutOff: Bool) throws {
    if isOneCutOff { cluster.isCut = { $0 == 3 || $1 == 3 } }
    let receipts: [Receipt] = try tradeAheadOfTheLedgers(by: 40)
    restartAll()
    cluster.isCut = { _, _ in false }
    let last: Height = try #require(receipts.last).height
    #expect(cluster.run(for: 20 * Duration64.second) { (0..<4).allSatisfy { stored($0) >= last } })
    for node in cluster.nodes {
      #expect(try receipts.allSatisfy { try node.store.block(at: $0.height)?.stateRoot == $0.stateRoot })
    }
  }

  @Test func store5_groupCertificatesSurviveALossOfPowerOnAllNodes() throws {
    let signing: Self = Self(epochBlocks: 128)
    let cluster: Cluster = signing.cluster
    try #require(cluster.run(for: 30 * Duration64.second) { cluster.nodes.allSatisfy { $0.certified > 0 } })
    let receipts: [Receipt] = try signing.tradeAheadOfTheLedgers(by: 12)
    let heights: [Height] = receipts.suffix(12).map(\.height).filter { $0 <= cluster.nodes[0].certified }
    try #require(heights.count >= 8)
    signing.restartAll()
    #expect(cluster.run(for: 20 * Duration64.second) { signing.stored(0) >= receipts[receipts.count - 1].height })
    #expect(try heights.allSatisfy { try cluster.nodes[0].store.certificate(at: $0) != nil })
  }
}
