// A hoster's copies of the disks of a whole committee, taken before its members were replaced (REKEY-4).
//
// The copies have every identity key and every share, so their owner can sign anything with the group key of that time, at any
// height. `RetiredDisks` turns such copies against a joining node, and this adversary turns them against verifiers.

package import Primitives
import Replica
import Sodium
package import Threshold

package struct RetiredShares {
  private struct UnusableCopy: Error {}

  private let chain: Digest
  private let keys: GroupKeys
  /// In the order of the committee.
  private let disks: [(identity: Signer, secrets: SecretBytes?)]

  /// Copies the disks of `members`, which must be the present committee in its order. Nil if there is no group key yet.
  package init?(copying members: [SimulatedHost]) {
    guard let schedule = members.first?.process?.replica.keySchedule, let active = schedule.active else { return nil }
    chain = schedule.chain
    keys = active
    disks = members.map { ($0.signer, $0.secrets) }
  }

  package var groupKey: PublicKey { keys.groupKey }

  /// Whether this machine's disk still has a share that the copies have too.
  package func isKept(by host: SimulatedHost) -> Bool {
    host.secrets.flatMap { ShareKeeper(contents: $0) }?.epochs.contains(keys.epoch) == true
  }

  /// A certificate of any state, such as one in which the forger's withdrawal is authorised.
  package func certify(_ root: Digest, at height: Height) throws -> GroupCertificate {
    let view: View = 1
    let statement = CertificateStatement(
      chain: chain, epoch: 0, view: view, height: height, headerHash: .zero, stateRoot: root)
    let signers = try (0..<Int(keys.threshold)).map(signer)
    let entries = try signers.enumerated().map { place, signer in
      guard let commitment = signer.prepare(view) else { throw UnusableCopy() }
      return SigningPlan.Entry(participant: Participant(place + 1), bootId: 1, commitment: commitment)
    }
    let plan = SigningPlan(keyEpoch: keys.epoch, view: view, entries: entries)
    var collector = ShareCollector(validators: disks.count)
    collector.prepare(statement, plan: plan, isFair: true, keys: keys, session: nil)
    for (place, signer) in signers.enumerated() {
      let share = try signer.sign(statement, plan: plan, isInHeader: true, headerView: view).get().share
      _ = collector.take(share.bytes.bytes, of: Participant(place + 1), root: root, block: .zero, view: view)
    }
    guard case .certificate(let certificate, _) = collector.certify(.zero) else { throw UnusableCopy() }
    return certificate
  }

  /// A succession as for a lost key, signed with all copied identity keys.
  package func endorse(replacing oldKey: PublicKey, by newKey: PublicKey, generation: UInt32) -> KeySuccession {
    var succession = KeySuccession(
      generation: generation, oldKey: oldKey, newKey: newKey, height: 1, committee: disks.map(\.identity.publicKey))
    let message = succession.signingBytes(chain: chain)
    succession.endorsements = disks.enumerated().map { place, disk in
      KeySuccession.Endorsement(validator: UInt16(place), signature: disk.identity.sign(message))
    }
    return succession
  }

  private func signer(_ place: Int) throws -> ThresholdSigner {
    guard let secrets = disks[place].secrets, let share = ShareKeeper(contents: secrets)?.share(of: keys.epoch) else {
      throw UnusableCopy()
    }
    return ThresholdSigner(
      keyEpoch: keys.epoch, participant: Participant(place + 1), threshold: Int(keys.threshold),
      participants: disks.count, groupKey: keys.groupKey, share: share, seed: SecretBytes(count: 32), bootId: 1)
  }
}
