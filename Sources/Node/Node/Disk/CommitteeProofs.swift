// LINK-12: the last block that each replaced group key certified, from the ledger's history or from a note that outlasts it.

public import ChainModel
import Consensus
import Execution
public import Ledger
public import Primitives
public import Storage
import Threshold
import Wire

public struct CommitteeProofs {
  private let store: LMDBStore
  private let successions: StoredSuccessions

  public init(in store: LMDBStore) {
    self.store = store
    successions = StoredSuccessions(in: store)
  }

  /// For the succession that introduced this generation. Nil if the ledger never held a certificate of the key before it.
  public func proof(for generation: UInt32) throws(StoreError) -> CommitteeProof? {
    guard generation > 0, try successions.succession(generation) != nil else { return nil }
    if let stored = try last(in: try heights(before: generation)) { return stored }
    return try store.meta(Self.note(generation)).flatMap { try? WireReader.decode(CommitteeProof.self, from: $0) }
  }

  /// Notes the proofs that pruning below `end` would take away. The present key counts too, since it may be lost already.
  public func keep(below end: Height) throws(StoreError) {
    let firstKept: Height? = try store.certificate(covering: end)?.height
    let newest = try successions.generation(at: end)
    let oldest = min(newest, try successions.generation(at: try store.firstHeight() ?? 0))
    var notes: [String: [UInt8]] = [:]
    for generation in (oldest + 1)...(newest + 1) {
      let heights: Range<Height> = try heights(before: generation)
      guard heights.upperBound <= firstKept ?? .max, let proof = try last(in: heights.clamped(to: 0..<end)) else {
        continue
      }
      notes[Self.note(generation)] = proof.wireBytes
    }
    if !notes.isEmpty { try store.commit(LedgerCommit(meta: notes)) }
  }

  private static func note(_ generation: UInt32) -> String { "committeeProof/\(generation)" }

  /// What the key before this generation may have certified.
  private func heights(before generation: UInt32) throws(StoreError) -> Range<Height> {
    let start: Height = try successions.succession(generation - 1)?.activatedAt ?? 0
    return start..<max(start, try successions.succession(generation)?.activatedAt ?? .max)
  }

  /// Of the highest certificate in the range, found by bisection.
  private func last(in heights: Range<Height>) throws(StoreError) -> CommitteeProof? {
    var (rest, found): (Range<Height>, StoredCertificate?) = (heights, nil)
    guard let first = try store.certificate(covering: rest.lowerBound), rest.contains(first.height) else { return nil }
    while !rest.isEmpty {
      let middle: Height = rest.lowerBound + (rest.upperBound - rest.lowerBound) / 2
      if let next = try store.certificate(covering: middle), next.height < rest.upperBound {
        (rest, found) = ((next.height + 1)..<rest.upperBound, next)
      } else {
        rest = rest.lowerBound..<middle
      }
    }
    guard let found, let certificate = try? WireReader.decode(GroupCertificate.self, from: found.bytes),
      let block = try store.block(at: found.height),
      let proposal = try? WireReader.decode(Proposal.self, from: block.proposal)
    else { return nil }
    return CommitteeProof(certificate: certificate, header: proposal.header)
  }
}
