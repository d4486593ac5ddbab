// SHARD-10 and SHARD-11: halts, censorship, the anchor's resumption, and the exit.

import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Shards
import Sodium
import Testing

@Suite struct ClosureTests {
  private func force(_ world: World) {
    world.send(.force(shard: world.id, subAccount: 0, .cancelOrders), by: world.alice)
  }

  private func plannedNotice(_ world: World) -> ShardAction? {
    NoticePlan(world.record).flatMap { $0.action(from: world.anchor.certified($0.wanted)) }
  }

  @Test func anIdleShardThatHaltsIsNoticedAndClosed() throws {
    let world = World { $0.periods.tick = seconds(4) }
    world.post()
    #expect(NoticePlan(world.record) == nil)
    world.anchor.advance(by: seconds(8))
    #expect(world.registry.message(world.id, number: 1)?.body == .tick && plannedNotice(world) == nil)
    world.anchor.advance(by: seconds(2))
    expect(world.send(try #require(plannedNotice(world)), by: world.watcher), is: nil)
    expect(plannedNotice(world), is: nil)
    world.clock.now += Duration64.hour
    world.anchor.advance(by: seconds(15))
    #expect(world.record.status == .open && world.record.haltClock.timeLeft(at: world.anchor.runningTime)! < seconds(2))
    world.wait(for: .valuing)
    #expect(world.record.closure == .halted && world.record.vault.slashed == 4 * World.bond / 10)
    expect(world.send(.unbond(shard: world.id), byAll: world.committee), is: nil)
    expect(world.anchor.cash(world.committee[0].account), is: 19 * World.bond / 10)
    world.audit()
  }

  @Test func onlyTheAnchorsCertificateStartsTheClock() {
    let world = World()
    let early = world.anchor.height
    force(world)
    let (id, name) = (world.id, RecordName.homeMessage(world.id, number: 1))
    let forged = world.anchor.forge([name], signedBy: SimulatedNetwork.key("stranger"))
    expect(world.send(.notice(shard: id, number: 1, forged), by: world.bob), is: .badProof)
    expect(
      world.send(.notice(shard: id, number: 1, world.anchor.certified([name], at: early)), by: world.bob), is: .badProof
    )
    expect(world.send(.notice(shard: id, number: 2, world.anchor.certified([name])), by: world.bob), is: .unknownPacket)
    world.anchor.advance(by: seconds(20))
    expect(world.send(world.notice(), by: world.bob), is: nil)
    expect(world.send(world.notice(), by: world.bob), is: .alreadyExists)
    world.deliver()
    world.post()
    expect(world.send(world.notice(), by: world.bob), is: .alreadyDecided)
    world.anchor.advance(by: seconds(20))
    expect(world.record.status, is: .open)
  }

  @Test func checkpointsThatCensorOrAreWithheldDoNotStopTheClock() {
    let world = World()
    force(world)
    world.send(world.notice(), by: world.alice)
    world.anchor.advance(by: seconds(14))
    let censoring = world.post()
    world.deliver()
    world.send(.sign(world.cut()), byAll: world.committee)
    world.wait(for: .closed)
    expect([1, 2].map { world.checkpoint($0)?.phase }, is: [.posted, .void])
    expect(world.send(.unbond(shard: world.id), by: world.committee[0]), is: .bondLocked)
    world.wait(for: .valuing)
    #expect(world.record.accepted.number == censoring.number && world.record.queue == 1..<2)
    expect(world.record.closure, is: .halted)
    world.audit()
  }

  @Test func aPostedCheckpointCanBeRevertedAfterTheClosure() {
    let world = World()
    force(world)
    world.send(world.notice(), by: world.alice)
    world.anchor.advance(by: seconds(14))
    let checkpoint = world.post()
    world.wait(for: .closed)
    world.revert(checkpoint)
    world.wait(for: .valuing)
    #expect(world.record.closure == .invalid && world.bonds == [0, 0, 0, World.bond])
    world.audit()
  }

  @Test func everyNoticeHasItsOwnDeadlineAndAFloodOfThemStaysSmall() {
    let world = World()
    for _ in 0..<20 {
      force(world)
      expect(world.send(world.notice(), by: world.bob), is: nil)
    }
    expect(world.record.haltClock.notices.map(\.messages), is: [21])
    world.deliver()
    world.anchor.advance(by: seconds(4))
    force(world)
    world.send(world.notice(), by: world.bob)
    world.anchor.advance(by: seconds(10))
    world.post()
    world.anchor.advance(by: seconds(4))
    expect(world.record.status, is: .open)
    world.anchor.advance(by: seconds(4))
    expect(world.record.closure, is: .halted)
  }

  @Test func aBacklogPausesTheClockForAtMostAVerdictPeriod() {
    let world = World { $0.periods.challenge = seconds(40) }
    for _ in 0..<32 { world.post() }
    expect(world.send(.sign(world.cut()), by: world.committee[0]), is: .limitReached)
    force(world)
    world.send(world.notice(), by: world.alice)
    world.anchor.advance(by: seconds(26))
    #expect(world.record.status == .open && world.record.haltClock.isPaused)
    world.anchor.advance(by: seconds(4))
    expect(world.record.closure, is: .congested)
    world.wait(for: .valuing)
    #expect(world.record.accepted.number == 32 && world.record.vault.slashed == 0)
    #expect(world.checkpoint(16) == nil && world.checkpoint(17) != nil)
    world.audit()
  }

  @Test func noticesDuringAPauseDoNotInheritAnOlderCutoff() {
    let world = World { $0.periods.challenge = seconds(60) }
    for _ in 0..<28 { world.post() }
    force(world)
    world.send(world.notice(), by: world.bob)
    world.deliver()
    world.anchor.advance(by: seconds(20))
    force(world)
    expect(world.send(world.notice(), by: world.bob), is: nil)
    world.post()
    world.anchor.advance(by: seconds(26))
    expect(world.record.status, is: .open)
    world.anchor.advance(by: seconds(4))
    expect(world.record.closure, is: .congested)
  }

  @Test(arguments: [false, true]) func aReplacedAnchorKeySlashesOnlyAShardThatFollowedIt(follows: Bool) {
    let world = World()
    world.anchor.replaceGroupKey()
    if follows {
      world.fund(world.alice, 1)
      world.post()
    }
    world.halt()
    expect(world.record.vault.slashed, is: (follows ? 4 * World.bond / 10 : 0))
  }

  @Test func theAnchorsResumptionClosesItsShardsWithoutSlashing() {
    let world = World()
    world.fund(world.alice, dollars(100))
    world.post()
    world.anchor.advance(by: seconds(4))
    world.anchor.resume()
    expect(world.record.closure, is: .anchorResumed)
    world.anchor.advance(by: seconds(4))
    expect(world.checkpoint(1)?.phase, is: .posted)
    world.wait(for: .valuing)
    #expect(world.record.accepted.number == 1 && world.record.vault.entered == dollars(100))
    world.audit()
  }

  @Test func `RESUME-6 A closed shard is valued during the hold`() {
    let world = World()
    world.anchor.resume { $0.resumeAttempt = 1 }
    world.wait(for: .valuing)
    #expect(world.record.status == .valuing && world.anchor.house.holdsPayouts)
  }

  @Test func theMarksWaitForFreshPricesButNotForEver() {
    let world = World()
    let checkpoint = world.post()
    world.anchor.publishesPrices = false
    world.revert(checkpoint)
    world.anchor.advance(by: seconds(10))
    #expect(world.record.status == .closed && world.registry.closingMarks(world.id) == nil)
    world.wait(for: .valuing)
    expect(world.registry.closingMarks(world.id)?.marks.map(\.instrument), is: world.anchor.market.instruments.sorted())
  }

  @Test func everyOwnerExitsOnceWithWhatIsUnpaid() throws {
    let world = World()
    let (alice, bob, id, validators) = (world.alice, world.bob, world.id, world.anchor.validators)
    world.fund(alice, dollars(1_000))
    world.shard.send(ShardAction.sendHome(dollars(300)).request, by: alice)
    world.send(.claim(world.claim(alice, under: world.accept())), by: alice)
    world.shard.send(ShardAction.sendHome(dollars(100)).request, by: alice)
    let unclaimed = world.claim(alice, under: world.accept())
    world.send(.deposit(shard: id, amount: dollars(50)), by: bob)
    let tree = PayoutTree(
      shard: id, entitlements: [alice.account: dollars(1_000), bob.account: dollars(50), world.watcher.account: 0])
    let (payouts, exit) = (
      ShardAction.payouts(shard: id, root: tree.root), try #require(tree.claim(for: alice.account))
    )
    expect(world.vote(payouts), is: .tooEarly)
    world.halt()
    expect(world.record.queue.compactMap { world.registry.message(id, number: $0)?.amount }, is: [dollars(50), 0])
    expect(world.send(.claim(unclaimed), by: alice), is: .shardClosed)
    expect(world.send(.exit(exit), by: alice), is: .tooEarly)

    let insurance = world.insurance
    expect(world.send(payouts, by: alice), is: .notAuthorized)
    for sum in [-1, world.record.vault.entered + 1] {
      expect(world.vote(.payouts(shard: id, root: SumTree.Node(name: .zero, sum: sum))), is: .badAmount)
    }
    world.send(payouts, byAll: validators.prefix(2))
    expect(world.send(payouts, by: validators[0]), is: .alreadyVoted)
    world.send(.payouts(shard: id, root: SumTree.Node(name: .zero, sum: 1)), byAll: validators[2...])
    expect(world.record.status, is: .valuing)
    world.audit()
    expect(world.send(payouts, by: validators[2]), is: nil)
    expect(world.send(payouts, by: validators[3]), is: .alreadyDecided)
    expect(world.insurance, is: insurance + 4 * World.bond / 10)

    var (inflated, stolen) = (exit, exit)
    inflated.payout.entitlement += 1
    stolen.payout.owner = bob.account
    expect(
      [inflated, stolen, exit, exit].map { world.send(.exit($0), by: bob) },
      is: [
        .badProof, .badProof, nil, .nothingToClaim,
      ])
    expect(world.send(.exit(try #require(tree.claim(for: bob.account))), by: bob), is: nil)
    expect(tree.claim(for: world.watcher.account), is: nil)
    expect(world.send(.unbond(shard: id), byAll: world.committee), is: nil)
    expect([alice, bob].map { world.anchor.cash($0.account) }, is: [dollars(1_000_000), dollars(1_000_000)])
    expect(world.anchor.cash(.escrow), is: 0)
    world.audit()
  }

  @Test func anExitNeverTakesMoreThanTheVaultHolds() throws {
    let world = World()
    world.fund(world.alice, dollars(1_000))
    world.shard.send(ShardAction.sendHome(dollars(600)).request, by: world.alice)
    world.send(.claim(world.claim(world.alice, under: world.accept())), by: world.alice)
    world.halt()
    let tree = PayoutTree(shard: world.id, entitlements: [world.bob.account: world.record.vault.entered])
    world.vote(.payouts(shard: world.id, root: tree.root))
    let (exit, balance) = (
      ShardAction.exit(try #require(tree.claim(for: world.bob.account))), world.record.vault.balance
    )
    expect([exit, exit].map { world.send($0, by: world.bob) }, is: [nil, .nothingToClaim])
    expect(world.anchor.cash(world.bob.account), is: dollars(1_000_000) + balance)
    world.audit()
  }
}
