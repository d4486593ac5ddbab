// What positions will be worth and need in a parcel (LINK-6), from a node's what-if margin.

import Clearing
import Client
import CommandKit
import Interchain
import Platform
import Primitives

struct ParcelEstimate {
  /// Of the options, at their marks. Futures enter a parcel at their marks, and so are worth nothing.
  let value: Amount
  let initialMargin: Amount

  /// The node computes margin only for an existing account, so the question closes that account's own positions. Nil if none
  /// of `accounts` is on portfolio margin, or the node cannot say. Open orders raise the estimate.
  init?(_ positions: [MovedPosition], via accounts: [AccountID], api: NodeAPI, terms: NetworkTerms) async {
    var candidates: [JSONValue] = []
    for account in accounts {
      let path: RequestPath = RequestPath("accounts", account.hex).with("consistency", "local")
      guard let document: JSONValue = try? await api.read(path, timeout: .seconds(5)),
        document["margin"]?["mode"] == "standard"
      else { continue }
      candidates.append(document)
    }
    guard let base: JSONValue = candidates.first(where: { $0["orders"]?.array?.isEmpty == true }) ?? candidates.first
    else { return nil }
    let names: [String] = positions.map { InstrumentName.format($0.instrument, underlyings: terms.underlyings) }
    var trades: [String: Quantity] = Dictionary(zip(names, positions.map(\.quantity))) { $0.saturatingAdding($1) }
    for held in base["positions"]?.array ?? [] {
      let lots: Quantity = Decimal.parse(held.text("quantity"), scale: Decimal.quantityScale) ?? 0
      trades[held.text("instrument")] = trades[held.text("instrument"), default: 0].subtracting(lots)
    }
    let question: JSONValue = [
      "account": .string(base.text("account")),
      "positions": .array(
        trades.filter { $0.value != 0 }.map {
          ["instrument": .string($0.key), "quantity": .string(Decimal.format($0.value, scale: Decimal.quantityScale))]
        }),
    ]
    let path: RequestPath = RequestPath("margin", "what-if").with("consistency", "local")
    guard let answer: JSONValue = try? await api.ask(path, question, timeout: .seconds(5)),
      let margin: Amount = Decimal.parse(answer["after"]?.text("initial") ?? "", scale: Decimal.moneyScale)
    else { return nil }
    var sum: Amount = 0
    for (name, position) in zip(names, positions) where position.instrument.kind != .future {
      let line: JSONValue? = answer["positions"]?.array?.first { $0.text("instrument") == name }
      guard let worth: Amount = position.worth(atPrice: line?.text("markPrice")) else { return nil }
      sum = sum.saturatingAdding(worth)
    }
    (value, initialMargin) = (sum, margin)
  }

  /// The least cash that gives the parcel its required equity.
  var cashMin: Amount { max(0, Parcel.equityMin(initialMargin: initialMargin).subtracting(value) ?? .max) }

  /// In whole dollars, with 2 % of the margin for the next move of the marks.
  var cashAdvised: Amount {
    let dollar: Amount = 1_000_000
    return cashMin.saturatingAdding(initialMargin / 50).saturatingAdding(dollar - 1) / dollar * dollar
  }

  func charge(withCash cash: Amount) -> Amount {
    Parcel.charge(equity: value.saturatingAdding(cash), initialMargin: initialMargin)
  }
}

extension MovedPosition {
  /// At a price as documents give it; nil if that is no price.
  func worth(atPrice text: String?) -> Amount? {
    text.flatMap { Decimal.parse($0, scale: Decimal.moneyScale) }
      .flatMap { ($0 / Limits.pricePerLot).multiplied(by: quantity) }
  }
}

extension [PositionArgument] {
  /// Ascending by instrument, as packets and acceptances list them.
  func moved(on terms: NetworkTerms) throws(CommandFailure) -> [MovedPosition] {
    guard count <= Limits.maxMovedPositions else {
      throw CommandFailure(
        .usage, "there are \(count) positions, but a packet holds at most \(Limits.maxMovedPositions)")
    }
    if let large: PositionArgument = first(where: { $0.quantity.magnitude > Limits.maxAccountLots.magnitude }) {
      throw CommandFailure(.usage, "--position has more \(printable(large.instrument)) than an account can hold")
    }
    let moved: [MovedPosition] = try PositionArgument.transfer(self, account: .zero, cash: 0, terms).positions
    if let twice: MovedPosition = zip(moved, moved.dropFirst()).first(where: { $0.instrument == $1.instrument })?.0 {
      let name: String = InstrumentName.format(twice.instrument, underlyings: terms.underlyings)
      throw CommandFailure(.usage, "--position names \(name) twice")
    }
    return moved
  }
}
