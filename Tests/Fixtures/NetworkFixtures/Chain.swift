// What a node's own chain says about a load that ran.

import Foundation

extension API {
  private typealias Clock = Regex<(Substring, Substring, Substring, Substring)>

  /// Those acknowledged transactions that are not final here, at the height that was acknowledged.
  func lost(of acknowledged: [Load.Acknowledgement]) -> [Load.Acknowledgement] {
    let highest = acknowledged.map(\.height).max() ?? 0
    _ = Moment.wait { status["storedHeight"].integer >= highest }
    return acknowledged.filter { one in
      let receipt = get("/v1/transactions/\(one.transaction)").json
      return receipt["status"].text != "final" || receipt["height"].integer != one.height
    }
  }

  /// The longest time between two consecutive blocks from `height` on, by their own timestamps, in seconds.
  func longestGap(from height: Int) -> Double {
    let last: Int = status["height"].integer
    _ = Moment.wait { status["storedHeight"].integer >= last }
    let clock: Clock = /T(\d\d):(\d\d):(\d\d(?:\.\d+)?)Z/
    let times = (max(1, height)...max(1, height, last)).compactMap { height -> Double? in
      Self.seconds(get("/v1/blocks/\(height)").json["timestamp"].text, clock)
    }
    return zip(times, times.dropFirst()).map { $1 - $0 }.max() ?? .infinity
  }

  /// Seconds since midnight of an ISO 8601 time, with its fraction.
  private static func seconds(_ text: String, _ clock: Clock) -> Double? {
    guard let match = text.firstMatch(of: clock) else { return nil }
    return (Double(match.1) ?? 0) * 3600 + (Double(match.2) ?? 0) * 60 + (Double(match.3) ?? 0)
  }
}
