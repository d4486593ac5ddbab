// `novation query survival`.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Glibc
import Platform
import Primitives
import Server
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
    }

    func run() async throws {
      let id: AccountID = try KeyLocator(socket: query.socket.socket).account(account)
      let path: RequestPath = RequestPath("accounts", id.hex, "survival").with("reaction", String(milliseconds))
      try await query.show(SurvivalDocument.self, at: path, SurvivalScreen.render)
    }
  }
}

enum SurvivalScreen {
  private typealias Column = (name: String, figure: SurvivalDocument.Figure)

  static func render(_ document: SurvivalDocument, _ style: Style) -> String {
    guard let hedge = document.hedge else { return "No estimate: \(printable(document.reason ?? "")).\n" }
    var figures: [Column] = [("hedge", hedge)]
    if let liquidation = document.liquidation { figures.append(("liquidation", liquidation)) }
    var text = headline(hedge, hasRisk: !document.markets.isEmpty) + "\n\n"
    text += table(figures, markets: document.markets).render(style: style) + "\n"
    if document.markets.count > 1 { text += "Each move uses up that underlying's share of the buffer.\n\n" }
    if let reason = document.reason { text += "No liquidation figure: \(printable(reason)).\n\n" }
    return text + assumptions(document).render(style: style) + "\n"
      + "This is advice from a model, not a guarantee. It assumes that a hedge can be\n"
      + "filled. The stressed figures triple the volatility.\n"
  }

  private static func headline(_ hedge: SurvivalDocument.Figure, hasRisk: Bool) -> String {
    if hedge.buffer.hasPrefix("-") { return "Equity is already below the maintenance margin." }
    guard hasRisk else { return "No price move can take this account below its maintenance margin." }
    return "The margin buffer lasts until a hedge is final with probability \(percent(hedge.probability))."
  }

  private static func table(_ figures: [Column], markets: [SurvivalDocument.Market]) -> TextTable {
    var table: TextTable = TextTable([.init("")] + figures.map { .init($0.name.uppercased()) })
    func row(_ title: String, _ cell: (SurvivalDocument.Figure) -> String) {
      table.add(([title] + figures.map { cell($0.figure) }).map { TextTable.Cell($0) })
    }
    table.add(
      (["equity stays above"] + ["maintenance margin", "zero"].prefix(figures.count)).map { TextTable.Cell($0) })
    row("buffer") { dollars($0.buffer) + " USD" }
    for (place, market) in markets.enumerated() {
      row("gone if \(market.underlying) rises") { fatalMove($0, at: place, isRise: true) }
      row("gone if \(market.underlying) falls") { fatalMove($0, at: place, isRise: false) }
    }
    row("survival") { percent($0.probability) }
    row("survival, stressed") { percent($0.stressed) }
    return table
  }

  /// The move of the underlying at `place` that uses up the buffer.
  private static func fatalMove(_ figure: SurvivalDocument.Figure, at place: Int, isRise: Bool) -> String {
    guard !figure.buffer.hasPrefix("-"), place < figure.underlyings.count else { return "already gone" }
    let moves = figure.underlyings[place]
    guard let logarithm = (isRise ? moves.moveUp : moves.moveDown).flatMap({ Double($0) }) else {
      return isRise ? "not within 900 %" : "not within 99 %"
    }
    return change(logarithm) + " to " + dollars((isRise ? moves.indexUp : moves.indexDown) ?? "")
  }

  private static func assumptions(_ document: SurvivalDocument) -> Facts {
    func duration(_ milliseconds: Double) -> String { HumanText.duration(milliseconds: milliseconds) ?? "-" }
    var facts = Facts()
    facts.add("reaction", duration(Double(document.reactionMilliseconds)))
    let latency = document.latency
    let samples = HumanText.count(latency.samples)
    let spread = "median \(duration(latency.p50Milliseconds)), longest \(duration(latency.maxMilliseconds))"
    switch latency.source {
    case "probes": facts.add("latency", "\(spread) in \(samples) probes")
    case "orders": facts.add("latency", "\(spread) in \(samples) orders; no probes")
    default: facts.add("latency", "\(duration(latency.p50Milliseconds)) assumed: this node has measured none")
    }
    for market in document.markets {
      let volatility = Decimal.parse(market.volatility, scale: 6) ?? 0
      facts.add(
        market.underlying,
        "index \(dollars(market.index)), volatility \(Decimal.format(volatility / 1_000, scale: 1)) %, "
          + "prices \(duration(Double(market.priceAgeMilliseconds))) old")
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
