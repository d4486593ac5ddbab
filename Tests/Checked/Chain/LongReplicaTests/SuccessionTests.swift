// One committee after the other on whole replicas: rules RECONF-1 to RECONF-5, with the membership rules V1 to V7 that
// lead there.

import Clearing
import Consensus
import Execution
import Foundation
import Gossip
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import TestSupport
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

/// How many times the usual number of seeds a campaign takes.
private let campaign = max(1, ProcessInfo.processInfo.environment["NOVATION_CAMPAIGN"].flatMap { UInt64($0) } ?? 1)

@Suite struct SuccessionTests {
  static let second = Duration64.second

  /// Four validators, a key of the group, and `joiners` that follow.
  static func network(joiners: Int = 1, seed: UInt64 = 1, version: ProtocolVersion = newestProtocolVersion) -> Cluster {
    let cluster = Cluster(seed: seed, epochBlocks: 80, version: version)
    for _ in 0..<joiners { cluster.addObserver() }
    return cluster
  }

  static func validator(_ cluster: Cluster, _ node: Int) -> Validator {
    Validator(name: "new \(node)", key: cluster.key(node), host: "host \(node)", port: 7000)
  }

  /// Whatever validators are up say yes.
  @discardableResult static func propose(_ change: ValidatorChange, _ id: ChangeID, in cluster: Cluster) -> Bool {
    let voters = cluster.nodes.indices.filter { cluster.nodes[$0].replica?.index != nil }
    guard let first = voters.first else { return false }
    let ticket = cluster.submit(cluster.transaction(of: first, [.proposeChange(change)]), to: first)
    guard cluster.run(for: 20 * second, until: { cluster.nodes[first].receipts[ticket] != nil }),
      cluster.nodes[first].receipts[ticket]?.outcome.status == .executed
    else { return false }
    for voter in voters.dropFirst() { cluster.submit(cluster.transaction(of: voter, [.approveChange(id)]), to: voter) }
    return cluster.run(for: 20 * second) { cluster.approved(id) }
  }

  /// Approves the changes, and runs until the successors have their shares. Under version 4 they take over with the next epoch.
  /// From version 5 there can be only one change, and it is a few blocks away.
  static func prepare(_ changes: [ValidatorChange], from first: ChangeID = 1, in cluster: Cluster) throws {
    let newcomer = cluster.nodes.indices.first { cluster.key($0) == changes[0].newKey }
    let isPrompt = ProtocolRules(version: cluster.genesis.version).changesValidatorsPromptly
    let proof = isPrompt ? WithheldProof(of: try #require(newcomer), in: cluster) : nil
    for (id, change) in zip(first..., changes) { #expect(propose(change, id, in: cluster)) }
    if let proof {
      try proof.awaitOthers()
      return proof.release()
    }
    let isReady = cluster.run(for: 600 * second) {
      cluster.nodes.allSatisfy { node in
        node.replica.map { $0.keySchedule.successors != nil && $0.keySchedule.pending != nil } ?? true
      }
    }
    #expect(isReady)
  }

  static func everybodyIs(at epoch: Epoch, _ cluster: Cluster) -> Bool {
    cluster.nodes.allSatisfy { $0.replica.map { $0.committee.epoch == epoch } ?? true }
  }

  @Test(arguments: [1, 2, 3] as [UInt64]) func aFifthValidatorJoinsAndVotes(seed: UInt64) throws {
    let cluster = Self.network(seed: seed)
    let key = try #require(cluster.groupKey())
    #expect(Self.propose(.add(Self.validator(cluster, 4)), 1, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { Self.everybodyIs(at: 1, cluster) })
    let committee = try #require(cluster.nodes[4].committee)
    #expect(committee.n == 5 && cluster.nodes[4].replica?.index == 4)
    // It has its share, its votes count, and the group's key is the old one.
    let height = try #require(cluster.heights.max())
    let isProven = cluster.run(for: 60 * Self.second) {
      cluster.nodes.allSatisfy { $0.certified > height + 2 && $0.replica?.holdsShare == true }
    }
    #expect(isProven)
    for node in cluster.nodes { #expect(node.replica?.groupKey == key) }
    // Without one of the old ones the new one is needed: Q of 5 is 4.
    cluster.crash(0)
    let before = try #require(cluster.heights.max())
    #expect(cluster.run(for: 60 * Self.second) { cluster.heights[1...].allSatisfy { $0 > before + 3 } })
    expectAgreement(cluster)
  }

  /// Somebody new comes, and somebody old signs with another key, so that a third leaves at last. Version 4 makes one committee of
  /// the first two changes, and version 5 one of each.
  @Test(arguments: [(4, 1), (newestProtocolVersion, 2)] as [(ProtocolVersion, Epoch)])
  func aKeyIsReplacedAndAValidatorLeaves(version: ProtocolVersion, committees: Epoch) throws {
    let cluster = Self.network(joiners: 2, version: version)
    let key = try #require(cluster.groupKey())
    #expect(Self.propose(.add(Self.validator(cluster, 4)), 1, in: cluster))
    #expect(Self.propose(.replaceKey(cluster.key(1), by: cluster.key(5)), 2, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { Self.everybodyIs(at: committees, cluster) })
    #expect(cluster.nodes.map { $0.replica?.index } == [0, nil, 2, 3, 4, 1])
    #expect(Self.propose(.remove(cluster.key(0)), 3, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { Self.everybodyIs(at: committees + 1, cluster) })
    #expect(cluster.nodes.map { $0.replica?.index } == [nil, nil, 1, 2, 3, 0])
    let height = try #require(cluster.heights.max())
    // Those who left follow as observers.
    #expect(cluster.run(for: 120 * Self.second) { cluster.heights.allSatisfy { $0 > height + 3 } })
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes[4].certified > height })
    // REKEY-4: from version 7 on, each of the two departures has retired a group key.
    let retired = ProtocolRules(version: version).retiresGroupKeys ? 2 : 0
    let present = try cluster.groupKey(following: key)
    #expect(present.retired == retired)
    for node in cluster.nodes { #expect(node.replica?.groupKey == present.key) }
    expectAgreement(cluster)
  }

  /// RECONF-4: what is in the lanes when a committee ends is ordered by the next one, and once.
  @Test(arguments: [1, 2, 3] as [UInt64]) func nothingHandedInIsLost(seed: UInt64) throws {
    let cluster = Self.network(seed: seed)
    _ = try #require(cluster.groupKey())
    #expect(Self.propose(.add(Self.validator(cluster, 4)), 1, in: cluster))
    var tickets: [(node: Int, ticket: UInt64)] = []
    let to = AccountID(Cluster.key(101))
    for step in 0..<20_000 {
      if Self.everybodyIs(at: 1, cluster) { break }
      let node = step % 5
      let bytes = cluster.transaction(100, [.transfer(to: to, amount: 1)])
      tickets.append((node, cluster.submit(bytes, to: node)))
      // From version 5 the committee ends within a few blocks of the approval.
      cluster.run(for: Duration64.millisecond)
    }
    #expect(Self.everybodyIs(at: 1, cluster) && tickets.count > 30)
    let isAnswered = cluster.run(for: 60 * Self.second) {
      tickets.allSatisfy {
        cluster.nodes[$0.node].receipts[$0.ticket] != nil || cluster.nodes[$0.node].refusals[$0.ticket] != nil
      }
    }
    #expect(isAnswered)
    var executed = 0
    for (node, ticket) in tickets {
      if let receipt = cluster.nodes[node].receipts[ticket] {
        #expect(receipt.outcome.status == .executed, "\(String(describing: receipt.outcome.rejection))")
        executed += 1
      }
    }
    #expect(executed > tickets.count * 9 / 10)
    expectAgreement(cluster)
  }

  /// Nobody becomes a validator who does not take part; the change goes after three attempts, and all is as before.
  @Test func whoIsNotThereIsGivenUp() throws {
    let cluster = Self.network(joiners: 0)
    let key = try #require(cluster.groupKey())
    let stranger = Validator(name: "nobody", key: Cluster.key(77), host: "nowhere", port: 1)
    #expect(Self.propose(.add(stranger), 1, in: cluster))
    var isScheduled = false
    let isGone = cluster.run(for: 900 * Self.second) {
      isScheduled = isScheduled || cluster.nodes[0].replica?.clearing.changes.first?.record.scheduledAt != nil
      return cluster.nodes.allSatisfy { $0.replica?.clearing.changes.isEmpty == true }
    }
    #expect(isScheduled && isGone && Self.everybodyIs(at: 0, cluster))
    let epoch = try #require(cluster.nodes[0].replica?.keyEpoch)
    #expect(cluster.run(for: 300 * Self.second) { cluster.nodes.allSatisfy { ($0.replica?.keyEpoch ?? 0) > epoch } })
    for node in cluster.nodes { #expect(node.replica?.groupKey == key && node.replica?.holdsShare == true) }
    expectAgreement(cluster)
  }

  /// A validator that is down while the committee changes finds its way, whether it stays one or not.
  @Test(arguments: [0, 2]) func whoWasAwayComesBack(away: Int) throws {
    let cluster = Self.network(joiners: 2)
    _ = try #require(cluster.groupKey())
    #expect(Self.propose(.add(Self.validator(cluster, 4)), 1, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { Self.everybodyIs(at: 1, cluster) })
    try Self.prepare([.replaceKey(cluster.key(2), by: cluster.key(5))], from: 2, in: cluster)
    cluster.crash(away)
    #expect(cluster.run(for: 300 * Self.second) { Self.everybodyIs(at: 2, cluster) })
    let height = try #require(cluster.heights.max())
    cluster.start(away)
    #expect(cluster.nodes[away].committee?.epoch == 1)
    #expect(cluster.run(for: 120 * Self.second) { cluster.heights.allSatisfy { $0 > height + 3 } })
    #expect(cluster.nodes[away].replica?.index == (away == 0 ? 0 : nil))
    #expect(cluster.nodes[away].replica?.consensus.isAmnesiac == false)
    expectAgreement(cluster)
  }

  /// Every node is stopped at some moment around the change, and starts from what it kept.
  @Test(arguments: TestVolume.choose(quick: [0, 3], full: Array(0..<6 as Range<UInt64>)))
  func theChangeSurvivesARestartOfAll(moment: UInt64) throws {
    let cluster = Self.network(seed: 7 + moment)
    _ = try #require(cluster.groupKey())
    #expect(Self.propose(.add(Self.validator(cluster, 4)), 1, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { cluster.nodes.contains { $0.committee?.epoch == 1 } })
    cluster.run(for: Instant(moment * moment) * 2 * Duration64.millisecond)
    for node in cluster.nodes.indices { cluster.crash(node) }
    for node in cluster.nodes.indices { cluster.start(node) }
    let height = try #require(cluster.heights.max())
    #expect(cluster.run(for: 120 * Self.second) { cluster.heights.allSatisfy { $0 > height + 3 } })
    #expect(Self.everybodyIs(at: 1, cluster))
    for node in cluster.nodes { #expect(node.replica?.consensus.isAmnesiac == false) }
    expectAgreement(cluster)
  }

  /// Changes at random, while messages are lost and nodes crash and come back, one at a time: one chain, one line of keys, and no
  /// standstill afterwards.
  @Test(arguments: 0..<TestVolume.choose(quick: 1, full: 4) * campaign) func committeesComeAndGoUnderFaults(
    seed: UInt64
  ) throws {
    var random = SeededRandom(seed: 900 + seed)
    let cluster = Self.network(joiners: 4, seed: 40 + seed)
    let key = try #require(cluster.groupKey())
    cluster.loss = 10
    var down: Int?
    for step in 0..<60 {
      if let node = down {
        cluster.start(node)
        down = nil
      } else if random.below(2) == 0 {
        let node = Int(random.below(UInt64(cluster.nodes.count)))
        cluster.crash(node)
        down = node
      }
      let live = cluster.nodes.indices.filter { cluster.nodes[$0].isUp }
      let voters = live.filter { cluster.nodes[$0].replica?.index != nil }
      let pool = live.filter { cluster.nodes[$0].replica?.index == nil }
      let change: ValidatorChange? =
        switch random.below(3) {
        case 0: pool.randomElement(using: &random).map { .add(Self.validator(cluster, $0)) }
        case 1: voters.randomElement(using: &random).map { .remove(cluster.key($0)) }
        default:
          pool.randomElement(using: &random).flatMap { new in
            voters.randomElement(using: &random).map { .replaceKey(cluster.key($0), by: cluster.key(new)) }
          }
        }
      if step % 3 == 0, let change, let proposer = voters.first {
        cluster.submit(cluster.transaction(of: proposer, [.proposeChange(change)]), to: proposer)
      }
      for voter in voters {
        for (id, record) in cluster.nodes[voter].replica?.clearing.changes ?? []
        where !record.approvals.contains(cluster.key(voter)) {
          cluster.submit(cluster.transaction(of: voter, [.approveChange(id)]), to: voter)
        }
      }
      cluster.run(for: Instant(random.below(12)) * Self.second)
    }
    cluster.loss = 0
    if let down { cluster.start(down) }
    let height = try #require(cluster.heights.max())
    let isWell = cluster.run(for: 300 * Self.second) { cluster.heights.allSatisfy { $0 > height + 3 } }
    #expect(isWell, "\(cluster.heights) after \(height)")
    let epochs = Set(cluster.nodes.map { $0.committee?.epoch })
    #expect(epochs.count == 1 && (epochs.first.flatMap { $0 } ?? 0) >= 2, "\(epochs)")
    let present = try cluster.groupKey(following: key).key
    for node in cluster.nodes {
      #expect(node.replica?.groupKey == present && node.replica?.consensus.isAmnesiac == false)
    }
    expectAgreement(cluster)
  }

  /// RECONF-5: a journal of the later committee with a ledger of the earlier one: the node speaks only where it
  /// remembers.
  @Test func anOlderLedgerMakesAnObserverUntilTheJournalFits() throws {
    let cluster = Self.network()
    _ = try #require(cluster.groupKey())
    #expect(Self.propose(.add(Self.validator(cluster, 4)), 1, in: cluster))
    let old = try #require(try cluster.nodes[1].store.head()).height
    let copy = cluster.nodes[1].store.copy()
    #expect(cluster.run(for: 300 * Self.second) { Self.everybodyIs(at: 1, cluster) })
    cluster.run(for: 5 * Self.second)
    let journal = cluster.nodes[1].journal
    cluster.crash(1)
    cluster.nodes[1].store = copy
    cluster.start(1)
    #expect(cluster.nodes[1].replica?.index == nil && cluster.nodes[1].replica?.finalHeight == old)
    #expect(cluster.run(for: 120 * Self.second) { cluster.nodes[1].replica?.index == 1 })
    #expect(cluster.nodes[1].replica?.consensus.isAmnesiac == false)
    #expect(cluster.nodes[1].journal.count >= journal.count, "what it remembered is still there")
    let height = try #require(cluster.heights.max())
    #expect(cluster.run(for: 60 * Self.second) { cluster.heights.allSatisfy { $0 > height + 3 } })
    expectAgreement(cluster)
  }

  /// It would remain an observer until this chain had reached the committee of that journal.
  @Test func `CHANGE-8: a newcomer with the journal of another chain gets no seat`() throws {
    let cluster = Self.network()
    _ = try #require(cluster.groupKey())
    cluster.crash(4)
    cluster.nodes[4].journal = [.epoch(7)]
    cluster.start(4)
    #expect(Self.propose(.add(Self.validator(cluster, 4)), 1, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { cluster.nodes[0].replica?.clearing.changes.isEmpty == true })
    let states = cluster.nodes[0].replica?.clearing.changeOutcomes.map(\.state)
    #expect(states == [.dropped(.cannotVote(cluster.key(4), .foreignJournal))] && Self.everybodyIs(at: 0, cluster))
  }

  /// RECONF-5: a node that may have forgotten votes, and stopped before the new committee's journal began, still may.
  @Test func amnesiaIsTakenAlong() throws {
    let cluster = Self.network()
    _ = try #require(cluster.groupKey())
    #expect(Self.propose(.add(Self.validator(cluster, 4)), 1, in: cluster))
    // It stops before it has voted in the new committee: a ledger with such a vote would show these journals to be too old.
    #expect(cluster.run(for: 300 * Self.second) { cluster.nodes[1].replica?.committee.epoch == 1 })
    cluster.crash(1)
    for (journal, isAmnesiac) in [
      ([.consensus(.amnesiac(true))], true), ([.consensus(.amnesiac(true)), .consensus(.amnesiac(false))], false),
      ([.consensus(.amnesiac(true)), .epoch(1)], false), ([.epoch(1), .consensus(.amnesiac(true))], true),
    ] as [([JournalRecord], Bool)] {
      cluster.nodes[1].journal = journal
      cluster.start(1)
      #expect(cluster.nodes[1].replica?.consensus.isAmnesiac == isAmnesiac, "\(journal.count)")
      cluster.crash(1)
    }
  }

  /// What one committee said means nothing to the next.
  @Test func messagesAreOfOneCommittee() throws {
    let message = PeerMessage.bound(3, .lane(.getTip))
    let bytes = message.wireBytes
    #expect(bytes.first == 12)
    guard case .bound(3, .lane) = try WireReader.decode(PeerMessage.self, from: bytes) else {
      Issue.record("decoded to something else")
      return
    }
    for bad in [
      PeerMessage.bound(0, .lane(.getTip)), .bound(1, .tip(5)), .bound(1, .bound(2, .lane(.getTip))),
    ] {
      #expect(throws: WireError.self) { try WireReader.decode(PeerMessage.self, from: bad.wireBytes) }
    }
  }
}

extension Cluster {
  func approved(_ id: ChangeID) -> Bool {
    nodes.contains { $0.replica?.clearing.changes.contains { $0.id == id && $0.record.approvedAt != nil } == true }
  }

  /// The key to which the certified successions in the first node's state lead from `first`, and how many they are.
  func groupKey(following first: PublicKey) throws -> (key: PublicKey, retired: Int) {
    let nobody = KeyCommittee(keys: [], threshold: 0)
    var pin = KeyPin(chain: genesis.chain, groupKey: first, committee: nobody, height: 0, time: 0)
    while let next = nodes[0].replica?.system.tables.certifiedSuccessions[
      GenerationKey(UInt32(pin.retiredKeys.count + 1))]
    {
      try pin.follow(next)
    }
    return (pin.groupKey, pin.retiredKeys.count)
  }

  /// Runs until the first key is there.
  func groupKey() -> PublicKey? {
    run(for: 120 * Duration64.second) { nodes.allSatisfy { $0.replica?.groupKey != nil } }
    return nodes[0].replica?.groupKey
  }
}
