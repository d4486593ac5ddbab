// From the engine's values to documents: units become decimal strings, numbers become names.

public import ChainModel
public import ClearingModel
import Consensus
import FoundationEssentials
import Platform
import Pricing
public import Primitives
import SealQueue
import Wire

public func money(_ value: Int64) -> String { Decimal.format(value, scale: Decimal.moneyScale) }
public func lots(_ value: Int64) -> String { Decimal.format(value, scale: Decimal.quantityScale) }

extension InstrumentID {
  /// Its `kind` in the API. The engine counts a perpetual among the futures, and users do not.
  var kindName: String {
    switch kind {
    case .future?: isPerpetual ? "perpetual" : "future"
    case .call?: "call"
    case .put?: "put"
    case nil: "combo"
    }
  }
}

extension Side {
  public var name: String { self == .buy ? "buy" : "sell" }
}

extension OrderDocument {
  public init(_ view: OrderView, underlyings: [UnderlyingTerms]) {
    self.init(
      id: String(view.id), instrument: InstrumentName.format(view.instrument, underlyings: underlyings),
      side: view.side == .buy ? "buy" : "sell", price: money(view.price), quantity: lots(view.quantity),
      filled: lots(view.filled), remaining: lots(view.remaining),
      shown: view.shown.map(lots), volatility: view.volatility.map(money), state: "open",
      timeInForce: view.timeInForce.name, goodTill: view.timeInForce.time(view.goodTill),
      untilHeight: view.timeInForce.height(view.goodTill), reduceOnly: view.reduceOnly, postOnly: view.postOnly,
      clientId: view.clientID.map(String.init), label: view.label == 0 ? nil : view.label)
  }
}

public struct OrderReadDocument: Codable, Sendable {
  public var order: OrderDocument
  public var account: HashText
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  public var proof: ProofDocument?

  public init(
    order: OrderDocument, account: String, height: UInt64, stateRoot: String, consistency: String,
    proof: ProofDocument? = nil
  ) {
    self.order = order
    self.account = account
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
    self.proof = proof
  }
}

extension AccountDocument {
  public init(_ view: AccountView, at point: ReadPoint, underlyings: [UnderlyingTerms]) {
    self.init(
      account: view.account.hex, balances: ["USD": money(view.cash)],
      positions: view.positions.map { PositionDocument($0, underlyings: underlyings) },
      orders: view.orders.map { OrderDocument($0, underlyings: underlyings) },
      triggers: view.triggers.map { TriggerDocument($0, underlyings: underlyings) },
      margin: MarginDocument(view, underlyings: underlyings),
      fees: FeesDocument(
        tier: view.fees.tier, takerPpm: view.fees.rates.taker, makerPpm: view.fees.rates.maker,
        turnover: money(view.fees.turnover), turnoverToday: money(view.fees.today)),
      delegations: view.delegations.map {
        DelegationDocument($0, expiresAt: view.keyExpiries[$0.key], underlyings: underlyings)
      },
      owner: view.owner?.hex, subAccount: view.subAccount,
      subAccounts: view.subAccounts.map { SubAccountDocument($0, of: view.account) },
      acceptances: view.acceptances.map { AcceptanceDocument($0, underlyings: underlyings) },
      protections: view.protections.map { ProtectionDocument($0, underlyings: underlyings) },
      lease: view.lease.map { LeaseDocument($0) }, leases: view.leases.map { LeaseDocument($0) },
      height: point.height, stateRoot: point.stateRoot, consistency: point.consistency, proof: nil)
  }
}

extension SubAccountDocument {
  init(_ number: SubAccountNumber, of owner: AccountID) {
    self.init(number: number, account: AccountID(subAccount: number, of: owner).hex)
  }
}

extension LeaseDocument {
  init(_ lease: LeaseRecord) { self.init(span: TimeSpan.format(lease.span), until: ISO8601.format(lease.until)) }

  init(_ lease: KeyLease) {
    self.init(key: lease.key.hex, span: TimeSpan.format(lease.span), until: ISO8601.format(lease.until))
  }
}

extension ProtectionDocument {
  init(_ view: ProtectionView, underlyings: [UnderlyingTerms]) {
    let limits = view.limits
    self.init(
      underlying: underlyings.symbol(of: limits.underlying), window: TimeSpan.format(limits.window),
      quantity: limits.quantity > 0 ? lots(limits.quantity) : nil, delta: limits.delta > 0 ? lots(limits.delta) : nil,
      vega: limits.vega > 0 ? money(limits.vega) : nil, trades: limits.trades > 0 ? limits.trades : nil,
      freeze: limits.freeze > 0 ? TimeSpan.format(limits.freeze) : nil,
      used: Used(
        quantity: lots(view.lots), delta: Decimal.format(view.delta, scale: Decimal.quantityScale + 6),
        vega: money(view.vega), trades: view.trades),
      windowEnds: view.windowEnds.map { ISO8601.format($0) }, isFrozen: view.frozenUntil != nil,
      frozenUntil: view.frozenUntil.flatMap { $0 < .max ? ISO8601.format($0) : nil })
  }
}

extension AcceptanceDocument {
  init(_ acceptance: Acceptance, underlyings: [UnderlyingTerms]) {
    self.init(
      from: acceptance.transfer.account.hex,
      positions: acceptance.transfer.positions.map {
        Position(
          instrument: InstrumentName.format($0.instrument, underlyings: underlyings), quantity: lots($0.quantity))
      },
      cash: money(acceptance.transfer.cash), until: ISO8601.format(acceptance.until))
  }
}

extension DelegationDocument {
  init(_ delegation: Delegation, expiresAt: Timestamp?, underlyings: [UnderlyingTerms]) {
    self.init(
      key: delegation.key.hex,
      scope: DelegationScope.names.filter { delegation.scope.contains($0.scope) }.map(\.name), until: delegation.until,
      expiresAt: expiresAt.map { ISO8601.format($0) },
      underlyings: delegation.underlyings.compactMap { place in
        underlyings.indices.contains(Int(place)) ? underlyings[Int(place)].symbol : nil
      },
      orderNotional: delegation.orderNotional > 0 ? money(delegation.orderNotional) : nil)
  }
}

extension InstrumentDocument {
  public init(_ view: InstrumentView) {
    self.init(
      id: String(view.id.raw), name: view.name, kind: view.id.kindName, underlying: view.underlying,
      strike: view.kind.isOption ? money(view.strike) : nil,
      expiry: view.id.isPerpetual ? nil : ISO8601.format(view.expiry),
      state: String(describing: view.state), tick: money(view.tick), lot: lots(view.lot),
      markPrice: view.markPrice.map(money), index: view.index.map(money), bestBid: view.bestBid.map(money),
      bestAsk: view.bestAsk.map(money), lastPrice: view.lastPrice.map(money), volume: lots(view.volume),
      openInterest: lots(view.openInterest), settlementPrice: view.settlementPrice.map(money),
      auction: view.auction.map(AuctionDocument.init))
  }
}

extension AuctionDocument {
  init(_ view: AuctionView) {
    self.init(
      reason: String(describing: view.reason), until: ISO8601.format(view.until), price: view.price.map(money),
      quantity: lots(view.quantity))
  }
}

extension TimeInForce {
  var name: String { String(describing: self) }
  /// What `goodTill` means to an order: a time, a height, or nothing.
  func time(_ goodTill: Int64) -> String? { self == .gtt && goodTill != .max ? ISO8601.format(goodTill) : nil }
  func height(_ goodTill: Int64) -> UInt64? { self == .gth ? UInt64(clamping: goodTill) : nil }
}

extension BookDocument {
  public init(_ view: BookView, name: String, at point: ReadPoint) {
    func levels(_ side: [BookLevelView]) -> [Level] {
      side.map {
        Level(
          price: money($0.price), quantity: lots($0.quantity), orders: $0.orders.count,
          implied: $0.implied > 0 ? lots($0.implied) : nil)
      }
    }
    self.init(
      instrument: name, bids: levels(view.bids), asks: levels(view.asks), height: point.height,
      stateRoot: point.stateRoot, consistency: point.consistency)
  }
}

extension BookOrderDocument {
  public init(_ order: OrderID, price: Price, shown: Quantity, priority: UInt64) {
    self.init(order: String(order), price: money(price), quantity: lots(shown), priority: priority)
  }
}

extension OrderBookDocument {
  public init(_ view: BookView, name: String) {
    func orders(_ side: [BookLevelView]) -> [BookOrderDocument] {
      side.flatMap { level in
        level.orders.map { BookOrderDocument($0.id, price: level.price, shown: $0.shown, priority: $0.priority) }
      }
    }
    self.init(instrument: name, bids: orders(view.bids), asks: orders(view.asks))
  }
}

extension TradeDocument {
  public init(_ view: TradeView, underlyings: [UnderlyingTerms]) {
    self.init(
      sequence: view.trade, instrument: InstrumentName.format(view.instrument, underlyings: underlyings),
      price: money(view.price), quantity: lots(view.quantity),
      takerSide: view.takerSide == .buy ? "buy" : "sell", height: view.height, time: ISO8601.format(view.timestamp),
      combo: view.combo.map { InstrumentName.format($0, underlyings: underlyings) })
  }
}

extension LiquidationsDocument {
  public init(_ views: [LiquidationView], of total: Int, next: String?, _ funds: FundsView, at point: ReadPoint) {
    func shares(_ list: [FundsView.Share]) -> [FundShareDocument] {
      list.map { FundShareDocument(account: $0.account.hex, amount: money($0.amount)) }
    }
    self.init(
      liquidations: views.map {
        LiquidationDocument(
          account: $0.account.hex, stage: $0.stage.name, equity: money($0.equity), maintenance: money($0.maintenance),
          reward: money($0.reward), found: $0.found)
      }, total: total,
      funds: FundsDocument(
        insurance: money(funds.insurance), houseCapital: money(funds.houseCapital),
        defaultFund: money(funds.defaultFund), earnedFees: money(funds.earnedFees), claims: money(funds.claims),
        required: money(funds.required),
        houseRequired: money(funds.houseRequired), coverage: funds.coverage.map(money), members: shares(funds.members),
        backstops: shares(funds.backstops)),
      height: point.height, stateRoot: point.stateRoot, consistency: point.consistency, next: next)
  }
}

extension OracleDocument {
  public init(_ view: OracleView, at point: ReadPoint) {
    var underlyings: [Underlying] = []
    for feed in view.feeds {
      if feed.expiry == 0 {
        underlyings.append(
          Underlying(
            name: feed.underlying, index: money(feed.price), round: feed.round, time: ISO8601.format(feed.time),
            confidence: money(feed.confidence), priceRange: money(feed.priceRange),
            nextPriceRange: money(feed.nextPriceRange), expiries: []))
      } else if let last = underlyings.lastIndex(where: { $0.name == feed.underlying }) {
        underlyings[last].expiries.append(
          Expiry(
            expiry: ISO8601.format(feed.expiry), forward: money(feed.price), round: feed.round,
            confidence: money(feed.confidence),
            volatilities: feed.volatilities.map(money), surface: feed.surface.map { Surface($0, smile: feed.smile) },
            origin: feed.origin.rawValue, observedAt: ISO8601.format(feed.observedAt),
            reportedForward: feed.reportedForward.map(money)))
      }
    }
    self.init(
      round: view.round, marketTime: ISO8601.format(view.marketTime), underlyings: underlyings, height: point.height,
      stateRoot: point.stateRoot, consistency: point.consistency)
  }
}

extension OracleDocument.Surface {
  fileprivate init(_ record: SurfaceRecord, smile: SmileRecord?) {
    /// From Q40 to 1e-12.
    func decimal(_ value: Int64) -> String {
      Decimal.format(Int64(clamping: (Int128(value) * 1_000_000_000_000) >> 40), scale: 12)
    }
    let slice = record.slice
    self.init(
      slice: record.isKnown
        ? .init(
          a: decimal(slice.a), b: decimal(slice.b), rho: decimal(slice.rho), m: decimal(slice.m),
          sigma: decimal(slice.sigma), seconds: record.reference / Duration64.second, round: record.round) : nil,
      fault: String(describing: record.fault), volatilities: smile?.smile.volatilities.map(money),
      repaired: smile.map { String(describing: $0.repaired) })
  }
}

extension TransactionOutcome {
  /// The `error` of its receipt.
  var reportedError: RejectionCode? { rejection ?? (status == .rejected ? errors.first?.code : nil) }
  /// The rule behind that error.
  var reportedNote: RuleNote { errors.first { $0.code == reportedError }?.note ?? RuleNote() }
  var tradingFee: Amount { fills.reduce(0) { $0.saturatingAdding($1.fee) } }
}

extension ReceiptDocument {
  public init(accepted hash: Digest) {
    self.init(
      transaction: hash.hex, height: nil, index: nil, stateRoot: nil, status: "accepted", orders: [], fills: [],
      proof: nil, error: nil)
  }

  /// The transaction gives the sides of orders that did not trade.
  public init(
    _ receipt: Receipt, of transaction: Transaction?, underlyings: [UnderlyingTerms],
    restingSides: [OrderID: Side] = [:]
  ) {
    let outcome = receipt.outcome
    var requests: RequestedOrders = RequestedOrders(transaction)
    self.init(
      transaction: receipt.transaction.hex, height: receipt.height, index: receipt.index,
      stateRoot: receipt.stateRoot.hex, status: outcome.status == .executed ? "final" : "rejected",
      orders: outcome.orders.map {
        ReceiptOrderDocument(
          id: String($0.id), clientId: $0.clientID.map { String($0) },
          instrument: InstrumentName.format($0.instrument, underlyings: underlyings),
          side: (requests.side(of: $0, fills: outcome.fills) ?? $0.side(among: restingSides))?.name,
          price: $0.price.map(money), filled: lots($0.filled(by: outcome.fills)), remaining: lots($0.remaining),
          state: String(describing: $0.state), error: $0.error?.name, rule: $0.note.rule?.rawValue,
          deposit: $0.note.deposit.map(money))
      },
      fills: outcome.fills.map {
        FillDocument(
          instrument: InstrumentName.format($0.instrument, underlyings: underlyings), price: money($0.price),
          quantity: lots($0.quantity), maker: $0.maker.hex, side: $0.side.name, fee: money($0.fee), trade: $0.trade,
          order: $0.order == 0 ? nil : String($0.order))
      },
      fee: money(outcome.tradingFee),
      withdrawals: outcome.withdrawals.isEmpty ? nil : outcome.withdrawals,
      combos: outcome.combos.isEmpty
        ? nil : outcome.combos.map { InstrumentName.format($0, underlyings: underlyings) },
      refused: outcome.status != .executed || outcome.errors.isEmpty
        ? nil
        : outcome.errors.map {
          RefusedActionDocument(action: $0.action, error: ErrorDocument.Detail($0.code, noting: $0.note))
        },
      duplicateOf: outcome.duplicateOf?.hex, sealed: outcome.sealed.map { SealedReceiptDocument($0) },
      proof: nil, error: outcome.reportedError.map { ErrorDocument.Detail($0, noting: outcome.reportedNote) })
  }
}

extension OrderOutcome {
  /// If such an order was sealed, neither its receipt nor its transaction shows its side.
  public var restsUnfilled: Bool { state == .open && filled == 0 }

  /// What a receipt shows as filled, given its `fills`. For an order that stays open, that is what this transaction has traded.
  /// The stored figure is the order's earlier fills if it has kept its place in the queue, and leaves them out otherwise.
  func filled(by fills: [FillOutcome]) -> Quantity {
    state == .open && filled != 0 && !fills.contains { $0.order == id } ? 0 : filled
  }

  func side(among restingSides: [OrderID: Side]) -> Side? { restsUnfilled ? restingSides[id] : nil }
}

/// The market's terms, which a program needs in order to trade.
public struct GenesisDocument: Codable, Sendable {
  public var chainId: HashText
  var name: String
  public var network: String
  public var time: TimeText
  public var clockStart: TimeText
  public var clockRate: Int64
  /// In the order used by instrument numbers.
  public var underlyings: [String]
  public var custodian: HashText
  var listingAuthority: HashText
  var validators: [HashText]
  /// Parts per million of the index per contract. An option's fee is capped at premiumCapPpm of its premium.
  var fees: GenesisFile.Fees
  /// The oldest order at a price gets firstSharePpm of an incoming order, and the rest is allocated pro-rata. 1000000
  /// is pure time priority.
  var matching: Matching
  /// Margin, price bands and auctions, and liquidation, in the words of the genesis file.
  var risk: GenesisFile.Risk
  var trading: GenesisFile.Trading
  var liquidation: GenesisFile.Liquidation
  /// Absent if there are no sources and no limits.
  public var custody: GenesisFile.Custody?
  /// Only on a shard: its anchor, and the anchor's group key at the shard's genesis.
  public var anchor: GenesisFile.Anchor?
  /// Only with `proof=true`: the canonical bytes of the genesis, whose hash is the chain ID.
  public var bytes: HexText?
  /// Height of the state that was read.
  var height: UInt64
  var stateRoot: HashText
  /// Always local.
  var consistency: ConsistencyText

  /// Who trades first at a price (rules M1 to M3).
  struct Matching: Codable, Sendable {
    var firstSharePpm: Int64
    var leastAllocation: DecimalText
  }

  /// `terms` are those in force, if a quorum may have changed them.
  public init(genesis: Genesis, terms: MarketTerms? = nil, at point: ReadPoint) {
    let market = genesis.market
    let terms = terms ?? MarketTerms(market)
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
    chainId = genesis.chain.hex
    name = genesis.name
    network = market.network
    time = ISO8601.format(market.time)
    clockStart = ISO8601.format(market.clockStart)
    clockRate = market.clockRate
    underlyings = terms.underlyings.map(\.symbol)
    custodian = terms.custodian.hex
    listingAuthority = terms.listingAuthority.hex
    validators = market.validators.map(\.hex)
    custody = terms.custody.map { GenesisFile.Custody($0) }
    anchor = market.anchor.map { GenesisFile.Anchor(chain: $0.chain.hex, groupKey: $0.groupKey.hex) }
    matching = Matching(
      firstSharePpm: terms.trading.firstShare, leastAllocation: lots(terms.trading.leastAllocation))
    risk = GenesisFile.Risk(terms.risk)
    trading = GenesisFile.Trading(terms.trading)
    // They are in `matching`.
    (trading.firstSharePpm, trading.leastAllocation) = (nil, nil)
    liquidation = GenesisFile.Liquidation(terms.liquidation)
    fees = GenesisFile.Fees(
      takerPpm: terms.fees.taker, makerPpm: terms.fees.maker, premiumCapPpm: terms.fees.premiumCap,
      turnoverDays: terms.fees.days,
      tiers: terms.fees.tiers.map {
        .init(turnover: money($0.turnover), takerPpm: $0.rates.taker, makerPpm: $0.rates.maker)
      })
  }
}
