// DSR-5: which rounds count, and what the gaps between them add up to.

import Outage
import Primitives
import Testing
import Wire

@testable import OutageFixtures

@Suite struct GapTests {
  @Test func `DSR-5: a gap has its length less the deadline in late seconds`() throws {
    var chain = Chain()
    chain.run(through: 90)
    chain.block(at: 100, completing: 100)
    #expect(chain.late == [9, 8, 6, 2, 0, 0, 0, 0, 0, 0, 0, 0])
    let report = try #require(chain.report)
    #expect(report.observedSeconds == 100 && report.deadlines[0].reliabilityPpm == 910_000)
    #expect(report.deadlines.map(\.seconds) == [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024, 2_048])
  }

  @Test func `DSR-5: nothing before the first round is observed`() {
    var chain = Chain(firstRound: 5 * day + 7)
    #expect(chain.report?.observedSeconds == 0 && chain.report?.deadlines[0].reliabilityPpm == nil)
    chain.run(through: 5 * day + 17)
    #expect(chain.report?.observedSeconds == 10 && chain.report?.deadlines[0].reliabilityPpm == 1_000_000)
  }

  @Test func `DSR-5: a healthy feed writes once at midnight and once at the review`() {
    var chain = Chain(firstRound: 100)
    #expect(chain.seal() == [59, 60, 61])
    chain.skip(through: day - 100)
    var written: [UInt64: [UInt8]] = [:]
    for second in day - 99...day + 200 {
      chain.run(through: second)
      let tables = chain.seal()
      if !tables.isEmpty { written[second] = tables }
    }
    #expect(written == [day: [59], day + 100: [61]])
    chain.block(at: day + 203, completing: day + 203)
    #expect(chain.seal() == [59] && chain.monitor.gaps(of: 0)?.wireBytes.count == 65)
  }

  @Test func `DSR-5: a gap of 16 s needs no witness, and one of 17 s does`() {
    var chain = Chain()
    chain.block(at: 16, by: 0, completing: 16)
    #expect(chain.open == nil)
    chain.block(at: 32, by: 0, completing: 33)
    #expect(chain.open?.since == 16 && chain.open?.witnesses == [])
    chain.block(at: 34, by: 0, completing: 34)
    #expect(chain.open?.witnesses == [validator(0)])
    chain.block(at: 35, by: 1, completing: 35)
    #expect(chain.open == nil && chain.late[4] == 3)
  }

  @Test(arguments: [1, 4, 7, 31]) func `DSR-5: f leaders cannot split an outage`(validators: Int) {
    let faults = (validators - 1) / 3
    var chain = Chain(validators: validators)
    for step in 0..<3 * faults {
      let second = 100 + UInt64(step) * 20
      chain.block(at: second, by: step % faults, completing: second)
    }
    chain.block(at: 1_000, by: faults, completing: 1_000)
    #expect(chain.open == nil && chain.late == OutageLimits.deadlines.map { 1_000 - min($0, 1_000) })
  }

  @Test func `DSR-5: each backdated block conceals at most 16 s`() {
    var chain = Chain(validators: 7)
    chain.block(at: 16, by: 0, completing: 16)
    chain.block(at: 32, by: 1, completing: 32)
    chain.halt(for: 968)
    #expect(chain.late[6] == 1_000 - 2 * 16 - 64)
  }

  @Test func `DSR-5: an old round does not end a long gap, even in a correct leader's block`() {
    var chain = Chain()
    chain.block(at: 500, by: 0)
    chain.block(at: 1_000, by: 1, completing: 10)
    chain.block(at: 1_000, by: 2, completing: 500)
    chain.block(at: 1_000, by: 3, completing: 996)
    #expect(chain.open?.since == 0 && chain.open?.witnesses.count == 2)
    chain.block(at: 1_000, by: 0, completing: 997)
    #expect(chain.open == nil && chain.late[9] == 997 - 512)
  }

  @Test func `DSR-5: only current validators are witnesses`() {
    var chain = Chain()
    chain.block(at: 100, by: 9)
    #expect(chain.open?.witnesses == [])
    chain.block(at: 101, by: 0)
    chain.validators[0] = validator(4)
    chain.block(at: 102, by: 4, completing: 102)
    #expect(chain.open?.witnesses == [validator(4)])
    chain.validators += (5...7).map(validator)
    chain.block(at: 103, by: 1, completing: 103)
    #expect(chain.open?.witnesses.count == 2, "seven validators need three")
    chain.block(at: 104, by: 2, completing: 104)
    #expect(chain.open == nil && chain.late[0] == 103)
  }

  @Test func `DSR-5: a gap in progress is reported, and stops writing once it has its witnesses`() {
    var chain = Chain()
    for second in 17...18 as ClosedRange<UInt64> { chain.block(at: second) }
    _ = chain.seal()
    chain.block(at: 3 * day)
    #expect(chain.seal() == [] && chain.announced.isEmpty)
    #expect(chain.report?.openGapSeconds == 3 * day && chain.late[11] == 3 * day - 2_048)
    #expect(chain.report?.horizonSeconds == 2_048)
  }

  @Test func `DSR-5: a gap across midnight is divided, and leaves the window a day at a time`() {
    var chain = Chain(firstRound: day - 100)
    chain.halt(for: 150)
    #expect(
      chain.monitor.history(of: 0)?.days.map { $0.lateSeconds.prefix(8) } == [[100, 100, 100, 100, 100, 100, 86, 22]])
    #expect(chain.monitor.gaps(of: 0)?.today.lateSeconds.prefix(8) == [49, 48, 46, 42, 34, 18, 0, 0])
    for (second, late) in [(30 * day - 1, 149), (30 * day, 49), (31 * day - 1, 49), (31 * day, 0)] as [(UInt64, UInt64)]
    {
      chain.skip(through: second)
      #expect(chain.late[0] == late)
    }
    #expect(chain.monitor.history(of: 0)?.days == [])
  }

  @Test(arguments: [31 * day, 4_000_000_000]) func `DSR-5: a gap longer than the window fills it`(length: UInt64) {
    var chain = Chain()
    chain.halt(for: length)
    let window = 29 * day + length % day
    #expect(chain.report?.observedSeconds == window && chain.late == OutageLimits.deadlines.map { window - $0 })
    #expect(chain.monitor.history(of: 0)?.days.count == 29 && chain.schedule?.nextAddOnPpm == 1_000)
  }

  @Test(arguments: 1...20 as ClosedRange<UInt64>) func `DSR-5: the sums equal those of the gaps themselves`(
    seed: UInt64
  ) {
    var random = SeededRandom(seed: seed)
    var chain = Chain(firstRound: random.below(3 * day))
    var gaps: [Range<UInt64>] = []
    for _ in 0..<60 {
      chain.skip(through: chain.now + random.below(random.below(2) == 0 ? 10 : 3 * day))
      let length = 1 + random.below(1 << random.below(random.below(20) == 0 ? 23 : 14))
      gaps.append(chain.now..<chain.now + length)
      chain.halt(for: length)
      let start = Int(chain.now / day) * Int(day) - 29 * Int(day)
      let expected = OutageLimits.deadlines.map { deadline in
        UInt64(gaps.reduce(0) { $0 + max(0, Int($1.upperBound) - Int(deadline) - max(start, Int($1.lowerBound))) })
      }
      #expect(chain.late == expected)
    }
  }

  @Test func `Records decode to themselves, and no decodable one makes a report trap`() throws {
    var chain = Chain()
    chain.halt(for: 3 * day)
    chain.block(at: 4 * day)
    let gaps = try #require(chain.monitor.gaps(of: 0))
    let history = try #require(chain.monitor.history(of: 0))
    let addOn = try #require(chain.monitor.addOn(of: 0))
    #expect(try WireReader.decode(GapRecord.self, from: gaps.wireBytes) == gaps)
    #expect(try WireReader.decode(GapHistoryRecord.self, from: history.wireBytes) == history)
    #expect(try WireReader.decode(AddOnRecord.self, from: addOn.wireBytes) == addOn)
    var random = SeededRandom(seed: 1)
    func damaged<Record: WireCodable>(_ record: Record) -> Record {
      var bytes = record.wireBytes
      bytes[Int(random.below(UInt64(bytes.count)))] = UInt8(random.below(256))
      return (try? WireReader.decode(Record.self, from: bytes)) ?? record
    }
    let rounds: [UInt64] = [0, 1, 4 * day, ordinalLimit - 1, ordinalLimit, .max]
    for step in 0..<720 {
      let report = OutageReport(
        gaps: damaged(gaps), history: damaged(history), addOn: damaged(addOn), lastRound: rounds[step % 6],
        now: rounds[step / 6 % 6])
      #expect(report.observedSeconds <= 30 * day && (0...1_000_000).contains(report.deadlines[0].reliabilityPpm ?? 0))
    }
  }
}
