// The certified state after one block, in chunks: what a node begins with that does not execute every block before it.
//
// CKPT-1  A checkpoint is a block, the votes or the group's signature on the state after it, the history before it, and
//         the manifest of the state. Validators that the node trusts must be among the voters.
// CKPT-2  Nodes make one at a height that is the same for all, so that many can serve its chunks; the two newest are
//         kept.

public import Consensus
import Execution
import Governance
public import Ledger
public import Primitives
public import Sodium
public import Threshold
public import Wire

public struct Checkpoint: Sendable, WireCodable {
  /// A new one is made when somebody asks and the last one is older than both of these: to cut a state takes seconds.
  static let renewal: Height = 8_192
  static let pause: Instant = 10 * Duration64.minute
  /// An older one is not begun with: the blocks after it may be forgotten. At half of this it is not offered any more.
  public static let age: Height = 131_072
  /// Heights at which one may be made, counted from the chain's first.
  static let interval: UInt64 = 16
  /// Under which number an archive keeps the checkpoint itself.
  public static let place = UInt32.max
  /// BOUND-2: a larger chunk does not fit into a message, and is split.
  public static let chunkBytesMax: Int = 7 << 20

  public var proposal: Proposal
  /// Of a quorum, for the state after the block.
  public var votes: Certificate
  /// The group's signature on the same, where there is one.
  public var group: GroupCertificate?
  /// Over all blocks before this one.
  public var history: HistoryTree
  public var manifest: StateManifest

  public var height: Height { proposal.header.height }

  /// CKPT-1: what keeps it from being a certified state of the chain, as a sentence; nil where it is. Where only the
  /// group key proves it, the votes are to be held against the committee in the state (`committeeChunk`).
  public func fault(committee: Committee, groupKey: PublicKey?, scheme: SignatureScheme) -> String? {
    let (header, root) = (proposal.header, manifest.root)
    let block = header.hash(chain: committee.chain)
    guard header.view > 0, proposal.matchesFinalHeader, history.root == header.historyRoot else {
      return "an inconsistent checkpoint"
    }
    guard votes.kind == .state, votes.block == block, votes.stateRoot == root else {
      return "a checkpoint whose votes are for another block or state"
    }
    if let voters = voters(knowing: committee) {
      return votes.verify(committee: voters, scheme: scheme) ? nil : "a checkpoint without the votes of a quorum"
    }
    return isSigned(by: groupKey, chain: committee.chain)
      ? nil : "a checkpoint that neither a known committee nor the group signed"
  }

  /// SYNC-1: the committee that voted, if it is `known` or a later one with the same keys, as after an upgrade.
  func voters(knowing known: Committee) -> Committee? {
    guard votes.epoch > known.epoch else { return votes.epoch == known.epoch ? known : nil }
    // Votes on a state are signed alike in all versions (VER-5).
    let later: Committee = Committee(chain: known.chain, epoch: votes.epoch, keys: known.keys)
    return later.setHash == proposal.header.validatorSetHash && !Mutant.has(.renumberedCommitteeUnknown) ? later : nil
  }

  /// Whether `group` is what this key signed for this state.
  func isSigned(by groupKey: PublicKey?, chain: Digest) -> Bool {
    guard let group, let groupKey else { return false }
    return group.headerHash == proposal.header.hash(chain: chain) && group.height == height
      && group.stateRoot == manifest.root && group.verify(chain: chain, groupKey: groupKey)
  }

  /// The chunk whose records say who voted.
  var committeeChunk: UInt32 {
    let path = StateTree.path(table: GovernanceTable.committees, key: CommitteeKey(votes.epoch).wireBytes)
    return UInt32(truncatingIfNeeded: manifest.chunk(of: path))
  }

  /// The keys of the committee that the records of `committeeChunk` name; nil unless the votes are that committee's.
  func voters(in chunk: [UInt8], chain: Digest, scheme: SignatureScheme) -> [PublicKey]? {
    let (committees, place) = (GovernanceTable.committees, CommitteeKey(votes.epoch).wireBytes)
    var found: [UInt8]?
    try? RecordCoding.scan(chunk) { table, key, value in
      if table == committees, key.elementsEqual(place) { found = Array(value) }
      return found == nil
    }
    guard let keys = found.flatMap({ try? WireReader.decode(CommitteeRecord.self, from: $0) })?.keys,
      (1...ConsensusLimits.validators).contains(keys.count)
    else { return nil }
    return votes.verify(committee: Committee(chain: chain, epoch: votes.epoch, keys: keys), scheme: scheme) ? keys : nil
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(proposal)
    writer.write(votes)
    writer.write(group)
    writer.write(history)
    writer.write(manifest)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    proposal = try Proposal(from: &reader)
    votes = try Certificate(from: &reader)
    group = try reader.readOptional()
    history = try HistoryTree(from: &reader)
    manifest = try StateManifest(from: &reader)
  }

  /// BOUND-2: whether an encoded checkpoint has split chunks, which nodes of protocol version 1 cannot decode.
  public static func hasSplits(_ bytes: [UInt8]) -> Bool {
    var reader: WireReader = WireReader(bytes)
    do throws(WireError) {
      _ = try Proposal(from: &reader)
      _ = try Certificate(from: &reader)
      _ = try reader.readOptional(of: GroupCertificate.self)
      _ = try HistoryTree(from: &reader)
      return try StateManifest.hasSplits(&reader)
    } catch {
      return false
    }
  }
}

// MARK: - From a ledger, and into one

extension Checkpoint {
  private static func refused(_ message: String) -> StoreError { StoreError(.inconsistent, message) }

  /// CKPT-2: cuts the state after the newest block of `store`, which has this manifest, into `archive`, which is empty.
  /// The store must not go on before `begun` is called, which happens once, also where this fails.
  public init(
    of store: any LedgerStore, manifest: StateManifest, into archive: any StateArchive,
    chunkBytesMax: Int = Self.chunkBytesMax, begun: () -> Void
  ) throws(StoreError) {
    var hasBegun = false
    func begin() {
      if !hasBegun { begun() }
      hasBegun = true
    }
    defer { begin() }
    guard let head = try store.head(), let block = try store.block(at: head.height).flatMap({ FinalBlock($0) }),
      let votes = block.stateCertificate,
      let earlier = try Self.earlierHistory(in: store)
    else { throw Self.refused("There is no certified block to make a checkpoint of.") }
    guard manifest.root == head.stateRoot else {
      throw Self.refused("The manifest does not match the state after block \(head.height).")
    }
    var pieces = Pieces(archive: archive, count: manifest.subtrees.count)
    var failure: StoreError?
    try store.scan { table, key, value in
      begin()
      let chunk = StateManifest.chunk(of: StateTree.path(table: table, key: key), depth: manifest.depth)
      do throws(StoreError) {
        try pieces.add(table, key, value, to: chunk)
        return true
      } catch {
        failure = error
        return false
      }
    }
    if let failure { throw failure }
    try pieces.finish()
    let oversized: [Int] = pieces.sizes.indices.filter { pieces.sizes[$0] > chunkBytesMax }
    self.manifest = try manifest.splitting(oversized, in: archive, bytesMax: chunkBytesMax)
    (proposal, self.votes, history) = (block.proposal, votes, earlier)
    try archive.append(wireBytes, to: Self.place)
  }

  /// CKPT-5: fills a store from an archive that holds every chunk; see `StateLoading`.
  public func load(
    _ archive: any StateArchive, into store: any LedgerStore, chain: Digest, bytesMax: Int = StateLoading.bytesMax
  ) throws(StoreError) {
    var loading = try StateLoading(of: self, in: archive, for: store, chain: chain, bytesMax: bytesMax)
    while let commit = try loading.next() { try store.commit(commit) }
  }

  /// Of the block, when all records are there.
  func lastCommit(chain: Digest) -> LedgerCommit {
    let (header, hash) = (proposal.header, proposal.header.hash(chain: chain))
    var range = history
    range.append(hash)
    let block = StoredBlock(
      height: header.height, hash: hash, timestamp: header.timestamp, stateRoot: manifest.root,
      proposal: proposal.wireBytes, batches: [], certificates: Certificates(final: votes, state: votes).wireBytes,
      transactions: [], receipts: [])
    return LedgerCommit(
      blocks: [block], certificates: group.map { [StoredCertificate(height: height, bytes: $0.wireBytes)] } ?? [],
      meta: [
        LedgerMeta.history: range.wireBytes, LedgerMeta.earlierHistory: history.wireBytes, LedgerMeta.arriving: [],
      ])
  }
}

extension StateManifest {
  /// Of the state that a tree holds now. Nil never.
  public init?(of tree: StateTree, recordsPerChunk: Int = recordsPerChunk) {
    let depth = Self.depth(records: tree.count, perChunk: recordsPerChunk)
    self.init(
      (0..<1 << depth).map { chunk -> Subtree in
        let subtree = tree.subtree(chunk, depth: depth)
        // A record alone is found from every point below the one at which it is.
        if case .record(let path, _) = subtree, Self.chunk(of: path, depth: depth) != chunk { return .empty }
        return subtree
      })
  }
}

/// Records on their way into chunks, a piece at a time.
private struct Pieces {
  private static let bytesMax = 64 << 20

  let archive: any StateArchive
  private var writers: [WireWriter]
  private let pieceBytes: Int
  /// Bytes written, by chunk.
  private(set) var sizes: [Int]

  init(archive: any StateArchive, count: Int) {
    self.archive = archive
    pieceBytes = min(1 << 20, Self.bytesMax / count)
    writers = Array(repeating: WireWriter(), count: count)
    sizes = Array(repeating: 0, count: count)
  }

  mutating func add(
    _ table: TableID, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, to chunk: Int
  ) throws(StoreError) {
    RecordCoding.write(table, key, value, to: &writers[chunk])
    if writers[chunk].bytes.count >= pieceBytes { try flush(chunk) }
  }

  private mutating func flush(_ chunk: Int) throws(StoreError) {
    try archive.append(writers[chunk].bytes, to: UInt32(truncatingIfNeeded: chunk))
    sizes[chunk] += writers[chunk].bytes.count
    writers[chunk].bytes.removeAll(keepingCapacity: true)
  }

  /// Writes what is left.
  mutating func finish() throws(StoreError) { for chunk in writers.indices { try flush(chunk) } }
}
