// The document of `GET /v1/tuning`, for people.

import Platform
import Primitives
import Server
import Tuning

struct TuningView {
  let report: TuningDocument

  func render(_ style: Style) -> String {
    var facts: Facts = Facts()
    facts.add("mode", report.mode)
    facts.add("model", model)
    facts.add("profile", profile)
    if let guardText { facts.add("guard", TextTable.Cell(guardText, .yellow)) }
    Self.add(report.profile, to: &facts)
    let warning: String = report.warning.map { "\n\(style(.yellow, "warning:")) \(printable($0))\n" } ?? ""
    return facts.render(style: style) + "\n" + features(style) + warning
  }

  private var model: String? {
    guard let model = report.model else { return nil }
    let shape = model.fixed ? "fixed setting" : "\(model.profiles) profiles, depth \(model.depth)"
    return "\(model.name) (\(model.source), \(shape))"
  }

  private var profile: String {
    let number = report.profile.number
    let switches = report.switches
    return "\(number)" + (number == 0 ? " (heuristic)" : "")
      + (switches > 0 ? ", after \(switches) \(switches == 1 ? "switch" : "switches")" : "")
  }

  private var guardText: String? {
    guard let state = report.guard else { return nil }
    let remaining = state.remainingSeconds.map { "; profile 0 for \($0) s more" } ?? ""
    switch state.reason {
    case "warmingUp": return "waiting for the first measurements"
    case "outOfRange": return "\(state.feature ?? "a feature") left the training range" + remaining
    case "nullifiedViews": return "several views in a row were nullified" + remaining
    default: return state.reason + remaining
    }
  }

  private static func add(_ settings: TuningDocument.Settings, to facts: inout Facts) {
    let scaled = settings.timeoutPercent.map { "\($0) % of the measured delay" }
    facts.add("timeout", settings.timeoutMicroseconds.map(milliseconds) ?? scaled)
    let delay = settings.batchDelayMicroseconds.map(milliseconds) ?? "adaptive"
    facts.add("batch delay", settings.holdsBatches ? "\(delay), always waited out" : delay)
    facts.add("batch size", ByteSize.format(Int64(settings.batchBytes)))
    facts.add("block interval", settings.pauseMicroseconds == 0 ? "none" : milliseconds(settings.pauseMicroseconds))
    facts.add("prices", settings.expeditesPrices ? "expedited" : "not expedited")
  }

  private func features(_ style: Style) -> String {
    guard let measured = report.features else {
      return report.validator ? "Nothing is measured yet.\n" : "An observer measures and tunes nothing.\n"
    }
    var table: TextTable = TextTable([.init("FEATURE"), .init("VALUE", .right), .init("UNIT")])
    for feature in Feature.allCases {
      guard let value = measured[feature.rawValue] else { continue }
      table.add([.init(feature.rawValue), .init(HumanText.count(value)), .init(Self.unit(of: feature))])
    }
    return table.render(style: style)
  }

  /// The units of a model's thresholds.
  private static func unit(of feature: Feature) -> String {
    switch feature {
    case .transactions, .bytes: "a second, on the whole network"
    case .localTransactions: "a second, at this validator"
    case .roundTrip, .roundTripSpread, .journalSync, .delay: "microseconds"
    case .verification: "nanoseconds a transaction"
    case .reached: "% of the validators"
    case .validators: "in the committee"
    case .volatility: "% of what margins assume; at least 100"
    case .nullified: "views in 1,000"
    }
  }

  private static func milliseconds(_ microseconds: Int64) -> String {
    (microseconds % 1_000 == 0 ? "\(microseconds / 1_000)" : Decimal.format(microseconds, scale: 3)) + " ms"
  }
}
