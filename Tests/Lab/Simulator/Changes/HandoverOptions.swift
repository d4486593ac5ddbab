// What a run adds to attack the validator changes from protocol version 5 on (docs/spec/development/simulation.md).

import Governance
import Primitives

/// A run with these options also needs a group key and `SimulationOptions.joiners`.
public struct HandoverOptions: Sendable {
  /// The genesis parameter. A hand-over waits half as long for a member that it needs.
  public var epochSeconds: Int64 = 4
  /// The genesis parameter, or nil for its default. A hand-over waits so long for the old key's certificate.
  public var rekeySeconds: Int64?
  /// The chance of a crash as a hand-over enters a stage, in thousandths.
  public var strikePerMille: UInt64 = 0
  /// The share of the operators' proposals whose newcomer never runs, in thousandths.
  public var absentPerMille: UInt64 = 0
  /// The chance that a machine outside the set is wiped or misconfigured at a turn of the operators, in thousandths.
  public var misfitPerMille: UInt64 = 0
  /// Validators learn the keys of their observers' sessions, as real ones do. A newcomer needs that for share repair (SHARE-9).
  public var identifiesObservers: Bool = false
  /// The declared operator of each machine. A machine beyond the list declares none.
  public var operators: [String] = []

  public init() {}

  var parameters: [ParameterValue] {
    [ParameterValue(.epochSeconds, epochSeconds)] + (rekeySeconds.map { [ParameterValue(.rekeySeconds, $0)] } ?? [])
  }

  func operatorName(of machine: Int) -> String { operators.indices.contains(machine) ? operators[machine] : "" }
}

extension HandoverOptions: CustomStringConvertible {
  public var description: String {
    "epochSeconds \(epochSeconds); crashes at a stage of a hand-over \(strikePerMille) per mille; "
      + "absent newcomers \(absentPerMille) per mille; misfits \(misfitPerMille) per mille; "
      + "declared operators \(operators)"
  }
}

extension SimulationOptions {
  /// Half of the seeds get a Byzantine validator, a quarter seal orders, and half declare operators, of which some have two
  /// machines.
  mutating func drawHandovers() {
    var random = SeededRandom(seed: seed).stream(Purpose.handovers.rawValue)
    var plan = HandoverOptions()
    plan.epochSeconds = random.element(of: [4, 4, 10, 30]) ?? 4
    plan.strikePerMille = random.element(of: [0, 20, 100]) ?? 0
    plan.absentPerMille = random.element(of: [0, 100, 200]) ?? 0
    if random.below(2) == 0 {
      plan.operators = (0..<validators + joiners).map { machine in
        "operator \(machine < validators ? UInt64(machine) : random.below(UInt64(validators + joiners)))"
      }
    }
    handovers = plan
    if random.below(4) == 0 { sealing = SealingOptions() }
    let kinds = AdversaryKind.ofHandovers + [.badDealer, .falseComplainer, .staleDealer, .equivocatingLeader]
    if f > 0, random.below(2) == 0, let kind = random.element(of: kinds) {
      adversaries = [AdversaryAssignment(validator: Int(random.below(UInt64(validators))), kind: kind)]
    }
    handovers?.misfitPerMille = random.element(of: [0, 100, 300]) ?? 0
  }
}
