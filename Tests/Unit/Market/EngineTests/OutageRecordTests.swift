// DSR-5, DSR-6 and DSR-8 in the engine: its clocks, events, versions and rollback. OutageTests has the rules themselves.

import Clearing
import Governance
import Ledger
import Outage
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct OutageRecordTests {
  func announcements(_ market: Market) -> [AddOnSchedule] {
    market.result.events.compactMap {
      guard case .outageAddOn(0, let rate, let next, let time) = $0.kind else { return nil }
      return AddOnSchedule(addOnPpm: rate, nextAddOnPpm: next, nextAt: time)
    }
  }

  /// Stands for a round in every second up to `time`. The rounds that are left out would write none of the outage tables
  /// but for the day's number, as `ScheduleTests` shows.
  func skip(_ market: Market, to time: Timestamp) {
    let round = market.house.round(at: time) - 1
    var tamper = Tamper<FeedKey, FeedRecord> { table in
      for key in table.sortedKeys() { table.update(key) { $0.round = round } }
    }
    market.house.visitTables(&tamper)
    market.price(after: time - market.time)
  }

  @Test func `DSR-8: a month with outages raises the margin on schedule, and it decays afterwards`() throws {
    let market = Market.led(daysEarlier: 75)
    let origin = market.time
    market.open(1_000, Market.future(), at: 100_000)
    var random = SeededRandom(seed: 5)
    var outages: [(day: Int64, seconds: Int64)] = []
    var (rate, next, highest): (Int64, Int64, Int64) = (0, 0, 0)
    for day in 0..<75 as Range<Int64> {
      if day < 30 {
        let hour = 1 + Int64(random.below(20))
        skip(market, to: origin + day * Duration64.day + hour * Duration64.hour)
        outages.append((day, 20 + Int64(random.below(880))))
        market.halt(for: outages[Int(day)].seconds * second)
      }
      skip(market, to: origin + (day + 1) * Duration64.day)
      let late = (0..<12).map { power in
        outages.filter { $0.day > day + 1 - 30 }.reduce(0) { $0 + max(0, $1.seconds - 1 << power) }
      }
      let horizon = 1 << (late.firstIndex { $0 <= 2_592 } ?? 11)
      let target = Int64((3.09e6 * max(0, Double(horizon).squareRoot() - 4) / 31_536_000.0.squareRoot()).rounded(.up))
      let before = (rate, next)
      (rate, next) = (next, min(max(target, next - 1_000), next + 1_000))
      let schedule = AddOnSchedule(addOnPpm: rate, nextAddOnPpm: next, nextAt: market.time + Duration64.day)
      let report = try #require(market.house.outageReport(of: 0))
      #expect(report.deadlines.map { Int64($0.lateSeconds) } == late && report.horizonSeconds == horizon)
      #expect(report.schedule == schedule && announcements(market) == (before == (rate, next) ? [] : [schedule]))
      #expect(market.account(Market.alice)?.margin.outageAddOn == rate * 100_000)
      highest = max(highest, rate)
    }
    #expect(highest >= 10_250 && rate == 0)
  }

  @Test func `DSR-5: each underlying has its own record, in real seconds at any clock rate`() {
    let market = Market.led(daysEarlier: 0, rate: 60)
    for _ in 0..<10 {
      market.time += second
      let observation = Observation(
        round: market.house.round(at: market.time), prices: [IndexQuote(underlying: 1, price: usd(4_000))], surfaces: []
      )
      market.block(Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) })
    }
    market.price()
    #expect([0, 1].map { market.house.outageReport(of: $0)?.deadlines[0].lateSeconds } == [10, 0])
    #expect(market.house.outageReport(of: 0)?.observedSeconds == 11 && market.house.outageReport(of: 9) == nil)
  }

  @Test func `DSR-5: prices apply while a long gap waits for its second leader`() {
    let market = Market.led(daysEarlier: 0)
    market.leaders = [Market.validators[0]]
    for _ in 0..<3 { market.price(after: 100 * second) }
    #expect(market.order(Market.alice, .buy, Market.future(), 1, at: 99_000)?.state == .open)
    #expect(market.house.outageReport(of: 0)?.openGapSeconds == 300)
    market.leaders = [Market.validators[1]]
    market.price()
    #expect(market.house.outageReport(of: 0)?.openGapSeconds == 0)
    #expect(market.house.outageReport(of: 0)?.deadlines[8].lateSeconds == 301 - 256)
  }

  @Test func `DSR-8: a crash that widens the price range holds the add-on`() {
    let market = Market.led(daysEarlier: 11)
    for _ in 0..<2 { market.halt(for: Duration64.day) }
    for index in [70_000, 100_000, 100_000] as [Int64] { market.price(index, after: Duration64.hour) }
    market.halt(for: Duration64.day)
    #expect([0, 1].map { market.house.outageReport(of: $0)?.schedule.addOnPpm } == [1_000, 2_000])
    #expect(announcements(market).map(\.nextAddOnPpm) == [1_000])
  }

  @Test func `DSR-8: validators turn the add-on off by a proposal`() {
    let market = Market.led(daysEarlier: 11)
    market.open(1_000, Market.future(), at: 100_000)
    market.setExcess(of: Market.alice, to: usd(900))
    market.raiseAddOn()
    market.decide(.parameter(ParameterValue(.outageMostPpm, 0)))
    #expect(market.account(Market.alice)?.margin.outageAddOn == usd(1_000))
    #expect(market.act(Market.alice, .withdraw(amount: usd(900), destination: [])).rejection == nil)
    #expect(announcements(market).map { [$0.addOnPpm, $0.nextAddOnPpm] } == [[0, 0]])
  }

  @Test func `DSR-8: a review is rolled back, and survives a restart`() {
    let market = Market.led(daysEarlier: 11)
    market.open(1_000, Market.future(), at: 100_000)
    market.halt(for: Duration64.day)
    market.time += Duration64.day
    market.block([])
    let before = market.state()
    let observation = market.observation(100_000, 4_000)
    let inputs = Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) }
    var restarted = ClearingHouse(restoring: market.house.genesis, chain: Market.chain)
    var records = Dump()
    market.house.visitTables(&records)
    var loader = Load(records: records.pairs)
    restarted.visitTables(&loader)
    restarted.rebuildIndices()

    market.block(inputs, release: false)
    let (after, events) = (market.state(), market.result.events)
    #expect(market.account(Market.alice)?.margin.outageAddOn == usd(100))
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(market.state() == before && market.account(Market.alice)?.margin.outageAddOn == 0)
    market.height -= 1
    market.house = restarted
    market.block(inputs)
    #expect(market.state() == after && market.result.events == events)
    market.house.rebuildIndices()
    #expect(market.account(Market.alice)?.margin.outageAddOn == usd(100))
  }

  @Test func `DSR-5: version 1 records nothing, and the record begins with the first round after the upgrade`() {
    let market = Market.led(daysEarlier: 11, version: 1)
    market.open(1_000, Market.future(), at: 100_000)
    for _ in 0..<3 { market.halt(for: Duration64.day) }
    var finder = FindPrematureTable(under: ProtocolRules(version: 1))
    market.house.visitTables(&finder)
    #expect(finder.found == nil && market.account(Market.alice)?.margin.outageAddOn == 0)
    market.upgradeNow()
    #expect(market.house.outageReport(of: 0) == nil && market.house.parameterRecord(.outageMostPpm)?.value == 20_000)
    market.halt(for: Duration64.day)
    #expect(market.house.outageReport(of: 0)?.observedSeconds == 0)
    market.halt(for: Duration64.day)
    #expect(announcements(market).map(\.nextAddOnPpm) == [1_000])
  }

  @Test func `DSR-5: the latest possible block time does not overflow`() {
    let market = Market.led(daysEarlier: 0)
    market.checks = false
    market.halt(for: (1 << 62) - market.time - second)
    #expect(announcements(market).map(\.nextAddOnPpm) == [1_000])
    market.time = .max
    market.block([])
    #expect(market.house.outageReport(of: 0)?.horizonSeconds == 2_048)
  }
}

/// Fills empty tables, as a restart or a state sync does.
private struct Load: TableVisitor {
  let records: [RecordChange]

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    for record in records where record.table == table.id {
      do { try table.load(keyBytes: record.key, valueBytes: record.value ?? []) } catch { Issue.record(error) }
    }
  }
}
