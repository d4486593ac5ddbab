// `novation order place|cancel|amend|list`.

import ArgumentParser
import Clearing
import Node
import Primitives

struct OrderCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "order", abstract: "Place, cancel, amend and list orders.",
    subcommands: [Place.self, Cancel.self, Amend.self, List.self])

  enum SideArgument: String, WordArgument { case buy, sell }
  enum TimeInForceArgument: String, WordArgument { case gtc, ioc, fok, gtt, auctionOnly }
  enum SelfTradeArgument: String, WordArgument { case cancelMaker, cancelTaker, cancelBoth, decrement }

  struct Place: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Place an order, now or when a price is reached.",
      discussion:
        "Prices are USD per contract, quantities contracts, both decimal: --quantity 0.5 --price 1250.25. With"
        + " --stop or --take-profit alone the order waits for the price, as a trigger; with both, one cancels the other."
    )

    @Option(help: "buy or sell.") var side: SideArgument
    @Option(help: "For instance BTC-27MAR26-100000-C or BTC-27MAR26.") var instrument: String
    @Option(help: "Contracts, at most 3 decimals.") var quantity: QuantityArgument
    @Option(help: "USD for one contract; of a combo it may be negative, written --price=-5.") var price: MoneyArgument?
    @Option(help: "Of an option, in the place of a price that then follows it: a year, 0.65 is 65 %.")
    var volatility: VolatilityArgument?
    @Option(help: "gtc, ioc, fok, auctionOnly, or gtt with --good-till.") var timeInForce = TimeInForceArgument.gtc
    @Option(help: "When a gtt order ends: ISO 8601, or a span from now such as 15m.") var goodTill: String?
    @Option(help: "The last block in which the order may trade, in the place of --time-in-force.")
    var untilHeight: UInt64?
    @Flag(help: "Rest in the book or be refused; never take.") var postOnly = false
    @Flag(help: "The same, but where it would take it gets the best price at which it does not.")
    var postOnlySlide = false
    @Flag(help: "Only make the position smaller.") var reduceOnly = false
    @Option(help: "When it meets an order of your own: cancelMaker, cancelTaker, cancelBoth or decrement.")
    var selfTrade = SelfTradeArgument.cancelMaker
    @Option(help: "Your own number for the order; a second order with it is refused.") var clientId: UInt64?
    @Option(help: "Your own number for orders that belong together, to cancel them by.") var label: UInt32?
    @OptionGroup(title: "Market orders") var market: MarketOptions
    @OptionGroup(title: "Triggers and icebergs") var triggers: TriggerOptions
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      if (timeInForce == .gtt) != (goodTill != nil) {
        throw ValidationError("--good-till belongs to --time-in-force gtt, and the other way round.")
      }
      if untilHeight != nil, timeInForce != .gtc {
        throw ValidationError("--until-height is a time in force by itself: leave out --time-in-force.")
      }
      if label == 0 { throw ValidationError("--label must be above zero.") }
      if quantity.value <= 0 { throw ValidationError("--quantity must be above zero.") }
      if [price != nil, volatility != nil, market.market].count(where: { $0 }) != 1 {
        throw ValidationError("Give one of --price, --volatility and --market.")
      }
      if market.market, force != .gtc || postOnly || postOnlySlide || triggers.isWaiting && !triggers.oto {
        throw ValidationError("--market trades at once: leave out what makes an order rest or wait.")
      }
      if volatility != nil, triggers.isWaiting {
        throw ValidationError("--volatility is for an order without triggers.")
      }
      if postOnly || postOnlySlide, timeInForce == .ioc || timeInForce == .fok {
        throw ValidationError("--post-only is for an order that rests; \(timeInForce.rawValue) never does.")
      }
      if let price, price.value < 0, !instrument.contains("-COMBO-") {
        throw ValidationError("--price must not be negative, but for a combo.")
      }
      _ = try end()
    }

    private var force: TimeInForce { untilHeight == nil ? TimeInForce(name: timeInForce.rawValue) ?? .gtc : .gth }

    private func end() throws -> Int64 {
      if let untilHeight { return Int64(clamping: untilHeight) }
      guard let goodTill else { return 0 }
      if let time = ISO8601.parse(goodTill) { return time }
      if let span = TimeSpan.parse(goodTill) { return Clock.wall.saturatingAdding(span) }
      throw ValidationError("--good-till: \"\(goodTill)\" is neither ISO 8601 nor a span such as 15m.")
    }

    func run() async throws {
      let end = try end()
      let (side, force) = (side == .buy ? Side.buy : .sell, market.market ? .ioc : force)
      let price = market.market ? try await market.price(side, instrument, by: signing) : price?.value ?? 0
      try await signing.send { terms in
        let instrument = try terms.instrument(instrument)
        guard volatility == nil || instrument.kind?.isOption == true else {
          throw CommandFailure(.failed, "\(self.instrument) is no option", hint: "give --price, not --volatility")
        }
        let order = PlaceOrder(
          instrument: instrument, side: side, quantity: quantity.value, price: price,
          timeInForce: force, goodTill: end, postOnly: postOnly || postOnlySlide, slides: postOnlySlide,
          reduceOnly: reduceOnly, selfTrade: SelfTradePrevention(name: selfTrade.rawValue) ?? .cancelMaker,
          clientID: clientId, label: label ?? 0, display: triggers.iceberg?.value ?? 0)
        guard let volatility else { return [triggers.action(order)] }
        return [.placeInVolatility(VolatilityOrder(order: order, volatility: volatility.value))]
      }
    }
  }

  struct Cancel: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "Cancel one order or many.")
    @OptionGroup var selection: CancelSelection
    @OptionGroup var signing: SigningOptions
    func run() async throws { try await selection.send(signing) }
  }

  struct Amend: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      abstract: "Change an order's price, its remaining quantity, or both.",
      discussion: "A smaller quantity at the same price keeps its place in the queue.")
    @Argument(help: "The order's id.") var id: UInt64?
    @Option(help: "The order by your own number instead.") var clientId: UInt64?
    @Option(help: "Contracts that shall remain open; as many as do if left out.") var quantity: QuantityArgument?
    @Option(help: "USD for one contract, of a combo also --price=-5; as it is if left out.") var price: MoneyArgument?
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      if (id == nil) == (clientId == nil) { throw ValidationError("Give the order's id or --client-id.") }
      if quantity == nil, price == nil { throw ValidationError("Give --quantity, --price or both.") }
      if let quantity, quantity.value <= 0 { throw ValidationError("--quantity must be above zero.") }
    }

    func run() async throws {
      let reference: OrderReference = id.map { .order($0) } ?? .client(clientId ?? 0)
      let price = if let price { price.value } else { try await presentPrice() }
      try await signing.send { _ in
        [.amend(AmendOrder(order: reference, quantity: quantity?.value ?? 0, price: price))]
      }
    }

    private func presentPrice() async throws -> Price {
      let path = RequestPath("accounts", try signing.account().hex)
      let document = try await signing.submit.socket.api.read(path, timeout: signing.duration)
      let order = document["orders"]?.array?.first {
        id.map { String($0) } == $0.text("id") || clientId != nil && clientId.map { String($0) } == $0.text("clientId")
      }
      guard let price = order.flatMap({ Decimal.parse($0.text("price"), scale: Decimal.moneyScale) }) else {
        throw CommandFailure(.failed, "the account has no such open order", hint: "see `novation order list`")
      }
      return price
    }
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(abstract: "List the open orders of an account, and its triggers.")
    @Argument(help: "Name of a key, or 64 hexadecimal digits.") var account: String?
    @Option(help: "The account of this key instead; it is not opened.", completion: .file()) var key: String?
    @Option(help: "Of this instrument only.") var instrument: String?
    @OptionGroup var query: QueryOptions

    func validate() throws {
      if (account == nil) == (key == nil) { throw ValidationError("Give an account or --key.") }
    }

    func run() async throws {
      var name = account ?? ""
      if let key { name = try KeyLocator(socket: query.socket.socket).load(key).file.publicKey.hex }
      let document = try await query.account(name, instrument: instrument)
      query.print(document.keeping(["account", "orders", "triggers", "height", "stateRoot", "consistency", "proof"])) {
        let triggers = $0["triggers"]?.array ?? []
        return AccountView.orders($0["orders"]?.array ?? [], $1)
          + (triggers.isEmpty ? "" : "\n" + AccountView.triggers(triggers, $1))
      }
    }
  }
}

/// Which orders a cancellation means.
struct CancelSelection: ParsableArguments {
  @Argument(help: "The order's id.") var id: UInt64?
  @Option(help: "The order with your own number.") var clientId: UInt64?
  @Option(help: "All with this label.") var label: UInt32?
  @Option(help: "All in this instrument.") var instrument: String?
  @Option(help: "All in instruments on this underlying, such as BTC.") var underlying: String?
  @Option(help: "All of one expiry, named by its future, such as BTC-27MAR26.") var expiry: String?
  @Option(help: "All on one side: buy or sell.") var side: OrderCommand.SideArgument?
  @Flag(help: "All that a quote placed.") var quotes = false
  @Flag(help: "All triggers that have not fired.") var triggers = false
  @Flag(help: "All of the account.") var all = false

  func validate() throws {
    let given = [
      id != nil, clientId != nil, label != nil, instrument != nil, underlying != nil, expiry != nil, side != nil,
      quotes, triggers, all,
    ].count { $0 }
    if given != 1 {
      throw ValidationError(
        "Give one of: an order id, --client-id, --label, --instrument, --underlying, --expiry, --side, --quotes, --triggers,"
          + " --all.")
    }
    if label == 0 { throw ValidationError("--label must be above zero.") }
  }

  func send(_ signing: SigningOptions) async throws {
    // Where one order is named, the engine refuses if there is none.
    let nothing: [String: JSONValue] = ["note": .string("no \(triggers ? "triggers" : "orders") to cancel")]
    try await signing.send(
      adding: { $0["status"] == "final" && $0["orders"]?.array?.isEmpty == true ? nothing : [:] }
    ) { terms in [.cancel(try selector(terms))] }
  }

  private func selector(_ terms: NetworkTerms) throws -> CancelSelector {
    if let id { return .order(id) }
    if let clientId { return .client(clientId) }
    if let label { return .label(label) }
    if let instrument { return .instrument(try terms.instrument(instrument)) }
    if let underlying { return .underlying(try terms.underlying(underlying)) }
    if let expiry {
      let future = try terms.instrument(expiry)
      return .expiry(future.underlying, future.expiry)
    }
    if let side { return .side(side == .buy ? .buy : .sell) }
    return quotes ? .quotes : triggers ? .triggers : .all
  }
}
