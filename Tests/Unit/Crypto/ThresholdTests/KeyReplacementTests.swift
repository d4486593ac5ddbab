// EPOCH-1 and REKEY-1 to REKEY-3 on the key schedule alone, with real key generations.

import Primitives
import Sodium
import Testing
import Threshold
import Wire

/// Four validators and a possible joiner on one chain whose blocks are `blockTime` apart.
private final class ReplacementChain {
  static let epochBlocks: UInt64 = 40

  let people: Ceremonial
  var schedule: KeySchedule
  var keepers: [ShareKeeper]
  var height: Height = 0
  var terms: KeyScheduleTerms
  var blockTime: Int64 = Duration64.second
  /// Who sends no key generation messages, and who signs no succession.
  var absent: Set<Int> = []
  var abstaining: Set<Int> = []
  /// The committee that the validators have approved.
  var next: [Int]?
  var steps: [KeySchedule.Step] = []
  private var messages: [Height: [KeyGenerationMessage]] = [:]
  private let initial: KeySchedule

  init(minimumEpoch: Int64? = 0, rekeyAfter: Int64? = 0) throws {
    people = try Ceremonial(5)
    initial = KeySchedule(
      chain: people.chain, committee: SuccessionChain.committee(people, [0, 1, 2, 3]),
      settings: KeyScheduleSettings(
        epochBlocks: Self.epochBlocks, windows: CeremonyWindows(keys: 2, dealing: 2, complaints: 2, life: 2)),
      scheme: .ed25519)
    schedule = initial
    keepers = (0..<5).map { _ in ShareKeeper() }
    terms = KeyScheduleTerms(minimumEpoch: minimumEpoch, rekeyAfter: rekeyAfter)
  }

  func loseShares(of places: Int...) { for place in places { keepers[place] = ShareKeeper() } }

  func endorsement(of succession: KeySuccession, by place: Int) -> KeySuccession.Endorsement {
    KeySuccession.Endorsement(
      validator: UInt16(place), signature: people.signers[place].sign(succession.signingBytes(chain: people.chain)))
  }

  func block() {
    height += 1
    terms.time += blockTime
    if let state = schedule.running {
      for place in people.keys.indices where !absent.contains(place) { speak(place, in: state) }
    }
    if let succession = schedule.replacement.proposed {
      for place in 0..<4 where !absent.contains(place) && !abstaining.contains(place) {
        schedule.endorse(endorsement(of: succession, by: place))
      }
    }
    let committee: KeyCommittee? = next.map { SuccessionChain.committee(people, $0) }
    steps += schedule.endBlock(height, next: committee, terms: terms)
    if committee == schedule.holders { next = nil }
  }

  private func speak(_ place: Int, in state: KeyGeneration) {
    var old: SecretScalar?
    if case .resharing(let keys) = state.ceremony.source { old = keepers[place].share(of: keys.epoch) }
    let party: KeyGenerationParty = KeyGenerationParty(
      state.ceremony, signer: people.signers[place], seed: people.seed(place, schedule.runningSince),
      oldShare: old.take())
    if let share = party.share(state) {
      keepers[place].adopt(share, epoch: state.ceremony.epoch, needed: schedule.active.map { [$0.epoch] } ?? [])
    }
    for message in party.messages(state) where schedule.apply(message) == nil {
      messages[height, default: []].append(message)
    }
  }

  @discardableResult func run(blocks: Height, until isDone: (KeySchedule) -> Bool = { _ in false }) -> Bool {
    for _ in 0..<blocks where !isDone(schedule) { block() }
    return isDone(schedule)
  }

  /// The schedule of a node that restarts now.
  func restarted() throws -> KeySchedule {
    var restored: KeySchedule = initial
    restored.restore(
      try WireReader.decode(KeySchedule.Record.self, from: schedule.record.wireBytes),
      supplement: try WireReader.decode(KeySchedule.Supplement.self, from: schedule.supplement.wireBytes),
      successions: try schedule.successions.map { try WireReader.decode(ActivatedSuccession.self, from: $0.wireBytes) })
    guard schedule.running != nil else { return restored }
    for past in stride(from: schedule.runningSince + 1, through: height, by: 1) {
      for message in messages[past] ?? [] { #expect(restored.apply(message) == nil) }
      restored.replayEnd(of: past)
    }
    return restored
  }
}

@Suite struct KeyReplacementTests {
  private static let second: Int64 = Duration64.second

  /// The first key exists, and validators 0 and 1 have lost their shares.
  private func lost(rekeyAfter: Int64? = 0) throws -> ReplacementChain {
    let chain: ReplacementChain = try ReplacementChain(rekeyAfter: rekeyAfter)
    try #require(chain.run(blocks: 20) { $0.active != nil })
    chain.loseShares(of: 0, 1)
    return chain
  }

  @Test(arguments: [(nil, 40), (0, 40), (29, 40), (30, 80), (100, 120)] as [(Int64?, Height)])
  func `EPOCH-1 an epoch skips multiples until its minimum time has passed`(seconds: Int64?, end: Height) throws {
    let chain: ReplacementChain = try ReplacementChain(minimumEpoch: seconds.map { $0 * Self.second })
    var lastQuarters: [Height] = []
    while chain.height < end - 1 {
      chain.block()
      if chain.schedule.opensLastQuarter(chain.height) { lastQuarters.append(chain.height) }
      #expect(chain.schedule.runningSince == 0)
      #expect(chain.schedule.earliestNextEpoch(after: chain.height) ?? .max <= end)
      let left: UInt64 = end - chain.height
      #expect(chain.schedule.blocksToNextEpoch(after: chain.height) == (left <= 10 ? left : nil))
    }
    chain.block()
    #expect(chain.schedule.runningSince == end && lastQuarters == [end - 10])
  }

  @Test func `EPOCH-1 an end that was announced before the rule applied stands`() throws {
    let chain: ReplacementChain = try ReplacementChain(minimumEpoch: nil, rekeyAfter: nil)
    chain.run(blocks: 35)
    #expect(chain.schedule.supplement == KeySchedule.Supplement())
    chain.terms.minimumEpoch = 60 * Self.second
    chain.run(blocks: 84)
    #expect(chain.schedule.runningSince == 40)
    chain.block()
    #expect(chain.schedule.runningSince == 120)
  }

  @Test func `REKEY-1 version 1 keeps a lost key and stores nothing new`() throws {
    let chain: ReplacementChain = try lost(rekeyAfter: nil)
    chain.run(blocks: 6 * ReplacementChain.epochBlocks)
    #expect(chain.schedule.failuresInARow >= 5 && chain.schedule.lastFailure == .tooFewDealings)
    #expect(chain.schedule.replacement == KeyReplacement() && chain.schedule.generation == 0)
  }

  @Test(arguments: [(0, 3), (80, 3), (81, 4)] as [(Int64, UInt32)])
  func `REKEY-1 needs three failures and the waiting time`(seconds: Int64, strikes: UInt32) throws {
    let chain: ReplacementChain = try lost(rekeyAfter: seconds * Self.second)
    #expect(chain.run(blocks: 300) { $0.replacement.isUnderWay })
    #expect(chain.schedule.replacement.strikes == strikes)
  }

  @Test func `REKEY-1 a resharing that succeeds clears the count`() throws {
    let chain: ReplacementChain = try ReplacementChain()
    chain.run(blocks: 20)
    let backup: ShareKeeper = chain.keepers[0]
    chain.loseShares(of: 0, 1)
    #expect(chain.run(blocks: 120) { $0.replacement.strikes == 2 })
    chain.keepers[0] = backup
    #expect(chain.run(blocks: 60) { $0.pending != nil })
    #expect(chain.schedule.replacement == KeyReplacement())
  }

  @Test func `REKEY-1 an absent validator alone never causes a replacement`() throws {
    let chain: ReplacementChain = try ReplacementChain()
    chain.run(blocks: 20)
    chain.absent = [3]
    #expect(!chain.run(blocks: 4 * ReplacementChain.epochBlocks) { $0.replacement.strikes > 0 })
    #expect(chain.schedule.active?.publicShares[3] == nil)
  }

  /// The resharings first fail with `tooFewKeys`, for the holder that died.
  @Test func `REKEY-1 a first key held by too few is replaced`() throws {
    let chain: ReplacementChain = try ReplacementChain()
    chain.absent = [3]
    try #require(chain.run(blocks: 40) { $0.active != nil })
    chain.absent = [0]
    #expect(chain.run(blocks: 8 * ReplacementChain.epochBlocks) { $0.generation == 1 })
    #expect(chain.schedule.active?.publicShares.map { $0 != nil } == [false, true, true, true])
  }

  /// Every resharing for the next committee fails with `tooFewKeys`, before anybody has to deal.
  @Test func `REKEY-1 a joiner that never comes does not hide the loss`() throws {
    let chain: ReplacementChain = try lost()
    chain.absent = [4]
    chain.next = [0, 1, 2, 3, 4]
    #expect(chain.run(blocks: 13 * ReplacementChain.epochBlocks) { $0.generation == 1 })
  }

  @Test func `REKEY-1 a failed replacement is tried again`() throws {
    let chain: ReplacementChain = try lost()
    try #require(chain.run(blocks: 200) { $0.replacement.isUnderWay })
    chain.absent = [2, 3]
    #expect(chain.run(blocks: 40) { !$0.replacement.isUnderWay })
    chain.absent = []
    #expect(chain.run(blocks: 80) { $0.generation == 1 })
  }

  @Test func `REKEY-2 only a quorum of valid signatures activates the key`() throws {
    let chain: ReplacementChain = try lost()
    let old: GroupKeys? = chain.schedule.active
    chain.abstaining = [2, 3]
    try #require(chain.run(blocks: 200) { $0.replacement.proposed != nil })
    let proposed: KeySuccession = try #require(chain.schedule.replacement.proposed)
    var other: KeySuccession = proposed
    other.newKey = proposed.oldKey
    var stolen: KeySuccession.Endorsement = chain.endorsement(of: proposed, by: 0)
    stolen.validator = 2
    for invalid in [chain.endorsement(of: other, by: 2), stolen, chain.endorsement(of: proposed, by: 4)] {
      chain.schedule.endorse(invalid)
    }
    // No other key generation begins meanwhile.
    #expect(!chain.run(blocks: 100) { $0.running != nil || $0.active != old })
    chain.abstaining = [3]
    chain.block()
    let activated: ActivatedSuccession = try #require(chain.schedule.successions.first)
    #expect(activated.activatedAt == chain.height && activated.succession.endorsements.map(\.validator) == [0, 1, 2])
    #expect(chain.schedule.groupKey(at: chain.height - 1) == old?.groupKey)
    #expect(chain.schedule.groupKey(at: chain.height + 1) == proposed.newKey)
  }

  @Test func `REKEY-2 a restart at any block loses nothing, and a validator change waits`() throws {
    let chain: ReplacementChain = try lost()
    chain.next = [0, 1, 2, 3, 4]
    var epochs: [Epoch] = []
    while chain.next != nil, chain.height < 400 {
      chain.block()
      let restored: KeySchedule = try chain.restarted()
      #expect(restored.record == chain.schedule.record && restored.supplement == chain.schedule.supplement)
      #expect(restored.running?.ceremony.id == chain.schedule.running?.ceremony.id)
      #expect(restored.running?.phase == chain.schedule.running?.phase)
      chain.schedule = restored
      if let epoch = restored.active?.epoch, epoch != epochs.last { epochs.append(epoch) }
    }
    #expect(Array(chain.steps.prefix(4)) == [.scheduled, .failed, .scheduled, .adopted])
    #expect(chain.schedule.generation == 1 && epochs.count == 3 && epochs == epochs.sorted())
  }

  /// Two replacements, and the pin of a client from before the first.
  private func history() throws -> (pin: KeyPin, successions: [KeySuccession]) {
    let chain: ReplacementChain = try lost()
    let pin: KeyPin = KeyPin(
      chain: chain.people.chain, groupKey: try #require(chain.schedule.active).groupKey,
      committee: chain.schedule.holders, height: chain.height, time: 0)
    try #require(chain.run(blocks: 200) { $0.generation == 1 })
    chain.loseShares(of: 2, 3)
    try #require(chain.run(blocks: 200) { $0.generation == 2 })
    return (pin, chain.schedule.successions.map(\.succession))
  }

  @Test func `REKEY-3 a pin refuses forged, skipped and replayed successions`() throws {
    let (pin, successions): (KeyPin, [KeySuccession]) = try history()
    func expect(_ refusal: SuccessionRefusal, now: Timestamp = 0, _ change: (inout KeySuccession) -> Void) {
      var (changed, copy): (KeySuccession, KeyPin) = (successions[0], pin)
      change(&changed)
      #expect(throws: refusal) { try copy.follow([changed], now: now, scheme: .ed25519) }
      #expect(copy == pin)
    }
    expect(.unsigned) { $0.newKey = successions[1].newKey }
    expect(.unsigned) { $0.generation += 1 }
    expect(.unsigned) { $0.height += 1 }
    expect(.unsigned) { $0.endorsements = Array($0.endorsements.prefix(2)) }
    expect(.unsigned) { $0.endorsements = Array(repeating: $0.endorsements[0], count: 3) }
    expect(.unsigned) { $0.endorsements[3].validator = 9 }
    expect(.otherCommittee) { $0.committee.removeLast() }
    expect(.notNext) { $0 = successions[1] }
    expect(.stalePin, now: KeyPin.lifetime + 1) { _ in }

    var elsewhere: KeyPin = KeyPin(chain: .zero, groupKey: pin.groupKey, committee: pin.committee, height: 1, time: 0)
    #expect(throws: SuccessionRefusal.unsigned) { try elsewhere.follow(successions, now: 0, scheme: .ed25519) }

    var followed: KeyPin = pin
    try followed.follow(successions, now: KeyPin.lifetime, scheme: .ed25519)
    #expect(followed.groupKey == successions[1].newKey && followed.retiredKeys == successions.map(\.oldKey))
    var replayed: KeyPin = followed
    try replayed.follow([successions[0]], now: 0, scheme: .ed25519)
    let isConfirmed: Bool = replayed.confirm(pin.groupKey)
    replayed.refresh(committee: KeyCommittee(keys: [], threshold: 0), height: pin.height, time: 1)
    #expect(replayed == followed && !isConfirmed)

    // The committee that the old key vouched for cannot replace a key that was confirmed out of band.
    var confirmed: KeyPin = pin
    let isTaken: Bool = confirmed.confirm(successions[0].newKey)
    #expect(isTaken)
    #expect(throws: SuccessionRefusal.otherCommittee) { try confirmed.follow(successions, now: 0, scheme: .ed25519) }
  }
}
