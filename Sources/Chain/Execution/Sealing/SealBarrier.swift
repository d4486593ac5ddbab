// The barrier between the close of a batch and its opening (SEAL-8 to SEAL-10 of docs/spec/protocol/sealing.md).
//
// While the engine's queue is locked, each block passes through here before the engine sees it. The barrier collects share
// bundles, keeps the block's transactions back, and hands them over together with the plain texts once there are enough
// bundles. `BarrierRule` makes the decisions. All tables are empty whenever the state is not locked.

public import Clearing
import CommitteeKey
import Consensus
public import Ledger
import Primitives
import SealQueue
import Threshold
import Wire

public struct SealBarrier: StateTables {
  /// SEAL-8: the most bytes of transactions that one validator's lane can have held.
  public static let heldBytesMax: Int = 8 << 20

  /// What the engine gets from a block on a locked state.
  struct Passage {
    var verdict: BatchVerdict
    var transactions: [TransactionInput] = []
    /// The transactions that were kept back, and those that found their lane's share full.
    var held: [Digest] = []
    var dropped: [BarrierReport.Dropped] = []
  }

  private struct Tables: StateTables {
    /// By the holder's identity key.
    var shares: Table<AccountKey, VerifiedShares> = Table(id: TableID(75), since: 2)
    var held: Table<HeldKey, HeldRecord> = Table(id: TableID(76), since: 2)
    var validators: Table<AccountKey, WaitRecord> = Table(id: TableID(77), since: 2)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (visitor.list(&shares), visitor.list(&held), visitor.list(&validators))
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  private var tables: Tables = Tables()

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  // MARK: Reading

  /// The held transactions, in the order of the chain.
  public var heldTransactions: [TransactionInput] {
    (0..<tables.held.count).flatMap { tables.held[HeldKey($0)]?.transactions ?? [] }
  }

  /// The members whose bundle has been accepted.
  var bundleSenders: Set<AccountID> {
    var senders: Set<AccountID> = []
    tables.shares.forEach { key, _, _ in senders.insert(key.id) }
    return senders
  }

  var heldBytes: [AccountID: Int] {
    var bytes: [AccountID: Int] = [:]
    tables.validators.forEach { key, _, record in bytes[key.id] = Int(record.heldBytes) }
    return bytes
  }

  // MARK: Blocks

  /// Takes a block whose parent state has locked `batch`. Its key must have this block's reports of lost shares.
  mutating func pass(_ block: OrderedBlock, orderedBy committee: Committee, batch: LockedBatch) -> Passage {
    let decryption: DecryptionBatch? = takeBundles(of: block, orderedBy: committee, for: batch)
    let elapsed: Int64 = block.header.timestamp.subtracting(batch.lock.time) ?? .max
    let tally: BarrierRule.Tally = BarrierRule.Tally(
      threshold: batch.key.threshold, bundles: tables.shares.count, denials: batch.key.lostShares.count,
      elapsed: elapsed,
      lateLeaders: committee.keys.count { tables.validators[AccountKey(AccountID($0))]?.hasLedLate == true },
      faults: committee.f, membersChanged: committee.keys != batch.key.members)
    switch BarrierRule.decide(tally) {
    case .open:
      return end(.opened(bodies(of: batch, by: decryption ?? batch.decryption)), with: block)
    case .abandon:
      return end(.abandoned, with: block)
    case .wait:
      if BarrierRule.isLate(elapsed: elapsed) {
        update(committee.keys[Int(committee.proposer(of: block.header))]) { $0.hasLedLate = true }
      }
      return hold(block, orderedBy: committee)
    }
  }

  /// Verifies the first bundle for this batch in each lane, until there are enough. Any other entry costs a comparison, and
  /// does not use up its lane's attempt. Returns the decryption context if it had to be built.
  private mutating func takeBundles(
    of block: OrderedBlock, orderedBy committee: Committee, for batch: LockedBatch
  ) -> DecryptionBatch? {
    var tried: Set<ValidatorIndex> = []
    var decryption: DecryptionBatch?
    for (lane, bytes) in block.bundles where tables.shares.count < batch.key.threshold {
      guard BundleEntry.isOne(bytes, forBatchClosedAt: batch.lock.height), tried.insert(lane).inserted else { continue }
      let sender: PublicKey = committee.keys[Int(lane)]
      guard !tables.shares.contains(AccountKey(AccountID(sender))), let holder = batch.key.participant(of: sender),
        let entry = try? WireReader.decode(BundleEntry.self, from: bytes)
      else { continue }
      decryption = decryption ?? batch.decryption
      if let shares = decryption?.verify(entry.bundle, from: holder) {
        tables.shares.put(shares, for: AccountKey(AccountID(sender)))
      }
    }
    return decryption
  }

  private func bodies(of batch: LockedBatch, by decryption: DecryptionBatch) -> [[UInt8]?] {
    var shares: [VerifiedShares] = []
    tables.shares.forEach { _, _, accepted in shares.append(accepted) }
    let bodies: [[UInt8]?]? = decryption.open(with: shares)
    invariant(bodies != nil, "a threshold of verified bundles opens the batch")
    return bodies ?? []
  }

  /// SEAL-9: the held transactions go before the block's own.
  private mutating func end(_ verdict: BatchVerdict, with block: OrderedBlock) -> Passage {
    let passage: Passage = Passage(verdict: verdict, transactions: heldTransactions + block.transactions)
    for place in 0..<tables.held.count { tables.held.remove(HeldKey(place)) }
    for key in tables.shares.sortedKeys() { tables.shares.remove(key) }
    for key in tables.validators.sortedKeys() { tables.validators.remove(key) }
    return passage
  }

  /// SEAL-8: only what fails the stateless check goes on, because its rejection depends on no state.
  private mutating func hold(_ block: OrderedBlock, orderedBy committee: Committee) -> Passage {
    var passage: Passage = Passage(verdict: .waiting)
    block.forEachBatch { lane, transactions in
      let owner: PublicKey = committee.keys[Int(lane)]
      var size: Int = Int(tables.validators[AccountKey(AccountID(owner))]?.heldBytes ?? 0)
      var record: HeldRecord = HeldRecord(rules: committee.protocolRules)
      for (bytes, input) in transactions {
        if !input.signatureValid || input.transaction == nil {
          passage.transactions.append(input)
        } else if size + bytes.count > Self.heldBytesMax {
          passage.dropped.append(BarrierReport.Dropped(lane: lane, transaction: input.hash))
        } else {
          size += bytes.count
          record.append(bytes, input)
          passage.held.append(input.hash)
        }
      }
      guard !record.transactions.isEmpty else { return }
      tables.held.put(record, for: HeldKey(tables.held.count))
      update(owner) { $0.heldBytes = UInt32(truncatingIfNeeded: size) }
    }
    return passage
  }

  private mutating func update(_ validator: PublicKey, _ change: (inout WaitRecord) -> Void) {
    let key: AccountKey = AccountKey(AccountID(validator))
    var record: WaitRecord = tables.validators[key] ?? WaitRecord()
    change(&record)
    tables.validators.put(record, for: key)
  }
}
