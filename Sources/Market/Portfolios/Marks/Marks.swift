// The marks: every listed instrument, with its price and the risk of one lot of it.
//
// Purpose. A margin is a sum over an account's positions of figures that are the same for everybody: what a lot is
// worth, and what it gains in each scenario. `Marks` computes those figures once for each new price. It knows no
// account, stores no table and emits no event. `MarketState` tells it the sources and rates in force, and it finds out
// itself what has changed.
//
// Terms. A *contract* is a future or an option, and a *combo* is a fixed mix of contracts, called its *legs*. Both are
// *instruments*. A *lot* is a thousandth of a contract. A `Price` is for a whole contract and an `Amount` is a sum of
// money, both in 1e-6 USD. The *mark* is the price at which the house values an instrument. The *index* is the spot
// price of an underlying. A *group* holds all contracts of one expiry of one underlying, and its *source* is everything
// that their marks are computed from. An *epoch* is a stretch in which no mark and no margin rate changes. Epochs are
// numbered, and a cache notes the number under which it was filled, so one increment outdates every cache.
//
// From a price to a margin, in the order in which to read the files:
//
//     MarkSource      the inputs of one group, which are compared to see whether anything has changed
//     Scenarios       the moves under which everything is revalued
//     ExpiryMarket    the group's forward in each scenario, and its volatilities
//     StrikePrices    a call's price in each scenario, for one strike
//     SmileShapes     a lot's gain when the smile of its expiry changes its shape
//     Valuation       one contract's mark, its delta and its gain in each scenario
//     LotRisks        those results for all instruments, which the margin sums over an account's holdings
//     ValueCurve      bounds on a lot's value between the scenarios
//     MarginRates     the formulas that turn an account's sums into its margins
//
// Invariants. `instruments`, `lots` and `needs` have one entry for each instrument number. The epoch only grows, and it
// is never 0, so a cache can use 0 for "not filled". Numbers and epochs differ between nodes, and no result may depend
// on them.
//
// Example. A round moves the forward of Friday's BTC expiry. Only that group's source differs from the last one, so
// only its contracts are priced again, and then the combos. The epoch goes from 7 to 8, and an account's margin is
// computed again when somebody next asks for it.

public import Primitives

public struct Marks: Sendable {
  /// The *need* of a lot is the most that it can add to an initial margin, whatever else the account has. It holds for
  /// a position, and for an open order that is priced at the mark.
  private struct LotNeeds: Sendable {
    /// The epoch for which the needs were computed, or 0 if they never were.
    var epoch: UInt64 = 0
    var buy: Int64 = 0
    var sell: Int64 = 0
  }

  /// The number of margin scenarios (rule 21). Scenarios.swift lists them.
  @inlinable public static var scenarios: Int { 40 }

  /// The number of each listed instrument, which is its index in `instruments` and `lots`.
  public private(set) var numbers: [InstrumentID: InstrumentIndex] = [:]
  /// The numbers of the listed combos. They belong to no group.
  public private(set) var combos: [InstrumentIndex] = []
  /// The numbers of the listed perpetuals, in ascending order of underlying.
  public private(set) var perpetuals: [InstrumentIndex] = []
  /// The groups of the listed contracts, in ascending order of underlying and expiry. A perpetual has the last one to itself.
  public private(set) var groups: [ExpiryGroup] = []
  /// The instruments by number. A dropped instrument stays here until its number is used again.
  public private(set) var instruments: [LiveInstrument] = []
  /// What the margin needs to know of one lot of each instrument.
  public private(set) var lots: LotRisks = LotRisks()
  /// The index and the margin rates of each underlying.
  public private(set) var rates: [MarginRates] = []
  /// The rules that apply now. Every part that has the marks reads them from here.
  public private(set) var era: Era = .first
  /// The margin rules that are announced, and cannot cause a margin call yet.
  public private(set) var notices: RunningNotices = RunningNotices()
  /// Whether the house counts open gains (CHARGE-1) and the debts that a gap in prices would leave (GAP-1). Every order
  /// asks, so the answer of `needsGapCounts` is stored.
  public private(set) var countsGaps: Bool = false
  /// Whether the initial margin has a raise in any underlying (RAISE-1).
  public private(set) var hasRaise: Bool = false
  /// The number of the present epoch.
  private(set) var epoch: UInt64 = 1
  /// The latest index round of each underlying, or nil before its first.
  private var indexRounds: [(standing: PriceStanding, marketTime: Timestamp)?] = []
  /// The numbers of dropped instruments, which new ones take first.
  private var freeNumbers: [InstrumentIndex] = []
  /// The needs by instrument number. They are computed when somebody asks.
  private var needs: [LotNeeds] = []
  /// This is never read. An existential makes the compiler pass this large struct by address instead of copying it.
  private let byAddress: any Sendable = 0

  @inlinable public subscript(number: InstrumentIndex) -> LiveInstrument { _read { yield instruments[number.offset] } }

  /// The index price of an instrument's underlying, or 0 before the first round.
  @inlinable public func index(under number: InstrumentIndex) -> Price { rates[self[number].underlying].price }

  /// The group of an expiry, or nil if none of its contracts is listed.
  public func group(_ key: FeedKey) -> ExpiryGroup? { groups.first { $0.key == key } }

  /// Sorts instruments by their identity, which gives the same order on every node.
  public func sorted(_ some: [InstrumentIndex]) -> [InstrumentIndex] { some.sorted { self[$0].id < self[$1].id } }

  /// The age and doubt of the two rounds under a contract's mark: its expiry's and its index's. The caller adds the
  /// grace. The result is nil if the contract has no mark.
  public func standing(of number: InstrumentIndex, under rules: ProtocolRules) -> PriceStanding? {
    guard var standing = self[number].standing, let index = indexRounds[self[number].underlying] else { return nil }
    let isTooLate = isIndexTooLate(at: index.marketTime, for: number, under: rules)
    standing.join(PriceStanding(time: index.standing.time, isInDoubt: index.standing.isInDoubt || isTooLate))
    return standing
  }

  /// An index from after a contract's expiry says nothing about its settlement price, so it puts the mark in doubt
  /// (DOUBT-1).
  @inline(__always)
  private func isIndexTooLate(at marketTime: Timestamp, for number: InstrumentIndex, under rules: ProtocolRules) -> Bool
  {
    guard rules.separatesDoubtFromAge, !Mutant.has(.doubtCountsAsAge) else { return false }
    return marketTime >= self[number].id.expiry
  }

  /// Whether a contract's mark stands on an older round than its index has. A mark that follows the expected settlement
  /// price never lags, because that price comes from the index.
  public func lagsIndex(_ number: InstrumentIndex) -> Bool {
    guard self[number].forecast == nil, let markTime = self[number].standing?.time,
      let indexTime = indexRounds[self[number].underlying]?.standing.time
    else { return false }
    return markTime < indexTime
  }

  // MARK: Listing

  /// Lists an instrument whose record lies at `slot` of its table, and returns its number. A combo is marked at once,
  /// and a contract when its group is next marked. The result is nil only for a damaged record.
  public mutating func add(_ id: InstrumentID, slot: Int32, legs: [ComboLeg]?) -> InstrumentIndex? {
    let isWellFormed = id.isCombo ? legs != nil : id.kind != nil && legs == nil
    guard Int(id.underlying) < rates.count, isWellFormed else { return nil }
    var combo = legs == nil ? nil : LiveCombo()
    for leg in legs ?? [] {
      guard let number = numbers[leg.instrument] else { return nil }
      combo?.legs.append((number, leg.ratio))
      combo?.weight += Int64(leg.ratio.magnitude)
    }

    let number = freeNumbers.popLast() ?? InstrumentIndex(instruments.count)
    reset(number, to: LiveInstrument(id: id, slot: slot, combo: combo))
    numbers[id] = number
    if combo != nil {
      combos.append(number)
      mark(combo: number)
    } else {
      add(contract: number, toGroup: FeedKey(id.underlying, id.expiry))
    }
    if id.isPerpetual { perpetuals = sorted(perpetuals + [number]) }
    return number
  }

  private mutating func add(contract number: InstrumentIndex, toGroup key: FeedKey) {
    if let group = groups.firstIndex(where: { $0.key == key }) {
      groups[group].instruments.append(number)
      groups[group].isMarked = false
    } else {
      let next = groups.firstIndex { ($0.key.underlying, $0.key.expiry) > (key.underlying, key.expiry) }
      groups.insert(ExpiryGroup(key: key, instruments: [number]), at: next ?? groups.count)
    }
  }

  /// Delists an instrument, and frees its number. Nobody may hold it or have an order in it any more.
  public mutating func drop(_ id: InstrumentID) {
    guard let number = numbers.removeValue(forKey: id) else { return }
    freeNumbers.append(number)
    if id.isPerpetual { perpetuals.removeAll { $0 == number } }
    if id.isCombo {
      combos.removeAll { $0 == number }
    } else if let group = groups.firstIndex(where: { $0.key == FeedKey(id.underlying, id.expiry) }) {
      groups[group].instruments.removeAll { $0 == number }
      if groups[group].instruments.isEmpty { groups.remove(at: group) }
    }
  }

  /// Gives a number, which is a known one or the next, to an instrument that has no prices yet.
  private mutating func reset(_ number: InstrumentIndex, to instrument: LiveInstrument) {
    invariant(needs.count == instruments.count, "an instrument has no entry for its needs")
    if number.offset == instruments.count {
      instruments.append(instrument)
      needs.append(LotNeeds())
    }
    instruments[number.offset] = instrument
    needs[number.offset] = LotNeeds()
    lots.reset(number, to: instrument.id)
  }

  // MARK: Rules and rates

  /// Takes the rules of a version that has just been activated. The marks follow with the block's prices.
  public mutating func follow(_ rules: ProtocolRules) { era.rules = rules }

  /// Takes the margin rates and the latest index round of each underlying, with the rules in force. It begins a new
  /// epoch if a margin may have changed.
  public mutating func follow(_ rates: [MarginRates], indexes: [FeedRecord?], era: Era, notices: RunningNotices) {
    let eraBefore = self.era
    self.era = era
    indexRounds = indexes.map { round in
      round.map { (PriceStanding(time: $0.time, isInDoubt: $0.isInDoubt), $0.marketTime) }
    }
    if rates != self.rates || notices != self.notices {
      self.rates = rates
      self.notices = notices
      hasRaise = rates.contains { $0.raise != nil }
      beginEpoch()
    }
    countsGaps = needsGapCounts
    // Only an upgrade needs this step, because it can change the margin's formula while the rates stay the same.
    EarlierRules.outdateMargins(ifRulesDifferFrom: eraBefore, in: &self)
  }

  /// Open gains and gap debts serve to limit and share the losses of defaults, so only a network that has liquidation
  /// counts them.
  private var needsGapCounts: Bool {
    guard era.checksSolvency else { return false }
    return rates.first?.hasLiquidation == true
  }

  /// Outdates everything that was computed from the present marks and rates.
  mutating func beginEpoch() { epoch += 1 }

  /// What a fill costs against the mark, with the highest fee that it can pay. It is negative for a fill that gains.
  public func cost(of fill: Hypothesis) -> Amount {
    highestFee(of: fill) &- fill.lots &* lots[fill.instrument].edge(over: fill.price)
  }

  /// The fee of a taker in no tier, rounded up for each lot.
  @inline(__always) public func highestFee(of fill: Hypothesis) -> Amount {
    let number = fill.instrument
    let underlying = lots[number].underlying
    var feePerLot = lots[number].weight &* rates[underlying].takerFee
    if lots[number].isOption {
      // An option's fee is at most a share of its premium, rounded up (rule 16).
      let premiumPerLot = fill.price / Limits.pricePerLot
      feePerLot = min(feePerLot, (premiumPerLot &* rates[underlying].premiumCap &+ 999_999) / 1_000_000)
    }
    return abs(fill.lots) &* feePerLot
  }

  // MARK: Marking

  /// Takes one source for each group, and marks the groups whose source has changed or that have a new contract. Where
  /// `other` has marked the same source, its results are copied. If any group was marked, a new epoch begins.
  public mutating func follow(_ sources: [MarkSource?], reusing other: Marks?) {
    invariant(sources.count == groups.count, "the sources are not those of the listed expiries")
    var hasNewMarks = false
    for (group, source) in sources.enumerated() where !groups[group].isMarked || source != groups[group].source {
      hasNewMarks = true
      groups[group].source = source
      groups[group].isMarked = true
      if let other, other.group(groups[group].key)?.source == source {
        for number in groups[group].instruments { copy(number, from: other) }
      } else {
        mark(groups[group].instruments, on: source?.market(expiry: groups[group].key.expiry))
      }
    }
    guard hasNewMarks else { return }
    beginEpoch()
    for number in combos { mark(combo: number) }
  }

  /// Marks all contracts of one expiry (rule 18). Without a market none of them has a mark, and without volatilities
  /// only the future has one.
  private mutating func mark(_ contracts: [InstrumentIndex], on market: ExpiryMarket?) {
    // In the order of their strikes, a call and its put are neighbours and share one pricing.
    var prices = StrikePrices()
    for number in contracts.sorted(by: { self[$0].id.strike < self[$1].id.strike }) {
      let id = self[number].id
      let slot = self[number].slot
      let isOption = self[number].kind.isOption
      guard let market, !isOption || !market.pillars.isEmpty else {
        reset(number, to: LiveInstrument(id: id, slot: slot, combo: nil, forecast: market?.forecast))
        continue
      }
      if isOption, prices.strike != id.strike { prices.move(to: id.strike, market: market) }
      let value = lots.mark(number, id, isOption ? prices : nil, market: market)
      instruments[number.offset] = LiveInstrument(
        id: id, slot: slot, combo: nil, mark: value.mark, funding: market.funding, delta: value.delta, vega: value.vega,
        forecast: market.forecast, isDegraded: isOption && market.isDegraded,
        origin: isOption ? market.origin : .observed, standing: market.standing)
    }
  }

  /// Marks a combo as the sum of its legs (SPREAD-3). It has a mark only if all its legs have one, and its surface is
  /// only as good as the worst of theirs.
  private mutating func mark(combo number: InstrumentIndex) {
    guard let combo = self[number].combo else { return }
    var sum = LiveInstrument(id: self[number].id, slot: self[number].slot, combo: combo, mark: 0)
    for (leg, ratio) in combo.legs {
      if let markSoFar = sum.mark, let legMark = self[leg].mark {
        sum.mark = markSoFar + ratio * legMark
      } else {
        sum.mark = nil
      }
      sum.delta += ratio * self[leg].delta
      sum.vega += ratio * self[leg].vega
      sum.isDegraded = sum.isDegraded || self[leg].isDegraded
      if sum.origin != .overdue, self[leg].origin.isCarried { sum.origin = self[leg].origin }
    }
    instruments[number.offset] = sum
    lots.mark(combo: number, sum.id, combo, at: sum.mark ?? 0)
  }

  /// Takes a contract's prices from another engine, where it may have another number and another slot.
  private mutating func copy(_ number: InstrumentIndex, from other: Marks) {
    guard let otherNumber = other.numbers[self[number].id] else { return }
    let ownSlot = self[number].slot
    instruments[number.offset] = other[otherNumber]
    instruments[number.offset].slot = ownSlot
    lots.copy(otherNumber, of: other.lots, to: number)
  }

  // MARK: Computed on demand

  /// Adds to `sum` the least that a position or order gains at each node of an interval. See `LotRisks.addGains`.
  mutating func addGains(
    of line: MarginLine, in interval: PriceInterval, expiry: Timestamp?, to sum: inout ValueBand.Nodes
  ) {
    lots.addGains(of: line.lots, line.instrument, in: interval, expiry: expiry, to: &sum)
  }

  /// The most that signed lots can add to an initial margin, in an open order or, without a price, in a position. The
  /// result is proportional to the lots, so the needs of an order's parts add up to the need of the whole.
  @inline(__always) mutating func need(_ instrument: InstrumentIndex, lots count: Quantity, price: Price?) -> Int128 {
    if needs[instrument.offset].epoch != epoch { computeNeeds(instrument) }
    // An order that buys above the mark, or sells below it, also needs what its fill would lose at once.
    var edge: Amount = 0
    if let price { edge = lots[instrument].edge(over: price) }
    var needPerLot =
      count > 0 ? needs[instrument.offset].buy &+ max(0, 0 &- edge) : needs[instrument.offset].sell &+ max(0, edge)
    if hasRaise { needPerLot &+= raise(forEdge: edge, of: instrument) }
    // The product of two factors of 64 bits always fits.
    return Int128(abs(count)) &* Int128(needPerLot)
  }

  /// What a raise adds for the distance of an order's price from the mark. That distance counts as a loss on either
  /// side, because the raise adds an order's gain back before it multiplies (RAISE-1).
  @inline(never) private mutating func raise(forEdge edge: Amount, of instrument: InstrumentIndex) -> Amount {
    guard let raise = rates[lots[instrument].underlying].raise else { return 0 }
    let loss = Int128(edge.magnitude)
    return Amount(clamping: raise.total(on: loss, announced: raise.announced(loss: loss)))
  }

  /// Finds the most that a long and a short lot can lose, and has `MarginRates.need` add the charges.
  @inline(never)
  private mutating func computeNeeds(_ instrument: InstrumentIndex) {
    let lot = lots[instrument]
    var longLoss: Int128 = 0
    var shortLoss: Int128 = 0
    var shapeLoss: Int128 = 0
    var grossVega: Int128 = 0

    // Each expiry's forward and smile can move by themselves, so the losses in a combo's expiries add up (Z1, MARGIN-8).
    func add(_ part: TermPart) {
      longLoss += max(0, -Int128(min(part.down, part.up)))
      shortLoss += max(0, Int128(max(part.down, part.up)))
      shapeLoss += Int128(part.shapeLoss)
      grossVega += Int128(part.vega.magnitude)
    }
    if lot.isCombo { lots.parts(ofCombo: instrument).forEach(add) } else { add(lot.term) }
    longLoss = max(longLoss, shapeLoss)
    shortLoss = max(shortLoss, shapeLoss)

    for slot in 0..<Marks.scenarios {
      let change = Int128(lots.change(of: instrument, in: slot))
      longLoss = max(longLoss, -change)
      shortLoss = max(shortLoss, change)
    }
    longLoss += furtherLossBetweenScenarios(of: lot.bought)
    shortLoss += furtherLossBetweenScenarios(of: lot.sold)

    let rates = rates[lot.underlying]
    needs[instrument.offset] = LotNeeds(
      epoch: epoch, buy: rates.need(of: lot, .buy, loss: longLoss, vega: grossVega),
      sell: rates.need(of: lot, .sell, loss: shortLoss, vega: grossVega))
  }

  /// The margin also covers the prices between the scenarios, where a lot loses at most its sag more (MARGIN-2).
  @inline(__always) private func furtherLossBetweenScenarios(of charge: LotCharge) -> Int128 {
    guard era.hasMarginFloor else { return 0 }
    return Int128(charge.sag)
  }
}
