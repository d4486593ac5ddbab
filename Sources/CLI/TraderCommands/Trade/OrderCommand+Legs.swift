// Orders of `novation order place` that name their legs, and what the receipt of any combo order says of them.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

extension OrderCommand.Place {
  func validateLegs() throws {
    guard !leg.isEmpty else {
      if instrument.isEmpty { throw ValidationError("Give --instrument, or --leg for each leg of a spread.") }
      return
    }
    if !instrument.isEmpty { throw ValidationError("Give either --instrument or --leg.") }
    try leg.validate(fewest: 2)
    if volatility != nil || triggers.isWaiting {
      throw ValidationError("A combo takes no --volatility, --stop or --take-profit.")
    }
  }

  /// The same trade as an order in the combo of these legs, which `key` creates if it is missing.
  func inCombo(signedBy key: any KeyHolder) async throws -> Self {
    let terms = try await signing.terms()
    let spread = try leg.spread(terms)
    var order = self
    order.side = spread.listed(side: side == .buy ? .buy : .sell) == .buy ? .buy : .sell
    order.quantity = try Self.listed(quantity, in: spread)
    order.triggers.iceberg = try triggers.iceberg.map { try Self.listed($0, in: spread) }
    order.price = try price.map { try MoneyArgument(typed: money(try spread.listed(price: $0.value))) }
    guard !seal.sealed else { throw order.sealingRefusal(spread, terms) }

    let account = try signing.principal(of: key.publicKey)
    let directory = ComboDirectory(
      api: try signing.submit.api(), terms: terms, key: key, account: account, timeout: signing.duration)
    order.instrument = InstrumentName.format(try await directory.combo(for: spread), underlyings: terms.underlyings)
    return order
  }

  /// The guard sees the listed combo. If that differs from the entered legs, this throws its refusal for those.
  func refuseAsEntered(after failure: CommandFailure) async throws {
    guard !leg.isEmpty, let price, failure.message.contains(/^nothing was signed: (buying|selling)/),
      let terms = try? await signing.terms(), !(try leg.spread(terms).isAsListed)
    else { return }
    let entered = PriceLimit(binding: side == .buy ? .buy : .sell, legs: try leg.legs(terms), at: price.value)
    try await signing.submit.priceGuard(terms)?.check([entered])
  }

  /// Says which legs an order in a combo buys and sells. A sealed order asks the node nothing.
  func legFacts() async -> ReceiptFacts {
    guard !seal.sealed, instrument.uppercased().contains("COMBO"), let terms = try? await signing.terms(),
      let combos = try? await ComboDirectory.all(at: signing.submit.api(), terms: terms, timeout: signing.duration),
      let combo = try? terms.instrument(instrument), let legs = combos[combo]
    else { return ReceiptFacts() }
    let trade = Spread.words(for: side == .buy ? .buy : .sell, quantity.value, of: legs, terms: terms)
    var facts = ReceiptFacts(legsInWords: "the order " + trade)
    if (try? leg.spread(terms))?.isAsListed == false {
      facts.note = "in \(instrument) this is \(listedTerms), and `order amend` counts that way"
    }
    return facts
  }

  private var listedTerms: String {
    "--side \(side.rawValue) --quantity \(quantity) " + (price.map { "--price=\($0)" } ?? "--market")
  }

  private func sealingRefusal(_ spread: Spread, _ terms: NetworkTerms) -> CommandFailure {
    let legs = spread.listedLegs.map {
      "--leg \(InstrumentName.format($0.instrument, underlyings: terms.underlyings)):\($0.ratio)"
    }
    return CommandFailure(
      .failed, "nothing was signed: a sealed order needs its combo's name, since looking for the legs gives it away",
      hint: "get the name from `novation combo list` or `novation combo create \(legs.joined(separator: " "))`, and "
        + "give it as --instrument with \(listedTerms)")
  }

  private static func listed(_ quantity: QuantityArgument, in spread: Spread) throws -> QuantityArgument {
    try QuantityArgument(typed: lots(try spread.listed(quantity: quantity.value)))
  }
}
