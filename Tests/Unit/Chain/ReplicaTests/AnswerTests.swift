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
  private func executions(of bytes: [UInt8], in cluster: Cluster) -> Int {
    let hash = TransactionCheck.hash(of: bytes)
    return cluster.nodes[1].finalized.flatMap(\.executed.result.outcomes).count {
      $0.hash == hash && $0.status == .executed
    }
  }

  @Test func answer1_aRepetitionAfterARestartWaitsForTheFirst() {
    let cluster = Cluster(seed: 1)
    cluster.isCut = { _, _ in true }
    let bytes = transfer(cluster)
    cluster.submit(bytes, to: 0)
    cluster.run(for: Self.second / 10)
    cluster.crash(0)
    cluster.start(0)
    let ticket = cluster.submit(bytes, to: 0)
    cluster.run(for: Self.second / 10)
    cluster.isCut = { _, _ in false }
    cluster.run(for: 20 * Self.second) {
      executions(of: bytes, in: cluster) > 0 && cluster.nodes[0].receipts[ticket] != nil
    }
    #expect(executions(of: bytes, in: cluster) == 1)
    #expect(cluster.nodes[0].refusals.isEmpty && cluster.nodes[0].receipts[ticket]?.outcome.status == .executed)
  }

  @Test func obs5_anObserverForwardsOnceAndBeforeItSettles() throws {
    let (cluster, observer) = withObserver(seed: 2)
    var replica = try #require(cluster.nodes[observer].replica)
    let bytes = transfer(cluster)
    let input = TransactionCheck.run(bytes, chain: cluster.genesis.chain, scheme: .standIn)
    var effects: [Effect] = []
    var forwarded: Int { effects.count { if case .send(_, .transaction(bytes)) = $0 { true } else { false } } }
    replica.accept(.submit(bytes: bytes, input, ticket: 1), at: cluster.moment, into: &effects)
    replica.endInputs(at: cluster.moment, into: &effects)
    #expect(forwarded == 1)
    replica.settle(at: cluster.moment, into: &effects)
    #expect(forwarded == 1)
  }

  @Test func answer1_aRepetitionOfWhatAnObserverHandedInWaitsForIt() {
    let (cluster, observer) = withObserver(seed: 2)
    cluster.isCut = { from, _ in from != observer }
    let bytes = transfer(cluster)
    cluster.submit(bytes, to: observer)
    cluster.run(for: Self.second / 10)
    let tickets = (0..<4).map { cluster.submit(bytes, to: $0) }
    cluster.run(for: Self.second / 10)
    cluster.isCut = { _, _ in false }
    #expect(
      cluster.run(for: 20 * Self.second) { (0..<4).allSatisfy { cluster.nodes[$0].receipts[tickets[$0]] != nil } })
    #expect(executions(of: bytes, in: cluster) == 1 && cluster.nodes.allSatisfy(\.refusals.isEmpty))
  }

  @Test func obs5_anOrderInFlightToAValidatorThatStopsGoesToAnotherAtOnce() throws {
    let (cluster, observer) = withObserver(seed: 2)
    var recipients: [Int] = []
    cluster.forge = { message, _, to in
      guard case .transaction = message else { return message }
      recipients.append(to)
      return recipients.count == 1 ? nil : message
    }
    let ticket = cluster.submit(transfer(cluster), to: observer)
    cluster.run(for: Self.second / 100)
    let stopped = try #require(recipients.first)
    // The end of another validator's session is no reason to repeat it.
    cluster.push(observer, .disconnected(ValidatorIndex((stopped + 1) % 4)), after: 0)
    cluster.run(for: Self.second / 100)
    #expect(recipients == [stopped])
    cluster.push(observer, .disconnected(ValidatorIndex(stopped)), after: 0)
    cluster.run(for: Self.second / 2) { cluster.nodes[observer].receipts[ticket] != nil }
    #expect(cluster.nodes[observer].receipts[ticket]?.outcome.status == .executed)
    #expect(recipients.count == 2 && recipients.last != stopped)
  }

  @Test func obs5_anOrderThatLostTheLastSessionGoesOutWithTheNext() {
    let (cluster, observer) = withObserver(seed: 2)
    cluster.isCut = { from, _ in from == observer }
    let ticket = cluster.submit(transfer(cluster), to: observer)
    for validator in 0..<4 { cluster.push(observer, .disconnected(ValidatorIndex(validator)), after: 0) }
    cluster.run(for: Self.second / 20)
    cluster.isCut = { _, _ in false }
    cluster.push(observer, .connected(2), after: 0)
    cluster.run(for: Self.second / 2) { cluster.nodes[observer].receipts[ticket] != nil }
    #expect(cluster.nodes[observer].receipts[ticket]?.outcome.status == .executed)
  }

  @Test(arguments: [true, false]) func answer1_aRepetitionOfWhatHasExecutedGetsAReceipt(isInLedger: Bool) {
    let cluster = Cluster(seed: 3)
    cluster.nodes[0].isDiskStuck = !isInLedger
    let bytes = transfer(cluster)
    let first = cluster.submit(bytes, to: 0)
    #expect(cluster.run(for: 5 * Self.second) { cluster.nodes[0].receipts[first] != nil })
    cluster.run(for: Self.second)
    let again = cluster.submit(bytes, to: 0)
    #expect(cluster.run(for: 5 * Self.second) { cluster.nodes[0].receipts[again] != nil })
    // The host turns "nonce used" into the receipt that the ledger holds.
    #expect(cluster.nodes[0].receipts[again]?.outcome.rejection == (isInLedger ? .nonceUsed : nil))
    #expect(cluster.nodes[0].refusals.isEmpty && executions(of: bytes, in: cluster) == 1)
  }

  @Test func answer1_aWaiterTooManyIsToldThatTheOutcomeIsUnknown() {
    let cluster = Cluster(seed: 4)
    let bytes = transfer(cluster)
    let tickets = (0..<65).map { _ in cluster.submit(bytes, to: 0) }
    #expect(cluster.run(for: 5 * Self.second) { cluster.nodes[0].receipts.count == 64 })
    #expect(cluster.nodes[0].refusals.isEmpty && cluster.nodes[0].undecided == [tickets[64]])
  }

  /// The validators execute it, and the observer hears nothing of them.
  @Test func answer2_anObserverThatGivesUpSaysSoAndRefusesNoRepetition() {
    let (cluster, observer) = withObserver(seed: 5)
    cluster.isCut = { _, to in to == observer }
    let bytes = transfer(cluster)
    let ticket = cluster.submit(bytes, to: observer)
    #expect(cluster.run(for: 25 * Self.second) { cluster.nodes[observer].undecided == [ticket] })
    #expect(executions(of: bytes, in: cluster) == 1)
    for validator in 0..<4 { cluster.push(observer, .disconnected(ValidatorIndex(validator)), after: 0) }
    let again = cluster.submit(bytes, to: observer)
    let fresh = cluster.submit(transfer(cluster), to: observer)
    cluster.run(for: Self.second / 10)
    #expect(cluster.nodes[observer].undecided == [ticket, again])
    #expect(Array(cluster.nodes[observer].refusals.keys) == [fresh])
  }

  @Test(arguments: [true, false]) func answer1_anObserverDoesNotRefuseWhatItForwardedOnceItHasExecuted(isInLedger: Bool)
  {
    let (cluster, observer) = withObserver(seed: 9)
    cluster.nodes[observer].isDiskStuck = !isInLedger
    let bytes = transfer(cluster)
    let first = cluster.submit(bytes, to: observer)
    #expect(cluster.run(for: 5 * Self.second) { cluster.nodes[observer].receipts[first] != nil })
    cluster.run(for: 2 * Self.second)
    // The API asks this before it says "expired" or "noQuorum".
    #expect(cluster.nodes[observer].replica?.mayExecute(TransactionCheck.hash(of: bytes)) == true)
    for validator in 0..<4 { cluster.push(observer, .disconnected(ValidatorIndex(validator)), after: 0) }
    let again = cluster.submit(bytes, to: observer)
    cluster.run(for: Self.second / 10)
    let node = cluster.nodes[observer]
    #expect(node.refusals.isEmpty && (isInLedger ? node.undecided == [again] : node.receipts[again] != nil))
  }

  @Test func answer2_aTransactionOfNoAccountIsAnsweredSoon() {
    let (cluster, observer) = withObserver(seed: 6)
    let ticket = cluster.submit(transfer(cluster, by: 77), to: observer)
    #expect(cluster.run(for: 3 * Self.second) { cluster.nodes[observer].undecided == [ticket] })
  }

  @Test func answer2_anObserverAnswersWhatIsFinalAndNotYetInItsLedger() {
    let (cluster, observer) = withObserver(seed: 8)
    cluster.nodes[observer].isDiskStuck = true
    let bytes = transfer(cluster)
    let first = cluster.submit(bytes, to: 0)
    cluster.run(for: 2 * Self.second)
    cluster.forge = { message, _, _ in if case .transaction = message { nil } else { message } }
    let ticket = cluster.submit(bytes, to: observer)
    #expect(cluster.run(for: Self.second / 10) { cluster.nodes[observer].receipts[ticket] != nil })
    #expect(cluster.nodes[observer].receipts[ticket]?.height == cluster.nodes[0].receipts[first]?.height)
  }
}
