// Anybody's part: replays every checkpoint, challenges an invalid one (SHARD-8), and submits the owners' claims.

import Client
import Logging
import Platform
import Primitives
import Shards

struct Watcher: Duty {
  private static let stakeInterval: Instant = Duration64.minute

  private let submitsClaims: Bool
  private let challengesUnjudged: Bool
  private let replay: ReplayRunner = ReplayRunner(isBackground: false)
  private var round: ClaimRound = ClaimRound()
  /// At the last accepted checkpoint.
  private var accepted: ShardState?
  private var order: ReplayOrder = ReplayOrder()
  /// The oldest undecided checkpoint that is not valid. Later ones fall with it.
  private var suspect: CheckpointID?
  /// The last checkpoint that was reported as unjudged.
  private var late: UInt64 = 0
  private var nextStakeCheck: Instant = 0
  private var lacksStake: Bool = false

  init(submitsClaims: Bool, challengesUnjudged: Bool) {
    self.submitsClaims = submitsClaims
    self.challengesUnjudged = challengesUnjudged
  }

  mutating func pass(_ view: AnchorView, in session: ShardSession) async {
    await session.attempt("stake") { try await checkStake(view, in: session) }
    await session.attempt("replay") { try await judge(view, in: session) }
    await session.attempt("challenge") { try await challenge(view, in: session) }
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
    let newest: Int64? = try await session.anchor.reader.document(RequestPath("status"))["newestProtocolVersion"]?
      .integer
    guard let newest, newest < version else {
      throw CommandFailure(.failed, "the shard runs protocol version \(version)", hint: "upgrade this program")
    }
  }

  /// The next checkpoint to judge, once three quarters of its challenge period are over. Reports it at one half.
  private mutating func unjudged(_ view: AnchorView, in session: ShardSession) -> CheckpointID? {
    guard let (id, record) = view.undecided.first(where: { !order.isValid($0.id.number) }), record.phase == .posted
    else { return nil }
    let period: Timestamp = view.record.terms.periods.challenge
    let elapsed: Timestamp = view.runningTime &- record.postedAt
    if elapsed >= period / 2, id.number > late {
      late = id.number
      session.log.error("checkpoint \(id.number) is not judged yet, and half of its challenge period is over")
    }
    return challengesUnjudged && elapsed >= period / 4 * 3 ? id : nil
  }

  private mutating func challenge(_ view: AnchorView, in session: ShardSession) async throws {
    guard let target: CheckpointID = suspect ?? unjudged(view, in: session),
      view.checkpoints[target.number]?.phase == .posted, try await session.anchor.send(.challenge(target))
    else { return }
    session.log.notice(
      "challenged checkpoint \(target.number)",
      metadata: ["stake": "\(Decimal.format(view.record.terms.stake, scale: Decimal.moneyScale))"])
  }

  private mutating func checkStake(_ view: AnchorView, in session: ShardSession) async throws {
    guard Clock.monotonic >= nextStakeCheck, suspect == nil, [.bonding, .open].contains(view.record.status) else {
      return
    }
    let account: AccountID = AccountID(session.anchor.publicKey)
    var free: Amount = 0
    do {
      let document: JSONValue = try await session.anchor.reader.document(RequestPath("accounts", account.hex))
      let limits: [String] = [document["balances"]?["USD"], document["margin"]?["excess"]].compactMap { $0?.string }
      free = limits.compactMap { Decimal.parse($0, scale: Decimal.moneyScale) }.min() ?? 0
    } catch let failure as CommandFailure where failure.code == .failed {
      // The account does not exist.
    }
    let stake: Amount = view.record.terms.stake
    if free < stake, !lacksStake {
      session.log.warning(
        "this key cannot pay the stake of a challenge; fund its account on the anchor",
        metadata: [
          "account": "\(account.hex)", "free": "\(Decimal.format(free, scale: Decimal.moneyScale))",
          "stake": "\(Decimal.format(stake, scale: Decimal.moneyScale))",
        ])
    } else if free >= stake, lacksStake {
      session.log.notice("this key can pay the stake now")
    }
    (lacksStake, nextStakeCheck) = (free < stake, Clock.monotonic + Self.stakeInterval)
  }
}
