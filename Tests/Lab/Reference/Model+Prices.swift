// Observations, rounds, marks and the age of prices: rules 17 to 19.

package import Clearing
package import Primitives

extension Model {
  /// Market time at a real time.
  package func marketTime(_ time: Timestamp) -> Timestamp {
    let passed = max(0, Int128(time) - Int128(genesis.time)) * Int128(genesis.clockRate)
    return Int64(min(Int128(genesis.clockStart) + passed, Int128(Self.endOfTime)))
  }

  mutating func observe(_ observation: Observation, _ validator: PublicKey) throws(Rejection) {
    let now = Int128(max(0, state.timestamp - genesis.time) / Self.second)
    guard (now - 3...now + 1).contains(Int128(observation.round)) else { throw Rejection(.badRound) }
    for quote in observation.prices {
      guard Int(quote.underlying) < inForce.underlyings.count, isPrice(quote.price) else {
        throw Rejection(.badObservation)
      }
    }
    for quote in observation.surfaces {
      guard Int(quote.underlying) < inForce.underlyings.count, isPrice(quote.forward), quote.volatilities.count == 9,
        quote.volatilities.allSatisfy({ $0 >= 10_000 && $0 <= 20_000_000 })
      else { throw Rejection(.badObservation) }
    }
    var news: [(Series, Spoken)] = []
    for quote in observation.prices {
      let spoken = Spoken(round: observation.round, price: quote.price, volatilities: [])
      news.append((Series(underlying: quote.underlying), spoken))
    }
    let listed = Set(state.instruments.keys.compactMap { Terms($0)?.series })
    for quote in observation.surfaces {
      let series = Series(underlying: quote.underlying, expiry: quote.expiry)
      guard quote.expiry > marketTime(state.timestamp), listed.contains(series), !series.isPerpetual else { continue }
      news.append((series, Spoken(round: observation.round, price: quote.forward, volatilities: quote.volatilities)))
    }
    var isNews = false
    for (series, spoken) in news {
      if let last = state.spoken[series]?[validator], last.round >= spoken.round { continue }
      state.spoken[series, default: [:]][validator] = spoken
      isNews = true
    }
    guard isNews else { throw Rejection(.badRound) }
  }

  private func isPrice(_ price: Price) -> Bool { (1_000...1_000_000_000_000).contains(price) }

  mutating func completeRounds() {
    let before = state.feeds
    for series in state.spoken.keys.sorted() { complete(series) }
    keepSurfaces(of: Set(state.feeds.filter { before[$0.key] != $0.value }.keys.map(\.underlying)))
    revalue()
  }

  private mutating func complete(_ series: Series) {
    let n = genesis.validators.count
    let quorum = (n + (n - 1) / 3) / 2 + 1
    let spoken = genesis.validators.compactMap { state.spoken[series]?[$0] }
    // The newest round of which, or of a later one, a quorum has spoken.
    let candidates = spoken.map(\.round).filter { round in spoken.count { $0.round >= round } >= quorum }
    guard let newest = candidates.max(), let round = roundBesideIndex(newest, of: series) else { return }
    if let last = state.feeds[series], last.round >= round { return }
    let fresh = spoken.filter { $0.round + 2 >= round }
    let time = min(state.timestamp, genesis.time + Int64(round) * Self.second)
    var feed = Feed(round: round, time: time, marketTime: marketTime(time), price: median(fresh.map(\.price)))
    guard !isOvertaken(feed, of: series) else { return reach(carry: .oldRoundIgnored) }
    let middle = feed.price
    if series.expiry == 0 {
      feed.price -= feed.price % 1_000
    } else {
      feed.volatilities = (0..<9).map { pillar in median(fresh.map { $0.volatilities[pillar] }) }
    }
    feed.confidence = confidence(fresh, feed, around: middle)
    // HALT-12: only a quorum's doubt keeps a round out of the settlement price.
    let doubters = series.expiry == 0 ? doubters(of: series.underlying) : []
    if series.expiry == 0, !isInDoubt(feed), !doubters.contains(.quorum) {
      state.history[series.underlying, default: []].append(
        PastIndex(round: round, marketTime: feed.marketTime, price: feed.price))
    }
    if !doubters.isEmpty { feed.confidence = 0 }
    if series.expiry == 0, feed.confidence >= 550_000 { followRange(series.underlying, middle, feed.marketTime) }
    let wasCarried = isCarried(series)
    publish(bounded(feed, of: series), of: series)
    if wasCarried { reach(carry: state.smiles[series]?.pending == nil ? .surfaceReturned : .returnedWithJump) }
  }

  /// Makes a record the latest of its feed, whether a quorum has reported it or it is carried.
  mutating func publish(_ feed: Feed, of series: Series) {
    let gap = state.feeds[series].map { feed.time - $0.time } ?? 0
    if series.expiry == 0, gap > 10 * Self.second {
      state.graces[series.underlying] = state.timestamp + inForce.liquidation.grace
    }
    checkSmile(of: series, feed)
    state.feeds[series] = feed
    judgeAge(of: feed, series)
    state.rounds += 1
    if gap > 60 * Self.second { callAfterOutage(of: series) }
    state.emit(.price(underlying: series.underlying, expiry: series.expiry, round: feed.round, price: feed.price))
    if series.expiry == 0 { recordRound(feed.round, of: series.underlying) }
  }

  /// Z4. The square of each hour's move, for a day, comes in with a weight of 0.001268 an hour.
  private mutating func followRange(_ underlying: UnderlyingID, _ price: Price, _ time: Timestamp) {
    let (least, most) = (inForce.risk.priceRange, inForce.risk.priceRangeMost)
    guard least < most else { return }
    // The square of the deviation, rounded up, that a range is for.
    func varianceOf(_ range: Int64) -> Int64 {
      let deviation = (max(0, range - 75_000) * 1_000_000 + 3_181_980) / 3_181_981
      return deviation * deviation
    }
    guard let old = state.ranges[underlying] else {
      state.ranges[underlying] = PriceRange(
        time: time, price: price, variance: varianceOf(least), now: least, next: least)
      return
    }
    let hours = Int128((time - old.time) / (3_600 * Self.second))
    guard hours > 0 else { return }
    let move = min(1_000_000_000, abs(Int128(price) - Int128(old.price)) * 1_000_000_000 / Int128(old.price))
    let news = move * move / 1_000_000 * 24 / hours - Int128(old.variance)
    let variance = min(varianceOf(most), old.variance + Int64(news * min(1_000_000, 1_268 * hours) / 1_000_000))
    let wanted = 75_000 + Exact.integerRoot(Int128(variance)) * 3_181_981 / 1_000_000
    state.ranges[underlying] = PriceRange(
      time: time, price: price, variance: variance, now: old.next,
      next: min(most, max(least, wanted)))
  }

  func priceRange(_ underlying: UnderlyingID) -> Int64 {
    let (least, most) = (inForce.risk.priceRange, inForce.risk.priceRangeMost)
    return max(least, inForce.priceRanges[Int(underlying)], min(most, state.ranges[underlying]?.now ?? least))
  }

  /// Y5.
  private func confidence(_ spoken: [Spoken], _ feed: Feed, around price: Price) -> Int64 {
    // The median distance, and of an even number what is between the two in the middle if that is more.
    func spread(_ values: [Int64], _ middle: Int64) -> Int128 {
      Int128(max(median(values.map { abs($0 - middle) }), values.sorted()[values.count / 2] - middle))
    }
    // Of a price in parts per million of itself.
    var doubt = spread(spoken.map(\.price), price) * 1_000_000 / Int128(price) * 100
    if !feed.volatilities.isEmpty {
      doubt = max(doubt, 10 * spread(spoken.map { $0.volatilities[4] }, feed.volatilities[4]))
    }
    return Int64(Int128(spoken.count) * max(0, 1_000_000 - doubt) / Int128(genesis.validators.count))
  }

  /// The time that its freshness counts from: 3 s earlier if it is in doubt.
  func freshness(_ feed: Feed) -> Timestamp {
    feed.time - (feed.confidence < 550_000 ? 3 * Self.second + 1 : 0)
  }

  /// DOUBT-1
  func isInDoubt(_ feed: Feed) -> Bool { feed.confidence < 550_000 }

  package func isInDoubt(_ id: InstrumentID) -> Bool {
    guard let terms = Terms(id), let index = state.feeds[Series(underlying: terms.underlying)] else { return false }
    return isInDoubt(index) || state.feeds[terms.series].map(isInDoubt) == true
      || terms.expiry <= index.marketTime
  }

  /// DOUBT-2
  package func isInGrace(_ underlying: UnderlyingID) -> Bool {
    state.graces[underlying] ?? .min > state.timestamp
  }

  /// Of an even number the lower of the two in the middle.
  private func median(_ values: [Int64]) -> Int64 { values.sorted()[(values.count - 1) / 2] }

  /// Makes the marks follow the feeds. A future can do with the index.
  mutating func revalue() {
    var outlooks: [Series: Outlook] = [:]
    var expectations: [Series: Expectation] = [:]
    for series in Set(state.instruments.keys.compactMap { Terms($0)?.series }) {
      expectations[series] = expectation(series)
    }
    for (id, instrument) in state.instruments {
      guard let terms = Terms(id), instrument.state != .settled,
        let feed = state.feeds[terms.series] ?? state.feeds[Series(underlying: terms.underlying)]
      else { continue }
      var source = Source(
        feed: feed, range: priceRange(terms.underlying), expectation: expectations[terms.series])
      if let smile = state.smiles[terms.series] { source.feed.volatilities = smile.volatilities }
      let isPast = state.feeds[Series(underlying: terms.underlying)]?.marketTime ?? .min >= terms.expiry
      source.movingShare = isPast ? 0 : source.expectation?.exact
      source.gapIndex = state.feeds[Series(underlying: terms.underlying)]?.price
      if state.sources[id] == source { continue }
      let outlook = outlooks[terms.series] ?? Outlook(source, expiry: terms.expiry, risk: inForce.risk)
      outlooks[terms.series] = outlook
      state.values[id] = outlook.value(terms)
      state.sources[id] = source
    }
  }

  /// Age of the older of index and surface; an option needs both. Of a combo's legs the oldest.
  func priceAge(_ id: InstrumentID) -> Timestamp? {
    if let combo = state.combos[id] {
      let ages = combo.legs.map { priceAge($0.instrument) }
      return ages.contains(nil) ? nil : ages.compactMap { $0 }.max()
    }
    guard let terms = Terms(id), let index = state.feeds[Series(underlying: terms.underlying)] else { return nil }
    guard state.feeds[terms.series] != nil || terms.kind == .future else { return nil }
    let age = state.timestamp - min(freshness(index), freshness(state.feeds[terms.series] ?? index))
    return isInDoubt(id) ? max(age, 3 * Self.second + 1) : age
  }
}
