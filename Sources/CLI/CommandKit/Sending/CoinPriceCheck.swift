// Other venues quote options in the underlying coin. Typed here, such a price offers an option for a few cents.

package import ArgumentParser
package import Clearing
package import Client
package import Platform
package import Primitives

package struct LowPriceFlag: ParsableArguments {
  @Flag(help: ArgumentHelp("Send an option price that looks as if it were in coin.", visibility: .hidden))
  package var allowLowPrice: Bool = false

  package init() {}
}

package struct CoinPriceCheck {
  private struct Limit {
    let instrument: InstrumentID
    let side: Side
    let price: Price
    /// It can wait in the book for anyone to take, instead of trading only at the prices of others.
    let canRest: Bool
  }

  private let api: NodeAPI
  private let terms: NetworkTerms
  private let account: AccountID

  package init(api: NodeAPI, terms: NetworkTerms, account: AccountID) {
    self.api = api
    self.terms = terms
    self.account = account
  }

  private static let dollar: Price = 1_000_000

  /// Refuses an offer that can rest at a price that looks like coin, and warns of any other such order. Asks the node only
  /// if an option's price is below 1 USD, and lets the actions pass if it does not answer.
  package func check(_ actions: [Action]) async throws(CommandFailure) {
    try await check(actions.flatMap(Self.limits) + amendedLimits(actions), isPrivate: false)
  }

  /// The same for a firm quote of one option. It reads the list of all instruments, so the node does not learn which.
  package func check(_ quote: FirmQuote) async throws(CommandFailure) {
    guard quote.legs.count == 1, let leg: ComboLeg = quote.legs.first else { return }
    try await check(
      [Limit(instrument: leg.instrument, side: quote.side, price: quote.price, canRest: true)], isPrivate: true)
  }

  private func check(_ all: [Limit], isPrivate: Bool) async throws(CommandFailure) {
    let limits: [Limit] = all.filter { $0.instrument.kind?.isOption == true && (1..<Self.dollar).contains($0.price) }
    guard let first: Limit = limits.first else { return }
    let path: RequestPath =
      limits.count == 1 && !isPrivate ? RequestPath("instruments", name(first)) : RequestPath("instruments")
    let reply: JSONValue? = await read(path)
    let listed: [JSONValue] = reply?["instruments"]?.array ?? [reply?["instrument"] ?? .null]
    for limit in limits {
      let wanted: String = name(limit)
      guard let instrument: JSONValue = listed.first(where: { $0["name"]?.string == wanted }),
        let remark: String = Self.remark(on: limit.price, instrument),
        // The node rejects an order off the tick, with a receipt.
        let tick: Price = Self.price(instrument, "tick"), tick > 0, isPrivate || limit.price % tick == 0
      else { continue }
      guard limit.side == .buy || !limit.canRest else {
        throw CommandFailure(
          .failed, "nothing was signed: \(remark)", hint: "give the price in USD, or add --allow-low-price")
      }
      Terminal.error.line(Terminal.error.style(.yellow, "warning:") + " " + remark)
    }
  }

  /// Nil unless the price is below a twentieth of the mark in USD, and within a factor of five of it in coin.
  package static func remark(on price: Price, _ instrument: JSONValue) -> String? {
    guard (1..<dollar).contains(price), let mark: Price = Self.price(instrument, "markPrice"), mark / 20 > price,
      let index: Price = Self.price(instrument, "index")
    else { return nil }
    let converted: Price = Int64(clamping: Int128(price) * Int128(index) / Int128(dollar))
    guard converted >= mark / 5, converted / 5 <= mark else { return nil }
    let coin: String = printable(instrument.text("underlying"))
    return
      "prices are in USD, not \(coin): \(usd(price)) \(coin) is about \(usd(converted / 10_000 * 10_000)) USD, and "
      + "\(printable(instrument.text("name"))) is marked at \(usd(mark))"
  }

  private static func limits(of action: Action) -> [Limit] {
    switch action {
    case .place(let order): [limit(of: order)]
    case .trigger(let trigger): [limit(of: trigger.order)]
    case .linked(let linked): ([linked.order].compactMap { $0 } + linked.triggers.map(\.order)).map(limit(of:))
    case .quote(let quotes):
      quotes.flatMap { (quote: Quote) -> [Limit] in
        [
          Limit(instrument: quote.instrument, side: .sell, price: quote.askPrice, canRest: true),
          Limit(instrument: quote.instrument, side: .buy, price: quote.bidPrice, canRest: true),
        ]
      }
    default: []
    }
  }

  private static func limit(of order: PlaceOrder) -> Limit {
    Limit(
      instrument: order.instrument, side: order.side, price: order.price,
      canRest: order.timeInForce != .ioc && order.timeInForce != .fok)
  }

  /// An amendment names only its order, so the instrument and side come from the account.
  private func amendedLimits(_ actions: [Action]) async -> [Limit] {
    let amendments: [AmendOrder] = actions.compactMap {
      if case .amend(let amendment) = $0, (1..<Self.dollar).contains(amendment.price) { amendment } else { nil }
    }
    guard !amendments.isEmpty else { return [] }
    let orders: [JSONValue] = await read(RequestPath("accounts", account.hex))?["orders"]?.array ?? []
    return amendments.compactMap { (amendment: AmendOrder) -> Limit? in
      let (key, number): (String, UInt64) =
        switch amendment.order {
        case .order(let id): ("id", id)
        case .client(let id): ("clientId", id)
        }
      guard let order: JSONValue = orders.first(where: { $0.text(key) == String(number) }),
        Self.price(order, "price") != amendment.price, let side: Side = Side(name: order.text("side")),
        let id: InstrumentID = InstrumentName.parse(order.text("instrument"), underlyings: terms.underlyings)
      else { return nil }
      return Limit(instrument: id, side: side, price: amendment.price, canRest: true)
    }
  }

  private func name(_ limit: Limit) -> String {
    InstrumentName.format(limit.instrument, underlyings: terms.underlyings)
  }

  private func read(_ path: RequestPath) async -> JSONValue? {
    try? await api.read(path.with("consistency", "local"), timeout: .seconds(2))
  }

  private static func price(_ document: JSONValue, _ key: String) -> Price? {
    Decimal.parse(document.text(key), scale: Decimal.moneyScale)
  }

  private static func usd(_ price: Price) -> String {
    HumanText.decimal(Decimal.format(price, scale: Decimal.moneyScale))
  }
}
