// SHARD-2 and SHARD-3: prices and messages on their way to a shard.

import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Shards
import Sodium
import Testing
import Threshold
import Wire

@Suite struct HomeLinkTests {
  private let world = World()

  private func force(_ action: ForcedAction, by signer: Signer, subAccount: SubAccountNumber = 0) -> RejectionCode? {
    world.send(.force(shard: world.id, subAccount: subAccount, action), by: signer)
  }

  @Test func aShardTradesOnTheAnchorsListingsAndPrices() {
    let (shard, call) = (world.shard, world.anchor.market.call)
    world.fund(world.alice, dollars(100_000))
    world.fund(world.bob, dollars(100_000))
    expect(shard.trade(call, lots: 1_000, buyer: world.alice, seller: world.bob), is: nil)
    expect(world.record.vault.balance, is: dollars(200_000))
    expect(world.anchor.cash(world.alice.account), is: dollars(900_000))

    let later = InstrumentID(underlying: 0, kind: .put, expiry: call.expiry + Duration64.day, strike: call.strike)!
    expect(
      world.anchor.send(.list([Listing(instrument: later, tick: 10_000, lot: 1)]), by: world.anchor.authority), is: nil)
    world.anchor.indexPrices[0] = dollars(101_000)
    world.anchor.advance(by: seconds(2))
    world.deliver()
    for instrument in [call, later] {
      #expect(shard.mark(instrument) != nil && shard.mark(instrument) == world.anchor.mark(instrument))
    }
    expect(world.plan(), is: .idle)
    world.audit()
  }

  @Test func aShardSettlesAtTheAnchorsPrice() {
    let future = world.anchor.market.nearFuture
    world.fund(world.alice, dollars(100_000))
    world.fund(world.bob, dollars(100_000))
    expect(world.shard.trade(future, lots: 1_000, buyer: world.alice, seller: world.bob), is: nil)
    expect(world.anchor.trade(future, lots: 1_000, buyer: world.alice, seller: world.bob), is: nil)
    let before = [world.anchor, world.shard].map { $0.cash(world.alice.account) }
    world.anchor.indexPrices[0] = dollars(101_000)
    world.clock.now = future.expiry - seconds(6)
    world.anchor.advance(by: seconds(14))
    world.deliver()
    let gains = zip([world.anchor, world.shard], before).map { $0.cash(world.alice.account) - $1 }
    #expect(gains[0] > 0 && gains[0] == gains[1])
    expect(world.shard.lots(world.alice.account, future), is: 0)
    world.audit()
  }

  @Test func aMessageIsExecutedOnceAndInOrder() {
    let first = world.record.messagesSent
    for _ in 0..<3 { world.send(.deposit(shard: world.id, amount: dollars(10)), by: world.alice) }
    func deliver(_ places: [UInt64]) -> RejectionCode? {
      world.send(.records(world.anchor.certified(world.names(places.map { first + $0 }))))
    }
    expect(deliver([1]), is: .outOfSequence)
    expect(deliver([1, 0]), is: .outOfSequence)
    expect(deliver([0, 0]), is: .outOfSequence)
    expect(deliver([0]), is: nil)
    expect(deliver([0]), is: .alreadyRelayed)
    expect(deliver([0, 1, 2, 3]), is: .unknownPacket)
    expect(deliver(Array(repeating: 0, count: 61)), is: .tooLarge)
    expect(world.shard.cash(world.alice.account), is: dollars(10))
    expect(deliver([0, 1, 2]), is: nil)
    expect(world.shard.cash(world.alice.account), is: dollars(30))
    world.audit()
  }

  @Test func forgedAndMisaddressedDeliveriesChangeNothing() {
    let (anchor, next, before) = (world.anchor, world.record.messagesSent, world.home.record)
    let name = RecordName.homeMessage(world.id, number: next)
    let minted = HomeMessage(sentAt: 0, body: .deposit(owner: world.bob.account, amount: dollars(9))).wireBytes
    let change = RecordChange(table: name.table, key: name.key, value: minted)
    world.send(.deposit(shard: world.id, amount: 1), by: world.alice)
    let names = world.names([next])

    var altered = anchor.certified(names)
    altered.entries[3].value = minted
    expect(world.send(.records(altered)), is: .badProof)
    let stranger = SimulatedNetwork.key("stranger")
    expect(world.send(.records(anchor.forge(names, changing: [change], signedBy: stranger))), is: .badProof)
    expect(world.send(.records(anchor.forge(names, time: world.clock.now + seconds(2)))), is: .tooEarly)
    expect(world.send(.records(anchor.certified([.totals, name]))), is: .malformed)
    expect(world.send(.records(anchor.certified([.priceBulletin, name]))), is: .malformed)
    let foreign = RecordName.homeMessage(digest(1), number: next)
    expect(world.send(.records(anchor.certified(world.names([]) + [foreign]))), is: .wrongPeer)
    expect(anchor.send(ShardDelivery.records(anchor.certified(names)).request, by: world.alice), is: .wrongPeer)
    expect(world.shard.send(PortRequest(.delivery, body: [7]), by: world.committee[0]), is: .malformed)
    expect(world.shard.send(ShardAction.register(world.terms).request, by: world.committee[0]), is: .notOnShard)
    expect(world.send(.sendHome(1), by: world.alice), is: .unknownShard)
    expect(world.home.record, is: before)
  }

  @Test func oldPricesDoNotReplaceNewOnes() {
    world.send(.deposit(shard: world.id, amount: 1), by: world.alice)
    let old = world.anchor.certified(world.names([world.record.messagesSent - 1]))
    world.anchor.indexPrices[0] = dollars(101_000)
    world.anchor.advance(by: seconds(2))
    expect(world.send(.records(world.anchor.certified(world.names([])))), is: nil)
    expect(world.send(.records(old)), is: nil)
    expect(world.shard.mark(world.anchor.market.future), is: dollars(101_000))
  }

  @Test func aBlockTakesABoundedNumberOfMessages() {
    let first = world.record.messagesSent
    world.send(.deposit(shard: world.id, amount: 1), byAll: Array(repeating: world.alice, count: 62))
    let sent = [first..<first + 60, first + 60..<first + 62].map {
      world.shard.submit(ShardDelivery.records(world.anchor.certified(world.names($0))).request, by: world.committee[0])
    }
    expect(sent.map(world.shard.makeBlock().rejection(of:)), is: [nil, .limitReached])
    world.deliver()
    expect(world.shard.cash(world.alice.account), is: 62)
  }

  @Test func forcedActionsWorkHoweverLateTheyAreDelivered() {
    let (shard, call, alice) = (world.shard, world.anchor.market.call, world.alice)
    world.fund(alice, dollars(100_000))
    world.fund(world.bob, dollars(100_000))
    shard.trade(call, lots: 1_000, buyer: alice, seller: world.bob)
    let price = shard.mark(call)!
    expect(
      shard.send(.place(PlaceOrder(instrument: call, side: .buy, quantity: 400, price: price)), by: world.bob), is: nil)
    expect(
      shard.send(.place(PlaceOrder(instrument: call, side: .buy, quantity: 1, price: price - 10_000)), by: alice),
      is: nil)
    let first = world.record.messagesSent
    expect(force(.cancelOrders, by: alice), is: nil)
    expect(force(.reduce(call, quantity: -1_000, price: price), by: alice), is: nil)
    expect(force(.sendHome(dollars(5_000)), by: alice), is: nil)
    let records = world.anchor.certified(world.names(first..<first + 3))
    world.clock.now += seconds(600)
    expect(world.send(.records(records)), is: nil)
    expect(shard.messageFailures, is: [nil, nil, nil])
    expect(shard.house.trading.tables.orders.count, is: 0)
    expect(shard.lots(alice.account, call), is: 600)
    expect(world.home.sentHome(by: alice.account), is: dollars(5_000))
    expect(shard.send(ShardAction.sendHome(1).request, by: alice), is: .stalePrice)
    world.audit()
  }

  @Test func aForcedActionThatFailsBlocksNothing() {
    world.fund(world.alice, dollars(100))
    expect(force(.reduce(world.anchor.market.call, quantity: .min, price: 1), by: world.alice), is: .badTerms)
    expect(force(.sendHome(-1), by: world.alice), is: .badTerms)
    expect(force(.cancelOrders, by: world.alice, subAccount: 33), is: .badTerms)
    expect(force(.sendHome(dollars(101)), by: world.alice), is: nil)
    expect(force(.reduce(InstrumentID(raw: .max), quantity: 1, price: 1_000), by: world.alice), is: nil)
    expect(force(.cancelOrders, by: world.bob), is: nil)
    expect(force(.sendHome(dollars(100)), by: world.alice), is: nil)
    world.deliver()
    expect(world.shard.messageFailures, is: [.badAmount, .unknownInstrument, .unknownAccount, nil])
    expect(world.home.sentHome(by: world.alice.account), is: dollars(100))
    world.audit()
  }

  @Test func whatASubAccountSendsHomeIsItsOwners() {
    let (alice, sub) = (world.alice, AccountID(subAccount: 2, of: world.alice.account))
    world.fund(alice, dollars(100))
    expect(world.shard.send(.openSubAccount(2), by: alice), is: nil)
    expect(world.shard.send(.transfer(to: sub, amount: dollars(30)), by: alice), is: nil)
    expect(world.shard.send(ShardAction.sendHome(dollars(10)).request, by: alice, account: sub), is: nil)
    expect(force(.sendHome(dollars(20)), by: alice, subAccount: 2), is: nil)
    world.deliver()
    expect(world.shard.cash(sub), is: 0)
    expect(world.home.sentHome(by: alice.account), is: dollars(30))
  }

  @Test func aDepositThatCannotBeCreditedCountsAsSentHome() {
    // No user can name an account of the house, so the anchor is made to.
    let name = RecordName.homeMessage(world.id, number: world.record.messagesSent)
    let message = HomeMessage(sentAt: 0, body: .deposit(owner: .escrow, amount: dollars(7)))
    let change = RecordChange(table: name.table, key: name.key, value: message.wireBytes)
    expect(world.send(.records(world.anchor.forge(world.names([]) + [name], changing: [change]))), is: nil)
    expect(world.shard.messageFailures, is: [.badAmount])
    expect(world.home.sentHome(by: .escrow), is: dollars(7))
    expect(world.home.record.received, is: world.home.record.sentHome)
  }

  @Test func badDepositsLoseNothing() {
    for amount in [0, -1, .min, .max, dollars(1_000_001)] {
      expect(world.send(.deposit(shard: world.id, amount: amount), by: world.alice), is: .badAmount)
    }
    expect(world.anchor.cash(world.alice.account), is: dollars(1_000_000))
  }

  @Test func aLongQueueCostsAFeeAndAFullOneKeepsPlacesForTheMarket() throws {
    // `messagesSent` follows the terms, status, closure, `since`, three marks and the count of challenges.
    let offset = world.terms.wireBytes.count + 66
    let deposit = ShardAction.deposit(shard: world.id, amount: dollars(1))
    try world.patchRecord(at: offset, with: 1_023)
    let insurance = world.insurance
    expect(world.send(deposit, by: world.alice), is: nil)
    expect(world.insurance, is: insurance)
    expect(world.send(deposit, by: world.alice), is: nil)
    expect(world.insurance, is: insurance + 20_000)

    try world.patchRecord(at: offset, with: 32_767)
    expect(world.send(deposit, by: world.alice), is: .limitReached)
    expect(force(.cancelOrders, by: world.alice), is: .limitReached)
    let call = world.anchor.market.call
    let put = InstrumentID(underlying: 0, kind: .put, expiry: call.expiry, strike: call.strike)!
    world.anchor.send(.list([Listing(instrument: put, tick: 10_000, lot: 1)]), by: world.anchor.authority)
    expect(world.record.messagesSent, is: 32_768)
    expect(world.record.closure, is: .congested)
    world.wait(for: .valuing)
    expect(world.record.vault.slashed, is: 0)
  }

  @Test func aShardFollowsTheAnchorsCommitteeAndKey() {
    world.anchor.replaceValidator(at: 0)
    world.deliver()
    world.send(.deposit(shard: world.id, amount: dollars(5)), by: world.alice)
    let underOldKey = world.anchor.certified(world.names([world.record.messagesSent - 1]))
    var unsigned = world.anchor.replaceGroupKey()
    world.anchor.replaceGroupKey()
    unsigned.endorsements.removeLast()
    expect(world.send(.succession(unsigned)), is: .badSuccession)
    world.deliver()
    expect(world.home.pin?.groupKey, is: world.anchor.groupKey)
    expect(world.send(.records(underOldKey)), is: .badProof)
    expect(world.shard.cash(world.alice.account), is: dollars(5))
    world.audit()
  }

  @Test func aStalePinFollowsNoKey() {
    world.clock.now += Duration64.day + seconds(1)
    let succession = world.anchor.replaceGroupKey()
    expect(world.plan(), is: .blocked(.stalePin))
    expect(world.send(.succession(succession)), is: .stalePin)
  }

  @Test func theLargestBulletinLeavesRoomForTheLargestMessage() throws {
    let feed = try #require(world.registry.bulletin?.feeds.first { $0.key.expiry != 0 })
    let listing = MarketUpdate.listing(Listing(instrument: InstrumentID(raw: 1), tick: 1, lot: 1))
    let message = HomeMessage(
      sentAt: 0, body: .market(Array(repeating: listing, count: ShardLimits.updatesPerMessageMax)))
    let bulletin = PriceBulletin(height: 1, feeds: Array(repeating: feed, count: FeedPrice.countMax))
    var records = world.anchor.certified(world.names([0]) + [.committee(0)])
    records.entries[1].value = bulletin.wireBytes
    records.entries[2].value = Array(repeating: 0, count: 19 << 10)
    records.entries[3].value = message.wireBytes
    records.entries[4].value = Array(repeating: 0, count: 12 + 32 * Limits.maxValidators)
    // A longer path would need two keys whose hashes share 128 bits.
    for place in records.entries.indices { records.entries[place].proof.siblings = Array(repeating: .zero, count: 128) }
    expect(records.requestPrefix, is: records)
  }
}
