// Turns a gene into transactions, given what its parties hold now.

import Clearing
import Governance
import Ledger
import Primitives
import SealQueue

struct Intent {
  /// What others must send first, each in a block of its own, and then the actor's command.
  typealias Script = (preparation: [Command], command: Command)

  private let gene: Gene
  private let venue: Venue
  private let prices: Prices
  private let actor: Party
  private let other: Party
  private let own: Holdings
  private var contract: Int
  private var side: Side
  private var limit: Price?
  /// The lots or the cash that sizes are fractions of.
  private(set) var whole: Int64 = 0

  /// Nil if the gene means nothing in this state.
  init?(_ gene: Gene, actor: Party, _ venue: Venue, _ referee: Referee) {
    (self.gene, self.venue, self.actor, prices, own) = (gene, venue, actor, referee.prices, referee.holdings[actor])
    other = gene.other != actor ? gene.other : actor == .maker ? .holder : .maker
    (contract, side) = (gene[.contract] % venue.contracts.count, gene.pick(.side, [.buy, .sell]))
    whole = id.underlying == 0 ? 50_000 : 1_250_000
    aim(theirs: referee.holdings[other])
    if isPayment { whole = venue.house.market.portfolios.tables.accounts[AccountKey(actor.id)]?.cash ?? 0 }
    guard whole > 0, isPayment || id.underlying == 0 || actor != .btcOnly && other != .btcOnly else { return nil }
  }

  var isPayment: Bool {
    guard case .action(let tag) = gene.kind else { return false }
    return [.withdraw, .withdrawFromSource, .transfer, .fund, .postBond, .swap, .shard].contains(tag)
  }

  private mutating func aim(theirs: Holdings) {
    switch gene.pick(.aim, Gene.Aim.allCases) {
    case .any: break
    case .closeOwn:
      guard let held = gene.find(.contract, own.held) else { break }
      (contract, side, whole) = (held, own.lots[held] > 0 ? .sell : .buy, abs(own.lots[held]))
    case .relieveOther:
      guard let held = gene.find(.contract, theirs.held) else { break }
      (contract, side, whole) = (held, theirs.lots[held] > 0 ? .buy : .sell, abs(theirs.lots[held]))
    case .hedgeOwn:
      guard let held = gene.find(.side, own.held) else { break }
      // Half of the hedges stay in the expiry, and the others in the underlying.
      let span = Venue.series.count * (gene[.contract] < 128 ? 1 : 2)
      contract = held / span * span + contract % span
      let isAlike = (id.kind == .put) == (venue.contracts[held].kind == .put)
      (side, whole) = (isAlike == (own.lots[held] > 0) ? .sell : .buy, abs(own.lots[held]))
    case .takeOrder:
      guard let order = gene.find(.contract, orders(of: other)),
        let index = venue.contracts.firstIndex(of: order.instrument)
      else { break }
      (contract, side, whole, limit) = (index, order.side.opposite, order.remaining, order.price)
    }
  }

  private var id: InstrumentID { venue.contracts[contract] }
  private var price: Price { limit ?? max(Venue.tick, price(ofLot: prices.marks[contract])) }

  private func price(ofLot mark: Amount) -> Price {
    // In ppm of the index. A positive offset is bad for the actor.
    let offsets: [Int64] = [
      0, 300, -300, 3_000, -3_000, 15_000, -15_000, -28_000, 60_000, -60_000, 200_000, -200_000, -900_000, -8_000_000,
    ]
    let offset = side.sign * scaled(prices.index(under: id), by: gene.pick(.price, offsets))
    return min(Limits.maxPrice, mark * Limits.pricePerLot + offset) / Venue.tick * Venue.tick
  }

  private func orders(of party: Party) -> [OrderView] {
    venue.house.account(party.id)?.orders ?? []
  }

  /// `size` is in lots, or for a payment in 1e-6 USD.
  func script(size: Int64) -> Script {
    if actor == .pool {
      return port(.book, isPayment ? .pool([], cash: -size) : .pool([moved(size)], cash: 0), by: other)
    }
    if case .action(let tag) = gene.kind { return script(tag, size) }
    return other == .pool ? script(.book, size) : deal(order(size))
  }

  private func script(_ tag: ActionTag, _ size: Int64) -> Script {
    let (serial, withdrawal) = (venue.height, venue.house.statistics.nextWithdrawal - 1)
    let (amount, span) = (
      usd(gene.pick(.price, [1_000_000, 10_000, 100])), gene.pick(.variant, [1, 3, 60]) * Duration64.second
    )
    switch tag {
    case .place: return send(.place(styled(order(size))))
    case .cancel: return send(.cancel(gene.pick(.variant, [.all, .instrument(id), .side(side), .quotes, .triggers])))
    case .amend, .amendToTotal, .amendNamed:
      let resting = orders(of: actor)
      let number = (resting.first { $0.instrument == id } ?? resting.first)?.id ?? 0
      if tag == .amendToTotal { return send(.amend(AmendOrder(order: .order(number), total: size, price: price))) }
      return send(.amend(AmendOrder(order: .order(number), quantity: size, price: tag == .amendNamed ? nil : price)))
    case .quote:
      let (bid, ask) = side == .buy ? (size, 0) : (0, size)
      return send(.quote([Quote(instrument: id, bidPrice: price, bidQuantity: bid, askPrice: price, askQuantity: ask)]))
    case .placeInVolatility:
      let volatility = scaled(venue.volatility, by: gene.pick(.price, [2, 1, 4, 10]), over: 2)
      return send(.placeInVolatility(VolatilityOrder(order: order(size), volatility: volatility)))
    case .trigger: return (deal(order(size)).preparation, Command(actor, [.trigger(trigger(order(size)))]))
    case .linked:
      let kind: LinkKind = gene.pick(.variant, [.oneCancelsOther, .oneTriggersOther])
      let second = kind == .oneCancelsOther ? order(size) : opposite(order(size))
      return send(.linked(LinkedOrders(kind: kind, order: order(size), triggers: [trigger(second)])))
    case .sealed:
      let envelope = Envelope(key: Role.authority, payload: SealedBody.encode([.place(styled(order(size)))]))
      return (deal(order(size)).preparation, Command(actor, [.sealed(envelope)]))
    case .createCombo: return combo(size)
    case .negotiate:
      let (legs, price) = gene[.variant] % 2 == 0 ? ([ComboLeg(instrument: id, ratio: 1)], price) : spread
      let quote = FirmQuote(
        chain: .zero, maker: other.id, signer: other.key, taker: actor.id, legs: legs, side: side.opposite,
        price: price,
        quantity: size, number: Nonce.make(time: venue.time, random: 1 << 19 | serial << 5 | UInt64(contract)),
        expiry: venue.time + 30 * Duration64.second)
      return send(.negotiate([QuoteUse(quote: quote, quantity: size)]))
    case .transferPositions, .acceptPositions:
      let offer = PositionTransfer(account: actor.id, positions: parcel(size), cash: cashAlong)
      let consent = Command(other, [.acceptPositions(Acceptance(transfer: offer, until: venue.time + span))])
      let transfer = PositionTransfer(account: other.id, positions: offer.positions, cash: offer.cash)
      return ([consent], Command(actor, [.transferPositions(transfer)]))
    case .withdraw: return send(.withdraw(amount: size, destination: [1]))
    case .withdrawFromSource: return send(.withdraw(amount: size, destination: [1], source: 1))
    case .cancelWithdrawal: return send(.cancelWithdrawal(number: withdrawal))
    case .transfer:
      return send(.transfer(to: gene[.variant] % 8 == 7 ? SystemAccount.insurance.id : other.id, amount: size))
    case .bid:
      let target = gene.find(.other, venue.house.defaults.liquidations.sortedKeys())?.id ?? other.id
      return send(
        .bid(
          LiquidationBid(
            account: target, share: min(1_000_000, scaled(1_000_000, by: size, over: whole)), leastReward: 0)))
    case .backstop: return send(.backstop(limit: gene.pick(.variant, [100 * amount, amount, 0])))
    case .fund:
      let share = venue.house.defaults.fundShares[AccountKey(actor.id)]?.amount
      return send(.fund(amount: share.map { -$0 } ?? size))
    case .protect:
      return send(.protect(Protection(underlying: id.underlying, window: span, quantity: size, freeze: span)))
    case .lease: return send(.lease(span: span))
    case .delegate, .delegateUntilTime:
      let terms = Delegation(key: other.key, scope: [.trade, .transfer, .withdraw], until: Delegation.anyHeight)
      var script = deal(order(size))
      script.preparation.append(
        Command(actor, [.delegate(terms, expiresAt: tag == .delegate ? nil : venue.time + span)]))
      script.command.signer = other.key
      return script
    case .revoke: return send(.revoke(other.key))
    case .revokeAndCancel: return send(.revoke(other.key, cancelsOrders: true))
    case .measure: return measure
    case .postBond: return send(.postBond(amount: size))
    case .releaseBond: return send(.releaseBond(amount: amount))
    case .openSubAccount: return send(.openSubAccount(2))
    case .setMarginMode: return send(.setMarginMode(collateralised: side == .buy))

    case .swap: return port(.swap, gene.pick(.variant, [.escrow(size, releasedTo: other), .pay(size, to: other)]))
    case .link:
      return port(.link, gene.pick(.side, [.parcel(parcel(size), cash: cashAlong, to: other), .everything(to: other)]))
    case .shard: return port(.shard, .debit(size))
    // Only a shard takes deliveries, so the forced order that one may bring comes as a shard's request.
    case .delivery:
      let preparation = deal(order(size)).preparation + [Command(actor, [.port(PortRequest(.delivery, body: []))])]
      return (preparation, port(.shard, .reduce(id, side.sign * size, price)).command)
    case .book:
      return port(
        .book, gene.pick(.variant, [.pool([moved(-size)], cash: cashAlong), .pool([], cash: amount), .sellPool]))

    case .deposit:
      return authority(
        .deposit(Deposit(account: actor.id, amount: amount, reference: Digest(words: (serial, 0, 0, 0)))))
    case .closeWithdrawal: return authority(.closeWithdrawal(number: withdrawal, paid: side == .buy))
    case .setState:
      return authority(
        .setState(id, gene.pick(.variant, [.reduceOnly, .open, .halted, .cancelOnly, .postOnly, .auction])))
    case .list:
      return authority(.list([Listing(instrument: InstrumentID(raw: id.raw + 1_000), tick: Venue.tick, lot: 1)]))
    case .setListingRule: return authority(.setListingRule(ListingRule(underlying: id.underlying)))
    case .attest:
      let number = venue.house.custody.tables.sources[SourceKey(0)]?.next ?? 1
      let word = Action.attest(.deposit(source: 0, number: number, account: actor.id, amount: amount))
      return ([Command(role: Role.validators[0], [word])], Command(role: Role.validators[1], [word]))

    // The coalition has no validator, but it may try.
    case .observe:
      let quote = IndexQuote(underlying: id.underlying, price: price)
      return send(.observe(Observation(round: venue.house.round(at: venue.time), prices: [quote], surfaces: [])))
    case .proposeChange: return send(.proposeChange(.parameter(ParameterValue(.outageMostPpm, 0))))
    case .approveChange: return send(.approveChange(1))
    case .withdrawChange: return send(.withdrawChange(1))
    case .declareVersion: return send(.declareVersion(newestProtocolVersion + 1))
    case .standby: return send(.standby(.rejoin))
    case .report: return send(.report(LatenessReport(committee: 0, late: [0])))
    case .reportEvidence:
      return send(.reportEvidence(EvidenceReport(kind: .doubleVote, committee: 0, keys: [other.key], proof: [])))
    }
  }

  // MARK: Parts

  private func send(_ action: Action) -> Script { ([], Command(actor, [action])) }
  private func authority(_ action: Action) -> Script { ([], Command(role: Role.authority, [action])) }

  /// Alice becomes the risk manager before her first measure.
  private var measure: Script {
    let kind = gene.pick(.variant, [Measure.Kind.halt, .reduceOnly, .margin])
    let raise: UInt16 = kind == .margin ? gene.pick(.price, [Measure.raisePercentMax, 50, 1]) : 0
    let change = MeasureChange.impose(
      Measure(kind, of: id.underlying, raisePercent: raise, reason: ""), seconds: gene.pick(.side, [0, 0, 2, 6, 30]))
    return (venue.house.terms.controls.manager == nil ? Command.appointment : [], Command(.alice, [.measure(change)]))
  }

  private func port(_ system: PortRequest.System, _ call: PortCall, by sender: Party? = nil) -> Script {
    var command = Command(sender ?? actor, [.port(PortRequest(system, body: []))])
    command.call = call
    return ([], command)
  }

  private func order(_ lots: Quantity) -> PlaceOrder {
    PlaceOrder(instrument: id, side: side, quantity: lots, price: price)
  }
  private func opposite(_ order: PlaceOrder) -> PlaceOrder {
    PlaceOrder(instrument: order.instrument, side: order.side.opposite, quantity: order.quantity, price: order.price)
  }

  private func styled(_ plain: PlaceOrder) -> PlaceOrder {
    var order = plain
    switch gene[.variant] % 8 {
    case 1: order.reduceOnly = true
    case 2: order.timeInForce = gene.pick(.other, [.ioc, .fok, .auctionOnly])
    case 3: (order.postOnly, order.slides) = (true, true)
    case 4: order.display = max(1, order.quantity / venue.lot / 4) * venue.lot
    case 5: (order.timeInForce, order.goodTill) = (.gtt, venue.time + 2 * Duration64.second)
    case 6: order.selfTrade = .decrement
    default: break
    }
    return order
  }

  private func deal(_ order: PlaceOrder) -> Script {
    var (making, taking) = (opposite(order), order)
    taking.timeInForce = gene[.variant] % 8 == 7 ? .gtc : .ioc
    (taking.reduceOnly, making.reduceOnly) = (gene[.variant] % 8 == 1, gene[.variant] % 8 == 2)
    return (limit == nil ? [Command(other, [.place(making)])] : [], Command(actor, [.place(taking)]))
  }

  private func trigger(_ order: PlaceOrder) -> TriggerOrder {
    let isAbove = gene[.variant] & 2 == 0
    let level = scaled(prices.index(under: id), by: isAbove ? 1_002_000 : 998_000) / Venue.tick * Venue.tick
    let isMarket = gene[.variant] & 4 != 0
    return TriggerOrder(
      order: order, source: .index, condition: isAbove ? .atOrAbove : .atOrBelow, level: level, isMarket: isMarket)
  }

  /// The contract against another of its underlying, which the actor holds if it holds any.
  private var spread: (legs: [ComboLeg], price: Price) {
    let related = venue.contracts.indices.filter { $0 != contract && venue.contracts[$0].underlying == id.underlying }
    let second = gene.find(.side, related.filter { own.lots[$0] != 0 }) ?? gene.pick(.side, related)
    let pair = [contract, second].sorted { venue.contracts[$0] < venue.contracts[$1] }
    let ratio: Int64 = gene.pick(.variant, [-1, 1, -2])
    let legs = zip(pair, [1, ratio]).map { ComboLeg(instrument: venue.contracts[$0], ratio: $1) }
    return (legs, price(ofLot: prices.marks[pair[0]] + ratio * prices.marks[pair[1]]))
  }

  /// Against an order for the combo, or against the books of its legs.
  private func combo(_ lots: Quantity) -> Script {
    let (legs, price) = spread
    let combo =
      venue.house.combos().first { $0.legs == legs }?.id
      ?? InstrumentID(combo: venue.house.statistics.nextCombo, of: id.underlying)
    let order = PlaceOrder(instrument: combo, side: side, quantity: lots, price: price)
    let script = gene[.variant] < 128 ? deal(order) : send(.place(order))
    return ([Command(actor, [.createCombo(legs)])] + script.preparation, script.command)
  }

  private func moved(_ lots: Quantity) -> MovedPosition { MovedPosition(instrument: id, quantity: side.sign * lots) }
  private var cashAlong: Amount { prices.equity(own) / 8 * gene.pick(.price, [0, 1, -1, 4, 8]) }

  /// Part of one position, or that fraction of all.
  private func parcel(_ lots: Quantity) -> [MovedPosition] {
    guard gene[.variant] % 2 == 1 else { return [moved(-lots)] }
    return own.held.map {
      MovedPosition(instrument: venue.contracts[$0], quantity: scaled(own.lots[$0], by: lots, over: whole))
    }
    .sorted { $0.instrument < $1.instrument }
  }
}
