// Legs as a trader says them, and their translation into the one form that the network lists.

import APIModel
public import ClearingModel
public import Platform
public import Primitives

/// The legs of an order or a firm quote, in any order, with any sign and any common factor.
///
/// The network knows each strategy in one form: its legs are sorted, the first is bought, and the ratios have no common
/// divisor (SPREAD-1). The entered legs are a multiple of that form, and side, quantity and price must be turned with them.
///
/// For example, a trader buys 5 of "+2 June, -2 April" at 1,000. That is -2 times the listed "+1 April, -1 June", so she sells
/// 10 of the listed form at -500. Either way she gets 10 June, gives 10 April, and pays 5,000.
public struct Spread: Sendable {
  /// The legs in the network's form. A single leg has the ratio 1.
  public let listedLegs: [ComboLeg]
  /// The entered ratios divided by the listed ones. It is never zero.
  private let factor: Int64

  /// Far above any real ratio. It keeps the common factor, and what is multiplied by it, from overflowing.
  private static let ratioMax: Int64 = 1_000_000

  /// Throws unless the legs are a multiple of one contract or of a valid combo.
  public init(_ entered: [ComboLeg]) throws(CommandFailure) {
    let sorted = entered.sorted { $0.instrument < $1.instrument }
    guard let first = sorted.first else { throw Self.invalid("There are none.") }
    guard sorted.allSatisfy({ $0.ratio != 0 && (-Self.ratioMax...Self.ratioMax).contains($0.ratio) }) else {
      throw Self.invalid("Ratios must be from 1 to \(Limits.maxComboRatio), positive or negative.")
    }
    guard Set(sorted.map(\.instrument)).count == sorted.count else {
      throw Self.invalid("Each instrument must appear once.")
    }
    let factor = first.ratio.signum() * ComboLeg.commonFactor(of: sorted)
    let listed = sorted.map { ComboLeg(instrument: $0.instrument, ratio: $0.ratio / factor) }
    guard !listed.contains(where: \.instrument.isCombo) else {
      throw Self.invalid("A combo cannot be a leg: name its contracts.")
    }
    if listed.count > 1, let fault = ComboLeg.fault(in: listed) { throw Self.invalid(fault) }
    self.factor = factor
    listedLegs = listed
  }

  /// Whether side, quantity and price mean the same for the entered and for the listed legs.
  public var isAsListed: Bool { factor == 1 }

  public func listed(side: Side) -> Side { factor > 0 ? side : side.opposite }

  public func listed(quantity: Quantity) throws(CommandFailure) -> Quantity {
    guard let listed = quantity.multiplied(by: abs(factor)) else {
      throw CommandFailure(.failed, "nothing was signed: the quantity is too large")
    }
    return listed
  }

  /// Throws if the price cannot be divided by the common factor. It is never rounded.
  public func listed(price: Price) throws(CommandFailure) -> Price {
    guard price != .min else { throw CommandFailure(.failed, "nothing was signed: the price is too large") }
    guard abs(factor) == 1 || price.isMultiple(of: factor * Limits.pricePerLot) else {
      throw CommandFailure(
        .failed,
        "nothing was signed: the price \(price.usdText) cannot be divided by \(abs(factor)), the ratios' common factor",
        hint: "change the price, or divide the ratios")
    }
    return price / factor
  }

  /// The legs for a `createCombo`. Its result is only a name, which cannot remember that the legs were turned: whoever
  /// bought it would get something else than she has entered. So this throws unless they are as listed.
  public func legsToCreate(terms: NetworkTerms, advice: String) throws(CommandFailure) -> [ComboLeg] {
    guard isAsListed else {
      let listed = listedLegs.map { "\(Self.name($0, terms)):\($0.ratio)" }.joined(separator: " ")
      let effect = factor < 0 ? "sell what you entered" : "buy only 1/\(factor) of what you entered"
      throw CommandFailure(
        .failed, "nothing was signed: the network lists these legs as \(listed), so buying the combo would \(effect)",
        hint: advice)
    }
    return listedLegs
  }

  /// What a trade in `legs` does, such as "buys 10 BTC-24JUN26 and sells 10 BTC-22APR26".
  public static func words(for side: Side, _ quantity: Quantity, of legs: [ComboLeg], terms: NetworkTerms) -> String {
    let phrases = [Side.buy, .sell].compactMap { legSide -> String? in
      let parts = legs.filter { ($0.ratio > 0) == (legSide == side) }.map { leg in
        let contracts = Quantity(clamping: Int128(quantity) * Int128(leg.ratio.magnitude))
        return "\(HumanText.decimal(lots(contracts))) \(name(leg, terms))"
      }
      return parts.isEmpty ? nil : (legSide == .buy ? "buys " : "sells ") + parts.joined(separator: ", ")
    }
    return phrases.joined(separator: " and ")
  }

  public static func wordsForOneContract(_ side: Side, of legs: [ComboLeg], terms: NetworkTerms) -> String {
    words(for: side, Limits.lotsPerContract, of: legs, terms: terms)
  }

  private static func name(_ leg: ComboLeg, _ terms: NetworkTerms) -> String {
    InstrumentName.format(leg.instrument, underlyings: terms.underlyings)
  }

  private static func invalid(_ fault: String) -> CommandFailure { CommandFailure(.failed, "invalid legs: \(fault)") }
}
