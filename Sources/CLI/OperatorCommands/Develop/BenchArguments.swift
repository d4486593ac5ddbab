// The options and the output that `novation bench` shares with the laboratory's benchmarks.

package import ArgumentParser
package import Benchmarks
import CommandKit
import DevTools
import Platform

package struct SenderOptions: ParsableArguments {
  @Option(help: "Keep-alive connections across all nodes, from 4 to 1024.") package var connections: Int = 128
  @Option(help: "Seed for accounts and orders.") private var seed: UInt64 = 1

  package init() {}

  package func validate() throws { try require("--connections", connections, in: 4...1024) }

  package func options(for directory: String?, rate: Double? = nil) -> BenchOptions {
    var options = BenchOptions()
    options.directory = directory
    options.custodian = directory.map { DevnetLayout(directory: $0).keys.path(of: DevnetLayout.custodian) } ?? ""
    options.rate = rate
    options.connections = connections
    options.seed = seed
    return options
  }
}

package struct LoadOptions: ParsableArguments {
  @Option(help: "Seconds per phase, from 1 to 120.") private var seconds: Double = 10
  @OptionGroup package var senders: SenderOptions

  package init() {}

  package func validate() throws { try require("--seconds", seconds, in: 1...120) }

  package func options(for directory: String?, rate: Double? = nil) -> BenchOptions {
    var options = senders.options(for: directory, rate: rate)
    options.seconds = seconds
    return options
  }
}

package struct PhaseOption: ParsableArguments {
  @Option(help: ArgumentHelp("Run only these phases, separated by commas.", valueName: "phases"))
  private var only: String?

  package init() {}

  /// Nil if the option is not given.
  package func chosen<Phase: RawRepresentable<String> & CaseIterable & Hashable>(_ type: Phase.Type) throws -> Set<
    Phase
  >? {
    let named = try only?.split(separator: ",", omittingEmptySubsequences: false).map { name in
      guard let phase = Phase(rawValue: String(name)) else {
        let known = Phase.allCases.map(\.rawValue).joined(separator: ", ")
        throw ValidationError("--only has the unknown phase \"\(printable(String(name)))\"; the phases are \(known).")
      }
      return phase
    }
    return named.map { Set($0) }
  }
}

package struct BenchOutput: ParsableArguments {
  @Flag(help: "Print one JSON document.") private var json: Bool = false

  package init() {}

  /// Runs a measurement with a progress line, and prints its report.
  @discardableResult package func show<Report: BenchResult>(
    _ measure: (_ progress: @escaping @Sendable (String) -> Void) async throws -> Report
  ) async throws -> Report {
    if let warning = BuildKind.current.warning { Terminal.warn(warning) }
    let progress = Progress("bench")
    defer { progress.finish() }
    let report: Report
    do {
      report = try await measure { progress.update($0) }
    } catch { throw error as? CommandFailure ?? CommandFailure(.failed, "\(error)") }
    progress.finish()
    if json {
      Terminal.output.line(JSONText.render(report))
    } else {
      Terminal.output.show(report.render(style: Terminal.output.style))
    }
    return report
  }
}

/// Refuses an option's value outside its range. An option that is not given passes.
package func require<Value: Comparable>(_ option: String, _ value: Value?, in range: ClosedRange<Value>) throws {
  guard let value, !range.contains(value) else { return }
  let bounds = [range.lowerBound, range.upperBound].map { "\($0)".replacing(/\.0$/, with: "") }
  throw ValidationError("\(option) is \(value), but must be from \(bounds[0]) to \(bounds[1]).")
}
