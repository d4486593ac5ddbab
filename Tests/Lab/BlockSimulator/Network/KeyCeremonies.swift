// Real key generation for a simulated shard. Its committee can change only through blocks that a replay reproduces.

import ChainModel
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

  /// REKEY-5, by seat: each member's signature on the succession, and the old key's certificate of it. `prove` gives the succession
  /// from the newest block, under any signature.
  func retirementEntries(
    for schedule: KeySchedule, members: [Signer], prove: (_ oldKey: PublicKey) -> CertifiedSuccession
  ) -> [[[UInt8]]] {
    guard let succession = schedule.proposedSuccession else { return [] }
    var entries = members.map { [SuccessionVote(for: succession, chain: schedule.chain, signer: $0).entry] }
    guard schedule.uncertifiedSuccession != nil, let keys = schedule.active else { return entries }
    var certified = prove(succession.oldKey)
    let block = certified.certificate
    let statement = CertificateStatement(
      chain: schedule.chain, epoch: block.epoch, view: block.view, height: block.height, headerHash: block.headerHash,
      stateRoot: block.stateRoot)
    guard let signature = sign(statement.message, with: keys, holders: members) else { return entries }
    certified.certificate = GroupCertificate(statement, signature: signature)
    entries[0].append(SuccessionEntry.encode(certified))
    return entries
  }

  /// An Ed25519 signature of the generated key. One party has all shares here, so it interpolates the secret instead of running FROST.
  private func sign(_ message: [UInt8], with keys: GroupKeys, holders: [Signer]) -> Signature? {
    let seats = holders.indices.filter { keepers[holders[$0].publicKey]?.epochs.contains(keys.epoch) == true }
    guard let weights = try? LagrangeCoefficients(seats.map { Participant($0 + 1) }) else { return nil }
    var secret = Scalar25519.zero
    for (seat, weight) in zip(seats, weights.values) {
      guard let share = keepers[holders[seat].publicKey]?.share(of: keys.epoch) else { return nil }
      let bytes = share.withBytes { Array($0) }
      secret = secret + weight * Scalar25519(reducing: bytes + [UInt8](repeating: 0, count: 32))
    }
    let nonce = SecretScalar(
      seed: SecretBytes(copying: secret.bytes.bytes), domain: "simulated nonce", context: message)
    let commitment = nonce.timesBase().bytes
    let challenge = Scalar25519(hashing: commitment, keys.groupKey.bytes, message)
    let nonceValue = Scalar25519(reducing: nonce.withBytes { Array($0) } + [UInt8](repeating: 0, count: 32))
    return Signature(commitment + (nonceValue + challenge * secret).bytes.bytes)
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
