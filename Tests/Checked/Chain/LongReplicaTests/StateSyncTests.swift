// Nodes that begin with a certified state, among honest and lying validators; rules CKPT-1 to CKPT-6.

import Audits
import Clearing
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
import Wire

@testable import ReplicaFixtures

@Suite struct StateSyncTests {
  private static let second = Duration64.second
  /// Enough for several chunks.
  private static let accounts = 60

  /// A network whose validators have forgotten their first blocks, but for `archive`.
  private func pruned(
    seed: UInt64, accounts: Int = Self.accounts, epochBlocks: UInt64 = 0, archive: Int? = nil
  ) -> Cluster {
    let cluster = Cluster(seed: seed, epochBlocks: epochBlocks, accounts: accounts)
    for (place, node) in cluster.nodes.enumerated() where place != archive { node.keptBlocks = 20 }
    trade(cluster, for: 60)
    return cluster
  }

  /// Makes final blocks until the highest is `count` above what it was.
  private func trade(_ cluster: Cluster, for count: Height, at node: Int = 0) {
    let goal = (cluster.heights.max() ?? 0) + count
    while (cluster.heights.max() ?? 0) < goal {
      let transfer = cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 5)])
      let ticket = cluster.submit(transfer, to: node)
      guard cluster.run(for: 5 * Self.second, until: { cluster.nodes[node].receipts[ticket] != nil }) else { return }
    }
  }

  /// The ledger follows finality at a distance (STORE-3).
  private func storeOneMoreBlock(_ cluster: Cluster) {
    trade(cluster, for: 1)
    let height: Height = cluster.heights[0]
    #expect(cluster.run(for: 5 * Self.second) { (try? cluster.nodes[0].store.head())?.height ?? 0 >= height })
  }

  private func isInSync(_ cluster: Cluster, _ node: Int) -> Bool {
    cluster.heights[node] + 2 >= (cluster.heights.prefix(4).max() ?? 0)
      && cluster.nodes[node].replica?.isBehind == false
  }

  /// Same states at the same heights, and nobody stopped.
  private func expectAgreement(_ cluster: Cluster, _ location: SourceLocation = #_sourceLocation) {
    var roots: [Height: Digest] = [:]
    for node in cluster.nodes {
      #expect(node.halted == nil, sourceLocation: location)
      for block in node.finalized {
        let root = block.executed.stateRoot
        #expect(roots[block.header.height, default: root] == root, sourceLocation: location)
        roots[block.header.height] = root
      }
    }
  }

  /// Takes so many commits and dies.
  private final class MortalStore: LedgerStore {
    private let inner: InMemoryStore
    private let left: Mutex<Int>

    init(_ inner: InMemoryStore, commits: Int) {
      self.inner = inner
      left = Mutex(commits)
    }
    func commit(_ commit: LedgerCommit) throws(StoreError) {
      let isAlive = left.withLock { left in
        left -= 1
        return left >= 0
      }
      guard isAlive else { throw StoreError(.closed, "killed") }
      try inner.commit(commit)
    }
    func head() throws(StoreError) -> LedgerHead? { try inner.head() }
    func firstHeight() throws(StoreError) -> Height? { try inner.firstHeight() }
    func block(at height: Height) throws(StoreError) -> StoredBlock? { try inner.block(at: height) }
    func events(at height: Height) throws(StoreError) -> [UInt8]? { try inner.events(at: height) }
    func place(of transaction: Digest) throws(StoreError) -> TransactionPlace? { try inner.place(of: transaction) }
    func certificate(at height: Height) throws(StoreError) -> StoredCertificate? { try inner.certificate(at: height) }
    func latestCertificate() throws(StoreError) -> StoredCertificate? { try inner.latestCertificate() }
    func certificate(covering height: Height) throws(StoreError) -> StoredCertificate? {
      try inner.certificate(covering: height)
    }
    func record(table: TableID, key: [UInt8]) throws(StoreError) -> [UInt8]? {
      try inner.record(table: table, key: key)
    }
    func records(_ body: (TableID, [UInt8], [UInt8]) -> Bool) throws(StoreError) { try inner.records(body) }
    func recordCount() throws(StoreError) -> Int { try inner.recordCount() }
    func meta(_ name: String) throws(StoreError) -> [UInt8]? { try inner.meta(name) }
    func prune(below height: Height, limit: Int) throws(StoreError) -> Int {
      try inner.prune(below: height, limit: limit)
    }
  }

  /// However often a node dies while it makes its ledger, no commit is made twice.
  @Test func s5_aLedgerThatWasBegunIsGoneOnWith() throws {
    let cluster = pruned(seed: 12)
    let archive = InMemoryArchive()
    var made: Checkpoint?
    while made == nil {
      storeOneMoreBlock(cluster)
      made = try? Cluster.checkpoint(of: cluster.nodes[0].store, into: archive)
    }
    let checkpoint = try #require(made)
    func load(into store: any LedgerStore) throws {
      try checkpoint.load(archive, into: store, chain: cluster.genesis.chain, bytesMax: 500)
    }
    let whole = InMemoryStore()
    try load(into: whole)
    let store = InMemoryStore()
    var lives = 0
    while try store.head() == nil {
      lives += 1
      try #require(lives < 1_000)
      try? load(into: MortalStore(store, commits: 1))
    }
    #expect(lives > 2)
    // Killed after the last commit, before anybody had heard of it.
    try load(into: store)
    func records(of store: InMemoryStore) throws -> [RecordChange] {
      var found: [RecordChange] = []
      try store.records { table, key, value in
        found.append(RecordChange(table: table, key: key, value: value))
        return true
      }
      return found
    }
    #expect(try records(of: store) == records(of: whole))
    let state = try LedgerState(of: store, genesis: cluster.genesis, scheme: .standIn)
    #expect(state.tree.root == checkpoint.manifest.root)
    // Parts of one state are no beginning of another.
    let other = InMemoryStore()
    try? load(into: MortalStore(other, commits: 1))
    trade(cluster, for: 1)
    let later = InMemoryArchive()
    var next: Checkpoint?
    while next == nil {
      storeOneMoreBlock(cluster)
      next = try? Cluster.checkpoint(of: cluster.nodes[0].store, into: later)
    }
    #expect(throws: StoreError.self) { try next?.load(later, into: other, chain: cluster.genesis.chain) }
    // Nor is a whole one: whoever is told that it is damaged begins anew.
    #expect {
      try next?.load(later, into: store, chain: cluster.genesis.chain)
    } throws: { error in
      (error as? StoreError)?.kind == .damaged
    }
  }

  /// The blocks after a checkpoint are kept from the moment at which the cutting begins: a large state takes longer than a
  /// short history lasts.
  @Test func s2_aHistoryKeepsWhatFollowsACheckpointUnderWay() throws {
    let cluster = pruned(seed: 13)
    let archive = InMemoryArchive()
    var made: Checkpoint?
    while made == nil {
      storeOneMoreBlock(cluster)
      made = try? Cluster.checkpoint(of: cluster.nodes[0].store, into: archive)
    }
    let checkpoint = try #require(made)
    let last = checkpoint.height + 5_000
    var shelf = CheckpointShelf()
    #expect(shelf.historyEnd(last: last, kept: 100) == last - 100)
    shelf.begin(checkpoint.height)
    #expect(shelf.historyEnd(last: last, kept: 100) == checkpoint.height)
    shelf.add(checkpoint, in: archive)
    #expect(shelf.historyEnd(last: last, kept: 100) == checkpoint.height)
    #expect(shelf.historyEnd(last: last, kept: 5_001) == checkpoint.height - 1)
    // Not for ever.
    #expect(shelf.historyEnd(last: last + 1_000_000, kept: 100) == last + 1_000_000 - 100 - 2 * Checkpoint.age)
    var other = CheckpointShelf()
    other.begin(checkpoint.height)
    other.giveUp()
    #expect(other.historyEnd(last: last, kept: 100) == last - 100)
  }

  @Test func s3_whoeverFindsNoBlocksBeginsWithAState() throws {
    let cluster = pruned(seed: 1)
    let blocksOnly = cluster.addObserver()
    cluster.catchUpBy = .stateIfNeeded
    let observer = cluster.addObserver()
    #expect(cluster.run(for: 60 * Self.second) { self.isInSync(cluster, observer) })
    #expect(cluster.nodes[observer].adoptions == 1)
    #expect(cluster.heights[blocksOnly] == 0 && cluster.nodes[blocksOnly].replica?.isBehind == true)
    // It follows, and its ledger is that of everybody else from there on.
    trade(cluster, for: 20)
    #expect(cluster.run(for: 5 * Self.second) { self.isInSync(cluster, observer) })
    let store = cluster.nodes[observer].store
    let first = try #require(try store.firstHeight())
    #expect(first > 20 && first % 16 == 0)
    #expect(cluster.nodes[observer].finalized.map(\.header.height) == Array(first + 1...cluster.heights[observer]))
    let state = try LedgerState(of: store, genesis: cluster.genesis, scheme: .standIn)
    var clearing = state.clearing
    #expect(clearing.checkInvariants().isEmpty)
    #expect(cluster.nodes.allSatisfy { $0.reports.isEmpty })
    expectAgreement(cluster)
  }

  @Test func s3_aNodeWithoutMuchToCatchUpTakesBlocks() {
    let cluster = Cluster(seed: 2)
    trade(cluster, for: 60)
    cluster.catchUpBy = .whicheverIsFaster
    let observer = cluster.addObserver()
    #expect(cluster.run(for: 30 * Self.second) { self.isInSync(cluster, observer) })
    #expect(cluster.nodes[observer].adoptions == 0 && cluster.nodes[observer].finalized.first?.header.height == 1)
  }

  @Test func s3_blocksOfOneAloneAreTakenWhereTheyComeSoon() {
    let cluster = pruned(seed: 7, archive: 2)
    cluster.catchUpBy = .stateIfNeeded
    let observer = cluster.addObserver()
    #expect(cluster.run(for: 30 * Self.second) { self.isInSync(cluster, observer) })
    #expect(cluster.nodes[observer].adoptions == 0 && cluster.nodes[observer].finalized.first?.header.height == 1)
  }

  /// A neighbour's word is as good as a validator's: the state proves itself.
  @Test func s4_aNeighbourGivesAStateWhereNoValidatorHasAPlace() {
    let cluster = pruned(seed: 8)
    cluster.catchUpBy = .stateIfNeeded
    let first = cluster.addObserver()
    #expect(cluster.run(for: 60 * Self.second) { self.isInSync(cluster, first) })
    cluster.isCut = { min($0, $1) < cluster.validators && max($0, $1) > first }
    let second = cluster.addObserver()
    for validator in 0..<cluster.validators {
      cluster.push(second, .disconnected(ValidatorIndex(validator)), after: 2_000_000)
    }
    cluster.link(second, to: first)
    trade(cluster, for: 30)
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes[second].adoptions == 1 })
    #expect(cluster.heights[second] > 20)
    expectAgreement(cluster)
  }

  @Test func s4_chunksComeFromEverybodyAndOnce() {
    let cluster = pruned(seed: 3)
    var chunks: [UInt32: Int] = [:]
    var served: Set<Int> = []
    cluster.forge = { message, from, _ in
      if case .state(let query, .some) = message, query != .newest {
        chunks[query.chunk, default: 0] += 1
        served.insert(from)
      }
      return message
    }
    cluster.catchUpBy = .stateIfNeeded
    let observer = cluster.addObserver()
    #expect(cluster.run(for: 60 * Self.second) { self.isInSync(cluster, observer) })
    #expect(chunks.count >= 8 && chunks.values.allSatisfy { $0 == 1 })
    #expect(served.count >= 2)
  }

  /// Killed after every few chunks, a node asks for none twice, but for those that were on their way.
  @Test func s5_aNodeThatIsKilledGoesOnWhereItWas() throws {
    let cluster = pruned(seed: 4, accounts: 250)
    var asked = 0
    cluster.forge = { message, _, _ in
      if case .getState(let query) = message, query != .newest { asked += 1 }
      return message
    }
    cluster.catchUpBy = .stateIfNeeded
    let observer = cluster.addObserver()
    var (kills, total) = (0, 0)
    while kills < 10 {
      let before = cluster.nodes[observer].replica?.stateProgress?.kept ?? 0
      cluster.run(for: 60 * Self.second) {
        (cluster.nodes[observer].replica?.stateProgress?.kept ?? 0) > before || cluster.nodes[observer].adoptions > 0
      }
      guard cluster.nodes[observer].adoptions == 0 else { break }
      total = cluster.nodes[observer].replica?.stateProgress?.total ?? 0
      cluster.crash(observer)
      cluster.run(for: Self.second)
      cluster.start(observer)
      kills += 1
    }
    #expect(kills >= 2 && total >= 16)
    #expect(cluster.run(for: 60 * Self.second) { self.isInSync(cluster, observer) })
    #expect(cluster.nodes[observer].adoptions == 1)
    // At most what is open at four peers is lost with each kill.
    #expect(asked <= total + kills * 16)
    expectAgreement(cluster)
  }

  enum Lie: CaseIterable {
    case wrongChunk, chunkOfAnother, wrongManifest, otherCut, foreignHistory, noVotes
    case oldState, trickle, silence, nothing, flood, farBlocks, fewBlocks, otherCommittee
  }

  /// Whatever one validator says, the others' state is taken, and the liar costs little.
  @Test(arguments: Lie.allCases) func s4_aLiarIsLeft(lie: Lie) throws {
    let liar = 0
    let cluster = pruned(seed: 5, archive: lie == .fewBlocks ? liar : nil)
    // One that nobody else has: from when the blocks after it were still there, or newer than everybody's.
    cluster.catchUpBy = .stateIfNeeded
    if lie == .trickle {
      let first = cluster.addObserver()
      #expect(cluster.run(for: 60 * Self.second) { self.isInSync(cluster, first) })
      trade(cluster, for: 20)
    }
    var (own, archive): (Checkpoint?, InMemoryArchive) = (nil, InMemoryArchive())
    while own == nil {
      trade(cluster, for: 1)
      archive = InMemoryArchive()
      own = try? Cluster.checkpoint(of: cluster.nodes[liar].store, into: archive)
    }
    let ownName = try #require(own?.manifest.name)
    if lie != .trickle { trade(cluster, for: 60) }
    var trickledAt: Instant = 0
    if lie == .fewBlocks {
      cluster.heldBack = { $1 == liar && $2 >= 4 && $0.isBlocks ? 800 * Duration64.millisecond : 0 }
    }
    cluster.forge = { message, from, to in
      if from == liar, to >= 4, case .blocks(let blocks) = message, lie == .fewBlocks {
        let last = blocks.firstIndex { $0.certificate.block == $0.proposal.header.hash(chain: cluster.genesis.chain) }
        return .blocks(Array(blocks.prefix((last ?? 0) + 1)))
      }
      guard from == liar, to >= 4, case .state(let query, let bytes) = message else { return message }
      if query.manifest == ownName {
        // A chunk now and then, so that it never stands still.
        guard lie != .trickle || cluster.now - trickledAt >= 25 * Self.second else { return nil }
        trickledAt = cluster.now
        return .state(query, archive.read(query.chunk))
      }
      guard let bytes else { return message }
      guard query == .newest else {
        switch lie {
        case .wrongChunk: return .state(query, Array(bytes.dropLast()) + [(bytes.last ?? 0) ^ 1])
        case .chunkOfAnother:
          let other = StateQuery(manifest: query.manifest, chunk: query.chunk ^ 1)
          return .state(query, cluster.nodes[liar].shelf.answer(other, store: cluster.nodes[liar].store))
        case .silence: return nil
        case .nothing: return .state(query, nil)
        default: return message
        }
      }
      guard var checkpoint = try? WireReader.decode(Checkpoint.self, from: bytes) else { return message }
      switch lie {
      case .wrongManifest:
        var subtrees = checkpoint.manifest.subtrees
        subtrees[1] = .many(.zero)
        checkpoint.manifest = StateManifest(subtrees) ?? checkpoint.manifest
      case .otherCut: checkpoint.manifest = StateManifest([.many(checkpoint.manifest.root)]) ?? checkpoint.manifest
      case .foreignHistory: checkpoint.history.append(.zero)
      case .noVotes: checkpoint.votes.entries.removeLast(2)
      case .oldState, .trickle: checkpoint = own ?? checkpoint
      case .otherCommittee: checkpoint.votes.epoch = 7
      default: break
      }
      return .state(query, checkpoint.wireBytes)
    }
    // The liar answers first.
    cluster.slowness = { from, to in to >= 4 && from != liar ? 40 : 1 }
    let observer = cluster.addObserver()
    if lie == .flood {
      for round in 0..<1_000 {
        let part = StateQuery(manifest: Cluster.digest(UInt64(round)), chunk: UInt32(round))
        let message = PeerMessage.state(part, [UInt8](repeating: 1, count: 1_000))
        cluster.push(observer, .message(from: 0, message.wireBytes), after: Instant(round) * 1_000_000)
      }
    }
    var seemsForeign = false
    let end = cluster.now + 120 * Self.second
    while cluster.now < end, !isInSync(cluster, observer) {
      if lie == .farBlocks,
        let far = try cluster.nodes[liar].store.head().flatMap({
          try cluster.nodes[liar].store.block(at: $0.height)
        }).flatMap({ FinalBlock($0) })
      {
        cluster.push(observer, .message(from: 0, PeerMessage.blocks([far]).wireBytes), after: 0)
      }
      cluster.run(for: 50 * Duration64.millisecond) {
        if cluster.nodes[observer].replica?.stateProgress?.needsInvitation == true { seemsForeign = true }
        return self.isInSync(cluster, observer)
      }
    }
    #expect(isInSync(cluster, observer) && !seemsForeign, "\(lie)")
    #expect(try cluster.nodes[observer].store.firstHeight() != own?.height, "\(lie)")
    let isCaught: Set<Lie> = [.wrongChunk, .chunkOfAnother, .wrongManifest, .foreignHistory, .noVotes]
    #expect(cluster.nodes[observer].reports.isEmpty != isCaught.contains(lie), "\(cluster.nodes[observer].reports)")
    expectAgreement(cluster)
  }

  /// Where no two offer the same, the newest has to do; and the liar who alone has it, in as many chunks as there can be,
  /// gives one now and then.
  @Test func s4_aStateInTooManyChunksCostsAMinute() throws {
    let cluster = pruned(seed: 9)
    let (liar, honest) = (0, 1)
    // Everybody has an older one, from when somebody else joined.
    cluster.catchUpBy = .stateIfNeeded
    let first = cluster.addObserver()
    #expect(cluster.run(for: 60 * Self.second) { self.isInSync(cluster, first) })
    trade(cluster, for: 40)
    var own: Checkpoint?
    while own == nil {
      trade(cluster, for: 1)
      own = try? Cluster.checkpoint(
        of: cluster.nodes[liar].store, into: InMemoryArchive(), recordsPerChunk: StateManifest.recordsPerChunk)
    }
    var checkpoint = try #require(own)
    var tree = StateTree()
    var records: [RecordChange] = []
    try cluster.nodes[liar].store.records { table, key, value in
      records.append(RecordChange(table: table, key: key, value: value))
      return true
    }
    tree.update(records)
    let subtrees = (0..<1 << 16).map { chunk -> Subtree in
      let subtree = tree.subtree(chunk, depth: 16)
      // A record alone is found from every point below the one at which it is.
      if case .record(let path, _) = subtree, StateManifest.chunk(of: path, depth: 16) != chunk { return .empty }
      return subtree
    }
    checkpoint.manifest = try #require(StateManifest(subtrees))
    #expect(checkpoint.manifest.root == own?.manifest.root)
    let name = checkpoint.manifest.name
    var givenAt: Instant = 0
    cluster.forge = { message, from, to in
      guard to >= 4, case .state(let query, _) = message, from != honest else { return message }
      guard from == liar else { return nil }
      if query == .newest { return .state(query, checkpoint.wireBytes) }
      guard query.manifest == name, cluster.now - givenAt >= 25 * Self.second else { return nil }
      givenAt = cluster.now
      let chunk = records.filter {
        StateManifest.chunk(of: StateTree.path(table: $0.table, key: $0.key), depth: 16) == Int(query.chunk)
      }
      var writer = WireWriter()
      for record in chunk { RecordCoding.write(record, to: &writer) }
      return .state(query, writer.bytes)
    }
    let observer = cluster.addObserver()
    #expect(cluster.run(for: 240 * Self.second) { self.isInSync(cluster, observer) })
    #expect(givenAt > 0)
    expectAgreement(cluster)
  }

  @Test func s6_aValidatorThatWasAwayVotesAgain() {
    let cluster = pruned(seed: 6)
    cluster.crash(3)
    trade(cluster, for: 60)
    cluster.catchUpBy = .stateIfNeeded
    // What it says before it has the state binds it afterwards.
    var said: [View: Set<Vote>] = [:]
    cluster.forge = { message, from, _ in
      if from == 3, case .consensus(.vote(let vote)) = message, vote.kind == .first {
        said[vote.view, default: []].insert(vote)
      }
      return message
    }
    cluster.start(3)
    #expect(cluster.run(for: 60 * Self.second) { self.isInSync(cluster, 3) })
    #expect(cluster.nodes[3].adoptions == 1)
    // Without another one its votes are needed.
    cluster.crash(1)
    trade(cluster, for: 20)
    #expect(cluster.run(for: 10 * Self.second) { cluster.heights[3] + 2 >= cluster.heights[0] })
    #expect(cluster.nodes[3].replica?.consensus.isAmnesiac == false)
    #expect(!said.isEmpty && said.values.allSatisfy { $0.count == 1 })
    expectAgreement(cluster)
  }

  /// The genesis does not name the committee that votes by now, so only an invitation can vouch for its state.
  @Test(arguments: [true, false]) func s1_anInvitationProvesTheStateOfALaterCommittee(isInvited: Bool) throws {
    let cluster = SuccessionTests.network()
    #expect(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, 4)), 1, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    for node in cluster.nodes { node.keptBlocks = 20 }
    trade(cluster, for: 60)
    cluster.catchUpBy = .stateIfNeeded
    let observer = cluster.addObserver(invitation: isInvited ? cluster.invitation() : nil)
    let isThere = cluster.run(for: 120 * Self.second) { cluster.heights[observer] + 2 >= cluster.heights[0] }
    #expect(isThere == isInvited)
    #expect(cluster.nodes[observer].adoptions == (isInvited ? 1 : 0))
    if isInvited { #expect(cluster.nodes[observer].committee?.n == 5) }
    expectAgreement(cluster)
  }
}

extension PeerMessage {
  fileprivate var isBlocks: Bool { if case .blocks = self { true } else { false } }
}
