// Connects `CommitteeKeyring` to the replica's lane, consensus and effects.

public import CommitteeKey
import Consensus
import Execution
import Gossip
import Primitives
import Sodium
import Threshold

extension Replica {
  /// A node further behind than this would speak only in ceremonies that are over.
  static let ceremonyLagMax: Height = 1024

  /// The active coin key of the final state.
  public var coinKey: ThresholdKey? { system.finalCoinKeys.active }

  /// Whether this node has its share of a sealing key or a coin key.
  public func holdsShare(of key: ThresholdKey) -> Bool { keyring.holdsShare(of: key) }

  /// PACE-3
  var isMakingCommitteeKey: Bool { executor.committeeKeysNeedBlocks }

  /// After each final block. What a full lane refuses is sent again like anything else that the chain lacks.
  mutating func holdCommitteeKeys(after header: Header, at now: Moment, into effects: inout [Effect]) {
    guard confirmation.isConfirmed else { return }
    let schedules: CommitteeKeySchedules = system.finalCommitteeKeys
    let isNearTip: Bool = networkHeight < header.height.saturatingAdding(Self.ceremonyLagMax)
    if keyring.follow(schedules, seeds: isNearTip ? certifier.source : nil) {
      effects.append(.keepSecrets(certifier.keeper.contents))
    }
    if keyring.isCoinOutdated(by: schedules[.coin].active) { giveCoin(at: now) }
    guard !ordering.isLaneSuspended, !isCommitteeOver else { return }
    let entries: [CommitteeKeyEntry] = keyring.entries(
      in: schedules, at: ChainMoment(height: header.height, time: header.timestamp), maySpeak: isNearTip,
      mayReport: role.isValidator && !isBehind)
    for bytes in entries.map(\.entry) {
      if !role.isValidator {
        sendThroughValidators(bytes, into: &effects)
      } else if lanes.canAccept(bytes: bytes.count) {
        ordering.stepLanes(.submit(transaction: bytes, isMoreComing: false), at: now)
      }
    }
  }

  /// ASYNC-5: to each new `Consensus`, and whenever the final state has another coin key.
  mutating func giveCoin(at now: Moment) {
    let active: ThresholdKey? = coinKey
    let coin: (any LeaderCoin)? = keyring.makeCoin(of: active, for: committee)
    ordering.stepConsensus(.coin(coin.map { settings.wrapCoin?($0) ?? $0 }), at: now)
  }

  /// Whether this is a message that a running ceremony awaits from a successor, who has no lane yet.
  func isCommitteeKeyMessageOfSuccessor(_ bytes: [UInt8]) -> Bool {
    guard case .message(let purpose, let message)? = CommitteeKeyEntry(entry: bytes),
      let ceremony = system.finalCommitteeKeys[purpose].ceremony, let sender = ceremony.state.awaitedSender(of: message)
    else { return false }
    return !committee.keys.contains(sender) && scheme.verify(message.signature, message.signingBytes, by: sender)
  }
}
