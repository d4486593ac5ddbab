// What positions will be worth and need in a parcel (LINK-6), from a node's what-if margin.

import APIModel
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
    var candidates: [AccountDocument] = []
    for account in accounts {
      let path: RequestPath = RequestPath("accounts", account.hex).with("consistency", "local")
      guard let document = try? await api.read(AccountDocument.self, at: path, timeout: .seconds(5)),
        document.margin.mode == "standard"
      else { continue }
      candidates.append(document)
    }
    guard let base = candidates.first(where: { $0.orders.isEmpty }) ?? candidates.first else { return nil }
    let names: [String] = positions.map { InstrumentName.format($0.instrument, underlyings: terms.underlyings) }
    var trades: [String: Quantity] = Dictionary(zip(names, positions.map(\.quantity))) { $0.saturatingAdding($1) }
    for held in base.positions {
      let lots: Quantity = Decimal.parse(held.quantity, scale: Decimal.quantityScale) ?? 0
      trades[held.instrument] = trades[held.instrument, default: 0].subtracting(lots)
    }
    let question = WhatIfDocument(account: base.account, trades: trades)
    let path: RequestPath = RequestPath("margin", "what-if").with("consistency", "local")
    guard
      let answer = try? await api.answer(MarginAnswerDocument.self, at: path, to: question, timeout: .seconds(5))
        .document,
      let margin: Amount = Decimal.parse(answer.after.initial, scale: Decimal.moneyScale)
    else { return nil }
    var sum: Amount = 0
    for (name, position) in zip(names, positions) where position.instrument.kind != .future {
      let line = answer.positions.first { $0.instrument == name }
      guard let worth: Amount = position.worth(atPrice: line?.markPrice) else { return nil }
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
    if moved.contains(where: \.instrument.isPerpetual) {
      throw CommandFailure(.usage, "a link does not carry perpetuals", hint: "move a dated future instead")
    }
    if let twice: MovedPosition = zip(moved, moved.dropFirst()).first(where: { $0.instrument == $1.instrument })?.0 {
      let name: String = InstrumentName.format(twice.instrument, underlyings: terms.underlyings)
      throw CommandFailure(.usage, "--position names \(name) twice")
    }
    return moved
  }
}
