// Replay protection: the nonces and client ids that have been used, so that no signed command executes twice (rule 7).
//
// A nonce carries a time, and is accepted only for some minutes around it. So a used nonce need only be remembered for
// that long. The table has one record for each account and block, and the sets here are an index over it.

public import Ledger
public import Primitives

/// Something that an account may use only once.
public enum Command: Sendable {
  case nonce(UInt64)
  /// A client id, and the order that it names.
  case order(UInt64, OrderID)
  /// A client id, and the transaction that it names.
  case transaction(UInt64, Digest)
}

public struct CommandMemory: StateTables {
  /// After this long, nothing that a record remembers could be accepted again.
  public static let lifetime: Timestamp = Limits.nonceLifetime + Limits.nonceAhead + Duration64.second
  /// The numbers of firm quotes are kept among the nonces, with this bit set, which no nonce reaches (RFQ-3).
  private static let quoteBit: UInt64 = 1 << 63
  /// The queue drops its expired slots only when there are more than this many.
  private static let expiredSlotsKept: Int = 1_024

  public private(set) var table: Table<CommandKey, CommandRecord> = Table(id: TableID(6))
  /// What the open block has used, in the order of execution.
  public private(set) var unstored: [(account: AccountIndex, command: Command)] = []
  /// The client ids of recent orders, and of all that are still open.
  public private(set) var orders: [AccountWord: OrderID] = [:]
  /// The client ids of recent transactions, and of sealed ones that wait.
  public private(set) var transactions: [AccountWord: Digest] = [:]
  private var nonces: Set<AccountWord> = []
  /// The slots of the records, oldest first. Those before `queueStart` have expired.
  private var queue: [Int32] = []
  private var queueStart: Int = 0

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(busy: &table) }

  /// The size of the table and its index, in records. A shard limits it (SHARD-5).
  public var weight: Int { table.count + (nonces.count + orders.count) / 8 + transactions.count / 4 }

  public func hasSignedInBlock(_ account: AccountIndex) -> Bool { unstored.contains { $0.account == account } }

  /// Refuses a nonce or a quote's number that is out of its window, or used. Returns the command to pass to `use`.
  public func check(_ number: UInt64, isQuote: Bool = false, of account: AccountIndex, at now: Timestamp)
    throws(Rejection) -> Command
  {
    let time = Nonce.time(of: number)
    guard !isQuote || number < Self.quoteBit, time >= now - Limits.nonceLifetime, time <= now + Limits.nonceAhead
    else { throw Rejection(.nonceOutOfWindow) }
    let nonce = isQuote ? number | Self.quoteBit : number
    if nonces.contains(AccountWord(account, nonce)), !Mutant.has(.nonceReusable) { throw Rejection(.nonceUsed) }
    return .nonce(nonce)
  }

  /// Remembers the command now, and stores it at the end of the block.
  public mutating func use(_ command: Command, by account: AccountIndex) {
    unstored.append((account, command))
    remember(command, of: account)
  }

  /// Remembers a command that another table stores, such as the client id of an open order.
  public mutating func remember(_ command: Command, of account: AccountIndex) {
    switch command {
    case .nonce(let nonce): nonces.insert(AccountWord(account, nonce))
    case .order(let client, let id): orders[AccountWord(account, client)] = id
    case .transaction(let client, let hash): transactions[AccountWord(account, client)] = hash
    }
  }

  public mutating func forget(_ command: Command, of account: AccountIndex) {
    switch command {
    case .nonce(let nonce): nonces.remove(AccountWord(account, nonce))
    case .order(let client, let id):
      // The client id may name a newer order by now.
      if orders[AccountWord(account, client)] == id { orders[AccountWord(account, client)] = nil }
    case .transaction(let client, _): transactions[AccountWord(account, client)] = nil
    }
  }

  /// Frees all but the first `count` commands of the open block.
  mutating func rollBack(to count: Int) {
    while unstored.count > count, let (account, command) = unstored.popLast() { forget(command, of: account) }
  }

  // MARK: Records

  // These two run in every block. They only read the accounts, and take them `inout` so that they are not copied.

  /// Writes the block's commands, one record for each account, and tells `didStore` each of these accounts.
  public mutating func store(height: Height, time: Timestamp, accounts: inout Portfolios, didStore: (AccountID) -> Void)
  {
    // The commands of one account mostly come in a run. Sorting the starts of the runs is cheaper than sorting all.
    var runs: [(account: AccountIndex, start: Int)] = []
    runs.reserveCapacity(unstored.count)
    for start in unstored.indices where unstored[start].account != runs.last?.account {
      runs.append((unstored[start].account, start))
    }
    runs.sort { $0.account < $1.account }
    var used = UsedCommands()
    for (run, (account, start)) in runs.enumerated() {
      var next = start
      while next < unstored.count, unstored[next].account == account {
        used.append(unstored[next].command)
        next += 1
      }
      let hasAnotherRun = run + 1 < runs.count && runs[run + 1].account == account
      if hasAnotherRun { continue }
      let key = CommandKey(height: height, account: accounts[account].id)
      queue.append(table.put(CommandRecord(time: time, taking: &used), for: key))
      didStore(key.account)
    }
    unstored.removeAll(keepingCapacity: true)
  }

  /// Forgets what is too old to come again. The client id of an order or trigger that `isOpen` stays taken.
  public mutating func expire(at now: Timestamp, accounts: inout Portfolios, isOpen: (OrderID) -> Bool) {
    while queueStart < queue.count {
      // Blocks of one height, as before a network's first, share an account's record. It is queued for each of them.
      let slot = queue[queueStart]
      if table.isLive(slot: slot) {
        guard table[slot: slot].time + Self.lifetime < now else { break }
        if let account = accounts.find(table.key(at: slot).account) {
          table[slot: slot].forEach { command in
            if case .order(_, let id) = command, isOpen(id) { return }
            forget(command, of: account)
          }
        }
        table.remove(slot: slot)
      }
      queueStart += 1
    }
    guard queueStart > Self.expiredSlotsKept, queueStart * 2 > queue.count else { return }
    queue.removeFirst(queueStart)
    queueStart = 0
  }

  // MARK: Loading

  /// Takes the records of a scope out of the index before the table is rolled back, and returns their slots. The
  /// records that a rollback removes are always the newest.
  public mutating func unload(_ scope: TableScope, accounts: Portfolios) -> [Int32] {
    let slots = table.slots(in: scope)
    if case .everything = scope {
      orders = [:]
      transactions = [:]
      nonces = []
      queue = []
      queueStart = 0
      return slots
    }
    for slot in slots where table.isLive(slot: slot) {
      if let account = accounts.find(table.key(at: slot).account) {
        table[slot: slot].forEach { forget($0, of: account) }
      }
      queue.removeLast()
    }
    return slots
  }

  /// Adds the records in these slots to the index. They are older than all that it has.
  public mutating func load(_ slots: [Int32], accounts: Portfolios) {
    guard !slots.isEmpty else { return }
    let byHeight = slots.filter { table.isLive(slot: $0) }.map { (table.key(at: $0).height, $0) }
    let oldestFirst = byHeight.sorted(by: <).map(\.1)
    for slot in oldestFirst {
      guard let account = accounts.find(table.key(at: slot).account) else { continue }
      table[slot: slot].forEach { remember($0, of: account) }
    }
    let first = max(0, queueStart - oldestFirst.count)
    queue.replaceSubrange(first..<queueStart, with: oldestFirst)
    queueStart = first
  }

  /// After the index was rebuilt in the middle of a block, this adds what the block has used so far.
  public mutating func rememberUnstored() {
    for (account, command) in unstored { remember(command, of: account) }
  }
}
