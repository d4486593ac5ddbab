// Validates a what-if request and turns faults of the engine into API errors.

import Platform
import APIModel
import Clearing
import Primitives

extension WhatIf {
  /// Every decimal and name is checked here, every quantity and price by the engine.
  init(_ document: WhatIfDocument, underlyings: [UnderlyingTerms]) throws(APIError) {
    self.init()
    let items = (document.positions?.count ?? 0) + (document.orders?.count ?? 0)
    guard items <= Self.itemsMax, (document.moves?.count ?? 0) <= underlyings.count else {
      throw Self.tooMany
    }
    if let text: String = document.cash { cash = try Self.money("cash", text) }
    for entry in document.positions ?? [] {
      var price: Price?
      if let text: String = entry.price { price = try Self.money("price", text) }
      trades.append(
        Trade(
          instrument: try Self.instrument(entry.instrument, underlyings),
          lots: try Self.read("quantity") { try TypedDecimal.quantity(entry.quantity) }, price: price))
    }
    for entry in document.orders ?? [] {
      let side: String = try Self.read("side") {
        try TypedName.choose(entry.side, from: ["buy", "sell"], noun: "a side")
      }
      orders.append(
        Order(
          instrument: try Self.instrument(entry.instrument, underlyings), side: side == "buy" ? .buy : .sell,
          lots: try Self.read("quantity") { try TypedDecimal.quantity(entry.quantity) },
          price: try Self.money("price", entry.price)))
    }
    for entry in document.moves ?? [] { moves.append(try Self.move(entry, underlyings)) }
  }

  static func move(_ entry: WhatIfDocument.Move, _ underlyings: [UnderlyingTerms]) throws(APIError) -> Move {
    let days: Int64 = try read("days") { try TypedDecimal.days(entry.days ?? "0") }
    return Move(
      underlying: try read("underlying") {
        try InstrumentName.resolve(underlying: entry.underlying, underlyings: underlyings)
      },
      spot: try read("spot") { try TypedDecimal.fraction(entry.spot ?? "0", scale: 6) },
      volatility: try read("volatility") { try TypedDecimal.fraction(entry.volatility ?? "0", scale: 6) },
      time: days.multiplied(by: Duration64.day / 1_000_000_000) ?? .max)
  }

  private static func instrument(_ name: String, _ underlyings: [UnderlyingTerms]) throws(APIError) -> InstrumentID {
    try read("instrument") { try InstrumentName.resolve(name, underlyings: underlyings) }
  }

  private static func money(_ key: String, _ text: String) throws(APIError) -> Int64 {
    try read(key) { try TypedDecimal.money(text) }
  }

  private static func read<Value>(_ key: String, _ parse: () throws -> Value) throws(APIError) -> Value {
    do {
      return try parse()
    } catch {
      throw .malformed("\(key) \(error)", hint: hint)
    }
  }

  static let hint = "See WhatIf in docs/openapi.yaml."
  static let tooMany = APIError.malformed(
    "more than \(itemsMax) positions and orders, or two moves of one underlying", hint: "Split the request.")
}

extension APIError {
  init(_ fault: WhatIfFault, account: AccountID, in clearing: borrowing ClearingHouse) {
    let underlyings = clearing.terms.underlyings
    func name(_ id: InstrumentID) -> String { InstrumentName.format(id, underlyings: underlyings) }
    switch fault {
    case .noAccount: self = .noAccount(account, in: clearing)
    case .tooManyItems: self = WhatIf.tooMany
    case .noInstrument(let id):
      self = .malformed(
        "\(name(id)) is not listed, has expired, or is a combo and the account is fully collateralised",
        hint: WhatIf.hint)
    case .noPrice(let id): self = .malformed("\(name(id)) has no price yet", hint: "Retry in a second.")
    case .badQuantity(let id):
      self = .malformed(
        "the quantity of \(name(id)) is zero, above \(lots(Limits.maxOrderQuantity)) contracts, or exceeds the account's position limit",
        hint: WhatIf.hint)
    case .badPrice(let id):
      self = .malformed(
        "the price of \(name(id)) must be a multiple of 0.001, at most 1,000,000, and positive except for a combo",
        hint: WhatIf.hint)
    case .perpetualNeedsMargin(let id):
      self = .malformed(
        "a fully collateralised account cannot hold the perpetual \(name(id))", hint: RejectionCode.noPerpetuals.hint)
    case .badCash:
      self = .malformed(
        "cash exceeds \(money(Limits.maxTransfer)) USD or the account's balance limit", hint: WhatIf.hint)
    case .badMove:
      self = .malformed(
        "a move is out of range: spot from -99% to 900%, volatility at most 500%, days from 0 to 365 (write 15% as 15% or 0.15)",
        hint: WhatIf.hint)
    }
  }
}
