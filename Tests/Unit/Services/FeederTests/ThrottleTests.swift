import Feeder
import Primitives
import Testing

/// How often the feeder asks a venue.
@Suite struct ThrottleTests {
  private static let step: Instant = Duration64.millisecond

  /// So many underlyings, which one venue quotes besides Bitstamp and Kraken.
  private func configuration(_ count: Int, at venue: Venue) throws -> FeederConfiguration {
    let names = "ABCDEFGHIJKLMNOP".prefix(count).map { "X\($0)" }
    let key = venue == .deribit ? "deribit_index" : venue.rawValue
    let sections = names.map { "\($0) = { \(key) = \"a\", bitstamp = \"a\", kraken = \"A\", bybit_options = \"A\" }\n" }
    let text = "index.underlyings = \(names)\n" + sections.joined() + FeederConfiguration.text(socket: "/n.sock")
    return try FeederConfiguration.parse(text, file: "/o.toml")
  }

  /// When each of `count` pollers sends in six seconds, if it wants to repeat its request after `interval`.
  private func requests(of count: Int, every interval: Instant, through start: VenueThrottle) -> [[Instant]] {
    var throttle = start
    var sent = [[Instant]](repeating: [], count: count)
    var now: Instant = 0
    while now < 6 * Duration64.second {
      var shortest = interval
      for poller in 0..<count {
        let wait = throttle.admit(isChain: false, due: sent[poller].last.map { $0 + interval } ?? 0, now: now)
        if wait == 0 { sent[poller].append(now) } else { shortest = min(shortest, wait) }
      }
      // A sleep ends a little late.
      now += shortest + Self.step
    }
    return sent
  }

  private func gaps(_ times: [Instant]) -> [Instant] { zip(times.dropFirst(), times).map { $0 - $1 } }

  /// Each case gives a number of underlyings, and in milliseconds each ticker's interval and the spacing of all.
  @Test(arguments: [
    (Venue.gemini, 1, 1_000, 1_000), (.gemini, 2, 2_000, 1_000), (.gemini, 3, 2_000, 666), (.gemini, 4, 2_400, 600),
    (.deribit, 2, 1_000, 500), (.deribit, 4, 2_000, 500), (.deribit, 16, 2_000, 125), (.coinbase, 2, 1_000, 110),
    (.coinbase, 16, 1_760, 110),
  ]) func requestsAreSpacedAndEveryTickerGetsItsTurn(venue: Venue, count: Int, interval: Int, spacing: Int) throws {
    let configuration = try configuration(count, at: venue)
    let wanted = configuration.tickerInterval(at: venue)
    #expect(wanted == Instant(interval) * Self.step)
    let sent = requests(of: count, every: wanted, through: VenueThrottle(venue, configuration))
    #expect(gaps(sent.joined().sorted()).allSatisfy { $0 >= Instant(spacing) * Self.step })
    #expect(sent.allSatisfy { $0.count >= 2 && gaps($0).allSatisfy { $0 <= wanted + 50 * Self.step } })
  }

  /// After a failure, each poller wants to try again within a second.
  @Test func retriesKeepToTheLimit() throws {
    let throttle = VenueThrottle(.gemini, try configuration(4, at: .gemini))
    let sent = requests(of: 4, every: Duration64.second, through: throttle)
    #expect(sent.joined().count == 10)
  }

  @Test func aRateLimitHoldsBackTickersAndChains() throws {
    var throttle = VenueThrottle(.deribit, try configuration(2, at: .deribit))
    let end = 5 * Duration64.second
    throttle.pause(until: end)
    throttle.pause(until: Duration64.second)
    let waits = [0, end].map { now in [false, true].map { throttle.admit(isChain: $0, due: 0, now: now) } }
    #expect(waits == [[end, end], [0, 0]])
  }
}
