// Which losses of free space are a trend, and what the forecast makes of one.

import APIModel
import Node
import Primitives
import Storage
import Testing
import Wire

@Suite struct FreeSpaceTrendTests {
  private static let gibibyte: Int64 = 1 << 30

  /// Five days, with a value every 30 seconds.
  private func trend(available: (_ time: Timestamp) -> Int64) -> FreeSpaceTrend {
    var trend = FreeSpaceTrend()
    for time in stride(from: 0, to: 5 * Duration64.day, by: Int(30 * Duration64.second)) {
      trend.add(availableBytes: available(time), at: time)
    }
    return trend
  }

  /// At three every night a backup takes 2 GiB for an hour, and `kept` of that for good.
  private func nightly(keeping kept: Int64) -> FreeSpaceTrend {
    trend { time in
      let (day, hour) = (time / Duration64.day, time % Duration64.day / Duration64.hour)
      return 15 * Self.gibibyte - day * kept - (hour == 3 ? 2 * Self.gibibyte : hour > 3 ? kept : 0)
    }
  }

  @Test func backupsThatGrowEveryNightAreATrend() throws {
    let trend = nightly(keeping: Self.gibibyte)
    #expect(trend.lossPerDay(threatening: 10 * Self.gibibyte) == Double(Self.gibibyte))
    #expect(trend.lossPerDay(threatening: 100 * Self.gibibyte) == nil)
    #expect(try WireReader.decode(FreeSpaceTrend.self, from: trend.wireBytes) == trend)
  }

  @Test func backupsThatReplaceEachOtherAndOneLargeFileAreNot() {
    #expect(nightly(keeping: 0).lossPerDay(threatening: Self.gibibyte) == nil)
    let copied = trend { $0 < 5 * Duration64.day - 2 * Duration64.minute ? 15 * Self.gibibyte : Self.gibibyte }
    #expect(copied.lossPerDay(threatening: Self.gibibyte) == nil)
  }

  @Test func aLedgerThatDoesNotGrowIsWarnedOfItsNeighbours() {
    var forecast = LedgerForecast(
      fileBytes: Self.gibibyte, liveBytes: Self.gibibyte, limitBytes: 11 * Self.gibibyte, limitedBy: .disk,
      growthBytesPerDay: 0, plateauBytes: Self.gibibyte)
    forecast.include(nightly(keeping: Self.gibibyte), room: 10 * Self.gibibyte)
    #expect(forecast.daysLeft == 10)
    #expect(forecast.shortage?.contains("other files on its disk grow 1.0 GiB a day") == true)
    #expect(forecast.remedy.contains("backups") && forecast.summary.contains("10 days left"))
  }
}
