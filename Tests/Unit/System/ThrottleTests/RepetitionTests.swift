// Back-off and the limit on log lines, in virtual time.

import Platform
import Primitives
import Testing

@Suite struct BackoffTests {
  @Test func pausesDoubleUpToTheBoundUntilAReset() {
    var backoff = Backoff()
    let pauses = (0..<200).map { _ in backoff.next(in: 50...500) }
    #expect(pauses == [50, 100, 200, 400] + Array(repeating: 500, count: 196))
    backoff.reset()
    #expect(backoff.next(in: 50...500) == 50)
  }

  @Test func theWidestRangeDoesNotOverflow() {
    var backoff = Backoff()
    let pauses = (0..<70).map { _ in backoff.next(in: 3...Instant.max) }
    #expect(pauses == pauses.sorted() && pauses.last == .max)
  }
}

@Suite struct LogLimitTests {
  @Test func oneLinePassesInEachIntervalAndCountsTheSuppressed() {
    var limit = LogLimit(interval: 10)
    let answers = [0, 1, 9, 10, 25, 34].map { limit.next(at: $0) }
    #expect(answers == [0, nil, nil, 2, 0, nil])
  }

  @Test func aStartDelaysTheFirstLine() {
    var limit = LogLimit(interval: 10, start: 100)
    let answers = [100, 109, 110, 111].map { limit.allows(at: $0) }
    #expect(answers == [false, false, true, false])
  }
}
