// `novation query survival`.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Glibc
import Platform
import Primitives
import Survival

extension QueryCommand {
  struct SurvivalQuery: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "survival",
      abstract: "Estimate the chance that an account's margin buffer outlasts the network's delays.",
      discussion: """
        Hedge is the chance that equity stays above the maintenance margin until a hedge is final. Liquidation is \
        the chance that equity stays above zero until a liquidation has run all its stages. Both use the node's \
        latencies of the last day and heavy-tailed price moves. The stressed figures triple the volatility. They \
        are advice, and change no margin.
        """)
    @Argument(help: "Key name, address or account ID.") var account: String
    @Option(help: ArgumentHelp("Milliseconds from seeing a price to sending a hedge. (default: 1000)", valueName: "ms"))
    var reaction: MillisecondsArgument?
    @OptionGroup var query: QueryOptions

    private var milliseconds: Int64 { reaction?.value ?? 1_000 }

    func validate() throws {
      let most: Int64 = SurvivalEstimate.reactionMax / Duration64.millisecond
      if !(0...most).contains(milliseconds) { throw ValidationError("--reaction must be 0 to \(most) milliseconds.") }
      if query.proof { throw ValidationError("Survival is computed on request and has no proof: omit --proof.") }
    }

    func run() async throws {
      let id: AccountID = try KeyLocator(socket: query.socket.socket).account(account)
      let path: RequestPath = RequestPath("accounts", id.hex, "survival").with("reaction", String(milliseconds))
      query.print(try await query.read(path), SurvivalScreen.render)
    }
  }
}

enum SurvivalScreen {
  static func render(_ document: JSONValue, _ style: Style) -> String {
    let figures: [(name: String, figure: JSONValue)] = ["hedge", "liquidation"].compactMap { name in
      document[name].flatMap { $0.object == nil ? nil : (name, $0) }
    }
    guard let hedge = figures.first?.figure else { return "No estimate: \(printable(document.text("reason"))).\n" }
    let markets: [JSONValue] = document["markets"]?.array ?? []
    var text: String = headline(hedge, hasRisk: !markets.isEmpty) + "\n\n"
    text += table(figures, markets: markets).render(style: style) + "\n"
    if markets.count > 1 { text += "Each move uses up that underlying's share of the buffer.\n\n" }
    if let reason = document["reason"]?.string { text += "No liquidation figure: \(printable(reason)).\n\n" }
    return text + assumptions(document, markets: markets).render(style: style) + "\n"
      + "This is advice from a model, not a guarantee. It assumes that a hedge can be\n"
      + "filled. The stressed figures triple the volatility.\n"
  }

  private static func headline(_ hedge: JSONValue, hasRisk: Bool) -> String {
    if hedge.text("buffer").hasPrefix("-") { return "Equity is already below the maintenance margin." }
    guard hasRisk else { return "No price move can take this account below its maintenance margin." }
    return "The margin buffer lasts until a hedge is final with probability \(percent(hedge.text("probability")))."
  }

  private static func table(_ figures: [(name: String, figure: JSONValue)], markets: [JSONValue]) -> TextTable {
    var table: TextTable = TextTable([.init("")] + figures.map { .init($0.name.uppercased()) })
    func row(_ title: String, _ cell: (JSONValue) -> String) {
      table.add(([title] + figures.map { cell($0.figure) }).map { TextTable.Cell($0) })
    }
    table.add(
      (["equity stays above"] + ["maintenance margin", "zero"].prefix(figures.count)).map { TextTable.Cell($0) })
    row("buffer") { dollars($0.text("buffer")) + " USD" }
    for (place, market) in markets.enumerated() {
      for (direction, verb, range) in [("Up", "rises", 900), ("Down", "falls", 99)] {
        row("gone if \(market.text("underlying")) \(verb)") { figure in
          let moves: [JSONValue] = figure["underlyings"]?.array ?? []
          guard !figure.text("buffer").hasPrefix("-"), place < moves.count else { return "already gone" }
          guard let logarithm = Double(moves[place].text("move" + direction)) else { return "not within \(range) %" }
          return change(logarithm) + " to " + dollars(moves[place].text("index" + direction))
        }
      }
    }
    row("survival") { percent($0.text("probability")) }
    row("survival, stressed") { percent($0.text("stressed")) }
    return table
  }

  private static func assumptions(_ document: JSONValue, markets: [JSONValue]) -> Facts {
    func duration(_ milliseconds: JSONValue?) -> String {
      let value: Double = milliseconds?.scalarText.flatMap { Double($0) } ?? 0
      return HumanText.duration(Int64(exactly: (value * 1e6).rounded()) ?? 0)
    }
    var facts: Facts = Facts()
    facts.add("reaction", duration(document["reactionMilliseconds"]))
    let latency: JSONValue = document["latency"] ?? .null
    let samples: String = HumanText.count(latency["samples"]?.integer ?? 0)
    let spread: String =
      "median \(duration(latency["p50Milliseconds"])), longest \(duration(latency["maxMilliseconds"]))"
    switch latency.text("source") {
    case "probes": facts.add("latency", "\(spread) in \(samples) probes")
    case "orders": facts.add("latency", "\(spread) in \(samples) orders; no probes")
    default: facts.add("latency", "\(duration(latency["p50Milliseconds"])) assumed: this node has measured none")
    }
    for market in markets {
      let volatility: Int64 = Decimal.parse(market.text("volatility"), scale: 6) ?? 0
      facts.add(
        market.text("underlying"),
        "index \(dollars(market.text("index"))), volatility \(Decimal.format(volatility / 1_000, scale: 1)) %, "
          + "prices \(duration(market["priceAgeMilliseconds"])) old")
    }
    return facts
  }

  /// A log move as a change in percent.
  private static func change(_ logarithm: Double) -> String {
    let change: Int64 = Int64(exactly: (abs(expm1(logarithm)) * 10_000).rounded()) ?? 0
    return Decimal.format(change, scale: 2) + " %"
  }

  /// Two decimals, cut.
  private static func dollars(_ text: String) -> String {
    let cents: Int64 = (Decimal.parse(text, scale: Decimal.moneyScale) ?? 0) / 10_000
    return (text.hasPrefix("-") ? "-" : "") + HumanText.count(abs(cents) / 100)
      + Decimal.format(abs(cents) % 100, scale: 2).dropFirst()
  }

  /// Rounded down to two significant digits of what is missing from 100 %, so that only certainty reads 100 %.
  /// No sample of latencies supports more than four nines.
  private static func percent(_ text: String) -> String {
    var value: Int64 = max(0, Decimal.parse(text, scale: SurvivalFigure.scale) ?? 0)
    var (missing, scale): (Int64, Int) = (1_000_000_000_000 - value, SurvivalFigure.scale - 2)
    if (1..<100_000_000).contains(missing) { return "over 99.99 %" }
    while missing >= 100, scale > 1 { (value, missing, scale) = (value / 10, missing / 10, scale - 1) }
    return HumanText.decimal(Decimal.format(value, scale: scale)) + " %"
  }
}
