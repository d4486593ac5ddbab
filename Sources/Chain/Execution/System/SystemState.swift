// Replicated state beside the clearing house: the group key, key generation, and the receipts' root of the last block.

public import Books
public import Clearing
public import CommitteeKey
import Consensus
public import Governance
public import Ledger
public import Primitives
public import Sodium
public import Threshold
import Wire

/// The tables, in ascending order of number. Those below 64, and 74, are the clearing house's.
public struct SystemTables: StateTables {
  public var blocks = Table<SystemKey, BlockRecord>(id: BlockRecord.table, limit: 1)
  public var keys = Table<SystemKey, KeyScheduleRecord>(id: TableID(65), limit: 1)
  public var keyMessages = Table<KeyMessageKey, KeyMessageRecord>(id: TableID(66))
  public var keySupplement = Table<SystemKey, KeySchedule.Supplement>(id: TableID(67), limit: 1, since: 2)
  public var successions = Table<GenerationKey, ActivatedSuccession>(id: TableID(68), since: 2)
  public var committeeKeys: CommitteeKeyTables = CommitteeKeyTables()
  var recentRoots = Table<SystemKey, RecentRootsRecord>(id: RecentRootsRecord.table, limit: 1, since: 3)
  /// Tables 75 to 77.
  public var barrier: SealBarrier = SealBarrier()
  /// Tables 80 to 126.
  public var interchain: InterchainSystem = InterchainSystem()
  var handover: Table<SystemKey, HandoverRecord> = Table(id: TableID(127), limit: 1, since: 5)
  /// Table 133.
  public var refusals: SeatRefusals = SeatRefusals()
  var silence: Table<SystemKey, SilenceRecord> = Table(id: TableID(134), limit: 1, since: 6)
  var pace: Table<SystemKey, CeremonyPace> = Table(id: TableID(164), limit: 1, since: 7)
  public var nextKeys: Table<RetiringKey, NextKeyRecord> = Table(id: NextKeyRecord.table, since: 7)
  public var certifiedSuccessions: Table<GenerationKey, CertifiedSuccession> = Table(
    id: CertifiedSuccession.table, since: 7)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (
      visitor.list(busy: &blocks), visitor.list(&keys), visitor.list(&keyMessages), visitor.list(&keySupplement),
      visitor.list(&successions), visitor.list(&committeeKeys), visitor.list(busy: &recentRoots),
      visitor.list(&barrier),
      visitor.list(&interchain), visitor.list(&handover), visitor.list(&refusals), visitor.list(&silence),
      visitor.list(&pace), visitor.list(&nextKeys), visitor.list(&certifiedSuccessions)
    )
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }
}

extension SystemTables {
  /// Empty tables. Declared in an extension, and with an unused parameter, so that Swift still synthesizes its initializers.
  public init(_: Void = ()) { self.init() }
}

public struct SystemState: Sendable {
  public private(set) var tables = SystemTables()
  /// Derived from the tables.
  public private(set) var keys: KeySchedule
  /// ASYNC-9. Derived from the tables.
  public private(set) var committeeKeys: CommitteeKeySchedules
  /// ZK-8. Not a part of the state: every judge gives the same verdicts.
  public var judge: BatchJudge = .immediate
  /// As they were before each applied block that may still be rolled back, oldest first.
  private var earlier: [(keys: KeySchedule, committeeKeys: CommitteeKeySchedules)] = []
  private let underlyings: [UnderlyingTerms]
  private let base: Height
  private let scheme: SignatureScheme

  /// The state of genesis without its records. Then `sealGenesis`, or load the records and `rebuild`.
  public init(genesis: Genesis, chain: Digest, scheme: SignatureScheme) {
    underlyings = genesis.market.underlyings
    keys = KeySchedule(
      chain: chain, committee: KeyCommittee(genesis.validators.map(\.key)), settings: genesis.keys, scheme: scheme,
      from: genesis.base)
    committeeKeys = CommitteeKeySchedules(chain: chain, scheme: scheme)
    base = genesis.base
    self.scheme = scheme
  }

  /// For a ledger without blocks; these records cannot be rolled back.
  public mutating func sealGenesis(into changes: inout [RecordChange]) {
    tables.blocks.put(
      BlockRecord(height: base, receipts: 0, receiptsRoot: .zero, events: .zero, underlyings: underlyings),
      for: SystemKey())
    tables.keys.put(KeyScheduleRecord(schedule: keys.record, messages: 0), for: SystemKey())
    tables.sealBlock(into: &changes)
    releaseBlock()
  }

  public mutating func visitTables(_ visitor: inout some TableVisitor) { tables.visit(&visitor) }

  /// After all records were loaded: the key generation under way hears its messages again.
  public mutating func rebuild() {
    committeeKeys.load(from: tables.committeeKeys)
    guard let record = tables.keys[SystemKey()], let top = tables.blocks[SystemKey()]?.height else { return }
    let successions: [ActivatedSuccession] = (0..<tables.successions.count).compactMap {
      tables.successions[GenerationKey(UInt32(truncatingIfNeeded: $0 + 1))]
    }
    keys.restore(
      record.schedule, supplement: tables.keySupplement[SystemKey()] ?? KeySchedule.Supplement(),
      successions: successions, handover: tables.handover[SystemKey()] ?? HandoverRecord(),
      pace: tables.pace[SystemKey()])
    guard let since = record.schedule.running?.since, since < top else { return }
    var next: UInt32 = 0
    for height in (since + 1)...top {
      while let kept = tables.keyMessages[KeyMessageKey(next)], kept.height == height {
        _ = keys.apply(kept.message)
        next &+= 1
      }
      keys.replayEnd(of: height)
    }
  }

  /// First of a block: its key generation messages, in the order of the chain. `next`: the committee that is to succeed
  /// the present one. Gives what the engine has to do about it before the block's transactions. The caller has verified `certified`.
  public mutating func advance(
    height: Height, messages: [LaneKeyMessage], endorsements: [KeySuccession.Endorsement] = [],
    certified: CertifiedSuccession? = nil, refusals: [(lane: ValidatorIndex, refusal: SeatRefusal)] = [],
    next: [PublicKey]?,
    terms: KeyScheduleTerms = KeyScheduleTerms()
  ) -> [MembershipStep] {
    earlier.append((keys, committeeKeys))
    guard keys.settings.isOn else { return [] }
    for endorsement in endorsements { keys.endorse(endorsement) }
    if let certified {
      tables.certifiedSuccessions.put(certified, for: GenerationKey(certified.next.generation))
      keys.noteCertifiedSuccession()
    }
    let resharing = keys.handover == nil ? nil : keys.running?.ceremony
    if let resharing { tables.refusals.take(refusals, in: resharing, scheme: scheme) }
    let steps = applyKeys(height: height, messages, next: next.map { KeyCommittee($0) }, terms: terms)
    defer { if resharing != nil { tables.refusals.keep(onlyOf: keys.running?.ceremony.id) } }
    return steps.flatMap { step -> [MembershipStep] in
      switch step {
      case .scheduled: [.schedule]
      case .adopted: [.adopt]
      case .failed: [.fail]
      case .handoverBegan: [.scheduleNext]
      case .handoverFailed(let absent):
        [.failAttempt(resharing.map { tables.refusals.failure(of: $0, absent: absent) } ?? .tooFewDealings)]
      case .handoverDelayed(let absent): [.retry(absent: absent)]
      case .holdersKept: [.scheduleNext, .adopt]
      }
    }
  }

  /// CHANGE-11, after the engine has applied the block at `height`, which `members` ordered.
  mutating func noteSilence(at height: Height, hasProposal: Bool, members: [PublicKey], conduct: BlockConduct?) {
    let stored = tables.silence[SystemKey()]
    guard hasProposal || stored != nil else { return }
    let record = SilenceRecord(
      after: stored, height: height, hasProposal: hasProposal, members: members, conduct: conduct)
    guard record != stored else { return }
    if let record {
      tables.silence.put(record, for: SystemKey())
    } else {
      tables.silence.remove(SystemKey())
    }
  }

  /// CHANGE-11: the validators that have said nothing since the block at `height`, in which a change was proposed.
  public func members(silentSince height: Height) -> [PublicKey] {
    tables.silence[SystemKey()]?.members(silentSince: height) ?? []
  }

  /// The block from which the present group key signs. For a chain's first key it is the genesis, since the set cannot change
  /// before that key exists.
  var groupKeySince: Height { keys.successions.last?.activatedAt ?? base }

  /// CHANGE-4: whether the successors have a key of their own for each purpose for which the present members have one. If they
  /// are the present members, they keep those keys.
  public var haveSuccessorsCommitteeKeys: Bool {
    if keys.successors == keys.holders { return true }
    return KeyPurpose.allCases.allSatisfy { committeeKeys[$0].active == nil || committeeKeys[$0].upcoming != nil }
  }

  /// ASYNC-9, after `advance`. `isOn` says whether the rules and parameters ask for the purpose's key. `lockedKey` is a key
  /// that the state before this block still needs.
  mutating func advanceCommitteeKeys(
    for purpose: KeyPurpose, _ block: OrderedBlock, orderedBy committee: Committee, isOn: Bool, lockedKey: PublicKey?
  ) {
    let isNeeded: Bool = isOn && committee.protocolRules.makesCommitteeKeys && keys.active != nil
    guard isNeeded || committeeKeys[purpose].hasStarted else { return }
    var input: CommitteeKeyBlock = CommitteeKeyBlock(
      moment: ChainMoment(height: block.header.height, time: block.header.timestamp),
      members: isNeeded ? KeyMembers(keys.holders.keys) : nil,
      successors: keys.successors.flatMap { KeyMembers($0.keys) }, lockedKey: lockedKey)
    input.add(block.committeeKeyEntries, of: purpose, owners: committee.keys)
    committeeKeys.advance(purpose, by: input, in: &tables.committeeKeys)
  }

  /// SEAL-8, after `advanceCommitteeKeys`, in a block whose parent state has locked `batch`.
  mutating func passBarrier(_ block: OrderedBlock, orderedBy committee: Committee, batch: LockedBatch)
    -> SealBarrier.Passage
  {
    tables.barrier.pass(block, orderedBy: committee, batch: batch)
  }

  /// Called by the engine during a block.
  mutating func perform(_ step: PortStep, _ house: inout HousePort) throws(Rejection) {
    try tables.interchain.perform(
      step, &house, groupKey: keys.active?.groupKey, successions: keys.successions, scheme: scheme, judge: judge)
  }

  /// PROOF-1, before `seal`. `named` is the height whose root the block's header names.
  mutating func keepRecentRoots(above named: Height, parentRoot: Digest, under rules: ProtocolRules) {
    guard rules.includes(tables.recentRoots.since), let parent = tables.blocks[SystemKey()] else { return }
    let earlier = tables.recentRoots[SystemKey()]
    if let record = RecentRootsRecord(after: earlier, parent: parent, parentRoot: parentRoot, named: named) {
      tables.recentRoots.put(record, for: SystemKey())
    } else {
      tables.recentRoots.remove(SystemKey())
    }
  }

  /// Last of a block: keeps the root of its receipts, and binds its events to those before. Gives the link's bytes.
  public mutating func seal(
    height: Height, timestamp: Timestamp, receipts: [[UInt8]], events: [Event], underlyings: [UnderlyingTerms],
    into changes: inout [RecordChange]
  ) -> [UInt8] {
    let link = BlockEvents(
      timestamp: timestamp, previous: tables.blocks[SystemKey()]?.events ?? .zero, events: events
    ).wireBytes
    tables.blocks.put(
      BlockRecord(
        height: height, receipts: UInt32(truncatingIfNeeded: receipts.count), receiptsRoot: ReceiptTree.root(receipts),
        events: BlockEvents.hash(of: link), underlyings: underlyings), for: SystemKey())
    tables.sealBlock(into: &changes)
    return link
  }

  private mutating func applyKeys(
    height: Height, _ messages: [LaneKeyMessage], next: KeyCommittee?, terms: KeyScheduleTerms
  ) -> [KeySchedule.Step] {
    let before = keys.record
    var count = tables.keys[SystemKey()]?.messages ?? 0
    var budget: KeyMessageBudget = KeyMessageBudget(
      participants: max(keys.holders.keys.count, keys.successors?.keys.count ?? 0))
    for said in messages where budget.allows(said) {
      let refusal: KeyGenerationRefusal? = keys.apply(said.message)
      budget.charge(said, refusal: refusal)
      guard refusal.changesState else { continue }
      tables.keyMessages.put(KeyMessageRecord(height: height, message: said.message), for: KeyMessageKey(count))
      count &+= 1
    }
    let steps = keys.endBlock(height, next: next, terms: terms)
    let after = keys.record
    if after.running != before.running {
      for place in 0..<count { tables.keyMessages.remove(KeyMessageKey(place)) }
      count = 0
    }
    let record = KeyScheduleRecord(schedule: after, messages: count)
    if tables.keys[SystemKey()] != record { tables.keys.put(record, for: SystemKey()) }
    storeSupplement()
    if keys.handoverRecord != tables.handover[SystemKey()] ?? HandoverRecord() {
      tables.handover.put(keys.handoverRecord, for: SystemKey())
    }
    storePace()
    if let succession = keys.uncertifiedSuccession, succession.height == height {
      tables.nextKeys.put(NextKeyRecord(succession), for: RetiringKey(succession.oldKey))
    }
    return steps
  }

  private mutating func storePace() {
    guard keys.pace != tables.pace[SystemKey()] else { return }
    if let pace = keys.pace {
      tables.pace.put(pace, for: SystemKey())
    } else {
      tables.pace.remove(SystemKey())
    }
  }

  /// Writes nothing under version 1 rules, where the supplement keeps its initial value and no key is replaced.
  private mutating func storeSupplement() {
    let supplement: KeySchedule.Supplement = keys.supplement
    if supplement != tables.keySupplement[SystemKey()] ?? KeySchedule.Supplement() {
      tables.keySupplement.put(supplement, for: SystemKey())
    }
    for activated in keys.successions.dropFirst(tables.successions.count) {
      tables.successions.put(activated, for: GenerationKey(activated.succession.generation))
    }
  }

  /// Takes the newest applied block back and reports the changes that undo it.
  public mutating func rollbackBlock(into changes: inout [RecordChange]) {
    tables.rollbackBlock(into: &changes)
    if let before = earlier.popLast() { (keys, committeeKeys) = before }
  }

  /// The oldest applied block is final.
  public mutating func releaseBlock() {
    tables.releaseBlock()
    if !earlier.isEmpty { earlier.removeFirst() }
  }

  /// The schedule after the last block that cannot be rolled back any more. `earlier.first` would copy both schedules.
  public var finalKeys: KeySchedule { earlier.isEmpty ? keys : earlier[0].keys }
  public var finalCommitteeKeys: CommitteeKeySchedules { earlier.isEmpty ? committeeKeys : earlier[0].committeeKeys }

  /// SEAL-1
  public var sealingKeys: CommitteeKeySchedule { committeeKeys[.sealing] }
  public var finalSealingKeys: CommitteeKeySchedule { finalCommitteeKeys[.sealing] }
  /// ASYNC-5
  public var coinKeys: CommitteeKeySchedule { committeeKeys[.coin] }
  public var finalCoinKeys: CommitteeKeySchedule { finalCommitteeKeys[.coin] }
}

extension KeyScheduleTerms {
  /// For a block with this timestamp, ordered under `rules`; `clearing` is the state before it.
  init(time: Timestamp, rules: ProtocolRules, clearing: borrowing ClearingHouse) {
    let (epoch, rekey): (Int64, Int64) = (clearing.parameter(.epochSeconds), clearing.parameter(.rekeySeconds))
    self.init(
      time: time, minimumEpoch: rules.epochsHaveMinimumLength ? epoch.multiplied(by: Duration64.second) ?? .max : nil,
      rekeyAfter: rules.replacesLostGroupKey ? rekey.multiplied(by: Duration64.second) ?? .max : nil,
      dealsFromRepairedShares: rules.dealsFromRepairedShares)
    minimumPhase = rules.keyGenerationHasMinimumTime ? minimumEpoch.map(CeremonyPace.minimumTime) : nil
  }
}

extension KeyMembers {
  /// With the committee's own f and Q. Nil for an empty or oversized list.
  public init?(_ keys: [PublicKey]) {
    let rules: VoteRules = VoteRules(n: keys.count)
    self.init(keys: keys, threshold: rules.f + 1, quorum: rules.quorum)
  }
}
