// What the model of private books takes from the clearing engine, and the payments and transfers that it makes there.

public import Clearing
public import Primitives

/// Why the engine would refuse a step of a member or client, whose other positions are no business of this model.
public struct PlainLimits: Sendable {
  public var payment: RejectionCode?
  public var fee: RejectionCode?
  public var trade: RejectionCode?

  public init() {}
}

public struct PlainAccount: Sendable {
  /// Cash less the entry values of futures.
  public var netCash: Int128 = 0
  public var lots: [InstrumentID: Quantity] = [:]
  /// The entry values of all futures. They only decide whether a pool has the cash for a payment.
  public var entries: Int128 = 0
  public var isInMarginCall: Bool = false
  public var isInLiquidation: Bool = false
  /// DOUBT-6, of a pool.
  public var isShortfallCertain: Bool = true
  /// CHARGE-2, of a pool.
  public var openGain: Int128 = 0
  public var limits: PlainLimits = PlainLimits()

  public init() {}

  var cash: Int128 { netCash + entries }
}

/// The engine after a block, as it would be if no book had done anything in that block. From version 4, the pools have
/// yet to take their turns.
public struct PlainMarket: Sendable {
  public var time: Timestamp = 0
  public var completedRound: Bool = false
  public var index: Price = 0
  /// By expiry, before its settlement window. Deltas are measured against these, and later against the index.
  public var forwards: [Timestamp: Price] = [:]
  /// Whether any expiry has the prices for a sheet.
  public var hasFreshTerm: Bool = true
  public var rules: ProtocolRules = .newest
  /// STOP-9: the notice of the stop level has begun, and is over.
  public var curesAtStopLevel: Bool = false
  public var hasStopLevel: Bool = false
  public var risk: RiskParameters = RiskParameters()
  /// R of Z4, in 1e-6.
  public var priceRange: Int64 = 0
  /// RAISE-1: the risk parameters after all notices; nil before version 4.
  public var comingRisk: RiskParameters?
  /// By expiry: every listed series that has not expired.
  public var prices: [Timestamp: TermPrices] = [:]
  /// MARGIN-8: what a lot of each series gains at the knots of its smile. It is empty until they count for pools (MARGIN-9).
  public var knotGains: [InstrumentID: [Amount]] = [:]
  /// By expiry.
  public var settlementPrices: [Timestamp: Price] = [:]
  public var accounts: [AccountID: PlainAccount] = [:]
  /// MARGIN-5: while the notice runs, the engine's initial margin for a pool with these lots.
  public var announcedInitial: (@Sendable (_ pool: AccountID, _ lots: [InstrumentID: Quantity]) -> Int128?)?

  public init() {}

  public subscript(id: AccountID) -> PlainAccount {
    get { accounts[id] ?? PlainAccount() }
    set { accounts[id] = newValue }
  }

  /// Stale or not. Nil once the series have expired.
  public func prices(of series: [InstrumentID]) -> TermPrices? {
    guard let first = series.first, var term = prices[first.expiry] else { return nil }
    term.series = series.compactMap { id in term.series.first { $0.instrument == id } }
    return term.series.count == series.count ? term : nil
  }

  func usablePrices(of series: [InstrumentID]) throws(Rejection) -> TermPrices {
    guard let term = prices(of: series) else { throw Rejection(.instrumentNotOpen) }
    try require(term.isFresh && term.mayChangeHands, .stalePrice)
    try require(!term.isDegraded, .degradedSurface)
    return term.forSheet
  }

  /// Rule 28
  func payoffs(of series: [InstrumentID]) -> [Amount]? {
    guard let price = settlementPrices[series[0].expiry] else { return nil }
    return series.map { max(0, $0.kind == .put ? $0.strike - price : price - $0.strike) / 1_000 }
  }

  /// Rules 20, 22, 23 and STOP-1 for a pool, which has one expiry and no orders. Nil while its positions
  /// await their settlement price.
  public func margin(of id: AccountID) -> (
    equity: Int128, initial: Int128, maintenance: Int128, stop: Int128, raise: Int128
  )? {
    let account: PlainAccount = self[id]
    guard let series = account.lots.isEmpty ? [] : prices(of: Array(account.lots.keys))?.series else { return nil }
    func up(_ millionths: Int128) -> Int128 { (millionths + 999_999) / 1_000_000 }
    let spot = series.first.flatMap { forwards[$0.instrument.expiry] } ?? index
    func moved(_ move: Int64) -> Int128 { (Int128(spot) * Int128(1_000_000 + move) / 1_000_000 + 500) / 1_000 }
    var (equity, delta, shortLots, haircut): (Int128, Int128, Int128, Int128) = (account.netCash, 0, 0, 0)
    var changes: [Int128] = Array(repeating: 0, count: 40)
    for risk in series {
      let lots: Int128 = Int128(account.lots[risk.instrument] ?? 0)
      equity += lots * Int128(risk.mark)
      for scenario in 0..<40 { changes[scenario] += lots * Int128(risk.values[scenario] - risk.mark) }
      let slope: Int128 = Int128(risk.values[16] - risk.values[10]) * 1_000_000
      delta += lots * (slope / (moved(priceRange / 4) - moved(-priceRange / 4)))
      guard risk.instrument.kind != .future else { continue }
      shortLots += max(0, -lots)
      haircut += max(0, lots) * Int128(risk.longCharge)
    }
    let worst: Int128 = max(-changes.reduce(0, min), shapeLoss(of: account.lots))
    let short: Int128 = up(shortLots * Int128(index / 1_000) * Int128(risk.shortOption))
    let (dollars, full): (Int128, Int128) = (up(abs(delta) * Int128(index / 1_000)), 200_000_000_000_000)
    let charge: Int128 =
      up(dollars * Int128(risk.delta)) + min((dollars * dollars + full - 1) / full, (dollars + 9) / 10)
    let share = Int128(risk.maintenance)
    var initial = worst + short + charge
    var maintenance = up(worst * share) + up(short * Int128(risk.maintenanceShortOption)) + (charge + 1) / 2
    var raise: Int128 = 0
    if let coming = comingRisk, priceRange > 0 {
      let wider = (coming.priceRange * 1_000_000 + priceRange - 1) / priceRange - 1_000_000
      raise = up(worst * Int128(max(0, wider))) + up(dollars * Int128(max(0, coming.delta - risk.delta)))
      raise += up(shortLots * Int128(index / 1_000) * Int128(max(0, coming.shortOption - risk.shortOption)))
    }
    let hasOnlyLongOptions = account.lots.allSatisfy { $0.key.kind != .future && $0.value > 0 }
    func raised(_ initial: Int128) -> Int128 {
      hasOnlyLongOptions ? min(raise, max(0, equity - account.netCash - initial)) : raise
    }
    guard series.first?.curve != nil else {
      let whole = announcedInitial?(id, account.lots) ?? initial + haircut
      return (equity, whole, maintenance, (maintenance + 2) / 3, raised(whole - haircut))
    }
    let all = PriceInterval.all(expiring: 0)
    // The two on either side of the forward, at unchanged volatility and tomorrow.
    let nearby = hasStopLevel ? [11, 12, 27, 28].map { all[$0] } : []
    var stop = self.floor(account.lots, series, changes: changes, in: nearby, above: maintenance / 3)
    let floor = floor(
      account.lots, series, changes: changes, in: all, above: min(initial, maintenance * 1_000_000 / max(1, share)))
    (initial, maintenance) = (max(initial, floor), max(maintenance, up(floor * share)))
    if hasOnlyLongOptions {
      (initial, maintenance) = (min(initial, equity - account.netCash), min(maintenance, equity - account.netCash))
      stop = min(stop, equity - account.netCash)
    }
    return (equity, initial + haircut, max(maintenance, stop), max((maintenance + 2) / 3, stop), raised(initial))
  }

  /// MARGIN-8, for positions in one expiry.
  private func shapeLoss(of held: [InstrumentID: Quantity]) -> Int128 {
    var sums: [Int: Int128] = [:]
    for (id, lots) in held {
      for (knot, gain) in knotGains[id, default: []].enumerated() {
        sums[knot, default: 0] += Int128(lots) * Int128(gain)
      }
    }
    return sums.values.reduce(0) { $0 + abs($1) }
  }

  /// MARGIN-1, on the engine's bounds. Exact only above `least`.
  private func floor(
    _ held: [InstrumentID: Quantity], _ series: [SeriesRisk], changes: [Int128], in intervals: [PriceInterval],
    above least: Int128
  ) -> Int128 {
    let lots = series.map { Int128(held[$0.instrument] ?? 0) }
    let sag: Int128 = zip(lots, series).reduce(0) { $0 + max(0, $1.0) * Int128($1.1.curve?.sag ?? 0) }
    var worst: Int128 = 0
    for interval in intervals {
      let bound = sag - min(changes[interval.slots.low], changes[interval.slots.high])
      guard bound > least else { continue }
      var gains = [Int128](repeating: 0, count: 18)
      for (lots, risk) in zip(lots, series) {
        guard let band = risk.curve?.band(in: interval) else { continue }
        for node in gains.indices {
          gains[node] += lots * Int128((lots > 0 ? band.long[node] : band.short[node]) - risk.mark)
        }
      }
      worst = max(worst, min(bound, Floor.loss(of: gains)))
    }
    return worst
  }

  /// Rule 3
  func requireFree(_ amount: Int128, of id: AccountID) throws(Rejection) {
    guard id.isPool else { return try require(not: self[id].limits.payment) }
    try require(isFresh(id), .stalePrice)
    guard let margin = margin(of: id) else { return }
    try require(margin.equity - amount >= margin.initial, .insufficientMargin)
    try require(margin.equity - amount - self[id].openGain >= margin.initial, .stalePrice)
  }

  mutating func pay(_ amount: Int128, from payer: AccountID, to payee: AccountID, sparing raise: Int128 = 0)
    throws(Rejection)
  {
    try require(amount > 0 && amount <= self[payer].cash, .badAmount)
    try requireFree(amount + raise, of: payer)
    move(amount, from: payer, to: payee)
  }

  mutating func move(_ amount: Int128, from payer: AccountID, to payee: AccountID) {
    self[payer].netCash -= amount
    self[payee].netCash += amount
  }

  /// P1 to P3
  mutating func transfer(_ transfer: PlainTransfer, from member: AccountID, to pool: AccountID) throws(Rejection) {
    guard !transfer.positions.isEmpty else {
      if transfer.cash > 0 { try pay(Int128(transfer.cash), from: member, to: pool) }
      if transfer.cash < 0 {
        try pay(Int128(-transfer.cash), from: pool, to: member, sparing: margin(of: pool)?.raise ?? 0)
      }
      return
    }
    guard let term = prices(of: transfer.positions.map(\.instrument)) else { throw Rejection(.instrumentNotOpen) }
    try require(term.isFresh && term.mayChangeHands, .stalePrice)
    try require(not: self[member].limits.trade)
    try require(!self[pool].isInMarginCall && !self[pool].isInLiquidation, .marginCall)
    let before = margin(of: pool)
    if let before { try require(before.equity >= before.maintenance, .marginCall) }
    let cashBefore: Int128 = self[pool].cash
    for (position, risk) in zip(transfer.positions, term.series) {
      move(position.quantity, of: risk.instrument, at: risk.mark, from: member, to: pool)
    }
    move(Int128(transfer.cash), from: member, to: pool)
    try require(self[pool].cash >= min(0, cashBefore), .badAmount)
    try requireFree(0, of: pool)
    // RAISE-2
    guard let before, let after = margin(of: pool), after.equity < after.initial + after.raise else { return }
    let growth = after.initial + after.raise - before.initial - before.raise
    try require(growth <= min(0, Int128(transfer.cash)), .insufficientMargin)
  }

  /// Enters an event of a forced sale.
  mutating func follow(_ event: EventKind) {
    switch event {
    case .trade(let trade):
      let lots = trade.takerSide.sign * trade.quantity
      move(lots, of: trade.instrument, at: trade.price / 1_000, from: trade.maker, to: trade.taker)
      move(Int128(trade.takerFee), from: trade.taker, to: SystemAccount.fees.id)
      move(Int128(trade.makerFee), from: trade.maker, to: SystemAccount.fees.id)
    case .positionMoved(let giver, let taker, let series, let lots, let price, _):
      move(lots, of: series, at: price / 1_000, from: giver, to: taker)
    case .transfer(let payer, let payee, let amount), .waterfall(let payee, _, let payer, let amount):
      move(Int128(amount), from: payer, to: payee)
    default: break
    }
  }

  private mutating func move(
    _ lots: Quantity, of series: InstrumentID, at price: Amount, from seller: AccountID, to buyer: AccountID
  ) {
    buy(lots, of: series, at: price, for: buyer)
    buy(-lots, of: series, at: price, for: seller)
  }

  private mutating func buy(_ lots: Quantity, of series: InstrumentID, at price: Amount, for id: AccountID) {
    let held: Quantity = self[id].lots[series] ?? 0
    self[id].netCash -= Int128(lots) * Int128(price)
    self[id].lots[series] = held + lots == 0 ? nil : held + lots
    guard series.kind == .future else { return }
    let closed: Quantity = held.signum() == -lots.signum() ? min(abs(held), abs(lots)) : 0
    if closed > 0 { self[id].entries -= self[id].entries * Int128(closed) / Int128(abs(held)) }
    self[id].entries += Int128(lots - lots.signum() * closed) * Int128(price)
  }

  private func isFresh(_ id: AccountID) -> Bool { self[id].lots.keys.allSatisfy { prices[$0.expiry]?.isFresh == true } }
}

func require(_ condition: Bool, _ code: RejectionCode) throws(Rejection) {
  if !condition { throw Rejection(code) }
}

func require(not refusal: RejectionCode?) throws(Rejection) {
  if let refusal { throw Rejection(refusal) }
}
