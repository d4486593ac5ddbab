// The validators' part in sealed orders: they make the key in real ceremonies, and release their shares of a locked batch.

import CommitteeKey
import Execution
import Primitives
import SealQueue
import Sodium
import Threshold
import Wire

struct SealingHolders {
  private var holders: [PublicKey: (keys: CommitteeKeyHolder, seeds: SeedSource)] = [:]
  private var incarnations: Int = 0

  /// Every validator loses its disk.
  mutating func forgetShares() { holders = [:] }

  /// By seat: the lane entries with which the members answer a final state. At most `bundles` of them release their shares.
  mutating func entries(
    for schedule: CommitteeKeySchedule, batch: LockedBatch?, bundles: Int, members: [Signer], at now: ChainMoment
  ) -> [[[UInt8]]] {
    guard !schedule.isIdle else { return [] }
    var wanted = min(bundles, batch?.key.threshold ?? 0)
    let decryption = wanted > 0 ? batch?.decryption : nil
    return members.map { member in
      var (keys, seeds) = holders[member.publicKey] ?? newHolder(member)
      _ = keys.follow(schedule, seeds: seeds)
      var entries = keys.messages(in: schedule, at: now).map { CommitteeKeyEntry.message(.sealing, $0).entry }
      entries += keys.reports(in: schedule, at: now).map { CommitteeKeyEntry.lostShare($0).entry }
      if wanted > 0, let batch, let holder = batch.key.participant(of: member.publicKey),
        let share = keys.share(of: batch.key), let bundle = decryption?.bundle(from: holder, share: share)
      {
        entries.append(BundleEntry(closedHeight: batch.lock.height, bundle: bundle).wireBytes)
        wanted -= 1
      }
      holders[member.publicKey] = (keys, seeds)
      return entries
    }
  }

  private mutating func newHolder(_ member: Signer) -> (keys: CommitteeKeyHolder, seeds: SeedSource) {
    incarnations += 1
    let seed = Blake2b.hash(member.publicKey.bytes + Array("\(incarnations)".utf8))
    return (
      CommitteeKeyHolder(purpose: .sealing, signer: member, keeper: ShareKeeper()),
      SeedSource(SecretBytes(copying: seed.bytes))
    )
  }
}
