import Primitives
import Reliability
import Testing

@testable import ReliabilityFixtures

@Suite struct ProbeFileFormatTests {
  private let format = ProbeModel.format
  private let start: UnixSecond = 1_800_000_000

  /// A file with one appended record, the length before it, and the logs before and after.
  private func sample() -> (bytes: [UInt8], whole: Int, before: ProbeLog, after: ProbeLog) {
    let results = ProbeOutcome.allCases.map {
      ProbeResult($0, offset: 999_000_000, latency: 4_321_000, isBusy: true, isMarketClosed: $0.isSuccess)
    }
    let before = ProbeLog(first: start, results: results + [nil, ProbeResult(.pending)])
    let after = ProbeLog(first: start, results: results + [nil, ProbeResult(.measured, latency: .max), results[0]])
    let whole = format.encode(before)
    return (whole + format.record(of: start + 8..<start + 10, in: after), whole.count, before, after)
  }

  @Test func laterRecordsReplaceEarlierResults() throws {
    let sample = sample()
    #expect(try format.decode(sample.bytes) == sample.after)
    #expect(try format.decode(format.encode(ProbeLog())).isEmpty)
  }

  @Test func onlyAnAppendedRecordMayBeCutShort() throws {
    let sample = sample()
    for length in 0..<sample.bytes.count {
      let log = try? format.decode(Array(sample.bytes.prefix(length)))
      #expect(log == (length < sample.whole ? nil : sample.before), "\(length) bytes")
    }
    #expect(try format.decode(sample.bytes + [UInt8](repeating: 0, count: 4_096)) == sample.after)
  }

  @Test func everyChangedByteIsNoticed() {
    let bytes = sample().bytes
    for place in bytes.indices {
      var damaged = bytes
      damaged[place] ^= 0x10
      #expect(throws: ProbeFileFormat.Fault.self, "byte \(place)") { try format.decode(damaged) }
    }
  }

  @Test func anotherOwnersFileIsRefused() {
    let other = ProbeFileFormat(chain: Digest(words: (1, 0, 0, 0)), validator: .zero)
    #expect(throws: ProbeFileFormat.Fault.foreign) { try other.decode(sample().bytes) }
    #expect(throws: ProbeFileFormat.Fault.notAProbeFile) { try other.decode(Array("[node]\n".utf8)) }
  }

  @Test func aRecordThatLeavesAGapIsRefused() {
    let later = ProbeLog(first: start + 1_000, results: [ProbeResult(.down)])
    let bytes = sample().bytes
    #expect(throws: ProbeFileFormat.Fault.damaged(offset: bytes.count)) {
      try format.decode(bytes + format.record(of: later.seconds, in: later))
    }
  }

  @Test func whatWasPendingAtACrashIsUnfinished() {
    let recorder = ProbeRecorder(saved: sample().before, at: 0, wall: (start + 20) * Duration64.second)
    let log = recorder.log(at: 0)
    #expect(log[start + 8]?.outcome == .unfinished && log[start + 7] == nil)
    #expect(log.window(start + 9..<start + 100).count(of: .down) == 12)
  }
}
