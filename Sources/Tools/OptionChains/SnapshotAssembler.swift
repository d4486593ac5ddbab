// Turns the sampled rows into snapshots in USD: chooses one market for each underlying, settles the units, and carries
// updates forward.

import Platform
import Pricing
import Primitives

struct SnapshotAssembler {
  private struct Group: Hashable, Comparable {
    var file: Int32
    var market: Int

    static func < (a: Group, b: Group) -> Bool { (a.file, a.market) < (b.file, b.market) }
  }

  private struct ExpiryKey: Hashable, Comparable {
    var underlying: Int
    var expiry: Timestamp

    static func < (a: ExpiryKey, b: ExpiryKey) -> Bool { (a.underlying, a.expiry) < (b.underlying, b.expiry) }
  }

  /// Rows of one file and market from which the units are inferred.
  private static let sampleSize: Int = 2_000
  /// An older mark cannot be compared with the network's.
  private static let markLifetime: Int64 = Duration64.minute

  private(set) var symbols: [String] = []
  /// How often a history's snapshot lacks an expiry because none of its options had an update since the one before.
  private(set) var silentExpiries: Int = 0
  private let format: ChainFormat
  private var instruments: ChainInstruments = ChainInstruments(wanted: [], limit: 0)
  private var files: [ChainFile] = []
  private var meaning: RowMeaning = .snapshots
  /// For each market, its index in `symbols`; nil if another market of the same underlying was chosen.
  private var underlyings: [Int?] = []
  private var units: [Group: ChainUnits] = [:]
  private var latest: [Int32: ChainRow] = [:]
  private var crossed: Int = 0
  private var expired: Int = 0

  init(_ format: ChainFormat) { self.format = format }

  /// Settles the markets and units of a batch.
  mutating func prepare(
    _ buckets: [SnapshotSampler.Bucket], _ instruments: ChainInstruments, files: [ChainFile], meaning: RowMeaning,
    notes: inout ChainNotes
  ) throws(CSVError) {
    self.instruments = instruments
    self.files = files
    self.meaning = meaning
    chooseMarkets(&notes)
    let samples: [Group: [PricedRow]] = samples(buckets)
    let groupsOfFile: [Int32: [Group]] = Dictionary(grouping: samples.keys, by: \.file)
    for (group, rows) in samples.sorted(by: { $0.key < $1.key }) where units[group] == nil {
      let market: String? = groupsOfFile[group.file]?.count == 1 ? nil : instruments.markets[group.market].name
      units[group] = try UnitInference(file: files[Int(group.file)], format: format, rows: rows, market: market)
        .run(notes: &notes)
    }
  }

  /// Call it for each bucket in order of time.
  mutating func snapshot(of bucket: SnapshotSampler.Bucket) throws(CSVError) -> ChainSnapshot {
    var rows: [ChainRow] = []
    for row in bucket.rows {
      let priced: PricedRow = priced(row)
      guard let units: ChainUnits = units[Group(file: row.file, market: priced.instrument.market)] else { continue }
      try units.check(priced, in: files[Int(row.file)])
      rows.append(converted(priced, units))
    }
    guard meaning == .updates else { return snapshot(rows, at: bucket.time) }
    for row in rows { latest[row.instrument] = row }
    latest = latest.filter { instruments.all[Int($0.key)].expiry > bucket.time }
    if format.isHistory {
      // A row that is carried too far would pass for a market that stands still.
      let since = min(rows.map(\.time).min() ?? bucket.time, bucket.time - Self.markLifetime)
      latest = latest.filter { (min(since, bucket.time - Duration64.day)...bucket.time).contains($0.value.time) }
      let updated = Set(latest.values.filter { $0.time >= since }.map(expiryKey))
      silentExpiries += Set(latest.values.map(expiryKey)).count - updated.count
      rows = latest.values.filter { updated.contains(expiryKey(of: $0)) }
    } else {
      rows = Array(latest.values)
    }
    return snapshot(rows.sorted { ($0.time, $0.file, $0.line) < ($1.time, $1.file, $1.line) }, at: bucket.time)
  }

  func describe(_ notes: inout ChainNotes) {
    if crossed > 0 { notes.add("the bid is above the ask in \(counted(crossed, "row"))") }
    if expired > 0 { notes.add("left out \(counted(expired, "row")) of expired options") }
  }

  // MARK: Markets and units

  /// Prefers the market without a suffix, then the one with the most instruments.
  private mutating func chooseMarkets(_ notes: inout ChainNotes) {
    let markets: [Market] = instruments.markets
    var ranks: [Int] = markets.map { $0.quote == nil ? instruments.all.count : 0 }
    for instrument in instruments.all { ranks[instrument.market] += 1 }
    underlyings = []
    for (number, market) in markets.enumerated() {
      let best: Int = markets.indices.filter { markets[$0].symbol == market.symbol }.max { ranks[$0] < ranks[$1] } ?? 0
      if best == number, !symbols.contains(market.symbol) { symbols.append(market.symbol) }
      underlyings.append(best == number ? symbols.firstIndex(of: market.symbol) : nil)
      if best != number {
        notes.add("left out \(market.name) in favour of \(markets[best].name); choose with --underlying")
      }
    }
  }

  private func priced(_ row: ChainRow) -> PricedRow {
    PricedRow(row: row, instrument: instruments.all[Int(row.instrument)])
  }

  /// Evenly spaced rows of each file and chosen market.
  private func samples(_ buckets: [SnapshotSampler.Bucket]) -> [Group: [PricedRow]] {
    func forEachRow(_ visit: (Group, ChainRow) -> Void) {
      for row in buckets.lazy.flatMap(\.rows) {
        let market: Int = instruments.all[Int(row.instrument)].market
        if underlyings[market] != nil { visit(Group(file: row.file, market: market), row) }
      }
    }
    var counts: [Group: Int] = [:]
    forEachRow { (group: Group, _: ChainRow) in counts[group, default: 0] += 1 }
    let size: Int = max(50, min(Self.sampleSize, 200_000 / max(1, counts.count)))
    var seen: [Group: Int] = [:]
    var samples: [Group: [PricedRow]] = [:]
    forEachRow { (group: Group, row: ChainRow) in
      if seen[group, default: 0] * size % counts[group, default: 1] < size {
        samples[group, default: []].append(priced(row))
      }
      seen[group, default: 0] += 1
    }
    return samples
  }

  private mutating func converted(_ priced: PricedRow, _ units: ChainUnits) -> ChainRow {
    var row: ChainRow = priced.row
    row.bid = priced.dollars(.bid, as: units.price(.bid))
    row.ask = priced.dollars(.ask, as: units.price(.ask))
    row.mark = priced.dollars(.mark, as: units.price(.mark))
    row.volatility = priced.volatility(as: units.volatility)
    if row.bid > row.ask { crossed += 1 }
    if priced.instrument.expiry <= row.time { expired += 1 }
    return row
  }

  // MARK: One snapshot

  /// Nil if the row's market was not chosen.
  private func expiryKey(of row: ChainRow) -> ExpiryKey? {
    let instrument = instruments.all[Int(row.instrument)]
    return underlyings[instrument.market].map { ExpiryKey(underlying: $0, expiry: instrument.expiry) }
  }

  /// For updates, `rows` are in order of time.
  private func snapshot(_ rows: [ChainRow], at time: Timestamp) -> ChainSnapshot {
    var indices: [[Double]] = symbols.map { _ in [] }
    var chains: [ExpiryKey: [ChainRow]] = [:]
    for row in rows {
      guard let key = expiryKey(of: row) else { continue }
      if !row.index.isNaN { indices[key.underlying].append(row.index) }
      if key.expiry > time { chains[key, default: []].append(row) }
    }
    let expiries: [ChainSnapshot.Expiry] = chains.sorted { $0.key < $1.key }.map { (key: ExpiryKey, rows: [ChainRow]) in
      ChainSnapshot.Expiry(
        underlying: key.underlying, expiry: key.expiry, forward: current(rows.map(\.forward)) ?? 0,
        options: rows.map { option($0, at: time) }.sorted {
          ($0.strike, $0.kind.rawValue) < ($1.strike, $1.kind.rawValue)
        })
    }
    let index: [Double?] = symbols.indices.map { (underlying: Int) -> Double? in
      current(indices[underlying]) ?? expiries.first { $0.underlying == underlying }?.forward
    }
    return ChainSnapshot(time: time, index: index, expiries: expiries)
  }

  /// A snapshot's rows were collected over some seconds, so their median stands for them. Of updates, the last does.
  private func current(_ values: [Double]) -> Double? { meaning == .updates ? values.last : median(values) }

  private func option(_ row: ChainRow, at time: Timestamp) -> ChainSnapshot.Option {
    func present(_ value: Double) -> Double? { value.isNaN ? nil : value }
    let instrument: Instrument = instruments.all[Int(row.instrument)]
    return ChainSnapshot.Option(
      kind: instrument.kind, strike: instrument.strike, bid: present(row.bid), ask: present(row.ask),
      mark: time - row.time <= Self.markLifetime ? present(row.mark) : nil, volatility: present(row.volatility))
  }
}
