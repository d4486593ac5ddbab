// The text of `novation-lab tune evaluate`, for 80 columns.

import Platform
import Training

struct EvaluationScreen {
  let evaluation: Evaluation
  /// Whether it was measured on real processes.
  let isReal: Bool

  func render(style: Style) -> String {
    """
    Model \(evaluation.model), \(evaluation.runs) paired runs in each regime\(isReal ? ", on real processes" : "").
    Figures are the model's over the rival's, with 95 % intervals: below 1 wins.

    p99 latency
    \(table(showsLatency: true).render(style: style))
    Processor time
    \(table(showsLatency: false).render(style: style))
    \(isReal ? "Fixed setting" : "Best fixed setting in hindsight"):
      \(evaluation.bestFixedSetting)
    \(guards)
    \(targets.render(style: style))
    \(conclusion)

    """
  }

  private func table(showsLatency: Bool) -> TextTable {
    let rivals: [String] =
      ["heuristic", "best fixed"] + (evaluation.overall.withoutVolatility == nil ? [] : ["tree without v"])
    var table: TextTable = TextTable(
      [.init("regime")] + (showsLatency ? [.init("ms", .right)] : []) + rivals.map { .init($0, .right) })
    for row in evaluation.regimes + [evaluation.overall] {
      let time: [TextTable.Cell] = [.init(Self.number(row.p99Milliseconds, places: row.p99Milliseconds < 100 ? 1 : 0))]
      let ratios: [Ratio] = [row.heuristic, row.bestFixed, row.withoutVolatility].compactMap {
        showsLatency ? $0?.p99 : $0?.processorTime
      }
      table.add([.init(row.name)] + (showsLatency ? time : []) + ratios.map(Self.cell))
    }
    return table
  }

  /// Coloured where the interval excludes 1.
  static func cell(_ ratio: Ratio) -> TextTable.Cell {
    let texts: [String] = [ratio.value, ratio.low, ratio.high].map { number($0, places: $0 < 9.995 ? 2 : 0) }
    return TextTable.Cell(
      "\(texts[0]) (\(texts[1])-\(texts[2]))", ratio.high < 0.995 ? .green : ratio.low > 1.005 ? .red : nil)
  }

  private var guards: String {
    evaluation.regimes.filter { $0.guardedShare >= 0.005 }.map {
      "A guard kept profile zero for \(Self.number($0.guardedShare * 100, places: 0)) % of \($0.name).\n"
    }.joined()
  }

  private var targets: TextTable {
    let verdict: Verdict = evaluation.verdict
    let worst: Double = evaluation.regimes.map(\.heuristic.p99.value).max() ?? 1
    var table: TextTable = TextTable([.init("target for p99"), .init("result"), .init("")])
    for (target, ratio, isMet) in [
      ("30 % below the best fixed setting", evaluation.overall.bestFixed.p99.value, verdict.beatsBestFixed),
      ("10 % below the heuristic", evaluation.overall.heuristic.p99.value, verdict.beatsHeuristic),
      ("no regime 5 % above the heuristic", worst, verdict.worseRegimes.isEmpty),
    ] {
      let result: String = "\(Self.number(abs(ratio - 1) * 100, places: 1)) % \(ratio > 1 ? "above" : "below")"
      table.add([.init(target), .init(result), isMet ? .init("met", .green) : .init("missed", .red)])
    }
    return table
  }

  private var conclusion: String {
    let scope: String = evaluation.regimes.count < Regime.withheld.count ? " in the selected regimes" : ""
    return "The model \(evaluation.verdict.meetsTargets ? "meets" : "does not meet") the targets\(scope)."
  }

  /// `value` is not negative, and `places` is at most 2.
  static func number(_ value: Double, places: Int) -> String {
    let scale: Int64 = [1, 10, 100][places]
    let scaled: Int64 = Int64((value * Double(scale)).rounded())
    return places == 0 ? "\(scaled)" : "\(scaled / scale).\(String(scale + scaled % scale).dropFirst())"
  }
}
