// Nonces and client ids: that no signed command is executed twice.

import Ledger
import Primitives

/// What the transactions of the open block used up, in execution order.
struct BlockCommands: Sendable {
  struct Order: Sendable {
    var account: Int32
    var entry: CommandRecord.ClientOrder
  }
  struct Used: Sendable {
    var account: Int32
    var nonce: UInt64
    var client: CommandRecord.ClientTransaction?
  }
  struct Opened: Sendable {
    var account: Int32
    var client: CommandRecord.ClientTransaction
  }
  var used: [Used] = []
  var orders: [Order] = []
  /// Client ids of opened envelopes, whose nonces were used at admission. No savepoint takes them back.
  var opened: [Opened] = []
}

extension ClearingHouse {
  /// Rule 7: after this long nothing that a record remembers could be accepted again.
  static let commandLifetime = Limits.nonceLifetime + Limits.nonceAhead + Duration64.second

  func checkNonce(_ transaction: Transaction, account: Int32) throws(Rejection) {
    let time = Nonce.time(of: transaction.nonce)
    guard time >= totals.timestamp - Limits.nonceLifetime, time <= totals.timestamp + Limits.nonceAhead else {
      throw Rejection(.nonceOutOfWindow)
    }
    let isUsed = live.nonces.contains(AccountNumberAndClient(account: account, client: transaction.nonce))
    guard !isUsed || Mutant.has(.nonceReusable) else {
      throw Rejection(.nonceUsed)
    }
  }

  mutating func useNonce(_ transaction: Transaction, hash: Digest, account: Int32) {
    let client = transaction.clientID.map { CommandRecord.ClientTransaction(clientID: $0, transaction: hash) }
    block.commands.used.append(BlockCommands.Used(account: account, nonce: transaction.nonce, client: client))
    live.nonces.insert(AccountNumberAndClient(account: account, client: transaction.nonce))
    guard let client else { return }
    live.transactions[AccountNumberAndClient(account: account, client: client.clientID)] = hash
  }

  /// SEAL-5: uses an envelope's nonce, but not its client id.
  mutating func useNonce(_ nonce: UInt64, account: Int32) {
    block.commands.used.append(BlockCommands.Used(account: account, nonce: nonce, client: nil))
    live.nonces.insert(AccountNumberAndClient(account: account, client: nonce))
  }

  /// Stores the client id of an opened envelope, which has been in `live.transactions` since its admission.
  mutating func keepClientID(_ key: AccountNumberAndClient, of hash: Digest) {
    let client: CommandRecord.ClientTransaction = CommandRecord.ClientTransaction(
      clientID: key.client, transaction: hash)
    block.commands.opened.append(BlockCommands.Opened(account: key.account, client: client))
  }

  /// RFQ-3: numbers of firm quotes count once, beside the nonces and with their window; nonces do not reach the highest
  /// bit.
  mutating func useQuoteNumber(_ number: UInt64, of maker: Int32) throws(Rejection) {
    let time = Nonce.time(of: number)
    guard number < Self.ofQuote, time >= totals.timestamp - Limits.nonceLifetime,
      time <= totals.timestamp + Limits.nonceAhead
    else { throw Rejection(.nonceOutOfWindow) }
    let key = AccountNumberAndClient(account: maker, client: number | Self.ofQuote)
    guard live.nonces.insert(key).inserted else { throw Rejection(.nonceUsed) }
    live.note(.nonce(key))
    block.commands.used.append(BlockCommands.Used(account: maker, nonce: key.client, client: nil))
  }

  private static let ofQuote: UInt64 = 1 << 63

  mutating func useClientID(_ client: UInt64, order: OrderID, account: Int32) {
    let key = AccountNumberAndClient(account: account, client: client)
    live.clients[key] = order
    live.note(.client(key))
    let entry = CommandRecord.ClientOrder(clientID: client, order: order)
    block.commands.orders.append(BlockCommands.Order(account: account, entry: entry))
  }

  /// Writes the block's commands, one record for each account.
  mutating func storeCommands() {
    var all: [(account: Int32, used: UsedCommands)] = []
    for entry in block.commands.opened {
      let place: Int = commandPlace(of: entry.account, in: &all)
      all[place].used.transactions.append(entry.client)
    }
    for entry in block.commands.used {
      let place = commandPlace(of: entry.account, in: &all)
      all[place].used.nonces.append(entry.nonce)
      if let client = entry.client { all[place].used.transactions.append(client) }
    }
    for entry in block.commands.orders {
      let place = commandPlace(of: entry.account, in: &all)
      all[place].used.orders.append(entry.entry)
    }
    for (account, used) in all {
      live.accounts[Int(account)].commandPlace = -1
      let key = CommandKey(height: totals.height, account: live.accounts[Int(account)].id)
      live.commandQueue.append(tables.commands.put(CommandRecord(time: totals.timestamp, used), for: key))
    }
    block.commands.used.removeAll(keepingCapacity: true)
    block.commands.orders.removeAll(keepingCapacity: true)
    block.commands.opened.removeAll(keepingCapacity: true)
  }

  private mutating func commandPlace(
    of account: Int32, in all: inout [(account: Int32, used: UsedCommands)]
  ) -> Int {
    if live.accounts[Int(account)].commandPlace < 0 {
      live.accounts[Int(account)].commandPlace = Int32(truncatingIfNeeded: all.count)
      all.append((account, UsedCommands()))
    }
    return Int(live.accounts[Int(account)].commandPlace)
  }

  /// Forgets what is too old to come again.
  mutating func forgetCommands() {
    while live.commandStart < live.commandQueue.count {
      let slot = live.commandQueue[live.commandStart]
      // Blocks of one height, as before a network's first, share an account's record: it is queued for each of them.
      guard tables.commands.isLive(slot: slot) else {
        live.commandStart += 1
        continue
      }
      let record = tables.commands[slot: slot]
      guard record.time + Self.commandLifetime < totals.timestamp else { break }
      forget(record.used, of: tables.commands.key(at: slot))
      live.commandStart += 1
    }
    if live.commandStart > 1_024, live.commandStart * 2 > live.commandQueue.count {
      live.commandQueue.removeFirst(live.commandStart)
      live.commandStart = 0
    }
  }

  private mutating func forget(_ used: UsedCommands, of key: CommandKey) {
    tables.commands.remove(key)
    guard let account = accountNumber(key.account) else { return }
    for nonce in used.nonces { live.nonces.remove(AccountNumberAndClient(account: account, client: nonce)) }
    for entry in used.transactions {
      live.transactions[AccountNumberAndClient(account: account, client: entry.clientID)] = nil
    }
    // The id of an order that is still open stays taken.
    for entry in used.orders
    where !tables.orders.contains(OrderKey(entry.order)) && !tables.triggers.contains(OrderKey(entry.order)) {
      forgetClientID(entry.clientID, of: entry.order, account: account)
    }
  }

  mutating func forgetClientID(_ client: UInt64, of order: OrderID, account: Int32) {
    let key = AccountNumberAndClient(account: account, client: client)
    if live.clients[key] == order { live.clients[key] = nil }
  }
}
