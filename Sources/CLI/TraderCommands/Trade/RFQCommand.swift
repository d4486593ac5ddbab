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
        For one instrument, give --leg BTC-27MAR26-100000-C. For a spread, give 2 to 8 --leg NAME:RATIO options, in \
        any order and with any signs. To buy it is to buy the legs with positive ratios, and to sell the others. The \
        quote states the same trade in the network's form of the legs. Send the output to the taker; the command \
        does not show the quote to the node.
        """)
    @Option(help: "Taker: a key name or account ID.") var taker: String
    @Option(help: "An instrument, or NAME:RATIO for each of several legs.", transform: ComboLegArgument.read)
    var leg: [ComboLegArgument]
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
      try leg.validate(fewest: 1)
    }

    func run() async throws {
      let opened = try key.open(socket: socket.socket)
      let account = try KeyLocator(socket: socket.socket).account(taker)
      let terms = try await NetworkTerms.load(from: pin.api(socket), timeout: timeout.timeout.duration)
      let maker = try principal.account(socket: socket.socket, key: opened.publicKey)
      let spread = try leg.spread(terms)
      let listedSide = spread.listed(side: side == .buy ? .buy : .sell)
      let listedPrice = try spread.listed(price: price.value)
      let listedQuantity = try spread.listed(quantity: quantity.value)
      func unsignedQuote(at time: Timestamp) -> FirmQuote {
        FirmQuote(
          chain: terms.chain, maker: maker, signer: opened.publicKey, taker: account, legs: spread.listedLegs,
          side: listedSide, price: listedPrice, quantity: listedQuantity,
          number: Nonce.make(time: time, random: SecureRandom.uint64()),
          expiry: time.saturatingAdding(TimeSpan.parse(valid) ?? 0))
      }
      let draft = unsignedQuote(at: Clock.wall)
      try await FirmQuoteForm(of: draft, terms: terms).check(at: socket.api, timeout: timeout.timeout.duration)
      try await farPrice.priceGuard(strictness, at: socket.api, terms: terms, timeout: timeout.timeout.duration)?
        .check([PriceLimit(binding: draft.side, legs: draft.legs, at: draft.price)])
      // The checks may have waited for the node, which must not shorten the quote's life.
      let now = Clock.wall
      var quote = unsignedQuote(at: now)
      quote.signature = try opened.signature(of: quote.signingBytes, lifetime: quote.expiry - now)
      Terminal.output.line(JSONText.render(FirmQuoteDocument(quote, underlyings: terms.underlyings)))
      if !spread.isAsListed {
        Terminal.error.line("the maker " + Spread.words(for: quote.side, quote.quantity, of: quote.legs, terms: terms))
      }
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
      let requests = try Self.byRequest(try RFQCommand.read(file, terms))
      if json.json {
        let documents = requests.flatMap(\.ranked).map { FirmQuoteDocument($0, underlyings: terms.underlyings) }
        return Terminal.output.line(JSONText.render(["quotes": documents]))
      }
      Terminal.output.write(requests.map { Self.render($0.ranked, terms) }.joined(separator: "\n"))
    }

    /// Only quotes with the same legs and side compete.
    private static func byRequest(_ quotes: [FirmQuote]) throws -> [CompetingQuotes] {
      var groups: [[FirmQuote]] = []
      for quote in quotes {
        if let index = groups.firstIndex(where: { $0.first?.legs == quote.legs && $0.first?.side == quote.side }) {
          groups[index].append(quote)
        } else {
          groups.append([quote])
        }
      }
      return try groups.map { try CompetingQuotes($0) }
    }

    /// It speaks of the taker's trade, so that nobody has to work that out from the maker's side and the signs.
    private static func render(_ quotes: [FirmQuote], _ terms: NetworkTerms) -> String {
      guard let first = quotes.first else { return "" }
      var table = TextTable([
        .init("MAKER"), .init("QUANTITY", .decimal), .init("TAKER"), .init("PRICE", .exactMoney), .init("EXPIRES"),
      ])
      for quote in quotes {
        let takerPays = (quote.side == .sell) == (quote.price >= 0)
        table.add(
          [
            String(quote.maker.hex.prefix(8)), HumanText.decimal(lots(quote.quantity)), takerPays ? "pays" : "receives",
            HumanText.decimal(money(Price(clamping: quote.price.magnitude))),
            HumanText.time(ISO8601.format(quote.expiry)),
          ].map { TextTable.Cell($0) })
      }
      let trade = Spread.wordsForOneContract(first.side.opposite, of: first.legs, terms: terms)
      return "For each contract, the taker \(trade).\n\n" + table.render(style: Terminal.output.style)
    }
  }

  struct Take: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "take", abstract: "Execute firm quotes in one atomic trade.",
      discussion: "The best prices are used first, until the quantity is reached.")
    @Argument(help: "Firm quote files, or - for standard input.", completion: .file()) var file: [String]
    @Option(help: "Contracts in all. Several quotes need it. (default: all of a single quote)")
    var quantity: QuantityArgument?
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      if let quantity, quantity.value <= 0 {
        throw ValidationError("--quantity is \(quantity), but must be above zero.")
      }
    }

    func run() async throws {
      try await signing.send { terms in
        [.negotiate(try CompetingQuotes(try RFQCommand.read(file, terms)).uses(taking: quantity?.value))]
      }
    }
  }

  fileprivate static func read(_ files: [String], _ terms: NetworkTerms) throws -> [FirmQuote] {
    guard files.count <= Limits.maxFirmQuotes else {
      throw CommandFailure(.failed, "a trade can use at most \(Limits.maxFirmQuotes) quotes, not \(files.count)")
    }
    return try files.map { file in
      let input: InputFile = try InputFile(file, limit: 64 << 10)
      let quote = try FirmQuoteDocument.quote(in: input.bytes, from: input.name, terms: terms)
      do {
        _ = try JSONText.read(FirmQuoteDocument.self, strictly: input.bytes)
      } catch {
        throw CommandFailure(
          .failed, printable("\(input.name) has a part that its maker has not signed: \(error)"),
          hint: "remove that part, or ask the maker for the document again")
      }
      return quote
    }
  }
}
