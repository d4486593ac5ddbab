// The results of the phases that ran, and the table of measurements that is made from them.

import DevTools
import Platform

struct BenchFigures {
  let batchSize: Int
  let isSealed: Bool
  var machine: MachineLimits?
  var reads: BenchReport.Reads?
  var idle: BenchReport.Load?
  var saturated: BenchReport.Load?
  var held: BenchReport.Load?
  var batched: BenchReport.Load?
  var fallback: BenchReport.Fallback?

  private typealias Line = BenchReport.Line

  var loads: [BenchReport.Load] { [idle, saturated, held, batched].compactMap { $0 } }

  func lines(_ check: BenchReport.Check, _ memory: [BenchReport.Memory], actions: Int) -> [BenchReport.Line] {
    var lines: [Line] = limitLines + loadLines
    if let fallback {
      lines.append(Line("elections of the asynchronous fallback", fallback.available ? "\(fallback.elections)" : "off"))
    }
    lines += losses("acknowledged transactions lost", check.lost, of: check.readAgain, pruned: check.notCheckable)
    lines.append(
      Line(
        name: "state roots match on all nodes", asked: "yes",
        measured: check.rootsEqual.map { $0 ? "yes" : "NO" } ?? "unknown", isMet: check.rootsEqual ?? false))
    if let most: Int64 = memory.map(\.anonymousBytes).max() {
      let name: String = "largest anonymous memory of a node, after \(count(Double(actions))) actions"
      lines.append(Line(name, "\(most / 1_000_000) MB"))
    }
    return lines + (reads?.lines ?? [])
  }

  private var limitLines: [Line] {
    guard let machine else { return [] }
    return [
      Line(
        "machine: libsodium verifications/s, one core (all \(machine.cores))",
        "\(count(machine.verificationsPerSecond)) (\(count(machine.verificationsPerSecondAllCores)))"),
      Line("machine: durable commits/s of 100 records", count(machine.durableCommitsPerSecond)),
    ]
  }

  private var loadLines: [Line] {
    var lines: [Line] = []
    let order: String = isSealed ? "sealed order" : "order"
    if let idle { lines.append(time("one \(order) on an idle network, p50", idle.latency.p50Milliseconds)) }
    if let saturated {
      lines.append(
        Line(
          isSealed ? "single-action envelopes/s" : "single-action transactions/s",
          count(saturated.transactionsPerSecond)))
    }
    if let held {
      let rate: String = "\(count(held.transactionsPerSecond)) tx/s"
      lines.append(time("finality at \(rate), p50", held.latency.p50Milliseconds))
      lines.append(time("finality at \(rate), p99", held.latency.p99Milliseconds))
      if let cores: Double = held.allNodeCores {
        lines.append(Line("cores used by the nodes at \(rate)", decimal(cores)))
      }
    }
    if let batched {
      lines.append(Line("\(order) actions/s, \(batchSize) per transaction", count(batched.actionsPerSecond)))
    }
    return lines
  }

  private func losses(_ name: String, _ lost: Int, of checked: Int, pruned: Int) -> [Line] {
    let line: Line = Line(
      name: "\(name), of \(count(Double(checked))) checked", asked: "0", measured: count(Double(lost)), isMet: lost == 0
    )
    return pruned == 0
      ? [line] : [line, Line("  not checkable, because their blocks are pruned", count(Double(pruned)))]
  }

  private func count(_ value: Double) -> String { HumanText.count(Int64(value.rounded())) }
  private func decimal(_ value: Double?) -> String { DevnetStatusDocument.milliseconds(value) }
  private func time(_ name: String, _ milliseconds: Double?) -> Line { Line(name, decimal(milliseconds) + " ms") }
}
