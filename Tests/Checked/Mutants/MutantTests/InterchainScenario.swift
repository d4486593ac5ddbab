// The smallest multi-network run in which each mutant of swaps, links and shards shows, and the rule that it must break.

import BlockSimulator
import Primitives

struct InterchainScenario: Sendable {
  let rule: String
  var networks: Int = 1
  var shard: ShardOptions?
  var incident: Incident?

  /// With a mutant, only a violation of `rule` counts.
  func violation(seed: UInt64, isMutated: Bool) -> String? {
    let options = WorldOptions(
      seed: seed, networks: networks, shards: shard.map { [$0] } ?? [], incidents: incident.map { [(22, $0)] } ?? [])
    return WorldSimulation.run(options).violations.first { !isMutated || $0.rule == rule }?.description
  }

  private static func link(_ rule: String, _ incident: Incident? = nil) -> Self {
    Self(rule: rule, networks: 2, incident: incident)
  }

  private static func shard(
    _ rule: String, _ conduct: ShardConduct = .honest, hasTraitor: Bool = false, _ incident: Incident? = nil
  ) -> Self {
    Self(rule: rule, shard: ShardOptions(conduct, hasTraitor: hasTraitor), incident: incident)
  }

  static let killers: [Mutant: InterchainScenario] = [
    .swapRefundedEarly: Self(rule: "SWAP-1"),
    .swapPreimageUnchecked: Self(rule: "SWAP-1"),

    .peerCertificateUnchecked: link("LINK-2"),
    .peerPathUnchecked: link("LINK-2"),
    .peerSuccessionUnchecked: link("LINK-11"),
    .peerSuccessionUncertified: link("LINK-14", .handOvers(network: 1, count: 1)),
    .retiredPeerKeyTrusted: link("LINK-14", .handOvers(network: 1, count: 1)),
    .retiredPeerCommitteeKept: link("LINK-14", .handOvers(network: 1, count: 1)),
    .peerConflictIgnored: link("LINK-10", .conflict),
    .packetRepeatable: link("LINK-4"),
    .packetLinkUnchecked: link("LINK-2"),
    .packetDeadlineIgnored: link("LINK-4"),
    .arrivalUnaccepted: link("LINK-7"),
    .answerNumberUnchecked: link("LINK-4"),
    .linkAllowanceIgnored: link("LINK-9", .forgery),

    .shardAcceptsObservations: shard("SHARD-2"),
    .homeMessageRepeatable: shard("SHARD-3"),
    .claimUnderPostedRoot: shard("SHARD-7"),
    .claimRepeatable: shard("SHARD-7"),
    .checkpointWithoutQuorum: shard("SHARD-4", hasTraitor: true),
    .postedWithoutQuorum: shard("SHARD-6", .withholdsData),
    .acceptedBeforeWindow: shard("SHARD-7"),
    .acceptedWhileChallenged: shard("SHARD-8", .mints),
    .verdictWithoutQuorum: shard("SHARD-8", .mints),
    .signersNotSlashed: shard("SHARD-9", .mints),
    .doubleCheckpointUnpunished: shard("SHARD-9", .equivocates),
    .shardHaltIgnored: shard("SHARD-10", .halts),
    .replaySkipsSignatures: shard("SHARD-8", .forgesSignatures),
    .replaySkipsRoot: shard("SHARD-8", .mints),
    .exitIgnoresShortfall: shard("SHARD-11", .halts, .priceGap),
    .exitFundRanksEqually: shard("SHARD-11", .halts, .priceGap),
  ]
}
