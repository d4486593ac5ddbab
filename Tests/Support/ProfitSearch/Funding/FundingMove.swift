// How the search for funding reads a gene: the ordinary commands of traders, and the rounds through which they repeat them.

import Clearing
import Primitives
import SealQueue

struct FundingMove {
  enum Kind: Int, CaseIterable {
    /// The actor rests an order.
    case order
    /// It rests many orders of one lot.
    case dust
    case quote, protect, cancel, lease
    /// It sends an order in a sealed envelope.
    case seal
    /// It sends the other party some of the cash that its margin does not need.
    case pay
    /// It takes an order that the other party has just rested, which may be a wash trade.
    case deal
    /// It gives its perpetuals to the other party.
    case give
    /// Price rounds, in each of which the latest commands may be sent again.
    case rounds
  }

  /// The first four are the coalition.
  static let traders: [Party] = [.alice, .bob, .carol, .aliceSub, .maker, .holder]

  let gene: Gene

  init(_ gene: Gene) { self.gene = gene }

  var kind: Kind { gene.pick(.kind, Kind.allCases) }
  private var actor: Party { gene.pick(.actor, Self.traders) }
  private var other: Party { gene.pick(.other, Self.traders.filter { $0 != actor }) }
  private var side: Side { gene.pick(.side, [.buy, .sell]) }

  // MARK: Rounds

  /// Only the first moves or disturbs the prices. A fault meets both underlyings, so that no account has an open gain while
  /// a period counts.
  var rounds: [PriceRound] {
    let movePpm = side.sign * gene.pick(.price, [0, 100, 1_000, 10_000, 39_000, 150_000])
    var first = PriceRound(seconds: gene.pick(.variant, [1, 1, 1, 1, 1, 3, 4, 12]), moves: [movePpm, movePpm])
    if gene[.variant] % 16 == 4 { first.faults = [.doubt, .doubt] }
    return [first] + Array(repeating: PriceRound(), count: gene.pick(.size, [9, 4, 1, 0]))
  }

  /// How many of the latest commands come again with each round.
  var repeatedCount: Int { gene[.aim] % 4 }
  /// Whether they share the round's block, where their classes order them. Otherwise each gets a block after it.
  var repeatsInOneBlock: Bool { gene.joins }

  // MARK: Commands

  /// One for each block. There are none if the move means nothing in this state.
  func commands(in venue: Venue) -> [Command] {
    let order = order(in: venue)
    let span = gene.pick(.variant, [60, 1, 3]) * Duration64.second
    switch kind {
    case .order:
      let replaces = gene[.aim] % 4 == 3
      return send((replaces ? [.cancel(.instrument(order.instrument))] : []) + [.place(styled(order, in: venue))])
    case .dust:
      var dust = order
      dust.quantity = venue.lot
      return send(Array(repeating: .place(dust), count: gene.pick(.size, [64, 63, 8, 70])))
    case .quote: return send([.quote([quote(like: order)])])
    case .protect:
      return send([.protect(Protection(underlying: 0, window: span, quantity: order.quantity, freeze: span))])
    case .cancel: return send([.cancel(gene.pick(.variant, [.all, .instrument(order.instrument), .side(side)]))])
    case .lease: return send([.lease(span: span)])
    case .seal: return send([.sealed(Envelope(key: Role.authority, payload: SealedBody.encode([.place(order)])))])
    case .pay:
      let excess = venue.read { $0.account(actor.id)?.margin.excess } ?? 0
      return excess > 0 ? send([.transfer(to: other.id, amount: excess / gene.pick(.size, [1, 1, 2, 100]))]) : []
    case .deal: return deal(order)
    case .give: return gift(in: venue)
    case .rounds: return []
    }
  }

  private func send(_ actions: [Action]) -> [Command] { [Command(actor, actions)] }

  /// Mostly in the perpetual, and at a price that gives a taker money.
  private func order(in venue: Venue) -> PlaceOrder {
    let futures = venue.contracts.filter { $0.kind == .future }
    let id = gene[.contract] < 192 ? Venue.perpetual : gene.pick(.contract, futures)
    let offsetPpm: Int64 = gene.pick(.price, [1_300, 0, 400, 5_000, 45_000, 60_000, -1_300])
    let price = scaled(venue.mark(of: id) * Limits.pricePerLot, by: 1_000_000 + side.sign * offsetPpm)
    let lots: Quantity = gene.pick(.size, [1_000, 100, 10_000, 70_000, 10, 1])
    return PlaceOrder(
      instrument: id, side: side, quantity: max(1, lots / venue.lot) * venue.lot,
      price: price / Venue.tick * Venue.tick)
  }

  private func styled(_ plain: PlaceOrder, in venue: Venue) -> PlaceOrder {
    var order = plain
    switch gene[.variant] % 8 {
    case 1, 2: order.postOnly = true
    case 3: order.reduceOnly = true
    case 4: order.display = max(1, order.quantity / venue.lot / 4) * venue.lot
    case 5: (order.timeInForce, order.goodTill) = (.gtt, venue.time + 3 * Duration64.second)
    case 6: (order.timeInForce, order.goodTill) = (.gth, Int64(venue.height) + 2)
    case 7: order.timeInForce = .ioc
    default: break
    }
    return order
  }

  private func quote(like order: PlaceOrder) -> Quote {
    let (bid, ask) = side == .buy ? (order.quantity, 0) : (0, order.quantity)
    return Quote(
      instrument: order.instrument, bidPrice: order.price, bidQuantity: bid, askPrice: order.price, askQuantity: ask)
  }

  private func deal(_ order: PlaceOrder) -> [Command] {
    var (making, taking) = (order, order)
    making.side = side.opposite
    taking.timeInForce = .ioc
    return [Command(other, [.place(making)])] + send([.place(taking)])
  }

  private func gift(in venue: Venue) -> [Command] {
    let held = venue.read { $0.account(actor.id)?.positions.first { $0.instrument == Venue.perpetual } }
    guard let held else { return [] }
    let positions = [MovedPosition(instrument: Venue.perpetual, quantity: held.quantity)]
    let offer = PositionTransfer(account: actor.id, positions: positions)
    let consent = Command(other, [.acceptPositions(Acceptance(transfer: offer, until: venue.time + Duration64.minute))])
    return [consent] + send([.transferPositions(PositionTransfer(account: other.id, positions: positions))])
  }
}
