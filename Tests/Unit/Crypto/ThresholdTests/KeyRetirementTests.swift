// A hand-over from protocol version 7 on: when it makes a fresh group key, and what that key waits for (REKEY-4, REKEY-5).

import Primitives
import Sodium
import Testing
import Threshold

@Suite struct KeyRetirementTests {
  /// Member 4 takes the seat of member 3.
  private let replaced: [Int] = [0, 1, 2, 4]

  /// Every member supports a succession at once, the schedule restarts after every block, and member 0 has been silent since
  /// the proposal.
  private func retiringChain(_ count: Int = 5) throws -> HandoverChain {
    var chain = try HandoverChain(count)
    chain.terms = HandoverTerms(sparesSilentHolders: true)
    chain.terms?.retiresGroupKeys = true
    chain.terms?.silentSinceProposal = [chain.people.keys[0]]
    chain.endorsers = Set(0..<count)
    chain.isSuccessionCertified = true
    chain.restarts = true
    return chain
  }

  /// The successors have just proven their shares, and nobody has supported the succession yet.
  private func promisedChain() throws -> HandoverChain {
    var chain = try retiringChain()
    chain.endorsers = []
    chain.isSuccessionCertified = false
    try chain.block(next: replaced)
    try chain.run(through: chain.height + 4)
    try #require(chain.schedule.uncertifiedSuccession?.height == chain.height)
    return chain
  }

  // MARK: When the key is fresh

  @Test func `REKEY-4: every set that lacks a holder makes a fresh key, and the old set signs the succession`() throws {
    var chain = try retiringChain(7)
    for members in [replaced, [1, 2, 4], [5], [6]] {
      let (oldKey, outgoing) = (try chain.heldKey(), chain.schedule.holders)
      #expect(try chain.attempt(members) == ([.adopted], 5))
      let activated = try #require(chain.schedule.successions.last)
      let succession = activated.succession
      #expect(try chain.heldKey() == succession.newKey && succession.newKey != oldKey && succession.oldKey == oldKey)
      #expect(succession.committee == outgoing.keys && chain.schedule.holders == chain.committee(members))
      #expect(succession.isSigned(chain: chain.people.chain, quorum: Int(outgoing.threshold), scheme: .ed25519))
      #expect(activated.activatedAt == chain.height && chain.schedule.groupKey(at: chain.height - 1) == oldKey)
    }
    #expect(chain.schedule.generation == 4 && !chain.schedule.areChangesPaused)
  }

  @Test func `REKEY-4: an addition reshares the key, and so does the next epoch after a fresh one`() throws {
    var chain = try retiringChain()
    let first = try chain.heldKey()
    #expect(try chain.attempt([0, 1, 2, 3, 4]) == ([.adopted], 4))
    #expect(try chain.heldKey() == first && chain.schedule.generation == 0)
    #expect(try chain.attempt(replaced) == ([.adopted], 5))
    let fresh = try #require(chain.schedule.active)
    try chain.run(through: 2 * HandoverChain.epoch)
    #expect(try chain.heldKey() == fresh.groupKey && chain.schedule.active != fresh)
  }

  @Test func `REKEY-4: the same set makes a fresh key only on request`() throws {
    var chain = try retiringChain()
    let first = try chain.heldKey()
    #expect(try chain.block(next: [0, 1, 2, 3]) == [.holdersKept])
    chain.terms?.isFreshKeyWanted = true
    #expect(try chain.attempt([0, 1, 2, 3]) == ([.adopted], 5))
    #expect(try chain.heldKey() != first && chain.ceremonies.last?.isForNextCommittee == true)
  }

  @Test func `REKEY-4: a hand-over that began under version 6 ends as a resharing`() throws {
    var chain = try retiringChain()
    let first = try chain.heldKey()
    chain.terms?.retiresGroupKeys = false
    try chain.block(next: replaced)
    chain.terms?.retiresGroupKeys = true
    #expect(try chain.nextSteps() == ([.adopted], 4))
    #expect(try chain.heldKey() == first && chain.schedule.generation == 0)
  }

  // MARK: Making it

  /// Nobody waits for a dead leaver. A dead member that stays costs the medium wait for its key and the short one for its dealing.
  @Test(arguments: [(3, 5), (0, 16 + 4 + 3)] as [(Int, Height)])
  func `REKEY-4 CHANGE-10: a fresh key is made beside a dead validator`(dead: Int, blocks: Height) throws {
    var chain = try retiringChain()
    chain.silent = [dead: 0]
    chain.endorsers.remove(dead)
    #expect(try chain.attempt(replaced) == ([.adopted], blocks))
    #expect(try chain.heldKey() == chain.schedule.successions.last?.succession.newKey)
  }

  /// The silent members fall silent in the given phase. In the second, they are too few to deal.
  @Test(arguments: [([4], 0), ([4], 3), ([1, 4], 1), ([1, 2], 0)] as [([Int], Int)])
  func `REKEY-4: a failure names the absent, keeps the old set and key, and is no strike`(silent: [Int], phase: Int)
    throws
  {
    var chain = try retiringChain()
    let before = chain.schedule.record
    chain.silent = Dictionary(uniqueKeysWithValues: silent.map { ($0, phase) })
    let absent = silent.map { chain.people.keys[$0] }
    #expect(try chain.attempt(replaced) == ([.handoverFailed(absent: absent)], Height(phase) + 32))
    #expect(chain.schedule.active == before.active && chain.schedule.holders == before.holders)
    #expect(chain.schedule.proposedSuccession == nil && !chain.schedule.areChangesPaused)
    chain.silent = [:]
    #expect(try chain.attempt(replaced) == ([.adopted], 5))
  }

  @Test func `REKEY-4 CHANGE-3: the attempt after a hasty one makes a fresh key too`() throws {
    var chain = try retiringChain()
    let first = try chain.heldKey()
    chain.cheats = [1]
    try chain.block(next: replaced)
    try chain.block()
    chain.silent = [2: 1]
    try chain.run(through: chain.height + 4)
    chain.silent = [:]
    #expect(try chain.nextSteps().steps == [.adopted])
    #expect(try chain.heldKey() != first && chain.ceremonies.suffix(2).allSatisfy(\.isForNextCommittee))
  }

  // MARK: Retiring the old key

  @Test func `REKEY-5: neither time nor an epoch ends a promise that lacks a quorum's signatures`() throws {
    var chain = try promisedChain()
    let (promised, oldKey) = (chain.schedule.proposedSuccession?.newKey, try chain.heldKey())
    chain.endorsers = [0, 1, 4]
    chain.isSuccessionCertified = true
    chain.rekeyAfter = Duration64.second
    try chain.run(through: 2 * HandoverChain.epoch + 1, next: [0, 1, 2, 3, 4])
    #expect(try chain.heldKey() == oldKey && chain.schedule.running == nil)
    #expect(chain.schedule.handover?.dueSince == nil, "batches of sealed orders go on closing")
    chain.endorsers = [3]
    #expect(try chain.block() == [.adopted])
    #expect(try chain.heldKey() == promised)
  }

  @Test func `REKEY-5: the hand-over waits for the certificate, and then for a locked batch`() throws {
    var chain = try promisedChain()
    chain.endorsers = [0, 1, 2]
    try chain.run(through: chain.height + 150)
    #expect(chain.schedule.generation == 0)
    chain.isSuccessionCertified = true
    chain.terms?.isBatchLocked = true
    #expect(try chain.nextSteps() == ([.adopted], 1 + 9))
  }

  /// Each case is the time of a block in milliseconds, `rekeySeconds`, and the blocks that the wait then takes. In the last, every
  /// block follows an outage, of which only two seconds count.
  @Test(arguments: [(100, 30, 300), (250, 1, 96), (3_600_000, 600, 300)] as [(Int64, Int64, Height)])
  func `REKEY-5: without a certificate it waits both a time and a number of blocks`(
    pace: Int64, seconds: Int64, blocks: Height
  ) throws {
    var chain = try promisedChain()
    chain.endorsers = [0, 1, 2]
    chain.blockTime = pace * Duration64.millisecond
    chain.rekeyAfter = seconds * Duration64.second
    #expect(try chain.nextSteps() == ([.adopted], blocks))
    #expect(try chain.heldKey() == chain.schedule.successions.last?.succession.newKey)
  }
}
