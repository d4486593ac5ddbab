// The f members of a committee that pool their shares of the sealing key, and try to decrypt with one share more.

import CommitteeKey
import Primitives
import Sodium
import Threshold

final class Coalition {
  private struct Seat: Hashable {
    let member: Participant
    let key: PublicKey
  }

  private struct Use: Hashable {
    let seat: Seat
    let ephemeral: [UInt8]
  }

  private let byzantine: Set<PublicKey>
  private var keys: [PublicKey: ThresholdKey] = [:]
  /// Every version of each validator's file of secrets, oldest first. A corrupt member wipes nothing.
  private var files: [PublicKey: [[UInt8]]] = [:]
  /// The share behind each seat; nil where its member never had one.
  private var shares: [Seat: [UInt8]?] = [:]
  private var points: [Use: PointEncoding] = [:]

  init(byzantine: Set<PublicKey>) { self.byzantine = byzantine }

  func learn(_ key: ThresholdKey) { keys[key.publicKey] = key }

  func learn(secrets: SecretBytes, of identity: PublicKey) {
    files[identity, default: []].append(secrets.withBytes { Array($0) })
  }

  func isHonest(_ identity: PublicKey) -> Bool { !byzantine.contains(identity) }

  func honestMembers(of key: PublicKey) -> [PublicKey] { keys[key]?.members.filter(isHonest) ?? [] }

  /// The body, if `point` is the decryption share of `sender` for this envelope. Where fewer than f members are Byzantine,
  /// others than the sender join them.
  func read(
    _ envelope: DecryptionBatch.Envelope, key name: PublicKey, with point: PointEncoding, from sender: PublicKey
  ) -> [UInt8]? {
    guard let key: ThresholdKey = keys[name], let holder: Participant = key.participant(of: sender) else { return nil }
    let batch: DecryptionBatch = DecryptionBatch(id: .zero, keys: key.keys, envelopes: [envelope])
    let others: [PublicKey] = key.members.filter { $0 != sender }
    var pooled: [VerifiedShares] = []
    for identity in others.filter(byzantine.contains) + others.filter(isHonest) {
      guard pooled.count < key.threshold - 1 else { break }
      if let own: VerifiedShares = share(of: identity, in: key, for: envelope, batch) { pooled.append(own) }
    }
    return batch.open(with: pooled + [VerifiedShares(holder: holder, points: [point])])?.first ?? nil
  }

  private func share(
    of identity: PublicKey, in key: ThresholdKey, for envelope: DecryptionBatch.Envelope, _ batch: DecryptionBatch
  ) -> VerifiedShares? {
    guard let member: Participant = key.participant(of: identity) else { return nil }
    let use: Use = Use(seat: Seat(member: member, key: key.publicKey), ephemeral: Array(envelope.payload.prefix(32)))
    if points[use] == nil, let bytes: [UInt8] = secret(of: identity, in: key, at: use.seat),
      let secret: SecretScalar = SecretScalar(canonical: SecretBytes(copying: bytes))
    {
      points[use] = batch.bundle(from: member, share: secret)?.points.first
    }
    return points[use].map { VerifiedShares(holder: member, points: [$0]) }
  }

  private func secret(of identity: PublicKey, in key: ThresholdKey, at seat: Seat) -> [UInt8]? {
    if let known: [UInt8]? = shares[seat] { return known }
    var found: [UInt8]?
    for file in (files[identity] ?? []).reversed() where found == nil {
      guard let keeper: ShareKeeper = ShareKeeper(contents: SecretBytes(copying: file)),
        let share: SecretScalar = CommitteeKeyHolder.share(of: key, heldBy: identity, in: keeper)
      else { continue }
      found = share.withBytes { Array($0) }
    }
    shares[seat] = .some(found)
    return found
  }
}
