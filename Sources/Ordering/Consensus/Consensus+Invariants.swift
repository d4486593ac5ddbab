// What every step keeps true. The invariants of single rules stand at their code.
//
// None of them rests on the bound of f faults or on an intact journal: twins, amnesiacs and forged quorums must end in a report,
// not in a trap. Agreement between nodes is therefore left to the simulator's checker.

import Primitives

extension Consensus {
  /// What a step can only raise.
  struct Progress {
    let view: View
    let floor: View
    let provenView: View
    let votedView: View
    let isHalted: Bool
  }

  var progress: Progress {
    Progress(
      view: view, floor: floor, provenView: $highestFinal?.value.view ?? 0, votedView: highestVotedView,
      isHalted: halted)
  }

  /// `effects` are those of the step that began at `before`.
  func checkStep(from before: Progress, _ effects: ArraySlice<Effect>) {
    let after = progress
    invariant(view >= before.view, "CONS-1: a node never returns to an earlier view")
    invariant($entry.map { $0.value.view + 1 == view } ?? true, "CONS-1: a certificate of the view before opens a view")
    invariant(after.provenView >= before.provenView, "CONS-8: a proof of finality is never given up")
    invariant(after.provenView < view, "CONS-1: a node has left every view that it can prove final")
    invariant(
      floor >= before.floor && floor >= head.view, "CONS-10: the floor only rises, and covers every settled view")
    invariant(halted || !before.isHalted, "a node that has stopped voting does not start again")
    invariant((elections.oldestView ?? view) >= view, "ASYNC-3: an election ends with its view")
    for place in effects.indices { checkDurability(of: effects[place], after: effects[..<place], before) }
  }

  /// Durable before sending: `persist` is a barrier only for the effects after it.
  private func checkDurability(of effect: Effect, after earlier: ArraySlice<Effect>, _ before: Progress) {
    switch effect {
    case .broadcast(.vote(let vote)):
      invariant(vote.voter == index, "a node broadcasts no votes but its own")
      invariant(
        vote.view <= before.votedView || !isJournaled(vote.kind) || earlier.contains { $0.journals(vote) },
        "a vote in a new view is journaled in the step that sends it")
    case .persist(.vote(let vote)):
      invariant(!earlier.contains { $0.broadcasts(vote) }, "a vote is journaled before it is sent")
    case .persist(.proposed(let view, _)):
      invariant(!earlier.contains { $0.proposes(in: view) }, "CONS-2: a header is journaled before it is sent")
    default: break
    }
  }
}

extension Consensus.Effect {
  fileprivate func journals(_ vote: Vote) -> Bool {
    if case .persist(.vote(let journaled)) = self { journaled.says(vote) } else { false }
  }

  fileprivate func broadcasts(_ vote: Vote) -> Bool {
    if case .broadcast(.vote(let sent)) = self { sent.says(vote) } else { false }
  }

  fileprivate func proposes(in view: View) -> Bool {
    if case .broadcast(.proposal(let proposal)) = self { proposal.header.view == view } else { false }
  }
}
