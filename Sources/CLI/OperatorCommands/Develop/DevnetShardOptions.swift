// The shard options of `novation devnet up`.

import ArgumentParser
import CommandKit
import DevTools
import Shards

struct DevnetShardOptions: ParsableArguments {
  @Option(
    help: """
      Make a new network the anchor of 1 to 8 shards, each with its validators, a relayer, signers, attesters and a \
      watcher.
      """)
  var shards: Int?
  @Option(help: "Validators of each shard, 1 to 31. (default: as many as the anchor has)") var shardValidators: Int?
  @OptionGroup var periods: ShardPeriodOptions

  func validate() throws {
    if shards == nil, shardValidators != nil || periods.isGiven {
      throw ValidationError("--shard-validators and the periods need --shards.")
    }
    if let shards, !(1...ShardLimits.activeShardsMax).contains(shards) {
      throw ValidationError("--shards is \(shards), but must be from 1 to \(ShardLimits.activeShardsMax).")
    }
    if let shardValidators, !(1...31).contains(shardValidators) {
      throw ValidationError("--shard-validators is \(shardValidators), but must be from 1 to 31.")
    }
  }

  func plan(anchorValidators: Int) throws -> DevnetShardPlan? {
    try plan(validators: anchorValidators, periods: DevnetShardPlan.standardPeriods)
  }

  /// Whether the options ask for something else than an existing network has.
  func conflicts(with existing: DevnetShardPlan?) -> Bool {
    guard shards != nil else { return false }
    guard let existing else { return true }
    return (try? plan(validators: existing.validators, periods: existing.periods)) != existing
  }

  private func plan(validators: Int, periods defaults: ShardPeriods) throws -> DevnetShardPlan? {
    try shards.map {
      DevnetShardPlan(count: $0, validators: shardValidators ?? validators, periods: try periods.replacing(defaults))
    }
  }
}
