// What each open change of the validators waits for, and who holds it up (V6, CHANGE-2 to CHANGE-4, CHANGE-9).

public import APIModel
public import Clearing
import CommitteeKey
import Execution
public import Governance
import Platform
public import Primitives
public import Replica
public import Threshold

public struct ChangeReport {
  private struct Standing {
    let stage: ChangeStage
    /// It completes "waits for".
    var waitsFor: String
    let awaited: [String]

    init(_ stage: ChangeStage, _ waitsFor: String, from awaited: [String] = []) {
      self.stage = stage
      self.waitsFor = awaited.isEmpty ? waitsFor : "\(waitsFor) from \(awaited.joined(separator: ", "))"
      self.awaited = awaited
    }

    static var nextBlock: Standing { Standing(.block, "the next block") }
  }

  private let changes: [ChangeQueue.Entry]
  /// VOTE-1: when each open change lapses.
  private let deadlines: [ChangeID: Timestamp]
  private let timedUpgrade: TimedUpgradeDocument?
  private let members: [Validator]
  private let voters: Members
  private let description: ChangeDescription
  private let rules: ProtocolRules
  private let keys: KeySchedule
  private let height: Height
  private let awaitedForCommitteeKeys: [PublicKey]
  private let obstacles: [PublicKey: VotingObstacle]
  /// EPOCH-1
  private let mayExtendEpoch: Bool

  public init(of replica: Replica) {
    let keys = replica.keySchedule
    let ceremonies = KeyPurpose.allCases.compactMap { replica.system.finalCommitteeKeys[$0].ceremony }
    var obstacles: [PublicKey: VotingObstacle] = [:]
    if let resharing = keys.running?.ceremony {
      for key in resharing.recipients {
        obstacles[key] = replica.system.tables.refusals.obstacle(of: key, in: resharing)
      }
    }
    self.init(
      of: replica.clearing, keys: keys, at: replica.finalHeight,
      awaitedForCommitteeKeys: ceremonies.filter { $0.members.keys == keys.successors?.keys }.flatMap(\.state.silent),
      obstacles: obstacles)
  }

  /// `awaitedForCommitteeKeys` are those for whom the successors' keys for sealed orders and elections wait. `obstacles`
  /// say why members of the new set decline their seats.
  public init(
    of clearing: ClearingHouse, keys: KeySchedule, at height: Height, awaitedForCommitteeKeys: [PublicKey],
    obstacles: [PublicKey: VotingObstacle] = [:]
  ) {
    self.obstacles = obstacles
    changes = clearing.changes
    deadlines = clearing.changes.reduce(into: [:]) { $0[$1.id] = clearing.deadline(of: .change($1.id)) }
    timedUpgrade = TimedUpgradeReport(of: clearing)?.document
    members = clearing.validators
    voters = clearing.voters
    description = ChangeDescription(of: clearing)
    rules = ProtocolRules(version: clearing.nextProtocolVersion)
    mayExtendEpoch = rules.epochsHaveMinimumLength && clearing.parameter(.epochSeconds) > 0
    self.keys = keys
    self.height = height
    self.awaitedForCommitteeKeys = awaitedForCommitteeKeys
  }

  /// In the order of proposing.
  public var documents: [ValidatorsDocument.Change] { changes.map { document($0.id, $0.record) } }

  private func document(_ id: ChangeID, _ record: ChangeRecord) -> ValidatorsDocument.Change {
    let (kind, summary, values) = description.describe(record.change)
    let standing = standing(of: id, record)
    let attempts = record.change.isOfCommittee ? GovernanceLimits.changeAttempts(validators: members.count) : nil
    var document = ValidatorsDocument.Change(
      id: id, kind: kind, summary: summary, values: values, proposer: name(record.proposer),
      approvals: record.approvals.map(name), needed: voters.quorum, state: state(of: record),
      waitsFor: standing.waitsFor, proposedAt: record.proposedAt, approvedAt: record.approvedAt,
      scheduledAt: record.scheduledAt, failures: record.failures, stage: standing.stage.rawValue,
      awaited: standing.awaited, attemptsAllowed: attempts, cause: record.cause.name)
    document.lapsesAt = deadlines[id].map { ISO8601.format($0) }
    return document
  }

  private func name(_ key: PublicKey) -> String { description.names[key] ?? key.hex }

  private func state(of record: ChangeRecord) -> String {
    if record.scheduledAt != nil { return keys.successors != nil && keys.pending != nil ? "ready" : "scheduled" }
    return record.approvedAt == nil ? "open" : "approved"
  }

  private func standing(of id: ChangeID, _ record: ChangeRecord) -> Standing {
    if record.scheduledAt != nil { return progress(of: record.change) }
    guard record.approvedAt != nil else { return missingApprovals(of: record, until: deadlines[id]) }
    if case .upgrade(let upgrade) = record.change { return Standing(.block, "block \(upgrade.from)") }
    if case .timedUpgrade = record.change, let timedUpgrade { return Standing(.upgrade, timedUpgrade.waitsFor) }
    if case .market(.payment) = record.change { return Standing(.prices, "fresh prices for all positions") }
    guard record.change.isOfCommittee else { return .nextBlock }
    guard rules.changesValidatorsPromptly else { return missingGroupKey ?? nextEpoch }
    if let ahead = changeAhead(of: id) { return ahead }
    // CHANGE-2: a change of only an address or data needs no shares.
    let needsShares = record.change.newKey != nil || record.change.leaver != nil || record.change == .newGroupKey
    return (needsShares ? missingGroupKey : nil) ?? .nextBlock
  }

  // MARK: Before the resharing

  private func missingApprovals(of record: ChangeRecord, until deadline: Timestamp?) -> Standing {
    let silent = voters.validators.filter { !record.approvals.contains($0.key) }.map(\.name)
    let missing = max(1, voters.quorum - (members.count - silent.count))
    var standing = Standing(.approval, "\(missing) more \(missing == 1 ? "approval" : "approvals")", from: silent)
    if case .upgrade(let upgrade) = record.change {
      standing.waitsFor += ", before block \(upgrade.lapse(proposedAt: record.proposedAt))"
    }
    if let deadline {
      standing.waitsFor += ", before \(ISO8601.format(deadline / Duration64.second * Duration64.second))"
    }
    return standing
  }

  /// REKEY-1, CHANGE-2
  private var missingGroupKey: Standing? {
    guard keys.active != nil else { return Standing(.groupKey, "the first group key") }
    // Where the rules cannot replace a group key, no doubt holds a change back.
    if keys.replacement.isUnderWay || keys.isKeyInDoubt && rules.replacesLostGroupKey {
      return Standing(.groupKey, "a successful resharing, or a new group key")
    }
    guard rules.changesValidatorsPromptly, keys.areChangesPaused else { return nil }
    return Standing(.groupKey, "\(endOfEpoch), when the shares that ended the doubt about the group key take effect")
  }

  /// V6
  private var nextEpoch: Standing {
    Standing(.epoch, "\(endOfEpoch), when resharing for the new set starts; the change takes effect one epoch later")
  }

  /// An empty epoch length never gets here, for then there is no change.
  private var endOfEpoch: String {
    let isCertain = !mayExtendEpoch || keys.blocksToNextEpoch(after: height) != nil
    let block = keys.earliestNextEpoch(after: height) ?? 0
    return "the end of this epoch (block \(block)\(isCertain ? "" : ", or later if blocks come fast"))"
  }

  /// CHANGE-2: one change runs at a time. The one with the fewest failures is next, and of those the oldest that fits.
  private func changeAhead(of id: ChangeID) -> Standing? {
    if let running = changes.first(where: { $0.record.scheduledAt != nil }) {
      return Standing(.queue, "change \(running.id), which is under way")
    }
    let fitting = changes.filter { _, record in
      var after = members
      return record.approvedAt != nil && record.change.isOfCommittee && after.take(record.change) == nil
    }
    guard let first = fitting.min(by: { ($0.record.failures, $0.id) < ($1.record.failures, $1.id) }), first.id != id
    else { return nil }
    return Standing(.queue, "change \(first.id), which goes first")
  }

  // MARK: During the resharing

  private func progress(of change: ValidatorChange) -> Standing {
    // The schedule is the final one, so it may be a block behind the record of the change.
    guard let successors = keys.successors else { return .nextBlock }
    let names = description.names.within(change)
    if let running = keys.running {
      let goal = keys.handover?.makesFreshKey == true ? "shares of a new group key" : "shares for the new set"
      var standing = Self.phase(running.phase, of: goal, awaiting: running.silent.map(names.label))
      for key in running.silent {
        guard let obstacle = obstacles[key] else { continue }
        standing.waitsFor += "; \(names.label(key)) cannot vote because \(obstacle.cause)"
      }
      return standing
    }
    guard let handover = keys.handover else {
      return Standing(.epoch, "\(endOfEpoch), when the new shares take effect")
    }
    if let retirement = handover.retirement, !retirement.isSettled {
      return signatures(on: retirement.succession, names: names)
    }
    guard handover.dueSince == nil else { return Standing(.sealedBatch, "the opening of a batch of sealed orders") }
    let awaited = successors.keys.filter(awaitedForCommitteeKeys.contains).map(names.label)
    return Standing(.committeeKeys, "the new set's keys for sealed orders and elections", from: awaited)
  }

  /// REKEY-5: a quorum of the present validators signs the succession, and so does the present key.
  private func signatures(on succession: KeySuccession, names: ValidatorNames) -> Standing {
    guard succession.endorsements.count < voters.quorum else {
      return Standing(.succession, "the old group key to certify the new one")
    }
    let silent = succession.committee.enumerated().filter { !succession.isEndorsed(by: UInt16($0.offset)) }
    return Standing(.succession, "signatures on the new group key", from: silent.map { names.label($0.element) })
  }

  private static func phase(_ phase: KeyGeneration.Phase, of goal: String, awaiting names: [String]) -> Standing {
    let (stage, messages): (ChangeStage, String) =
      switch phase {
      case .keys: (.keys, "encryption keys")
      case .dealing: (.dealings, "dealings")
      case .complaints: (.acknowledgements, "acknowledgements")
      case .life, .done, .failed: (.proofs, "proofs of possession")
      }
    return Standing(stage, "\(goal): \(messages)", from: names)
  }
}
