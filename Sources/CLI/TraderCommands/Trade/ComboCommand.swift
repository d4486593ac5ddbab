// `novation combo create|place|list`.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct ComboCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "combo", abstract: "Trade spreads and other multi-leg strategies atomically.",
    discussion:
      """
      A combo is a spread, straddle, butterfly or other strategy with its own order book. `combo place` takes its legs \
      as you would say them, or its name, such as BTC-COMBO-7. That name also stands for an instrument in books and \
      cancellations. A combo's price may be negative: --price=-12.5
      """,
    subcommands: [Create.self, OrderCommand.Place.self, List.self])

  struct Create: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "create", abstract: "Create the order book for a spread or other combo.",
      discussion: """
        For example, a call spread: --leg BTC-27MAR26-100000-C:1 --leg BTC-27MAR26-110000-C:-1. A combo has 2 to \
        8 legs on one underlying, with ratios of at most 10 and no common divisor. The network lists it with its \
        first leg bought: futures come before calls and puts, then the earlier expiry, then the lower strike. Other \
        signs are refused here, because the name would stand for the opposite; `combo place --leg` trades them. \
        Creating a combo is public; orders in it can be sealed.
        """)
    @Option(
      help: "A leg as NAME:RATIO, with a negative ratio if the combo's buyer sells it; repeatable.",
      transform: ComboLegArgument.read)
    var leg: [ComboLegArgument]
    @OptionGroup var signing: SigningOptions

    func validate() throws { try leg.validate(fewest: 2) }

    func run() async throws {
      let terms = try await signing.terms()
      let order = "novation combo place \(leg.map(\.description).joined(separator: " ")) --side buy"
      let advice = "`\(order) --quantity QUANTITY --price PRICE` buys them as you entered them, and needs no `create`"
      let legs = try leg.spread(terms).legsToCreate(terms: terms, advice: advice)
      let facts = ReceiptFacts(
        legsInWords: "its buyer " + Spread.wordsForOneContract(.buy, of: legs, terms: terms),
        members: ["legs": legs.map { ComboLegDocument($0, underlyings: terms.underlyings) }])
      try await signing.send(adding: { _ in facts }) { _ in [.createCombo(legs)] }
    }
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "List all combos with their legs and best prices.")
    @OptionGroup var query: QueryOptions
    func run() async throws {
      try await query.show(CombosDocument.self, at: RequestPath("combos"), MarketView.combos)
    }
  }
}
