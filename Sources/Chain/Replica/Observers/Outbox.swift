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
  /// How soon a transaction that found no allowance is tried again.
  static let throttlePause: Instant = 10 * Duration64.millisecond

  struct Entry: Sendable {
    let hash: Digest
    let bytes: [UInt8]
    /// Of the latest attempt.
    var recipient: ValidatorIndex?
    fileprivate var next: Instant = .min
    fileprivate(set) var attempts: Int = 0

    func isOverdue(at now: Instant) -> Bool { next <= now - Outbox.patience }
  }

  private var unsent: ArraySlice<Entry> = []
  /// Those that are due come first, and the others ascend by `next`. An entry that is over stays until it is the first, or its
  /// room is needed.
  private var sent: ArraySlice<Entry> = []
  private var bytes = 0
  /// The latest `sendDue` left something that was due.
  private(set) var isThrottled: Bool = false
  /// What is over has been removed since the latest `sendDue`.
  private var isCompact: Bool = false

  var isEmpty: Bool { unsent.isEmpty && sent.isEmpty }
  var unsentCount: Int { unsent.count }

  mutating func add(_ hash: Digest, _ transaction: [UInt8], isOver: (Digest) -> Bool) -> Bool {
    if !isCompact, !hasRoom(for: transaction) {
      sent.removeAll { isOver($0.hash) }
      (bytes, isCompact) = ([unsent, sent].joined().reduce(0) { $0 + $1.bytes.count }, true)
    }
    guard hasRoom(for: transaction) else { return false }
    unsent.append(Entry(hash: hash, bytes: transaction))
    bytes += transaction.count
    return true
  }

  private func hasRoom(for transaction: [UInt8]) -> Bool {
    unsent.count + sent.count < Self.entriesMax && bytes + transaction.count <= Self.bytesMax
  }

  /// OBS-5: makes the entries due at once whose latest attempt went to `peer`, or with nil those that found no recipient.
  mutating func repeatSent(to peer: ValidatorIndex?, at now: Instant) {
    var lost = sent.filter { $0.recipient == peer }
    guard !lost.isEmpty else { return }
    for place in lost.indices { lost[place].next = min(lost[place].next, now) }
    sent = (lost + sent.filter { $0.recipient != peer })[...]
  }

  /// Everything that is not over, for a lane of this node's own.
  mutating func takeAll(isOver: (Digest) -> Bool) -> [[UInt8]] {
    defer { self = Outbox() }
    return [sent, unsent].joined().filter { !isOver($0.hash) }.map(\.bytes)
  }

  /// Passes those that are due to `send`, repetitions first, until it returns false. What is over, by `isOver`, by `isFutile` or
  /// by too many attempts, is forgotten; the last two kinds are returned.
  mutating func sendDue(
    at now: Instant, isOver: (Digest) -> Bool, isFutile: (Entry) -> Bool, send: (inout Entry) -> Bool
  ) -> [Digest] {
    var (givenUp, again, freed, isHeld) = ([Digest](), [Entry](), 0, false)
    func drain(_ queue: inout ArraySlice<Entry>) {
      while var entry = queue.first {
        if isOver(entry.hash) {
          freed += entry.bytes.count
        } else if entry.next > now {
          break
        } else if entry.attempts >= Self.attemptsMax || entry.attempts > 0 && isFutile(entry) {
          freed += entry.bytes.count
          givenUp.append(entry.hash)
        } else if send(&entry) {
          (entry.attempts, entry.next) = (entry.attempts + 1, now + Self.patience)
          again.append(entry)
        } else {
          isHeld = true
          break
        }
        queue.removeFirst()
      }
      // An empty slice would keep its storage.
      if queue.isEmpty { queue = [] }
    }
    drain(&sent)
    drain(&unsent)
    (bytes, isThrottled, isCompact) = (bytes - freed, isHeld, false)
    sent += again
    invariant(bytes >= 0 && (bytes == 0 || !isEmpty), "the byte count follows the entries")
    return givenUp
  }
}

extension Outbox.Entry {
  /// ANSWER-2: whether this node's own state shows that validators drop the transaction (OBS-5). `finalTime` is that of
  /// the last final block. A missing account counts only if the state `isCurrent`.
  func isFutile(in clearing: borrowing ClearingHouse, finalTime: Timestamp, isCurrent: Bool) -> Bool {
    guard let transaction = try? WireReader.decode(Transaction.self, from: bytes) else { return false }
    if transaction.expiry < finalTime { return true }
    guard attempts >= Outbox.attemptsWithoutAccount, isCurrent else { return false }
    return !clearing.market.portfolios.tables.accounts.contains(AccountKey(transaction.account))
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
