// `novation validator propose --dry-run`: what a change would mean for quorums, finality and reliability.

import APIModel
import Consensus
import Governance
import Platform
import Primitives
import Reliability

/// The set before and after a change. Finality comes from the forecaster that every validator runs, given the round trips
/// that the validators measure. Those that the asked node does not reach count as down.
struct ProposalForecast: Encodable {
  struct Outlook {
    let rules: VoteRules
    /// Nil where nothing was measured, or there are too many validators.
    fileprivate var finality: Finality?
  }

  let now: Outlook
  let after: Outlook
  /// How the forecast came about, or why there is none.
  let remark: String
  private let approvals: Int

  /// - Parameter latency: one way from everybody to a new validator; the median of the others where it is not given.
  init(_ change: ValidatorChange, _ document: ValidatorsDocument, latency: Instant?) {
    let present = MeasuredSet(document.validators)
    let median = present.medianRoundTrip
    var future = present
    var joiner: String?
    switch change {
    case .remove(let key): future.remove(key)
    case .add(let new): joiner = new.name
    case .replace(let key, let new):
      future.remove(key)
      joiner = new.name
    case .replaceKey, .replaceKeyAndAddress, .address, .data, .upgrade, .timedUpgrade, .parameter, .market,
      .operatorKey, .attestationKey, .newGroupKey:
      break
    }
    // Both forecasts are for the same validator, so that they differ only by the change.
    let gateway = future.gateway
    // The forecaster takes any longer time for a minute anyway.
    let distance = min(latency ?? (median ?? 0) / 2, Duration64.minute)
    if let joiner { future.add(joiner, roundTrip: 2 * distance) }

    var now = Outlook(rules: VoteRules(n: max(1, present.count)))
    var after = Outlook(rules: VoteRules(n: max(1, future.count)))
    if max(present.count, future.count) > FinalityForecast.validatorsMax {
      remark = "Finality is forecast for at most \(FinalityForecast.validatorsMax) validators."
    } else if median != nil, let gateway {
      now.finality = present.forecast(at: gateway).map(Finality.init)
      after.finality = future.forecast(at: gateway).map(Finality.init)
      var remarks = [
        "Finality is forecast for orders sent to \(printable(gateway)), from the round trips that the validators measure."
      ]
      if present.downCount > 0 {
        remarks.append("The forecast assumes that the \(present.downCount) now down stay down.")
      }
      if let joiner { remarks.append(Self.assumption(about: joiner, distance: distance, isGiven: latency != nil)) }
      remark = remarks.joined(separator: " ")
    } else {
      remark = "No finality forecast: this node has no round-trip times between validators yet. Try a validator's node."
    }
    self.now = now
    self.after = after
    approvals = now.rules.quorum
  }

  private static func assumption(about joiner: String, distance: Instant, isGiven: Bool) -> String {
    let taken = oneDecimal(Double(distance) / Double(Duration64.millisecond))
    if isGiven { return "\(printable(joiner)) is assumed to be \(taken) ms away, one way." }
    return """
      \(printable(joiner)) has not been measured, so the median of \(taken) ms one way is assumed; override it with \
      --latency.
      """
  }

  var table: TextTable {
    var columns: [TextTable.Column] = [.init("SET")]
    columns += ["VALIDATORS", "FAULTY", "SLOW", "QUORUM", "FAST QUORUM"].map { .init($0, .right) }
    columns += ["P50", "P99"].map { .init($0, .decimal) }
    columns += Finality.deadlinesMilliseconds.map { .init("DSR(\($0) ms)", .decimal) }
    var table = TextTable(columns)
    for (name, outlook) in [("now", now), ("after", after)] {
      let rules = outlook.rules
      var cells = [name] + [rules.n, rules.f, rules.p, rules.quorum, rules.fastQuorum].map { String($0) }
      cells += outlook.finality?.cells ?? []
      while cells.count < columns.count { cells.append("") }
      table.add(cells.map { TextTable.Cell($0) })
    }
    return table
  }
}

extension ProposalForecast.Outlook: Encodable {
  private enum CodingKeys: CodingKey { case validators, faulty, slow, quorum, fastQuorum }

  func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(rules.n, forKey: .validators)
    try container.encode(rules.f, forKey: .faulty)
    try container.encode(rules.p, forKey: .slow)
    try container.encode(rules.quorum, forKey: .quorum)
    try container.encode(rules.fastQuorum, forKey: .fastQuorum)
    try finality?.encode(to: encoder)
  }
}

private struct Finality: Encodable {
  static let deadlinesMilliseconds: [Int64] = [100, 250, 500]

  /// Null if that share of the orders never becomes final.
  @Nullable private var p50Milliseconds: Double?
  @Nullable private var p99Milliseconds: Double?
  /// DSR(T) from 0 to 1, by T in milliseconds.
  private var reliability: [String: Double] = [:]

  init(_ forecast: FinalityForecast) {
    // Nil without a quorum.
    let latency = forecast.now?.latency
    p50Milliseconds = latency?.quantile(perMille: 500).map(Self.milliseconds)
    p99Milliseconds = latency?.quantile(perMille: 990).map(Self.milliseconds)
    for deadline in Self.deadlinesMilliseconds {
      reliability[String(deadline)] = Double(latency?.share(within: deadline * Duration64.millisecond) ?? 0) / 1e6
    }
  }

  var cells: [String] {
    let times = [p50Milliseconds, p99Milliseconds].map { time in time.map { oneDecimal($0) + " ms" } ?? "none" }
    return times + Self.deadlinesMilliseconds.map { oneDecimal(100 * reliability[String($0), default: 0]) + " %" }
  }

  private static func milliseconds(_ time: Instant) -> Double { Double(time / Duration64.microsecond) / 1_000 }
}

private func oneDecimal(_ value: Double) -> String { String((value * 10).rounded() / 10) }
