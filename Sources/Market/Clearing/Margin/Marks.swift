// Marks and scenario values of all instruments, recomputed when their prices change.

import Governance
import Ledger
public import Primitives

extension ClearingHouse {
  /// Brings every mark up to the prices in the tables. Marks are a function of these prices alone.
  mutating func refreshMarks() {
    var changed = refreshIndex()
    for place in live.groups.indices {
      refreshForecast(place)
      if live.groups[place].isSmooth != rules.repairsSurfaces {
        (live.groups[place].isSmooth, live.groups[place].source) = (rules.repairsSurfaces, nil)
      }
      let key = live.groups[place].key
      let range = priceRange(key.underlying)
      guard let feed = effectiveFeed(key), feed != live.groups[place].source || range != live.groups[place].range else {
        continue
      }
      (live.groups[place].source, live.groups[place].range) = (feed, range)
      let forecast = live.groups[place].forecast
      let market = market(key, feed, forecast: forecast)
      value(live.groups[place].instruments, market)
      changed = true
    }
    guard changed else { return }
    valueCombos()
    live.margin.invalidate()
  }

  /// MARK-1: derives a group's forecast once for each round of the index, and has its marks made again if it differs.
  private mutating func refreshForecast(_ place: Int) {
    let key: FeedKey = live.groups[place].key
    guard rules.marksFollowSettlementMean, let index = tables.feeds[FeedKey(key.underlying)],
      index != live.groups[place].forecastIndex
    else { return }
    live.groups[place].forecastIndex = index
    let forecast: SettlementForecast? = settlementForecast(key, index: index)
    guard forecast != live.groups[place].forecast else { return }
    (live.groups[place].forecast, live.groups[place].source) = (forecast, nil)
  }

  /// MARK-1, SURF-6: whether this block activates a version that moves marks without a new round.
  var isRemarkedByUpgrade: Bool {
    tables.governance.protocolState.versionRecord?.since == totals.height
      && live.groups.contains { $0.forecast != nil || $0.isSmooth && tables.feeds.contains($0.key) }
  }

  /// MARK-1: the forecast that a listed instrument is marked on.
  func forecast(of id: InstrumentID) -> SettlementForecast? {
    guard let number = live.instrumentNumbers[id] else { return nil }
    return live.instruments[Int(number)].forecast
  }

  private mutating func refreshIndex() -> Bool {
    var changed = false
    for underlying in terms.underlyings.indices {
      let price = tables.feeds[FeedKey(UInt8(underlying))]?.price ?? 0
      guard price != live.index[underlying] else { continue }
      live.index[underlying] = price
      // F3: what open orders reserve is the fee of those without a tier.
      let fee = feePerLot(price, terms.fees.taker)
      live.margin.changeRates(of: underlying) { ($0.index, $0.takerFee) = (price / Limits.pricePerLot, fee) }
      changed = true
    }
    return changed
  }

  /// Fee of one lot in 1e-6 USD, rounded up.
  func feePerLot(_ index: Price, _ partsPerMillion: Int64) -> Amount {
    let product = Int128(index) * Int128(partsPerMillion)
    return Int64((product + 999_999_999) / 1_000_000_000)
  }

  /// The feed of an expiry. A future can do with the index; an option needs its volatilities.
  private func effectiveFeed(_ key: FeedKey) -> FeedRecord? {
    tables.feeds[key] ?? tables.feeds[FeedKey(key.underlying)]
  }

  /// What the instruments of an expiry are valued on.
  func market(_ key: FeedKey, _ feed: FeedRecord, forecast: SettlementForecast?) -> ExpiryMarket {
    let curve: VolatilityCurve = VolatilityCurve(
      medians: feed.volatilities, smile: tables.smiles[key], slice: tables.surfaces[key], rules: rules)
    return ExpiryMarket(
      feed, expiry: key.expiry, risk: terms.risk, range: priceRange(key.underlying), curve: curve, forecast: forecast)
  }

  /// Rule 18: marks all series of an expiry.
  private mutating func value(_ instruments: [Int32], _ market: ExpiryMarket) {
    let byStrike = instruments.sorted { live.instruments[Int($0)].id.strike < live.instruments[Int($1)].id.strike }
    var prices = StrikePrices()
    for number in byStrike {
      let place = Int(number)
      let (id, isOption) = (live.instruments[place].id, live.instruments[place].kind.isOption)
      live.instruments[place].forecast = market.forecast
      guard !isOption || !market.pillars.isEmpty else {
        live.instruments[place].mark = nil
        live.margin.lots.dropMark(of: place)
        continue
      }
      if isOption, prices.strike != id.strike { prices.move(to: id.strike, market: market) }
      let valuation = live.margin.lots.mark(place, id, isOption ? prices : nil, market: market)
      live.instruments[place].mark = valuation.mark
      live.instruments[place].delta = valuation.delta
      live.instruments[place].vega = valuation.vega
      live.instruments[place].isDegraded = isOption && market.isDegraded
    }
  }

  /// Market time at a real time.
  public func marketTime(at time: Timestamp) -> Timestamp { genesis.marketTime(atRealTime: time) }

  /// No time in the engine is later, so that differences and small sums of times fit.
  static let latestTime: Timestamp = 1 << 62
}

extension MarketGenesis {
  func marketTime(atRealTime now: Timestamp) -> Timestamp {
    guard let passed = max(0, now - time).multiplied(by: clockRate) else { return ClearingHouse.latestTime }
    return min(clockStart.saturatingAdding(passed), ClearingHouse.latestTime)
  }
}
