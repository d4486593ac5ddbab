// What a shard refuses. Its anchor must be able to replay any of its blocks in a dispute, so the size of its state and
// the work of a block are bounded (SHARD-5). Money, prices and listings come only from the anchor (SHARD-1, SHARD-2).

import Governance
import Ledger
import Primitives

enum ShardLimits {
  /// A record that holds a list counts as this many small ones.
  private static let largeRecordWeight: Int = 16

  static func isFull(trading: Trading, defaults: DefaultManagement, in market: MarketState) -> Bool {
    recordCount(trading: trading, defaults: defaults, in: market) >= Limits.maxShardRecords
  }

  /// Even a refused transaction leaves a record of its nonce, so this comes before the nonce is used. A validator's
  /// delivery always gets in.
  static func admit(_ sent: Transaction, trading: Trading, defaults: DefaultManagement, in market: MarketState)
    throws(Rejection)
  {
    let records = recordCount(trading: trading, defaults: defaults, in: market) + market.commands.weight
    guard records >= 2 * Limits.maxShardRecords else { return }
    guard sent.actions[0].portRequest?.system == .delivery, market.rulebook.committee.place(of: sent.signer) != nil
    else { throw Rejection(.shardFull) }
  }

  static func check(_ action: Action, trading: Trading, defaults: DefaultManagement, in market: MarketState)
    throws(Rejection)
  {
    guard market.blockWork < Limits.maxShardWork else { throw Rejection(.shardFull) }
    switch action {
    case .observe: if !Mutant.has(.shardAcceptsObservations) { throw Rejection(.notOnShard) }
    case .deposit, .withdraw, .closeWithdrawal, .attest, .list, .setState, .setListingRule, .measure,
      .proposeChange(.attestationKey):
      throw Rejection(.notOnShard)
    // Closing a position at once leaves no new record, so it works on a full shard too.
    case .place(let order) where order.reduceOnly && order.timeInForce.isImmediate: break
    case .place, .placeInVolatility, .quote, .trigger, .linked, .negotiate, .createCombo, .openSubAccount, .delegate,
      .transferPositions, .acceptPositions, .protect, .postBond, .lease(span: 1...):
      if isFull(trading: trading, defaults: defaults, in: market) { throw Rejection(.shardFull) }
    default: break
    }
  }

  /// The records that traders can multiply.
  private static func recordCount(trading: Trading, defaults: DefaultManagement, in market: MarketState) -> Int {
    var count = trading.tables.orders.count + trading.tables.triggers.count + trading.tables.icebergs.count
    count += trading.tables.links.count + trading.tables.signers.count + trading.tables.protections.count
    count += trading.tables.turnovers.count + trading.tables.leases.count
    count += market.portfolios.tables.accounts.count + market.portfolios.tables.subAccounts.count
    count += market.portfolios.tables.positions.count + market.portfolios.tables.riskRecords + defaults.bystanderRecords
    let large =
      market.delegations.tables.delegations.count + trading.tables.acceptances.count + trading.tables.volatilities.count
    return count + largeRecordWeight * (large + trading.tables.keyLeases.count)
  }
}
