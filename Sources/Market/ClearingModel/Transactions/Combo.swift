// Combos: several contracts that trade together or not at all (rules SPREAD-1 to SPREAD-7).

public import Ledger
public import Primitives
public import Wire

/// A part of a combo: so many contracts for each contract of it. Negative: its buyer sells them.
public struct ComboLeg: Hashable, Sendable, WireCodable {
  public var instrument: InstrumentID
  public var ratio: Int64

  public init(instrument: InstrumentID, ratio: Int64) {
    self.instrument = instrument
    self.ratio = ratio
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(instrument)
    writer.write(ratio)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    instrument = try InstrumentID(from: &reader)
    ratio = try reader.read()
  }
}

extension ComboLeg {
  /// SPREAD-1: what is wrong with the legs of a combo, as a sentence; nil if nothing is.
  public static func fault(in legs: [ComboLeg]) -> String? {
    guard (2...Limits.maxComboLegs).contains(legs.count), let first = legs.first else {
      return "A combo needs 2 to \(Limits.maxComboLegs) legs, not \(legs.count)."
    }
    if !zip(legs, legs.dropFirst()).allSatisfy({ $0.instrument < $1.instrument }) {
      return "Each instrument must appear once, sorted by contract."
    }
    if legs.contains(where: { $0.instrument.isCombo }) { return "A combo cannot be a leg of another combo." }
    if legs.contains(where: { $0.instrument.underlying != first.instrument.underlying }) {
      return "All legs must have the same underlying."
    }
    if legs.contains(where: { $0.ratio == 0 || $0.ratio.magnitude > UInt64(Limits.maxComboRatio) }) {
      return "Ratios must be from 1 to \(Limits.maxComboRatio), positive or negative."
    }
    if commonFactor(of: legs) > 1 { return "The ratios must have no common divisor." }
    if first.ratio < 0 {
      return "The first leg by contract must be bought: reverse all signs and sell the combo instead."
    }
    return nil
  }

  /// The greatest common divisor of the ratios, which is at least 1.
  public static func commonFactor(of legs: [ComboLeg]) -> Int64 {
    max(1, legs.reduce(0) { greatestCommonDivisor($0, Int64(clamping: $1.ratio.magnitude)) })
  }

  /// Whether the ratio is 1 or -1. Before protocol version 7, every combo has such a leg.
  public var isUnit: Bool { ratio.magnitude == 1 }

  /// The smallest multiple of a combo's `lot` at which this leg trades in whole multiples of `legLot`. Neither may
  /// exceed `Limits.maxOrderQuantity`, so that the result fits.
  public func comboLot(from lot: Quantity, legLot: Quantity) -> Quantity {
    let lotForLeg = legLot / max(1, greatestCommonDivisor(legLot, Int64(clamping: ratio.magnitude)))
    return lot / max(1, greatestCommonDivisor(lot, lotForLeg)) * lotForLeg
  }
}

/// Euclid's algorithm, for numbers that are not negative.
private func greatestCommonDivisor(_ first: Int64, _ second: Int64) -> Int64 {
  var dividend = first
  var divisor = second
  while divisor != 0 {
    let remainder = dividend % divisor
    dividend = divisor
    divisor = remainder
  }
  return dividend
}

/// The legs of a combo; its tick, lot and volume are in its instrument record.
public struct ComboRecord: TableRecord {
  /// Ascending by instrument.
  public var legs: [ComboLeg]
  /// Real time of its creation or of its latest order.
  public var used: Timestamp
  /// The main account of whoever made it: the place is one of theirs (rule 30).
  public var maker: AccountID

  package init(legs: [ComboLeg], used: Timestamp, maker: AccountID) {
    self.legs = legs
    self.used = used
    self.maker = maker
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(legs)
    writer.write(used)
    writer.write(maker)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    legs = try reader.readArray(limit: Limits.maxComboLegs)
    used = try reader.read()
    maker = try reader.readBytes32()
  }
}

/// A combo traded: all of its legs, in this one event (INV-8).
public struct ComboTradeEvent: Hashable, Sendable, WireCodable {
  public var combo: InstrumentID
  /// Of a contract of the combo, net; negative if its buyer receives money.
  public var price: Price
  public var quantity: Quantity
  public var takerSide: Side
  /// Against another order for the combo one for each leg, against the legs' books one or more for each.
  public var legs: [TradeEvent]

  public init(combo: InstrumentID, price: Price, quantity: Quantity, takerSide: Side, legs: [TradeEvent]) {
    self.combo = combo
    self.price = price
    self.quantity = quantity
    self.takerSide = takerSide
    self.legs = legs
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(combo)
    writer.write(price)
    writer.write(quantity)
    writer.write(takerSide)
    writer.write(legs)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    combo = try InstrumentID(from: &reader)
    price = try reader.read()
    quantity = try reader.read()
    takerSide = try Side(from: &reader)
    legs = try reader.readArray(limit: Limits.maxComboLegs * Limits.maxComboMakers)
  }
}

extension InstrumentID {
  /// A combo: its number, which is never used again, instead of terms.
  public init(combo number: UInt32, of underlying: UnderlyingID) {
    self.init(raw: UInt64(underlying) << 56 | 3 << 54 | UInt64(number))
  }

  @inlinable public var isCombo: Bool { raw >> 54 & 3 == 3 }
}
