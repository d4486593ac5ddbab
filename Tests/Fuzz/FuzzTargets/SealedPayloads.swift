// Sealing: any bytes as a payload, a padded body, a share bundle or stored shares, against one batch of two envelopes.

import Primitives
import Sodium
import Threshold
import Wire

/// Sealed to the key of `SigningSample`, of which three holders open.
private struct SealingSample: Sendable {
  static let made: SealingSample = SealingSample()
  static let label: [UInt8] = [1, 2, 3]
  static let bodies: [[UInt8]] = [[4, 5], [UInt8](repeating: 6, count: 300)]

  let payloads: [[UInt8]]
  let batch: DecryptionBatch
  let bundles: [ShareBundle]
  let shares: [VerifiedShares]

  init(
    payloads: [[UInt8]] = bodies.compactMap {
      try? SealedPayload(sealing: $0, label: label, key: SigningSample.made.keys.groupKey, seed: SecretBytes(count: 32))
        .bytes
    }
  ) {
    let batch: DecryptionBatch = DecryptionBatch(
      id: Market.chain, keys: SigningSample.made.keys,
      envelopes: payloads.map { DecryptionBatch.Envelope(label: Self.label, payload: $0) })
    self.payloads = payloads
    self.batch = batch
    bundles = (1...3 as ClosedRange<Participant>).compactMap { holder in
      guard let share = SecretScalar(canonical: SigningSample.made.secrets[Int(holder) - 1]) else { return nil }
      return batch.bundle(from: holder, share: share)
    }
    shares = zip(bundles, 1...3).compactMap { batch.verify($0, from: $1) }
    precondition(shares.count == 3, "a payload stalls its batch")
  }
}

extension FuzzTarget {
  static let sealedPayloads: [FuzzTarget] = [
    FuzzTarget("sealed-payload", seeds: { SealingSample.made.payloads }) { bytes in
      let known: [[UInt8]] = SealingSample.made.payloads
      if let payload = SealedPayload(bytes) {
        precondition(payload.bytes == bytes, "two byte strings stand for one payload")
        let isValid: Bool = payload.isValid(label: SealingSample.label, key: SigningSample.made.keys.groupKey)
        precondition(isValid == known.contains(bytes), "a forged proof")
      }
      let sample: SealingSample = SealingSample(payloads: [bytes, known[0]])
      precondition(sample.batch.open(with: sample.shares)?[1] == SealingSample.bodies[0], "a neighbour is spoiled")
    },
    FuzzTarget("seal-padding", seeds: { SealingSample.bodies.compactMap(SealPadding.pad) }) { bytes in
      guard let body = SealPadding.unpad(bytes), let padded = SealPadding.pad(body) else { return }
      precondition(bytes == padded + repeatElement(0, count: bytes.count - padded.count), "padding carries data")
    },
    decoder("share-bundle", { SealingSample.made.bundles }) { (bundle: ShareBundle) in
      let sample: SealingSample = SealingSample.made
      guard let shares = sample.batch.verify(bundle, from: 1) else { return }
      precondition(sample.batch.open(with: [shares] + sample.shares[1...]) == SealingSample.bodies, "a wrong share")
    },
    decoder("verified-shares", { SealingSample.made.shares }) { (shares: VerifiedShares) in
      let opened: [[UInt8]?] = SealingSample.made.batch.open(with: [shares] + SealingSample.made.shares[1...]) ?? []
      precondition(zip(opened, SealingSample.bodies).allSatisfy { $0 == nil || $0 == $1 }, "a wrong plain text")
    },
  ]
}
