// What the network would refuse a firm quote for, whenever it is taken (RFQ-1, RFQ-5).
//
// A maker's quote goes to the taker and not to a node, so without this check it is the taker who learns of the maker's
// mistake. Margin and price bands are not checked, because they depend on the moment of the trade.

import APIModel
public import ClearingModel
public import Platform
import Primitives

public struct FirmQuoteForm: Sendable {
  private let quote: FirmQuote
  private let terms: NetworkTerms

  /// The quote's legs are the `listedLegs` of a `Spread`. It need not be signed.
  public init(of quote: FirmQuote, terms: NetworkTerms) {
    self.quote = quote
    self.terms = terms
  }

  /// Throws unless all of the quote can be taken. It reads the list of all instruments, so the node does not learn the legs.
  public func check(at api: NodeAPI, timeout: Duration) async throws(CommandFailure) {
    guard quote.maker != quote.taker else { throw Self.refusal("the taker is the maker's own account") }
    try checkPrice()
    if !quote.legs.contains(where: \.isUnit), !(try await api.progress(timeout: timeout).rules.extendsCombos) {
      throw Self.refusal("before protocol version 7, one leg must have the ratio 1 or -1")
    }
    let listed = try await api.read(InstrumentsDocument.self, at: RequestPath("instruments"), timeout: timeout)
    try checkQuantity(lot: try lot(among: listed.contracts))
  }

  private func checkPrice() throws(CommandFailure) {
    guard quote.price > 0 || quote.legs.count > 1 else {
      throw Self.refusal("the price of a single contract must be above zero")
    }
    guard quote.price.isMultiple(of: Limits.pricePerLot) else {
      throw Self.refusal("the price must be a multiple of \(Limits.pricePerLot.usdText)")
    }
    guard quote.price.magnitude <= Limits.maxPrice.magnitude else {
      throw Self.refusal("the net price of one contract may be at most \(Limits.maxPrice.usdText) either way")
    }
  }

  /// The smallest quantity that is a whole number of lots in every leg.
  private func lot(among instruments: [InstrumentDocument]) throws(CommandFailure) -> Quantity {
    let expiredStates = [InstrumentState.settling, .settled].map { String(describing: $0) }
    var lot: Quantity = 1
    for leg in quote.legs {
      let name = InstrumentName.format(leg.instrument, underlyings: terms.underlyings)
      guard let listed = instruments.first(where: { $0.name == name }), !expiredStates.contains(listed.state) else {
        throw Self.refusal("\(name) is not listed, or has expired", hint: "see `novation query instrument`")
      }
      guard let legLot = Decimal.parse(listed.lot, scale: Decimal.quantityScale),
        (1...Limits.maxOrderQuantity).contains(legLot)
      else { throw NodeAPI.failure(.malformed("/v1/instruments has no valid lot of \(name)")) }
      lot = leg.comboLot(from: lot, legLot: legLot)
      guard lot <= Limits.maxOrderQuantity else { throw Self.refusal("no quantity is whole lots of all these legs") }
    }
    return lot
  }

  private func checkQuantity(lot: Quantity) throws(CommandFailure) {
    func text(_ quantity: Quantity) -> String { HumanText.decimal(lots(quantity)) }
    guard quote.quantity > 0, quote.quantity.isMultiple(of: lot) else {
      throw Self.refusal("the quantity \(text(quote.quantity)) is not a multiple of the lot size \(text(lot))")
    }
    let contractsInOne = quote.legs.reduce(0) { $0 + abs($1.ratio) }
    guard quote.quantity <= Limits.maxOrderQuantity / max(1, contractsInOne) else {
      throw Self.refusal("all legs together may have at most \(text(Limits.maxOrderQuantity)) contracts")
    }
  }

  private static func refusal(_ reason: String, hint: String? = nil) -> CommandFailure {
    CommandFailure(.failed, "nothing was signed: \(reason)", hint: hint)
  }
}
