// What one signed state changes in a seat, seen from the client's side.

public import ClearingModel
import Platform
public import Primitives
public import Wire
import ZeroKnowledge

/// A trade without legs and without a withdrawal only renews the deadline.
public struct PrivateTrade: Hashable, Sendable {
  public struct Leg: Hashable, Sendable {
    public var instrument: InstrumentID
    /// Lots that the client buys; negative if it sells.
    public var quantity: Quantity
    /// Per contract, in whole steps of 0.001 USD.
    public var price: Price

    public init(instrument: InstrumentID, quantity: Quantity, price: Price) {
      self.instrument = instrument
      self.quantity = quantity
      self.price = price
    }
  }

  private static let lotsPerContract: Int64 = 1_000

  public var legs: [Leg]
  /// What the batch that commits the state pays out of the pool to the client.
  public var withdrawal: Amount

  public init(legs: [Leg] = [], withdrawal: Amount = 0) {
    self.legs = legs
    self.withdrawal = withdrawal
  }

  /// What the legs take from the seat's trading cash: premiums, and the entry values of futures (ZK-2).
  public var cost: Int128 {
    legs.reduce(0) { $0 + Int128($1.quantity) * Int128($1.price / Self.lotsPerContract) }
  }

  /// The position after the legs. `position` has one entry for each of `series`.
  func applied(to position: SeatPosition, series: [InstrumentID]) throws(CommandFailure) -> SeatPosition {
    guard Set(legs.map(\.instrument)).count == legs.count else {
      throw CommandFailure(.failed, "the trade names a series twice", hint: "give one leg for each series")
    }
    var net: [Quantity] = position.net
    for (leg, number) in zip(legs, 1...) {
      guard let place: Int = series.firstIndex(of: leg.instrument), place < net.count else {
        throw CommandFailure(
          .failed, "leg \(number) is not a series of the book's term", hint: "`novation private status` lists them")
      }
      guard (0...Limits.maxPrice).contains(leg.price), leg.price % Self.lotsPerContract == 0 else {
        throw CommandFailure(
          .failed, "the price of leg \(number) must be a multiple of 0.001 USD from 0 to \(usd(Limits.maxPrice))")
      }
      guard leg.quantity != 0 else { throw CommandFailure(.failed, "the quantity of leg \(number) is zero") }
      guard let lots: Quantity = net[place].adding(leg.quantity), lots.magnitude < BookProofLimits.lots.magnitude else {
        throw CommandFailure(.failed, "leg \(number) makes the position larger than a seat can hold")
      }
      net[place] = lots
    }
    let cash: Int128 = position.cash - cost
    guard cash.magnitude <= Limits.maxTransfer.magnitude else {
      throw CommandFailure(.failed, "the trade takes the seat's cash beyond \(usd(Limits.maxTransfer))")
    }
    return SeatPosition(cash: cash, net: net)
  }
}

extension PrivateTrade: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(legs)
    writer.write(withdrawal)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    legs = try reader.readArray(limit: BookProofLimits.series)
    withdrawal = try reader.read()
  }
}

extension PrivateTrade.Leg: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(instrument)
    writer.write(quantity)
    writer.write(price)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    instrument = try InstrumentID(from: &reader)
    quantity = try reader.read()
    price = try reader.read()
  }
}
