// Transactions between their arrival and their execution. Their bytes are in the lanes; this is what the node knows about them.

import Clearing
import Execution
import Gossip
import Primitives

/// Tracks which clients wait for which transaction, and caches the results of `TransactionCheck` so that each runs once.
struct Mempool {
  /// The result of adding a client to those who wait for a transaction.
  enum Joining {
    /// Nobody waits for it, and the client was not added.
    case unknown
    case joined
    case full
  }

  /// Clients that may wait for one transaction, and transactions waited for.
  private static let waitersMax: Int = 64
  private static let waitingTransactionsMax: Int = 65_536
  private static let checkedLeast: Int = 256

  /// The clients that wait for each transaction.
  private var tickets: [Digest: [UInt64]] = [:]
  /// Transactions of this node's clients, checked by the host when they came.
  private var submitted: [Digest: TransactionInput] = [:]
  /// Transactions of a branch that finality passed by (D1) or of a former committee (RECONF-4), until the lane has room
  /// for them.
  private var stranded: ArraySlice<[UInt8]> = []
  private var released: ReleasedTransactions = ReleasedTransactions()
  /// Transactions of held batches, checked and waiting for execution.
  private var checked: [Digest: [TransactionInput]] = [:]
  /// Batches that the host is checking.
  private var verifying: Set<Digest> = []
  /// How many batches may be checked before those are looked for that nothing will order.
  private var checkedMax: Int = Mempool.checkedLeast

  // MARK: Clients

  /// Whether clients may wait for one more transaction.
  var hasRoom: Bool { tickets.count < Self.waitingTransactionsMax }

  func isAwaited(_ transaction: Digest) -> Bool { tickets[transaction] != nil }

  /// ANSWER-1: whether a client waits for the transaction, or this node passed it on earlier.
  func remembers(_ transaction: Digest) -> Bool { isAwaited(transaction) || released.contains(transaction) }

  /// Adds the first client of a transaction.
  mutating func wait(for transaction: Digest, ticket: UInt64) {
    invariant(hasRoom, "the number of awaited transactions is bounded")
    invariant(!isAwaited(transaction), "a later client must not replace those who wait")
    tickets[transaction] = [ticket]
  }

  /// Adds a further client of a transaction.
  mutating func join(_ transaction: Digest, ticket: UInt64) -> Joining {
    guard let count = tickets[transaction]?.count else { return .unknown }
    guard count < Self.waitersMax else { return .full }
    tickets[transaction]?.append(ticket)
    return .joined
  }

  /// Removes and returns the clients of a transaction, which the caller must answer.
  mutating func takeTickets(of transaction: Digest) -> [UInt64]? { tickets.removeValue(forKey: transaction) }

  /// Forgets a transaction that this node gives up, and returns its clients.
  mutating func drop(_ transaction: Digest) -> [UInt64] {
    submitted[transaction] = nil
    return takeTickets(of: transaction) ?? []
  }

  /// ANSWER-1: the transaction has left this node, and must not be refused from now on.
  mutating func release(_ transaction: Digest) { released.insert(transaction) }

  // MARK: The own lane

  /// Whether a transaction from an observer is new here, and there is room for it.
  func acceptsForwarded(_ transaction: Digest) -> Bool {
    submitted[transaction] == nil && !isAwaited(transaction)
      && tickets.count + submitted.count < Self.waitingTransactionsMax
  }

  /// Keeps the check of a transaction that enters the own lane, until its batch is sealed.
  mutating func keepCheck(_ input: TransactionInput) { submitted[input.hash] = input }

  /// The next transaction that needs a new place in the own lane.
  var nextStranded: [UInt8]? { stranded.first }

  /// D1: finality has passed these by. Those that a client waits for are to be sealed again.
  mutating func strand(passedBy transactions: [[UInt8]]) {
    for bytes in transactions {
      let transaction: Digest = TransactionCheck.hash(of: bytes)
      release(transaction)
      if isAwaited(transaction) { stranded.append(bytes) }
    }
  }

  /// RECONF-4: the former committee did not order these, so all are to be sealed again.
  mutating func strand(leftOver transactions: [[UInt8]]) {
    invariant(stranded.isEmpty, "a committee begins without stranded transactions")
    stranded = transactions[...]
  }

  mutating func removeNextStranded() {
    stranded.removeFirst()
    // An empty slice would keep its storage.
    if stranded.isEmpty { stranded = [] }
  }

  /// RECONF-4: forgets the former committee's batches and returns what was stranded. Clients keep waiting.
  mutating func changeCommittee() -> ArraySlice<[UInt8]> {
    (checked, verifying, submitted) = ([:], [], [:])
    defer { stranded = [] }
    return stranded
  }

  // MARK: Batches

  var checkedBatches: Int { checked.count }

  /// Nil until the batch has been checked.
  func checkedTransactions(of batch: Digest) -> [TransactionInput]? { checked[batch] }

  /// Returns whether the host has to check this batch. A batch of the own lane usually reuses the checks made on submission.
  mutating func beginCheck(of batch: LaneBatch, hash: Digest, isOwn: Bool, under rules: ProtocolRules) -> Bool {
    guard checked[hash] == nil, !verifying.contains(hash) else { return false }
    if isOwn {
      // All of them, so that none stays behind where one is missing.
      var inputs: [TransactionInput] = []
      inputs.reserveCapacity(batch.transactions.count)
      for bytes in batch.transactions {
        if let input = submitted.removeValue(forKey: TransactionCheck.hash(of: bytes)) { inputs.append(input) }
      }
      // VER-2: the host may have checked them before this committee took over.
      if inputs.count == batch.transactions.count, inputs.allSatisfy({ $0.rules == rules }) {
        checked[hash] = inputs
        return false
      }
    }
    verifying.insert(hash)
    return true
  }

  /// Ignores a result that a former committee asked for.
  mutating func finishCheck(of batch: Digest, with inputs: [TransactionInput]) {
    guard verifying.remove(batch) != nil else { return }
    invariant(checked[batch] == nil, "a batch is not checked while its result is cached")
    checked[batch] = inputs
  }

  /// The batch is in a final, executed block.
  mutating func forgetBatch(_ batch: Digest) { checked[batch] = nil }

  /// Forgets the checked transactions of batches that are on no branch of a lane any more: a Byzantine owner makes as many of
  /// these as it likes. `attached`: the batches of all blocks in memory.
  mutating func forgetUnorderedBatches(attached: @autoclosure () -> Set<Digest>, isInLane: (Digest) -> Bool) {
    guard checked.count > checkedMax else { return }
    let ordered: Set<Digest> = attached()
    checked = checked.filter { ordered.contains($0.key) || isInLane($0.key) }
    checkedMax = max(Self.checkedLeast, 2 * checked.count)
  }
}
