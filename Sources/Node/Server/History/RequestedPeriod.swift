// HISTORY-7: the period of a request for P&L, and the refusals that need no ledger.

import Clearing
import HTTPTypes
import Hummingbird
import Platform
import Primitives

/// Both ends are whole minutes of market time. A block at exactly `since` is inside, and one at exactly `until` is not.
struct RequestedPeriod: Sendable {
  let since: Timestamp
  /// Nil for the latest block.
  let until: Timestamp?

  /// Nil if the request has neither end. Without `since`, the period starts with the chain.
  init?(_ request: Request) throws(APIError) {
    let (first, last) = (try request.time("since"), try request.time("until"))
    guard first != nil || last != nil else { return nil }
    guard request.uri.queryParameters["cursor"] == nil else {
      throw .malformed("a period has only one page", hint: "Omit cursor.")
    }
    since = first?.time ?? 0
    until = last?.exclusiveEnd
    try Self.requireWholeMinute(since)
    guard let until else { return }
    try Self.requireWholeMinute(until)
    guard since < until else {
      throw .malformed("the period must start before it ends", hint: "Swap the two times, or give a date for both.")
    }
  }

  /// A period that has not ended is refused, so that nobody takes a part of a day for the whole.
  func requireReached(by now: Timestamp, in market: MarketGenesis) throws(APIError) {
    let clock = "this node's market time is \(ISO8601.format(now))"
    guard since <= now else {
      throw .periodNotOver("the period has not begun: \(clock)", hint: "Start it earlier, or wait.")
    }
    guard let until else { return }
    guard until <= now else {
      throw .periodNotOver(
        "the period that ends at \(ISO8601.format(until)) is not over: \(clock)",
        hint: "Leave its end out to get the P&L so far, or wait.")
    }
    guard until > market.clockStart else {
      throw .malformed(
        "the period ends before the market began, at \(ISO8601.format(market.clockStart))", hint: "End it later.")
    }
  }

  private static func requireWholeMinute(_ time: Timestamp) throws(APIError) {
    let rest = time % Duration64.minute
    guard rest != 0 else { return }
    throw .malformed(
      "marks are kept only for whole minutes, and \(ISO8601.format(time)) is not one",
      hint: "Use a date, or a time such as \(ISO8601.format(time - rest)).")
  }
}

extension APIError {
  fileprivate static func periodNotOver(_ message: String, hint: String) -> APIError {
    APIError(.notFound, "periodNotOver", message, hint: hint)
  }
}
