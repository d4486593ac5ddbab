// The text of `novation-lab tune evaluate --real --phases`, for 80 columns.

import Platform
import Training

struct PhaseScreen {
  let evaluation: PhaseEvaluation

  func render(style: Style) -> String {
    """
    p99 latency in ms, and its ratio to the phase's best fixed setting
    \(phases.render(style: style))
    The learner's p99 over each rival's, with 95 % intervals: below 1 wins
    \(rivals.render(style: style))
    \(evaluation.policies.flatMap(Self.notes).joined(separator: "\n"))

    Within 10 % of each phase's best fixed setting: \(evaluation.isNearBestFixed ? "met" : "missed")
    Better over the run than every fixed setting: \(evaluation.beatsEveryFixed ? "met" : "missed")

    """
  }

  private var phases: TextTable {
    var table = TextTable([.init("policy")] + evaluation.phases.map { .init($0, .right) })
    for policy in evaluation.policies {
      let cells = zip(policy.p99Milliseconds, policy.overBestFixed).map {
        TextTable.Cell("\(EvaluationScreen.number($0, places: 1)) (\(EvaluationScreen.number($1, places: 2)))")
      }
      table.add([.init(policy.name)] + cells)
    }
    return table
  }

  private var rivals: TextTable {
    var table = TextTable([.init("rival"), .init("overall", .right), .init("with transitions", .right)])
    for policy in evaluation.policies.dropFirst() {
      let whole = EvaluationScreen.number(policy.learnerRatioWithTransitions, places: 2)
      table.add([.init(policy.name), EvaluationScreen.cell(policy.learnerRatio), .init(whole)])
    }
    return table
  }

  private static func notes(on policy: PhaseEvaluation.Policy) -> [String] {
    if let setting = policy.setting { return ["\(policy.name):", "  \(setting)"] }
    let share = EvaluationScreen.number(policy.guardedShare * 100, places: 0)
    return ["\(policy.name): a guard kept profile zero for \(share) % of the time"]
  }
}
