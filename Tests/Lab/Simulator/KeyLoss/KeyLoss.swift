// Runs in which more shares are lost than the group key tolerates (docs/spec/cryptography/threshold.md).

import Clearing
import Governance
public import Primitives
import Replica
import Threshold

public struct KeyLossOptions: Sendable, CustomStringConvertible {
  /// The shares are lost at the first opportunity from this time on.
  public var at: Instant
  /// The genesis parameters.
  public var epochSeconds: Int64
  public var rekeySeconds: Int64

  public var description: String {
    "shares lost after \(at / Duration64.millisecond) ms; epochSeconds \(epochSeconds), rekeySeconds \(rekeySeconds)"
  }

  var parameters: [ParameterValue] {
    [ParameterValue(.epochSeconds, epochSeconds), ParameterValue(.rekeySeconds, rekeySeconds)]
  }
}

extension SimulationOptions {
  /// `resharing` with epochs of a minimum length, and one moment at which too many validators lose their share files.
  public static func rekey(seed: UInt64, validators: Int? = nil, duration: Instant = 120 * Duration64.second) -> Self {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.keyLoss.rawValue)
    var options: SimulationOptions = resharing(seed: seed, validators: validators, duration: duration)
    options.family = .rekey
    options.keyLoss = KeyLossOptions(
      at: random.between(1, max(1, options.duration / 2)), epochSeconds: random.between(0, 60),
      rekeySeconds: random.between(1, 40))
    return options
  }
}

/// The fault: one validator more than the key tolerates restarts without its share file, all at once.
final class KeyLoss {
  private let plan: KeyLossOptions
  private var hasStruck: Bool = false

  init(_ plan: KeyLossOptions) { self.plan = plan }

  /// Called a few times a second.
  func tick(_ simulation: Simulation) {
    guard !hasStruck, simulation.now >= plan.at, !simulation.isProbingLiveness, !simulation.isEnding else { return }
    let holders: [SimulatedHost] = simulation.honest.filter { $0.process?.replica.holdsShare == true }
    guard let keys = holders.first?.process?.replica.groupKeys else { return }
    let needed: Int = keys.publicShares.count - Int(keys.threshold) + 1
    guard holders.count >= needed else { return }
    hasStruck = true
    for host in holders.prefix(needed) {
      simulation.crash(host, for: simulation.faultRandom.between(10, 3_000) * Duration64.millisecond)
      host.secrets = nil
    }
  }
}
