// A chain that was fetched row by row gives the same snapshots as one that was fetched at once. Ticks stay ticks.

import OptionChains
import Primitives
import Testing

@Suite struct PolledChainTests {
  private static let second: Int64 = Duration64.second

  private let header: String = Table().lines()[0]
  private let history: ChainFormat = format { $0.isHistory = true }

  /// The rows of one poll. Every poll has an index of its own, so a row in the wrong one shows.
  private func poll(_ number: Int, symbol: String = "BTC", time: (Int) -> Timestamp) -> [String] {
    var table = Table().changing(.name, .currency) { $0.replacing("BTC", with: symbol) }
      .changing(.index) { _ in "\(70_000 + number)" }.scaling(.ask, by: 1 + Double(number) / 1_000)
    for row in table.rows.indices { table.rows[row][0] = ISO8601.format(time(row)) }
    return Array(table.lines().dropFirst())
  }

  /// Polls that start `period` seconds apart, with `step` seconds between their rows.
  private func polls(_ count: Int = 4, from start: String = Table.time, period: Int64, step: Int64) -> [String] {
    (0..<count).flatMap { (number: Int) -> [String] in
      poll(number) { instant(start) + (Int64(number) * period + Int64($0) * step) * Self.second }
    }
  }

  private func read(_ rows: [String], _ format: ChainFormat = ChainFormat(), limits: ChainLimits = ChainLimits()) throws
    -> Reading
  {
    try Reading(([header] + rows).joined(separator: "\n"), format, limits: limits)
  }

  private func isJoined(_ reading: Reading) -> Bool { reading.summary.notes.contains { $0.contains("each as one") } }

  @Test(
    arguments: [(86_400, 9), (86_400, 600), (3_600, 1), (3_600, 200), (60, 5), (20, 2)] as [(Int64, Int64)],
    ["2026-04-07T10:15:00Z", "2026-04-07T23:59:55Z"])
  func pollsInAnyOrderGiveTheirControl(pace: (period: Int64, step: Int64), start: String) throws {
    let control = try read(polls(from: start, period: pace.period, step: 0)).snapshots
    try #require(control.count == 4)
    let rows = polls(from: start, period: pace.period, step: pace.step)
    let byInstrument = rows.sorted { $0.split(separator: ",")[1] < $1.split(separator: ",")[1] }
    var random = SeededRandom(seed: 1)
    for order in [rows, rows.reversed(), byInstrument, rows.shuffled(using: &random)] {
      #expect(try read(order).snapshots == control)
      #expect(try read(order, history).snapshots == control)
    }
  }

  @Test func aNoteSaysWhatWasJoined() throws {
    let notes = try read(polls(period: 86_400, step: 9), history).summary.notes
    #expect(notes == ["read 4 polls of up to 1 min 21 s, each as one snapshot at the time of its first row"])
  }

  @Test func underlyingsThatArePolledInTurnShareASnapshot() throws {
    func rows(step: Int64) -> [String] {
      (0..<3).flatMap { (number: Int) -> [String] in
        let start = instant(Table.time) + Int64(number) * Duration64.hour
        return poll(number) { start + Int64($0) * step } + poll(number, symbol: "ETH") { start + Int64(10 + $0) * step }
      }
    }
    #expect(try read(rows(step: 4 * Self.second)).snapshots == read(rows(step: 0)).snapshots)
  }

  @Test func aNewListingBelongsToThePollThatItOpens() throws {
    let control = try read(Array(polls(period: 120, step: 0).dropFirst())).snapshots
    let polled = try read(Array(polls(period: 120, step: 3).dropFirst())).snapshots
    #expect(polled.map(\.expiries) == control.map(\.expiries))
  }

  @Test func aRepeatedRequestStartsNoPoll() throws {
    let retry = poll(1) { _ in instant(Table.time) + (3_600 + 25) * Self.second }[2]
    let control = try read(polls(period: 3_600, step: 0)).snapshots
    #expect(try read(polls(period: 3_600, step: 4) + [retry]).snapshots == control)
  }

  @Test func aStaleRowBelongsToThePollThatLacksIt() throws {
    let rows = (0..<4).flatMap { (number: Int) -> [String] in
      let start = instant(Table.time) + Int64(number) * 24 * Duration64.hour
      return poll(number) { $0 == 3 ? start - 20 * Duration64.minute : start + Int64($0) * 4 * Self.second }
    }
    #expect(try read(rows).snapshots == read(polls(period: 86_400, step: 0)).snapshots)
  }

  @Test func exportsMayOverlap() throws {
    let rows = polls(period: 86_400, step: 4)
    #expect(try read(rows + rows[10..<20]).snapshots == read(polls(period: 86_400, step: 0)).snapshots)
  }

  @Test func aDirectoryMayMixPollsWithSnapshots() throws {
    let scratch = Scratch()
    let control = polls(period: 3_600, step: 0)
    let polled = polls(period: 3_600, step: 4)
    for (name, rows) in [("a.csv", control[..<10]), ("b.csv", polled[10..<25]), ("c.csv", polled[25...])] {
      scratch.write(([header] + rows).joined(separator: "\n").utf8, as: name)
    }
    #expect(try Reading(paths: [scratch.path]).snapshots == read(control).snapshots)
    withExtendedLifetime(scratch) {}
  }

  @Test func aLongHistoryIsJoinedBatchByBatch() throws {
    var limits = ChainLimits()
    limits.rows = 45
    let reading = try read(polls(20, period: 3_600, step: 4), history, limits: limits)
    #expect(try reading.snapshots == read(polls(20, period: 3_600, step: 0)).snapshots)
    #expect(reading.summary.notes.count == 1)
  }

  @Test(arguments: [1, 7, 40] as [Int64], [false, true])
  func ticksAreNotJoined(secondsApart: Int64, hasOpeningRows: Bool) throws {
    var random = SeededRandom(seed: UInt64(secondsApart))
    let start = instant(Table.time)
    let ticks = (1...200).map { (tick: Int) -> String in
      poll(tick) { _ in start + Int64(tick) * secondsApart * Self.second }[Int(random.below(10))]
    }
    let rows = (hasOpeningRows ? poll(0) { _ in start } : []) + ticks
    let reading = try read(rows)
    #expect(!isJoined(reading))
    #expect(try reading.snapshots == read(rows, format { $0.rows = .updates }).snapshots)
  }

  @Test func aStatedKindOfRowsIsKeptAndQuestioned() throws {
    let reading = try read(polls(period: 86_400, step: 9), format { $0.rows = .snapshots })
    #expect(reading.snapshots.count == 40)
    #expect(reading.summary.notes == ["the rows look like polls of a chain; without --rows, each poll is one snapshot"])
  }

  @Test func expiriesWithoutUpdatesCallForALongerInterval() throws {
    let start = instant(Table.time)
    let opening = poll(0) { _ in start } + poll(0, symbol: "ETH") { _ in start }
    let ticks = (1...5).map { tick in poll(tick) { _ in start + Int64(tick) * Duration64.hour }[4] }
    let advice = try read(opening + ticks, format { ($0.isHistory, $0.rows) = (true, .updates) }).summary.notes.last
    #expect(advice?.hasSuffix("(5 in all samples); a longer --interval keeps more expiries") == true)
  }
}
