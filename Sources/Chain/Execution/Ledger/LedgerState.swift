// From what a ledger holds to what a replica starts from; the same for the disk and for its in-memory twin.

public import Clearing
public import Consensus
import Governance
public import Ledger
public import Primitives
public import Sodium
import Wire

/// A ledger's last block with the state that its records describe.
public struct LedgerState: Sendable {
  public let clearing: ClearingHouse
  public let system: SystemState
  public let tree: StateTree
  /// Nil for a ledger that has only genesis.
  public let head: FinalBlock?
  public let history: HistoryTree
  /// Roots of the last blocks, against which headers that state one are held (CONS-15).
  public let recentRoots: [(height: Height, root: Digest)]
  /// In which the age of a journal shows.
  public let ballot: OwnBallot?
  /// RESUME-3: the block that stands for the genesis, where that is not at height 0.
  public let genesis: Proposal?

  /// Reads `store`, after writing block 0 into an empty one. Throws `inconsistent` when the records do not have the root that
  /// the last block names, or do not decode. `memory` is for a host that starts nodes again and again, `tree` for one
  /// that makes the tree over the records elsewhere meanwhile. It is called with the loaded house, whose root is not verified yet.
  public init(
    of store: any LedgerStore, genesis: Genesis, scheme: SignatureScheme, memory: LedgerMemory? = nil,
    tree makeTree: ((borrowing ClearingHouse) throws(StoreError) -> StateTree)? = nil
  ) throws(StoreError) {
    if genesis.resume != nil, try store.head() == nil {
      throw StoreError(
        .missing, "This genesis resumes another chain, but the ledger is empty.",
        advice:
          "Join with an invitation (novation init --join FILE), or load the exported state: novation restore --state FILE."
      )
    }
    try self.init(founding: store, genesis: genesis, scheme: scheme, memory: memory, tree: makeTree)
  }

  /// JOIN-5: a stand-in for the first state of a resumed chain, with which a node can run until it has fetched a real one. It is
  /// stored nowhere, and no block may be executed on it.
  public init(standingInFor genesis: Genesis, scheme: SignatureScheme) throws(StoreError) {
    try self.init(founding: InMemoryStore(), genesis: genesis, scheme: scheme, memory: nil, tree: nil)
  }

  private init(
    founding store: any LedgerStore, genesis: Genesis, scheme: SignatureScheme, memory: LedgerMemory?,
    tree makeTree: ((borrowing ClearingHouse) throws(StoreError) -> StateTree)?
  ) throws(StoreError) {
    self.genesis = genesis.block
    if let head = try store.head() {
      (clearing, system, tree) = try Self.restore(store, genesis, scheme, memory, root: head.stateRoot, makeTree)
      guard tree.root == head.stateRoot else {
        throw Self.inconsistent(
          "The ledger's records have the root \(tree.root.hex), but block \(head.height) says \(head.stateRoot.hex).")
      }
    } else {
      var fresh = ClearingHouse(
        genesis: genesis.market, chain: genesis.chain, validators: genesis.members, version: genesis.version,
        parameters: genesis.initialParameters)
      var changes: [RecordChange] = []
      fresh.sealGenesis(into: &changes)
      var freshSystem = SystemState(genesis: genesis, chain: genesis.chain, scheme: scheme)
      freshSystem.sealGenesis(into: &changes)
      var rootTree = StateTree()
      rootTree.update(changes)
      try store.commit(Self.blockZero(genesis, changes, root: rootTree.root))
      (clearing, system, tree) = (fresh, freshSystem, rootTree)
    }
    head = try Self.head(of: store)
    guard let bytes = try store.meta(LedgerMeta.history),
      let kept = try? WireReader.decode(HistoryTree.self, from: bytes)
    else { throw Self.inconsistent("The ledger's history range is missing.") }
    history = kept
    recentRoots = try Self.recentRoots(of: store)
    ballot = try store.meta(LedgerMeta.ballot).flatMap { try? WireReader.decode(OwnBallot.self, from: $0) }
  }

  /// The place of whoever has this identity key among the validators after the last block; nil for an observer.
  public func index(of key: PublicKey) -> ValidatorIndex? {
    clearing.validators.firstIndex { $0.key == key }.map { ValidatorIndex(truncatingIfNeeded: $0) }
  }

  static func inconsistent(_ message: String) -> StoreError {
    StoreError(.inconsistent, message, advice: "Run novation doctor, or restore a backup.")
  }

  private static func restore(
    _ store: any LedgerStore, _ genesis: Genesis, _ scheme: SignatureScheme, _ memory: LedgerMemory?,
    root: Digest, _ makeTree: ((borrowing ClearingHouse) throws(StoreError) -> StateTree)?
  ) throws(StoreError) -> (ClearingHouse, SystemState, StateTree) {
    var (state, system) = memory?.empty ?? empty(genesis, scheme)
    guard let memory else {
      var loading = RecordLoader()
      try store.scan { loading.load($0, $1, $2, into: &state, &system) }
      try loading.finish(&state, &system)
      let tree: StateTree = if let makeTree { try makeTree(state) } else { try StateTree(of: store) }
      return (state, system, tree)
    }
    memory.empty = (state, system)
    let records = try store.allRecords()
    if let known = memory.state(of: records, root: root) { return known }
    var loading = RecordLoader()
    for record in records {
      let goesOn: Bool = record.withBytes { key, value in
        loading.load(record.table, key, value ?? UnsafeRawBufferPointer(start: nil, count: 0), into: &state, &system)
      }
      guard goesOn else { break }
    }
    try loading.finish(&state, &system)
    return memory.keep((state, system, memory.trees.tree(over: records)), of: records, root: root)
  }

  private static func empty(_ genesis: Genesis, _ scheme: SignatureScheme) -> (ClearingHouse, SystemState) {
    let chain = genesis.chain
    return (
      ClearingHouse(restoring: genesis.market, chain: chain, parameters: genesis.initialParameters),
      SystemState(genesis: genesis, chain: chain, scheme: scheme)
    )
  }

  static func blockZero(_ genesis: Genesis, _ changes: [RecordChange], root: Digest) -> LedgerCommit {
    var history = HistoryTree()
    history.append(genesis.chain)
    let block = StoredBlock(
      height: genesis.base, hash: genesis.chain, timestamp: genesis.resume?.timestamp ?? genesis.market.time,
      stateRoot: root, proposal: [], batches: [],
      certificates: [], transactions: [], receipts: [])
    return LedgerCommit(blocks: [block], changes: changes, meta: [LedgerMeta.history: history.wireBytes])
  }

  private static func head(of store: any LedgerStore) throws(StoreError) -> FinalBlock? {
    guard let head = try store.head(), let stored = try store.block(at: head.height),
      !stored.proposal.isEmpty
    else { return nil }
    guard let block = FinalBlock(stored) else { throw inconsistent("Block \(head.height) does not decode.") }
    return block
  }

  private static func recentRoots(of store: any LedgerStore) throws(StoreError) -> [(height: Height, root: Digest)] {
    guard let head = try store.head() else { return [] }
    var roots: [(height: Height, root: Digest)] = []
    for height in (head.height.subtracting(ConsensusLimits.executionLag) ?? 0)...head.height {
      // A node starts without the root of a damaged block, as it does after state sync.
      if let block = try? store.block(at: height) { roots.append((height, block.stateRoot)) }
    }
    return roots
  }
}
