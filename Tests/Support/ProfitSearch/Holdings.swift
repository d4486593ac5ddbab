// An account's cash and positions, and what an event does to them.

import Clearing
import Ledger
import Primitives

struct Holdings: Equatable {
  /// Cash less the entry values of futures.
  var cash: Amount
  /// In the order of `Venue.contracts`.
  var lots: [Quantity]

  var held: [Int] { lots.indices.filter { lots[$0] != 0 } }
  /// Marks are rounded to 1e-6 USD a lot, so this also bounds the rounding error of a change in value.
  var grossLots: Quantity { lots.reduce(0) { $0 + abs($1) } }

  func equity(at marks: [Amount]) -> Amount { zip(lots, marks).reduce(cash) { $0 + $1.0 * $1.1 } }

  mutating func buy(_ quantity: Quantity, of contract: Int, at price: Price, fee: Amount = 0) {
    lots[contract] += quantity
    cash -= quantity * (price / Limits.pricePerLot) + fee
  }
}

extension Holdings {
  init(of party: Party, in venue: Venue) {
    self.init(cash: venue.house.market.portfolios.tables.accounts[AccountKey(party.id)]?.cash ?? 0, lots: [])
    for contract in venue.contracts {
      let position = venue.house.market.portfolios.tables.positions[PositionKey(party.id, contract)]
      lots.append(position?.quantity ?? 0)
      if contract.kind == .future { cash -= position?.entry ?? 0 }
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
