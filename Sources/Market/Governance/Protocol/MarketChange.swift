// What a quorum can decide about the market. Governance counts the approvals; the engine checks and applies the change.

public import Primitives
public import Wire

/// A new value for one market parameter. The engine knows what the code means.
public struct MarketSetting: Hashable, Sendable, WireCodable {
  public enum Value: Hashable, Sendable {
    case number(Int64)
    /// A table, row by row.
    case numbers([Int64])
    case names([String])
  }

  public let code: UInt8
  public let value: Value

  private static let itemsMax: Int = 64

  public init(code: UInt8, value: Value) { (self.code, self.value) = (code, value) }

  public func encode(to writer: inout WireWriter) {
    writer.write(code)
    switch value {
    case .number(let number):
      writer.write(UInt8(0))
      writer.write(number)
    case .numbers(let numbers):
      writer.write(UInt8(1))
      writer.write(UInt32(clamping: numbers.count))
      for number in numbers { writer.write(number) }
    case .names(let names):
      writer.write(UInt8(2))
      writer.write(UInt32(clamping: names.count))
      for name in names { writer.write(name) }
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    code = try reader.read()
    switch try reader.read(UInt8.self) {
    case 0: value = .number(try reader.read())
    case 1:
      var numbers: [Int64] = []
      for _ in 0..<(try reader.readCount(limit: Self.itemsMax)) { numbers.append(try reader.read()) }
      value = .numbers(numbers)
    case 2:
      var names: [String] = []
      for _ in 0..<(try reader.readCount(limit: Self.itemsMax)) { names.append(try reader.readString(limit: 64)) }
      value = .names(names)
    default: throw reader.invalid("value of a market parameter")
    }
  }
}

/// A key with a duty in the market.
public enum MarketRole: UInt8, CaseIterable, Sendable, WireByte {
  case custodian = 0
  case listingAuthority = 1
  /// HALT-1: the zero key means that nobody has this role.
  case riskManager = 2
}

public enum MarketChange: Hashable, Sendable, WireCodable {
  /// GOV-1: values that change together.
  case settings([MarketSetting])
  /// GOV-4: the symbol of a new underlying.
  case underlying(String)
  /// GOV-5
  case role(MarketRole, PublicKey)
  /// GOV-7: earned fees go to a fund of the house, or to an account.
  case payment(Amount, to: AccountID)
  /// HALT-4
  case measure(MeasureChange)
  /// CORRECT-1
  case correction(BookingCorrection)

  public static let settingsMax: Int = 64

  public var correction: BookingCorrection? { if case .correction(let correction) = self { correction } else { nil } }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .settings(let settings):
      writer.write(UInt8(0))
      writer.write(settings)
    case .underlying(let symbol):
      writer.write(UInt8(1))
      writer.write(symbol)
    case .role(let role, let key):
      writer.write(UInt8(2))
      writer.write(role)
      writer.write(key)
    case .payment(let amount, let payee):
      writer.write(UInt8(3))
      writer.write(amount)
      writer.write(payee)
    case .measure(let change):
      writer.write(UInt8(8))
      writer.write(change)
    case .correction(let correction):
      writer.write(UInt8(9))
      writer.write(correction)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    try reader.require(version: 3)
    switch try reader.read(UInt8.self) {
    case 0: self = .settings(try reader.readArray(limit: Self.settingsMax))
    case 1: self = .underlying(try reader.readString(limit: 8))
    case 2:
      let role = try MarketRole(from: &reader)
      if role == .riskManager { try reader.require(version: 4) }
      self = .role(role, try reader.readBytes32())
    case 3: self = .payment(try reader.read(), to: try reader.readBytes32())
    case 8: self = .measure(try MeasureChange(from: &reader))
    case 9: self = .correction(try BookingCorrection(from: &reader))
    default: throw reader.invalid("market change")
    }
  }
}
