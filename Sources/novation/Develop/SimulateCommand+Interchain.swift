// `novation simulate --interchain`: linked networks and shards under faults and adversaries.

import InterchainSimulator
import Platform
import Primitives
import Training

extension SimulateCommand {
  func simulateInterchain() throws {
    let count: Int = seeds ?? 1
    let progress: Progress = Progress("simulate")
    let workers: Workers = Workers(threads: jobs ?? Campaign.processors) {
      progress.update(done: $0, of: count, "seeds")
    }
    let reports: [InterchainReport] = workers.map((0..<UInt64(count)).map { seed &+ $0 }) {
      InterchainSimulation.run(InterchainOptions(seed: $0))
    }
    progress.finish()
    let document: InterchainDocument = InterchainDocument(reports, from: seed)
    if json.json {
      Terminal.output.line(JSONText.render(document))
    } else {
      Terminal.output.write(document.table.render(style: Terminal.output.style))
    }
    if let first = document.violations.first {
      throw CommandFailure(
        .failed, "seed \(first.seed) violated \(first.rule) at step \(first.step): \(first.detail)",
        hint: "run it again: novation simulate --interchain --seed \(first.seed)")
    }
    if count >= InterchainDocument.completeFrom, !document.neverReached.isEmpty {
      throw CommandFailure(.failed, "the run never reached: \(document.neverReached.joined(separator: ", "))")
    }
  }
}

private struct InterchainDocument: Encodable {
  struct Violation: Encodable {
    let seed: UInt64
    let rule: String
    let step: Int
    let detail: String
  }

  struct Coverage: Encodable {
    /// In which it happened at least once.
    let seeds: Int
    let times: Int
  }

  /// So many seeds must reach every mark.
  static let completeFrom: Int = 1_000

  let seed: UInt64
  let seeds: Int
  /// The first of each seed that has any.
  let violations: [Violation]
  let coverage: [String: Coverage]
  let neverReached: [String]

  init(_ reports: [InterchainReport], from seed: UInt64) {
    self.seed = seed
    seeds = reports.count
    violations = reports.compactMap { report in
      report.violations.first.map { Violation(seed: report.seed, rule: $0.rule, step: $0.step, detail: $0.detail) }
    }
    var coverage: [String: Coverage] = [:]
    for mark in InterchainMark.allCases {
      let counts: [Int] = reports.compactMap { $0.counts[mark] }
      coverage[mark.rawValue] = Coverage(seeds: counts.count, times: counts.reduce(0, +))
    }
    self.coverage = coverage
    neverReached = InterchainMark.allCases.map(\.rawValue).filter { coverage[$0]?.times == 0 }
  }

  var table: TextTable {
    var table: TextTable = TextTable([
      .init("\(HumanText.count(Int64(seeds))) \(seeds == 1 ? "seed" : "seeds")"), .init("seeds", .right),
      .init("times", .right),
    ])
    func add(_ name: String, _ counts: [Int]) {
      table.add(([name] + counts.map { HumanText.count(Int64($0)) }).map { .init($0) })
    }
    for mark in InterchainMark.allCases {
      if let counted = coverage[mark.rawValue] { add(mark.words, [counted.seeds, counted.times]) }
    }
    add("violations", [violations.count, violations.count])
    return table
  }
}
