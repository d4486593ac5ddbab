// Any number of legs that two accounts exchange at the marks, and the transactions that do it.

import Clearing
import Ledger
import Primitives

struct Trade {
  enum Means: CaseIterable { case firmQuote, book, transfer }

  /// The lots that the taker buys, or sells if they are negative.
  typealias Leg = (contract: Int, lots: Quantity)

  let taker: Trader
  let maker: Trader
  var legs: [Leg]
  var means: Means
  /// What the taker gives the maker beyond the marks: a worse price, or cash that goes with a transfer.
  var gift: Amount = 0
  /// Only positions that an account holds can be transferred, so this says which of the two sends them.
  var isSentByTaker: Bool = true

  /// The blocks that make the trade.
  func blocks(in venue: Venue, _ prices: Prices) -> [[Command]] {
    switch means {
    case .transfer: return transfer(in: venue)
    case .firmQuote:
      let uses = packages(prices).enumerated().map { number, package in
        let quote = FirmQuote(
          chain: .zero, maker: maker.id, signer: maker.key, taker: taker.id, legs: package.legs,
          side: package.side.opposite, price: package.price, quantity: package.lots,
          number: Nonce.make(time: venue.time, random: 1 << 19 | venue.height << 4 | UInt64(number)),
          expiry: venue.time + Duration64.minute)
        return Action.negotiate([QuoteUse(quote: quote, quantity: package.lots)])
      }
      return [[taker.sends(uses)]]
    case .book: return orders(in: venue, prices)
    }
  }

  /// Whether all of it trades on a copy of the house.
  func isAccepted(in venue: Venue, _ prices: Prices) -> Bool { attempt(in: Venue(copying: venue), prices).isAccepted }

  /// Makes the trade in `trial`, and returns what the taker is told.
  func attempt(in trial: Venue, _ prices: Prices) -> (isAccepted: Bool, outcome: TransactionOutcome?) {
    let before = Holdings(of: taker.id, in: trial)
    var outcome: TransactionOutcome?
    for block in blocks(in: trial, prices) {
      let result = trial.apply(block)
      if block.last?.account == taker.id { outcome = result.outcomes.last }
    }
    return (Holdings(of: taker.id, in: trial).lots == applied(to: before, prices).lots, outcome)
  }

  /// What the taker would hold after buying the legs at their marks.
  func applied(to holdings: Holdings, _ prices: Prices) -> Holdings {
    var result = holdings
    for (contract, lots) in legs { result.buy(lots, of: contract, at: prices.marks[contract] * Limits.pricePerLot) }
    return result
  }

  /// Whether the legs can trade as one combo.
  var isPackage: Bool {
    let underlyings = Set(legs.map { Venue.expiry(of: $0.contract) / 2 })
    return legs.count <= Limits.maxComboLegs && underlyings.count == 1 && Set(legs.map { abs($0.lots) }).count == 1
  }

  private struct Package {
    let legs: [ComboLeg]
    let side: Side
    let lots: Quantity
    let price: Price
  }

  /// All legs as one, if they can trade so, and otherwise each by itself. The first carries the gift.
  private func packages(_ prices: Prices) -> [Package] {
    let sorted = legs.sorted { prices.contracts[$0.contract] < prices.contracts[$1.contract] }
    let groups = isPackage ? [sorted] : sorted.map { [$0] }
    return groups.enumerated().map { number, group in
      let sign = group[0].lots.signum()
      let lots = abs(group[0].lots)
      let mark = group.reduce(0) { $0 + sign * $1.lots.signum() * prices.marks[$1.contract] }
      let worse = number == 0 ? sign * gift / lots : 0
      let price = ((mark + worse) * Limits.pricePerLot + Venue.tick / 2) / Venue.tick * Venue.tick
      return Package(
        legs: group.map { ComboLeg(instrument: prices.contracts[$0.contract], ratio: sign * $0.lots.signum()) },
        side: sign > 0 ? .buy : .sell, lots: lots, price: group.count == 1 ? max(Venue.tick, price) : price)
    }
  }

  /// The maker rests its orders, the taker takes them, and the maker cancels what is left.
  private func orders(in venue: Venue, _ prices: Prices) -> [[Command]] {
    var making: [Action] = []
    var taking: [Action] = []
    var cancels: [Action] = []
    for package in packages(prices) {
      var id = package.legs[0].instrument
      if package.legs.count > 1 {
        let listed = venue.read { $0.combos() }.first { $0.legs == package.legs }
        id = listed?.id ?? InstrumentID(combo: venue.read { $0.statistics.nextCombo }, of: id.underlying)
        if listed == nil { making.append(.createCombo(package.legs)) }
      }
      let offer = PlaceOrder(instrument: id, side: package.side.opposite, quantity: package.lots, price: package.price)
      making.append(.place(offer))
      taking.append(
        .place(
          PlaceOrder(
            instrument: id, side: package.side, quantity: package.lots, price: package.price, timeInForce: .ioc)))
      cancels.append(.cancel(.instrument(id)))
    }
    return [[maker.sends(making)], [taker.sends(taking)], [maker.sends(cancels)]]
  }

  private func transfer(in venue: Venue) -> [[Command]] {
    let sender = isSentByTaker ? taker : maker
    let receiver = isSentByTaker ? maker : taker
    let positions = legs.map {
      MovedPosition(instrument: venue.contracts[$0.contract], quantity: isSentByTaker ? -$0.lots : $0.lots)
    }
    .sorted { $0.instrument < $1.instrument }
    let cash = isSentByTaker ? gift : -gift
    let sending = sender.sends(
      .transferPositions(PositionTransfer(account: receiver.id, positions: positions, cash: cash)))
    guard sender.key != receiver.key else { return [[sending]] }
    let offer = PositionTransfer(account: sender.id, positions: positions, cash: cash)
    let consent = Acceptance(transfer: offer, until: venue.time + Duration64.second)
    return [[receiver.sends(.acceptPositions(consent))], [sending]]
  }
}
