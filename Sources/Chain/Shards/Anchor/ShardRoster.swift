// SHARD-1: which shards there are, and how a new one is admitted.

import Clearing
import Ledger
import Primitives

struct ShardRoster: StateTables {
  private var directories: Table<SingletonKey, ShardDirectory> = Table(id: ShardTable.directory, since: 2)
  private var proposals: Table<ShardKey, ShardProposal> = Table(id: ShardTable.proposals, since: 2)
  private var shards: Table<ShardKey, ShardRecord> = Table(id: ShardTable.shards, since: 2)

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&directories), visitor.list(&proposals), visitor.list(&shards))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  /// False on a network where no shard was ever registered.
  var isInUse: Bool { directories.count > 0 }

  private(set) var directory: ShardDirectory {
    get { directories[SingletonKey()] ?? ShardDirectory() }
    set { directories.put(newValue, for: SingletonKey()) }
  }

  func shard(_ id: Digest) -> ShardRecord? { shards[ShardKey(id)] }

  func proposal(_ terms: Digest) -> ShardProposal? { proposals[ShardKey(terms)] }

  /// Ascending by chain id. Scans the table.
  var all: [ShardRecord] {
    var found: [ShardRecord] = []
    shards.forEach { _, _, shard in found.append(shard) }
    return found.sorted { $0.id < $1.id }
  }

  var vaultBalances: Int128 {
    var sum: Int128 = 0
    shards.forEach { _, _, shard in sum += Int128(shard.vault.balance) }
    return sum
  }

  /// Frees the shard's place once no checkpoint of it is left to decide.
  mutating func store(_ shard: ShardRecord) {
    guard shard != shards[ShardKey(shard.id)] else { return }
    invariant(shard.hasOrderedMarks, "a shard's checkpoints are out of order, or have executed an unsent message")
    invariant(shard.hasSoundVault, "a vault has paid more than it held")
    invariant(self.shard(shard.id).map(shard.succeeds) == true, "a shard's status, acceptance or totals went backwards")
    shards.put(shard, for: ShardKey(shard.id))
    if !shard.status.isActive, directory.active.contains(shard.id) { directory.active.removeAll { $0 == shard.id } }
  }

  // MARK: Admission

  /// Returns the shard if this approval admits it.
  mutating func register(_ terms: ShardTerms, by key: PublicKey, in block: inout AnchorBlock) throws(Rejection)
    -> ShardRecord?
  {
    let electorate: Set<PublicKey> = try block.requireVoter(key)
    guard terms.fault(isTestNetwork: block.house.genesis.network == "test") == nil, terms.chain != block.house.chain
    else { throw Rejection(.badTerms) }
    if let obstacle = obstacle(to: terms) { throw Rejection(obstacle) }
    let hash: Digest = terms.hash
    if proposal(hash) == nil {
      dropProposals { !electorate.contains($0.proposer) }
      let own: [ShardProposal] = directory.proposals.compactMap { proposal($0.id) }.filter { $0.proposer == key }
      if own.count >= ShardLimits.proposalsPerValidatorMax { dropProposals { $0.terms == own[0].terms } }
      proposals.put(ShardProposal(terms: terms, proposer: key), for: ShardKey(hash))
      directory.proposals.append(ShardDirectory.Entry(id: hash, name: terms.name))
    }
    return try approve(hash, by: key, in: &block)
  }

  /// Returns the shard if this approval admits it.
  mutating func approve(_ terms: Digest, by key: PublicKey, in block: inout AnchorBlock) throws(Rejection)
    -> ShardRecord?
  {
    let electorate: Set<PublicKey> = try block.requireVoter(key)
    guard var proposal = proposal(terms) else {
      let isAdmitted: Bool = directory.active.contains { shard($0)?.terms.hash == terms }
      throw Rejection(isAdmitted ? .alreadyDecided : .unknownShard)
    }
    if let obstacle = obstacle(to: proposal.terms) { throw Rejection(obstacle) }
    let isRepeated: Bool = proposal.approvals.choice(of: key) != nil
    proposal.approvals.cast(Ballot.yes, by: key, electorate: electorate)
    if block.isApproved(proposal) { return admit(proposal.terms, in: &block) }
    guard !isRepeated else { throw Rejection(.alreadyVoted) }
    proposals.put(proposal, for: ShardKey(terms))
    return nil
  }

  /// Nil unless the anchor's validators have changed. Then: the shards that the new committee's approvals admit.
  mutating func followValidators(in block: inout AnchorBlock) -> [ShardRecord]? {
    let validators: [PublicKey] = block.house.validators
    guard validators != directory.validators else { return nil }
    directory.validators = validators
    var admitted: [ShardRecord] = []
    for entry in directory.proposals {
      guard let proposal = proposal(entry.id), block.isApproved(proposal),
        obstacle(to: proposal.terms) == nil
      else { continue }
      admitted.append(admit(proposal.terms, in: &block))
    }
    return admitted
  }

  private func obstacle(to terms: ShardTerms) -> RejectionCode? {
    let directory: ShardDirectory = directory
    guard shard(terms.chain) == nil, !directory.active.contains(where: { shard($0)?.terms.name == terms.name }) else {
      return .alreadyExists
    }
    let isListable: Bool = directory.shards.count < ShardLimits.listedShardsMax || oldestFinished != nil
    return directory.active.count < ShardLimits.activeShardsMax && isListable ? nil : .limitReached
  }

  private var oldestFinished: Int? { directory.shards.firstIndex { shard($0.id)?.status == .finished } }

  private mutating func admit(_ terms: ShardTerms, in block: inout AnchorBlock) -> ShardRecord {
    dropProposals { $0.terms.chain == terms.chain || $0.terms.name == terms.name }
    if directory.shards.count == ShardLimits.listedShardsMax, let oldest = oldestFinished {
      directory.shards.remove(at: oldest)
    }
    directory.shards.append(ShardDirectory.Entry(id: terms.chain, name: terms.name))
    directory.active.append(terms.chain)
    let shard: ShardRecord = ShardRecord(terms: terms, at: block.now)
    shards.put(shard, for: ShardKey(shard.id))
    block.emit(.shardAdmitted, shard, detail: terms.hash)
    return shard
  }

  private mutating func dropProposals(where isDropped: (ShardProposal) -> Bool) {
    let dropped: Set<Digest> = Set(directory.proposals.map(\.id).filter { proposal($0).map(isDropped) ?? true })
    guard !dropped.isEmpty else { return }
    for id in dropped.sorted() { proposals.remove(ShardKey(id)) }
    directory.proposals.removeAll { dropped.contains($0.id) }
  }
}

extension ShardRecord {
  fileprivate func succeeds(_ earlier: ShardRecord) -> Bool {
    status.rawValue >= earlier.status.rawValue && accepted.number >= earlier.accepted.number
      && messagesSent >= earlier.messagesSent && vault.deposited >= earlier.vault.deposited
      && vault.paid >= earlier.vault.paid && (earlier.payouts == nil || payouts == earlier.payouts)
  }
}
