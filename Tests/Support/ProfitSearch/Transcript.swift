// Rounds, transactions and events in words.

import Clearing
import Governance
import Primitives

func dollars(_ amount: Amount) -> String { trimmed(amount, scale: Decimal.moneyScale) }

private func trimmed(_ value: Int64, scale: Int) -> String {
  String(Decimal.format(value, scale: scale).reversed().drop { $0 == "0" }.drop { $0 == "." }.reversed())
}

func name(_ id: InstrumentID) -> String { InstrumentName.format(id, underlyings: Venue.underlyings) }

private let freshNames: [AccountID: String] = Dictionary(
  uniqueKeysWithValues: (1...400).map(Trader.init(fresh:)).map { ($0.id, $0.name) })

func name(_ id: AccountID) -> String {
  if let party = Party(id) { return "\(party)" }
  return SystemAccount.allCases.first { $0.id == id }.map { "\($0)" } ?? freshNames[id] ?? "the venue"
}

func contracts(_ lots: Quantity, _ id: InstrumentID) -> String {
  "\(trimmed(lots, scale: Decimal.quantityScale)) \(name(id))"
}

extension Plan {
  var market: String { "market:" + Trait.allCases.filter(has).map { " \($0)" }.joined() }
}

extension PriceRound {
  func text(in venue: Venue) -> String { "\(seconds) s later: \(prices(in: venue))" }

  func prices(in venue: Venue) -> String {
    let prices = venue.indices.indices.map { index in
      let fault = faults[index].map { " (\($0))" } ?? ""
      let outage = venue.lacksSurfaces[index] ? " (no surfaces)" : ""
      let error = errors[index] == 0 ? "" : " (reported \(errors[index] / 10_000) % off)"
      return "\(Venue.underlyings[index].symbol) \(dollars(venue.indices[index]))\(error)\(fault)\(outage)"
    }
    let skew = venue.skew == 0 ? "" : ", skew \(venue.skew / 10_000) %"
    let bases = venue.bases.allSatisfy { $0 == 0 } ? "" : ", bases \(venue.bases) ppm"
    return "\(prices.joined(separator: ", ")), volatility \(venue.volatility / 10_000) %\(skew)\(bases)"
  }
}

extension Command {
  var text: String {
    let request = call.map { " " + "\($0)".prefix { $0 != "(" } } ?? ""
    return "\(name(account)): " + actions.map(\.text).joined(separator: "; ") + request
  }
}

extension PlaceOrder {
  fileprivate var text: String {
    "\(side) \(contracts(quantity, instrument)) at \(dollars(price)) \(timeInForce)" + (reduceOnly ? " reduceOnly" : "")
  }
}

extension Measure {
  fileprivate var text: String {
    "\(kind)\(kind == .margin ? " +\(raisePercent) %" : "") of \(Venue.underlyings[Int(underlying)].symbol)"
  }
}

extension Action {
  fileprivate var text: String {
    switch self {
    case .place(let order): order.text
    case .trigger(let trigger): "\(trigger.order.text) if the index is \(trigger.condition) \(dollars(trigger.level))"
    case .linked(let linked): "\(linked.kind) \(linked.order?.text ?? "")"
    case .quote(let quotes):
      "quote"
        + quotes.map {
          " \(contracts(max($0.bidQuantity, $0.askQuantity), $0.instrument)) \(dollars($0.bidPrice))/\(dollars($0.askPrice))"
        }.joined()
    case .withdraw(let amount, _, _), .fund(let amount), .backstop(let amount), .postBond(let amount):
      "\(tag) \(dollars(amount))"
    case .transfer(_, let amount): "transfer \(dollars(amount))"
    case .bid(let bid): "bid for \(bid.share) ppm of \(name(bid.account))"
    case .setState(let id, let state): "set \(name(id)) to \(state)"
    case .setMarginMode: "\(self)"
    default: "\(tag)"
    }
  }
}

extension EventKind {
  var lines: [String] {
    switch self {
    case .transfer(let from, let to, let amount) where from != AccountID(Role.authority):
      ["\(name(from)) pays \(name(to)) \(dollars(amount))"]
    case .positionsTransferred(let moved): ["with cash of \(dollars(moved.cash))"]
    case .positionMoved(let from, let to, let id, let lots, let price, _):
      ["\(contracts(lots, id)) move from \(name(from)) to \(name(to)) at \(dollars(price))"]
    case .liquidation(let turn):
      [
        "\(name(turn.account)) is at stage \(turn.stage): equity \(dollars(turn.equity)), maintenance \(dollars(turn.maintenance))"
      ]
    case .withdrawalClosed(_, let account, let amount, false):
      ["a withdrawal of \(dollars(amount)) returns to \(name(account))"]
    case .bond(let account, let change, _) where change < 0:
      ["\(dollars(-change)) of a bond return to \(name(account))"]
    case .funding(let event): ["a long \(name(event.instrument)) pays \(dollars(event.change * Limits.pricePerLot))"]
    case .measure(let event): ["\(event.entry.measure.text) is \(event.state)"]
    case .waterfall(let debtor, let layer, let payer, let amount):
      ["layer \(layer): \(name(payer)) pays \(dollars(amount)) for \(name(debtor))"]
    case .settled(let account, let id, let lots, let amount):
      ["\(name(account)) settles \(contracts(lots, id)) for \(dollars(amount))"]
    default:
      fills.map {
        "\(name($0.taker)) \($0.takerSide)s \(contracts($0.quantity, $0.instrument)) at \(dollars($0.price)) with \(name($0.maker))"
      }
    }
  }
}
