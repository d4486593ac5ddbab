// Delays messages so that one view's block is notarised only through fallback votes (CONS-9), and may then be replaced.

import Simulator
import Clearing
import Consensus
import Primitives
import Replica
import SealQueue
import Wire

final class SplitVote {
  private let stage: SealingStage
  private let view: View
  /// These get the proposal only after their first vote.
  private let late: [Int]
  /// These hear nothing of the block, and the others nothing from them, until it has been executed. They lead the next views.
  private let blind: [Int]
  private var delayed: [(from: Int, to: Int, message: PeerMessage)] = []
  private var holdsProposal: Bool = true
  /// The block, once an honest validator has cast a fallback vote for it.
  private(set) var fallback: Digest?

  /// For the view that an idle network is in.
  init(_ stage: SealingStage, undoes: Bool) {
    let simulation: Simulation = stage.simulation
    let view: View = simulation.highestView
    let successors: [Int] = (1..<View(simulation.committee.n)).map { Int(simulation.committee.leader(of: view + $0)) }
    (self.stage, self.view) = (stage, view)
    late = undoes ? successors : Array(successors.prefix(simulation.options.f + 1))
    blind = undoes ? Array(successors.prefix(simulation.options.f)) : []
  }

  /// Gives an order to the view's leader, whose block closes a batch. Returns when the order has been filled.
  func run() throws {
    let simulation: Simulation = stage.simulation
    simulation.isBlocked = { [unowned self] from, to, message in
      guard delays(message, from: from, to: to) else { return false }
      delayed.append((from, to, message))
      return true
    }
    defer { simulation.isBlocked = nil }
    let leader: SimulatedHost = stage.hosts[Int(simulation.committee.leader(of: view))]
    let envelope: MadeEnvelope = try stage.send(stage.purchase(), to: leader)
    try stage.reach("validators vote without the proposal") {
      late.allSatisfy { stage.hosts[$0].process?.replica.consensus.highestVotedView ?? 0 >= view }
    }
    holdsProposal = false
    deliver { !delays($0.message, from: $0.from, to: $0.to) }
    try stage.reach("a block is notarised") { leader.process?.replica.consensus.view ?? 0 > view }
    simulation.isBlocked = nil
    deliver { blind.contains($0.from) }
    try stage.pass(milliseconds: 10)
    deliver { _ in true }
    try stage.expect(envelope, .opened, nil)
  }

  private func delays(_ message: PeerMessage, from: Int, to: Int) -> Bool {
    guard case .consensus(let said) = message else { return false }
    if blind.contains(from) { return !blind.contains(to) }
    switch said {
    case .proposal(let proposal):
      return blind.contains(to) || holdsProposal && proposal.header.view == view && late.contains(to)
    case .vote(let vote):
      if vote.kind == .fallback, vote.view == view, let block: Digest = vote.block { fallback = block }
      return blind.contains(to) ? vote.block != nil : vote.kind == .fallback && vote.block == nil
    case .certificate(let certificate): return blind.contains(to) && certificate.block != nil
    default: return false
    }
  }

  private func deliver(where isDue: ((from: Int, to: Int, message: PeerMessage)) -> Bool) {
    let due: [(from: Int, to: Int, message: PeerMessage)] = delayed.filter(isDue)
    delayed.removeAll(where: isDue)
    for (from, to, message) in due {
      stage.simulation.schedule(.message(from: ValidatorIndex(from), message.wireBytes), for: stage.hosts[to], after: 0)
    }
  }
}
