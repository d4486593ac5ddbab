// Proves a receipt from memory, while its block is still on its way into the ledger.

import APIModel
import Clearing
import Consensus
import Execution
import Ledger
import Node
import Primitives
import Replica
import Storage
import Threshold

extension APIServer {
  /// Every remote order waits for its proof. Reading that from the ledger would cost each of them a commit with two syncs, and the
  /// node its grouped commits (STORE-3). Nil unless the block has a certificate of its own, and is not stored yet.
  func freshProof(of place: TransactionPlace) async throws -> CertificateDocument? {
    let height = place.height
    guard try host.store.head()?.height ?? 0 < height, let certificate = await host.recentCertificate(at: height)
    else { return nil }
    let (blocks, groupKey) = try await host.readSpeculative { ($0.unstoredBlocks, $0.keySchedule.active?.groupKey) }
    // Around a replacement of the group key, only the ledger knows which key has signed.
    guard let block = blocks.first(where: { $0.height == height }), let groupKey,
      certificate.verify(chain: info.genesis.chain, groupKey: groupKey)
    else { return nil }
    let receipts = ReceiptReader(
      store: LedgerView(host.store, adding: blocks), underlyings: info.genesis.market.underlyings)
    guard let route = try receipts.route(to: height, certified: height),
      let inclusion = try receipts.inclusion(of: place, by: route)
    else { return nil }
    var document = CertificateDocument(
      certificate, header: block.proposal.header, chain: info.genesis.chain, groupKey: groupKey)
    document.add(inclusion)
    return document
  }
}
