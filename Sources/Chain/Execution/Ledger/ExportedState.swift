// The last final state of a chain as one file, so that another genesis can go on from it (RESUME-1 to RESUME-4).
//
// RESUME-1  A state is exported with the block it belongs to, and with the votes on it or, if no quorum cast any, with
//           those that made the block final.
// RESUME-2  It counts only where the group signed this very state, or where something else that the operator chose vouches
//           for it. Identity keys are never erased, so the votes of a committee prove nothing by themselves: not even if the
//           group signed another block of that committee, which may have been replaced since.
// RESUME-3  A genesis that goes on names the former chain, its last block, the root and the group key. Its own block
//           stands at the next height, its validators are the next committee, and they make a group key of their own.
// RESUME-4  Everything but the committee, its changes under way, who stands by, its health, its observations and its
//           key goes on as it was. What was signed for the former chain is void in the new one.

public import Consensus
import Governance
public import Ledger
public import Primitives
public import Sodium
public import Threshold
public import Wire

public struct ExportedState: Sendable, WireCodable {
  /// The first bytes of a file.
  public static let magic = Array("novation-state/1\n".utf8)
  private static let recordsMax = 1 << 30

  public var chain: Digest
  public var proposal: Proposal
  /// Of a quorum: for the state after the block if `hasStateVotes`, and otherwise for the order of this block or a later one.
  public var votes: Certificate
  /// The group's signature on the same, where it was made in time.
  public var group: GroupCertificate?
  /// Release 0.5.0 wrote this after the records of a state that the group did not sign. It proves nothing about the state, and is
  /// kept only so that such a file opens and encodes as it was.
  private var committeeProof: CommitteeProof?
  /// Every record after the block, ascending by table and key.
  public var records: [RecordChange]

  public init(
    chain: Digest, proposal: Proposal, votes: Certificate, group: GroupCertificate?, records: [RecordChange]
  ) {
    self.chain = chain
    self.proposal = proposal
    self.votes = votes
    self.group = group
    self.records = records
  }

  /// RESUME-1: of a ledger's newest block. Throws `missing` where that is genesis.
  public init(of store: any LedgerStore, chain: Digest) throws(StoreError) {
    try self.init(of: store, chain: chain, at: try store.head()?.height ?? 0, records: try store.allRecords())
  }

  /// `records` are those after the block at `height`.
  init(of store: any LedgerStore, chain: Digest, at height: Height, records: [RecordChange]) throws(StoreError) {
    guard let stored = try store.block(at: height), let block = FinalBlock(stored) else {
      throw StoreError(.missing, "The ledger has no block after its genesis.")
    }
    let votes = block.stateCertificate ?? block.certificate
    let group = try store.certificate(at: height).flatMap {
      try? WireReader.decode(GroupCertificate.self, from: $0.bytes)
    }
    self.init(chain: chain, proposal: block.proposal, votes: votes, group: group, records: records)
  }

  public var height: Height { proposal.header.height }
  public var block: Digest { proposal.header.hash(chain: chain) }

  /// Whether `votes` are on this block's state. The last blocks before a halt often have none, and neither have most blocks of a
  /// busy time (STORE-7).
  public var hasStateVotes: Bool { votes.kind == .state && votes.block == block }

  /// Root over the records.
  public func root() -> Digest {
    var tree = StateTree()
    tree.update(records)
    return tree.root
  }

  /// The value of one record.
  public func value(table: TableID, key: [UInt8]) -> [UInt8]? {
    var (low, high) = (0, records.count)
    while low < high {
      let middle = low + (high - low) / 2
      if RecordCoding.precedes(records[middle], table, key) { low = middle + 1 } else { high = middle }
    }
    guard low < records.count, records[low].table == table, records[low].key == key else { return nil }
    return records[low].value
  }

  /// As the records name it; nil before the first key.
  public var groupKey: PublicKey? {
    value(table: SystemTables().keys.id, key: SystemKey().wireBytes)
      .flatMap { try? WireReader.decode(KeyScheduleRecord.self, from: $0) }?.schedule.active?.groupKey
  }

  /// As the records name them.
  public func committeeKeys(_ number: Epoch) -> [PublicKey]? {
    value(table: GovernanceTable.committees, key: CommitteeKey(number).wireBytes)
      .flatMap { try? WireReader.decode(CommitteeRecord.self, from: $0) }?.keys
  }

  /// What a genesis says that goes on from here. The committee is found by its votes: it was the last one.
  public var resumePoint: ResumePoint {
    ResumePoint(
      chain: chain, height: height, block: block, timestamp: proposal.header.timestamp, stateRoot: root(),
      groupKey: groupKey ?? .zero, committee: lastCommittee + 1)
  }

  private var lastCommittee: Epoch {
    var last: Epoch = 0
    let table = GovernanceTable.committees
    for record in records where record.table == table {
      if let key = try? WireReader.decode(CommitteeKey.self, from: record.key) { last = max(last, key.number) }
    }
    return last
  }

  /// RESUME-2: whom to believe.
  public enum Anchor: Sendable {
    /// The chain's genesis: its validators certified the state. They can do so for a false one after they have left.
    case genesis(Genesis)
    /// A group key: it signed this very state, or the key did that the state's certified successions lead to from it.
    case groupKey(PublicKey)
    /// A ledger in which a trusted node checked every block: what it holds at that height.
    case ledger(block: Digest, stateRoot: Digest)
  }

  /// The options that vouch for a state without any signature, as the object of "give".
  public static let otherAnchors: String =
    "--config of a stopped node whose ledger you trust, or --block and --state-root from operators whom you trust"

  /// Whether `key` signed this block, and `root` as the state after it.
  public func isSigned(by key: PublicKey, root: Digest) -> Bool {
    guard let group, group.headerHash == block, group.stateRoot == root else { return false }
    return group.verify(chain: chain, groupKey: key)
  }

  /// REKEY-8: follows the successions in the records from a trusted key, as far as each is certified and in force.
  private func newestKey(from trusted: PublicKey) -> PublicKey {
    var key = trusted
    var generation: UInt32 = 1
    while value(of: .succession(generation)) != nil {
      let certified = value(of: .certifiedSuccession(generation)).flatMap {
        try? WireReader.decode(CertifiedSuccession.self, from: $0)
      }
      if let certified, certified.oldKey == key, certified.isSigned(chain: chain) { key = certified.next.newKey }
      generation += 1
    }
    return key
  }

  private func value(of name: RecordName) -> [UInt8]? { value(table: name.table, key: name.key) }

  /// RESUME-2: what keeps it from being the certified state of its chain, as a sentence; nil where it is.
  public func fault(anchor: Anchor, scheme: SignatureScheme) -> String? {
    let (root, block) = (root(), block)
    guard height > 0 else { return "it is a genesis state" }
    guard !hasStateVotes || votes.stateRoot == root else {
      return "the votes do not match the block or the records, whose root is \(root.hex)"
    }
    switch anchor {
    case .genesis(let genesis):
      guard genesis.chain == chain else {
        return "the state belongs to chain \(chain.hex), but the genesis is for another chain"
      }
      guard hasStateVotes else {
        return "the file has no votes on this state, so the genesis cannot vouch for it: give \(Self.otherAnchors)"
      }
      // VER-3: an upgrade gives the validators of the genesis a later number.
      let committee = Committee(chain: chain, epoch: votes.epoch, keys: genesis.committee.keys)
      guard votes.epoch == genesis.committee.epoch || committee.setHash == proposal.header.validatorSetHash else {
        return "it was certified by a later committee, which the genesis cannot identify: give \(Self.otherAnchors)"
      }
      guard votes.verify(committee: committee, scheme: scheme) else {
        return "the votes are not from a quorum of the genesis's validators"
      }
    case .groupKey(let key):
      guard group != nil else {
        return "the group did not sign this state, so its key cannot vouch for it. Instead give \(Self.otherAnchors)"
      }
      guard isSigned(by: newestKey(from: key), root: root) else {
        return "the signature is invalid for this state and group key"
      }
    case .ledger(let trusted, let trustedRoot):
      guard trusted == block, trustedRoot == root else {
        return "it has another block or state at height \(height) than the trusted one"
      }
      guard hasStateVotes else { return nil }
      guard let keys = committeeKeys(votes.epoch), (1...ConsensusLimits.validators).contains(keys.count),
        votes.verify(committee: Committee(chain: chain, epoch: votes.epoch, keys: keys), scheme: scheme)
      else { return "the votes are not from a quorum of committee \(votes.epoch)" }
    }
    return nil
  }

  /// RESUME-2: how a ledger of the same chain shows that this state is false, as a sentence. Nil does not mean that it is true:
  /// the ledger may end below it or have pruned it, and a forger chooses the height and the committee.
  public func contradiction(in store: any LedgerStore, root: Digest) throws(StoreError) -> String? {
    if let own = try store.block(at: height) {
      return own.hash == block && own.stateRoot == root ? nil : "has another block or state at height \(height)"
    }
    guard let head = try store.head(), head.height < height,
      let last = try store.block(at: head.height).flatMap({ FinalBlock($0) })?.proposal.header,
      last.epoch > proposal.header.epoch
    else { return nil }
    return "shows that committee \(proposal.header.epoch), which made the state, was replaced before height \(height)"
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(raw: Self.magic)
    writer.write(chain)
    writer.write(proposal)
    writer.write(votes)
    writer.write(group)
    writer.write(UInt32(truncatingIfNeeded: records.count))
    for record in records { RecordCoding.write(record, to: &writer) }
    if let committeeProof { writer.write(committeeProof) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    guard try reader.read(raw: Self.magic.count) == Self.magic else { throw reader.invalid("exported state") }
    chain = try reader.readBytes32()
    proposal = try Proposal(from: &reader)
    votes = try Certificate(from: &reader)
    group = try reader.readOptional()
    let count = try reader.readCount(limit: Self.recordsMax)
    var records: [RecordChange] = []
    records.reserveCapacity(min(count, reader.remaining / 9))
    for _ in 0..<count { records.append(try RecordCoding.read(after: records.last, from: &reader)) }
    self.records = records
    if reader.remaining > 0 { committeeProof = try CommitteeProof(from: &reader) }
  }
}
