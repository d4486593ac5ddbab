// Records of accounts: money, positions and deposits.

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

  package init(number: UInt32) {
    self.number = number
    (cash, marginCall, isCollateralised) = (0, false, false)
    (tradingDay, turnover, feeTier) = (0, 0, 0)
  }
}

public struct PositionRecord: TableRecord {
  /// Signed lots.
  public var quantity: Quantity
  /// Sum of price x signed lots of what is open: the average price is entry / quantity. For futures it is also what
  /// has not been paid yet. A perpetual counts with its `BookedPrice`.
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

  package init(account: AccountID, amount: Amount, height: Height) {
    self.account = account
    self.amount = amount
    self.height = height
  }
}
