// The headers in the proof of an older block or receipt, verified against the certified one.

import ChainModel
import Consensus
import Ledger
import Platform
import Primitives

/// Only hashes lead from the certificate to these headers. No signature of their own time is involved, so a retired key has no
/// say in them (PROOF-5).
struct ProvenAncestry {
  /// The first of the headers, or the certified one if there are none.
  let lowest: Header
  /// The state roots that the certificate and all these headers name, by height (CONS-15).
  let roots: [Height: Digest]

  /// `proof`, which is printed at `field`, has the members `headers` and perhaps `history`.
  init(_ proof: JSONValue, at field: String, below certified: CertifiedState, chain: Digest) throws(ProofFault) {
    guard let headers = proof["headers"]?.array, headers.count <= Ancestry.headersMax else {
      throw ProofFault("\(field).headers is not a list of headers")
    }
    var history = try Self.history(in: proof, at: field)
    guard history == nil || !headers.isEmpty else { throw ProofFault("\(field).history is the path of no header") }
    var above = certified.header
    var roots = [above.executedHeight: above.executedRoot]
    for place in headers.indices.reversed() {
      let header: Header = try CertifiedState.decode(["header": headers[place]], "header", "header")
      let hash = header.hash(chain: chain)
      if let path = history.take() {
        guard let depth = above.height.subtracting(header.height),
          path.proves(hash, depth: depth, under: above.historyRoot)
        else { throw ProofFault("\(field).headers.\(place) is not in the history of the certified block") }
      } else if hash != above.parentHash {
        throw ProofFault("\(field).headers.\(place) is not the parent of the block after it")
      }
      above = header
      roots[header.executedHeight] = header.executedRoot
    }
    roots[certified.header.height] = certified.stateRoot
    lowest = above
    self.roots = roots
  }

  private static func history(in proof: JSONValue, at field: String) throws(ProofFault) -> HistoryPath? {
    guard let printed = proof["history"], printed != .null else { return nil }
    let texts = printed["path"]?.array
    let siblings = texts?.prefix(UInt64.bitWidth).compactMap { $0.string.flatMap { Digest(hex: $0) } }
    guard let blocks = printed["blocks"]?.integer.flatMap({ UInt64(exactly: $0) }), let siblings,
      siblings.count == texts?.count
    else { throw ProofFault("\(field).history is not a number of blocks with a list of digests") }
    return HistoryPath(blocks: blocks, siblings: siblings)
  }
}
