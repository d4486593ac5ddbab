// Reads what stands behind a stored receipt: its transaction, and its way to a certificate (PROOF-1 and PROOF-2 of
// docs/spec/cryptography/proofs.md). Every walk over the ledger is bounded.

public import ClearingModel
import Consensus
import Gossip
public import Ledger
public import Primitives
import Wire

public struct ReceiptReader: Sendable {
  /// PROOF-2: the most that one search for a transaction reads below its receipt's block.
  public static let searchBlocksMax: Int = 4096
  public static let searchBytesMax: Int = 64 << 20

  /// What vouches for the state root after a receipt's block.
  public struct Route: Sendable {
    /// The certificate must be of this block or, if its header is what vouches, of a later one.
    public let height: Height
    fileprivate let roots: ReceiptInclusion.RecentRoots?
  }

  private let store: any LedgerStore
  private let underlyings: [UnderlyingTerms]

  /// `underlyings` are those of the genesis.
  public init(store: any LedgerStore, underlyings: [UnderlyingTerms]) {
    self.store = store
    self.underlyings = underlyings
  }

  // MARK: Transactions

  /// A transaction, from the batches of its receipt's block or, if it was held (SEAL-8), of an earlier one. Nil means that it
  /// is pruned or out of reach, and says nothing about its outcome.
  public func bytes(of hash: Digest, in last: StoredBlock) throws(StoreError) -> [UInt8]? {
    var (block, blocksLeft, bytesLeft) = (last, Self.searchBlocksMax, Self.searchBytesMax)
    while true {
      for batch in block.batches {
        let transactions = (try? WireReader.decode(LaneBatch.self, from: batch))?.transactions ?? []
        if let found = transactions.first(where: { TransactionCheck.hash(of: $0) == hash }) { return found }
      }
      guard blocksLeft > 0, bytesLeft > 0, block.height > 0, let parent = try store.block(at: block.height - 1) else {
        return nil
      }
      (block, blocksLeft, bytesLeft) = (parent, blocksLeft - 1, bytesLeft - parent.expectedBytes)
    }
  }

  /// The transaction behind a receipt. It tells the sides of the orders, and what a repeated client ID stood for.
  public func signedBytes(of outcome: TransactionOutcome, in block: StoredBlock) throws(StoreError) -> [UInt8]? {
    guard outcome.sealed == nil else { return nil }
    return try bytes(of: outcome.hash, in: block)
  }

  // MARK: Proofs

  /// `certified` is a height with a certificate that is not below `height`. Nil if the ledger has nothing that vouches
  /// for the root, which before version 3 can stay so.
  public func route(to height: Height, certified: Height) throws(StoreError) -> Route? {
    if certified == height { return Route(height: height, roots: nil) }
    if let roots = try roots(at: certified, holding: height) { return Route(height: certified, roots: roots) }
    // CONS-15: the last of these names a later root than that of `height`.
    for next in height + 1...height + ConsensusLimits.executionLag + 1 {
      guard let named = try store.header(at: next)?.executedHeight else { return nil }
      if named == height { return Route(height: next, roots: nil) }
      if let roots = try roots(at: named, holding: height) { return Route(height: next, roots: roots) }
    }
    return nil
  }

  /// Nil if the receipt is not in the ledger. An `Ancestry` leads on from the route's block to a later certificate.
  public func inclusion(of place: TransactionPlace, by route: Route) throws(StoreError) -> ReceiptInclusion? {
    let index = Int(place.index)
    guard
      let block = try store.block(at: place.height), let events = try store.events(at: place.height),
      index < block.receipts.count, let recordPath = Self.paths(of: block)?.record
    else { return nil }
    let amendments = try store.record(table: ClearingTable.amendments, key: SingletonKey().wireBytes)
      .flatMap { try? WireReader.decode(MarketAmendments.self, from: $0) }
    let underlyings = amendments?.underlyings(after: underlyings, at: place.height) ?? underlyings
    let record = BlockRecord(
      height: place.height, receipts: UInt32(truncatingIfNeeded: block.receipts.count),
      receiptsRoot: ReceiptTree.root(block.receipts), events: BlockEvents.hash(of: events), underlyings: underlyings)
    var inclusion = ReceiptInclusion(
      outcome: block.receipts[index], path: ReceiptTree.path(to: index, of: block.receipts), record: record,
      recordPath: recordPath)
    if let outcome = try? WireReader.decode(TransactionOutcome.self, from: inclusion.outcome) {
      inclusion.signed = try signedBytes(of: outcome, in: block)
    }
    inclusion.roots = route.roots
    return inclusion
  }

  private func roots(at state: Height, holding height: Height) throws(StoreError) -> ReceiptInclusion.RecentRoots? {
    guard state > height, let block = try store.block(at: state), let roots = Self.paths(of: block)?.roots else {
      return nil
    }
    return roots.record.root(at: height) == nil ? nil : roots
  }

  /// Decodes `ExecutedBlock.receiptsProof`.
  private static func paths(of block: StoredBlock) -> (record: StateProof, roots: ReceiptInclusion.RecentRoots?)? {
    var reader = WireReader(block.receiptsProof)
    guard let recordPath = try? StateProof(from: &reader) else { return nil }
    guard let record = try? RecentRootsRecord(from: &reader), let path = try? StateProof(from: &reader) else {
      return (recordPath, nil)
    }
    return (recordPath, ReceiptInclusion.RecentRoots(height: block.height, record: record, path: path))
  }
}
