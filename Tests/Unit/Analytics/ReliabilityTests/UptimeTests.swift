// An observer's record of the seconds in which it could serve.

import Primitives
import Reliability
import Testing

@Suite struct UptimeTests {
  private struct Observer {
    private static let epoch: Timestamp = 1_800_000_000 * Duration64.second

    private var now: Instant = 0
    private var uptime: UptimeRecorder = Self.start(ProbeLog(), at: 0)

    private static func start(_ saved: ProbeLog, at now: Instant) -> UptimeRecorder {
      UptimeRecorder(recorder: ProbeRecorder(saved: saved, at: now, wall: epoch + now), at: now)
    }

    var figures: [Int] {
      let hour = Uptime(uptime.recorder.log(at: now + 1), last: 3_600)
      return [hour.serving, hour.stopped, hour.paused, hour.cutOff]
    }

    mutating func run(seconds: Int, _ condition: UptimeRecorder.Condition) {
      for _ in 0..<seconds {
        now += Duration64.second
        uptime.tick(at: now, condition)
      }
    }

    mutating func pause(seconds: Int64) { now += seconds * Duration64.second }

    mutating func stop(seconds: Int64) {
      let saved = uptime.recorder.log(at: now)
      pause(seconds: seconds)
      uptime = Self.start(saved, at: now)
    }
  }

  @Test func dsr11_everySecondWithoutServiceIsDowntime() {
    var observer = Observer()
    observer.run(seconds: 10, .serving)
    observer.stop(seconds: 30)
    observer.run(seconds: 4, .cutOff)
    observer.run(seconds: 10, .serving)
    observer.pause(seconds: 20)
    observer.run(seconds: 10, .serving)
    #expect(observer.figures == [30, 30, 20, 4])
  }

  @Test func dsr11_theFirstSynchronisationAndTimeAsAValidatorDoNotCount() {
    var observer = Observer()
    observer.run(seconds: 50, .cutOff)
    observer.run(seconds: 10, .serving)
    observer.run(seconds: 10, .validating)
    observer.stop(seconds: 30)
    observer.run(seconds: 10, .serving)
    #expect(observer.figures == [20, 0, 0, 0])
  }
}
