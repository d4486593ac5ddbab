// Replicas on a virtual network with virtual time: small and deterministic, for tests of the composition. Crash, restart
// and partition work on the same journal and ledger that a host would keep.

package import Clearing
package import Consensus
package import Execution
import Gossip
package import Governance
package import Ledger
package import Primitives
package import Replica
package import Sodium
package import StateSync
import Threshold
import Wire

package final class Cluster {
  package struct Event {
    package var at: Instant
    package var order: UInt64
    package var node: Int
    package var life: Int
    package var input: Input
  }

  package final class Node {
    package var replica: Replica?
    /// Whether there is a replica: to ask itself would copy all of it, and this is asked for each event.
    package fileprivate(set) var isUp = false
    package var life = 0
    /// Of the program that it was started with.
    package var newestVersion = newestProtocolVersion
    package var journal: [JournalRecord] = []
    package var store = InMemoryStore()
    package var receipts: [UInt64: Receipt] = [:]
    package var refusals: [UInt64: Refusal] = [:]
    package var undecided: Set<UInt64> = []
    package var ready: Set<UInt64> = []
    package var finalized: [FinalizedBlock] = []
    package var proven: Height = 0
    package var certified: Height = 0
    package var secrets: SecretBytes?
    package var halted: String?
    /// A node without one trusts its ledger.
    package var invitation: TrustPoint?
    /// The disk does not finish any commit.
    package var isDiskStuck = false
    package var stuckCommit: Input?
    /// Nothing that the journal is given becomes durable.
    package var isJournalStuck = false
    package var wake: Instant = .max
    /// Rules that peers broke, as this node says.
    package var reports: [String] = []
    /// Until when it does not listen to a validator that forges signatures.
    package var rests: [(peer: ValidatorIndex, until: Instant)] = []
    /// Why validators ended the session with it.
    package var dismissals: [String] = []
    package var shelf = CheckpointShelf()
    /// A state that it fetches.
    package var fetched: InMemoryArchive?
    /// Begun with a state so many times.
    package var adoptions = 0
    /// Blocks that the ledger keeps.
    package var keptBlocks: Height = .max
    /// Latest broadcasts.
    package var sent: [PeerMessage] = []
    package var committee: Committee? { replica?.inPlace(\.committee) }
    /// Of its last final block; 0 while it is down.
    package var height: Height { replica?.inPlace(\.finalHeight) ?? 0 }

    package init() {}
  }

  package let genesis: Genesis
  package private(set) var identities: [Signer]
  /// The nodes after them are observers, and their places the numbers by which validators know them.
  package let validators: Int
  package var nodes: [Node] = []
  package var queue: [Event] = []
  package var now: Instant = 1_000_000_000
  package var order: UInt64 = 0
  package var random: SeededRandom
  /// Probability of loss in thousandths.
  package var loss: UInt64 = 0
  package var isCut: (Int, Int) -> Bool = { _, _ in false }
  /// How many times longer than usual messages take between two nodes.
  package var slowness: (Int, Int) -> Instant = { _, _ in 1 }
  /// What a sender holds a message back, besides; nil for one that it does not send.
  package var heldBack: (PeerMessage, Int, Int) -> Instant? = { _, _, _ in 0 }
  /// What becomes of a message on its way from one node to another; nil where it does not arrive.
  package var forge: (PeerMessage, Int, Int) -> PeerMessage? = { message, _, _ in message }
  /// Sees each commit before the node's ledger does, and may add notes as a host would.
  package var willCommit: (inout LedgerCommit, Node) -> Void = { _, _ in }
  package let wallOrigin: Timestamp
  /// How far every node's time is ahead.
  package var clockError: Int64 = 0

  package static func key(_ number: UInt8) -> PublicKey {
    SigningKey(seed: [UInt8](repeating: number, count: 32))?.publicKey ?? .zero
  }
  package static let custodian: UInt8 = 200
  package static let authority: UInt8 = 201

  package var settings = ReplicaSettings()
  /// So few that a small state has many chunks.
  package static let recordsPerChunk = 8

  /// CKPT-3: of nodes that start from now on.
  package var catchUpBy = CatchUpBy.blocks

  private func settings(of node: Int) -> ReplicaSettings {
    var settings = settings
    settings.catchUpBy = catchUpBy
    settings.recordsPerChunk = Self.recordsPerChunk
    return settings
  }

  package init(
    validators: Int = 4, seed: UInt64 = 1, listings: [Listing] = [], settings: ReplicaSettings = ReplicaSettings(),
    epochBlocks: UInt64 = 0, accounts: Int = 4, version: ProtocolVersion = newestProtocolVersion,
    parameters: [ParameterValue] = []
  ) {
    self.settings = settings
    random = SeededRandom(seed: seed)
    self.validators = validators
    let keys = (0..<validators).map { Self.key(UInt8($0 + 1)) }
    identities = keys.map { .standIn($0) }
    wallOrigin = 1_767_600_000 * Duration64.second
    let market = MarketGenesis(
      network: "test", time: wallOrigin, underlyings: [UnderlyingTerms(symbol: "BTC")], listings: listings,
      custodian: Self.key(Self.custodian), listingAuthority: Self.key(Self.authority), validators: keys,
      accounts: (0..<accounts).map {
        let owner = $0 < 4 ? AccountID(Self.key(UInt8(100 + $0))) : AccountID(words: (1, 0, 0, UInt64($0)))
        return FundedAccount(account: owner, amount: 1_000_000_000_000)
      })
    genesis = Genesis(
      name: "cluster",
      validators: keys.enumerated().map {
        GenesisValidator(name: "v\($0.offset)", key: $0.element, host: "host", port: UInt16($0.offset + 1))
      }, market: market, keys: KeyScheduleSettings(epochBlocks: epochBlocks), version: version, parameters: parameters)
    for _ in 0..<validators { nodes.append(Node()) }
    for node in 0..<validators { start(node) }
  }

  /// Validators that are not there yet: whoever makes it gives it nodes and starts them.
  package init(stopped genesis: Genesis) {
    self.genesis = genesis
    random = SeededRandom(seed: 8)
    validators = genesis.validators.count
    identities = genesis.validators.map { .standIn($0.key) }
    wallOrigin = genesis.market.time
  }

  /// A network that goes on from a state under another genesis, at a later time.
  package init(resuming genesis: Genesis, from state: ExportedState, after former: Cluster) throws {
    self.genesis = genesis
    random = SeededRandom(seed: 7)
    validators = genesis.validators.count
    identities = genesis.validators.map { .standIn($0.key) }
    wallOrigin = former.wallOrigin
    now = former.now + 3600 * Duration64.second
    for node in 0..<validators {
      nodes.append(Node())
      try LedgerState.resume(state, into: nodes[node].store, genesis: genesis, scheme: .standIn)
    }
    for node in 0..<validators { start(node) }
  }

  /// A node that follows; returns its place.
  @discardableResult package func addObserver(invitation: TrustPoint? = nil) -> Int {
    nodes.append(Node())
    nodes.last?.invitation = invitation
    identities.append(.standIn(Self.key(UInt8(150 + nodes.count))))
    start(nodes.count - 1)
    return nodes.count - 1
  }

  /// What `novation invite` gives on this node now.
  package func invitation(from node: Int = 0) -> TrustPoint? { nodes[node].replica?.trustPoint(madeAt: moment.wall) }

  /// Opens a session between two observers, which the first one dialled.
  package func link(_ caller: Int, to called: Int) {
    for (node, peer) in [(caller, called), (called, caller)] {
      let number = number(of: peer, at: node)
      let isDialled = node == caller
      let address = NodeAddress([127, 0, 0, 1], port: isDialled ? UInt16(peer) : 0)
      guard let address, let key = Ed25519.agreementKey(of: key(peer)) else { return }
      push(node, .connected(number), after: 1_000_000)
      push(node, .overlay(.connected(number, key, address, isDialled: isDialled)), after: 1_000_000)
    }
  }

  /// Whether two nodes have a session from the start: observers have none with each other.
  private func areConnected(_ one: Int, _ other: Int) -> Bool {
    one != other && [one, other].contains { $0 < validators || nodes[$0].replica?.index != nil }
  }

  package func key(_ node: Int) -> PublicKey { identities[node].publicKey }

  /// By which number `node` knows `peer` at present: its place in the committee, or an observer's.
  package func number(of peer: Int, at node: Int) -> ValidatorIndex {
    guard let committee = nodes[node].committee else { return ValidatorIndex(peer) }
    if let place = committee.keys.firstIndex(of: key(peer)) { return ValidatorIndex(place) }
    return ValidatorIndex(committee.n + (peer >= validators ? peer - validators : Self.formerValidators + peer))
  }

  /// Places of observers that were validators of the genesis.
  private static let formerValidators = 40

  private func node(_ number: Int, at node: Int) -> Int? {
    guard let committee = nodes[node].committee else { return nil }
    if number < committee.n { return identities.firstIndex { $0.publicKey == committee.keys[number] } }
    let place = number - committee.n
    return place >= Self.formerValidators ? place - Self.formerValidators : validators + place
  }

  package var moment: Moment { Moment(monotonic: now, wall: wallOrigin + now + clockError) }

  /// Starts a node from what it kept.
  package func start(_ index: Int, amnesiac: Bool = false) {
    let node = nodes[index]
    node.life += 1
    node.newestVersion = settings.newestVersion
    let chain = genesis.chain
    var clearing: ClearingHouse
    var tree = StateTree()
    var history = HistoryTree()
    history.append(chain)
    var system = SystemState(genesis: genesis, chain: chain, scheme: .standIn)
    var head: FinalBlock?
    var roots: [(height: Height, root: Digest)] = []
    if let stored = try? node.store.head() {
      clearing = ClearingHouse(restoring: genesis.market, chain: chain, parameters: genesis.initialParameters)
      var records: [RecordChange] = []
      try? node.store.records { table, key, value in
        var loader = LoadRecord(table: table, key: key, value: value)
        clearing.visitTables(&loader)
        if !loader.isTaken { system.visitTables(&loader) }
        records.append(RecordChange(table: table, key: key, value: value))
        return true
      }
      tree.update(records)
      clearing.rebuildIndices()
      system.rebuild()
      head = (try? node.store.block(at: stored.height)).flatMap { $0 }.flatMap { FinalBlock($0) }
      for height in (stored.height.subtracting(ConsensusLimits.executionLag) ?? 0)...stored.height {
        if let block = try? node.store.block(at: height) { roots.append((height, block.stateRoot)) }
      }
      if let bytes = try? node.store.meta(LedgerMeta.history),
        let kept = try? WireReader.decode(HistoryTree.self, from: bytes)
      {
        history = kept
      }
    } else {
      clearing = ClearingHouse(
        genesis: genesis.market, chain: chain, validators: genesis.members, version: genesis.version,
        parameters: genesis.initialParameters)
      var changes: [RecordChange] = []
      clearing.sealGenesis(into: &changes)
      system.sealGenesis(into: &changes)
      tree.update(changes)
      try? node.store.commit(
        LedgerCommit(
          blocks: [
            StoredBlock(
              height: 0, hash: chain, timestamp: genesis.market.time, stateRoot: tree.root, proposal: [], batches: [],
              certificates: [], transactions: [], receipts: [])
          ], changes: changes, meta: [LedgerMeta.history: history.wireBytes]))
    }
    var recovery = Recovery(
      head: head, history: history, journal: node.journal, amnesiac: amnesiac, recentRoots: roots)
    recovery.genesis = genesis.block
    if let bytes = try? node.store.meta(LedgerMeta.ballot) {
      recovery.ballot = try? WireReader.decode(OwnBallot.self, from: bytes)
    }
    if let archive = node.fetched, let bytes = archive.read(Checkpoint.place),
      let checkpoint = try? WireReader.decode(Checkpoint.self, from: bytes)
    {
      recovery.fetched = (checkpoint, archive)
    }
    if let invitation = node.invitation {
      do {
        recovery.confirmation = try LedgerConfirmation(
          of: node.store, clearing: clearing, recovery: recovery, key: key(index),
          sources: LedgerConfirmation.Sources(invitation: invitation), now: moment.wall, scheme: .standIn)
      } catch {
        return node.halted = "\(error)"
      }
    }
    node.isUp = true
    node.replica = Replica(
      chain: chain, signer: identities[index], scheme: .standIn, settings: settings(of: index), clearing: clearing,
      system: system,
      tree: tree,
      recovery: recovery,
      secrets: ReplicaSecrets(
        seed: seed(of: index, life: node.life),
        kept: node.secrets.flatMap { ShareKeeper(contents: $0) } ?? ShareKeeper()),
      bootId: UInt64(index + 1) << 32 | UInt64(node.life))
    push(index, .start, after: 0)
    for peer in nodes.indices where areConnected(peer, index) && nodes[peer].isUp {
      push(index, .connected(number(of: peer, at: index)), after: 1_000_000)
      push(peer, .connected(number(of: index, at: peer)), after: 1_000_000)
    }
  }

  /// As a host does it: what was on its way by former numbers is lost, and every session is told of again.
  private func succeed(_ index: Int) {
    let life = nodes[index].life
    queue.removeAll { event in
      guard event.node == index, event.life == life else { return false }
      switch event.input {
      case .message, .connected, .disconnected, .loaded, .checked, .stateLoaded: return true
      default: return false
      }
    }
    for peer in nodes.indices where areConnected(peer, index) && nodes[peer].isUp {
      push(index, .connected(number(of: peer, at: index)), after: 1_000_000)
      if nodes[peer].committee?.epoch == nodes[index].committee?.epoch {
        push(peer, .connected(number(of: index, at: peer)), after: 1_000_000)
      }
    }
  }

  private func seed(of node: Int, life: Int) -> SecretBytes {
    SecretBytes(
      copying: [UInt8](repeating: UInt8(truncatingIfNeeded: node + 1), count: 31) + [UInt8(truncatingIfNeeded: life)])
  }

  /// Memory is lost; journal and ledger stay.
  package func crash(_ index: Int) {
    nodes[index].replica = nil
    nodes[index].isUp = false
  }

  package func push(_ node: Int, _ input: Input, after delay: Instant) {
    order += 1
    queue.append(Event(at: now + delay, order: order, node: node, life: nodes[node].life, input: input))
  }

  /// Runs for a span of virtual time, or until `done`. Returns whether it was done.
  @discardableResult package func run(for span: Instant, until done: () -> Bool = { false }) -> Bool {
    let end = now + span
    while now < end {
      if done() { return true }
      var next = end
      if let first = queue.min(by: { ($0.at, $0.order) < ($1.at, $1.order) }) { next = min(next, first.at) }
      for node in nodes where node.isUp { next = min(next, node.wake) }
      now = max(now, next)
      guard now < end else { return done() }
      if let place = queue.indices.filter({ queue[$0].at <= now }).min(by: { queue[$0].order < queue[$1].order }) {
        let event = queue.remove(at: place)
        if event.life == nodes[event.node].life { step(event.node, event.input) }
      } else if let node = nodes.indices.first(where: { nodes[$0].isUp && nodes[$0].wake <= now }) {
        nodes[node].wake = .max
        step(node, .tick)
      }
    }
    return done()
  }

  private func step(_ index: Int, _ input: Input) {
    let node = nodes[index]
    guard node.isUp else { return }
    var effects: [Effect] = []
    node.replica?.noteJournal(bytes: node.journal.count * 256, durable: node.isJournalStuck ? 0 : .max)
    node.replica?.step(input, at: moment, into: &effects)
    for effect in effects { perform(effect, index, node) }
  }

  private func perform(_ effect: Effect, _ index: Int, _ node: Node) {
    switch effect {
    case .persist(let record): node.journal.append(record)
    case .rewriteJournal(let records): node.journal = records
    case .send(let peer, let message):
      if let peer = self.node(Int(peer), at: index) { deliver(message, from: index, to: peer) }
    case .broadcast(let message):
      node.sent.append(message)
      if node.sent.count > 1000 { node.sent.removeFirst(500) }
      for place in 0..<(node.committee?.n ?? 0) {
        if let peer = self.node(place, at: index), peer != index { deliver(message, from: index, to: peer) }
      }
    case .publish(let observers, let bytes):
      for observer in observers {
        if let peer = self.node(Int(observer), at: index) { deliver(bytes, from: index, to: peer) }
      }
    case .dismiss(let observer, let reason):
      guard let peer = self.node(Int(observer), at: index), nodes.indices.contains(peer) else { return }
      nodes[peer].dismissals.append(reason)
      push(peer, .disconnected(number(of: index, at: peer)), after: 1_000_000)
    // `link` opens the sessions of observers.
    case .dial, .expect, .liftLimits: break
    case .committee: succeed(index)
    case .check(let bytes, let observer):
      let input = TransactionCheck.run(bytes, chain: genesis.chain, scheme: .standIn)
      push(index, .checked(bytes, input, from: observer), after: 100_000)
    case .verify(let batch, let transactions, let rules):
      let inputs = transactions.map { TransactionCheck.run($0, chain: genesis.chain, scheme: .standIn, rules: rules) }
      push(index, .verified(batch: batch, inputs), after: 100_000)
    case .commit(var commit):
      willCommit(&commit, node)
      do {
        try node.store.commit(commit)
        if let end = commit.blocks.last?.height.subtracting(node.keptBlocks) {
          try node.store.prune(below: min(end, node.shelf.heights.first ?? end), limit: 1000)
        }
        let done = Input.committed(commit.blocks.last?.height ?? 0)
        if node.isDiskStuck { node.stuckCommit = done } else { push(index, done, after: 1_000_000) }
      } catch {
        node.halted = "\(error)"
      }
    case .loadBlocks(let peer, let from):
      let blocks = FinalBlock.answer(from: from, store: node.store, blocksMax: 16)
      push(index, .loaded(for: peer, blocks), after: 100_000)
    case .makeCheckpoint(let manifest):
      let archive = InMemoryArchive()
      do {
        node.shelf.add(try Checkpoint(of: node.store, manifest: manifest, into: archive) {}, in: archive)
      } catch {
        node.halted = "\(error)"
      }
    case .loadState(let peer, let query):
      push(index, .stateLoaded(for: peer, query, node.shelf.answer(query, store: node.store)), after: 100_000)
    case .keepState(let part, let bytes):
      if part.chunk == Checkpoint.place { node.fetched = InMemoryArchive() }
      node.fetched?.append(bytes, to: part.chunk)
      push(index, .stateKept(part), after: 100_000)
    case .adoptState(let checkpoint): adopt(checkpoint, index, node)
    case .confirmed:
      crash(index)
      start(index)
    case .receipt(let ticket, let receipt, _): node.receipts[ticket] = receipt
    case .refused(let ticket, let refusal): node.refusals[ticket] = refusal
    case .undecided(let ticket): node.undecided.insert(ticket)
    case .readReady(let ticket): node.ready.insert(ticket)
    case .finalized(let block): node.finalized.append(block)
    case .proven(let height, _): node.proven = max(node.proven, height)
    case .certified(let certificate): node.certified = max(node.certified, certificate.height)
    case .keepSecrets(let secrets): node.secrets = secrets
    case .needSeed: push(index, .seed(SecretBytes(count: 32)), after: 0)
    case .wake(let at): node.wake = at
    case .rest(let peer, let until): node.rests.append((peer, until))
    case .report(let peer, let reason): node.reports.append("\(peer): \(reason)")
    case .halt(let reason): node.halted = reason
    }
  }

  /// Of the newest block of a ledger; nil where none can be made of that.
  package static func checkpoint(
    of store: any LedgerStore, into archive: any StateArchive, recordsPerChunk: Int = recordsPerChunk
  ) throws -> Checkpoint {
    var records: [RecordChange] = []
    try store.records { table, key, value in
      records.append(RecordChange(table: table, key: key, value: value))
      return true
    }
    var tree = StateTree()
    tree.update(records)
    guard let manifest = StateManifest(of: tree, recordsPerChunk: recordsPerChunk) else {
      throw StoreError(.inconsistent, "no manifest")
    }
    return try Checkpoint(of: store, manifest: manifest, into: archive) {}
  }

  /// As a host does it: a new ledger, and a new start.
  private func adopt(_ checkpoint: Checkpoint, _ index: Int, _ node: Node) {
    let store = InMemoryStore()
    do {
      guard let archive = node.fetched else { return }
      try checkpoint.load(archive, into: store, chain: genesis.chain, bytesMax: 10_000)
      if let note = node.replica?.confirmation.note { try store.commit(note.commit) }
    } catch {
      return node.halted = "\(error)"
    }
    (node.store, node.fetched) = (store, nil)
    node.adoptions += 1
    crash(index)
    start(index)
  }

  private func deliver(_ message: PeerMessage, from: Int, to: Int) {
    guard nodes.indices.contains(to), message.minimumVersion <= nodes[to].newestVersion else { return }
    guard let delay = heldBack(message, from, to), let sent = forge(message, from, to) else { return }
    deliver(sent.wireBytes, from: from, to: to, after: delay)
  }

  private func deliver(_ message: [UInt8], from: Int, to: Int, after extra: Instant = 0) {
    guard nodes.indices.contains(to), nodes[to].isUp, !isCut(from, to), random.below(1000) >= loss else {
      return
    }
    let delay = 500_000 + Instant(random.below(1_000_000))
    push(to, .message(from: number(of: from, at: to), message), after: delay * slowness(from, to) + extra)
  }

  // MARK: Clients

  /// A signed transaction of one of the funded traders (100, 101, ...) or of the custodian or authority.
  package func transaction(_ trader: UInt8, _ actions: [Action], mode: TransactionMode = .bestEffort) -> [UInt8] {
    let key = Self.key(trader)
    var transaction = Transaction(
      chain: genesis.chain, signer: key, nonce: Nonce.make(time: moment.wall, random: random.next()),
      expiry: moment.wall + 60 * Duration64.second, mode: mode, actions: actions)
    transaction.signature = Signer.standIn(key).sign(transaction.signingBytes)
    return transaction.wireBytes
  }

  package func sent(by node: Int) -> [PeerMessage] { nodes[node].sent }

  private var nextTicket: UInt64 = 0

  @discardableResult package func submit(_ bytes: [UInt8], to node: Int) -> UInt64 {
    nextTicket += 1
    let input = TransactionCheck.run(bytes, chain: genesis.chain, scheme: .standIn)
    push(node, .submit(bytes: bytes, input, ticket: nextTicket), after: 0)
    return nextTicket
  }

  /// TSS-13: a client of this node waits for a proof.
  package func wantProof(at node: Int) { push(node, .proofWanted, after: 0) }

  package func read(at node: Int) -> UInt64 {
    nextTicket += 1
    push(node, .read(ticket: nextTicket), after: 0)
    return nextTicket
  }

  /// A stored block with the certificate that made its order final, which the ledger need not keep (STORE-1).
  package func orderedBlock(of node: Int, at height: Height) -> FinalBlock? {
    guard let stored = try? nodes[node].store.block(at: height), var block = FinalBlock(stored) else { return nil }
    block.certificate = nodes[node].finalized.last { $0.header.height == height }?.certificate ?? block.certificate
    return block
  }

  package var heights: [Height] { nodes.map(\.height) }
  package func root(_ node: Int, at height: Height) -> Digest? {
    nodes[node].finalized.last { $0.header.height == height }?.executed.stateRoot
  }
}

extension Replica {
  /// Reads without copying the whole replica first, as a getter of an optional one does.
  package mutating func inPlace<R>(_ read: (Replica) -> R) -> R { read(self) }
}
