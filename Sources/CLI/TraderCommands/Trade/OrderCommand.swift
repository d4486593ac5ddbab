// `novation order place|cancel|amend|list`.

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct OrderCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "order", abstract: "Place, cancel, amend and list orders: limit, market, stop, iceberg.",
    subcommands: [
      Place.self, Cancel.self, Amend.self, List.self, OrderShowCommand.self, OrderHistoryCommand.self,
      OrderWatchCommand.self,
    ])

  enum TimeInForceArgument: String, WordArgument { case gtc, ioc, fok, gtt, auctionOnly }
  enum SelfTradeArgument: String, WordArgument { case cancelMaker, cancelTaker, cancelBoth, decrement }

  struct Place: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "place", abstract: "Place a limit, market, stop, take-profit or iceberg order.",
      discussion:
        """
        Prices are in USD per contract and quantities in contracts: --quantity 0.5 --price 1250.25. With --stop \
        or --take-profit, the order is held until that level is reached. It then keeps trying until the position is \
        closed, and it ends with that position. With --market, a stop trades near the mark, and a take-profit near \
        its level. With both, --price limits only the stop, and what one of them trades the other does not. \
        A market order that does not fill completely exits with 5.

        A price that looks mistyped is refused. --allow-far-price sends it.
        """
    )

    @Option(help: "buy or sell.") var side: SideArgument
    @Option(help: "Instrument, such as BTC-27MAR26-100000-C or BTC-27MAR26.") var instrument: String = ""
    @Option(
      help: "Instead of --instrument: a spread's leg as NAME:RATIO, negative if its buyer sells it; repeatable.",
      transform: ComboLegArgument.read)
    var leg: [ComboLegArgument] = []
    @Option(help: "Contracts, at most 3 decimals.") var quantity: QuantityArgument
    @Option(help: "Limit price in USD per contract, such as 2000.5. A combo's may be negative.")
    var price: MoneyArgument?
    @Option(
      help:
        "Price an option in annual implied volatility instead of USD, such as 65% or 0.65. The price is pegged to it.")
    var volatility: VolatilityArgument?
    @Option(help: "gtc, ioc, fok, auctionOnly, or gtt with --good-till.") var timeInForce = TimeInForceArgument.gtc
    @Option(help: "End of a gtt order: a time, a last day (UTC), or a duration from now such as 15m.")
    var goodTill: String?
    @Option(help: "Last block height at which the order may trade; replaces --time-in-force.")
    var untilHeight: UInt64?
    @Flag(help: "Reject the order if it would take liquidity.") var postOnly = false
    @Flag(help: "Like --post-only, but reprice a crossing order to the best price that does not cross.")
    var postOnlySlide = false
    @Flag(
      inversion: .prefixedNo, exclusivity: .exclusive,
      help: "Only reduce the position. (default: only for a stop or take-profit that has something to close)")
    var reduceOnly: Bool?
    @Option(help: "Self-trade prevention: cancelMaker, cancelTaker, cancelBoth or decrement.")
    var selfTrade = SelfTradeArgument.cancelMaker
    @Option(clientID: "Client order ID; a second order with the same ID is rejected.") var clientId: UInt64?
    @Option(help: "Number that groups orders, so that they can be cancelled together.") var label: UInt32?
    @OptionGroup(title: "Market orders") var market: MarketOptions
    @OptionGroup(title: "Stop, take-profit and iceberg orders") var triggers: TriggerOptions
    @OptionGroup(title: SealOptions.title) var seal: SealOptions
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      try seal.validate(with: signing.submit)
      try validateLegs()
      if (timeInForce == .gtt) != (goodTill != nil) {
        throw ValidationError("--good-till and --time-in-force gtt must be used together.")
      }
      if untilHeight != nil, timeInForce != .gtc {
        throw ValidationError("--until-height sets the time in force: omit --time-in-force \(timeInForce.rawValue).")
      }
      if label == 0 { throw ValidationError("--label is 0, but must be above zero.") }
      if quantity.value <= 0 { throw ValidationError("--quantity is \(quantity), but must be above zero.") }
      if [price != nil, volatility != nil, market.market].count(where: { $0 }) != 1 {
        throw ValidationError("Give exactly one of --price, --volatility and --market.")
      }
      let isTimedStop = isStopWithoutLimit && !triggers.isLinked && (force == .gtt || force == .gth)
      if market.market, force != .gtc && !isTimedStop || postOnly || postOnlySlide || triggers.oco {
        throw ValidationError("--market trades immediately: omit the time in force, post-only and --oco options.")
      }
      if triggers.takeProfitLimit != nil, triggers.stop == nil, !triggers.isLinked, price != nil {
        throw ValidationError("--price is the limit of this take-profit: omit --take-profit-limit.")
      }
      if seal.sealed, triggers.isWaiting, !triggers.oto, reduceOnly == nil {
        throw ValidationError(
          "A sealed order must not read the account, so say what the trigger is for: --reduce-only closes a "
            + "position, and --no-reduce-only may open one.")
      }
      if volatility != nil, triggers.isWaiting {
        throw ValidationError("--volatility cannot be used with --stop or --take-profit.")
      }
      if postOnly || postOnlySlide, timeInForce == .ioc || timeInForce == .fok {
        throw ValidationError(
          "--post-only needs an order that can rest in the book, which \(timeInForce.rawValue) cannot.")
      }
      if let price, price.value < 0, leg.isEmpty, !instrument.uppercased().contains("COMBO") {
        throw ValidationError("--price is \(price), but only a combo's price may be negative.")
      }
      if signing.submit.isStrict { try triggers.requireOTOForBracket(side == .buy ? .buy : .sell) }
      _ = try end()
    }

    private var force: TimeInForce { untilHeight == nil ? TimeInForce(name: timeInForce.rawValue) ?? .gtc : .gth }

    /// Whether the trader has given no limit for what waits.
    private var isStopWithoutLimit: Bool {
      triggers.isLinked ? triggers.triggerPrice == nil : triggers.isWaiting && market.market && market.protection == nil
    }

    private func end() throws -> Int64 {
      if let untilHeight { return Int64(clamping: untilHeight) }
      guard let goodTill else { return 0 }
      let now: Timestamp = Clock.wall
      if let span: Int64 = TimeSpan.parse(goodTill) { return now.saturatingAdding(span) }
      let time: TypedTime
      do {
        time = try TypedTime(goodTill)
      } catch {
        throw ValidationError("--good-till \(error). It may also be a duration such as 15m.")
      }
      guard time.hasTimeOfDay || time.end > now else {
        throw ValidationError(
          "--good-till \(goodTill) is a day that has ended. Orders expire in real time, which is now "
            + "\(ISO8601.format(now - now % Duration64.second)): give a later date and time of day, or a duration such as 15m."
        )
      }
      return time.end
    }

    /// Whether its stop and take-profit are reduce-only.
    private func triggersOnlyClose(_ side: Side, _ terms: NetworkTerms) async throws -> Bool {
      guard triggers.isWaiting else { return false }
      if triggers.oto { return true }
      if let reduceOnly { return reduceOnly }
      let defaults = try await ExitDefaults(
        of: signing.account(), at: signing.submit.api(), terms: terms, timeout: signing.duration)
      return defaults.isExit(side, in: try terms.instrument(instrument))
    }

    func run() async throws {
      let key = try signing.key.open(socket: signing.submit.socket.socket)
      let order = leg.isEmpty ? self : try await inCombo(signedBy: key)
      do {
        try await order.send(signedBy: key)
      } catch let failure as CommandFailure {
        try await refuseAsEntered(after: failure)
        throw failure
      }
    }

    private func send(signedBy key: any KeyHolder) async throws {
      let end = try end()
      let terms = try await signing.submit.terms(isSealed: seal.sealed)
      let rules = signing.submit.knownRules
      guard !market.market || force == .gtc || rules.retriesStops else {
        throw CommandFailure(
          .failed, "before protocol version 6, a stop with --market cannot expire", hint: "omit its time in force")
      }
      let (side, force) = (side == .buy ? Side.buy : .sell, market.market && force == .gtc ? .ioc : force)
      var price = price?.value ?? 0
      var plan = ExitPlan(triggers, limit: self.price?.value, hasProtection: market.protection != nil, rules: rules)
      if plan.needsMarketLimits {
        plan.marketLimits = try await market.limits(
          in: instrument, watching: triggers.source, by: signing, terms: terms, isSealed: seal.sealed)
      }
      let tradesAtMarket = market.market && (!triggers.isWaiting || triggers.oto)
      if tradesAtMarket {
        price = try await market.price(side, instrument, by: signing, terms: terms, isSealed: seal.sealed)
      }
      plan.onlyCloses = try await triggersOnlyClose(side, terms)
      let note = plan.note(side)
      var shortfall: CommandFailure?
      let adding = { (receipt: ReceiptDocument) async -> ReceiptFacts in
        if tradesAtMarket { shortfall = MarketOptions.shortfall(in: receipt) }
        var facts = await legFacts()
        facts.note = facts.note ?? note
        return facts
      }
      try await signing.send(with: key, terms: terms, seal: seal, adding: adding) { _ in
        let instrument = try terms.instrument(instrument)
        guard volatility == nil || instrument.kind?.isOption == true else {
          throw CommandFailure(.failed, "\(self.instrument) is not an option", hint: "give --price, not --volatility")
        }
        let order = PlaceOrder(
          instrument: instrument, side: side, quantity: quantity.value, price: price,
          timeInForce: force, goodTill: end, postOnly: postOnly || postOnlySlide, slides: postOnlySlide,
          reduceOnly: reduceOnly == true, selfTrade: SelfTradePrevention(name: selfTrade.rawValue) ?? .cancelMaker,
          clientID: clientId, label: label ?? 0, display: triggers.iceberg?.value ?? 0)
        guard let volatility else { return [plan.action(order)] }
        return [.placeInVolatility(VolatilityOrder(order: order, volatility: volatility.value))]
      }
      if let shortfall { throw shortfall }
    }
  }

  struct Cancel: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "cancel", abstract: "Cancel one order or mass-cancel many.")
    @OptionGroup var selection: CancelSelection
    @OptionGroup(title: SealOptions.title) var seal: SealOptions
    @OptionGroup var signing: SigningOptions
    func validate() throws { try seal.validate(with: signing.submit) }
    func run() async throws { try await selection.send(signing, seal) }
  }

  struct Amend: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "amend", abstract: "Change an order's price or quantity, or a stop's level.",
      discussion: """
        Only what you name changes. Reducing the quantity at the same price keeps the order's queue priority. For a \
        stop or take-profit, --price is the limit. Amending those needs protocol version 7.

        What fills while the amendment is on its way comes on top of --quantity, but counts towards --total. If 0.5 of \
        an order has filled, --total 0.9 leaves 0.4 open. A total that is filled already cancels the order.
        """)
    @Argument(help: "Order ID.") var id: UInt64?
    @Option(clientID: "Select the order by its client order ID instead.") var clientId: UInt64?
    @Option(help: "New remaining quantity in contracts. (default: unchanged)") var quantity: QuantityArgument?
    @Option(help: "New total in contracts, with what has filled, instead of --quantity. Needs protocol version 6.")
    var total: QuantityArgument?
    @Option(help: "New price in USD per contract; a combo's may be negative: --price=-5 (default: unchanged)")
    var price: MoneyArgument?
    @Option(help: "New level of a stop or take-profit, in USD. (default: unchanged)") var level: MoneyArgument?
    @OptionGroup(title: SealOptions.title) var seal: SealOptions
    @OptionGroup var signing: SigningOptions

    func validate() throws {
      try seal.validate(with: signing.submit)
      if (id == nil) == (clientId == nil) { throw ValidationError("Give either an order ID or --client-id.") }
      if quantity == nil, total == nil, price == nil, level == nil {
        throw ValidationError("Give --quantity, --price or --level. --total can take the place of --quantity.")
      }
      if let level, level.value <= 0 { throw ValidationError("--level is \(level), but must be above zero.") }
      if quantity != nil, total != nil { throw ValidationError("Give either --quantity or --total.") }
      if let total, total.value <= 0 { throw ValidationError("--total is \(total), but must be above zero.") }
      if let quantity, quantity.value <= 0 {
        throw ValidationError("--quantity is \(quantity), but must be above zero.")
      }
    }

    func run() async throws {
      let reference: OrderReference = id.map { .order($0) } ?? .client(clientId ?? 0)
      try await signing.send(seal: seal) { _ in
        let price = signing.submit.knownRules.amendsNamedTerms ? price?.value : try await priceBeforeVersion7()
        let amendment =
          total.map { AmendOrder(order: reference, total: $0.value, price: price, level: level?.value) }
          ?? AmendOrder(order: reference, quantity: quantity?.value ?? 0, price: price, level: level?.value)
        return [.amend(amendment)]
      }
    }

    /// Such a network needs a price in every amendment, so without --price this reads the present one.
    private func priceBeforeVersion7() async throws -> Price {
      guard level == nil else {
        throw CommandFailure(
          .failed, "before protocol version 7 a trigger cannot be amended", hint: "cancel it, and place another")
      }
      if let price { return price.value }
      guard !seal.sealed else {
        throw CommandFailure(
          .usage, "before protocol version 7 a sealed amendment needs --price",
          hint: "reading the present price would give the order away")
      }
      let orders = try await signing.submit.api()
        .openOrders(of: try signing.account(), timeout: signing.duration)
      let order = orders.first {
        id.map { String($0) } == $0.id || clientId != nil && clientId.map { String($0) } == $0.clientId
      }
      guard let price = Price(usd: order?.price) else {
        throw CommandFailure(
          .failed, "the account has no open order with ID \(id ?? clientId ?? 0)", hint: "see `novation order list`")
      }
      return price
    }
  }

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "List an account's open orders and triggers.")
    @Argument(help: "Key name, address or account ID.") var account: String?
    @Option(help: "Use this key's account instead; no password is needed.", completion: .file()) var key: String?
    @Option(help: "Show only this instrument.") var instrument: String?
    @OptionGroup(title: InstrumentFilterOptions.title) var filter: InstrumentFilterOptions
    @OptionGroup var query: RecordQueryOptions

    func validate() throws {
      if (account == nil) == (key == nil) { throw ValidationError("Give either an account or --key.") }
    }

    func run() async throws {
      var name = account ?? ""
      if let key { name = try KeyLocator(socket: query.socket.socket).publicKey(key).hex }
      try await query.printOrders(of: name, instrument: instrument, filter: filter)
    }
  }
}

/// Which orders a cancellation means.
struct CancelSelection: ParsableArguments {
  @Argument(help: "Order ID.") var id: UInt64?
  @Option(clientID: "Cancel the order with this client order ID.") var clientId: UInt64?
  @Option(help: "Cancel all orders and stops with this label.") var label: UInt32?
  @Option(help: "Cancel the resting orders in this instrument.") var instrument: String?
  @Option(help: "Cancel the resting orders on this underlying, such as BTC.") var underlying: String?
  @Option(help: "Cancel the resting orders of one expiry, such as BTC-27MAR26, or 27MAR26 with --underlying.")
  var expiry: String?
  @Option(help: "Cancel the resting orders on one side: buy or sell.") var side: SideArgument?
  @Flag(help: "Cancel all quotes.") var quotes = false
  @Flag(help: "Cancel all stop and take-profit orders that are waiting or still trying.") var triggers = false
  @Flag(
    help: "Cancel orders and stops alike: all of the account's, or those of the instrument, underlying, expiry or side."
  )
  var all = false

  private static let stopsStay: String = "any stop and take-profit orders stay, unless you add --all"

  private var hasScope: Bool { instrument != nil || underlying != nil || expiry != nil || side != nil }

  func validate() throws {
    let isDate: Bool = expiry.map { (try? TypedTime($0)) != nil } ?? false
    if let expiry, isDate, underlying == nil {
      throw ValidationError("--expiry \(expiry) needs --underlying, such as --underlying BTC.")
    }
    let given = [
      id != nil, clientId != nil, label != nil, instrument != nil, underlying != nil && !isDate, expiry != nil,
      side != nil, quotes, triggers, all && !hasScope,
    ].count { $0 }
    if given != 1 {
      throw ValidationError(
        """
        Give exactly one of: an order ID, --client-id, --label, --instrument, --underlying, --expiry, --side, \
        --quotes, --triggers, --all.
        """)
    }
    if label == 0 { throw ValidationError("--label is 0, but must be above zero.") }
  }

  func send(_ signing: SigningOptions, _ seal: SealOptions) async throws {
    let key = try signing.key.open(socket: signing.submit.socket.socket)
    let terms = try await signing.submit.terms(isSealed: seal.sealed)
    let selector = try selector(terms)
    var actions: [Action] = [.cancel(selector)]
    var note = hasScope && !all ? Self.stopsStay : nil
    if case .resting(let scope) = selector, !signing.submit.knownRules.amendsNamedTerms {
      guard !seal.sealed else {
        throw CommandFailure(
          .usage, "before protocol version 7, a sealed cancel cannot leave the stops", hint: "add --all")
      }
      let account = try await signing.submit.api().account(signing.account(), timeout: signing.duration)
      let cancel = try RestingOrderCancel(scope, of: account, terms: terms)
      actions = cancel.actions
      if cancel.stopsKept == 0 { note = nil }
    }
    // An order that has just filled must not keep the others from being cancelled.
    let mode: TransactionMode = actions.count > 1 ? .bestEffort : .allOrNothing
    let adding = { (receipt: ReceiptDocument) -> ReceiptFacts in
      // Where one order is named, the engine refuses if there is none.
      let isEmpty = receipt.status == "final" && receipt.orders.isEmpty
      let notes = [isEmpty ? "no \(triggers ? "triggers" : "orders") to cancel" : nil, note].compactMap(\.self)
      return ReceiptFacts(note: notes.isEmpty ? nil : notes.joined(separator: "; "))
    }
    try await signing.send(with: key, terms: terms, mode: mode, seal: seal, adding: adding) { _ in actions }
  }

  private func selector(_ terms: NetworkTerms) throws -> CancelSelector {
    if let id { return .order(id) }
    if let clientId { return .client(clientId) }
    if let label { return .label(label) }
    if let scope = try scope(terms) { return all ? scope.withTriggers : .resting(scope) }
    return quotes ? .quotes : triggers ? .triggers : .all
  }

  private func scope(_ terms: NetworkTerms) throws -> RestingScope? {
    if let instrument { return .instrument(try terms.instrument(instrument)) }
    if let expiry {
      let future = try terms.instrument(underlying.map { "\($0)-\(expiry)" } ?? expiry)
      return .expiry(future.underlying, future.expiry)
    }
    if let underlying { return .underlying(try terms.underlying(underlying)) }
    return side.map { .side($0 == .buy ? .buy : .sell) }
  }
}
