// The anchor's end of the home links: each shard's queue of messages (SHARD-3), and the price bulletin (SHARD-2).

import Clearing
import Interchain
import Ledger
import Primitives

struct HomeQueues: StateTables {
  private var messages: Table<ShardNumberKey, HomeMessage> = Table(id: ShardTable.messages, since: 2)
  private var bulletins: Table<SingletonKey, PriceBulletin> = Table(id: ShardTable.bulletin, since: 2)

  mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&messages), visitor.list(&bulletins))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  func message(_ shard: Digest, number: UInt64) -> HomeMessage? { messages[ShardNumberKey(shard, number)] }

  /// Of the messages of all shards.
  var count: Int { messages.count }

  var bulletin: PriceBulletin? { bulletins[SingletonKey()] }

  // MARK: Users' messages

  mutating func deposit(
    _ amount: Amount, from sender: PortSender, to shard: inout ShardRecord, in block: inout AnchorBlock
  ) throws(Rejection) {
    guard amount > 0, amount <= Limits.maxDeposits - shard.vault.deposited else { throw Rejection(.badAmount) }
    try chargeFee(to: sender.account, for: shard, in: &block)
    try block.house.escrow(amount, from: sender.account)
    shard.vault.deposited += amount
    send(.deposit(owner: AccountID(sender.key), amount: amount), to: &shard, in: &block)
  }

  mutating func force(
    _ action: ForcedAction, subAccount: SubAccountNumber, from sender: PortSender, to shard: inout ShardRecord,
    in block: inout AnchorBlock
  ) throws(Rejection) {
    guard action.isWithinLimits, subAccount <= Limits.maxSubAccounts else { throw Rejection(.badTerms) }
    try chargeFee(to: sender.account, for: shard, in: &block)
    let owner: AccountID = AccountID(sender.key)
    let account: AccountID = subAccount == 0 ? owner : AccountID(subAccount: subAccount, of: owner)
    send(.forced(account: account, action), to: &shard, in: &block)
  }

  private func chargeFee(to account: AccountID, for shard: ShardRecord, in block: inout AnchorBlock) throws(Rejection) {
    try shard.requireOpen()
    guard shard.queue.count < ShardLimits.userMessagesMax else { throw Rejection(.limitReached) }
    let fee: Amount = shard.messageFee
    if fee > 0 { try block.house.pay(fee, from: account, for: .congestionFee) }
  }

  // MARK: The anchor's own messages

  mutating func announce(_ updates: [MarketUpdate], to shard: inout ShardRecord, in block: inout AnchorBlock) {
    for first in stride(from: 0, to: updates.count, by: ShardLimits.updatesPerMessageMax) {
      send(.market(Array(updates[first...].prefix(ShardLimits.updatesPerMessageMax))), to: &shard, in: &block)
    }
  }

  /// A tick gives an idle shard something to answer, and with it prices that it must take.
  mutating func tickIfDue(_ shard: inout ShardRecord, in block: inout AnchorBlock) {
    guard block.now - shard.lastSentAt >= shard.terms.periods.tick, shard.queue.count < ShardLimits.userMessagesMax
    else { return }
    send(.tick, to: &shard, in: &block)
  }

  mutating func updateBulletin(isNeeded: Bool, in block: borrowing AnchorBlock) {
    if !isNeeded {
      bulletins.remove(SingletonKey())
    } else if bulletins.count == 0 || block.house.hasNewPrices {
      bulletins.put(PriceBulletin(height: block.house.height, feeds: block.house.feeds), for: SingletonKey())
    }
  }

  private mutating func send(_ body: HomeMessage.Body, to shard: inout ShardRecord, in block: inout AnchorBlock) {
    invariant(shard.status == .open || shard.status == .closed, "a message for a shard whose queue is fixed")
    invariant(!messages.contains(ShardNumberKey(shard.id, shard.messagesSent)), "a message's number was used twice")
    let message: HomeMessage = HomeMessage(sentAt: block.house.time, body: body)
    messages.put(message, for: ShardNumberKey(shard.id, shard.messagesSent))
    block.emit(.shardMessageSent, shard, number: shard.messagesSent, account: message.account, amount: message.amount)
    shard.messagesSent += 1
    shard.lastSentAt = block.now
  }

  // MARK: Answers

  /// SHARD-10: the certificate shows that the message could be delivered, so a lost group key starts no clock.
  func giveNotice(
    of number: UInt64, proof: CertifiedRecords, to shard: inout ShardRecord, in block: borrowing AnchorBlock
  )
    throws(Rejection)
  {
    try shard.requireOpen()
    guard number >= shard.posted.messagesExecuted else { throw Rejection(.alreadyDecided) }
    guard number >= shard.messagesNoticed else { throw Rejection(.alreadyExists) }
    guard let message = message(shard.id, number: number) else { throw Rejection(.unknownPacket) }
    guard let key = block.context.groupKey,
      proof[.homeMessage(shard.id, number: number)]?.decode(HomeMessage.self) == message
    else { throw Rejection(.badProof) }
    try proof.verify(chain: block.house.chain, groupKey: key)
    shard.haltClock.giveNotice(of: number + 1, at: block.now, periods: shard.terms.periods)
  }

  /// Deletes messages that an accepted checkpoint has executed.
  mutating func forget(_ numbers: Range<UInt64>, of shard: Digest) {
    for number in numbers { messages.remove(ShardNumberKey(shard, number)) }
  }
}
