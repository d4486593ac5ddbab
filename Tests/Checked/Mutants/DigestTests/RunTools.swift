// What a developer does by hand with recorded runs. Each variable takes descriptions of runs, one on each line.

import FoundationEssentials
import RecordedRuns
import Testing

enum RunTools {
  static let replays: [String] = lines(of: "NOVATION_REPLAY")
  static let newRuns: [String] = lines(of: "NOVATION_RECORD")

  /// Prints every block, so that `diff` finds the first one in which two checkouts disagree. For each flag on a line of
  /// NOVATION_INVERT, it then says whether the run depends on it.
  static func replay() {
    for description in replays {
      print("run \(description)")
      do {
        let run = try RecordedRun(description)
        let trail = try run.play()
        for (number, block) in trail.blocks.enumerated() { print("block \(number): \(block)") }
        print("digest \(trail.digest)")
        #if MUTANTS
          for flag in lines(of: "NOVATION_INVERT") {
            let block = run.firstDifference(from: trail, inverting: flag)
            print("flag \(flag) changes \(block.map { "block \($0)" } ?? "nothing")")
          }
        #endif
      } catch {
        Issue.record("The run '\(description)' fails: \(error).")
      }
    }
  }

  /// Only appends, and refuses a run that is recorded already.
  static func record() throws {
    for description in newRuns {
      let isKnown = try RecordedFiles.digests().contains { $0.run == description }
      try #require(!isKnown, "The run '\(description)' is recorded already.")
      let trail = try description.hasPrefix("market ") ? recordMarket(description) : RecordedRun(description).play()
      try RecordedFiles.append(run: description, digest: trail.digest)
    }
  }

  /// Writes the run's inputs and plays them from the file. A run that misses its purposes or its last version leaves no file.
  private static func recordMarket(_ description: String) throws -> Trail {
    let market = try MarketRecording(description)
    let file = InputFile(run: description)
    try file.write(market.inputs)
    do {
      let trail = try RecordedRun(description).play()
      try #require(trail.blocks.last?.version == market.lastVersion, "The run '\(description)' lacks an upgrade.")
      return trail
    } catch {
      try FileManager.default.removeItem(atPath: file.path)
      throw error
    }
  }

  private static func lines(of variable: String) -> [String] {
    (ProcessInfo.processInfo.environment[variable] ?? "").split(separator: "\n").map(String.init)
  }
}
