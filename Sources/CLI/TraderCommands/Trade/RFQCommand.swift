// `novation rfq quote|show|take`: prices asked for and given outside the books.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives
import Sodium
import Wire

struct RFQCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rfq", abstract: "Request for quote (RFQ): trade blocks on private firm quotes.",
    discussion: """
      A maker signs a firm quote for one taker and sends it over any channel. The quote is private and cannot be \
      revoked. The taker can execute quotes from several makers in one atomic trade.
      """,
    subcommands: [Quote.self, Show.self, Take.self])

  struct Quote: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "quote", abstract: "Sign a firm quote and print it.",
      discussion: """
        For one instrument, give --leg BTC-27MAR26-100000-C. For a spread, give 2 to 8 --leg NAME:RATIO options, \
        as for a combo. Send the output to the taker; the command does not show the quote to the node.
        """)
    @Option(help: "Taker: a key name or account ID.") var taker: String
    @Option(help: "An instrument, or NAME:RATIO for each of several legs.") var leg: [String]
    @Option(help: "Your side: buy or sell.") var side: SideArgument
    @Option(help: "Maximum quantity in contracts.") var quantity: QuantityArgument
    @Option(help: "Net price of all legs in USD per contract; write a negative price as --price=-5.")
    var price: MoneyArgument
    @Option(help: "How long the quote is firm, at most 3m.") var valid = "30s"
    @OptionGroup var farPrice: FarPriceFlag
    @OptionGroup var strictness: StrictFlag
    @OptionGroup var key: KeyOption
    @OptionGroup var principal: PrincipalOption
    @OptionGroup var socket: SocketOption
    @OptionGroup var pin: PinOptions
    @OptionGroup var timeout: TimeoutOption
    @Flag(help: "Does not change the output: the quote is always printed as JSON.") var json: Bool = false

    func validate() throws {
      guard let span = TimeSpan.parse(valid), (Duration64.second...Limits.nonceLifetime).contains(span) else {
        throw ValidationError("--valid is \"\(valid)\", but must be a duration from 1s to 3m.")
      }
      if quantity.value <= 0 { throw ValidationError("--quantity is \(quantity), but must be above zero.") }
      if !(1...Limits.maxComboLegs).contains(leg.count) {
        throw ValidationError("A quote needs 1 to \(Limits.maxComboLegs) --leg options, not \(leg.count).")
      }
      for text in leg where leg.count > 1 { _ = try ComboCommand.Create.split(text) }
    }

    func run() async throws {
      let opened = try key.open(socket: socket.socket)
      let account = try KeyLocator(socket: socket.socket).account(taker)
      let terms = try await NetworkTerms.load(from: pin.api(socket), timeout: timeout.timeout.duration)
      let maker = try principal.account(socket: socket.socket, key: opened.publicKey)
      let quotedLegs = try legs(terms)
      func unsignedQuote(at time: Timestamp) -> FirmQuote {
        FirmQuote(
          chain: terms.chain, maker: maker, signer: opened.publicKey, taker: account, legs: quotedLegs,
          side: side == .buy ? .buy : .sell, price: price.value, quantity: quantity.value,
          number: Nonce.make(time: time, random: SecureRandom.uint64()),
          expiry: time.saturatingAdding(TimeSpan.parse(valid) ?? 0))
      }
      let draft = unsignedQuote(at: Clock.wall)
      let isStrict = strictness.isStrict
      try await farPrice.check(at: socket.api, terms: terms) { try await $0.check(draft, isStrict: isStrict) }
      // The check may have waited for the node, which must not shorten the quote's life.
      let now = Clock.wall
      var quote = unsignedQuote(at: now)
      quote.signature = try opened.signature(of: quote.signingBytes, lifetime: quote.expiry - now)
      Terminal.output.line(JSONText.render(FirmQuoteDocument(quote, underlyings: terms.underlyings)))
    }

    private func legs(_ terms: NetworkTerms) throws -> [ComboLeg] {
      if leg.count == 1, !leg[0].contains(":") { return [ComboLeg(instrument: try terms.instrument(leg[0]), ratio: 1)] }
      let typed = try leg.map(ComboCommand.Create.split).map {
        ComboLeg(instrument: try terms.instrument($0.name), ratio: $0.ratio)
      }
      let legs = ComboLeg.sorted(typed)
      if !legs.allSatisfy(typed.contains) {
        Terminal.warn("the legs were reversed: --side and --price apply to the opposite of the strategy you entered")
      }
      return legs
    }
  }

  struct Show: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "show", abstract: "Verify firm quotes and list them, best price first.")
    @Argument(help: "Firm quote files, or - for standard input.", completion: .file()) var file: [String]
    @OptionGroup var socket: SocketOption
    @OptionGroup var pin: PinOptions
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let terms = try await NetworkTerms.load(from: pin.api(socket), timeout: timeout.timeout.duration)
      let documents = try RFQCommand.read(file, terms).map { FirmQuoteDocument($0, underlyings: terms.underlyings) }
      if json.json { return Terminal.output.line(JSONText.render(["quotes": documents])) }
      var table = TextTable([
        .init("MAKER"), .init("SIDE"), .init("QUANTITY", .decimal), .init("PRICE", .exactMoney), .init("LEGS"),
        .init("EXPIRES"),
      ])
      for quote in documents {
        let legs = quote.legs.map { quote.legs.count == 1 ? $0.instrument : "\($0.ratio) \($0.instrument)" }
        table.add(
          [
            String(quote.maker.prefix(8)), quote.side + "s", HumanText.decimal(quote.quantity),
            HumanText.decimal(quote.price), legs.joined(separator: ", "), HumanText.time(quote.expires),
          ].map { TextTable.Cell($0) })
      }
      Terminal.output.write(table.render(style: Terminal.output.style))
    }
  }

  struct Take: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "take", abstract: "Execute firm quotes in one atomic trade.",
      discussion: "The best prices are used first, until the quantity is reached.")
    @Argument(help: "Firm quote files, or - for standard input.", completion: .file()) var file: [String]
    @Option(help: "Quantity in contracts. (default: the total quoted)") var quantity: QuantityArgument?
    @OptionGroup var signing: SigningOptions

    func run() async throws {
      try await signing.send { terms in
        let quotes = try RFQCommand.read(file, terms)
        var missing = quantity?.value ?? quotes.reduce(0) { $0.saturatingAdding($1.quantity) }
        var uses: [QuoteUse] = []
        for quote in quotes where missing > 0 {
          let lots = min(missing, quote.quantity)
          uses.append(QuoteUse(quote: quote, quantity: lots))
          missing -= lots
        }
        guard missing == 0 else {
          throw CommandFailure(
            .failed,
            """
            --quantity exceeds the total quoted by \
            \(HumanText.decimal(Decimal.format(missing, scale: Decimal.quantityScale))) contracts
            """, hint: "lower it or add quotes; `novation rfq show FILE...` lists their sizes")
        }
        return [.negotiate(uses)]
      }
    }
  }

  /// Best for the taker first; all for the same legs and side.
  fileprivate static func read(_ files: [String], _ terms: NetworkTerms) throws -> [FirmQuote] {
    guard files.count <= Limits.maxFirmQuotes else {
      throw CommandFailure(.failed, "a trade can use at most \(Limits.maxFirmQuotes) quotes, not \(files.count)")
    }
    let quotes = try files.map { file in
      let input: InputFile = try InputFile(file, limit: 64 << 10)
      let quote = try FirmQuoteDocument.quote(in: input.bytes, from: input.name, terms: terms)
      do {
        _ = try JSONText.read(FirmQuoteDocument.self, strictly: input.bytes)
      } catch {
        Terminal.warn(printable("\(input.name) has a part that is neither signed nor used: \(error)"))
      }
      return quote
    }
    guard let first = quotes.first, quotes.allSatisfy({ $0.legs == first.legs && $0.side == first.side }) else {
      throw CommandFailure(
        .failed, "the quotes must all have the same legs and side; compare them with `novation rfq show`")
    }
    return quotes.sorted { first.side == .sell ? $0.price < $1.price : $0.price > $1.price }
  }
}
