// ANSWER-1: what a node refuses does not execute. ANSWER-2: every transaction gets an answer.

import Clearing
import Consensus
import Execution
import Gossip
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing
import Wire

@testable import ReplicaFixtures

@Suite struct AnswerTests: AnswerFixture {
  @Test func answer2_aTransactionThatExpiresOnTheWayIsAnsweredSoon() {
    let (cluster, observer) = withObserver(seed: 7)
    let bytes = transfer(cluster)
    cluster.run(for: 59 * Self.second)
    // As the hosts of validators drop it.
    cluster.forge = { message, _, _ in if case .transaction = message { nil } else { message } }
    let ticket = cluster.submit(bytes, to: observer)
    #expect(cluster.run(for: 4 * Self.second) { cluster.nodes[observer].undecided == [ticket] })
  }
}
