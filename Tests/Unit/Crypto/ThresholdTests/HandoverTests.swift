// A change of the committee from protocol version 5 on: when its resharing begins, whom it waits for, and when the successors
// take over (CHANGE-2 to CHANGE-5, CHANGE-10, CHANGE-11).

import Primitives
import Testing
import Threshold
import Wire

@Suite struct HandoverTests {
  /// Member 4 takes the seat of member 3.
  private let replaced: [Int] = [0, 1, 2, 4]
  private let enlarged: [Int] = [0, 1, 2, 3, 4]
  private let epoch: Height = HandoverChain.epoch

  // MARK: Beginning

  @Test func `CHANGE-2 CHANGE-4: with everybody present, the successors hold the same key four blocks later`() throws {
    var chain = try HandoverChain(7)
    let key = try chain.heldKey()
    for members in [replaced, [0, 1, 2, 4, 5], [6, 1, 2, 4, 5], [6, 2, 4, 5]] {
      #expect(try chain.attempt(members) == ([.adopted], 4))
      #expect(chain.schedule.holders == chain.committee(members))
      #expect(chain.schedule.successors == nil && chain.schedule.handover == nil && chain.schedule.pending == nil)
      #expect(try chain.heldKey() == key && chain.schedule.active?.groupKey == key)
    }
  }

  @Test func `CHANGE-2: another change begins only in the block after the first has ended`() throws {
    var chain = try HandoverChain(6)
    try chain.block(next: replaced)
    #expect(try chain.nextSteps(next: [5, 1, 2, 4]) == ([.adopted], 4))
    #expect(chain.schedule.holders == chain.committee(replaced))
    #expect(try chain.block(next: [5, 1, 2, 4]) == [.handoverBegan])
  }

  @Test func `CHANGE-2: a change that keeps the keys needs no shares, and leaves the epoch's resharing alone`() throws {
    var chain = try HandoverChain()
    try chain.run(through: epoch + 1)
    let routine = try #require(chain.schedule.running).ceremony.id
    #expect(try chain.block(next: [0, 1, 2, 3]) == [.holdersKept])
    #expect(chain.schedule.running?.ceremony.id == routine && chain.schedule.handover == nil)
  }

  /// The routine resharing begins in block 200, and its shares are pending from block 204.
  @Test(arguments: [200, 201, 203, 204, 250] as [Height])
  func `CHANGE-2: a change displaces the epoch's resharing, and no ceremony or share number repeats`(at: Height) throws
  {
    var chain = try HandoverChain()
    let key = try chain.heldKey()
    try chain.run(through: at - 1)
    #expect(try chain.attempt(replaced) == ([.adopted], 4))
    let handedOver = try #require(chain.schedule.active)
    try chain.run(through: 2 * epoch)
    #expect(chain.schedule.active == handedOver, "the shares that were given up never sign")
    try chain.run(through: 3 * epoch)
    #expect(try chain.heldKey() == key && chain.schedule.active != handedOver)
    let numbers = chain.ceremonies.map(\.epoch)
    #expect(zip(numbers, numbers.dropFirst()).allSatisfy(<), "\(numbers)")
  }

  @Test func `CHANGE-2: an epoch that begins meanwhile neither ends a hand-over nor starts a resharing`() throws {
    var chain = try HandoverChain()
    let key = try chain.heldKey()
    // One boundary passes during the ceremony, and one while the finished shares wait.
    try chain.run(through: epoch - 3)
    #expect(try chain.attempt(replaced) == ([.adopted], 4))
    #expect(chain.schedule.running == nil)
    try chain.run(through: 2 * epoch - 10)
    chain.terms = HandoverTerms(areCommitteeKeysReady: false)
    #expect(try chain.attempt(enlarged) == ([.adopted], 4 + 32))
    #expect(try chain.heldKey() == key && chain.schedule.running == nil)
  }

  @Test(arguments: [false, true])
  func `CHANGE-2: a change that version 4 scheduled ends as it would have`(isNewcomerAbsent: Bool) throws {
    var chain = try HandoverChain()
    let key = try chain.heldKey()
    chain.terms = nil
    chain.silent = isNewcomerAbsent ? [4: 0] : [:]
    try chain.run(through: epoch, next: replaced)
    #expect(chain.story == [epoch: [.scheduled]] && chain.schedule.handoverRecord == HandoverRecord())
    chain.terms = HandoverTerms()
    let end = try chain.nextSteps(next: enlarged)
    #expect(end == (isNewcomerAbsent ? ([.failed], 75) : ([.adopted], epoch)))
    chain.silent = [:]
    #expect(try chain.attempt(enlarged) == ([.adopted], 4))
    #expect(try chain.heldKey() == key)
  }

  @Test func `CHANGE-2 REKEY-1: after a strike a change waits for new shares`() throws {
    var chain = try HandoverChain()
    chain.restarts = true
    chain.silent = [2: 1, 3: 0]
    #expect(try chain.attempt(replaced) == ([.handoverFailed(absent: [])], 1 + 32))
    #expect(chain.schedule.isKeyInDoubt && chain.schedule.areChangesPaused)
    chain.silent = [:]
    #expect(try chain.nextSteps(next: replaced).steps == [.handoverBegan])
    #expect(chain.height == 2 * epoch, "the shares of the first epoch's resharing sign from here")
    #expect(try chain.nextSteps().steps == [.adopted])
  }

  @Test func `CHANGE-2: changes that keep failing do not keep the old shares in use for ever`() throws {
    var chain = try HandoverChain()
    let first = try #require(chain.schedule.active)
    chain.silent = [4: 0]
    try chain.run(through: 4 * epoch, next: replaced)
    #expect(chain.schedule.holders == chain.committee([0, 1, 2, 3]))
    #expect(try chain.heldKey() == first.groupKey && chain.schedule.active != first)
  }

  // MARK: Waiting

  @Test func `CHANGE-1 CHANGE-3: a dead leaver costs one short wait`() throws {
    var chain = try HandoverChain()
    let key = try chain.heldKey()
    chain.silent = [3: 0]
    try chain.block(next: replaced)
    try chain.run(through: chain.height + 2)
    #expect(chain.schedule.running?.phase == .dealing && chain.schedule.running?.silent == chain.keys(3))
    #expect(try chain.nextSteps() == ([.adopted], 3 + 2))
    #expect(try chain.heldKey() == key && chain.schedule.active?.publicShares.contains(nil) == false)
  }

  /// The keys, the complaints and the proofs of life are the phases in which a newcomer speaks.
  @Test(arguments: [(0, 32), (2, 2 + 32 + 32), (3, 3 + 32)] as [(Int, Height)])
  func `CHANGE-3 CHANGE-5: a silent newcomer gets the long wait, and is named`(phase: Int, blocks: Height) throws {
    var chain = try HandoverChain()
    let before = chain.schedule.active
    chain.silent = [4: phase]
    #expect(try chain.attempt(enlarged) == ([.handoverFailed(absent: chain.keys(4))], blocks))
    #expect(chain.schedule.active == before && chain.schedule.holders == chain.committee([0, 1, 2, 3]))
    #expect(chain.schedule.successors == nil && chain.schedule.handover == nil && !chain.schedule.isKeyInDoubt)
    chain.silent = [:]
    #expect(try chain.attempt(enlarged) == ([.adopted], 4))
    #expect(try chain.heldKey() == before?.groupKey)
  }

  @Test func `CHANGE-3: a newcomer that answers in the last block of the wait is in`() throws {
    var chain = try HandoverChain()
    chain.silent = [4: 0]
    try chain.block(next: replaced)
    try chain.run(through: chain.height + 31)
    #expect(chain.schedule.running?.silent == chain.keys(4))
    chain.silent = [:]
    #expect(try chain.nextSteps() == ([.adopted], 4))
  }

  /// Each case is the time of a block in milliseconds, `epochSeconds`, and the blocks that the long wait then takes.
  @Test(arguments: [(10, 0, 200), (100, 30, 150), (1_000, 600, 60), (60_000, 30, 32)] as [(Int64, Int64, Height)])
  func `CHANGE-3: the long wait needs both its blocks and its time`(pace: Int64, seconds: Int64, blocks: Height) throws
  {
    var chain = try HandoverChain()
    chain.blockTime = pace * Duration64.millisecond
    chain.minimumEpoch = seconds * Duration64.second
    chain.silent = [4: 0]
    #expect(try chain.attempt(replaced).blocks == blocks)
  }

  @Test(arguments: [(20, 50), (5_000, 4)] as [(Int64, Height)])
  func `CHANGE-3: the short wait needs both its blocks and its time`(pace: Int64, blocks: Height) throws {
    var chain = try HandoverChain()
    chain.blockTime = pace * Duration64.millisecond
    chain.silent = [3: 0]
    #expect(try chain.attempt(replaced) == ([.adopted], 3 + blocks))
  }

  @Test func `CHANGE-3: an absent holder is awaited twice, and then left out`() throws {
    var chain = try HandoverChain()
    let key = try chain.heldKey()
    chain.silent = [0: 0]
    for _ in 0..<2 { #expect(try chain.attempt(enlarged) == ([.handoverDelayed(absent: chain.keys(0))], 32)) }
    #expect(try chain.attempt(enlarged).steps == [.adopted])
    #expect(chain.schedule.active?.publicShares.map { $0 != nil } == [false, true, true, true, true])
    #expect(try chain.heldKey() == key)
  }

  @Test func `CHANGE-5: a holder's absence does not excuse the newcomer's`() throws {
    var chain = try HandoverChain()
    chain.silent = [0: 0, 4: 0]
    #expect(try chain.attempt(enlarged).steps == [.handoverFailed(absent: chain.keys(0, 4))])
  }

  @Test func `CHANGE-3: a holder that the epoch's resharing has left out is not awaited twice again`() throws {
    var chain = try HandoverChain()
    chain.silent = [0: 0]
    try chain.run(through: 4 * epoch - 10)
    try #require(chain.schedule.pending?.publicShares.map { $0 != nil } == [false, true, true, true])
    #expect(try chain.attempt(enlarged).steps == [.adopted])
  }

  @Test func `CHANGE-3: a holder that is back but slow is not left out after the short wait`() throws {
    var chain = try HandoverChain()
    chain.silent = [0: 0]
    for _ in 0..<2 { #expect(try chain.attempt(enlarged).steps == [.handoverDelayed(absent: chain.keys(0))]) }
    try chain.block(next: enlarged)
    try chain.run(through: chain.height + 8)
    chain.silent = [:]
    #expect(try chain.nextSteps().steps == [.adopted])
    #expect(chain.schedule.active?.publicShares.contains(nil) == false)
  }

  /// Dealer 0 cheats, and dealer 3 is slower than the short wait. Only with dealer 3 are there three sound dealings.
  @Test func `CHANGE-3: a resharing that was too hasty starts again, waits for every dealer and is no failure`() throws
  {
    var chain = try HandoverChain()
    let key = try chain.heldKey()
    (chain.cheats, chain.silent) = ([0], [3: 0])
    try chain.block(next: replaced)
    let began = chain.height
    try chain.run(through: began + 30)
    #expect(chain.ceremonies.suffix(2).map(\.recipients) == Array(repeating: chain.keys(0, 1, 2, 4), count: 2))
    #expect(chain.schedule.running?.phase == .dealing && chain.schedule.running?.silent == chain.keys(3))
    #expect(chain.schedule.failuresInARow == 0 && !chain.schedule.isKeyInDoubt)
    chain.silent = [:]
    try chain.run(through: began + 40)
    #expect(chain.story.sorted { $0.key < $1.key }.map(\.value) == [[.handoverBegan], [.adopted]])
    #expect(try chain.heldKey() == key)
  }

  @Test func `CHANGE-3 CHANGE-5: it starts again only once`() throws {
    var chain = try HandoverChain()
    (chain.cheats, chain.silent) = ([0], [3: 0])
    let before = chain.ceremonies.count
    #expect(try chain.attempt(replaced).steps == [.handoverFailed(absent: [])])
    #expect(chain.ceremonies.count == before + 2 && chain.schedule.lastFailure == .tooFewDealings)
  }

  // MARK: Holders that stay, from version 6

  /// The chain has heard nothing from `absentees` since the change was proposed.
  private func sparingChain(absentees: [Int] = [0]) throws -> HandoverChain {
    var chain = try HandoverChain()
    var terms = HandoverTerms(sparesSilentHolders: true)
    terms.silentSinceProposal = absentees.map { chain.people.keys[$0] }
    chain.terms = terms
    return chain
  }

  /// A holder that is dead from the start costs one medium wait for its key, and one short wait for its dealing. One that has
  /// published its key gets the extended wait in each later phase.
  @Test(arguments: [(0, 16 + 4 + 2), (2, 2 + 64 + 64), (3, 3 + 64)] as [(Int, Height)], [false, true])
  func `CHANGE-10: a silent holder is left out in the same attempt`(silence: (Int, Height), restarts: Bool) throws {
    var chain = try sparingChain()
    let key = try chain.heldKey()
    (chain.silent, chain.restarts) = ([0: silence.0], restarts)
    #expect(try chain.attempt(replaced) == ([.adopted], silence.1))
    #expect(try chain.heldKey() == key && chain.schedule.failuresInARow == 0)
  }

  /// Each case is the time of a block in milliseconds, `epochSeconds`, and the blocks that the wait then takes.
  @Test(arguments: [(10, 0, 200), (100, 30, 40), (100, 600, 40), (1_000, 30, 16)] as [(Int64, Int64, Height)])
  func `CHANGE-10: a holder that answers in the last block of the wait is in`(
    pace: Int64, seconds: Int64, blocks: Height
  ) throws {
    var chain = try sparingChain()
    (chain.blockTime, chain.minimumEpoch) = (pace * Duration64.millisecond, seconds * Duration64.second)
    chain.silent = [0: 0]
    try chain.block(next: replaced)
    try chain.run(through: chain.height + blocks - 1)
    var late = chain
    try late.block()
    #expect(late.schedule.running?.phase == .dealing)
    chain.silent = [:]
    #expect(try chain.nextSteps() == ([.adopted], 4))
    #expect(chain.schedule.active?.publicShares.contains(nil) == false)
  }

  @Test(arguments: [0, 3]) func `CHANGE-10: neither a newcomer nor a member of the quorum is left out`(phase: Int)
    throws
  {
    for silent in [[4], [0, 1]] {
      var chain = try sparingChain()
      chain.silent = Dictionary(uniqueKeysWithValues: silent.map { ($0, phase) })
      let absent = silent.map { chain.people.keys[$0] }
      #expect(try chain.attempt(enlarged) == ([.handoverFailed(absent: absent)], Height(phase) + 32))
    }
  }

  @Test func `CHANGE-10: a hand-over that began under version 5 follows the new rule from the upgrade on`() throws {
    var chain = try HandoverChain()
    (chain.silent, chain.restarts) = ([0: 0], true)
    try chain.block(next: replaced)
    try chain.run(through: chain.height + 20)
    chain.terms = HandoverTerms(sparesSilentHolders: true)
    #expect(try chain.nextSteps() == ([.adopted], 64 - 20 + 4 + 2))
  }

  /// Each case is the time of a block in milliseconds, `epochSeconds`, and the blocks that the extended wait then takes.
  @Test(arguments: [(100, 30, 300), (1_000, 30, 64)] as [(Int64, Int64, Height)])
  func `CHANGE-11: a holder that was heard after the proposal gets the extended wait`(
    pace: Int64, seconds: Int64, blocks: Height
  ) throws {
    var chain = try sparingChain(absentees: [1])
    (chain.blockTime, chain.minimumEpoch) = (pace * Duration64.millisecond, seconds * Duration64.second)
    chain.silent = [0: 0]
    try chain.block(next: replaced)
    try chain.run(through: chain.height + blocks - 1)
    var late = chain
    try late.block()
    #expect(late.schedule.running?.phase == .dealing)
    chain.silent = [:]
    #expect(try chain.nextSteps() == ([.adopted], 4))
    #expect(chain.schedule.active?.publicShares.contains(nil) == false)
  }

  @Test func `CHANGE-11: a holder that the last resharing left out gets the medium wait`() throws {
    var chain = try sparingChain(absentees: [])
    chain.silent = [0: 0]
    #expect(try chain.attempt(replaced) == ([.adopted], 64 + 4 + 2))
    #expect(try chain.attempt([0, 1, 2, 3]) == ([.adopted], 16 + 4 + 2))
  }

  @Test func `CHANGE-11: a second silent member does not shorten a holder's time to complain`() throws {
    var chain = try sparingChain(absentees: [])
    chain.silent = [0: 2, 1: 2]
    #expect(try chain.attempt(replaced) == ([.handoverFailed(absent: chain.keys(0, 1))], 2 + 64 + 32))
  }

  // MARK: Taking over

  @Test func `CHANGE-4: the hand-over waits for the successors' committee keys, for one long wait at most`() throws {
    var chain = try HandoverChain()
    let before = chain.schedule.active
    chain.terms = HandoverTerms(areCommitteeKeysReady: false)
    try chain.block(next: replaced)
    try chain.run(through: chain.height + 10)
    #expect(chain.schedule.active == before && chain.schedule.pending != nil)
    #expect(chain.schedule.handover?.dueSince == nil, "batches still close")
    var neverReady = chain
    #expect(try neverReady.nextSteps() == ([.adopted], 4 + 32 - 10))
    chain.terms = HandoverTerms()
    #expect(try chain.block() == [.adopted])
  }

  @Test func `CHANGE-4 SEAL-11: the hand-over waits for a locked batch, for f + 8 blocks at most`() throws {
    var chain = try HandoverChain()
    chain.terms = HandoverTerms(isBatchLocked: true)
    try chain.block(next: replaced)
    try chain.run(through: chain.height + 4)
    #expect(chain.schedule.handover?.dueSince == chain.height && chain.schedule.holders.keys == chain.keys(0, 1, 2, 3))
    var neverOpened = chain
    #expect(try neverOpened.nextSteps() == ([.adopted], 9))
    chain.terms = HandoverTerms()
    #expect(try chain.block() == [.adopted])
  }

  // MARK: Restarts

  /// A failed attempt, a hasty one that starts again across an epoch's boundary, and both waits before the hand-over.
  @Test func `CHANGE-3 CHANGE-4: a node that restarts after every block has the same schedule`() throws {
    func play(restarts: Bool) throws -> HandoverChain {
      var chain = try HandoverChain()
      try chain.run(through: epoch - 45)
      chain.restarts = restarts
      chain.silent = [4: 0]
      #expect(try chain.attempt(replaced).steps == [.handoverFailed(absent: chain.keys(4))])
      (chain.cheats, chain.silent) = ([0], [3: 0])
      chain.terms = HandoverTerms(areCommitteeKeysReady: false, isBatchLocked: true)
      try chain.block(next: replaced)
      try chain.run(through: chain.height + 15)
      chain.silent = [:]
      #expect(try chain.nextSteps().steps == [.adopted])
      return chain
    }
    let steady = try play(restarts: false)
    let restarted = try play(restarts: true)
    #expect(restarted.story == steady.story && restarted.schedule.record == steady.schedule.record)
    #expect(restarted.ceremonies.map(\.id) == steady.ceremonies.map(\.id))
  }

  @Test func `CHANGE-4: a hand-over's record is refused when cut short`() throws {
    var chain = try HandoverChain()
    chain.terms = HandoverTerms(isBatchLocked: true)
    try chain.run(through: 16, next: replaced)
    try #require(chain.schedule.handover?.dueSince != nil)
    let bytes = chain.schedule.handoverRecord.wireBytes
    for count in 0..<bytes.count {
      #expect(throws: WireError.self) { try WireReader.decode(HandoverRecord.self, from: Array(bytes.prefix(count))) }
    }
  }
}
