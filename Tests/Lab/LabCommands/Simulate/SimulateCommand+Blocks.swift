// `novation-lab simulate --interchain`, `--private` and `--combined`: runs that go block by block, without consensus.

import BlockSimulator
import CommandKit
import Platform
import Primitives

extension SimulateCommand {
  func simulateInterchain() throws {
    try simulateBlocks("--interchain", marks: InterchainMark.allCases.map(\.rawValue)) { .interchain(seed: $0) }
  }

  func simulatePrivateBooks() throws {
    let faults: [InterchainMark] = [.blocks, .restarts, .rollbacks, .halts, .outages]
    try simulateBlocks("--private", marks: faults.map(\.rawValue) + BookMark.names) { .privateBooks(seed: $0) }
  }

  func simulateCombined() throws {
    let flags = "--combined" + (protocolVersion.map { " --protocol \($0)" } ?? "")
    try simulateBlocks(flags, marks: WorldMark.allCases.map(\.rawValue)) { [protocolVersion] in
      .combined(seed: $0, version: protocolVersion)
    }
  }

  private func simulateBlocks(_ flag: String, marks: [String], options: @Sendable (UInt64) -> WorldOptions) throws {
    let count: Int = seeds ?? 1
    let progress: Progress = Progress("simulate")
    let workers: Workers = Workers(threads: jobs ?? Campaign.processors) {
      progress.update(done: $0, of: count, "seeds")
    }
    let runs = workers.map((0..<UInt64(count)).map { seed &+ $0 }) { WorldSimulation.run(options($0)) }
    progress.finish()
    let document: BlockRunsDocument = BlockRunsDocument(runs, from: seed, marks: marks, pairsSystems: combined)
    if json.json {
      Terminal.output.line(JSONText.render(document))
    } else {
      let tables = [document.table(of: marks), document.meetingTable].compactMap { $0 }
      Terminal.output.write(tables.map { $0.render(style: Terminal.output.style) }.joined(separator: "\n"))
    }
    if let first = document.violations.first {
      throw CommandFailure(
        .failed, "seed \(first.seed) violated \(first.rule) at step \(first.step): \(first.detail)",
        hint: "run it again: novation-lab simulate \(flag) --seed \(first.seed)")
    }
    if count >= BlockRunsDocument.completeFrom, protocolVersion == nil, !document.neverReached.isEmpty {
      throw CommandFailure(.failed, "the run never reached: \(document.neverReached.joined(separator: ", "))")
    }
  }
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
  /// With `--combined`, the seeds in which two systems met, under both of their names.
  let meetings: [String: [String: Int]]?
  let neverReached: [String]

  init(_ runs: [WorldReport], from seed: UInt64, marks: [String], pairsSystems: Bool) {
    self.seed = seed
    seeds = runs.count
    violations = runs.compactMap { run in
      run.violations.first.map { Violation(seed: run.seed, rule: $0.rule, step: $0.step, detail: $0.detail) }
    }
    var coverage: [String: Coverage] = [:]
    for mark in marks {
      let counts: [Int] = runs.compactMap { $0.counts[mark] }
      coverage[mark] = Coverage(seeds: counts.count, times: counts.reduce(0, +))
    }
    self.coverage = coverage
    var (meetings, missing) = ([String: [String: Int]](), marks.filter { coverage[$0]?.times == 0 })
    for (place, one) in WorldSystem.allCases.enumerated() where pairsSystems {
      for other in WorldSystem.allCases[..<place] {
        let met = runs.count { $0.meetings[one]?.contains(other) == true }
        meetings[one.rawValue, default: [:]][other.rawValue] = met
        meetings[other.rawValue, default: [:]][one.rawValue] = met
        if met == 0 { missing.append("\(other.rawValue)+\(one.rawValue)") }
      }
    }
    self.meetings = pairsSystems ? meetings : nil
    neverReached = missing
  }

  /// A triangle, whose columns are the numbers of the rows.
  var meetingTable: TextTable? {
    guard let meetings else { return nil }
    let names = WorldSystem.allCases.map(\.rawValue)
    var table = TextTable([.init("seeds that met")] + (1..<names.count).map { .init("\($0)", .right) })
    for (row, name) in names.enumerated() {
      let counts = names.dropLast().enumerated().map { $0 < row ? "\(meetings[name]?[$1] ?? 0)" : "" }
      table.add((["\(row + 1) \(Self.words(name))"] + counts).map { .init($0) })
    }
    return table
  }

  /// "cashPacketsAccepted" becomes "cash packets accepted".
  private static func words(_ name: String) -> String {
    name.map { $0.isUppercase ? " " + $0.lowercased() : String($0) }.joined()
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
      if let counted = coverage[mark] { add(Self.words(mark), [counted.seeds, counted.times]) }
    }
    add("violations", [violations.count, violations.count])
    for (rule, found) in Dictionary(grouping: violations, by: \.rule).sorted(by: { $0.key < $1.key }) {
      add("  \(rule), first in seed \(found[0].seed)", [found.count, found.count])
    }
    return table
  }
}
