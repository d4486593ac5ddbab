// Many simulated runs at a time, and the file that keeps those that are done.

import CommandKit
import Glibc
import Platform
import Primitives
import Simulator

/// A file of finished runs, one JSON document a line; each is added whole when its run ends.
final class CampaignFile: @unchecked Sendable {
  /// How a file begins: with the first key of a run in alphabetical order, which is `command` in older files.
  private static let openings: [[UInt8]] = ["accepted", "command"].map { Array("{\"\($0)\":".utf8) }

  private static let bytesMax: Int = 1 << 30

  private let path: String
  private let descriptor: Int32
  /// The last result of each run.
  let found: [RunRecord]

  init(path: String) throws {
    self.path = path
    descriptor = open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else {
      throw CommandFailure(.failed, "cannot open \(path): \(String(cString: strerror(errno)))")
    }
    guard lseek(descriptor, 0, SEEK_SET) == 0 else {
      throw CommandFailure(.failed, "\(path) is a pipe or a terminal: a campaign needs a regular file")
    }
    let text: [UInt8] = try FileAccess.read(descriptor: descriptor, name: path, limit: Self.bytesMax)
    guard Self.openings.contains(where: { text.starts(with: $0) || $0.starts(with: text) }) else {
      throw CommandFailure(
        .failed, "\(path) is not a campaign file: give an existing campaign file or a new path")
    }
    // A line that a kill cut short is run again.
    let lines = text.split(separator: UInt8(ascii: "\n"))
    let runs = lines.compactMap { JSONText.parse(RunRecord.self, Array($0)) }
    if runs.count < lines.count {
      Terminal.warn(
        "\(printable(path)): skipped \(lines.count - runs.count) of \(lines.count) lines, which are incomplete")
    }
    var seen: Set<String> = []
    found = runs.reversed().filter { seen.insert($0.name).inserted }.reversed()
    if let last = text.last, last != UInt8(ascii: "\n") { _ = write(descriptor, "\n", 1) }
  }

  deinit { close(descriptor) }

  func add(_ run: RunRecord) throws {
    let line = Array((JSONText.render(run, pretty: false) + "\n").utf8)
    let written = write(descriptor, line, line.count)
    guard written == line.count else {
      throw CommandFailure(.failed, "cannot write \(path): \(String(cString: strerror(written < 0 ? errno : ENOSPC)))")
    }
  }
}

struct Campaign {
  enum Span {
    case seeds(Int)
    case hours(Double)
  }

  static var processors: Int { max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))) }

  let jobs: Int
  let file: CampaignFile?
  /// What all its runs together have to reach.
  let marks: [Mark]
  let progress: (String) -> Void

  private var passed: [RunRecord] { file?.found.filter { $0.violations == 0 } ?? [] }
  /// These are run again when their turn comes, for the program may have been mended; until then they count.
  private var failed: [RunRecord] { file?.found.filter { $0.violations > 0 } ?? [] }

  /// Runs the seeds from `first` on, but for those that the file has with the same options.
  func run(
    from first: UInt64, _ span: Span, options: @escaping @Sendable (UInt64) -> SimulationOptions
  ) async throws -> CampaignSummary {
    let (count, hours, goal): (Int, Double, String) =
      switch span {
      case .seeds(let count): (count, .infinity, "\(count) seeds")
      case .hours(let hours): (.max, hours, "\(hours) cluster-hours")
      }
    let (done, broken) = (Set(passed.map(\.command)), Set(failed.map(\.command)))
    var waiting = (0..<count).lazy.map { options(first &+ UInt64($0)) }.filter { !done.contains($0.command) }
      .makeIterator()
    return try await run(marks: file == nil ? nil : marks, goal: goal) { summary in
      guard let chosen = waiting.next(), summary.hours < hours || broken.contains(chosen.command) else { return nil }
      return { RunRecord(Simulation(chosen).run()) }
    }
  }

  /// Every scenario of so many views; finished thousands are kept under their first scenario's number.
  func runTwins(rounds: Int) async throws -> CampaignSummary {
    let total = TwinsScenario.count(rounds: rounds)
    let done = Set(passed.filter { $0.command == Self.twinsCommand(rounds) }.map(\.seed))
    var waiting = stride(from: 0, to: total, by: 1_000).filter { !done.contains(UInt64($0)) }[...]
    return try await run(marks: nil, goal: "\(total) Twins scenarios, 1,000 per run") { _ in
      guard let block = waiting.popFirst() else { return nil }
      return { Self.twins(block..<min(block + 1_000, total), rounds: rounds) }
    }
  }

  /// Keeps `jobs` runs going for as long as `next` has one.
  private func run(
    marks: [Mark]?, goal: String, next: (CampaignSummary) -> (@Sendable () -> RunRecord)?
  ) async throws -> CampaignSummary {
    var summary = CampaignSummary(marks: marks)
    for run in passed { summary.add(run) }
    var open = failed
    try await withThrowingTaskGroup(of: RunRecord.self) { group in
      for _ in 0..<jobs { if let job = next(summary) { group.addTask { job() } } }
      for try await run in group {
        try file?.add(run)
        summary.add(run)
        open.removeAll { $0.name == run.name }
        progress("\(goal): \(summary.line)")
        if let job = next(summary) { group.addTask { job() } }
      }
    }
    for run in open { summary.add(run) }
    return summary
  }

  private static func twinsCommand(_ rounds: Int) -> String { "novation-lab simulate --twins \(rounds)" }

  private static func twins(_ numbers: Range<Int>, rounds: Int) -> RunRecord {
    var merged: RunRecord?
    for number in numbers {
      let scenario = TwinsScenario(number, rounds: rounds)
      var run = RunRecord(scenario.run())
      run.violationList = run.violationList.map { "scenario \(number) (\(scenario)): \($0)" }
      guard var sum = merged else {
        merged = run
        continue
      }
      sum.add(run)
      merged = sum
    }
    var result = merged ?? RunRecord(SimulationReport(options: .calm(seed: 0)))
    // Each thousand also has a run in which the twins take part in elections.
    let seed: UInt64 = ElectionScenario.twins.seed(run: UInt64(numbers.lowerBound / 1_000))
    var elections: RunRecord = RunRecord(Simulation(.elections(seed: seed)).run())
    elections.violationList = elections.violationList.map { "\(elections.command): \($0)" }
    result.add(elections)
    result.command = twinsCommand(rounds)
    result.seed = UInt64(numbers.lowerBound)
    return result
  }
}
