// Anybody's part: replays every checkpoint, challenges an invalid one (SHARD-8), and submits the owners' claims.

import APIModel
import Client
import Logging
import Platform
import Primitives
import ServiceRuntime
import Shards

struct Watcher: Duty {
  private static let stakeInterval: Instant = 5 * Duration64.second

  private let submitsClaims: Bool
  private let challengesUnjudged: Bool
  private let replay: ReplayRunner = ReplayRunner(isBackground: false)
  private var round: ClaimRound = ClaimRound()
  /// At the last accepted checkpoint.
  private var accepted: ShardState?
  private var order: ReplayOrder = ReplayOrder()
  /// The oldest undecided checkpoint that is not valid. Later ones fall with it.
  private var suspect: CheckpointID?
  private var nextStakeCheck: Instant = 0

  init(submitsClaims: Bool, challengesUnjudged: Bool) {
    self.submitsClaims = submitsClaims
    self.challengesUnjudged = challengesUnjudged
  }

  mutating func pass(_ view: AnchorView, in session: ShardSession) async {
    await session.attempt("stake") { try await checkStake(view, in: session) }
    await session.attempt("replay") { try await judge(view, in: session) }
    await session.attempt("challenge") { try await challenge(view, in: session) }
    watchDeadline(view, session.health)
    await session.giveNotice(view)
    await session.attempt("following") {
      accepted = try await session.history.state(at: view.acceptedID, from: accepted, accepted: view.accepted)
    }
    await session.prepareClaims(view, state: accepted)
    if submitsClaims, let accepted {
      await session.attempt("claims") { try await round.pass(view, accepted: accepted, in: session) }
    }
    await session.keepArchive(view, state: accepted, upTo: accepted?.checkpoint.id)
  }

  /// Starts on a checkpoint as soon as it is signed, which is before its challenge period begins.
  private mutating func judge(_ view: AnchorView, in session: ShardSession) async throws {
    if order.accept(upTo: view.accepted) {
      session.log.warning("checkpoint \(view.accepted) was accepted before this watcher had found all up to it valid")
    }
    if suspect?.number ?? 0 <= view.accepted { suspect = nil }
    guard !view.undecided.isEmpty || view.record.status == .open else { return replay.stop() }
    while let id: CheckpointID = next(in: view) {
      guard let outcome = try await replay.outcome(of: id, accepted: view.accepted, history: session.history) else {
        return
      }
      if case .needsVersion(let version) = outcome { try await requireAnchor(below: version, in: session) }
      order.finish(id.number, isValid: outcome == .valid)
      if outcome != .valid { suspect = id }
      session.log.log(level: outcome == .valid ? .info : .error, "checkpoint \(id.number) is \(outcome)")
    }
  }

  private mutating func next(in view: AnchorView) -> CheckpointID? {
    let candidates: [(number: UInt64, elapsed: Timestamp)] = view.undecided
      .filter { $0.id.number < suspect?.number ?? .max }
      .map { ($0.id.number, $0.record.phase == .signed ? 0 : view.runningTime &- $0.record.postedAt) }
    return order.next(among: candidates, period: view.record.terms.periods.challenge)
      .flatMap { view.checkpoints[$0]?.checkpoint?.id }
  }

  /// A shard that is ahead of its anchor's version escapes judgement. If it is not ahead, this program is merely old.
  private func requireAnchor(below version: ProtocolVersion, in session: ShardSession) async throws {
    guard try await session.anchor.reader.status().newestProtocolVersion < version else {
      throw CommandFailure(.failed, "the shard runs protocol version \(version)", hint: "upgrade this program")
    }
  }

  /// The oldest posted checkpoint that is not known to be valid, and what is left of its challenge period.
  private func doubtful(_ view: AnchorView) -> (id: CheckpointID, left: Timestamp)? {
    guard let (id, record) = view.undecided.first(where: { !order.isValid($0.id.number) }), record.phase == .posted
    else { return nil }
    return (id, view.record.terms.periods.challenge &- (view.runningTime &- record.postedAt))
  }

  private func watchDeadline(_ view: AnchorView, _ health: ServiceHealth) {
    let next = doubtful(view)
    health.watch(
      deadline: "challenge period", left: next?.left, of: view.record.terms.periods.challenge,
      "checkpoint \(next?.id.number ?? 0) is not \(next?.id == suspect ? "challenged" : "judged") yet")
  }

  /// The next checkpoint to judge, once three quarters of its challenge period are over.
  private func unjudged(_ view: AnchorView) -> CheckpointID? {
    guard challengesUnjudged, let (id, left) = doubtful(view) else { return nil }
    return left <= view.record.terms.periods.challenge / 4 ? id : nil
  }

  private mutating func challenge(_ view: AnchorView, in session: ShardSession) async throws {
    guard let target: CheckpointID = suspect ?? unjudged(view),
      view.checkpoints[target.number]?.phase == .posted, try await session.anchor.send(.challenge(target))
    else { return }
    session.log.notice(
      "challenged checkpoint \(target.number)",
      metadata: ["stake": "\(Decimal.format(view.record.terms.stake, scale: Decimal.moneyScale))"])
  }

  private mutating func checkStake(_ view: AnchorView, in session: ShardSession) async throws {
    guard Clock.monotonic >= nextStakeCheck, suspect == nil else { return }
    try await Self.watchStake(view.record, session.anchor, session.health)
    nextStakeCheck = Clock.monotonic + Self.stakeInterval
  }

  static func watchStake(_ record: ShardRecord, _ anchor: AnchorLink, _ health: ServiceHealth) async throws {
    guard record.status.isActive else { return health.clear("funds") }
    try await anchor.nodes.watchFunds(
      of: AccountID(anchor.publicKey), needed: record.terms.stake, for: "the stake of a challenge", health)
  }
}
