// The listed instruments with their prices and risk arrays. It knows no account.
//
// It is told the sources and rates in force, and finds out itself what has changed. Any change begins a new epoch, which outdates
// everything that was computed from the old prices.

public import Primitives

public struct Marks: Sendable {
  /// The most that one lot at the mark can add to the initial margin of a cell, as an open order or as a position.
  private struct LotNeeds: Sendable {
    var epoch: UInt64 = 0
    var buy: Int64 = 0
    var sell: Int64 = 0
  }

  /// Rule 21
  @inlinable public static var scenarios: Int { 40 }

  public private(set) var numbers: [InstrumentID: InstrumentIndex] = [:]
  public private(set) var combos: [InstrumentIndex] = []
  /// Ascending by underlying and expiry.
  public private(set) var groups: [ExpiryGroup] = []
  /// With the slots of dropped instruments.
  public private(set) var instruments: [LiveInstrument] = []
  public private(set) var lots: LotRisks = LotRisks()
  /// By underlying.
  public private(set) var rates: [MarginRates] = []
  /// The rules that apply now. Every part of the engine reads them from here.
  public private(set) var era: Era = .first
  public private(set) var notices: RunningNotices = RunningNotices()
  /// Whether the network has liquidation, so that steps and gaps are counted.
  public private(set) var countsGaps: Bool = false
  /// RAISE-1: in any underlying.
  public private(set) var hasRaise: Bool = false
  private(set) var epoch: UInt64 = 1
  /// The latest index round of each underlying.
  private var rounds: [(standing: PriceStanding, marketTime: Timestamp)?] = []
  private var free: [InstrumentIndex] = []
  private var needs: [LotNeeds] = []
  /// As in `Portfolios`.
  private let byAddress: any Sendable = 0

  @inlinable public subscript(number: InstrumentIndex) -> LiveInstrument { _read { yield instruments[number.offset] } }

  /// The index price of an instrument's underlying; 0 before the first round.
  @inlinable public func index(under number: InstrumentIndex) -> Price { rates[self[number].underlying].price }

  public func group(_ key: FeedKey) -> ExpiryGroup? { groups.first { $0.key == key } }

  /// Ascending by identity.
  public func sorted(_ some: [InstrumentIndex]) -> [InstrumentIndex] { some.sorted { self[$0].id < self[$1].id } }

  /// The age and doubt of the rounds under a contract's mark, without the grace. Nil if it has no mark.
  public func standing(of number: InstrumentIndex, under rules: ProtocolRules) -> PriceStanding? {
    guard var standing = self[number].standing, let index = rounds[self[number].underlying] else { return nil }
    // DOUBT-1: an index from after the expiry says nothing about the settlement price.
    let isLate = rules.refusesDoubt && index.marketTime >= self[number].id.expiry
    standing.join(PriceStanding(time: index.standing.time, isInDoubt: index.standing.isInDoubt || isLate))
    return standing
  }

  /// Whether a contract's mark stands on an older round than its index has.
  public func lagsIndex(_ number: InstrumentIndex) -> Bool {
    self[number].forecast == nil
      && self[number].standing?.time ?? .max < rounds[self[number].underlying]?.standing.time ?? .min
  }

  // MARK: Listing

  /// A combo is marked at once, and a contract with its group. Nil only for a damaged record.
  public mutating func add(_ id: InstrumentID, slot: Int32, legs: [ComboLeg]?) -> InstrumentIndex? {
    guard Int(id.underlying) < rates.count, id.isCombo ? legs != nil : id.kind != nil && legs == nil else { return nil }
    var combo = legs == nil ? nil : LiveCombo()
    for leg in legs ?? [] {
      guard let number = numbers[leg.instrument] else { return nil }
      combo?.legs.append((number, leg.ratio))
      combo?.weight += Int64(leg.ratio.magnitude)
    }
    let (number, key) = (free.popLast() ?? InstrumentIndex(instruments.count), FeedKey(id.underlying, id.expiry))
    reset(number, to: LiveInstrument(id: id, slot: slot, combo: combo))
    numbers[id] = number
    if combo != nil {
      combos.append(number)
      mark(combo: number)
    } else if let group = groups.firstIndex(where: { $0.key == key }) {
      groups[group].instruments.append(number)
      groups[group].isMarked = false
    } else {
      let next = groups.firstIndex { ($0.key.underlying, $0.key.expiry) > (key.underlying, key.expiry) }
      groups.insert(ExpiryGroup(key: key, instruments: [number]), at: next ?? groups.count)
    }
    return number
  }

  /// Nobody may hold or order it any more.
  public mutating func drop(_ id: InstrumentID) {
    guard let number = numbers.removeValue(forKey: id) else { return }
    free.append(number)
    guard !id.isCombo else { return combos.removeAll { $0 == number } }
    guard let group = groups.firstIndex(where: { $0.key == FeedKey(id.underlying, id.expiry) }) else { return }
    groups[group].instruments.removeAll { $0 == number }
    if groups[group].instruments.isEmpty { groups.remove(at: group) }
  }

  private mutating func reset(_ number: InstrumentIndex, to instrument: LiveInstrument) {
    if number.offset == instruments.count {
      instruments.append(instrument)
      needs.append(LotNeeds())
    }
    (instruments[number.offset], needs[number.offset]) = (instrument, LotNeeds())
    lots.reset(number, to: instrument.id)
  }

  // MARK: Prices

  /// Takes the rules of a version that has just been activated. The marks follow with the block's prices.
  public mutating func follow(_ rules: ProtocolRules) { era.rules = rules }

  public mutating func follow(_ rates: [MarginRates], indexes: [FeedRecord?], era: Era, notices: RunningNotices) {
    // No margin depends on the rest of the era, so a change there begins no epoch.
    let hasNewMarginRules =
      era.hasMarginFloor != self.era.hasMarginFloor || era.checksSolvency != self.era.checksSolvency
      || notices != self.notices
    self.era = era
    self.notices = notices
    rounds = indexes.map { $0.map { (PriceStanding(time: $0.time, isInDoubt: $0.isInDoubt), $0.marketTime) } }
    guard rates != self.rates || hasNewMarginRules else { return }
    self.rates = rates
    epoch += 1
    countsGaps = era.checksSolvency && rates.first?.hasLiquidation == true
    hasRaise = rates.contains { $0.raise != nil }
  }

  mutating func beginEpoch() { epoch += 1 }

  /// What a fill costs against the mark, with the highest fee that it can pay (rule 16).
  public func cost(of fill: Hypothesis) -> Amount {
    let (number, underlying) = (fill.instrument, lots[fill.instrument].underlying)
    var fee = lots[number].weight &* rates[underlying].takerFee
    if lots[number].isOption {
      fee = min(fee, (fill.price / Limits.pricePerLot &* rates[underlying].premiumCap &+ 999_999) / 1_000_000)
    }
    return abs(fill.lots) &* fee &- fill.lots &* lots[number].edge(over: fill.price)
  }

  /// Takes one source for each group. Where `other` has marked the same source, its results are copied.
  public mutating func follow(_ sources: [MarkSource?], reusing other: Marks?) {
    let before = epoch
    for (group, source) in sources.enumerated() where !groups[group].isMarked || source != groups[group].source {
      (groups[group].source, groups[group].isMarked, epoch) = (source, true, before + 1)
      if let other, other.group(groups[group].key)?.source == source {
        for number in groups[group].instruments { copy(number, from: other) }
      } else {
        mark(groups[group].instruments, on: source?.market(expiry: groups[group].key.expiry))
      }
    }
    if epoch != before { for number in combos { mark(combo: number) } }
  }

  /// Rule 18: marks all series of an expiry.
  private mutating func mark(_ series: [InstrumentIndex], on market: ExpiryMarket?) {
    var prices = StrikePrices()
    for number in series.sorted(by: { self[$0].id.strike < self[$1].id.strike }) {
      let (id, slot, isOption) = (self[number].id, self[number].slot, self[number].kind.isOption)
      guard let market, !isOption || !market.pillars.isEmpty else {
        reset(number, to: LiveInstrument(id: id, slot: slot, combo: nil, forecast: market?.forecast))
        continue
      }
      if isOption, prices.strike != id.strike { prices.move(to: id.strike, market: market) }
      let value = lots.mark(number, id, isOption ? prices : nil, market: market)
      instruments[number.offset] = LiveInstrument(
        id: id, slot: slot, combo: nil, mark: value.mark, delta: value.delta, vega: value.vega,
        forecast: market.forecast, isDegraded: isOption && market.isDegraded,
        origin: isOption ? market.origin : .observed, standing: market.standing)
    }
  }

  /// SPREAD-3: mark, delta, vega, every scenario and what options cost beside them are the sums of the legs'.
  private mutating func mark(combo number: InstrumentIndex) {
    guard let combo = self[number].combo else { return }
    var sum = LiveInstrument(id: self[number].id, slot: self[number].slot, combo: combo, mark: 0)
    for (leg, ratio) in combo.legs {
      sum.mark = sum.mark.flatMap { before in self[leg].mark.map { before + ratio * $0 } }
      (sum.delta, sum.vega) = (sum.delta + ratio * self[leg].delta, sum.vega + ratio * self[leg].vega)
      sum.isDegraded = sum.isDegraded || self[leg].isDegraded
      if sum.origin != .overdue, self[leg].origin.isCarried { sum.origin = self[leg].origin }
    }
    instruments[number.offset] = sum
    lots.mark(combo: number, sum.id, combo, at: sum.mark ?? 0)
  }

  private mutating func copy(_ number: InstrumentIndex, from other: Marks) {
    guard let from = other.numbers[self[number].id] else { return }
    (instruments[number.offset], instruments[number.offset].slot) = (other[from], self[number].slot)
    lots.copy(from, of: other.lots, to: number)
  }

  // MARK: Computed on demand

  mutating func addGains(
    of line: MarginLine, in interval: PriceInterval, expiry: Timestamp?, to sum: inout ValueBand.Nodes
  ) {
    lots.addGains(of: line.lots, line.instrument, in: interval, expiry: expiry, to: &sum)
  }

  /// The most that signed lots add to the initial margin, in an open order or, without a price, in a position. Linear in the lots.
  @inline(__always) mutating func need(_ instrument: InstrumentIndex, lots count: Quantity, price: Price?) -> Int128 {
    if needs[instrument.offset].epoch != epoch { makeNeeds(instrument) }
    var edge: Amount = 0
    if let price { edge = lots[instrument].edge(over: price) }
    var each =
      count > 0 ? needs[instrument.offset].buy &+ max(0, 0 &- edge) : needs[instrument.offset].sell &+ max(0, edge)
    if hasRaise { each &+= raise(forEdge: edge, of: instrument) }
    // Two factors of 64 bits always fit.
    return Int128(abs(count)) &* Int128(each)
  }

  /// RAISE-1: the distance of an order's price from the mark counts as a loss on either side.
  @inline(never) private mutating func raise(forEdge edge: Amount, of instrument: InstrumentIndex) -> Amount {
    guard let raise = rates[lots[instrument].underlying].raise else { return 0 }
    let loss = Int128(edge.magnitude)
    return Amount(clamping: raise.total(on: loss, announced: raise.announced(loss: loss)))
  }

  @inline(never)
  private mutating func makeNeeds(_ instrument: InstrumentIndex) {
    let lot = lots[instrument]
    var (fall, rise, vega): (Int128, Int128, Int128) = (0, 0, 0)
    func add(_ part: TermPart) {
      fall += max(0, -Int128(min(part.down, part.up)))
      rise += max(0, Int128(max(part.down, part.up)))
      vega += Int128(part.vega.magnitude)
    }
    if lot.isCombo { lots.parts(ofCombo: instrument).forEach(add) } else { add(lot.term) }
    for slot in 0..<Marks.scenarios {
      let change = Int128(lots.change(of: instrument, in: slot))
      (fall, rise) = (max(fall, -change), max(rise, change))
    }
    if era.hasMarginFloor { (fall, rise) = (fall + Int128(lot.bought.sag), rise + Int128(lot.sold.sag)) }
    let rates = rates[lot.underlying]
    needs[instrument.offset] = LotNeeds(
      epoch: epoch, buy: rates.need(of: lot, .buy, loss: fall, vega: vega),
      sell: rates.need(of: lot, .sell, loss: rise, vega: vega))
  }
}
