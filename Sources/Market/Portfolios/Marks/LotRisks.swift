// The risk of one lot of every instrument, in flat arrays by instrument number.
//
// These are the figures that the margin multiplies by an account's lots and sums. An instrument's figures are replaced
// whenever it is marked. Its gains in the scenarios are computed then, because every margin needs them. Its bands,
// which bound its gains between the scenarios (PriceInterval.swift), are costly and seldom needed, so each is computed
// when it is first asked for.
//
// Invariants. Every array has one entry, or one run of entries of a fixed length, for each instrument number. A stored
// band belongs to the instrument's present mark.

public import Primitives

public struct LotRisks: Sendable {
  /// The figures of an instrument that few margin checks read.
  private struct Details: Sendable {
    /// What prices a contract between the scenarios.
    var curve: ValueCurve = ValueCurve()
    /// What a long lot of a contract loses in each gap.
    var gap: GapLosses = GapLosses()
    /// The legs of a combo.
    var legs: [LiveCombo.Leg] = []
    /// What a lot of a combo does in each expiry of its legs.
    var parts: [TermPart] = []
  }

  private var risks: [LotRisk] = []
  private var details: [Details] = []
  /// The weighted gain of a long lot in each scenario, as a run of `Marks.scenarios` values for each instrument.
  private var changes: [Amount] = []
  /// For each instrument, the bands that were needed since it was marked, in the order in which they were needed. Each
  /// is a run of `ValueBand.count` gains for a long lot, and then as many for a short one.
  private var bands: [[Amount]] = []
  /// For each instrument and interval, where its band ends in `bands`, or 0 if it has not been computed.
  private var bandEnds: [UInt16] = []

  public subscript(instrument: InstrumentIndex) -> LotRisk { risks[instrument.offset] }

  /// What prices a contract at any forward in the range.
  public func curve(of instrument: InstrumentIndex) -> ValueCurve { details[instrument.offset].curve }

  /// What a lot of a combo does in each expiry of its legs. No expiry occurs twice.
  func parts(ofCombo instrument: InstrumentIndex) -> [TermPart] { details[instrument.offset].parts }

  /// The weighted gain of a long lot in one scenario.
  @inline(__always) public func change(of instrument: InstrumentIndex, in slot: Int) -> Amount {
    changes[instrument.offset * Marks.scenarios + slot]
  }

  /// What a long lot of a contract gains when the volatility at each knot of its smile rises (MARGIN-8).
  public func knotGains(of instrument: InstrumentIndex) -> [Amount] {
    (0..<SmileShapes.Gains.count).map { risks[instrument.offset].term.knots[$0] }
  }

  /// Lends the gains of all instruments to the vector loops of `CScenarios`.
  @inline(__always)
  func withChanges<Result>(_ body: (UnsafeBufferPointer<Amount>) -> Result) -> Result {
    changes.withUnsafeBufferPointer(body)
  }

  /// Adds what signed lots lose in the gaps. A combo counts as its legs, each in its own expiry.
  func add(_ lots: Quantity, of instrument: InstrumentIndex, to ladder: inout GapLadder) {
    guard risks[instrument.offset].isCombo else {
      return ladder.add(details[instrument.offset].gap, times: lots, expiry: risks[instrument.offset].term.expiry)
    }
    for leg in details[instrument.offset].legs { add(lots &* leg.ratio, of: leg.number, to: &ladder) }
  }

  // MARK: Marking

  /// Gives a number, which is a known one or the next, to an instrument that has no prices yet.
  mutating func reset(_ instrument: InstrumentIndex, to id: InstrumentID) {
    if instrument.offset == risks.count {
      risks.append(LotRisk(id))
      details.append(Details())
      bands.append([])
      bandEnds.append(contentsOf: repeatElement(0, count: PriceInterval.total))
      changes.append(contentsOf: repeatElement(0, count: Marks.scenarios))
    } else {
      risks[instrument.offset] = LotRisk(id)
      details[instrument.offset] = Details()
      for slot in Self.slots(of: instrument) { changes[slot] = 0 }
      forgetBands(of: instrument)
    }
    invariant(changes.count == risks.count * Marks.scenarios, "an instrument lacks its scenarios")
    invariant(bandEnds.count == risks.count * PriceInterval.total, "an instrument lacks its intervals")
  }

  /// Marks a contract. `prices` are those of its strike, or nil for a future.
  mutating func mark(_ instrument: InstrumentIndex, _ id: InstrumentID, _ prices: StrikePrices?, market: ExpiryMarket)
    -> Valuation
  {
    let valuation = changes.withUnsafeMutableBufferPointer {
      Valuation(id, prices, market: market, changes: .init(rebasing: $0[Self.slots(of: instrument)]))
    }
    let curve = ValueCurve(id, prices, market: market)

    var risk = LotRisk(id)
    risk.mark = valuation.mark
    risk.funding = market.funding
    risk.delta = valuation.delta
    risk.term = valuation.term
    risk.swing = valuation.gap.swing
    if risk.isOption {
      risk.bought.haircut = market.haircut(of: valuation.mark)
      risk.bought.sag = curve.sag
    }
    if curve.expiresWithinDay {
      risk.bought.noteExpiry(at: id.expiry)
      risk.sold.noteExpiry(at: id.expiry)
    }

    risks[instrument.offset] = risk
    details[instrument.offset].gap = valuation.gap
    details[instrument.offset].curve = curve
    forgetBands(of: instrument)
    return valuation
  }

  /// Marks a combo, whose legs must be marked already. Each of its scenarios and charges is the sum of theirs
  /// (SPREAD-3).
  mutating func mark(combo instrument: InstrumentIndex, _ id: InstrumentID, _ combo: LiveCombo, at mark: Amount) {
    reset(instrument, to: id)
    var risk = LotRisk(id)
    risk.mark = mark
    risk.weight = combo.weight
    var parts: [TermPart] = []
    for leg in combo.legs {
      let legRisk = risks[leg.number.offset]
      let sideOfBuyer: Side = leg.ratio > 0 ? .buy : .sell
      risk.bought.add(legRisk.charge(sideOfBuyer), times: abs(leg.ratio))
      risk.sold.add(legRisk.charge(sideOfBuyer.opposite), times: abs(leg.ratio))
      risk.delta += leg.ratio * legRisk.delta
      risk.swing += abs(leg.ratio) * legRisk.swing

      // The margin tries each part by itself, so an expiry must have only one. Legs are ordered by their kind first, so
      // those of one expiry need not be neighbours.
      let part = parts.firstIndex { $0.expiry == legRisk.term.expiry } ?? parts.count
      if part == parts.count { parts.append(TermPart(expiry: legRisk.term.expiry)) }
      parts[part].add(legRisk.term, times: leg.ratio)

      for (comboSlot, legSlot) in zip(Self.slots(of: instrument), Self.slots(of: leg.number)) {
        changes[comboSlot] += leg.ratio * changes[legSlot]
      }
    }
    risks[instrument.offset] = risk
    details[instrument.offset] = Details(legs: combo.legs, parts: parts)
  }

  /// Takes a contract's figures from another engine, in which it has the number `original`.
  mutating func copy(_ original: InstrumentIndex, of other: LotRisks, to instrument: InstrumentIndex) {
    risks[instrument.offset] = other.risks[original.offset]
    details[instrument.offset] = other.details[original.offset]
    changes.replaceSubrange(Self.slots(of: instrument), with: other.changes[Self.slots(of: original)])
    bands[instrument.offset] = other.bands[original.offset]
    for interval in 0..<PriceInterval.total {
      bandEnds[Self.bandIndex(instrument, interval)] = other.bandEnds[Self.bandIndex(original, interval)]
    }
  }

  private mutating func forgetBands(of instrument: InstrumentIndex) {
    guard !bands[instrument.offset].isEmpty else { return }
    bands[instrument.offset].removeAll(keepingCapacity: true)
    for interval in 0..<PriceInterval.total { bandEnds[Self.bandIndex(instrument, interval)] = 0 }
  }

  /// Where an instrument's scenarios lie in `changes`.
  private static func slots(of instrument: InstrumentIndex) -> Range<Int> {
    instrument.offset * Marks.scenarios..<(instrument.offset + 1) * Marks.scenarios
  }

  /// Where the entry for an instrument and the index of an interval lies in `bandEnds`.
  @inline(__always) private static func bandIndex(_ instrument: InstrumentIndex, _ interval: Int) -> Int {
    instrument.offset * PriceInterval.total + interval
  }

  // MARK: Between scenarios

  /// Adds to `sum` the least that signed lots gain at each node of an interval (MARGIN-1). If an expiry is given, its
  /// forward moves by itself: only the contracts in it count, with their basis weight (Z1, MARGIN-3).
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

    let bandIndex = Self.bandIndex(instrument, interval.index)
    if bandEnds[bandIndex] == 0 { computeBand(of: instrument, in: interval) }
    // The run for a long lot is the second from the band's end, and the run for a short lot is the last.
    let firstNode = Int(bandEnds[bandIndex]) - ValueBand.count * (lots > 0 ? 2 : 1)
    let weight = details[instrument.offset].curve.basisWeight
    bands[instrument.offset].withUnsafeBufferPointer { gains in
      for node in 0..<ValueBand.count {
        let gain = gains[firstNode &+ node]
        sum[node] &+= lots &* (expiry == nil ? gain : Valuation.weigh(gain, weight))
      }
    }
  }

  /// Prices a contract at the nodes of an interval, and stores the gains over its mark.
  @inline(never)
  private mutating func computeBand(of instrument: InstrumentIndex, in interval: PriceInterval) {
    let band = details[instrument.offset].curve.band(in: interval)
    let mark = risks[instrument.offset].mark
    bands[instrument.offset] += (0..<ValueBand.count).lazy.map { band.long[$0] &- mark }
    bands[instrument.offset] += (0..<ValueBand.count).lazy.map { band.short[$0] &- mark }
    let end = bands[instrument.offset].count
    invariant(end <= PriceInterval.total * 2 * ValueBand.count, "a contract has more bands than there are intervals")
    bandEnds[Self.bandIndex(instrument, interval.index)] = UInt16(end)
  }
}
