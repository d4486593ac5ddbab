// SHARD-4 to SHARD-7: signing, posting and accepting checkpoints, and claims under them.

import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Primitives
import Shards
import Sodium
import Testing
import Wire

@Suite struct CheckpointTests {
  @Test func aCheckpointNeedsBothQuorumsAndTheChallengePeriod() {
    let world = World()
    let (checkpoint, validators) = (world.cut(), world.anchor.validators)
    expect(world.send(.sign(checkpoint), by: world.alice), is: .notAuthorized)
    expect(world.send(.sign(checkpoint), byAll: world.committee.prefix(2)), is: nil)
    expect(world.send(.sign(checkpoint), by: world.committee[0]), is: .alreadyVoted)
    expect(world.send(.attest(checkpoint.id), by: validators[0]), is: .unknownCheckpoint)
    expect(world.send(.sign(checkpoint), by: world.committee[2]), is: nil)
    expect(world.checkpoint(1)?.phase, is: .signed)

    expect(world.send(.attest(checkpoint.id), by: world.committee[0]), is: .notAuthorized)
    expect(
      world.send(.attest(CheckpointID(shard: world.id, number: 1, hash: .zero)), by: validators[0]),
      is: .unknownCheckpoint)
    expect(world.send(.attest(checkpoint.id), byAll: validators.prefix(2)), is: nil)
    expect(world.send(.attest(checkpoint.id), by: validators[0]), is: .alreadyVoted)
    world.anchor.advance(by: seconds(8))
    expect(world.checkpoint(1)?.phase, is: .signed)
    expect(world.send(.attest(checkpoint.id), by: validators[2]), is: nil)
    expect(world.send(.attest(checkpoint.id), by: validators[3]), is: .alreadyDecided)

    world.anchor.advance(by: seconds(6) - 2 * SimulatedNetwork.blockTime)
    #expect(world.checkpoint(1)?.phase == .posted && world.registry.message(world.id, number: 0) != nil)
    world.anchor.makeBlock()
    #expect(world.checkpoint(1)?.phase == .accepted && world.registry.message(world.id, number: 0) == nil)
    expect(world.send(.sign(checkpoint), by: world.committee[3]), is: .alreadyDecided)
    world.audit()
  }

  @Test func impossibleCheckpointsAreRefused() {
    let world = World()
    world.post()
    let good = world.cut()
    let cases: [(RejectionCode, (inout ShardCheckpoint) -> Void)] = [
      (.unknownShard, { $0.chain = digest(1) }), (.alreadyDecided, { $0.number = 0 }),
      (.outOfSequence, { $0.number = 3 }), (.outOfSequence, { $0.number = ordinalLimit - 1 }),
      (.malformed, { $0.number = .max }), (.badCheckpoint, { $0.predecessor = .zero }),
      (.badCheckpoint, { $0.height -= 1 }), (.badCheckpoint, { $0.time = .min }), (.tooEarly, { $0.time = .max }),
      (.badCheckpoint, { $0.messagesExecuted += 1 }), (.badCheckpoint, { $0.messagesExecuted -= 1 }),
      (.badCheckpoint, { $0.committee = [] }), (.badCheckpoint, { $0.committee[1] = $0.committee[0] }),
      (.malformed, { $0.committee = (0..<129).map { PublicKey(words: digest($0).words) } }),
    ]
    for (code, spoil) in cases {
      var checkpoint = good
      spoil(&checkpoint)
      #expect(world.send(.sign(checkpoint), by: world.committee[0]) == code, "\(checkpoint)")
    }
    expect(world.checkpoint(2), is: nil)
    #expect(world.bonds.allSatisfy { $0 == World.bond })
  }

  @Test func signingTwiceCostsTheBondAndTheVote() {
    let world = World()
    let first = world.cut()
    var second = first
    second.stateRoot = digest(1)
    world.send(.sign(first), by: world.committee[0])
    expect(world.send(.sign(second), by: world.committee[0]), is: nil)
    #expect(world.bonds[0] == 0 && world.record.vault.slashed == World.bond)
    expect(world.send(.sign(first), by: world.committee[0]), is: .notBonded)
    world.send(.sign(first), byAll: world.committee[1...2])
    expect(world.checkpoint(1)?.phase, is: .signing)
    world.send(.sign(first), by: world.committee[3])
    expect(world.checkpoint(1)?.checkpoint, is: first)
    world.audit()
  }

  @Test func aCommitteeHandsOverOnlyToBondedKeysAndStaysLiableUntilAcceptance() {
    let world = World()
    let (leaver, unbond) = (world.committee[0], ShardAction.unbond(shard: world.id))
    var handover = world.cut()
    handover.committee[0] = world.alice.publicKey
    handover.committee[1] = world.bob.publicKey
    expect(world.send(.sign(handover), byAll: world.committee.prefix(3)), is: .notBonded)
    world.send(.bond(shard: world.id), by: world.alice)
    world.post(handover)
    expect(world.send(unbond, by: leaver), is: .bondLocked)
    expect(world.send(unbond, by: world.alice), is: .bondLocked)
    let next = world.cut()
    expect(world.send(.sign(next), by: leaver), is: .notAuthorized)
    expect(world.send(.sign(next), by: world.bob), is: .notBonded)
    expect(world.send(.sign(next), byAll: [world.alice] + world.committee[2...]), is: nil)
    world.anchor.advance(by: seconds(6))
    expect(world.send(unbond, by: leaver), is: nil)
    expect(world.anchor.cash(leaver.account), is: 2 * World.bond)
    world.audit()
  }

  @Test func checkpointsArePostedInOrderByCurrentValidators() {
    let world = World()
    let first = world.cut()
    world.send(.sign(first), byAll: world.committee)
    let second = world.post()
    expect(world.record.posted.number, is: 0)
    world.send(.attest(first.id), byAll: world.anchor.validators.prefix(2))
    world.anchor.replaceValidator(at: 0)
    world.send(.attest(first.id), by: world.anchor.validators[2])
    expect(world.record.posted.number, is: 0)
    world.send(.attest(first.id), by: world.anchor.validators[3])
    expect(world.record.posted.number, is: 1)
    world.send(.attest(second.id), by: world.anchor.validators[3])
    expect(world.record.posted.number, is: 2)
  }

  @Test func aBurstOfHeavySegmentsLeavesTheWatcherTimeForTheLast() {
    let world = World { $0.periods.challenge = seconds(10) }
    for load: UInt32 in [1_000_000, 1_000_000, 500_000, .max] {
      var heavy = world.cut()
      heavy.load = load
      world.post(heavy)
    }
    let last = world.post()
    func delays() -> [Timestamp] {
      let starts = (1...5).compactMap { world.checkpoint($0)?.postedAt }
      return starts.map { $0 - starts[0] }
    }
    expect(delays(), is: [0, 2, 4, 5, 9].map(seconds))
    world.anchor.resume()
    expect(delays(), is: [0, 2, 4, 5, 9].map(seconds))
    world.anchor.advance(by: seconds(18))
    expect(world.record.accepted.number, is: 4)
    expect(world.send(.challenge(last.id), by: world.watcher), is: nil)
  }

  @Test func anAnchorHaltUsesUpNoChallengePeriod() {
    let world = World()
    let checkpoint = world.post()
    world.clock.now += Duration64.hour
    world.anchor.makeBlock()
    expect(world.send(.challenge(checkpoint.id), by: world.watcher), is: nil)
  }

  @Test func cashSentHomeIsPaidOnceAndOnlyUnderAnAcceptedRoot() {
    let world = World()
    let alice = world.alice
    world.fund(alice, dollars(1_000))
    expect(world.shard.send(ShardAction.sendHome(dollars(1_001)).request, by: alice), is: .badAmount)
    expect(world.shard.send(ShardAction.sendHome(dollars(300)).request, by: alice), is: nil)
    let first = world.claim(alice, under: world.post())
    expect(world.send(.claim(first), by: world.bob), is: .tooEarly)
    world.anchor.advance(by: seconds(6))
    var (inflated, stolen, future) = (first, first, first)
    inflated.sentHome += 1
    stolen.owner = world.bob.account
    future.checkpoint = 2
    expect(
      [inflated, stolen, future].map { world.send(.claim($0), by: world.bob) },
      is: [
        .badProof, .badProof, .unknownCheckpoint,
      ])
    expect(world.send(.claim(first), by: world.bob), is: nil)
    expect(world.send(.claim(first), by: alice), is: .nothingToClaim)
    expect(world.anchor.cash(alice.account), is: dollars(999_300))

    world.shard.send(ShardAction.sendHome(dollars(200)).request, by: alice)
    expect(world.send(.claim(world.claim(alice, under: world.accept())), by: alice), is: nil)
    expect(world.send(.claim(first), by: alice), is: .nothingToClaim)
    expect(world.anchor.cash(alice.account), is: dollars(999_500))
    expect(world.record.vault.balance, is: dollars(500))
    world.audit()
  }

  @Test func whatExceedsTheAllowanceStaysClaimable() {
    let world = World { $0.dailyAllowance = 864 }
    world.fund(world.alice, 1_000)
    world.shard.send(ShardAction.sendHome(1_000).request, by: world.alice)
    let claim = ShardAction.claim(world.claim(world.alice, under: world.accept()))
    expect(world.send(claim, by: world.alice), is: nil)
    expect(world.send(claim, by: world.alice), is: .overAllowance)
    world.anchor.publishesPrices = false
    world.anchor.advance(by: seconds(100))
    expect(world.send(claim, by: world.alice), is: nil)
    expect(world.registry.paid(world.id, owner: world.alice.account), is: 865)
  }

  @Test func fraudThatNobodyChallengesTakesNoMoreThanWasDeposited() {
    let world = World()
    world.fund(world.alice, dollars(1_000))
    let totals: [(AccountID, Amount)] = [(world.bob.account, .max), (.escrow, 1), (world.watcher.account, .min)]
    world.shard.overwrite(
      totals.map { RecordChange(table: ShardTable.sentHome, key: $0.bytes, value: TotalRecord($1).wireBytes) })
    let checkpoint = world.accept()
    var reserved = world.claim(world.bob, under: checkpoint)
    (reserved.owner, reserved.sentHome) = (.escrow, 1)
    reserved.path = world.shard.certified([.sentHome(by: .escrow)]).entries[0].proof
    expect(world.send(.claim(reserved), by: world.bob), is: .unknownAccount)
    expect(world.send(.claim(world.claim(world.watcher, under: checkpoint)), by: world.bob), is: .nothingToClaim)
    let claim = ShardAction.claim(world.claim(world.bob, under: checkpoint))
    expect([claim, claim].map { world.send($0, by: world.bob) }, is: [nil, .nothingToClaim])
    expect(world.anchor.cash(world.bob.account), is: dollars(1_001_000))
    expect(world.anchor.cash(.escrow), is: 4 * World.bond)
    expect(world.anchor.violations(), is: [])
  }
}
