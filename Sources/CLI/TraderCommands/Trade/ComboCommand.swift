// `novation combo create|place|cancel|list`.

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
      A combo is a spread, straddle, butterfly or other strategy with its own order book. Use its name, such as \
      BTC-COMBO-7, in place of an instrument in orders, books and cancellations. Its price may be negative: \
      --price=-12.5
      """,
    subcommands: [Create.self, OrderCommand.Place.self, OrderCommand.Cancel.self, List.self])

  struct Create: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "create", abstract: "Create the order book for a spread or other combo.",
      discussion: """
        For example, a call spread: --leg BTC-27MAR26-100000-C:1 --leg BTC-27MAR26-110000-C:-1. A combo has 2 to \
        8 legs on one underlying, with ratios of at most 10, one of which must be 1. Legs are sorted by contract \
        and the first is always bought; if you sell it, all signs are reversed. The receipt shows the combo's \
        name and legs, and notes any reversal. Creating a combo is public; orders in it can be sealed.
        """)
    @Option(help: "A leg as NAME:RATIO, with a negative ratio if the combo's buyer sells it; repeatable.")
    var leg: [String]
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      if !(2...Limits.maxComboLegs).contains(leg.count) {
        throw ValidationError("A combo needs 2 to \(Limits.maxComboLegs) --leg options, not \(leg.count).")
      }
      for text in leg { _ = try Self.split(text) }
    }

    static func split(_ text: String) throws -> (name: String, ratio: Int64) {
      let parts = text.split(separator: ":", omittingEmptySubsequences: false)
      guard parts.count == 2, let ratio = Int64(parts[1]) else {
        throw ValidationError("--leg \"\(text)\": expected NAME:RATIO, such as BTC-27MAR26-100000-C:-1.")
      }
      return (String(parts[0]), ratio)
    }

    func run() async throws {
      let parts = try leg.map(Self.split)
      let terms = try await signing.terms()
      let typed = try parts.map { ComboLeg(instrument: try terms.instrument($0.name), ratio: $0.ratio) }
      let legs = ComboLeg.sorted(typed)
      if let fault = ComboLeg.fault(in: legs) { throw CommandFailure(.failed, "invalid combo: \(fault)") }
      var facts: [String: JSONValue] = [
        "legs": .array(
          legs.map {
            [
              "instrument": .string(InstrumentName.format($0.instrument, underlyings: terms.underlyings)),
              "ratio": .integer($0.ratio),
            ]
          })
      ]
      if !legs.allSatisfy(typed.contains) {
        facts["note"] = "the legs were reversed: buying the combo sells the strategy you entered"
      }
      try await signing.send(adding: { [facts] _ in facts }) { _ in [.createCombo(legs)] }
    }
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "List all combos with their legs and best prices.")
    @OptionGroup var query: QueryOptions
    func run() async throws {
      query.print(try await query.read(RequestPath("combos")), MarketView.combos)
    }
  }
}
