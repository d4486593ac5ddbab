// Real key generation for a simulated shard. Its committee can change only through blocks that a replay reproduces.

import Execution
import Primitives
import Sodium
import Threshold

/// Plays every validator's part.
final class KeyCeremonies {
  private var running: Digest?
  private var parties: [(key: PublicKey, party: KeyGenerationParty)] = []
  private var keepers: [PublicKey: ShareKeeper] = [:]

  /// The lane entries with which the validators answer the state after the newest block.
  func entries(for schedule: KeySchedule, signers: [PublicKey: Signer]) -> [[UInt8]] {
    guard let generation = schedule.running else { return [] }
    let ceremony: Ceremony = generation.ceremony
    if running != ceremony.id { join(ceremony, signing: schedule.active?.epoch, signers: signers) }
    for (key, party) in parties {
      guard let share = party.share(generation) else { continue }
      keepers[key]?.adopt(share, epoch: ceremony.epoch, needed: schedule.active.map { [$0.epoch] } ?? [])
    }
    return parties.flatMap { $0.party.messages(generation) }.map(KeyMessageEnvelope.encode)
  }

  private func join(_ ceremony: Ceremony, signing epoch: Epoch?, signers: [PublicKey: Signer]) {
    running = ceremony.id
    parties = []
    for key in ceremony.dealers + ceremony.recipients.filter({ !ceremony.dealers.contains($0) }) {
      guard let signer = signers[key] else { continue }
      let keeper: ShareKeeper = keepers[key] ?? ShareKeeper()
      keepers[key] = keeper
      let seed: SecretBytes = Blake2b.hash(ceremony.id.bytes + key.bytes).bytes.withUnsafeBytes(
        SecretBytes.init(copying:))
      let party: KeyGenerationParty = KeyGenerationParty(
        ceremony, signer: signer, seed: seed, oldShare: keeper.share(of: epoch ?? .max))
      parties.append((key, party))
    }
  }
}
