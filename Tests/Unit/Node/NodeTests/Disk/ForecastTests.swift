// The arithmetic of retention, growth and days left.

import APIModel
import Node
import Primitives
import ServiceKit
import Storage
import Testing
import Wire

@Suite struct ForecastTests {
  private let footprint: LedgerFootprint = LedgerFootprint(state: 1 << 20, history: 99 << 20, index: 10 << 20)
  private let largeDisk: DiskBudget = DiskBudget(free: 1 << 40, total: 2 << 40)

  /// One block a second.
  private func run(_ meter: inout GrowthMeter, bytes: Int, seconds: Int) {
    for _ in 0..<seconds { meter.add(bytes: bytes, blocks: 1, through: meter.time + Duration64.second) }
  }

  /// Of a file of 100 MiB that grows 864 MB a day.
  private func forecast(
    mapSize: Int64 = 16 << 40, disk: DiskBudget? = nil, _ policy: RetentionPolicy = RetentionPolicy()
  ) -> LedgerForecast {
    var meter: GrowthMeter = GrowthMeter(time: 0)
    run(&meter, bytes: 10_000, seconds: 60)
    return LedgerForecast(
      fileBytes: 100 << 20, footprint: footprint, mapSize: mapSize, disk: disk ?? largeDisk, meter: meter,
      policy: policy)
  }

  private func policy(_ lines: String) throws -> RetentionPolicy {
    RetentionPolicy(try NodeConfiguration.parse("[ledger]\n" + lines, file: "/n.toml").ledger)
  }

  @Test func theMeterFollowsAChangeOfLoadAndIgnoresAnOutage() throws {
    var meter: GrowthMeter = GrowthMeter(time: 0)
    run(&meter, bytes: 1000, seconds: 2)
    #expect(meter.bytesPerDay == nil)
    run(&meter, bytes: 1000, seconds: 20_000)
    #expect(abs(try #require(meter.bytesPerDay) - 86.4e6) < 1e5)
    meter.add(bytes: 1000, blocks: 1, through: meter.time + Duration64.day)
    #expect(try #require(meter.bytesPerDay) > 80e6)
    run(&meter, bytes: 100_000, seconds: 3600)
    #expect(abs(try #require(meter.bytesPerDay) / 8.64e9 - 1) < 0.03)
    #expect(try WireReader.decode(GrowthMeter.self, from: meter.wireBytes) == meter)
  }

  @Test func theNearerOfMapAndDiskDecides() throws {
    let byMap: LedgerForecast = forecast(mapSize: 10 << 30)
    #expect(byMap.limitedBy == .mapSize && byMap.shortage?.hasPrefix("12 days left") == true)
    #expect(abs(try #require(byMap.daysLeft) - 12.3) < 0.1)
    let byDisk: LedgerForecast = forecast(mapSize: 10 << 30, disk: DiskBudget(free: 1 << 30, total: 100 << 30))
    #expect(byDisk.limitedBy == .disk && byDisk.limitBytes == (100 + 1024 - 256) << 20)
    #expect(forecast(disk: DiskBudget(free: 0, total: 1 << 30)).daysLeft == 0)
    #expect(forecast(mapSize: 12 << 30).shortage == nil)
  }

  @Test func aPrunedLedgerStartsInsideTheReserve() {
    #expect(largeDisk.neededToStart(history: .full) == 288 << 20)
    #expect(largeDisk.neededToStart(history: .pruned) == 64 << 20)
  }

  @Test func retentionCountsOnlyIfItFits() {
    let level: LedgerForecast = forecast(mapSize: 1 << 30, RetentionPolicy(bytes: 128 << 20))
    #expect(level.daysLeft == nil && level.growthBytesPerDay == 0 && level.summary.contains("not growing"))
    let filling: LedgerForecast = forecast(RetentionPolicy(age: 30 * Duration64.day))
    #expect(filling.daysLeft == nil && filling.summary.contains("not growing beyond about 30.2 GiB"))
    #expect(forecast(mapSize: 10 << 30, RetentionPolicy(age: 30 * Duration64.day)).shortage != nil)
    #expect(forecast(mapSize: 1 << 30, RetentionPolicy(blocks: 1_000_000)).shortage != nil)
    #expect(forecast(mapSize: 1 << 30, RetentionPolicy(blocks: 1000)).daysLeft == nil)
  }

  @Test func aSizeLimitLeavesRoomForFreePages() {
    #expect(RetentionPolicy(bytes: 1 << 30).excess(of: footprint) == 0)
    #expect((40 << 20...70 << 20).contains(RetentionPolicy(bytes: 64 << 20).excess(of: footprint)))
    #expect(RetentionPolicy(bytes: 160 << 20).excess(of: footprint) > 0)
    #expect(RetentionPolicy(bytes: 160 << 20).mayDelayPruning(footprint))
    #expect(!RetentionPolicy(bytes: 128 << 20).mayDelayPruning(footprint))
    let crowded: LedgerFootprint = LedgerFootprint(state: 60 << 20, history: 1 << 20, index: 0)
    #expect(RetentionPolicy(bytes: 64 << 20).fittingShare(of: crowded) == 0)
  }

  @Test func theDefaultBlockCountGivesWayToAnAgeOrASize() throws {
    #expect(try policy("keep_blocks = 500") == RetentionPolicy())
    #expect(try policy("history = 'pruned'\nkeep_age = ''") == RetentionPolicy(blocks: 1_000_000))
    #expect(
      try policy("history = 'pruned'\nkeep_blocks = 1000000\nkeep_age = '30d'")
        == RetentionPolicy(age: 30 * Duration64.day))
    #expect(
      try policy("history = 'pruned'\nkeep_blocks = 500\nkeep_size = '1GiB'")
        == RetentionPolicy(blocks: 500, bytes: 1 << 30))
  }

  @Test(arguments: [
    ("keep_age = '30d'", "ledger.keep_age: has no effect with history = \"full\""),
    ("keep_size = '1GiB'", "ledger.keep_size: has no effect with history = \"full\""),
    ("history = 'pruned'\nkeep_size = '2GiB'\nmap_size = '1GiB'", "expected at most map_size (\"1GiB\")"),
    ("history = 'pruned'\nkeep_age = 30", "expected a duration from \"1s\" to \"3650d\""),
    ("history = 'pruned'\nkeep_size = '1MiB'", "expected a size from \"16MiB\""),
  ]) func contradictionsAreRefused(lines: String, expected: String) {
    let error: ConfigurationError? = #expect(throws: ConfigurationError.self) { try policy(lines) }
    #expect(error?.description.contains(expected) == true)
  }
}
