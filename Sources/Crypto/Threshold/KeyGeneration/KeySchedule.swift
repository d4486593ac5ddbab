// Which shares sign, and when new ones are made: the first key at genesis, then new shares of the same key each epoch, for
// the committee as it is or for the one that succeeds it, and a fresh key when a holder leaves. Pure, like one key generation: a
// function of the chain's messages.

public import Primitives
public import Sodium
public import Wire

public struct KeyScheduleSettings: Hashable, Sendable, WireCodable {
  /// Blocks of an epoch; 0 for a network without a group key. At least twice all the windows.
  public var epochBlocks: UInt64
  /// Of the first key, but for that of `keys`, which is eight times as long (TSS-10).
  public var windows: CeremonyWindows

  public init(epochBlocks: UInt64 = 200, windows: CeremonyWindows = CeremonyWindows()) {
    self.epochBlocks = epochBlocks
    self.windows = windows
  }

  public var isOn: Bool { epochBlocks > 0 }

  public func encode(to writer: inout WireWriter) {
    writer.write(epochBlocks)
    for window in [windows.keys, windows.dealing, windows.complaints, windows.life] { writer.write(window) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    epochBlocks = try reader.readOrdinal()
    windows = CeremonyWindows(
      keys: try reader.readOrdinal(), dealing: try reader.readOrdinal(), complaints: try reader.readOrdinal(),
      life: try reader.readOrdinal())
  }

  /// What is wrong with it, as a sentence; nil if key generation can run by it.
  public func fault() -> String? {
    guard isOn else { return nil }
    let all = [windows.keys, windows.dealing, windows.complaints, windows.life]
    guard all.allSatisfy({ (2...10_000).contains($0) }) else {
      return "each key generation window must be 2 to 10000 blocks, not \(all)"
    }
    guard epochBlocks <= 10_000_000, epochBlocks >= 2 * all.reduce(0, +) else {
      return """
        an epoch must have \(2 * all.reduce(0, +)) (twice the key generation windows) to 10000000 blocks, not \
        \(epochBlocks)
        """
    }
    return nil
  }
}

/// A committee as key generation sees it.
public struct KeyCommittee: Hashable, Sendable, WireCodable {
  /// Identity keys, in the order of the committee.
  public var keys: [PublicKey]
  /// Shares that make a signature.
  public var threshold: UInt16

  public init(keys: [PublicKey], threshold: Int) {
    self.keys = keys
    self.threshold = UInt16(truncatingIfNeeded: threshold)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(keys)
    writer.write(threshold)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    keys = try reader.readArray(limit: Frost.participantsMax)
    threshold = try reader.read()
  }
}

public struct KeySchedule: Sendable {
  /// What a block means for changes of the committee.
  public enum Step: Hashable, Sendable {
    /// New shares are being made for the successors that were named.
    case scheduled
    /// Their shares sign from now on: they are the committee.
    case adopted
    /// They have not got their shares.
    case failed
    /// CHANGE-2: a hand-over to the successors that were named has begun.
    case handoverBegan
    /// CHANGE-5: it has failed, for want of these recipients or, without any, of dealings.
    case handoverFailed(absent: [PublicKey])
    /// Under version 5 it has failed only for want of these holders, who will be left out if they stay away.
    case handoverDelayed(absent: [PublicKey])
    /// CHANGE-2: the successors that were named are the holders themselves, so their change needs no new shares.
    case holdersKept
  }

  /// Resharings that fail for want of the same holder before one goes on without it.
  private static let patience = 2

  public let chain: Digest
  public let settings: KeyScheduleSettings
  private let scheme: SignatureScheme
  /// Whose shares sign, or who makes the first key.
  public private(set) var holders: KeyCommittee
  /// Who gets the shares that are being made, or that wait for the next epoch; nil for the holders themselves.
  public private(set) var successors: KeyCommittee?
  /// Holders that resharings since the last one that succeeded have waited for in vain, once for each time. Whoever is
  /// missing uses up the patience with itself alone: a liar could open the way for losing another one's share.
  private var missed: [PublicKey] = []
  /// Whose shares sign now; nil until the first key is there.
  public private(set) var active: GroupKeys?
  /// Made in this epoch, and active from the next one on or from the hand-over.
  public private(set) var pending: GroupKeys?
  public private(set) var running: KeyGeneration?
  /// Height of the block that started `running`.
  public private(set) var runningSince: Height = 0
  /// Key generations in a row that failed. The old shares go on signing meanwhile.
  public private(set) var failuresInARow: UInt32 = 0
  public private(set) var lastFailure: KeyGenerationFailure?
  /// Height at which the first key is tried again.
  public private(set) var retryAt: Height?
  public private(set) var clock: EpochClock = EpochClock()
  public private(set) var replacement: KeyReplacement = KeyReplacement()
  /// Resharings that start at or above this height accept dealings from repaired shares.
  private var repairedSharesDealFrom: Height?
  /// Every replacement of the group key, oldest first.
  public private(set) var successions: [ActivatedSuccession] = []
  public private(set) var handoverRecord: HandoverRecord = HandoverRecord()
  /// Of `running`. Nil during a hand-over, which has its own waits, and where phases have no minimum time.
  public private(set) var pace: CeremonyPace?

  /// The change of the committee that is under way, unless it waits for an epoch as before version 5.
  public var handover: Handover? { handoverRecord.current }

  /// - Parameters:
  ///   - committee: the first one.
  ///   - height: of the genesis.
  public init(
    chain: Digest, committee: KeyCommittee, settings: KeyScheduleSettings, scheme: SignatureScheme,
    from height: Height = 0
  ) {
    self.chain = chain
    holders = committee
    self.settings = settings
    self.scheme = scheme
    if settings.isOn { start(epoch: height / settings.epochBlocks, at: height) }
  }

  private mutating func start(epoch: Epoch, at height: Height) {
    let retiring = handover?.makesFreshKey == true ? active : nil
    let reshared = replacement.isUnderWay || retiring != nil ? nil : active
    let source = reshared.map { Ceremony.Source.resharing($0) } ?? .fresh
    runningSince = height
    retryAt = nil
    let recipients = successors ?? holders
    running = Ceremony(
      chain: chain, epoch: epoch, attempt: failuresInARow, source: source,
      dealers: retiring == nil ? holders.keys : recipients.keys,
      recipients: recipients.keys, threshold: Int(recipients.threshold), windows: windows(for: source, at: height),
      excused: holders.keys.filter { key in missed.count { $0 == key } >= Self.patience },
      dealsFromRepairedShares: repairedSharesDealFrom.map { height >= $0 } ?? false,
      predecessors: retiring.map { Ceremony.Predecessors(holders: holders.keys, keys: $0) }
    ).map { KeyGeneration($0, scheme: scheme, startingAt: height) }
  }

  private func windows(for source: Ceremony.Source, at height: Height) -> CeremonyWindows {
    // A hand-over keeps its own deadlines.
    guard handover == nil else { return CeremonyWindows() }
    guard source == .fresh else { return CeremonyWindows(resharingWithin: blocksLeft(after: height)) }
    let failures = active == nil ? failuresInARow : replacement.failedAttempts
    return settings.windows.firstKey(failures: failures, atMost: Self.longestWindow)
  }

  /// Blocks until the next multiple of `epochBlocks`, where the next epoch begins at the earliest.
  private func blocksLeft(after height: Height) -> UInt64 {
    settings.isOn ? settings.epochBlocks - height % settings.epochBlocks : 0
  }

  /// The next message of the chain. Nil if it was accepted.
  public mutating func apply(_ message: KeyGenerationMessage) -> KeyGenerationRefusal? {
    running == nil ? .wrongPhase : running?.apply(message)
  }

  /// The succession that takes the validators' signatures: of a lost key (REKEY-2), or of one that retires (REKEY-5).
  public var proposedSuccession: KeySuccession? { replacement.proposed ?? handover?.retirement?.succession }

  /// REKEY-5: the succession that the state names and has no certificate of.
  public var uncertifiedSuccession: KeySuccession? {
    handover?.retirement.flatMap { $0.isCertified ? nil : $0.succession }
  }

  /// REKEY-5: the chain has brought a valid certificate of that succession.
  public mutating func noteCertifiedSuccession() { handoverRecord.current?.retirement?.noteCertificate() }

  /// A validator's signature on the proposed succession, from the chain. Anything invalid is ignored.
  public mutating func endorse(_ endorsement: KeySuccession.Endorsement) {
    replacement.endorse(endorsement, chain: chain, scheme: scheme)
    handoverRecord.current?.retirement?.endorse(endorsement, chain: chain, scheme: scheme)
  }

  /// After the last message of the block at this height. `next`: the committee that is to succeed this one.
  @discardableResult public mutating func endBlock(
    _ height: Height, next: KeyCommittee? = nil, terms: KeyScheduleTerms = KeyScheduleTerms()
  ) -> [Step] {
    guard settings.isOn else { return [] }
    if let minimum = terms.minimumEpoch {
      clock.tick(
        height: height, time: terms.time, minimum: minimum, epochBlocks: settings.epochBlocks,
        awaitsResharing: pace?.hasProlonged == true)
    }
    defer { updatePace(under: terms) }
    if terms.dealsFromRepairedShares, repairedSharesDealFrom == nil { repairedSharesDealFrom = height }
    var steps: [Step] = []
    let formerKey: PublicKey? = active?.groupKey
    let isChanging = successors != nil
    endBlockOfCeremony(height, terms)
    switch running?.phase {
    case .done(let keys): complete(with: keys, at: height, time: terms.time)
    case .failed(let failure): steps = fail(failure, at: height, terms)
    case .keys, .dealing, .complaints, .life, nil: break
    }
    if let due = retryAt, height >= due { start(epoch: height / settings.epochBlocks, at: height) }
    activateReplacement(at: height)
    guard terms.handover != nil else {
      let mayChange = terms.rekeyAfter == nil || !isKeyInDoubt
      return steps + renewShares(at: height, next: mayChange ? next : nil, formerKey: formerKey)
    }
    if isKeyInDoubt { handoverRecord.awaitsNewShares = true }
    // CHANGE-2: a hand-over takes the place of the resharing of an epoch that begins meanwhile.
    guard handover == nil else { return handOverIfDue(at: height, terms) }
    steps += renewShares(at: height, next: nil, formerKey: formerKey)
    if let next, !isChanging { steps += beginChange(to: next, at: height, terms) }
    return steps
  }

  private mutating func endBlockOfCeremony(_ height: Height, _ terms: KeyScheduleTerms) {
    guard var ceremony = running.take() else { return }
    if let minimum = terms.minimumPhase, mayProlongWindow(at: height) {
      pace?.prolong(&ceremony, at: height, time: terms.time, minimum: minimum)
    }
    if handover == nil { ceremony.endBlock(height) }
    handoverRecord.current?.advance(&ceremony, to: height, terms)
    running = ceremony
    guard let handover, handover.wasTooHasty(for: ceremony) else { return }
    let patient = Handover(
      startingAt: height, time: terms.time, makesFreshKey: handover.makesFreshKey, awaitsEveryDealer: true)
    startHandover(patient, at: height)
  }

  /// A resharing must be over before its epoch is (TSS-10). An epoch whose end is fixed has had its minimum time.
  private func mayProlongWindow(at height: Height) -> Bool {
    active == nil || replacement.isUnderWay || blocksToNextEpoch(after: height) == nil
  }

  /// Last of a block. A pace that exists is kept to the end of its key generation, because a restart needs it.
  private mutating func updatePace(under terms: KeyScheduleTerms) {
    guard let running, handover == nil else { return pace = nil }
    if pace?.start == runningSince {
      pace?.follow(running, at: terms.time)
    } else {
      pace = terms.minimumPhase ?? 0 > 0 ? CeremonyPace(of: running, start: runningSince, at: terms.time) : nil
    }
  }

  /// Begins the resharing that is due in this block, if any. `formerKey` is the group key before the block.
  private mutating func renewShares(at height: Height, next: KeyCommittee?, formerKey: PublicKey?) -> [Step] {
    // REKEY-2: no other key generation begins during a replacement.
    guard let active, !replacement.isUnderWay else { return [] }
    if clock.startsEpoch(height, epochBlocks: settings.epochBlocks) { return beginEpoch(at: height, next: next) }
    if active.groupKey != formerKey, active.publicShares.contains(nil),
      blocksLeft(after: height) >= settings.epochBlocks / 2
    {
      // TSS-10: whoever missed a new key is one too few already, so it does not wait for the next epoch.
      start(epoch: nextEpoch(at: height), at: height)
    }
    return []
  }

  /// CHANGE-2: the new shares come from those that sign, so any that were being made for the next epoch are given up.
  private mutating func beginChange(to next: KeyCommittee, at height: Height, _ terms: KeyScheduleTerms) -> [Step] {
    let makesFreshKey = terms.handover?.needsFreshKey(from: holders, to: next) == true
    guard next != holders || makesFreshKey else { return [.holdersKept] }
    guard active != nil, !replacement.isUnderWay, !areChangesPaused else { return [] }
    successors = next
    startHandover(Handover(startingAt: height, time: terms.time, makesFreshKey: makesFreshKey), at: height)
    return [.handoverBegan]
  }

  /// Its shares get a number above all that sign or were about to, so no two hand-overs have the same ceremony.
  private mutating func startHandover(_ handover: Handover, at height: Height) {
    let givenUp = pending?.epoch ?? running?.ceremony.epoch ?? 0
    handoverRecord.lastEpoch = max(nextEpoch(at: height), givenUp.saturatingAdding(1))
    handoverRecord.current = handover
    // Whoever the shares that are given up had left out has been waited for already.
    for (holder, share) in zip(holders.keys, pending.take()?.publicShares ?? []) where share == nil {
      missed += Array(repeating: holder, count: Self.patience)
    }
    start(epoch: handoverRecord.lastEpoch, at: height)
  }

  /// CHANGE-4
  private mutating func handOverIfDue(at height: Height, _ terms: KeyScheduleTerms) -> [Step] {
    guard pending != nil, handoverRecord.current?.isDue(at: height, from: holders, terms) == true else { return [] }
    if let retirement = handoverRecord.current.take()?.retirement {
      successions.append(ActivatedSuccession(retirement.succession, activatedAt: height))
    }
    return activatePending()
  }

  private mutating func complete(with keys: GroupKeys, at height: Height, time: Timestamp) {
    running = nil
    failuresInARow = 0
    missed = []
    lastFailure = nil
    // The first key signs from its own block on; there is nobody to hand over to it.
    guard let oldKey = active?.groupKey else { return active = keys }
    let succession = KeySuccession(
      generation: generation.saturatingAdding(1), oldKey: oldKey, newKey: keys.groupKey, height: height,
      committee: holders.keys)
    guard !replacement.isUnderWay else { return replacement.propose(succession, for: keys) }
    pending = keys
    replacement = KeyReplacement()
    if handover?.makesFreshKey == true { handoverRecord.current?.retirement = KeyRetirement(succession, time: time) }
  }

  private mutating func fail(_ failure: KeyGenerationFailure, at height: Height, _ terms: KeyScheduleTerms) -> [Step] {
    let steps: [Step] = successors == nil ? [] : [failedChange(under: terms)]
    let absent: [PublicKey] = running?.missed ?? []
    // REKEY-1: a failure that is blamed on an absent validator cannot repeat for ever. Any other one can.
    // A fresh key is dealt without the old shares, so its failure says nothing about them.
    let lacksShares = failure == .tooFewDealings && handover?.makesFreshKey != true
    let suggestsLoss: Bool = lacksShares || (isPatienceSpent && successors == nil && absent.isEmpty)
    missed += absent.filter(holders.keys.contains)
    running = nil
    failuresInARow = failuresInARow.saturatingAdding(1)
    lastFailure = failure
    successors = nil
    handoverRecord.current = nil
    if active == nil {
      // Without any key there is no epoch to wait for, but whoever is missing needs time to come back.
      retryAt = height.saturatingAdding(min(Self.pause << UInt64(min(failuresInARow, 10)), settings.epochBlocks))
    } else if replacement.isUnderWay {
      replacement.generationFailed()
    } else if let patience = terms.rekeyAfter, suggestsLoss {
      replacement.strike(at: terms.time, patience: patience)
      if replacement.isUnderWay { start(epoch: nextEpoch(at: height), at: height) }
    }
    return steps
  }

  /// What the failure of the running resharing means for the change that it was for.
  private func failedChange(under terms: KeyScheduleTerms) -> Step {
    guard handover != nil, let running else { return .failed }
    if terms.handover?.sparesSilentHolders == true { return .handoverFailed(absent: running.unheard) }
    let isOnlyDelayed = !running.missed.isEmpty && running.missed.allSatisfy(holders.keys.contains)
    return isOnlyDelayed ? .handoverDelayed(absent: running.missed) : .handoverFailed(absent: running.absent)
  }

  /// REKEY-2
  private mutating func activateReplacement(at height: Height) {
    guard let (keys, succession) = replacement.endorsed(quorum: Int(holders.threshold)) else { return }
    assert(pending == nil && successors == nil && running == nil, "nothing else runs during a replacement")
    active = keys
    handoverRecord.awaitsNewShares = false
    successions.append(ActivatedSuccession(succession, activatedAt: height))
    replacement = KeyReplacement()
  }

  /// Lets the new shares sign, if there are any. If they were made for successors, those are the holders from now on.
  private mutating func activatePending() -> [Step] {
    guard let keys = pending.take() else { return [] }
    active = keys
    handoverRecord.awaitsNewShares = false
    guard let committee = successors.take() else { return [] }
    holders = committee
    return [.adopted]
  }

  private mutating func beginEpoch(at height: Height, next: KeyCommittee?) -> [Step] {
    var steps: [Step] = activatePending()
    // TSS-10: a resharing is over before its epoch is.
    successors = next
    if next != nil { steps.append(.scheduled) }
    start(epoch: nextEpoch(at: height), at: height)
    return steps
  }

  /// The number of shares whose generation starts now. A replacement key or a hand-over may have taken the usual one.
  private func nextEpoch(at height: Height) -> Epoch {
    max(height / settings.epochBlocks, active?.epoch ?? 0, handoverRecord.lastEpoch).saturatingAdding(1)
  }

  /// More resharings have failed in a row than absent holders can account for.
  private var isPatienceSpent: Bool { Int(failuresInARow) >= Self.patience * holders.keys.count }

  /// REKEY-1: validator changes wait, so that they neither use up their attempts nor hide the loss behind other failures.
  public var isKeyInDoubt: Bool { replacement.strikes > 0 || isPatienceSpent }

  /// CHANGE-2: changes that need new shares wait while the key is in doubt, and then until a routine resharing's shares sign.
  public var areChangesPaused: Bool { isKeyInDoubt || handoverRecord.awaitsNewShares }

  /// How often the group key has been replaced.
  public var generation: UInt32 { UInt32(truncatingIfNeeded: successions.count) }

  /// The key that certifies the block at `height`, as far as this schedule knows.
  public func groupKey(at height: Height) -> PublicKey? { successions.groupKey(at: height) ?? active?.groupKey }

  /// The height up to which `groupKey(at:)` is certain for the present committee's blocks, for a schedule that has seen the block at
  /// `height`. Replacing a lost key takes three failed resharings, and the second and third start at least `epochBlocks` apart. A
  /// later committee may have a fresh key at any height (REKEY-4).
  public func keyHorizon(after height: Height) -> Height {
    replacement.strikes == 0 ? height.saturatingAdding(settings.epochBlocks) : height
  }

  private static let longestWindow: UInt64 = 1024
  /// Blocks from the first failure of the first key to the next try.
  private static let pause: UInt64 = 16

  /// What a node keeps of it, besides the messages since `runningSince`.
  public struct Record: Hashable, Sendable, WireCodable {
    public var holders: KeyCommittee
    public var successors: KeyCommittee?
    public var active: GroupKeys?
    public var pending: GroupKeys?
    public var failuresInARow: UInt32
    public var missed: [PublicKey]
    public var lastFailure: KeyGenerationFailure?
    public var retryAt: Height?
    /// Epoch of the key generation under way, and the height that started it.
    public var running: Running?

    public struct Running: Hashable, Sendable, WireCodable {
      public var epoch: Epoch
      public var since: Height

      public init(epoch: Epoch, since: Height) {
        self.epoch = epoch
        self.since = since
      }

      public func encode(to writer: inout WireWriter) {
        writer.write(epoch)
        writer.write(since)
      }

      public init(from reader: inout WireReader) throws(WireError) {
        epoch = try reader.readOrdinal()
        since = try reader.readOrdinal()
      }
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(holders)
      writer.write(successors)
      writer.write(active)
      writer.write(pending)
      writer.write(failuresInARow)
      writer.write(missed)
      writer.write(lastFailure)
      writer.write(retryAt != nil)
      if let retryAt { writer.write(retryAt) }
      writer.write(running)
    }

    init(_ schedule: KeySchedule) {
      holders = schedule.holders
      successors = schedule.successors
      active = schedule.active
      pending = schedule.pending
      failuresInARow = schedule.failuresInARow
      missed = schedule.missed
      lastFailure = schedule.lastFailure
      retryAt = schedule.retryAt
      running = schedule.running.map { Running(epoch: $0.ceremony.epoch, since: schedule.runningSince) }
    }

    public init(from reader: inout WireReader) throws(WireError) {
      holders = try KeyCommittee(from: &reader)
      successors = try reader.readOptional()
      active = try reader.readOptional()
      pending = try reader.readOptional()
      failuresInARow = try reader.read()
      missed = try reader.readArray(limit: 2 * Frost.participantsMax)
      lastFailure = try reader.readOptional()
      retryAt = try reader.readBool() ? try reader.readOrdinal() : nil
      running = try reader.readOptional()
    }
  }

  public var record: Record { Record(self) }

  /// The state that protocol version 2 adds. It is stored apart because the layout of `Record` is fixed.
  public struct Supplement: Hashable, Sendable, WireCodable {
    var clock: EpochClock = EpochClock()
    var replacement: KeyReplacement = KeyReplacement()
    var repairedSharesDealFrom: Height?

    /// Its value throughout protocol version 1.
    public init() {}

    public func encode(to writer: inout WireWriter) {
      writer.write(clock)
      writer.write(replacement)
      writer.write(repairedSharesDealFrom != nil)
      if let repairedSharesDealFrom { writer.write(repairedSharesDealFrom) }
    }

    public init(from reader: inout WireReader) throws(WireError) {
      clock = try EpochClock(from: &reader)
      replacement = try KeyReplacement(from: &reader)
      repairedSharesDealFrom = try reader.readBool() ? try reader.readOrdinal() : nil
    }
  }

  public var supplement: Supplement {
    var supplement: Supplement = Supplement()
    supplement.clock = clock
    supplement.replacement = replacement
    supplement.repairedSharesDealFrom = repairedSharesDealFrom
    return supplement
  }

  /// As it was when `record` was taken, but for a key generation under way, which is at its start: then come the
  /// messages and `replayEnd` of all blocks after `runningSince`.
  public mutating func restore(
    _ record: Record, supplement: Supplement = Supplement(), successions: [ActivatedSuccession] = [],
    handover: HandoverRecord = HandoverRecord(), pace: CeremonyPace? = nil
  ) {
    self.pace = pace
    handoverRecord = handover
    clock = supplement.clock
    replacement = supplement.replacement
    repairedSharesDealFrom = supplement.repairedSharesDealFrom
    self.successions = successions
    holders = record.holders
    successors = record.successors
    active = record.active
    pending = record.pending
    failuresInARow = record.failuresInARow
    missed = record.missed
    lastFailure = record.lastFailure
    running = nil
    if let kept = record.running { start(epoch: kept.epoch, at: kept.since) }
    retryAt = record.retryAt
  }

  /// After `restore`: ends a past block for the key generation under way. Everything else has already seen that block.
  public mutating func replayEnd(of height: Height) {
    guard var ceremony = running.take() else { return }
    pace?.replay(&ceremony, at: height)
    if let handover { handover.replay(&ceremony, at: height) } else { ceremony.endBlock(height) }
    running = ceremony
  }
}

extension KeyGenerationFailure: WireCodable {
  private static let all: [KeyGenerationFailure] = [.tooFewKeys, .tooFewDealings, .otherKey, .tooFewAlive]

  public func encode(to writer: inout WireWriter) {
    writer.write(UInt8(truncatingIfNeeded: Self.all.firstIndex(of: self) ?? 0))
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let place: UInt8 = try reader.read()
    guard Self.all.indices.contains(Int(place)) else { throw reader.invalid("failure of a key generation") }
    self = Self.all[Int(place)]
  }
}
