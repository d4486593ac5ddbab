// Resumes a network with the same validators: one host builds the genesis, and every host installs it (RESUME-12).

public import APIModel
import Consensus
public import Execution
import Governance
import Ledger
import Node
import Platform
import Primitives
import Sodium
import Storage
import Wire

/// One stopped node's part in a resumption.
public struct Resumption {
  /// Where the node reads its genesis.
  public let genesisPath: String
  private let configurationPath: String
  private let backups: String?
  private let progress: (String) -> Void

  /// - Parameter backups: The node's folder of backups. Nil stands for the service's folder, if the node is a service's.
  public init(configurationPath: String, backups: String?, progress: @escaping (String) -> Void) throws {
    if let backups, let problem = PathProblem.find(at: backups, type: .directory) {
      throw NodeError("cannot read the backups: \(problem.text)")
    }
    self.configurationPath = configurationPath
    genesisPath = try NodeConfiguration.load(from: configurationPath).node.genesis
    self.backups = backups ?? ServiceLayout(configuration: configurationPath)?.backups
    self.progress = progress
  }

  /// The file beside a resumed genesis that holds its state: `resumed.state` for `resumed.json`.
  public static func statePath(besideGenesis path: String) -> String {
    (path.hasSuffix(".json") ? String(path.dropLast(".json".count)) : path) + ".state"
  }

  // MARK: Building the genesis

  /// Writes a genesis that resumes this host's newest state with that state's validators, and the state beside it.
  ///
  /// - Parameter draft: Makes the genesis, still without validators, from the former one.
  public func build(
    at path: String, former: String?, replacing: Bool,
    draft: (ExportedState, _ former: GenesisFile) throws -> GenesisFile
  ) throws -> (genesis: GenesisFile, report: StateReport) {
    let (document, genesis) = try GenesisFile.readWithDocument(former ?? genesisPath)
    let own = try HostState(of: node(with: genesis), backups: backups, progress: progress)
    guard let state = own.state, var report = own.report else {
      let remedy = backups.map { " or in \($0)" } ?? "; give --backups with the folder of its backups"
      throw NodeError(
        (["this host has no state to resume from in its ledger" + remedy] + own.warnings).joined(separator: "\n"))
    }
    let made = try Self.seatValidators(of: state, in: draft(state, document))
    let statePath = Self.statePath(besideGenesis: path)
    for file in [path, statePath] where !replacing && FileAccess.exists(file) {
      throw NodeError("\(file) already exists; use --force to replace it")
    }
    try FileAccess.write(state.wireBytes, to: statePath, mode: 0o600)
    try made.save(to: path, replacing: replacing)
    report.warnings = own.warnings
    return (made, report)
  }

  private static func seatValidators(of state: ExportedState, in draft: GenesisFile) throws -> GenesisFile {
    var file = draft
    for validator in StateRecords(state.records).validators {
      let address = SocketAddressText(host: validator.host, port: validator.port).description
      try file.add(.init(name: validator.name, key: validator.key.hex, address: address, data: validator.data))
    }
    return file
  }

  // MARK: Installing it

  /// Gives the node a resumed genesis and its state, and keeps what it had. Nothing changes before everything is checked.
  /// Returns warnings.
  ///
  /// - Parameters:
  ///   - isConfirmed: The operator has the new chain ID from a trusted source. That ID covers the state and the validators.
  ///   - isNew: The operator knows that the new chain has no blocks yet.
  public func install(_ document: GenesisFile, state statePath: String, isConfirmed: Bool, isNew: Bool) throws
    -> [String]
  {
    let genesis = try document.genesis()
    guard let point = genesis.resume else { throw NodeError("the genesis does not resume another chain") }
    let node = try node(with: genesis)
    let present = FileAccess.exists(genesisPath) ? try GenesisFile.read(genesisPath) : nil
    if let present, present.chain != point.chain, present.chain != genesis.chain {
      try requireUnused(present, for: point)
    }
    var warnings: [String] = []
    if try !hasLedger(node) {
      let state = try StateFile.load(statePath)
      try StateFile.require(state, named: statePath, isResumedAt: point)
      warnings = try check(state, resumedBy: genesis, isConfirmed: isConfirmed)
      try requireNoVotes(of: node, isNew: isNew)
      progress("writing the ledger")
      let unconfirmable = try StateFile.restore(state, named: statePath, into: node, isNew: true).warnings
      if isConfirmed { warnings += unconfirmable }
    }
    if present?.chain != genesis.chain { try replaceGenesis(present, by: document) }
    return warnings
  }

  private func node(with genesis: Genesis) throws -> NodeSetup {
    try NodeSetup(configurationPath: configurationPath, genesis: genesis)
  }

  /// Where the genesis of a former chain is kept.
  private func keptPath(of chain: Digest) -> String { genesisPath + ".former-" + chain.hex.prefix(8) }

  /// Whether an earlier run has made the ledger already. Throws if the node runs.
  private func hasLedger(_ node: NodeSetup) throws -> Bool {
    do {
      let store = try StateFile.openLedger(node.configuration.node.home + "/ledger", chain: node.genesis.chain)
      defer { store.close() }
      return try store.head() != nil
    } catch let error as StoreError where error.kind != .inUse {
      return false
    }
  }

  /// Another resumption of the same chain gives way to one from a later state, as long as it has no blocks.
  private func requireUnused(_ present: Genesis, for point: ResumePoint) throws {
    guard let other = present.resume, other.chain == point.chain, other.height <= point.height,
      try HostState(of: node(with: present), backups: backups, progress: progress).state == nil
    else {
      throw NodeError(
        "\(genesisPath) is the genesis of another chain than the one that is resumed, and was not replaced")
    }
  }

  /// A node gets an empty journal, and so votes at once. That is safe only if it has never run the new chain.
  private func requireNoVotes(of node: NodeSetup, isNew: Bool) throws {
    let otherwise = "use `novation restore`, with --from and a backup of that chain or with --state"
    for name in backups.map(BackupFolder.backups(in:)) ?? [] {
      let manifest = try? Backup.manifest(in: (backups ?? "") + "/" + name)
      guard manifest?.chain == node.genesis.chain.hex else { continue }
      throw NodeError("this node has run the resumed chain, as its backup \(name) shows: \(otherwise)")
    }
    let identity = try node.loadIdentityFile().file.publicKey
    guard !isNew, (try? StateFile.isFirstStart(of: node, identity)) != true else { return }
    throw NodeError(
      """
      this node has lost its ledger, so it may already have voted on the resumed chain. If no host has started that chain yet, \
      add --new-chain. Otherwise \(otherwise)
      """)
  }

  /// Requires that this host's own state leads to `state`, and that `genesis` follows from it, unless `isConfirmed`.
  private func check(_ state: ExportedState, resumedBy genesis: Genesis, isConfirmed: Bool) throws -> [String] {
    let confirm = "compare the chain ID with the other operators, and give it as --chain"
    let candidates = [genesisPath, keptPath(of: state.chain)].compactMap { try? GenesisFile.readWithDocument($0) }
    let former = candidates.first { $0.genesis.chain == state.chain }
    let own = try former.map { try HostState(of: node(with: $0.genesis), backups: backups, progress: progress) }
    let passedOver = own?.warnings.filter { own?.report?.warnings.contains($0) != true } ?? []
    guard let former, let ownState = own?.state else {
      guard !isConfirmed else { return passedOver }
      let lack =
        "this host has neither a ledger nor a signed backup that could vouch for the state: give --backups, or \(confirm)"
      throw NodeError(([lack] + passedOver).joined(separator: "\n"))
    }
    switch Self.verdict(of: ownState, on: state) {
    case .conflicting:
      throw NodeError("the state may be forged: this host has another block or state at height \(state.height)")
    case .earlier:
      let newer =
        "this host has a newer state, that after block \(ownState.height), and the genesis resumes block \(state.height)"
      guard !isConfirmed else { return passedOver + [newer] }
      throw NodeError("\(newer): run `novation genesis resume` here instead. To drop the later blocks, \(confirm)")
    case .unvouched where !isConfirmed:
      throw NodeError(
        """
        this host cannot confirm the state: it may be forged, or this host's own state, that after block \(ownState.height), \
        is too old to tell. To go on, \(confirm)
        """)
    case .unvouched, .vouched: break
    }
    guard !isConfirmed else { return passedOver }
    let draft = try GenesisFile.resume(
      state.resumePoint, former: former.document, name: nil, attempt: genesis.resumeAttempt ?? 1)
    guard try Self.seatValidators(of: state, in: draft).genesis().chain == genesis.chain else {
      throw NodeError("the genesis changes the validators or the terms: read `novation genesis show`, \(confirm)")
    }
    return passedOver
  }

  /// A host's own state counts as an invitation that was made at its block's time.
  private static func verdict(of own: ExportedState, on state: ExportedState) -> TrustPoint.Verdict {
    let point = TrustPoint(
      chain: own.chain, height: own.height, block: own.block, stateRoot: own.root(), epoch: own.proposal.header.epoch,
      validators: StateRecords(own.records).validators, groupKeys: [], madeAt: own.proposal.header.timestamp)
    if state.height > own.height, point.isExpired(at: Clock.wall) { return .unvouched }
    return point.verdict(
      height: state.height, block: state.block, stateRoot: state.root(), votes: state.votes,
      voters: state.committeeKeys(state.votes.epoch) ?? [], scheme: .ed25519)
  }

  private func replaceGenesis(_ present: Genesis?, by document: GenesisFile) throws {
    if let present {
      let bytes = try FileAccess.read(genesisPath, limit: GenesisFile.bytesMax)
      try FileAccess.write(bytes, to: keptPath(of: present.chain), mode: 0o644)
    }
    try FileAccess.write(
      Array((document.render() + "\n").utf8), to: genesisPath, mode: FileAccess.mode(of: genesisPath) ?? 0o644)
  }
}
