// `novation-lab simulate --operations`: what clients see while nodes and links fail, and whether one order explains it.

import CommandKit
import Platform
import Primitives
import Simulator

extension SimulateCommand {
  func judge(_ operations: Int) throws {
    let progress = Progress("simulate")
    var documents: [HistoryDocument] = []
    for seed in (0..<UInt64(seeds ?? 1)).lazy.map({ seed &+ $0 }) {
      progress.update("seed \(seed)")
      let report = Simulation(.histories(seed: seed, operations: operations)).run()
      documents.append(HistoryDocument(report))
      if let history { try write(report.history, seed: seed, to: history) }
    }
    progress.finish()
    if json.json {
      Terminal.output.line(documents.count == 1 ? JSONText.render(documents[0]) : JSONText.render(documents))
    } else {
      Terminal.output.write(Self.table(documents).render(style: Terminal.output.style))
    }
    if let broken = documents.first(where: { !$0.violations.isEmpty }) {
      throw CommandFailure(
        .failed, "seed \(broken.seed) violated an invariant: \(broken.violations[0])\nrun it again: \(broken.command)")
    }
  }

  /// One file a register: Knossos judges one object at a time.
  private func write(_ history: History, seed: UInt64, to directory: String) throws {
    try explained {
      try FileAccess.makeDirectory(directory, mode: 0o755)
      for (register, text) in history.knossos {
        try FileAccess.write(Array(text.utf8), to: "\(directory)/\(seed)-\(register).edn", mode: 0o644)
      }
    }
  }

  private static func table(_ documents: [HistoryDocument]) -> TextTable {
    var table = TextTable([
      .init("seed", .right), .init("writes", .right), .init("linearizable reads", .right), .init("other reads", .right),
      .init("unanswered", .right), .init("seconds", .decimal), .init("faults", .right), .init("verdict"),
    ])
    for document in documents {
      let counts = [document.writes, document.linearizableReads, document.otherReads, document.unanswered]
      let cells =
        ["\(document.seed)"] + counts.map(String.init)
        + ["\(document.seconds)", "\(document.faults)", document.violations.first ?? "linearizable"]
      table.add(cells.map { .init($0) })
    }
    return table
  }
}

private struct HistoryDocument: Encodable {
  var seed: UInt64
  var writes: Int
  var linearizableReads: Int
  /// Causal, local and speculative ones, each held to what it promises.
  var otherReads: Int
  var unanswered: Int
  /// Of virtual time.
  var seconds: Double
  var faults: UInt64
  var restarts: UInt64
  var violations: [String]
  var traceHash: String
  var command: String

  init(_ report: SimulationReport) {
    let answered = report.history.operations.filter { $0.outcome == .done }
    seed = report.options.seed
    writes = answered.count { $0.action == .write }
    linearizableReads = answered.count { $0.action == .read(.linearizable) }
    otherReads = answered.count - writes - linearizableReads
    unanswered = report.history.operations.count - answered.count
    seconds = Double(report.elapsed / Duration64.millisecond) / 1000
    faults = report.faults.values.reduce(0, +)
    restarts = report.restarts
    violations = report.violations.map { "\($0)" }
    traceHash = String(report.traceHash, radix: 16)
    command = report.command
  }
}
