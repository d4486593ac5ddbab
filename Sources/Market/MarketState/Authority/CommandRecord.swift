// The nonces and client ids that an account used in a block, as the table of commands stores them.

public import Ledger
public import Primitives
public import Wire

/// Nonces and client ids that one account used in one block.
struct UsedCommands: Equatable, Sendable {
  var nonces: [UInt64] = []
  var orders: [CommandRecord.ClientOrder] = []
  var transactions: [CommandRecord.ClientTransaction] = []

  mutating func append(_ command: Command) {
    switch command {
    case .nonce(let nonce): nonces.append(nonce)
    case .order(let client, let id): orders.append(.init(clientID: client, order: id))
    case .transaction(let client, let hash): transactions.append(.init(clientID: client, transaction: hash))
    }
  }
}

/// What one account used in one block; kept until none of it could be accepted again.
public struct CommandRecord: TableRecord {
  public struct ClientOrder: Hashable, Sendable {
    public var clientID: UInt64
    public var order: OrderID
  }
  public struct ClientTransaction: Hashable, Sendable {
    public var clientID: UInt64
    public var transaction: Digest
  }

  /// A busy market has millions of records, and nearly all of them are of one transaction with at most one order.
  private enum Used: Equatable, Sendable {
    case nonce(UInt64)
    indirect case order(nonce: UInt64, ClientOrder)
    indirect case more(UsedCommands)
  }

  /// Real time of the block.
  public var time: Timestamp
  private var stored: Used

  /// Leaves `used` empty. It keeps its memory for the next record, unless this record needs it.
  init(time: Timestamp, taking used: inout UsedCommands) {
    self.time = time
    guard used.nonces.count == 1, used.orders.count <= 1, used.transactions.isEmpty else {
      stored = .more(used)
      used = UsedCommands()
      return
    }
    let nonce = used.nonces.removeLast()
    stored = used.orders.popLast().map { .order(nonce: nonce, $0) } ?? .nonce(nonce)
  }

  /// Visits the nonces, then the client ids of orders, then those of transactions.
  func forEach(_ body: (Command) -> Void) {
    switch stored {
    case .nonce(let nonce): body(.nonce(nonce))
    case .order(let nonce, let entry):
      body(.nonce(nonce))
      body(.order(entry.clientID, entry.order))
    case .more(let used):
      for nonce in used.nonces { body(.nonce(nonce)) }
      for entry in used.orders { body(.order(entry.clientID, entry.order)) }
      for entry in used.transactions { body(.transaction(entry.clientID, entry.transaction)) }
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch stored {
    case .nonce(let nonce): encode(nonce: nonce, order: nil, to: &writer)
    case .order(let nonce, let entry): encode(nonce: nonce, order: entry, to: &writer)
    case .more(let used): encode(used, to: &writer)
    }
  }

  private func encode(nonce: UInt64, order entry: ClientOrder?, to writer: inout WireWriter) {
    writer.write(atMost: 44) {
      $0.write(time)
      $0.write(1 as UInt32)
      $0.write(nonce)
      $0.write(entry == nil ? 0 : 1 as UInt32)
      if let entry {
        $0.write(entry.clientID)
        $0.write(entry.order)
      }
      // No client ids of transactions.
      $0.write(0 as UInt32)
    }
  }

  private func encode(_ used: UsedCommands, to writer: inout WireWriter) {
    let (nonces, orders, transactions) = (used.nonces, used.orders, used.transactions)
    writer.write(time)
    writer.write(UInt32(truncatingIfNeeded: nonces.count))
    for nonce in nonces { writer.write(nonce) }
    writer.write(UInt32(truncatingIfNeeded: orders.count))
    for entry in orders {
      writer.write(entry.clientID)
      writer.write(entry.order)
    }
    writer.write(UInt32(truncatingIfNeeded: transactions.count))
    for entry in transactions {
      writer.write(entry.clientID)
      writer.write(entry.transaction)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let time: Timestamp = try reader.read()
    var used = UsedCommands()
    for _ in 0..<(try reader.readCount(limit: .max)) { used.nonces.append(try reader.read()) }
    for _ in 0..<(try reader.readCount(limit: .max)) {
      used.orders.append(ClientOrder(clientID: try reader.read(), order: try reader.read()))
    }
    for _ in 0..<(try reader.readCount(limit: .max)) {
      used.transactions.append(ClientTransaction(clientID: try reader.read(), transaction: try reader.readBytes32()))
    }
    self.init(time: time, taking: &used)
  }
}
