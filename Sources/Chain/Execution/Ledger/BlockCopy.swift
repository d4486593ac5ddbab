// SCRUB-3: all that a ledger keeps of one height, as a node sends it to a peer whose own copy is damaged.

public import Consensus
public import Ledger
public import Primitives
import Sodium
import Threshold
public import Wire

public struct BlockCopy: Hashable, Sendable, WireCodable {
  public static let bytesMax: Int = 256 << 20

  public var block: StoredBlock
  /// Empty for the genesis.
  public var events: [UInt8]
  /// The group's; empty if the node has none for this height.
  public var certificate: [UInt8]

  /// Nil unless the ledger has all of it. One that began with a state lacks the contents of its first block (CKPT-5).
  public init?(at height: Height, in store: any LedgerStore) throws(StoreError) {
    guard var block = try store.block(at: height) else { return nil }
    // STORE-1: older releases kept the certificates of a proposal, which differ from node to node.
    if let proposal = try? WireReader.decode(Proposal.self, from: block.proposal) {
      block.proposal = proposal.asStored.wireBytes
    }
    self.block = block
    events = try store.events(at: height) ?? []
    certificate = try store.certificate(at: height)?.bytes ?? []
    let hasContents = try store.firstHeight() ?? .max < height && !events.isEmpty
    guard hasContents || block.proposal.isEmpty else { return nil }
  }

  /// Of everything that is the same on all honest nodes: all but the certificates.
  public var contentHash: Digest {
    var common = self
    (common.block.certificates, common.certificate) = ([], [])
    return Blake2b.hash(common.wireBytes)
  }

  /// Gives copies of one content the best valid certificates that any of them has, so that nobody can withhold one that an
  /// honest sender has. Nil if none has valid votes. `committee` ordered the block.
  public static func merging(_ copies: [BlockCopy], committee: Committee, groupKey: PublicKey?) -> BlockCopy? {
    let ranked = copies.compactMap { copy in copy.rankOfVotes(in: committee).map { (copy: copy, rank: $0) } }
    guard var best = ranked.min(by: { $0.rank < $1.rank })?.copy else { return nil }
    best.certificate = copies.first { $0.isCertified(by: groupKey, chain: committee.chain) }?.certificate ?? []
    return best
  }

  /// Lower is better: votes on the block's own state, then the nearest votes that make it final. Nil if they are invalid.
  private func rankOfVotes(in committee: Committee) -> (Int, View)? {
    if block.proposal.isEmpty { return block.certificates.isEmpty ? (0, 0) : nil }
    guard let header = (try? WireReader.decode(Proposal.self, from: block.proposal))?.header,
      let held = try? WireReader.decode(Certificates.self, from: block.certificates),
      held.final.provesFinality, held.final.block == block.hash || held.final.view > header.view,
      held.final.verify(committee: committee, scheme: .ed25519)
    else { return nil }
    guard let state = held.stateVotes(of: block.hash) else { return (1, held.final.view) }
    guard state.kind == .state, state.block == block.hash, state.stateRoot == block.stateRoot,
      state == held.final || state.verify(committee: committee, scheme: .ed25519)
    else { return nil }
    return (0, held.final.view)
  }

  private func isCertified(by key: PublicKey?, chain: Digest) -> Bool {
    guard let key, let signed = try? WireReader.decode(GroupCertificate.self, from: certificate) else { return false }
    return signed.height == block.height && signed.headerHash == block.hash && signed.stateRoot == block.stateRoot
      && signed.verify(chain: chain, groupKey: key)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(block)
    writer.write(bytes: events)
    writer.write(bytes: certificate)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    block = try StoredBlock(from: &reader)
    events = try reader.readBytes(limit: Self.bytesMax)
    certificate = try reader.readBytes(limit: 1 << 10)
  }
}
