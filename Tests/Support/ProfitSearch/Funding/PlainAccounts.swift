// The traders' accounts as a house without booked prices would keep them: it pays each holder in each period (PERP-3).

import Clearing
import Primitives

struct PlainAccounts {
  /// Less the prices of the futures that were bought.
  private var cash: [Amount] = Party.all.map(\.capital)
  private var lots: [[InstrumentID: Quantity]] = Array(forEachParty: [:])

  /// The coalition's net position in the perpetual.
  var coalitionLots: Quantity {
    Party.all.filter(\.isInCoalition).reduce(0) { $0 + lots[$1][Venue.perpetual, default: 0] }
  }

  mutating func book(_ event: EventKind) {
    for fill in event.fills {
      let bought = fill.takerSide.sign * fill.quantity
      move(bought, of: fill.instrument, at: fill.price, from: fill.maker, to: fill.taker)
      credit(fill.taker, -fill.takerFee)
      credit(fill.maker, -fill.makerFee)
    }
    if let (account, amount) = event.funding { credit(account, amount) }
    switch event {
    case .funding(let period):
      for party in Party.all { cash[party] -= lots[party][period.instrument, default: 0] * period.change }
    case .positionMoved(let from, let to, let id, let quantity, let price, _):
      move(quantity, of: id, at: price, from: from, to: to)
    case .positionsTransferred(let moved):
      credit(moved.from, -moved.cash - moved.fromFee)
      credit(moved.to, moved.cash - moved.toFee)
    case .transfer(let payer, let payee, let amount), .waterfall(let payee, _, let payer, let amount):
      credit(payer, -amount)
      credit(payee, amount)
    default: break
    }
  }

  /// Every equity is the house's, to the unit. The traders hold all positions, so their funding then sums to zero.
  func check(against venue: Venue, _ card: Scorecard) {
    for party in FundingMove.traders {
      let expected = lots[party].reduce(cash[party]) { $0 + $1.value * venue.mark(of: $1.key) }
      let actual = venue.read { $0.account(party.id)?.margin.equity } ?? 0
      guard actual != expected else { continue }
      card.breach(
        "PERP-3: an equity is not that of paying in each period",
        "\(party) has \(dollars(actual)) instead of \(dollars(expected))")
    }
  }

  private mutating func move(
    _ quantity: Quantity, of id: InstrumentID, at price: Price, from seller: AccountID, to buyer: AccountID
  ) {
    for (account, bought) in [(seller, -quantity), (buyer, quantity)] {
      guard let party = Party(account) else { continue }
      lots[party][id, default: 0] += bought
      cash[party] -= bought * (price / Limits.pricePerLot)
    }
  }

  private mutating func credit(_ account: AccountID, _ amount: Amount) {
    if let party = Party(account) { cash[party] += amount }
  }
}
