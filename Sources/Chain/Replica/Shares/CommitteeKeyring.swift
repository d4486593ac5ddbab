// This node's side of all committee keys (ASYNC-9), and the coin that follows from them (ASYNC-5).

import CommitteeKey
import Consensus
import Execution
import Primitives
import Sodium
import Threshold

/// Every `CommitteeKeySchedules` that it is given must be that of the final state.
struct CommitteeKeyring {
  private let identity: PublicKey
  /// In the order of `KeyPurpose.allCases`.
  private var holders: [CommitteeKeyHolder]
  /// The key of the coin that consensus has. A share is derived before its key becomes active and wiped afterwards, so the
  /// coin changes only with its key.
  private var coinKey: PublicKey?

  init(signer: Signer, keeper: ShareKeeper) {
    identity = signer.publicKey
    holders = KeyPurpose.allCases.map { CommitteeKeyHolder(purpose: $0, signer: signer, keeper: keeper) }
  }

  subscript(purpose: KeyPurpose) -> CommitteeKeyHolder {
    guard let holder: CommitteeKeyHolder = holders.first(where: { $0.purpose == purpose }) else {
      preconditionFailure("every purpose has a holder")
    }
    return holder
  }

  /// Whether this node has its share of `key`, whatever the purpose.
  func holdsShare(of key: ThresholdKey) -> Bool { holders.contains { $0.share(of: key) != nil } }

  /// Keeps and wipes secrets. Returns whether the keeper changed, and so must be durable before `entries` are sent.
  mutating func follow(_ schedules: CommitteeKeySchedules, seeds: SeedSource?) -> Bool {
    var hasChanged: Bool = false
    for place: Int in holders.indices {
      let schedule: CommitteeKeySchedule = schedules[holders[place].purpose]
      if schedule.hasStarted, holders[place].follow(schedule, seeds: seeds) { hasChanged = true }
    }
    return hasChanged
  }

  /// The ceremony messages and lost-share reports that are due.
  mutating func entries(
    in schedules: CommitteeKeySchedules, at now: ChainMoment, maySpeak: Bool, mayReport: Bool
  ) -> [CommitteeKeyEntry] {
    var entries: [CommitteeKeyEntry] = []
    for place: Int in holders.indices {
      let schedule: CommitteeKeySchedule = schedules[holders[place].purpose]
      guard !schedule.isIdle else { continue }
      if maySpeak { entries += holders[place].messages(in: schedule, at: now).map { .message(schedule.purpose, $0) } }
      if mayReport { entries += holders[place].reports(in: schedule, at: now).map { .lostShare($0) } }
    }
    return entries
  }

  /// Whether `active` is another key than at the last call of `makeCoin`.
  func isCoinOutdated(by active: ThresholdKey?) -> Bool { active?.publicKey != coinKey }

  /// Nil unless `active` belongs to the members of `committee`, which it does not after their last block.
  mutating func makeCoin(of active: ThresholdKey?, for committee: Committee) -> ThresholdCoin? {
    coinKey = active?.publicKey
    guard let active, active.members == committee.keys else { return nil }
    guard let place: Int = active.members.firstIndex(of: identity),
      let secret: SecretScalar = self[.coin].share(of: active)
    else { return ThresholdCoin(keys: active.keys, committee: committee.setHash) }
    return ThresholdCoin(
      keys: active.keys, committee: committee.setHash, validator: ValidatorIndex(truncatingIfNeeded: place),
      secret: secret)
  }
}
