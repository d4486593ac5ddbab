// The fault that gives `BadRepairHelper` something to lie about: a validator that loses its file of secrets.

import Primitives
import Sodium
import Threshold

extension Simulation {
  /// What a starting node finds in its file of secrets. Beside a lying helper the first validator finds nothing, provided
  /// that enough honest helpers remain. What it had kept is checked before it is lost.
  func keptSecrets(of host: SimulatedHost, activeKeys: GroupKeys?) -> ShareKeeper {
    let kept: ShareKeeper = host.secrets.flatMap { ShareKeeper(contents: $0) } ?? ShareKeeper()
    guard host.number == 0, host.isHonest, options.adversaries.count < options.f, options.joiners == 0,
      options.adversaries.contains(where: { $0.kind == .badRepairHelper }), let keys = activeKeys
    else { return kept }
    if let share = kept.share(of: keys.epoch), share.timesBase() != keys.verificationShare(of: 1) {
      violate("SHARE-3: a repaired share is right", "node \(host.number), epoch \(keys.epoch)")
    }
    host.secrets = nil
    return ShareKeeper()
  }
}
