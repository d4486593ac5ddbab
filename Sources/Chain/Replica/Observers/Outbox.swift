// Transactions that an observer sends on towards the validators (OBS-5).

import Clearing
import Ledger
import Primitives
import Wire

/// Transactions of this node's clients that validators are to put in their lanes.
struct Outbox: Sendable {
  static let entriesMax = 4096
  static let bytesMax = 16 << 20
  /// Without a receipt for this long another validator gets it as well; at most one executes it (D8).
  static let patience: Instant = Duration64.second
  static let attemptsMax = 16
  /// Validators drop a transaction of an account that does not exist. The second attempt is for one that was just funded.
  static let attemptsWithoutAccount: Int = 2

  struct Entry: Sendable {
    var hash: Digest
    var bytes: [UInt8]
    var next: Instant
    var attempts = 0
  }

  private(set) var entries: [Entry] = []
  private var bytes = 0

  mutating func add(_ hash: Digest, _ transaction: [UInt8], at now: Instant) -> Bool {
    guard entries.count < Self.entriesMax, bytes + transaction.count <= Self.bytesMax else { return false }
    entries.append(Entry(hash: hash, bytes: transaction, next: now))
    bytes += transaction.count
    return true
  }

  /// Everything that is not over, for a lane of this node's own.
  mutating func takeAll(isOver: (Digest) -> Bool) -> [[UInt8]] {
    let waiting = entries.filter { !isOver($0.hash) }.map(\.bytes)
    (entries, bytes) = ([], 0)
    return waiting
  }

  /// Those that are due, counted as attempted. What is over, by `isOver`, by `isFutile` or by too many attempts, is
  /// forgotten; `given` is told of the last two.
  mutating func due(at now: Instant, isOver: (Digest) -> Bool, isFutile: (Entry) -> Bool, given: inout [Digest])
    -> [[UInt8]]
  {
    var due: [[UInt8]] = []
    var kept: [Entry] = []
    for var entry in entries {
      if isOver(entry.hash) {
        bytes -= entry.bytes.count
        continue
      }
      if entry.next <= now {
        guard entry.attempts < Self.attemptsMax, !isFutile(entry) else {
          bytes -= entry.bytes.count
          given.append(entry.hash)
          continue
        }
        entry.attempts += 1
        entry.next = now + Self.patience
        due.append(entry.bytes)
      }
      kept.append(entry)
    }
    entries = kept
    invariant(bytes >= 0 && (bytes == 0 || !entries.isEmpty), "the byte count follows the entries")
    return due
  }
}

extension Outbox.Entry {
  /// ANSWER-2: whether this node's own state shows that validators drop the transaction (OBS-5). `finalTime` is that of
  /// the last final block. A missing account counts only if the state `isCurrent`.
  func isFutile(in clearing: borrowing ClearingHouse, finalTime: Timestamp, isCurrent: Bool) -> Bool {
    guard attempts > 0, let transaction = try? WireReader.decode(Transaction.self, from: bytes) else { return false }
    if transaction.expiry < finalTime { return true }
    guard attempts >= Outbox.attemptsWithoutAccount, isCurrent else { return false }
    return !clearing.tables.accounts.contains(AccountKey(transaction.account))
  }
}

/// Transactions of others that this node has just passed on: the same one goes round in circles only for so long.
struct PassedTransactions: Sendable {
  private static let entriesMax = 1024
  /// Below the pause after which its owner sends it again.
  private static let memory: Instant = Outbox.patience / 2
  private var entries: [(hash: Digest, at: Instant)] = []

  /// False where it was passed on a moment ago, or too many were.
  mutating func add(_ hash: Digest, at now: Instant) -> Bool {
    entries.removeAll { now - $0.at >= Self.memory }
    guard entries.count < Self.entriesMax, !entries.contains(where: { $0.hash == hash }) else { return false }
    entries.append((hash, now))
    return true
  }
}
