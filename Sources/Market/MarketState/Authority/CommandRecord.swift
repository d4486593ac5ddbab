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

  /// A busy market has millions of records, and nearly all of them are of one transaction without client ids.
  private enum Used: Equatable, Sendable {
    case nonce(UInt64)
    indirect case more(UsedCommands)
  }

  /// Real time of the block.
  public var time: Timestamp
  private var stored: Used

  var used: UsedCommands {
    switch stored {
    case .nonce(let nonce): UsedCommands(nonces: [nonce])
    case .more(let used): used
    }
  }

  init(time: Timestamp, _ used: UsedCommands) {
    self.time = time
    let isNonce = used.nonces.count == 1 && used.orders.isEmpty && used.transactions.isEmpty
    stored = isNonce ? .nonce(used.nonces[0]) : .more(used)
  }

  public func encode(to writer: inout WireWriter) {
    if case .nonce(let nonce) = stored {
      return writer.write(atMost: 28) {
        $0.write(time)
        $0.write(1 as UInt32)
        $0.write(nonce)
        // No client ids of orders, and none of transactions.
        $0.write(0 as UInt32)
        $0.write(0 as UInt32)
      }
    }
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
    self.init(time: time, used)
  }
}
