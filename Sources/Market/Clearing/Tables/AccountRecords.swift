// Records of accounts: money, positions, and the commands that were executed.

public import Ledger
public import Primitives
public import Wire

public struct AccountRecord: TableRecord {
  /// Order of creation, from 0.
  public var number: UInt32
  /// Balance in 1e-6 USD; negative only for a debtor and for accounts of the clearing house.
  public var cash: Amount
  /// Equity was below the maintenance margin at the last completed round: only reducing orders are accepted.
  public var marginCall: Bool
  /// W1: without scenarios, its cash covers the most that it can lose.
  public var isCollateralised: Bool
  /// F1: of an owner, the last day of market time on which it traded, its turnover and its fee tier then.
  public var tradingDay: DayNumber
  public var turnover: Amount
  public var feeTier: UInt8

  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 27) {
      $0.write(number)
      $0.write(cash)
      $0.write(marginCall)
      $0.write(isCollateralised)
      $0.write(tradingDay)
      $0.write(turnover)
      $0.write(feeTier)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    number = try reader.read()
    cash = try reader.read()
    marginCall = try reader.readBool()
    isCollateralised = try reader.readBool()
    tradingDay = try reader.read()
    turnover = try reader.read()
    feeTier = try reader.read()
  }

  init(number: UInt32) {
    self.number = number
    (cash, marginCall, isCollateralised) = (0, false, false)
    (tradingDay, turnover, feeTier) = (0, 0, 0)
  }
}

public struct PositionRecord: TableRecord {
  /// Signed lots.
  public var quantity: Quantity
  /// Sum of price x signed lots of what is open: the average price is entry / quantity. For futures it is also what
  /// has not been paid yet.
  public var entry: Amount

  public init(quantity: Quantity, entry: Amount) {
    self.quantity = quantity
    self.entry = entry
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 16) {
      $0.write(quantity)
      $0.write(entry)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    quantity = try reader.read()
    entry = try reader.read()
  }
}

/// Nonces and client ids that one account used in one block.
struct UsedCommands: Equatable, Sendable {
  var nonces: [UInt64] = []
  var orders: [CommandRecord.ClientOrder] = []
  var transactions: [CommandRecord.ClientTransaction] = []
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

/// A deposit that was executed; its reference never counts again.
public struct DepositRecord: TableRecord {
  public var account: AccountID
  public var amount: Amount
  public var height: Height

  public func encode(to writer: inout WireWriter) {
    writer.write(account)
    writer.write(amount)
    writer.write(height)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    amount = try reader.read()
    height = try reader.read()
  }

  init(account: AccountID, amount: Amount, height: Height) {
    self.account = account
    self.amount = amount
    self.height = height
  }
}
