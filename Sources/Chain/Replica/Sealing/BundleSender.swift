// When a validator releases its decryption shares (SEAL-7 of docs/spec/protocol/sealing.md).

import CommitteeKey
import Execution
import Primitives
import SealQueue
import Threshold
import Wire

/// Offers this validator's bundle for a locked batch until the state has it. Nothing here is durable, because a restarted
/// node finds the lock in its state and computes the same bytes again.
///
/// The caller must pass only a lock that is final: a bundle for any other batch could reveal orders that never execute.
struct BundleSender {
  /// How long a node waits for a lock to end that seems to be over already. The evidence may be wrong, so the wait is bounded.
  static let hesitation: Instant = Duration64.second
  /// How often it looks whether its lane has lost the entry.
  static let retryInterval: Instant = 250 * Duration64.millisecond

  private struct Offer {
    let closedHeight: Height
    let noticedAt: Instant
    var entry: [UInt8]?
    var retryAt: Instant = .min
  }

  private var offer: Offer?

  /// The entry to put in the own lane now, if any. Call `noteSubmitted` once the lane has it.
  ///
  /// - Parameters:
  ///   - seemsOver: other validators have stored later blocks, or this node has executed a later block that ends the lock.
  ///   - shares: without the key's share nothing is due here, and the holder reports the loss.
  mutating func dueEntry(
    for status: SealingStatus, as member: PublicKey, seemsOver: Bool, shares: borrowing CommitteeKeyHolder,
    at now: Instant
  ) -> [UInt8]? {
    guard let batch = status.batch, !status.hasBundle(of: member) else { return nil }
    let height: Height = batch.lock.height
    var current: Offer =
      offer.flatMap { $0.closedHeight == height ? $0 : nil } ?? Offer(closedHeight: height, noticedAt: now)
    defer { offer = current }
    guard now >= current.retryAt, !seemsOver || now >= current.noticedAt.saturatingAdding(Self.hesitation) else {
      return nil
    }
    if current.entry == nil, let holder = batch.key.participant(of: member), let secret = shares.share(of: batch.key),
      let bundle = batch.decryption.bundle(from: holder, share: secret)
    {
      current.entry = BundleEntry(closedHeight: height, bundle: bundle).wireBytes
    }
    if current.entry == nil { current.retryAt = now.saturatingAdding(Self.retryInterval) }
    return current.entry
  }

  mutating func noteSubmitted(at now: Instant) { offer?.retryAt = now.saturatingAdding(Self.retryInterval) }

  /// RECONF-2: the lanes start empty, so the entry is due again.
  mutating func changeCommittee() { offer?.retryAt = .min }
}
