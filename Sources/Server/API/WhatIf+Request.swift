// Validates a what-if request and turns faults of the engine into API errors.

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
    cash = try Self.decimal(document.cash, "cash", Decimal.moneyScale) ?? 0
    for entry in document.positions ?? [] {
      trades.append(
        Trade(
          instrument: try Self.instrument(entry.instrument, underlyings),
          lots: try Self.decimal(entry.quantity, "quantity", Decimal.quantityScale) ?? 0,
          price: try Self.decimal(entry.price, "price", Decimal.moneyScale)))
    }
    for entry in document.orders ?? [] {
      guard entry.side == "buy" || entry.side == "sell" else {
        throw .malformed("side \"\(entry.side.prefix(16))\" is neither buy nor sell", hint: Self.hint)
      }
      orders.append(
        Order(
          instrument: try Self.instrument(entry.instrument, underlyings), side: entry.side == "buy" ? .buy : .sell,
          lots: try Self.decimal(entry.quantity, "quantity", Decimal.quantityScale) ?? 0,
          price: try Self.decimal(entry.price, "price", Decimal.moneyScale) ?? 0))
    }
    for entry in document.moves ?? [] { moves.append(try Self.move(entry, underlyings)) }
  }

  private static func move(_ entry: WhatIfDocument.Move, _ underlyings: [UnderlyingTerms]) throws(APIError) -> Move {
    guard let place = underlyings.firstIndex(where: { $0.symbol == entry.underlying }) else {
      throw .malformed("underlying \"\(entry.underlying.prefix(16))\" is not listed", hint: Self.hint)
    }
    let days = try decimal(entry.days, "days", 9) ?? 0
    return Move(
      underlying: UnderlyingID(truncatingIfNeeded: place), spot: try decimal(entry.spot, "spot", 6) ?? 0,
      volatility: try decimal(entry.volatility, "volatility", 6) ?? 0,
      time: days.multiplied(by: Duration64.day / 1_000_000_000) ?? .max)
  }

  private static func instrument(_ name: String, _ underlyings: [UnderlyingTerms]) throws(APIError) -> InstrumentID {
    guard let id = InstrumentName.parse(name, underlyings: underlyings) else {
      throw .malformed("\"\(name.prefix(80))\" is not a valid instrument name", hint: Self.hint)
    }
    return id
  }

  private static func decimal(_ text: String?, _ name: String, _ scale: Int) throws(APIError) -> Int64? {
    guard let text else { return nil }
    guard let value = Decimal.parse(text, scale: scale) else {
      throw .malformed("\(name) \"\(text.prefix(40))\" is not a decimal with at most \(scale) places", hint: Self.hint)
    }
    return value
  }

  static let hint = "See WhatIf in docs/openapi.yaml."
  static let tooMany = APIError.malformed(
    "more than \(itemsMax) positions and orders, or two moves of one underlying", hint: "Split the request.")
}

extension APIError {
  init(_ fault: WhatIfFault, account: String, underlyings: [UnderlyingTerms]) {
    func name(_ id: InstrumentID) -> String { InstrumentName.format(id, underlyings: underlyings) }
    switch fault {
    case .noAccount: self = .noAccount(account)
    case .tooManyItems: self = WhatIf.tooMany
    case .noInstrument(let id):
      self = .malformed(
        "\(name(id)) is not listed, has expired, or is a combo, which is held as its legs", hint: WhatIf.hint)
    case .noPrice(let id): self = .malformed("\(name(id)) has no price yet", hint: "Retry in a second.")
    case .badQuantity(let id):
      self = .malformed(
        "the quantity of \(name(id)) is zero, above \(lots(Limits.maxOrderQuantity)) contracts, or exceeds the account's position limit",
        hint: WhatIf.hint)
    case .badPrice(let id):
      self = .malformed(
        "the price of \(name(id)) must be a multiple of 0.001, at most 1,000,000, and positive except for a combo",
        hint: WhatIf.hint)
    case .badCash:
      self = .malformed(
        "cash exceeds \(money(Limits.maxTransfer)) USD or the account's balance limit", hint: WhatIf.hint)
    case .badMove:
      self = .malformed(
        "a move is out of range: spot from -0.99 to 9, volatility at most 5, days from 0 to 365", hint: WhatIf.hint)
    }
  }
}
