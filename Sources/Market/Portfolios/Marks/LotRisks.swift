// What margin knows of one lot of each instrument, by instrument number. It is replaced whenever the instrument is marked.

public import Primitives

/// What lots cost beside the scenarios.
public struct LotCharge: Equatable, Sendable {
  /// Short lots of options.
  var short: Quantity = 0
  /// Z3 and MARGIN-2, of long options.
  public var haircut: Amount = 0
  var sag: Amount = 0
  /// Lots of futures, and of options that expire within a day, on either side.
  var futures: Quantity = 0
  private var expiring: Quantity = 0
  /// Sums of those options' hours of expiry and their squares. The variance is zero exactly if all expire together.
  private var hours: Int64 = 0
  private var squaredHours: Int64 = 0

  /// 0, 1, or 2 for more.
  var expiriesWithinDay: Int {
    expiring == 0 ? 0 : Int128(expiring) * Int128(squaredHours) == Int128(hours) * Int128(hours) ? 1 : 2
  }

  /// For one lot.
  mutating func noteExpiry(at expiry: Timestamp) {
    let hour = expiry / Duration64.hour % 1_024
    (expiring, hours, squaredHours) = (1, hour, hour * hour)
  }

  @inline(__always)
  mutating func add(_ other: LotCharge, times lots: Quantity) {
    short &+= lots &* other.short
    haircut &+= lots &* other.haircut
    sag &+= lots &* other.sag
    futures &+= lots &* other.futures
    guard other.expiring != 0 else { return }
    expiring &+= lots &* other.expiring
    hours &+= lots &* other.hours
    squaredHours &+= lots &* other.squaredHours
  }
}

public struct LotRisk: Sendable {
  let underlying: Int
  let isOption: Bool
  let isCombo: Bool
  /// Contracts in one of it: more than one for a combo.
  var weight: Int64 = 1
  /// Zero while it has no mark.
  var mark: Amount = 0
  /// In 1e-6.
  var delta: Int64 = 0
  /// Of a contract; a combo has parts.
  var term: TermPart
  public var bought: LotCharge = LotCharge()
  var sold: LotCharge = LotCharge()
  /// The most that a lot of either side changes by in a gap.
  var swing: Amount = 0

  init(_ id: InstrumentID) {
    (underlying, isOption, isCombo) = (Int(id.underlying), id.kind?.isOption == true, id.isCombo)
    term = TermPart(expiry: id.expiry)
    if isOption { sold.short = 1 } else if !isCombo { (bought.futures, sold.futures) = (1, 1) }
  }

  func charge(_ side: Side) -> LotCharge { side == .buy ? bought : sold }

  /// What a lot is worth above an order's price.
  public func edge(over price: Price) -> Amount { mark &- price / Limits.pricePerLot }

  /// What signed lots are worth at the mark: futures less their entry value.
  func value(of lots: Quantity, paid: Amount) -> Amount { isOption ? lots &* mark : lots &* mark &- paid }
}

public struct LotRisks: Sendable {
  /// What few margin checks read.
  private struct Details: Sendable {
    var curve: ValueCurve = ValueCurve()
    /// Of a long lot of a contract.
    var gap: GapLosses = GapLosses()
    var legs: [LiveCombo.Leg] = []
    /// What a lot of a combo does in each expiry of its legs.
    var parts: [TermPart] = []

  }

  private var risks: [LotRisk] = []
  private var details: [Details] = []
  /// Changes from the mark, in the intervals that were needed since it was made.
  private var bands: [[Amount]] = []
  /// For each of an instrument's intervals, the end of its long and short nodes in `bands`; 0 if it has none.
  private var bandEnds: [UInt16] = []
  /// Weighted changes of value, `Marks.scenarios` values for each instrument.
  private var changes: [Amount] = []

  public subscript(instrument: InstrumentIndex) -> LotRisk { risks[instrument.offset] }
  public func curve(of instrument: InstrumentIndex) -> ValueCurve { details[instrument.offset].curve }
  func parts(ofCombo instrument: InstrumentIndex) -> [TermPart] { details[instrument.offset].parts }
  @inline(__always) public func change(of instrument: InstrumentIndex, in slot: Int) -> Amount {
    changes[instrument.offset * Marks.scenarios + slot]
  }

  @inline(__always)
  func withChanges<Result>(_ body: (UnsafeBufferPointer<Amount>) -> Result) -> Result {
    changes.withUnsafeBufferPointer(body)
  }

  func add(_ lots: Quantity, of instrument: InstrumentIndex, to ladder: inout GapLadder) {
    guard risks[instrument.offset].isCombo else {
      return ladder.add(details[instrument.offset].gap, times: lots, expiry: risks[instrument.offset].term.expiry)
    }
    for leg in details[instrument.offset].legs { add(lots &* leg.ratio, of: leg.number, to: &ladder) }
  }

  // MARK: Marking

  /// Gives a known number, or the next one, to an instrument without prices.
  mutating func reset(_ instrument: InstrumentIndex, to id: InstrumentID) {
    if instrument.offset == risks.count {
      risks.append(LotRisk(id))
      details.append(Details())
      bands.append([])
      bandEnds.append(contentsOf: repeatElement(0, count: PriceInterval.total))
      changes.append(contentsOf: repeatElement(0, count: Marks.scenarios))
    } else {
      (risks[instrument.offset], details[instrument.offset]) = (LotRisk(id), Details())
      for slot in Self.slots(of: instrument) { changes[slot] = 0 }
      forgetBands(of: instrument)
    }
  }

  /// `prices` are at the instrument's strike, and nil for a future.
  mutating func mark(_ instrument: InstrumentIndex, _ id: InstrumentID, _ prices: StrikePrices?, market: ExpiryMarket)
    -> Valuation
  {
    let valuation = changes.withUnsafeMutableBufferPointer {
      Valuation(id, prices, market: market, changes: .init(rebasing: $0[Self.slots(of: instrument)]))
    }
    let curve = ValueCurve(id, prices, market: market)
    var risk = LotRisk(id)
    (risk.mark, risk.delta, risk.term) = (valuation.mark, valuation.delta, valuation.term)
    (risk.swing, details[instrument.offset].gap) = (valuation.gap.swing, valuation.gap)
    if risk.isOption { (risk.bought.haircut, risk.bought.sag) = (market.haircut(of: valuation.mark), curve.sag) }
    if curve.expiresWithinDay {
      risk.bought.noteExpiry(at: id.expiry)
      risk.sold.noteExpiry(at: id.expiry)
    }
    risks[instrument.offset] = risk
    details[instrument.offset].curve = curve
    forgetBands(of: instrument)
    return valuation
  }

  /// SPREAD-3: every scenario and charge of a combo is the sum of its legs'.
  mutating func mark(combo instrument: InstrumentIndex, _ id: InstrumentID, _ combo: LiveCombo, at mark: Amount) {
    reset(instrument, to: id)
    var (risk, parts) = (LotRisk(id), [TermPart]())
    (risk.mark, risk.weight) = (mark, combo.weight)
    for leg in combo.legs {
      let (own, side) = (risks[leg.number.offset], leg.ratio > 0 ? Side.buy : .sell)
      risk.bought.add(own.charge(side), times: abs(leg.ratio))
      risk.sold.add(own.charge(side.opposite), times: abs(leg.ratio))
      risk.delta += leg.ratio * own.delta
      risk.swing += abs(leg.ratio) * own.swing
      // One of each expiry: the margin is asked with each by itself, and legs are in the order of their kinds first.
      let part = parts.firstIndex { $0.expiry == own.term.expiry } ?? parts.count
      if part == parts.count { parts.append(TermPart(expiry: own.term.expiry)) }
      parts[part].add(own.term, times: leg.ratio)
      for (to, from) in zip(Self.slots(of: instrument), Self.slots(of: leg.number)) {
        changes[to] += leg.ratio * changes[from]
      }
    }
    (risks[instrument.offset], details[instrument.offset]) = (risk, Details(legs: combo.legs, parts: parts))
  }

  /// Takes a contract's prices from another engine.
  mutating func copy(_ from: InstrumentIndex, of other: LotRisks, to instrument: InstrumentIndex) {
    (risks[instrument.offset], details[instrument.offset]) = (other.risks[from.offset], other.details[from.offset])
    changes.replaceSubrange(Self.slots(of: instrument), with: other.changes[Self.slots(of: from)])
    bands[instrument.offset] = other.bands[from.offset]
    for interval in 0..<PriceInterval.total {
      bandEnds[instrument.offset * PriceInterval.total + interval] =
        other.bandEnds[from.offset * PriceInterval.total + interval]
    }
  }

  private mutating func forgetBands(of instrument: InstrumentIndex) {
    guard !bands[instrument.offset].isEmpty else { return }
    bands[instrument.offset].removeAll(keepingCapacity: true)
    for interval in 0..<PriceInterval.total { bandEnds[instrument.offset * PriceInterval.total + interval] = 0 }
  }

  private static func slots(of instrument: InstrumentIndex) -> Range<Int> {
    instrument.offset * Marks.scenarios..<(instrument.offset + 1) * Marks.scenarios
  }

  // MARK: Between scenarios

  /// MARGIN-1: adds the least that signed lots gain at each node. With an expiry, only the legs in it count, weighted by Z1.
  mutating func addGains(
    of lots: Quantity, _ instrument: InstrumentIndex, in interval: PriceInterval, expiry: Timestamp?,
    to sum: inout ValueBand.Nodes
  ) {
    guard !risks[instrument.offset].isCombo else {
      for leg in details[instrument.offset].legs {
        addGains(of: lots &* leg.ratio, leg.number, in: interval, expiry: expiry, to: &sum)
      }
      return
    }
    guard expiry == nil || expiry == risks[instrument.offset].term.expiry else { return }
    if bandEnds[instrument.offset * PriceInterval.total + interval.index] == 0 { price(instrument, in: interval) }
    let first =
      Int(bandEnds[instrument.offset * PriceInterval.total + interval.index]) - ValueBand.count * (lots > 0 ? 2 : 1)
    let weight = details[instrument.offset].curve.basisWeight
    bands[instrument.offset].withUnsafeBufferPointer { changes in
      for node in 0..<ValueBand.count {
        sum[node] &+= lots &* (expiry == nil ? changes[first &+ node] : Valuation.weigh(changes[first &+ node], weight))
      }
    }
  }

  @inline(never)
  private mutating func price(_ instrument: InstrumentIndex, in interval: PriceInterval) {
    let (band, mark) = (details[instrument.offset].curve.band(in: interval), risks[instrument.offset].mark)
    bands[instrument.offset] += (0..<ValueBand.count).lazy.map { band.long[$0] &- mark }
    bands[instrument.offset] += (0..<ValueBand.count).lazy.map { band.short[$0] &- mark }
    bandEnds[instrument.offset * PriceInterval.total + interval.index] = UInt16(bands[instrument.offset].count)
  }
}
