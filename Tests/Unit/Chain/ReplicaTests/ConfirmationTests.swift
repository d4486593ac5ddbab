// What vouches for a ledger, and what an unconfirmed node does until then (JOIN-1 to JOIN-5).

import Clearing
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing

@Suite struct ConfirmationTests {
  private static let second: Instant = Duration64.second
  private static let stranger: PublicKey = Cluster.key(99)

  private let cluster: Cluster = Cluster()
  /// Of a block that lies some way back in every validator's ledger.
  private let point: TrustPoint

  init() throws {
    cluster.run(for: 3 * Self.second)
    point = try #require(cluster.invitation())
    cluster.run(for: 3 * Self.second)
  }

  /// The verdict on a copy of validator 0's ledger, or on an empty one, `days` from now.
  private func status(
    isEmpty: Bool = false, key: PublicKey = stranger, hasJournal: Bool = true, note: TrustNote? = nil, days: Int64 = 0,
    _ configure: (inout LedgerConfirmation.Sources) -> Void = { _ in }
  ) throws -> LedgerConfirmation.Status {
    let store = isEmpty ? InMemoryStore() : cluster.nodes[0].store.copy()
    let state = try LedgerState(of: store, genesis: cluster.genesis, scheme: .standIn)
    if let note { try store.commit(note.commit) }
    var sources = LedgerConfirmation.Sources()
    configure(&sources)
    let recovery = state.recovery(journal: hasJournal ? cluster.nodes[0].journal : [], amnesiac: !hasJournal)
    return try LedgerConfirmation(
      of: store, clearing: state.clearing, recovery: recovery, key: key, sources: sources,
      now: cluster.moment.wall + days * Duration64.day, scheme: .standIn
    ).status
  }

  private func altered(_ change: (inout TrustPoint) -> Void) -> TrustPoint {
    var other = point
    change(&other)
    return other
  }

  @Test(arguments: [false, true]) func `JOIN-2: a ledger or a genesis is trusted for a week`(isEmpty: Bool) throws {
    #expect(try status(isEmpty: isEmpty, days: 6) == .confirmed)
    #expect(try status(isEmpty: isEmpty, days: 8) == .uninvited)
    #expect(try status(isEmpty: isEmpty, days: -8) == .uninvited)
    #expect(try status(isEmpty: isEmpty) { $0.doubtsLedger = true } == .uninvited)
  }

  @Test func `JOIN-2: a seat needs no invitation while its journal is intact`() throws {
    #expect(try status(key: cluster.key(0), days: 1_000) == .confirmed)
    #expect(try status(key: cluster.key(0), hasJournal: false, days: 8) == .uninvited)
    #expect(try status(key: cluster.key(0), note: .unconfirmed) == .uninvited)
  }

  @Test func `JOIN-2: a new invitation outranks a genesis and what the node remembers, until it expires`() throws {
    let remembered = altered { $0.height += 1 }
    #expect(try status(isEmpty: true) { ($0.invitation, $0.remembered) = (point, remembered) } == .awaiting(point))
    #expect(try status(isEmpty: true) { $0.remembered = remembered } == .awaiting(remembered))
    let metBefore = try status(isEmpty: true) {
      ($0.invitation, $0.remembered, $0.rememberedOrigin) = (point, remembered, point.block)
    }
    #expect(metBefore == .awaiting(remembered))
    #expect(try status(isEmpty: true, days: 8) { $0.invitation = point } == .uninvited)
    let renewed = altered { $0.madeAt += 30 * Duration64.day }
    #expect(try status(days: 30) { $0.invitation = renewed } == .confirmed)
  }

  @Test func `JOIN-3: a ledger with another block or state at the invited height is refused`() throws {
    for other in [altered { $0.block = .zero }, altered { $0.stateRoot = .zero }] {
      #expect(try status(key: cluster.key(0)) { $0.invitation = other } == .contradicted(other))
    }
  }

  @Test func `JOIN-3: a refused ledger stays refused without the invitation`() throws {
    let store = cluster.nodes[0].store.copy()
    let state = try LedgerState(of: store, genesis: cluster.genesis, scheme: .standIn)
    let recovery = state.recovery(journal: cluster.nodes[0].journal, amnesiac: false)
    for invitation in [altered { $0.block = .zero }, nil] {
      let verdict = try LedgerConfirmation(
        of: store, clearing: state.clearing, recovery: recovery, key: cluster.key(0),
        sources: LedgerConfirmation.Sources(invitation: invitation), now: cluster.moment.wall, scheme: .standIn)
      try verdict.record(in: store)
      #expect(!verdict.isConfirmed)
    }
  }

  /// Whoever edits a backup can leave the invited block in it.
  @Test(arguments: 0...3) func `JOIN-1: a later state needs more than f of the invited validators`(replaced: Int) throws
  {
    let votes = try #require(
      try LedgerState(of: cluster.nodes[0].store, genesis: cluster.genesis, scheme: .standIn).head)
    let signers = try #require(votes.stateCertificate).entries.map { Int($0.voter) }
    let other = altered {
      for place in signers.prefix(replaced) { $0.validators[place].key = Cluster.key(UInt8(90 + place)) }
    }
    let expected: LedgerConfirmation.Status = signers.count - replaced > 1 ? .confirmed : .awaiting(other)
    #expect(try status(note: .unconfirmed) { $0.invitation = other } == expected)
  }

  @Test func `JOIN-1: a later state of an earlier committee is not vouched for`() throws {
    let other = altered { $0.epoch += 1 }
    #expect(try status(note: .unconfirmed) { $0.invitation = other } == .awaiting(other))
  }

  @Test func `JOIN-4: a node refuses clients until it has replayed the invited block`() throws {
    cluster.isCut = { $0 >= 4 || $1 >= 4 }
    let observer = cluster.addObserver(invitation: point)
    let node = cluster.nodes[observer]
    let tickets = [cluster.read(at: observer), cluster.submit(cluster.transaction(100, [.cancel(.all)]), to: observer)]
    cluster.run(for: Self.second)
    #expect(tickets.allSatisfy { node.refusals[$0] != nil } && node.replica?.trustPoint(madeAt: nil) == nil)
    cluster.isCut = { _, _ in false }
    #expect(cluster.run(for: 20 * Self.second) { node.replica?.confirmation.isConfirmed == true })
    #expect(try TrustNote(in: node.store) == .confirmed(by: point.block))
    let read = cluster.read(at: observer)
    #expect(cluster.run(for: 20 * Self.second) { node.ready.contains(read) })
  }

  @Test func `JOIN-3: a conflicting block stops the replay before it is stored`() throws {
    let node = cluster.nodes[cluster.addObserver(invitation: altered { $0.block = .zero })]
    #expect(cluster.run(for: 20 * Self.second) { node.halted != nil })
    #expect(node.halted?.contains("conflicts with its invitation") == true)
    #expect(try #require(try node.store.head()).height < point.height)
  }
}
