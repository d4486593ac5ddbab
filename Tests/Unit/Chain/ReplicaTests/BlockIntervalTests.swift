// PACE-7: what `consensus.minimum_block_interval` saves, and what it costs a client.

import Consensus
import Gossip
import Primitives
import Replica
import ReplicaCluster
import Testing

@testable import ReplicaFixtures

@Suite struct BlockIntervalTests: AnswerFixture {
  private static let ms: Instant = Duration64.millisecond

  /// A network whose validators have these intervals in milliseconds. It has measured its links, and is quiet.
  private func network(intervals: [Int64], epochBlocks: UInt64 = 0) -> Cluster {
    let cluster = Cluster(seed: 1, epochBlocks: epochBlocks)
    for (node, interval) in intervals.enumerated() {
      cluster.settings.minimumBlockInterval = interval * Self.ms
      cluster.crash(node)
      cluster.start(node)
    }
    for node in 0..<12 { _ = latency(ofOrderAt: node % 4, cluster) }
    cluster.run(for: 300 * Self.ms)
    return cluster
  }

  private func latency(ofOrderAt node: Int, _ cluster: Cluster) -> Instant {
    let sent = cluster.now
    let ticket = cluster.submit(transfer(cluster), to: node)
    #expect(cluster.run(for: 5 * Self.second) { cluster.nodes[node].receipts[ticket] != nil })
    return cluster.now - sent
  }

  /// Sends an order every 10 ms for 400 ms, to each validator in turn. Returns the blocks that they took, and their latencies.
  private func load(_ cluster: Cluster) -> (blocks: Height, latencies: [Instant]) {
    let height = cluster.heights[0]
    var waiting: [UInt64: Instant] = [:]
    var latencies: [Instant] = []
    for time in 0..<700 {
      if time < 400, time.isMultiple(of: 10) {
        waiting[cluster.submit(transfer(cluster), to: time / 10 % 4)] = cluster.now
      }
      cluster.run(for: Self.ms)
      for (ticket, sent) in waiting where cluster.nodes.contains(where: { $0.receipts[ticket] != nil }) {
        latencies.append(cluster.now - sent)
        waiting[ticket] = nil
      }
    }
    #expect(waiting.isEmpty)
    return (cluster.heights[0] - height, latencies.sorted())
  }

  @Test func pace7_anIntervalOf25MillisecondsSavesMostBlocksAt100OrdersASecond() {
    let without = load(network(intervals: [0, 0, 0, 0]))
    let cluster = network(intervals: [25, 25, 25, 25])
    let (blocks, latencies) = load(cluster)
    // The first order does not wait, and the last comes 390 ms later.
    #expect(without.blocks >= 40 && blocks <= 2 + 390 / 25)
    #expect(latencies[20] - without.latencies[20] < 20 * Self.ms)
    #expect(cluster.nodes.allSatisfy { $0.replica?.consensus.measuredDelay == cluster.settings.consensus.delayMin })
  }

  @Test func tss11_aNetworkThatWaitsOutItsIntervalStillCountsAsBusy() {
    let cluster = network(intervals: [40, 40, 40, 40], epochBlocks: 200)
    cluster.run(for: 20 * Self.second) { cluster.nodes[0].certified > 0 }
    #expect(cluster.nodes[0].certified > 0)
    _ = load(cluster)
    let hasPlans = cluster.nodes[0].finalized.suffix(6).map(\.header.hasPlan)
    #expect(hasPlans.contains(true) && hasPlans.count { !$0 } >= 3, "\(hasPlans)")
  }

  @Test func pace7_aLoneOrderDoesNotWait() {
    let cluster = network(intervals: [100, 100, 100, 100])
    for node in 0..<4 {
      #expect(latency(ofOrderAt: node, cluster) < 6 * Self.ms, "three messages of at most 1.5 ms each")
      cluster.run(for: 150 * Self.ms)
    }
  }

  @Test func pace7_validatorsWithDifferentIntervalsGiveUpOnNoLeader() {
    let cluster = network(intervals: [0, 100, 25, 0])
    cluster.forge = { message, from, _ in
      if case .consensus(.vote(let vote)) = message { #expect(vote.block != nil, "node \(from) votes to nullify") }
      return message
    }
    #expect(load(cluster).latencies.allSatisfy { $0 < 220 * Self.ms }, "two intervals, and the time to order it")
  }
}
