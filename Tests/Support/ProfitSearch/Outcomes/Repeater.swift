// Repeats whatever gains a little.
//
// A clause that lets 3 % through looks harmless in any one trade. So when a plan has gained clearly more than any before it, the
// search plays its last few moves four times, with a fresh account each time and the same capital. If the gain grows with
// that, it plays them a hundred times.

import Primitives

struct Repeater {
  /// A plan that waits for its turn, with the gain that it has to beat.
  private struct Trial {
    let plan: Plan
    let narrowing: Narrowing
    let gain: Amount
  }

  private var waiting: [Trial] = []
  private var playing: Trial?
  /// The largest gain of each kind so far.
  private var records: [Narrowing: Amount] = [:]

  /// The plan to play next, if there is one.
  mutating func next() -> Plan? {
    playing = waiting.popLast()
    return playing?.plan
  }

  /// Call it after every plan. `isLucky` lets a gain be tried that is no record, since the largest need not be repeatable.
  mutating func learn(from card: Scorecard, of plan: Plan, isLucky: Bool) {
    if let trial = playing { return lengthen(trial, after: card) }
    for narrowing in [Narrowing.paidExposure, .lostHedge] {
      guard let gain = card.losses[narrowing], let played = card.lossLengths[narrowing] else { continue }
      let stem = plan.prefix(played)
      guard isLucky || gain > records[narrowing, default: 0] / 4 * 5 else { continue }
      records[narrowing] = max(gain, records[narrowing, default: 0])
      // A plan that ends with a repetition has shown already that its gain can be repeated.
      if let last = stem.genes.last.map(Move.init), last.kind == .again {
        waiting.append(Trial(plan: Self.hundredfold(stem), narrowing: narrowing, gain: gain))
        continue
      }
      for moves in 1...min(played, Move.repeatedMovesMax) {
        let again = Move(repeating: moves, passes: Move.passCounts[0])
        waiting.append(
          Trial(plan: Plan(traits: stem.traits, genes: stem.genes + [again.gene]), narrowing: narrowing, gain: gain))
      }
    }
  }

  private mutating func lengthen(_ trial: Trial, after card: Scorecard) {
    guard let last = trial.plan.genes.last.map(Move.init), last.passes == Move.passCounts[0],
      card.losses[trial.narrowing, default: 0] > 2 * trial.gain
    else { return }
    // The other lengths have not been tried yet, but one that works is enough.
    waiting = [Trial(plan: Self.hundredfold(trial.plan), narrowing: trial.narrowing, gain: trial.gain)]
  }

  private static func hundredfold(_ plan: Plan) -> Plan {
    let moves = plan.genes.last.map { Move($0).repeatedMoves } ?? 1
    return Plan(traits: plan.traits, genes: plan.genes.dropLast() + [Move(repeating: moves, passes: 99).gene])
  }
}
