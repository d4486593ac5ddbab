// "Progress": all three honest validators wait, no ordinary header exists, and the coin names validator 0.
//
// Nothing depends on the coin before the first honest share, so this one outcome stands for all three honest ones. A proposer is
// complete if it has sent Ready by then. A run in which validator 0 is not complete is followed no further.

import Consensus

struct ProgressModel: Model {
  private let network: Network

  init(flaw: Flaw? = nil) { network = Network(Scenario(leaders: [0], flaw: flaw), adding: [.notarization]) }

  /// Calls and candidates are sent at once. Sending them later adds no run, because every delivery may be late.
  var start: Network.State { network.state(after: [.call, .messages(.call, senders: 1), .propose]) }

  func forEachMove(from state: Network.State, _ body: (Network.Move, Network.State) -> Void) {
    guard !isCoinKnown(in: state) || state[sentBy: 0].sends(.ready) else { return }
    network.forEachMove(from: state, onlyCertain: false, body)
  }

  func finding(in state: Network.State) -> Finding? {
    if isCoinKnown(in: state) {
      let complete = Scenario.honest.count { state[sentBy: $0].sends(.ready) }
      guard complete >= Validator.rules.quorum - Validator.rules.f else { return .earlyCoin }
      guard state[sentBy: 0].sends(.ready) else { return nil }
    }
    let outboxes = network.outboxes(in: state)
    if outboxes.contains(where: { $0.first >= 0 }) { return .completeLeaderFails }
    // Three honest votes are a notarization that every validator gets.
    let isNotarizing = outboxes.allSatisfy { $0.candidateVotes != 0 && !$0.hasLeft }
    return isNotarizing || isFinal(state) || !network.isAtRest(state) ? nil : .completeLeaderFails
  }

  func isFinal(_ state: Network.State) -> Bool { network.outboxes(in: state).allSatisfy(\.hasFinalized) }

  /// One honest share and the Byzantine one are f + 1.
  private func isCoinKnown(in state: Network.State) -> Bool {
    Scenario.honest.contains { state[sentBy: $0].sends(.share) }
  }
}
