// Tardis files, and sampling updates or too many snapshots.

import OptionChains
import Primitives
import Testing

@Suite struct ChainSamplingTests {
  private static let header =
    "exchange,symbol,timestamp,local_timestamp,type,strike_price,expiration,open_interest,last_price,bid_price,"
    + "bid_amount,bid_iv,ask_price,ask_amount,ask_iv,mark_price,mark_iv,underlying_index,underlying_price,delta,gamma,"
    + "vega,theta,rho\n"

  private let table = Table()
  private let start = instant(Table.time)

  /// A row of `Table` as Tardis writes it, `seconds` after the start.
  private func update(_ row: [String], after seconds: Double = 0, forward: String? = nil) -> String {
    let time = start / 1_000 + Int64(seconds * 1e6)
    return "deribit,\(row[1]),\(time),\(time + 900),\(row[2]),\(row[3]),\(instant(row[4]) / 1_000),3,,\(row[5]),1,53,"
      + "\(row[6]),1,57,\(row[7]),55,SYN.BTC-24APR26,\(forward ?? row[8]),0.5,0,1,-1,1\n"
  }

  @Test func readsTheOpeningBurstAsOneSnapshot() throws {
    let rows = table.rows.enumerated().map { update($1, after: Double($0 - 9) * 0.3) }
    let reading = try Reading(Self.header + rows.joined())
    reading.expectCleanValues(index: Table.forward)
    #expect(reading.summary.notes.contains("chain.csv: read mark_iv in percent"))
    #expect(reading.summary.notes.last == "sampled 10 updates into 1 snapshot")
  }

  @Test func carriesRowsForwardAndTakesTheLatestForward() throws {
    let later = table.changing(.bid) { _ in "" }.rows[4]
    let rows =
      table.rows.map { update($0) } + [
        update(later, after: 600, forward: "70300"), update(table.rows[4], after: 599.9, forward: "70299"),
        update(table.rows[5], after: 600, forward: ""),
      ]
    let reading = try Reading(Self.header + rows.joined())
    try #require(reading.snapshots.map(\.time) == [start, start + 600 * Duration64.second])
    let (before, after) = (reading.snapshots[0].expiries[0], reading.snapshots[1].expiries[0])
    #expect(after.forward == 70_300 && reading.snapshots[1].index == [70_300])
    #expect(after.options[4].bid == nil && after.options[4].mark != nil)
    #expect(after.options[5].bid == before.options[5].bid && after.options[5].mark == nil)
    #expect(reading.summary.notes.contains("chain.csv: left out 1 row without underlying_price"))
  }

  @Test func aHistoryCarriesNoUnderlyingThroughItsGap() throws {
    let other = table.changing(.name) { $0.replacing("BTC", with: "ETH") }
    let rows = (table.rows + other.rows).map { update($0) } + other.rows.map { update($0, after: 7_200) }
    let reading = try Reading(Self.header + rows.joined(), format { $0.isHistory = true })
    #expect(reading.snapshots.map { $0.expiries.map(\.underlying) } == [[0, 1], [1]])
    #expect(reading.summary.unusedColumns.contains("delta"))
  }

  @Test func progressCoversAllFiles() throws {
    let scratch = Scratch()
    defer { withExtendedLifetime(scratch) {} }
    let paths = [0.0, 60].map {
      scratch.write(Array((Self.header + update(table.rows[4], after: $0)).utf8), as: "f\($0)")
    }
    var lines: [String] = []
    _ = try ChainReader.read(paths, progress: { lines.append($0) }, take: { _ in })
    #expect(lines.prefix(2) == ["50 %, file 1 of 2, 0 rows", "100 %, file 2 of 2, 1 row"])
  }

  @Test func choosesOneMarketOfEachWantedUnderlying() throws {
    let linear = table.inDollars().changing(.name) { $0.replacing("BTC", with: "BTC_USDC") }
    let foreign = table.changing(.name) { _ in "XRP_USDC-24APR26-1d8-C" }.changing(.strike) { _ in "1.8" }
    let text = Self.header + (linear.rows + foreign.rows + table.rows).map { update($0) }.joined()
    let inverse = try Reading(text, format { $0.underlyings = ["BTC", "ETH"] })
    inverse.expectCleanValues(index: Table.forward)
    #expect(inverse.summary.notes.contains("left out XRP_USDC; read only BTC, ETH"))
    #expect(inverse.summary.notes.contains { $0.hasPrefix("left out BTC_USDC in favour of BTC") })
    let chosen = try Reading(text, format { $0.underlyings = ["btc_usdc"] })
    chosen.expectCleanValues(index: Table.forward)
    #expect(chosen.summary.notes.contains { $0.contains("in USD") })
  }

  @Test func rowsWithTheirOwnTimesAreUpdatesInAnyLayout() throws {
    var polled = table
    for row in polled.rows.indices { polled.rows[row][0] = "\(start / 1_000_000 - Int64(9 - row) * 40)" }
    try Reading(polled.text()).expectCleanValues()
    #expect(try Reading(polled.text(), format { $0.rows = .snapshots }).snapshots.count == 10)
  }

  /// Each sampled snapshot must equal the state that replaying all earlier updates gives.
  @Test(arguments: 0..<5 as Range<UInt64>) func samplesMatchAFullReplay(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    var updates = (0..<10).map { (second: 0, row: $0, ask: 0.2) }
    for step in 1...600 { updates.append((step * 7, Int(random.below(10)), 0.2 + Double(step) / 10_000)) }
    let written = updates[..<1] + updates[1...].shuffled(using: &random)
    let lines = written.map { item in
      var row = table.rows[item.row]
      row[6] = "\(item.ask)"
      return update(row, after: Double(item.second))
    }
    let stated = format { ($0.sampledSnapshots, $0.priceUnit) = (12, .coin) }
    let reading = try Reading(Self.header + lines.joined(), stated)
    #expect(reading.snapshots.count == 6 && reading.snapshots.last?.time == start + 4_200 * Duration64.second)
    #expect(reading.summary.notes.last == "sampled 610 updates into 6 snapshots, at most one in 15m")
    for snapshot in reading.snapshots {
      let past = updates.filter { start + Int64($0.second) * Duration64.second <= snapshot.time }
      let expected = (0..<10).map { row in past.last { $0.row == row }.map { $0.ask * Table.forward } }
      #expect(snapshot.expiries[0].options.map(\.ask) == expected)
    }
  }

  @Test func thinsSnapshotsOnlyBeyondTheLimits() throws {
    let times = (0..<60).map { start + Int64($0) * Duration64.minute }
    let rows = times.reversed().flatMap { Table(time: ISO8601.format($0)).lines().dropFirst() }
    let text = ([table.lines()[0]] + rows).joined(separator: "\n")
    var limits = ChainLimits()
    #expect(try Reading(text).snapshots.map(\.time) == times)
    let quarters = [0, 15, 30, 45].map { times[$0] }
    #expect(try Reading(text, format { $0.interval = 15 * Duration64.minute }).snapshots.map(\.time) == quarters)
    limits.rows = 100
    let thinned = try Reading(text, format { $0.sampledSnapshots = 5 }, limits: limits)
    #expect(thinned.snapshots.map(\.time) == quarters && thinned.options.count == 40)
    #expect(try Reading(text, format { $0.isHistory = true }, limits: limits).snapshots.map(\.time).sorted() == times)
    let fixed = format { $0.interval = Duration64.minute }
    #expect(refusal { try Reading(text, fixed, limits: limits) }.hasSuffix("give a longer --interval"))
    limits.instruments = 9
    #expect(refusal { try Reading(text, limits: limits) } == "chain.csv:11: more than the limit of 9 instruments")
  }
}
