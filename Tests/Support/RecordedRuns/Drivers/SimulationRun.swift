// Runs of the block simulator, which reach the engine through its port.
//
//   world|interchain|books seed=N version=N [steps=N]   `WorldOptions.combined`, `interchain` and `privateBooks`. The networks end
//                                                       at this version, and begin earlier if the seed plans upgrades.
//   resumption seed=N version=N story=payouts|debtor|heldWithdrawal
//   correction seed=N version=N

import BlockSimulator
import Clearing
import Execution
import Primitives

struct SimulationRun {
  private let simulate: (@escaping BlockObserver) -> Void

  /// The simulations' own findings are left to their tests: an earlier version breaks some of the promises that they check.
  init(_ settings: inout RunSettings) throws(RunFault) {
    let seed = try settings.seed()
    let version = try settings.version()
    switch settings.kind {
    case "correction": simulate = { _ = CorrectionSimulation.run(seed: seed, version: version, observer: $0) }
    case "resumption":
      switch try settings.required("story", { $0 }) {
      case "payouts": simulate = { _ = ResumptionSimulation.run(seed: seed, version: version, observer: $0) }
      case "debtor": simulate = { _ = ResumptionSimulation.runWithDebtor(seed: seed, version: version, observer: $0) }
      case "heldWithdrawal":
        simulate = { _ = ResumptionSimulation.runWithHeldWithdrawal(seed: seed, version: version, observer: $0) }
      case let story: throw RunFault("there is no story \(story)")
      }
    default:
      var options = Self.world(settings.kind, seed: seed)
      options.lastVersion = version
      options.faultySteps = try settings.optional("steps") { Int($0) } ?? options.faultySteps
      simulate = { [options] in _ = WorldSimulation.run(options, observer: $0) }
    }
  }

  func play(_ recorder: Recorder) throws(RunFault) { simulate(recorder.observe) }

  private static func world(_ kind: String, seed: UInt64) -> WorldOptions {
    switch kind {
    case "interchain": .interchain(seed: seed)
    case "books": .privateBooks(seed: seed)
    default: .combined(seed: seed)
    }
  }
}

extension Recorder {
  func observe(_ block: SimulatedBlock, _ house: ClearingHouse) {
    record(block.executed.result, after: house, root: block.executed.stateRoot)
  }
}
