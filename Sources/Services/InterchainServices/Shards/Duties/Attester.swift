// An anchor validator's duties: stores and attests segments (SHARD-6, SHARD-13), judges disputes (SHARD-8), values exits (SHARD-11).

import APIModel
import Clearing
import Client
import Execution
import Ledger
import Logging
import Platform
import Primitives
import Segments
import ServiceRuntime
import Shards

struct Attester: Duty {
  /// At the newest checkpoint whose segment is stored and has given its root.
  private var state: ShardState?
  private var refused: RefusedSegment?
  private var anchorTerms: AnchorTerms?
  private var reliance: RelianceCheck = RelianceCheck()
  private let replay: ReplayRunner = ReplayRunner(isBackground: true)

  mutating func pass(_ view: AnchorView, in session: ShardSession) async {
    await session.attempt("dispute") { try await judge(view, in: session) }
    await session.attempt("following") { try await follow(view, in: session) }
    await session.attempt("attesting") { try await attest(view, in: session) }
    report(view, in: session)
    await session.giveNotice(view)
    await session.prepareClaims(view, state: state)
    await session.attempt("payouts") { try await votePayouts(view, in: session) }
    await session.keepArchive(view, state: state, upTo: state?.checkpoint.id)
  }

  /// Warns of a late verdict, and tells the node what the anchor's validators still owe.
  private func report(_ view: AnchorView, in session: ShardSession) {
    let period = view.record.terms.periods.verdict
    let dispute = view.undecided.first.flatMap { $0.record.phase == .challenged ? $0 : nil }
    let owed = dispute.flatMap { $0.record.verdicts.choice(of: session.anchor.publicKey) == nil ? $0 : nil }
    session.health.watch(
      deadline: "verdict period", left: owed.map { period &- (view.runningTime &- $0.record.disputedAt) }, of: period,
      "checkpoint \(owed?.id.number ?? 0) lacks this validator's verdict")
    session.watchHaltClock(view)
    let unposted = view.undecided.first { $0.record.phase == .signed && view.record.status == .open }
    let isLate = unposted?.record.checkpoint.map { view.time &- $0.time > view.record.terms.periods.tick } == true
    let obstacle: String? =
      if let owed {
        "checkpoint \(owed.id.number) needs its verdict"
      } else if let unposted, isLate, session.archive.segment(unposted.id) != nil {
        "checkpoint \(unposted.id.number) lacks attestations"
      } else {
        nil
      }
    session.reporter.update { $0.obstacle = obstacle }
  }

  private mutating func follow(_ view: AnchorView, in session: ShardSession) async throws {
    let chain: [CheckpointID] = [view.acceptedID] + view.undecided.map(\.id)
    // The state is behind the accepted checkpoint, or at one that has been reverted.
    if state.map({ !chain.contains($0.checkpoint.id) }) ?? true {
      anchorTerms = try await session.history.genesis().market.anchor
      state = try await session.history.state(at: view.acceptedID, from: state, accepted: view.accepted)
    }
    reliance.keep(only: chain)
    let deadline: Instant = Clock.monotonic + Duration64.second
    for id in chain where id.number > state?.checkpoint.number ?? 0 && Clock.monotonic < deadline {
      if let refused, refused.number == id.number { throw refused }
      do {
        let next: ShardState = try await session.history.state(at: id, from: state, accepted: view.accepted)
        if let state, let anchorTerms {
          reliance.note(AnchorReliance(on: anchorTerms, from: state.records, to: next.records), of: id)
        }
        state = next
      } catch let error as RefusedSegment {
        refused = error
        throw error
      }
    }
  }

  private mutating func attest(_ view: AnchorView, in session: ShardSession) async throws {
    guard view.record.status == .open else { return reliance.rest() }
    for (id, record) in view.undecided where record.phase == .signed {
      guard record.attestations.choice(of: session.anchor.publicKey) == nil, session.archive.segment(id) != nil else {
        continue
      }
      guard try await reliance.permits(id, in: view, session) else { return }
      guard try await session.anchor.send(.attest(id)) else { continue }
      session.log.info(
        "attested checkpoint \(id.number)", metadata: ["bytes": "\(session.archive[.segment(id.number)]?.size ?? 0)"])
    }
    reliance.rest()
  }

  private func judge(_ view: AnchorView, in session: ShardSession) async throws {
    guard let (id, record) = view.undecided.first, record.phase == .challenged,
      record.verdicts.choice(of: session.anchor.publicKey) == nil
    else { return replay.stop() }
    guard
      let outcome: ReplayOutcome = try await replay.outcome(of: id, accepted: view.accepted, history: session.history)
    else { return }
    let isVerdict: Bool =
      switch outcome {
      case .valid, .invalid: true
      // SHARD-1: a shard never runs ahead of its anchor. Otherwise an upgrade would put any fraud beyond judgement.
      case .needsVersion(let version):
        try await session.anchor.reader.protocolVersion() < version
      case .crashes: false
      }
    guard isVerdict else { throw CommandFailure(.failed, "no verdict on checkpoint \(id.number): it is \(outcome)") }
    guard try await session.anchor.send(.verdict(id, isValid: outcome == .valid)) else { return }
    session.log.notice("voted that checkpoint \(id.number) is \(outcome)")
  }

  private func votePayouts(_ view: AnchorView, in session: ShardSession) async throws {
    guard view.record.status == .valuing, let root: SumTree.Node = session.payouts?.root,
      view.record.payoutVotes.choice(of: session.anchor.publicKey) != ShardRecord.choice(for: root),
      try await session.anchor.send(.payouts(shard: view.record.id, root: root))
    else { return }
    session.log.notice("voted for the payouts")
  }
}
