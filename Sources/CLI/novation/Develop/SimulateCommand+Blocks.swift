// `novation simulate --interchain` and `--private`: runs that go block by block, without consensus.

import BlockSimulator
import Platform
import Primitives
import Training

extension SimulateCommand {
  func simulateInterchain() throws {
    try simulateBlocks("--interchain", marks: InterchainMark.allCases.map(\.rawValue)) { seed in
      let report: InterchainReport = InterchainSimulation.run(InterchainOptions(seed: seed))
      return BlockRun(
        violation: report.violations.first.map { .init(seed: seed, rule: $0.rule, step: $0.step, detail: $0.detail) },
        counts: Dictionary(uniqueKeysWithValues: report.counts.map { ($0.key.rawValue, $0.value) }))
    }
  }

  func simulatePrivateBooks() throws {
    try simulateBlocks("--private", marks: BookReport.marks) { seed in
      let report: BookReport = BookSimulation.run(BookOptions(seed: seed))
      return BlockRun(
        violation: report.violations.first.map { .init(seed: seed, rule: $0.rule, step: $0.step, detail: $0.detail) },
        counts: report.counts)
    }
  }

  private func simulateBlocks(_ flag: String, marks: [String], run: @Sendable (UInt64) -> BlockRun) throws {
    let count: Int = seeds ?? 1
    let progress: Progress = Progress("simulate")
    let workers: Workers = Workers(threads: jobs ?? Campaign.processors) {
      progress.update(done: $0, of: count, "seeds")
    }
    let runs: [BlockRun] = workers.map((0..<UInt64(count)).map { seed &+ $0 }, run)
    progress.finish()
    let document: BlockRunsDocument = BlockRunsDocument(runs, from: seed, marks: marks)
    if json.json {
      Terminal.output.line(JSONText.render(document))
    } else {
      Terminal.output.write(document.table(of: marks).render(style: Terminal.output.style))
    }
    if let first = document.violations.first {
      throw CommandFailure(
        .failed, "seed \(first.seed) violated \(first.rule) at step \(first.step): \(first.detail)",
        hint: "run it again: novation simulate \(flag) --seed \(first.seed)")
    }
    if count >= BlockRunsDocument.completeFrom, !document.neverReached.isEmpty {
      throw CommandFailure(.failed, "the run never reached: \(document.neverReached.joined(separator: ", "))")
    }
  }
}

private struct BlockRun: Sendable {
  let violation: BlockRunsDocument.Violation?
  /// By the names of marks.
  let counts: [String: Int]
}

private struct BlockRunsDocument: Encodable {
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

  init(_ runs: [BlockRun], from seed: UInt64, marks: [String]) {
    self.seed = seed
    seeds = runs.count
    violations = runs.compactMap(\.violation)
    var coverage: [String: Coverage] = [:]
    for mark in marks {
      let counts: [Int] = runs.compactMap { $0.counts[mark] }
      coverage[mark] = Coverage(seeds: counts.count, times: counts.reduce(0, +))
    }
    self.coverage = coverage
    neverReached = marks.filter { coverage[$0]?.times == 0 }
  }

  func table(of marks: [String]) -> TextTable {
    var table: TextTable = TextTable([
      .init("\(HumanText.count(Int64(seeds))) \(seeds == 1 ? "seed" : "seeds")"), .init("seeds", .right),
      .init("times", .right),
    ])
    func add(_ name: String, _ counts: [Int]) {
      table.add(([name] + counts.map { HumanText.count(Int64($0)) }).map { .init($0) })
    }
    for mark in marks {
      // "cashPacketsAccepted" becomes "cash packets accepted".
      let words: String = mark.map { $0.isUppercase ? " " + $0.lowercased() : String($0) }.joined()
      if let counted = coverage[mark] { add(words, [counted.seeds, counted.times]) }
    }
    add("violations", [violations.count, violations.count])
    return table
  }
}
