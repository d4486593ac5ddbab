// TUNE-6 on real processes: a model, the heuristic and a fixed setting meet the same scripts on devnets of their own.

import DevTools
import Glibc
import Platform
import Primitives
import Simulator
import Synchronization
public import Training
public import Tuning

public struct RealEvaluator: Sendable {
  public static let defaultRuns: Int = 4
  /// Bursts on one site, a distant validator, and one that dies or lags in the middle of a run.
  public static let defaultRegimes: [String] = ["site-bursts", "one-far-away", "validator-dies", "validator-lags"]
  /// Devnets that run side by side start this far apart, so that their bursts and faults do not coincide.
  private static let stagger: Duration = .milliseconds(700)

  private let model: TuningModel
  private let fixed: Profile
  private let regimes: [Regime]
  private let runs: Int
  private let seed: UInt64
  private let isParallel: Bool

  /// `regimes` is not empty, and each can be replayed. `isParallel` runs the three devnets of a run at the same time.
  public init(model: TuningModel, fixed: Profile, regimes: [Regime], runs: Int, seed: UInt64, isParallel: Bool) {
    self.model = model
    self.fixed = fixed
    self.regimes = regimes
    self.runs = runs
    self.seed = seed
    self.isParallel = isParallel
  }

  /// False if the regime needs a slow disk, a slow processor or a narrow uplink, which one machine cannot imitate.
  public static func canReplay(_ regime: Regime) -> Bool {
    regime.stages.map(\.environment).allSatisfy {
      $0.sync <= Duration64.millisecond && $0.slowdownPercent == 100 && $0.uplinkBytesPerSecond == nil
    }
  }

  /// The number of devnets that `evaluate` runs.
  public var trials: Int { regimes.count * runs * policies.count }

  private var policies: [TuningModel?] { [model, nil, .fixed(fixed)] }

  /// Stops its nodes and removes their files when it ends, fails or is cancelled. `progress` gets the number of finished
  /// devnets once a second.
  public func evaluate(progress: @escaping @Sendable (Int) -> Void) async throws -> Evaluation {
    try await Self.reporting(to: progress, runAll)
  }

  /// Tells `progress` once a second how often `work` has called its argument.
  static func reporting<Value>(
    to progress: @escaping @Sendable (Int) -> Void, _ work: (@escaping @Sendable () -> Void) async throws -> Value
  ) async throws -> Value {
    let done: Counter = Counter()
    let ticker: Task<Void, any Error> = Task {
      while true {
        progress(done.value.load(ordering: .relaxed))
        try await Task.sleep(for: .seconds(1))
      }
    }
    defer { ticker.cancel() }
    return try await work { done.value.add(1, ordering: .relaxed) }
  }

  private final class Counter: Sendable {
    let value: Atomic<Int> = Atomic(0)
  }

  private func runAll(finished: @escaping @Sendable () -> Void) async throws -> Evaluation {
    let directory: String = try Self.makeDirectory()
    defer { rmdir(directory) }
    let validators: Int = regimes.map { $0.stages[0].environment.validators }.max() ?? 0
    let ports: [[UInt16]] = try policies.map { _ in try (0..<validators).map { _ in try Devnet.reservePort() } }
    // By policy, regime and run.
    var results: [[[MeasuredRun]]] = policies.map { _ in regimes.map { _ in [] } }
    // Runs are the outer loop, so that a machine that slows down affects all regimes alike.
    for run in 0..<runs {
      for (index, regime) in regimes.enumerated() {
        let seed: UInt64 = regime.seed(ofRun: run, from: seed)
        let script: TrialScript = TrialScript(stages: regime.stages, warmUp: RealTrial.warmUp, seed: seed)
        let trials: [RealTrial] = policies.indices.map {
          RealTrial(
            script: script, model: policies[$0],
            ports: Array(ports[$0].prefix(regime.stages[0].environment.validators)),
            directory: "\(directory)/\($0)", seed: seed)
        }
        for (policy, result) in try await measure(trials, first: run, finished) {
          results[policy][index].append(result)
        }
      }
    }
    return Evaluation(
      model: model.name, regimes: regimes.map(\.name), bestFixed: fixed, seed: seed, learned: results[0],
      heuristic: results[1], fixed: results[2], withoutVolatility: nil)
  }

  /// The policies take turns at starting first.
  private func measure(_ trials: [RealTrial], first: Int, _ finished: @escaping @Sendable () -> Void) async throws
    -> [(policy: Int, result: MeasuredRun)]
  {
    try await withThrowingTaskGroup(of: (policy: Int, result: MeasuredRun).self) { group in
      var results: [(policy: Int, result: MeasuredRun)] = []
      for policy in trials.indices.map({ ($0 + first) % trials.count }) {
        group.addTask {
          let result = try await trials[policy].run().part(in: RealTrial.warmUp..<Instant.max)
          finished()
          return (policy, result)
        }
        if isParallel {
          try await Task.sleep(for: Self.stagger)
        } else if let result = try await group.next() {
          results.append(result)
        }
      }
      for try await result in group { results.append(result) }
      return results
    }
  }

  static func makeDirectory() throws -> String {
    let parent: String = getenv("TMPDIR").map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
    var template: [CChar] = Array("\(parent)/novation-XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else {
      throw DevnetError(
        "cannot create a directory in \(printable(parent)): \(String(cString: strerror(errno))); set TMPDIR")
    }
    return String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}
