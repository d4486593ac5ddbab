// The clients of a trial: when each measured order was due, and how long its receipt took.

import Primitives

final class OrderLog {
  /// The latency of an order that is refused or never final.
  static let failure: Instant = 10 * Duration64.second

  /// When each order that is still unanswered was due, by ticket.
  private var waiting: [UInt64: Instant] = [:]
  private var answered: [Instant] = []

  var isComplete: Bool { waiting.isEmpty }

  /// Ascending. An order without a receipt counts as `failure`.
  var latencies: [Instant] { (answered + repeatElement(Self.failure, count: waiting.count)).sorted() }

  func offer(_ ticket: UInt64, due: Instant) { waiting[ticket] = due }

  func acknowledge(_ ticket: UInt64, at now: Instant) {
    if let due = waiting.removeValue(forKey: ticket) { answered.append(min(now - due, Self.failure)) }
  }

  func refuse(_ ticket: UInt64) {
    if waiting.removeValue(forKey: ticket) != nil { answered.append(Self.failure) }
  }
}
