// ASYNC-2 to ASYNC-8, restated over what honest validators hear and send. Breaches go to the world's violations.

import Consensus
import Primitives

@testable import ConsensusFixtures

final class ElectionChecker {
  private struct Seat: Hashable {
    let node: Int
    let view: View
  }

  private unowned let world: World
  private var haves: [Seat: Set<ValidatorIndex>] = [:]
  private var readys: [Seat: Set<ValidatorIndex>] = [:]
  private var candidates: [Seat: Header] = [:]
  /// The clock when the first honest validator entered each view.
  private var enteredAt: [View: Timestamp] = [:]
  /// The start of a node during which it called.
  private var calledIn: [Seat: UInt64] = [:]
  /// Views in which any honest validator sent an election message.
  private(set) var electionViews: Set<View> = []

  init(_ world: World) {
    self.world = world
    world.observeStep = { [self] in note($0, $1, $2) }
  }

  private func note(_ node: Int, _ input: Consensus.Input, _ effects: [Consensus.Effect]) {
    if case .message(let peer, .election(let message)) = input {
      let seat = Seat(node: node, view: message.view)
      if message.content == .have { haves[seat, default: []].insert(peer) }
      if message.content == .ready { readys[seat, default: []].insert(peer) }
    }
    for effect in effects {
      switch effect {
      case .broadcast(let message), .send(_, let message): check(message, from: node, after: input)
      case .persist(.candidate(let candidate)): noteOwn(candidate.proposal.header, of: node)
      case .enteredView(let view, _): enteredAt[view] = enteredAt[view] ?? world.moment.wall
      case .final(let hash, _):
        guard let header = world.headers[hash], header.isCandidate else { continue }
        expect(header.timestamp >= enteredAt[header.view] ?? 0, "a final candidate is older than view \(header.view)")
      case .evidence(.headers(let a, let b)):
        expect(!a.header.isCandidate && !b.header.isCandidate, "a candidate is used as evidence")
      default: break
      }
    }
  }

  private func noteOwn(_ header: Header, of node: Int) {
    let earlier = candidates.updateValue(header, forKey: Seat(node: node, view: header.view))
    expect(earlier == nil || earlier == header, "two candidates of \(node) in view \(header.view)")
  }

  private func check(_ message: ConsensusMessage, from node: Int, after input: Consensus.Input) {
    switch message {
    case .candidate(let candidate) where Int(candidate.proposal.header.leader) == node:
      let header = candidate.proposal.header
      expect(candidates[Seat(node: node, view: header.view)] == header, "\(node) sent a candidate that is not durable")
    case .election(let message): check(message, from: node)
    case .vote(let vote) where vote.kind == .first && vote.block == nil:
      guard case .tick = input, world.votes["\(node)/\(vote.view)"] == nil,
        calledIn[Seat(node: node, view: vote.view)] == world.hosts[node].boots, world.hosts[node].consensus.isInFallback
      else { return }
      let hasHeader = world.headers.values.contains { $0.view == vote.view && !$0.isCandidate }
      expect(hasHeader, "a timer ended the waiting of \(node) in view \(vote.view)")
    default: break
    }
  }

  private func check(_ message: ElectionMessage, from node: Int) {
    let seat = Seat(node: node, view: message.view)
    let others = world.committee.quorum - 1
    electionViews.insert(message.view)
    expect(!world.hosts[node].consensus.isAmnesiac, "amnesiac \(node) sent \(message)")
    switch message.content {
    case .call: calledIn[seat] = world.hosts[node].boots
    case .ready: expect(haves[seat, default: []].count >= others, "\(node) is ready too soon in view \(message.view)")
    case .share: expect(readys[seat, default: []].count >= others, "\(node) shares too soon in view \(message.view)")
    case .have, .missing: break
    }
  }

  private func expect(_ condition: Bool, _ breach: @autoclosure () -> String) {
    if !condition { world.violations.append(breach()) }
  }
}
