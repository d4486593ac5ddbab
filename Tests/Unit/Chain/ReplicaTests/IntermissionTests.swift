// What a replica does and leaves undone between two blocks, while its host reads the sockets.

import Clearing
import Consensus
import Execution
import Primitives
import Replica
import ReplicaCluster
import Testing

@Suite struct IntermissionTests {
  private func transfer(in cluster: Cluster) -> [UInt8] {
    cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 5)])
  }

  private func setIntermission(_ isRunning: Bool, at nodes: some Sequence<Int>, of cluster: Cluster) {
    for node in nodes {
      cluster.nodes[node].replica?.isInIntermission = isRunning
      cluster.push(node, .tick, after: 0)
    }
  }

  @Test func `PACE-10: what arrives during an intermission is in the very next block`() throws {
    let cluster = Cluster(validators: 1)
    cluster.run(for: 3 * Duration64.second)
    setIntermission(true, at: [0], of: cluster)
    cluster.run(for: 5 * Duration64.millisecond)
    let height = cluster.heights[0]
    var tickets: [UInt64] = []
    for _ in 0..<3 {
      tickets.append(cluster.submit(transfer(in: cluster), to: 0))
      cluster.run(for: 5 * Duration64.millisecond)
    }
    #expect(cluster.heights[0] == height)

    setIntermission(false, at: [0], of: cluster)
    cluster.run(for: 10 * Duration64.millisecond)
    #expect(tickets.map { cluster.nodes[0].receipts[$0]?.height } == tickets.map { _ in height + 1 })
  }

  private func vote(_ kind: VoteKind, in view: View, by voter: ValidatorIndex) -> ConsensusMessage {
    .vote(Vote(kind: kind, epoch: 0, view: view, block: .zero, voter: voter))
  }

  @Test func `PACE-10: a mass default waits for a slower validator, but not for one that is down`() {
    var intermission = Intermission()
    intermission.hear(vote(.attest, in: 99, by: 1), from: 1)
    intermission.hear(vote(.attest, in: 50, by: 2), from: 2)
    intermission.noteExecuted(view: 100, leavingWork: false)
    #expect(!intermission.awaitsSlowerValidator)

    // The last block of a default leaves no work, and is long too.
    for (view, leavesWork) in [(View(101), true), (102, false)] {
      intermission.noteExecuted(view: view, leavingWork: leavesWork)
      intermission.hear(vote(.first, in: view, by: 1), from: 1)
      #expect(intermission.awaitsSlowerValidator)
      intermission.hear(vote(.finalize, in: view, by: 1), from: 1)
      #expect(!intermission.awaitsSlowerValidator)
    }
  }

  @Test func `PACE-10: a validator in an intermission passes transactions on, and executes them afterwards`() throws {
    let cluster = Cluster(validators: 4)
    cluster.run(for: 12 * Duration64.second)
    setIntermission(true, at: [0], of: cluster)
    let (height, others) = (cluster.heights[0], cluster.nodes[1].finalized.count)
    let ticket = cluster.submit(transfer(in: cluster), to: 0)
    let isOrdered = cluster.run(for: 2 * Duration64.second) {
      cluster.nodes[1].finalized[others...].contains { !$0.executed.result.outcomes.isEmpty }
    }
    #expect(isOrdered && cluster.heights[0] == height)

    setIntermission(false, at: [0], of: cluster)
    #expect(cluster.run(for: 100 * Duration64.millisecond) { cluster.nodes[0].receipts[ticket] != nil })
  }
}
