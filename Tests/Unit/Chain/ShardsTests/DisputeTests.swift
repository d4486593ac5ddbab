// SHARD-8 and SHARD-9: challenges, verdicts and reversals.

import BlockSimulator
import Clearing
import Execution
import Primitives
import Shards
import Sodium
import Testing

@Suite struct DisputeTests {
  private let world = World()

  private var watchersGain: Amount { world.anchor.cash(world.watcher.account) - dollars(1_000_000) }

  @Test func aFalseChallengeCostsItsStake() {
    let checkpoint = world.cut()
    world.send(.sign(checkpoint), byAll: world.committee)
    expect(world.send(.challenge(checkpoint.id), by: world.watcher), is: .tooEarly)
    world.vote(.attest(checkpoint.id))
    let (valid, insurance) = (ShardAction.verdict(checkpoint.id, isValid: true), world.insurance)
    expect(world.vote(valid), is: .tooEarly)
    expect(world.send(.challenge(checkpoint.id), by: world.anchor.validators[0]), is: .badAmount)
    expect(world.send(.challenge(checkpoint.id), by: world.watcher), is: nil)
    expect(world.send(.challenge(checkpoint.id), by: world.bob), is: .alreadyExists)
    world.anchor.advance(by: seconds(8))
    expect(world.send(valid, by: world.committee[0]), is: .notAuthorized)
    expect(world.send(.verdict(checkpoint.id, isValid: false), by: world.anchor.validators[3]), is: nil)
    expect(world.send(valid, by: world.anchor.validators[3]), is: .alreadyVoted)
    world.send(valid, byAll: world.anchor.validators.prefix(2))
    expect(world.checkpoint(1)?.phase, is: .challenged)
    world.audit()
    world.send(valid, by: world.anchor.validators[2])
    #expect(world.checkpoint(1)?.phase == .accepted && world.record.status == .open)
    #expect(watchersGain == -World.stake && world.insurance == insurance + World.stake)
    expect(world.send(.challenge(checkpoint.id), by: world.watcher), is: .alreadyDecided)
    world.audit()
  }

  @Test func anInvalidCheckpointVoidsItsSuccessorsAndCostsItsSignersTheirBonds() {
    world.accept()
    let (invalid, successor, unposted) = (world.post(), world.post(), world.cut())
    world.send(.sign(unposted), byAll: world.committee)
    world.send(.challenge(successor.id), by: world.bob)
    world.revert(invalid)
    expect((1...4).map { world.checkpoint($0)?.phase }, is: [.accepted, .void, .void, .void])
    #expect(world.record.closure == .invalid && world.record.posted.number == 1)
    expect(world.bonds, is: [0, 0, 0, World.bond])
    #expect(watchersGain == 3 * World.bond / 10 && world.record.vault.slashed == 27 * World.bond / 10)
    expect(world.anchor.cash(world.bob.account), is: dollars(1_000_000))
    expect(world.send(.claim(world.claim(world.bob, under: invalid)), by: world.bob), is: .unknownCheckpoint)
    expect(world.send(.deposit(shard: world.id, amount: 1), by: world.bob), is: .shardClosed)
    expect(world.send(.sign(invalid), by: world.committee[3]), is: .shardClosed)
    expect(world.vote(.attest(unposted.id)), is: .shardClosed)
    expect(world.plan(), is: .blocked(.shardClosed))
    expect(world.registry.bulletin, is: nil)
    world.audit()
  }

  @Test func aLateSignerIsSlashedToo() {
    let checkpoint = world.post()
    expect(world.send(.sign(checkpoint), by: world.committee[3]), is: nil)
    world.revert(checkpoint)
    expect(world.bonds, is: [0, 0, 0, 0])
  }

  @Test func signersCannotReduceTheRewardByLosingTheirBondsFirst() {
    let checkpoint = world.post()
    var other = checkpoint
    other.segment = .zero
    world.send(.sign(other), byAll: world.committee.prefix(3))
    world.revert(checkpoint)
    expect(watchersGain, is: 3 * World.bond / 10)
    world.audit()
  }

  @Test func aCommitteeThatChallengesItselfStillLosesNineTenths() {
    let checkpoint = world.post()
    expect(world.send(.challenge(checkpoint.id), by: world.committee[0]), is: nil)
    world.vote(.verdict(checkpoint.id, isValid: false))
    #expect(world.record.closure == .invalid && world.record.vault.slashed == 27 * World.bond / 10)
    world.audit()
  }

  @Test func aDisputeBeginsWhenThePredecessorIsAccepted() {
    let (first, second) = (world.post(), world.post())
    world.send(.challenge(first.id), by: world.watcher)
    world.send(.challenge(second.id), by: world.watcher)
    expect(world.vote(.verdict(second.id, isValid: true)), is: .tooEarly)
    world.anchor.advance(by: seconds(10))
    world.vote(.verdict(first.id, isValid: true))
    world.anchor.advance(by: seconds(10))
    expect(world.vote(.verdict(second.id, isValid: true)), is: nil)
    #expect(world.record.accepted.number == 2 && world.record.status == .open)
  }

  @Test func aReplayThatNeverEndsClosesTheShardAtATenthOfTheBonds() {
    let checkpoint = world.post()
    world.send(.challenge(checkpoint.id), by: world.watcher)
    world.clock.now += Duration64.hour
    world.anchor.advance(by: seconds(10))
    expect(world.record.status, is: .open)
    world.wait(for: .valuing)
    #expect(world.record.closure == .undecided && world.checkpoint(1)?.phase == .void)
    expect(world.bonds, is: [9_000, 9_000, 9_000, 10_000].map(dollars))
    expect(watchersGain, is: 0)
    world.audit()
  }

  @Test func onlyTheVerdictsOfCurrentValidatorsCount() {
    let checkpoint = world.post()
    let invalid = ShardAction.verdict(checkpoint.id, isValid: false)
    world.send(.challenge(checkpoint.id), by: world.watcher)
    let leaver = world.anchor.validators[0]
    world.send(invalid, byAll: world.anchor.validators.prefix(2))
    world.anchor.replaceValidator(at: 0)
    expect(world.send(invalid, by: leaver), is: .notAuthorized)
    world.send(invalid, by: world.anchor.validators[2])
    expect(world.record.status, is: .open)
    world.send(invalid, by: world.anchor.validators[3])
    expect(world.record.closure, is: .invalid)
    world.audit()
  }
}
