// One chain of timed blocks under protocol version 5, whose members run real ceremonies.

import Primitives
import Sodium
import Testing
import Threshold
import Wire

/// Members 0 to 3 hold the key. The others wait to join.
///
/// With the default timing, a short wait lasts 4 blocks and a long one 32.
struct HandoverChain {
  static let epoch: Height = 200

  let people: Ceremonial
  private(set) var schedule: KeySchedule
  private(set) var height: Height = 0
  /// The blocks that had steps.
  private(set) var story: [Height: [KeySchedule.Step]] = [:]
  /// Every ceremony that was running after some block, in order.
  private(set) var ceremonies: [Ceremony] = []

  /// The members that send nothing, each from the phase with this number on.
  var silent: [Int: Int] = [:]
  /// The dealers that give the last recipient a wrong share.
  var cheats: Set<Int> = []
  var blockTime: Int64 = 250 * Duration64.millisecond
  var minimumEpoch: Int64 = 4 * Duration64.second
  /// Nil before protocol version 7.
  var minimumPhase: Int64?
  /// Nil for protocol version 4.
  var terms: HandoverTerms? = HandoverTerms()
  /// Whether the schedule is rebuilt from its stored records after every block.
  var restarts: Bool = false
  /// REKEY-5: the members that sign a succession, and whether the chain brings the old key's certificate of it.
  var endorsers: Set<Int> = []
  var isSuccessionCertified: Bool = false
  var rekeyAfter: Int64 = Duration64.day

  private let keepers: [ShareKeeper]
  private let first: KeyCommittee
  private var time: Timestamp = 0
  private var accepted: [Height: [KeyGenerationMessage]] = [:]

  /// Runs until the first key signs.
  init(_ count: Int = 5) throws {
    people = try Ceremonial(count)
    first = SuccessionChain.committee(people, [0, 1, 2, 3])
    schedule = KeySchedule(
      chain: people.chain, committee: first, settings: KeyScheduleSettings(epochBlocks: Self.epoch), scheme: .ed25519)
    keepers = (0..<count).map { _ in ShareKeeper() }
    try run(through: 10)
  }

  func committee(_ members: [Int]) -> KeyCommittee { SuccessionChain.committee(people, members) }
  func keys(_ members: Int...) -> [PublicKey] { members.map { people.keys[$0] } }

  // MARK: Blocks

  /// One block, before which a change to `next` was waiting.
  @discardableResult mutating func block(next: [Int]? = nil) throws -> [KeySchedule.Step] {
    height += 1
    time += blockTime
    supportSuccession()
    if let running = schedule.running {
      for member in people.keys.indices where running.phaseNumber < silent[member] ?? .max {
        speak(as: member, in: running)
      }
    }
    var blockTerms = KeyScheduleTerms(
      time: time, minimumEpoch: minimumEpoch, rekeyAfter: rekeyAfter, dealsFromRepairedShares: true, handover: terms
    )
    blockTerms.minimumPhase = minimumPhase
    let steps = schedule.endBlock(height, next: next.map(committee), terms: blockTerms)
    if !steps.isEmpty { story[height] = steps }
    if let ceremony = schedule.running?.ceremony, ceremony.id != ceremonies.last?.id { ceremonies.append(ceremony) }
    if restarts { schedule = try restored() }
    return steps
  }

  mutating func run(through last: Height, next: [Int]? = nil) throws {
    while height < last { try block(next: next) }
  }

  /// Runs until a block has steps. Returns them, and the number of blocks that this took.
  mutating func nextSteps(next: [Int]? = nil) throws -> (steps: [KeySchedule.Step], blocks: Height) {
    let start = height
    while height < start + 4 * Self.epoch {
      let steps = try block(next: next)
      if !steps.isEmpty { return (steps, height - start) }
    }
    throw Missing()
  }

  /// Begins a hand-over in the next block, and runs until it has ended. The blocks are counted from its first.
  mutating func attempt(_ members: [Int]) throws -> (steps: [KeySchedule.Step], blocks: Height) {
    #expect(try block(next: members) == [.handoverBegan])
    return try nextSteps()
  }

  private mutating func supportSuccession() {
    guard let succession = schedule.proposedSuccession else { return }
    for member in endorsers.sorted() {
      guard let place = succession.committee.firstIndex(of: people.keys[member]) else { continue }
      let signature = people.signers[member].sign(succession.signingBytes(chain: people.chain))
      schedule.endorse(KeySuccession.Endorsement(validator: UInt16(place), signature: signature))
    }
    if isSuccessionCertified { schedule.noteCertifiedSuccession() }
  }

  private mutating func speak(as member: Int, in running: KeyGeneration) {
    let ceremony = running.ceremony
    let seed = people.seed(member, ceremony.id.words.0)
    var old: SecretScalar?
    if case .resharing(let keys) = ceremony.source { old = keepers[member].share(of: keys.epoch) }
    let party = KeyGenerationParty(ceremony, signer: people.signers[member], seed: seed, oldShare: old.take())
    if case .life = running.phase, let share = party.share(running) {
      let needed = [schedule.active?.epoch, schedule.pending?.epoch].compactMap { $0 }
      keepers[member].adopt(share, epoch: ceremony.epoch, needed: needed)
    }
    for var message in party.messages(running) {
      if cheats.contains(member), case .dealing(let dealing) = message.body {
        var bad = badDealing(
          dealing, ceremony, dealer: message.sender, seed: seed, share: [1] + Array(repeating: 0, count: 31))
        if ceremony.source != .fresh { bad.constantProof = nil }
        message = resigned(message, .dealing(bad), people, ceremony, by: member)
      }
      if schedule.apply(message) == nil { accepted[height, default: []].append(message) }
    }
  }

  // MARK: Checks

  /// The key behind the shares that the holders have.
  func heldKey() throws -> PublicKey {
    let active = try #require(schedule.active)
    let shares = try schedule.holders.keys.map { holder -> Scalar25519? in
      let member = try #require(people.keys.firstIndex(of: holder))
      guard let share = keepers[member].share(of: active.epoch) else { return nil }
      let zero = try Make.secretScalar(.zero)
      return share.answer(to: .one, nonce: zero)
    }
    return try interpolate(shares, threshold: Int(active.threshold))
  }

  /// The schedule of a node that starts from the bytes that it stored after the last block.
  private func restored() throws -> KeySchedule {
    var fresh = KeySchedule(chain: people.chain, committee: first, settings: schedule.settings, scheme: .ed25519)
    fresh.restore(
      try WireReader.decode(KeySchedule.Record.self, from: schedule.record.wireBytes),
      supplement: try WireReader.decode(KeySchedule.Supplement.self, from: schedule.supplement.wireBytes),
      successions: schedule.successions,
      handover: try WireReader.decode(HandoverRecord.self, from: schedule.handoverRecord.wireBytes),
      pace: try schedule.pace.map { try WireReader.decode(CeremonyPace.self, from: $0.wireBytes) })
    if let since = schedule.record.running?.since, since < height {
      for past in since + 1...height {
        for message in accepted[past] ?? [] { #expect(fresh.apply(message) == nil) }
        fresh.replayEnd(of: past)
      }
    }
    #expect(fresh.record == schedule.record && fresh.handoverRecord == schedule.handoverRecord)
    #expect(fresh.running?.ceremony.id == schedule.running?.ceremony.id)
    #expect(fresh.running?.ceremony.required == schedule.running?.ceremony.required)
    #expect(fresh.running?.phase == schedule.running?.phase && fresh.running?.silent == schedule.running?.silent)
    #expect(schedule.handover != nil || fresh.running?.deadline == schedule.running?.deadline)
    return fresh
  }
}
