// What a run can exist for. Its description names them, and it fails if it does not reach them.

import Clearing
import Primitives
import SealQueue

public enum Situation: String, CaseIterable, Sendable {
  case liquidation, tearUp, waterfall, deferredGain, deferredWork
  case expiry, expiryOverSeveralBlocks, auction, sealedBatch, withdrawal, heldPayouts, outageAddOn
  case marketChange, marginNotice, measure, measureOnShard, offence, validatorChange, privateBook
  case upgrade, upgradeInLockedBatch, upgradeInWaitingBlock, upgradeInGrace, upgradeInLiquidation

  /// Those that a block's events and the state after it show.
  static func all(in events: [Event], after house: ClearingHouse) -> [Situation] {
    var found: Set<Situation> = []
    for event in events {
      switch event.kind {
      case .liquidation(let turn): found.insert(turn.stage == .tearUp ? .tearUp : .liquidation)
      case .waterfall: found.insert(.waterfall)
      case .expirySettled: found.insert(.expiry)
      case .settled: found.insert(.expiryOverSeveralBlocks)
      case .auctionEnded: found.insert(.auction)
      case .sealOpened: found.insert(.sealedBatch)
      case .withdrawalRequested: found.insert(.withdrawal)
      case .outageAddOn: found.insert(.outageAddOn)
      case .marketChange: found.insert(.marketChange)
      case .measure: found.insert(house.genesis.anchor == nil ? .measure : .measureOnShard)
      case .offence: found.insert(.offence)
      case .validatorChange: found.insert(.validatorChange)
      case .privateBook: found.insert(.privateBook)
      default: break
      }
    }
    // Only a payoff in a later block than its price counts.
    if found.contains(.expiry) { found.remove(.expiryOverSeveralBlocks) }
    if house.market.portfolios.deferrals.joined().contains(where: { $0.amount > 0 }) { found.insert(.deferredGain) }
    if house.hasDeferredWork { found.insert(.deferredWork) }
    if house.holdsPayouts { found.insert(.heldPayouts) }
    if house.marginNoticeEnd != nil { found.insert(.marginNotice) }
    return found.sorted { $0.rawValue < $1.rawValue }
  }

  /// What a new protocol version has met in its first block. `wasLocked` says whether a sealed batch was locked before that block.
  static func ofActivation(in house: inout ClearingHouse, wasLocked: Bool) -> [Situation] {
    var found: [Situation] = [.upgrade]
    if wasLocked { found.append(.upgradeInLockedBatch) }
    if wasLocked, let lock = house.sealLock, lock.height < house.height { found.append(.upgradeInWaitingBlock) }
    let graceEnd = house.instruments().compactMap { house.priceStanding(of: $0.id)?.graceUntil }.max()
    if let graceEnd, graceEnd > house.timestamp { found.append(.upgradeInGrace) }
    if house.liquidations().contains(where: { $0.stage != .warned }) { found.append(.upgradeInLiquidation) }
    return found
  }
}
