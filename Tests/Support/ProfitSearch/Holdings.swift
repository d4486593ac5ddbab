// An account's cash and positions, and what an event does to them.

import Clearing
import Ledger
import Primitives

struct Holdings: Equatable {
  /// Cash less the entry values of futures.
  var cash: Amount
  /// In the order of `Venue.contracts`.
  var lots: [Quantity]
  /// What the open futures were entered at, by contract. Only W2 tells that from cash, so it is no part of a comparison.
  var entries: [Int: Amount] = [:]

  static func == (left: Holdings, right: Holdings) -> Bool { left.cash == right.cash && left.lots == right.lots }

  // These three run millions of times, also in builds without optimisation, where a plain loop is ten times faster.
  var held: [Int] {
    var held: [Int] = []
    var contract = 0
    while contract < lots.count {
      if lots[contract] != 0 { held.append(contract) }
      contract += 1
    }
    return held
  }

  /// Marks are rounded to 1e-6 USD a lot, so this also bounds the rounding error of a change in value.
  var grossLots: Quantity {
    var sum: Quantity = 0
    var contract = 0
    while contract < lots.count {
      sum += lots[contract] < 0 ? -lots[contract] : lots[contract]
      contract += 1
    }
    return sum
  }

  func equity(at marks: [Amount]) -> Amount {
    var sum = cash
    var contract = 0
    while contract < lots.count {
      sum += lots[contract] * marks[contract]
      contract += 1
    }
    return sum
  }

  mutating func buy(_ quantity: Quantity, of contract: Int, at price: Price, fee: Amount = 0) {
    if Venue.future(of: contract) == contract { enter(quantity, of: contract, at: price) }
    lots[contract] += quantity
    cash -= quantity * (price / Limits.pricePerLot) + fee
  }

  /// With one position closed at its mark.
  func closing(_ contract: Int, _ prices: Prices) -> Holdings {
    var rest = self
    rest.buy(-lots[contract], of: contract, at: prices.marks[contract] * Limits.pricePerLot)
    return rest
  }

  /// Lots that close release their share of the entry value, and lots that open add their price to it.
  private mutating func enter(_ quantity: Quantity, of future: Int, at price: Price) {
    let held = lots[future]
    let closing = held.signum() == -quantity.signum() ? min(abs(held), abs(quantity)) : 0
    var entry = entries[future] ?? 0
    if closing > 0 { entry -= scaled(entry, by: closing, over: abs(held)) }
    entries[future] = entry + (quantity - quantity.signum() * closing) * (price / Limits.pricePerLot)
  }
}

extension Holdings {
  init(of party: Party, in venue: Venue) { self.init(of: party.id, in: venue) }

  init(of account: AccountID, in venue: Venue) {
    let tables = venue.read { $0.market.portfolios.tables }
    self.init(cash: tables.accounts[AccountKey(account)]?.cash ?? 0, lots: [])
    for contract in venue.contracts {
      let position = tables.positions[PositionKey(account, contract)]
      lots.append(position?.quantity ?? 0)
      guard contract.kind == .future, let entry = position?.entry else { continue }
      cash -= entry
      entries[lots.count - 1] = entry
    }
  }
}

extension EventKind {
  var isPrice: Bool {
    switch self {
    case .price, .settled, .expirySettled: true
    default: false
    }
  }

  var fills: [TradeEvent] {
    switch self {
    case .trade(let trade): [trade]
    case .comboTrade(let combo): combo.legs
    case .negotiatedTrade(let deal): deal.trades
    default: []
    }
  }

  /// Cash that enters an account from outside the market, or leaves for it.
  var funding: (account: AccountID, amount: Amount)? {
    switch self {
    case .deposit(let account, let amount, _), .withdrawalClosed(_, let account, let amount, false),
      .claimPaid(let account, let amount), .sealResolved(_, let account, _, _, let amount):
      (account, amount)
    case .withdrawalRequested(_, let account, let amount), .fundShare(let account, let amount, _),
      .bond(let account, let amount, _), .sealQueued(_, let account, let amount):
      (account, -amount)
    default: nil
    }
  }
}
