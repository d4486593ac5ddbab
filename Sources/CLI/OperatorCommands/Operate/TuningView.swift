// The document of `GET /v1/tuning`, for people.

import CommandKit
import Platform
import Primitives
import Tuning

struct TuningView {
  let report: JSONValue

  func render(_ style: Style) -> String {
    var facts: Facts = Facts()
    facts.add("mode", report["mode"]?.string)
    facts.add("model", model)
    facts.add("profile", profile)
    if let guardText { facts.add("guard", TextTable.Cell(guardText, .yellow)) }
    if let settings = report["profile"] { Self.add(settings, to: &facts) }
    let warning: String = report["warning"]?.string.map { "\n\(style(.yellow, "warning:")) \(printable($0))\n" } ?? ""
    return facts.render(style: style) + "\n" + features(style) + warning
  }

  private var model: String? {
    guard let model = report["model"], let name = model["name"]?.string else { return nil }
    let shape: String =
      model["fixed"]?.bool == true
      ? "fixed setting" : "\(model.text("profiles")) profiles, depth \(model.text("depth"))"
    return "\(name) (\(model.text("source")), \(shape))"
  }

  private var profile: String {
    let number: Int64 = report["profile"]?["number"]?.integer ?? 0
    let switches: Int64 = report["switches"]?.integer ?? 0
    return "\(number)" + (number == 0 ? " (heuristic)" : "")
      + (switches > 0 ? ", after \(switches) \(switches == 1 ? "switch" : "switches")" : "")
  }

  private var guardText: String? {
    guard let state = report["guard"], let reason = state["reason"]?.string else { return nil }
    let remaining: String = state["remainingSeconds"]?.integer.map { "; profile 0 for \($0) s more" } ?? ""
    switch reason {
    case "warmingUp": return "waiting for the first measurements"
    case "outOfRange": return "\(state.text("feature")) left the training range" + remaining
    case "nullifiedViews": return "several views in a row were nullified" + remaining
    default: return reason + remaining
    }
  }

  private static func add(_ settings: JSONValue, to facts: inout Facts) {
    func time(_ key: String) -> String? { settings[key]?.integer.map { "\(milliseconds($0)) ms" } }
    facts.add("timeout", time("timeoutMicroseconds") ?? "\(settings.text("timeoutPercent")) % of the measured delay")
    let delay: String = time("batchDelayMicroseconds") ?? "adaptive"
    facts.add("batch delay", settings["holdsBatches"]?.bool == true ? "\(delay), always waited out" : delay)
    facts.add("batch size", settings["batchBytes"]?.integer.map(ByteSize.format))
    facts.add("block interval", settings["pauseMicroseconds"]?.integer == 0 ? "none" : time("pauseMicroseconds"))
    facts.add("prices", settings["expeditesPrices"]?.bool == true ? "expedited" : "not expedited")
  }

  private func features(_ style: Style) -> String {
    guard let measured = report["features"]?.object?.compactMapValues(\.integer) else {
      return report["validator"]?.bool == true
        ? "Nothing is measured yet.\n" : "An observer measures and tunes nothing.\n"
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
    microseconds % 1_000 == 0 ? "\(microseconds / 1_000)" : Decimal.format(microseconds, scale: 3)
  }
}
