import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Shards
import Sodium
import Testing

@Suite struct DutyTests {
  /// The trader holds futures on the anchor, whose prices then stop.
  private func strand(_ trader: Signer, lots: Quantity, in world: World) {
    expect(world.anchor.trade(world.anchor.market.future, lots: lots, buyer: trader, seller: world.bob), is: nil)
    world.anchor.publishesPrices = false
    world.anchor.advance(by: seconds(4))
    expect(world.anchor.send(.transfer(to: world.bob.account, amount: 1), by: trader), is: .stalePrice)
  }

  @Test func `DUTY-1: a watcher with a stale position stops a forged checkpoint`() {
    let world = World()
    strand(world.watcher, lots: 1, in: world)
    let forged = world.post()
    expect(world.send(.challenge(forged.id), by: world.watcher), is: nil)
    world.vote(.verdict(forged.id, isValid: false))
    world.anchor.advance(by: World.periods.challenge)
    expect(world.checkpoint(1)?.phase, is: .void)
    world.audit()
  }

  @Test func `DUTY-1: a stake never comes out of the initial margin`() throws {
    let world = World { $0.stake = dollars(990_000) }
    strand(world.watcher, lots: 1_000, in: world)
    expect(world.send(.challenge(world.post().id), by: world.watcher), is: .insufficientMargin)
  }

  @Test func `DUTY-1: a forced action pays its congestion fee, but a deposit still needs prices`() {
    let world = World()
    let force = ShardAction.force(shard: world.id, subAccount: 0, .cancelOrders)
    world.send(force, byAll: Array(repeating: world.bob, count: Int(ShardLimits.freeMessagesMax)))
    strand(world.alice, lots: 1, in: world)
    let (fee, before) = (world.record.messageFee, world.insurance)
    expect(world.send(force, by: world.alice), is: nil)
    expect(world.send(.deposit(shard: world.id, amount: 1), by: world.alice), is: .stalePrice)
    #expect(fee > 0 && world.insurance - before == fee)
    world.audit()
  }

  @Test func `DUTY-1: a false gain pays no bond`() {
    let world = World()
    expect(world.anchor.trade(world.anchor.market.future, lots: 10_000, buyer: world.bob, seller: world.alice), is: nil)
    world.anchor.makeDividedRound([dollars(10_000)])
    world.anchor.publishesPrices = false
    #expect(world.anchor.mark(world.anchor.market.future) ?? .max < dollars(60_000))
    expect(world.send(.bond(shard: world.id), by: world.alice), is: .stalePrice)
  }

  /// Ten contracts are worth all of the trader's 1,000,000 USD, although their margin leaves most of it free.
  @Test(arguments: [(1, true), (7_000, true), (10_000, false)] as [(Quantity, Bool)])
  func `DUTY-1: a bond needs cash that stale positions cannot lose`(lots: Quantity, isPosted: Bool) {
    let world = World()
    strand(world.alice, lots: lots, in: world)
    expect(world.send(.bond(shard: world.id), by: world.alice), is: isPosted ? nil : .stalePrice)
    world.audit()
  }
}
