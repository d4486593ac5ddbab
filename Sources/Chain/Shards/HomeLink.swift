// A shard's side of the shard protocol (docs/spec/networks/shards.md): it executes what the anchor has certified, and counts what
// each owner sends home. It sends no answers: the anchor reads these records under accepted roots.

public import Clearing
public import Interchain
public import Ledger
public import Primitives
import Sodium
import Threshold
import Wire

public struct HomeLink: StateTables, HomeReader {
  private var records: Table<SingletonKey, HomeRecord> = Table(id: ShardTable.home, since: 2)
  private var totals: Table<AccountKey, TotalRecord> = Table(id: ShardTable.sentHome, since: 2)
  private var pins: Table<SingletonKey, PeerPin> = Table(id: ShardTable.anchorPin, since: 2)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (visitor.list(&records), visitor.list(&totals), visitor.list(&pins))
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }
}

extension HomeLink {
  /// Empty tables. The unused parameter keeps the synthesized initializers.
  public init(_: Void = ()) { self.init() }

  public private(set) var record: HomeRecord {
    get { records[SingletonKey()] ?? HomeRecord() }
    set { records.put(newValue, for: SingletonKey()) }
  }

  /// Nil before the first delivery.
  public var pin: PeerPin? { pins[SingletonKey()] }

  public func sentHome(by owner: AccountID) -> Amount { totals[AccountKey(owner)]?.amount ?? 0 }

  /// A shard keeps nothing in escrow.
  public var escrowed: Int128 { 0 }

  /// The first contradiction among the records between two blocks. It is no assertion, because a forged state may be replayed.
  public var inconsistency: String? {
    var sum: Int128 = 0
    totals.forEach { _, _, total in sum += Int128(total.amount) }
    guard sum == Int128(record.sentHome) else { return "the owners' totals differ from what the shard has sent home" }
    guard record.sentHome <= record.received else { return "the shard has sent home more than it received" }
    return record.pending.isEmpty ? nil : "a delivered message was not executed in its block"
  }

  // MARK: Requests

  /// The caller rolls the tables back if this throws.
  public mutating func run(
    _ request: PortRequest, from sender: PortSender, in context: InterchainContext, house: inout HousePort
  ) throws(Rejection) {
    guard let anchor = house.genesis.anchor else { throw Rejection(.wrongPeer) }
    guard request.system == .delivery else {
      guard case .sendHome(let amount) = try request.decode(ShardAction.self) else { throw Rejection(.notOnShard) }
      return try sendHome(amount, from: sender.account, house: &house)
    }
    var pin: PeerPin = pin ?? PeerPin(chain: anchor.chain, groupKey: anchor.groupKey)
    switch try request.decode(ShardDelivery.self) {
    case .records(let records): try receive(records, pin: &pin, house: &house)
    case .succession(let succession):
      house.charge(signatures: succession.endorsements.count)
      try pin.follow(succession, now: house.time, scheme: context.scheme, under: house.rules)
    case .catchUp(let succession, let proof):
      guard house.rules.provesMissedCommittees else { throw Rejection(.malformed) }
      house.charge(signatures: succession.endorsements.count + 1)
      pin.catchUp(with: succession, by: proof, now: house.time)
      try pin.follow(succession, now: house.time, scheme: context.scheme, under: house.rules)
    case .follow(let succession):
      guard house.rules.retiresGroupKeys else { throw Rejection(.malformed) }
      try pin.follow(succession)
    }
    if pin != self.pin { pins.put(pin, for: SingletonKey()) }
  }

  private mutating func receive(_ records: CertifiedRecords, pin: inout PeerPin, house: inout HousePort)
    throws(Rejection)
  {
    var home: HomeRecord = record
    let messages: [HomeMessage] = try Self.newMessages(in: records, after: home, shard: house.chain)
    // SHARD-2: no message comes without the prices of its certificate, which are as new as those at its sending.
    guard let time = records.time, let bulletin = records[.priceBulletin]?.decode(PriceBulletin.self) else {
      throw Rejection(.malformed)
    }
    // Since version 3, a shard takes what depends on past prices from its anchor (SHARD-12).
    let takesHistory = house.rules.shardsTakeAnchorHistory && !Mutant.has(.shardKeepsOwnHistory)
    let history = takesHistory ? try Self.history(in: records) : nil
    // A shard whose clock lags would otherwise take old prices for fresh ones for as long as it likes.
    guard time <= house.time.saturatingAdding(ShardLimits.clockSkew) else { throw Rejection(.tooEarly) }
    try pin.verify(records)
    let isRefreshed: Bool = pin.refresh(from: records, now: house.time)
    let hasNewPrices: Bool = bulletin.height > home.bulletinHeight
    guard isRefreshed || hasNewPrices || !messages.isEmpty else { throw Rejection(.alreadyRelayed) }

    for case .market(let updates) in messages.map(\.body) { for update in updates { house.mirror(update) } }
    house.mirror(bulletin.feeds, history: history)
    home.messagesExecuted += UInt64(messages.count)
    home.pending += messages
    home.bulletinHeight = max(home.bulletinHeight, bulletin.height)
    home.anchorTime = max(home.anchorTime, time)
    record = home
  }

  /// SHARD-12: no relayer may leave it out. Nil if the anchor has none, which is so before version 3.
  private static func history(in records: CertifiedRecords) throws(Rejection) -> PriceHistory? {
    guard let entry = records[.priceHistory] else { throw Rejection(.malformed) }
    guard entry.value != nil else { return nil }
    guard let history = entry.decode(PriceHistory.self) else { throw Rejection(.malformed) }
    return history
  }

  /// Skips the messages that are already executed, so that relayers may overlap.
  private static func newMessages(in records: CertifiedRecords, after home: HomeRecord, shard: Digest) throws(Rejection)
    -> [HomeMessage]
  {
    let entries: [CertifiedRecords.Entry] = records.entries.filter { $0.name.table == ShardTable.messages }
    guard entries.count <= ShardLimits.messagesPerBlockMax else { throw Rejection(.tooLarge) }
    var messages: [HomeMessage] = []
    for entry in entries {
      guard let key = try? WireReader.decode(ShardNumberKey.self, from: entry.name.key) else {
        throw Rejection(.malformed)
      }
      guard key.shard == shard else { throw Rejection(.wrongPeer) }
      if key.number < home.messagesExecuted, !Mutant.has(.homeMessageRepeatable) { continue }
      guard key.number == home.messagesExecuted + UInt64(messages.count) || Mutant.has(.homeMessageRepeatable) else {
        throw Rejection(.outOfSequence)
      }
      guard let message = entry.decode(HomeMessage.self) else { throw Rejection(.unknownPacket) }
      messages.append(message)
    }
    guard home.pending.count + messages.count <= ShardLimits.messagesPerBlockMax else { throw Rejection(.limitReached) }
    return messages
  }

  // MARK: Messages

  /// Executes the block's messages, now that its prices are in place. A message that fails is executed all the same.
  public mutating func endBlock(in context: InterchainContext, house: inout HousePort) {
    let pending: [HomeMessage] = record.pending
    guard !pending.isEmpty else { return }
    record.pending = []
    let first: UInt64 = record.messagesExecuted &- UInt64(pending.count)
    for (place, message) in pending.enumerated() {
      let number: UInt64 = first &+ UInt64(place)
      let failure: RejectionCode? = execute(message, number: number, house: &house)
      house.emit(
        InterchainEvent(
          .shardMessageExecuted, subject: house.chain, number: number, account: message.account,
          amount: message.amount, reason: failure))
    }
  }

  private mutating func execute(_ message: HomeMessage, number: UInt64, house: inout HousePort) -> RejectionCode? {
    switch message.body {
    case .tick, .market: return nil
    case .deposit(let owner, let amount): return credit(amount, to: owner, number: number, house: &house)
    case .forced(let account, let action):
      guard house.hasAccount(account) else { return .unknownAccount }
      return house.attempt { house throws(Rejection) in
        switch action {
        case .cancelOrders: house.cancelOrders(of: account)
        case .reduce(let instrument, let quantity, let price):
          try house.reduce(instrument, quantity: quantity, price: price, for: account, pricesAsOf: message.sentAt)
        case .sendHome(let amount): try sendHome(amount, from: account, pricesAsOf: message.sentAt, house: &house)
        }
      }
    }
  }

  /// What the account cannot take goes straight back.
  private mutating func credit(_ amount: Amount, to owner: AccountID, number: UInt64, house: inout HousePort)
    -> RejectionCode?
  {
    // The anchor keeps this bound itself. Here it only stops a corrupt anchor from causing an overflow.
    guard amount > 0, let received = record.received.adding(amount), received <= Limits.maxDeposits else {
      return .badAmount
    }
    record.received = received
    let reference: Digest = Blake2b.hash(
      domain: "novation/shard-deposit/v1", ShardNumberKey(house.chain, number).wireBytes)
    let failure: RejectionCode? = house.attempt { house throws(Rejection) in
      try house.credit(amount, to: owner, reference: reference)
    }
    if failure != nil { addSentHome(amount, by: owner, house: &house) }
    return failure
  }

  // MARK: Sending home

  /// The engine refuses to pay out more than came in. Nothing has changed when this throws.
  private mutating func sendHome(
    _ amount: Amount, from account: AccountID, pricesAsOf: Timestamp? = nil, house: inout HousePort
  )
    throws(Rejection)
  {
    try house.debit(amount, from: account, pricesAsOf: pricesAsOf)
    addSentHome(amount, by: house.owner(of: account), house: &house)
  }

  private mutating func addSentHome(_ amount: Amount, by owner: AccountID, house: inout HousePort) {
    // An accepted state that nobody checked may hold any totals, and a replay must not trap on them.
    totals.put(TotalRecord(sentHome(by: owner).saturatingAdding(amount)), for: AccountKey(owner))
    record.sentHome = record.sentHome.saturatingAdding(amount)
    house.emit(InterchainEvent(.sentHome, subject: house.chain, account: owner, amount: amount))
  }
}
