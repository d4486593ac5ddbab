// Makers' answers to one request for quote, and how much of each a taker uses.

import APIModel
public import ClearingModel
public import Platform
public import Primitives

public struct CompetingQuotes: Sendable {
  /// The best price for the taker comes first.
  public let ranked: [FirmQuote]

  /// Throws unless all have the same legs and side.
  public init(_ quotes: [FirmQuote]) throws(CommandFailure) {
    try Self.requireOneRequest(quotes)
    ranked = quotes.sorted { $0.side == .sell ? $0.price < $1.price : $0.price > $1.price }
  }

  /// Takes `quantity` from the best quotes. Only a single quote can be taken without one: each maker answers for the
  /// whole request, so the sum of several answers is more than the taker has asked for.
  public func uses(taking quantity: Quantity?) throws(CommandFailure) -> [QuoteUse] {
    guard let wanted = quantity ?? (ranked.count == 1 ? ranked.first?.quantity : nil) else {
      throw CommandFailure(
        .usage, "nothing was signed: \(ranked.count) quotes need --quantity",
        hint: "give the contracts that you want in all; the best prices are used first")
    }
    var missing = wanted
    var uses: [QuoteUse] = []
    for quote in ranked where missing > 0 && quote.quantity > 0 {
      let taken = min(missing, quote.quantity)
      uses.append(QuoteUse(quote: quote, quantity: taken))
      missing -= taken
    }
    guard missing == 0 else {
      throw CommandFailure(
        .failed, "--quantity exceeds the total quoted by \(HumanText.decimal(lots(missing))) contracts",
        hint: "lower it or add quotes; `novation rfq show FILE...` lists their sizes")
    }
    return uses
  }

  static func requireOneRequest(_ quotes: [FirmQuote]) throws(CommandFailure) {
    guard let first = quotes.first, quotes.allSatisfy({ $0.legs == first.legs && $0.side == first.side }) else {
      throw CommandFailure(
        .failed, "nothing was signed: the quotes must all have the same legs and side",
        hint: "compare them with `novation rfq show`")
    }
  }
}
