// The executable `novation-lab`, as a black box like `Program`.

import Foundation
import TestSupport

enum Laboratory {
  /// The one that `NOVATION_LAB` names, else the one beside the executable under test.
  static let path: String = {
    if let named = ProcessInfo.processInfo.environment["NOVATION_LAB"], !named.isEmpty { return named }
    let program = URL(fileURLWithPath: Program.path ?? "").resolvingSymlinksInPath()
    return program.deletingLastPathComponent().appendingPathComponent("novation-lab").path
  }()

  /// With these, the laboratory and the demos start the executables under test.
  static let variables: [String] = ["NOVATION_EXECUTABLE=\(Program.path ?? "")", "NOVATION_LAB=\(path)"]

  /// Runs a command to its end. With `columns`, it prints as for a terminal.
  static func run(_ arguments: [String], seconds: Double = Timeout.hang, columns: Int? = nil) -> Program.Result {
    let environment = variables + ["HOME=/nonexistent", "NO_COLOR=1"] + (columns.map { ["COLUMNS=\($0)"] } ?? [])
    return Program.atFreshPrices { Program.runTool(environment + [path] + arguments, seconds: seconds) }
  }

  /// A process that is not started yet.
  static func process(_ arguments: [String], environment: [String]) -> Process {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    process.arguments = ["-i"] + Program.commonVariables + variables + environment + [path] + arguments
    return process
  }
}
