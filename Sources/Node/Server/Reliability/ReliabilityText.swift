// The report's opening sentence, and the wording that the terminal and the dashboard share.

import Platform
import Primitives

/// Every figure is rounded down, so that a sentence never claims more than was measured.
public enum ReliabilityText {
  /// DSR at one deadline.
  public struct Point: Sendable, Equatable {
    public var milliseconds: Int64
    /// In millionths.
    public var share: Int64

    /// Nil unless `share` is a decimal from 0 to 1, as in the report.
    public init?(milliseconds: Int64, share: String?) {
      guard let share, let millionths: Int64 = Decimal.parse(share, scale: 6), (0...1_000_000).contains(millionths)
      else { return nil }
      self.milliseconds = milliseconds
      self.share = millionths
    }
  }

  /// Probes must have failed for this long before the sentence leads with the outage.
  public static let outageSeconds: Int64 = 3

  /// The point at `target`, or else the shortest deadline that reaches 99 % of the best share. Outages lower all shares
  /// alike, so this is the deadline that orders meet while the network is up.
  public static func headline(of points: [Point], target: Int64?) -> Point? {
    if let target { return points.first { $0.milliseconds == target } }
    guard let best: Int64 = points.map(\.share).max(), best > 0 else { return points.last }
    return points.first { $0.share * 100 >= best * 99 }
  }

  /// The summary of a validator, from probes that cover the last `seconds`. An order is final even when a halted market
  /// rejects it, so finality comes first only if it claims no more than `tradable`, or if orders are failing.
  static func summary(
    _ point: Point?, probedFor seconds: Int64, failingFor failingSeconds: Int64, tradable: Int64?, closure: String?
  ) -> String {
    var sentences = closure.map { [$0 + "."] } ?? []
    if let point, let tradable, tradable < point.share {
      sentences.append("Trading was possible for \(percent(tradable)) of the last \(span(seconds)).")
    }
    let finality = summary(point, probedFor: seconds, failingFor: failingSeconds)
    sentences.insert(finality, at: failingSeconds >= outageSeconds ? 0 : sentences.count)
    return sentences.joined(separator: " ")
  }

  /// What precedes the summary of a node without probes, if the market is closed or was `secondsAgo`.
  static func interruption(closure: String?, secondsAgo: Int64?) -> String {
    closure.map { $0 + ". " } ?? secondsAgo.map { "Trading was interrupted until \(duration(max(1, $0))) ago. " } ?? ""
  }

  private static func summary(_ point: Point?, probedFor seconds: Int64, failingFor failingSeconds: Int64) -> String {
    guard seconds > 0 else { return "There is no result yet: probes start when this validator sees a final block." }
    guard let point else { return "There is no result yet: this validator has probed for only \(duration(seconds))." }
    let result: String = "were final within \(deadline(point.milliseconds)) in the last \(span(seconds))."
    guard failingSeconds >= outageSeconds else { return "\(percent(point.share)) of orders \(result)" }
    return "Orders have been failing for \(duration(failingSeconds)); \(percent(point.share)) \(result)"
  }

  /// The sentence of a node without probes, from the transactions that it accepted in the last `seconds`.
  public static func summary(_ point: Point?, acceptedIn seconds: Double) -> String {
    guard let point else { return "There is no result yet: this node measures only the orders sent through it." }
    let whole: Int64 = max(1, Int64(exactly: seconds.rounded(.up)) ?? 0)
    return "\(percent(point.share)) of the transactions that this node accepted were final within "
      + "\(deadline(point.milliseconds)) in the last \(span(whole))."
  }

  /// "100 %", "99.998 %", "99.97 %", "99.7 %": as many decimals as it takes to show the shortfall.
  public static func percent(_ millionths: Int64) -> String {
    let (unit, decimals): (Int64, Int) =
      switch millionths {
      case 999_900...: (10, 3)
      case 999_000...: (100, 2)
      default: (1_000, 1)
      }
    return HumanText.decimal(Decimal.format(millionths / unit, scale: decimals)) + " %"
  }

  /// A percentage for a table, such as "99.72". Only an upper bound is rounded up.
  public static func cell(_ millionths: Int64, roundingUp: Bool = false) -> String {
    Decimal.format(millionths / 100 + (roundingUp && millionths % 100 > 0 ? 1 : 0), scale: 2)
  }

  /// "50 ms", "1 s", "1,250 ms": exact.
  public static func deadline(_ milliseconds: Int64) -> String {
    milliseconds % 1_000 == 0 ? "\(milliseconds / 1_000) s" : "\(HumanText.count(milliseconds)) ms"
  }

  /// What follows "the last": "hour", "24 hours", "12 min 5 s".
  public static func span(_ seconds: Int64) -> String {
    switch seconds {
    case 3_600: "hour"
    case 86_400: "24 hours"
    default: duration(seconds)
    }
  }

  public static func duration(_ seconds: Int64) -> String {
    HumanText.duration(min(max(0, seconds), Int64.max / Duration64.second) * Duration64.second)
  }
}
