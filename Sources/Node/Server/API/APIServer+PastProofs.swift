// Proves stored blocks and receipts under the present group key, however many keys have been retired since (PROOF-5 and PROOF-7
// of docs/spec/cryptography/proofs.md).

import APIModel
import ChainModel
import Clearing
import Execution
import HTTPTypes
import Ledger
import Node
import Primitives
import Replica
import Storage
import Threshold

extension APIServer {
  /// Beyond this many headers, a history path is much shorter. It is used from here on only across a change of key, because
  /// verifiers of release 0.6.0 follow parent links alone.
  private static let headersWorthListing: Int = 16

  private var receipts: ReceiptReader { ReceiptReader(store: host.store, underlyings: info.genesis.market.underlyings) }

  /// The height from which the present key certifies, if that is above `height`.
  ///
  /// PROOF-7: a new key gets a few seconds for its first signature. If the network has halted before that, the newest key that
  /// has signed counts as the present one.
  func startOfPresentKey(above height: Height) async throws -> Height? {
    let starts = try await host.readSpeculative { $0.keySchedule.successions.map(\.activatedAt) }.filter { $0 > height }
    guard let newest = starts.last else { return nil }
    let isHalted = try await isBeyondCertificates(ReadOptions(consistency: .local))
    if await host.waitProven(newest, timeout: isHalted ? 0 : Self.readTimeout) { return newest }
    let certified = try host.store.latestCertificate()?.height ?? 0
    return starts.last { $0 <= certified }
  }

  /// The first certificate of the present key that covers a block, and the way to it.
  func blockProof(_ height: Height) async throws -> BlockProofDocument {
    let keyStart = try await startOfPresentKey(above: height)
    guard let certificate = try await proof(of: keyStart ?? height) else { throw Self.notCertified(height) }
    // The header that names the block's state root goes with it.
    let naming = try receipts.route(to: height, certified: certificate.height)?.height ?? height
    let last = naming < certificate.height ? naming : height
    let plainMax = keyStart == nil ? BlockProofDocument.headersMax : Self.headersWorthListing
    var reader = AncestryReader(store: host.store, base: info.genesis.base)
    guard let ancestry = try reader.ancestry(of: height...last, certified: certificate.height, plainMax: plainMax)
    else {
      throw APIError(
        .serviceUnavailable, "notCertified",
        "this node cannot link block \(height) to a certificate of the present key",
        hint: "Retry later, or use a node with full history.")
    }
    return BlockProofDocument(ancestry, certificate: certificate)
  }

  /// The receipt's way to a certificate of the present key, at its height or a later one (PROOF-1). Nil if there is no certificate
  /// or no way to it: a certificate alone proves the block, but not what it did (PROOF-4).
  func receiptProof(_ height: Height, _ index: Int) async throws -> CertificateDocument? {
    guard await host.waitProven(height, timeout: Self.readTimeout) else { return nil }
    let place = TransactionPlace(height: height, index: UInt32(truncatingIfNeeded: index))
    if let fresh = try await freshProof(of: place) { return fresh }
    if let keyStart = try await startOfPresentKey(above: height) {
      guard let present = try await proof(of: keyStart) else { return nil }
      // Before version 3, a root can be in no header. Only a certificate of its own time proves such a receipt.
      if let route = try await offLoop({ try receipts.route(to: height, certified: present.height) }) {
        return try await offLoop {
          try await prove(place, by: route, under: present, plainMax: Self.headersWorthListing)
        }
      }
    }
    guard let covering = try await proof(of: height) else { return nil }
    guard covering.height > height else { return try await prove(place, covering: covering) }
    return try await offLoop { try await prove(place, covering: covering) }
  }

  private func prove(_ place: TransactionPlace, covering: CertificateDocument) async throws -> CertificateDocument? {
    guard let route = try receipts.route(to: place.height, certified: covering.height) else { return nil }
    return try await prove(place, by: route, under: covering, plainMax: Ancestry.headersMax)
  }

  private func prove(
    _ place: TransactionPlace, by route: ReceiptReader.Route, under certificate: CertificateDocument, plainMax: Int
  ) async throws -> CertificateDocument? {
    guard var document = route.height <= certificate.height ? certificate : try await proof(of: route.height) else {
      return nil
    }
    var reader = AncestryReader(store: host.store, base: info.genesis.base)
    let naming = route.height...route.height
    guard let ancestry = try reader.ancestry(of: naming, certified: document.height, plainMax: plainMax),
      let inclusion = try receipts.inclusion(of: place, by: route)
    else { return nil }
    document.add(inclusion, through: ancestry)
    return document
  }
}
