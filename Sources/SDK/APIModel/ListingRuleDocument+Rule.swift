// From a listing rule as people write it to the engine's, and the rule that is recommended for an underlying.

public import ClearingModel
import Platform
import Primitives

extension ListingRuleDocument {
  /// Two daily, weekly and monthly expiries, each with a future and ten strikes on either side of the index. An underlying
  /// whose price is unknown here gets the finest tick.
  public static func recommended(for symbol: String) -> ListingRuleDocument {
    var rule = ListingRule(underlying: 0)
    (rule.days, rule.weeks, rule.months, rule.strikes, rule.step) = (2, 2, 2, 10, 20_000)
    (rule.lot, rule.futureLot) = (10, 1)
    (rule.tick, rule.futureTick) =
      switch symbol {
      case "BTC": (5_000_000, 500_000)
      case "ETH": (100_000, 50_000)
      default: (Limits.pricePerLot, Limits.pricePerLot)
      }
    return ListingRuleDocument(rule, underlyings: [UnderlyingTerms(symbol: symbol)])
  }

  /// Throws unless the engine can list by it.
  public func rule(underlyings: [UnderlyingTerms]) throws(GenesisError) -> ListingRule {
    func fault(_ text: String) -> GenesisError { GenesisError("listing rule of \(underlying): \(text)") }
    func count<Number: FixedWidthInteger>(_ name: String, _ value: Int, _ most: Int) throws(GenesisError) -> Number {
      guard (0...most).contains(value) else { throw fault("\(name) must be 0 to \(most), not \(value)") }
      return Number(clamping: value)
    }
    guard let id = try? InstrumentName.resolve(underlying: underlying, underlyings: underlyings) else {
      throw fault("the network has no such underlying")
    }
    var rule = ListingRule(underlying: id)
    rule.days = try count("days", days, 14)
    rule.weeks = try count("weeks", weeks, 12)
    rule.months = try count("months", months, 12)
    rule.quarters = try count("quarters", quarters, 12)
    rule.hour = try count("hour", hour, 23)
    rule.strikes = try count("strikes", strikes, Int(ListingRule.maxStrikes))
    rule.limit = try count("limit", limit, Limits.maxInstruments)
    rule.step = stepPpm
    do throws(TypedValueError) {
      (rule.tick, rule.futureTick) = (try TypedDecimal.money(tick), try TypedDecimal.money(futureTick))
      (rule.lot, rule.futureLot) = (try TypedDecimal.quantity(lot), try TypedDecimal.quantity(futureLot))
    } catch {
      throw fault(error.description)
    }
    guard !rule.isEmpty else { throw fault("it has no expiries") }
    guard rule.isAcceptable else {
      throw fault(
        "it needs strikes or a future, ticks that are multiples of 0.001 USD, lots above zero and a step of at most 50 %"
      )
    }
    return rule
  }
}
