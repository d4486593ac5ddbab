// `novation validator propose --dry-run`: what a change would mean for quorums, finality and reliability.

import Clearing
import CommandKit
import Consensus
import Governance
import Platform
import Primitives
import Simulator

/// The set before and after a change. Finality is forecast by the nodes' own replicas over the round trips that the validators
/// measure between them, with those down that the asked node does not reach.
struct ProposalForecast {
  struct Outlook {
    var name: String
    var rules: VoteRules
    /// Nil where nothing was measured, or there are too many to simulate.
    var scenario: Forecast.Scenario?
  }

  static let horizons: [Instant] = [100, 250, 500].map { $0 * Duration64.millisecond }

  let outlooks: [Outlook]
  /// How the forecast came about, or why there is none.
  let remark: String

  /// - Parameters:
  ///   - document: `/v1/validators`.
  ///   - latency: one way from everybody to a new validator; the median of the others where it is not given.
  init(_ change: ValidatorChange, _ document: JSONValue, latency: Instant?) async {
    let present = document["validators"]?.array ?? []
    var (leaver, joiner): (Int?, String?) = (nil, nil)
    switch change {
    case .remove(let key): leaver = present.firstIndex { $0.text("publicKey") == key.hex }
    case .add(let new): joiner = new.name
    case .replace(let key, let new):
      (leaver, joiner) = (present.firstIndex { $0.text("publicKey") == key.hex }, new.name)
    case .replaceKey, .replaceKeyAndAddress, .address, .data, .upgrade, .parameter, .market, .operatorKey,
      .attestationKey:
      break
    }
    let after = present.count + (joiner == nil ? 0 : 1) - (leaver == nil ? 0 : 1)
    let (scenarios, remark) = await Self.simulate(present, without: leaver, with: joiner, at: latency)
    self.remark = remark
    outlooks = [("now", present.count, 0), ("after", after, 1)].map { name, count, place in
      Outlook(
        name: name, rules: VoteRules(n: max(1, count)),
        scenario: scenarios.indices.contains(place) ? scenarios[place] : nil)
    }
  }

  /// Before and after the change, or nothing; and what to say of it.
  private static func simulate(
    _ present: [JSONValue], without leaver: Int?, with joiner: String?, at latency: Instant?
  ) async -> ([Forecast.Scenario], String) {
    guard present.count < Topology.validatorsMax else {
      return ([], "Finality is forecast for at most \(Topology.validatorsMax) validators.")
    }
    let staying = present.indices.filter { $0 != leaver }
    guard let now = topology(of: present), let median = now.medianDistance,
      var then = topology(of: staying.map { present[$0] }, without: leaver)
    else {
      return (
        [], "No finality forecast: this node has no round-trip times between validators yet. Try a validator's node."
      )
    }
    let isDown = present.map { $0.text("health") == "disconnected" }
    var remarks = ["Finality is forecast from the round trips that the validators measure."]
    if isDown.contains(true) {
      remarks.append("The forecast assumes that the \(isDown.count { $0 }) now down stay down.")
    }
    if let joiner {
      then.add(joiner, at: latency ?? median)
      let taken = Forecast.milliseconds(latency ?? median)
      remarks.append(
        latency == nil
          ? """
          \(printable(joiner)) has not been measured, so the median of \(taken) ms one way is assumed; override \
          it with --latency.
          """
          : "\(printable(joiner)) is assumed to be \(taken) ms away, one way.")
    }
    var networks = [TimedSimulation.Network(topology: now, absent: Set(present.indices.filter { isDown[$0] }))]
    if leaver != nil || joiner != nil {
      networks.append(.init(topology: then, absent: Set(staying.indices.filter { isDown[staying[$0]] })))
    }
    guard let result = await TimedSimulation.run(networks) else {
      let limit = HumanText.duration(TimedSimulation.limit)
      return (
        [], "No finality forecast: this host did not finish the simulation in \(limit). Try when it is less busy."
      )
    }
    if !result.isComplete {
      remarks.append(
        "This host had time to simulate only \(HumanText.duration(result.duration)), so the figures are rough.")
    }
    let scenarios = networks.count == 1 ? result.scenarios + result.scenarios : result.scenarios
    return (scenarios, remarks.joined(separator: " "))
  }

  /// `leaver`: whose column the rows still have.
  private static func topology(of validators: [JSONValue], without leaver: Int? = nil) -> Topology? {
    let rows = validators.map { validator in
      var row = (validator["pathsMilliseconds"]?.array ?? []).map { $0.milliseconds }
      if let leaver, row.indices.contains(leaver) { row.remove(at: leaver) }
      return row
    }
    return Topology(of: validators.map { $0.text("name") }, roundTrips: rows)
  }

  // MARK: Output

  var table: TextTable {
    var columns: [TextTable.Column] = [.init("SET")]
    columns += ["VALIDATORS", "FAULTY", "SLOW", "QUORUM", "FAST QUORUM"].map { .init($0, .right) }
    columns += ["P50", "P99"].map { .init($0, .decimal) }
    columns += Self.horizons.map { .init("DSR(\(Forecast.milliseconds($0)) ms)", .decimal) }
    var table = TextTable(columns)
    for outlook in outlooks {
      let rules = outlook.rules
      var cells = [outlook.name]
      cells += [rules.n, rules.f, rules.p, rules.quorum, rules.fastQuorum].map { String($0) }
      if let scenario = outlook.scenario {
        for share in [500, 990] {
          cells.append(scenario.report.latency(perMille: share).map { Forecast.milliseconds($0) + " ms" } ?? "none")
        }
        cells += Self.horizons.map { Forecast.percent(scenario.reliability(within: $0)) }
      }
      while cells.count < columns.count { cells.append("") }
      table.add(cells.map { TextTable.Cell($0) })
    }
    return table
  }

  var document: JSONValue {
    var document: [String: JSONValue] = ["remark": .string(remark)]
    if let now = outlooks.first { document["approvals"] = .integer(Int64(now.rules.quorum)) }
    for outlook in outlooks {
      let rules = outlook.rules
      var set: [String: JSONValue] = [
        "validators": .integer(Int64(rules.n)), "faulty": .integer(Int64(rules.f)), "slow": .integer(Int64(rules.p)),
        "quorum": .integer(Int64(rules.quorum)), "fastQuorum": .integer(Int64(rules.fastQuorum)),
      ]
      if let scenario = outlook.scenario {
        for (name, share) in [("p50Milliseconds", 500), ("p99Milliseconds", 990)] {
          let time = scenario.report.latency(perMille: share)
          set[name] = time.map { JSONValue.number(Double($0 / 1000) / 1000) } ?? JSONValue.null
        }
        var reliability: [String: JSONValue] = [:]
        for time in Self.horizons {
          reliability[Forecast.milliseconds(time)] = .number(scenario.reliability(within: time))
        }
        set["reliability"] = .object(reliability)
      }
      document[outlook.name] = .object(set)
    }
    return .object(document)
  }
}

extension JSONValue {
  /// A time that is written in milliseconds, in nanoseconds; nil where there is none.
  fileprivate var milliseconds: Instant? {
    switch self {
    case .decimal(let value) where value.double > 0 && value.double < 1e9: Instant(value.double * 1e6)
    case .integer(let value) where value > 0 && value < 1_000_000_000: value * Duration64.millisecond
    default: nil
    }
  }
}
