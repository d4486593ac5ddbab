// Nonces and client ids: that no signed command is executed twice.

import Ledger
import Primitives

enum Command: Sendable {
  case nonce(UInt64)
  /// A client id, and what it names.
  case order(UInt64, OrderID)
  case transaction(UInt64, Digest)
}

/// An index of the table of commands, with the client ids of open orders and queued envelopes.
struct CommandMemory: Sendable {
  /// Rule 7: after this long nothing that a record remembers could be accepted again.
  static let lifetime: Timestamp = Limits.nonceLifetime + Limits.nonceAhead + Duration64.second
  /// RFQ-3: numbers of firm quotes count once, beside the nonces and with their window; nonces do not reach this bit.
  private static let ofQuote: UInt64 = 1 << 63

  /// What the open block has used, in execution order.
  private(set) var unstored: [(account: AccountIndex, command: Command)] = []
  private(set) var orders: [AccountWord: OrderID] = [:]
  private(set) var transactions: [AccountWord: Digest] = [:]
  private var nonces: Set<AccountWord> = []
  /// Slots of the records, oldest first from `start` on.
  private var queue: [Int32] = []
  private var start: Int = 0

  /// SHARD-5, in records.
  var weight: Int { (nonces.count + orders.count) / 8 + transactions.count / 4 }

  func hasSignedInBlock(_ account: AccountIndex) -> Bool { unstored.contains { $0.account == account } }

  /// Returns what to `use`.
  func check(_ number: UInt64, isQuote: Bool = false, of account: AccountIndex, at now: Timestamp) throws(Rejection)
    -> Command
  {
    let (time, nonce) = (Nonce.time(of: number), isQuote ? number | Self.ofQuote : number)
    guard !isQuote || number < Self.ofQuote, time >= now - Limits.nonceLifetime, time <= now + Limits.nonceAhead
    else { throw Rejection(.nonceOutOfWindow) }
    if nonces.contains(AccountWord(account, nonce)), !Mutant.has(.nonceReusable) { throw Rejection(.nonceUsed) }
    return .nonce(nonce)
  }

  mutating func use(_ command: Command, by account: AccountIndex) {
    unstored.append((account, command))
    remember(command, of: account)
  }

  /// Without storing it.
  mutating func remember(_ command: Command, of account: AccountIndex) {
    switch command {
    case .nonce(let nonce): nonces.insert(AccountWord(account, nonce))
    case .order(let client, let id): orders[AccountWord(account, client)] = id
    case .transaction(let client, let hash): transactions[AccountWord(account, client)] = hash
    }
  }

  mutating func forget(_ command: Command, of account: AccountIndex) {
    switch command {
    case .nonce(let nonce): nonces.remove(AccountWord(account, nonce))
    case .order(let client, let id):
      if orders[AccountWord(account, client)] == id { orders[AccountWord(account, client)] = nil }
    case .transaction(let client, _): transactions[AccountWord(account, client)] = nil
    }
  }

  mutating func rollBack(to count: Int) {
    while unstored.count > count, let (account, command) = unstored.popLast() { forget(command, of: account) }
  }

  // MARK: Records

  /// Writes the block's commands, one record for each account.
  mutating func store(in tables: inout ClearingTables, height: Height, time: Timestamp) {
    // Sorting where each run of one account starts is cheaper than sorting the commands.
    var runs = unstored.indices.filter { $0 == 0 || unstored[$0 - 1].account != unstored[$0].account }
    runs.sort { unstored[$0].account < unstored[$1].account }
    var used = UsedCommands()
    for (index, var next) in runs.enumerated() {
      let account = unstored[next].account
      while next < unstored.count, unstored[next].account == account {
        used.append(unstored[next].command)
        next += 1
      }
      if index + 1 < runs.count, unstored[runs[index + 1]].account == account { continue }
      let key = CommandKey(height: height, account: tables.portfolios[account].id)
      queue.append(tables.commands.put(CommandRecord(time: time, used), for: key))
      tables.reversals.claim(key.account)
      used = UsedCommands()
    }
    unstored.removeAll(keepingCapacity: true)
  }

  /// Forgets what is too old to come again. The client id of an order that is still open stays taken.
  mutating func expire(in tables: inout ClearingTables, at now: Timestamp) {
    while start < queue.count {
      // Blocks of one height, as before a network's first, share an account's record: it is queued for each of them.
      if case let slot = queue[start], tables.commands.isLive(slot: slot) {
        guard tables.commands[slot: slot].time + Self.lifetime < now else { break }
        Self.forEach(at: slot, of: tables) { command, account in
          guard case .order(_, let id) = command else { return forget(command, of: account) }
          if !tables.orders.contains(OrderKey(id)), !tables.triggers.contains(OrderKey(id)) {
            forget(command, of: account)
          }
        }
        tables.commands.remove(slot: slot)
      }
      start += 1
    }
    guard start > 1_024, start * 2 > queue.count else { return }
    queue.removeFirst(start)
    start = 0
  }

  /// The newest records, before they are rolled back.
  mutating func unload(_ slots: [Int32], of tables: inout ClearingTables) {
    for slot in slots where tables.commands.isLive(slot: slot) {
      Self.forEach(at: slot, of: tables) { forget($0, of: $1) }
      queue.removeLast()
    }
  }

  /// Records that are older than all others here.
  mutating func load(_ slots: [Int32], of tables: inout ClearingTables) {
    guard !slots.isEmpty else { return }
    let found = slots.filter { tables.commands.isLive(slot: $0) }.map { (tables.commands.key(at: $0).height, $0) }
    let (oldest, first) = (found.sorted(by: <).map(\.1), max(0, start - found.count))
    for slot in oldest { Self.forEach(at: slot, of: tables) { remember($0, of: $1) } }
    queue.replaceSubrange(first..<start, with: oldest)
    start = first
  }

  private static func forEach(at slot: Int32, of tables: ClearingTables, _ body: (Command, AccountIndex) -> Void) {
    guard let account = tables.portfolios.find(tables.commands.key(at: slot).account) else { return }
    let used = tables.commands[slot: slot].used
    for nonce in used.nonces { body(.nonce(nonce), account) }
    for entry in used.orders { body(.order(entry.clientID, entry.order), account) }
    for entry in used.transactions { body(.transaction(entry.clientID, entry.transaction), account) }
  }
}
