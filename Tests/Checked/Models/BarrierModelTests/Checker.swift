// Breadth-first search of every state that a scenario can reach.

struct Verdict {
  var states = 0
  var transitions = 0
  var finding: Finding?
  /// A shortest run that ends in the finding. Honest validators are renumbered after each move.
  var trace: [Move] = []
  /// How many states have every envelope executed, and how many have a locked batch under a replaced key.
  var statesWithAllExecuted = 0
  var statesLockedUnderOldKey = 0
}

func check(_ scenario: Scenario, seeking sought: Finding? = nil) -> Verdict {
  let hasSecondKey = scenario.envelopes > 1 && (scenario.renewsKey || scenario.changesMembers)
  let starts = (hasSecondKey ? [0, 1] : [0]).map { (key: UInt8) in
    World(final: Chain(secondEnvelopeKey: key), tip: Chain(secondEnvelopeKey: key))
  }
  var seen = Set(starts)
  var found: [(world: World, parent: Int, move: Move?)] = starts.map { ($0, -1, nil) }
  var verdict = Verdict()
  var index = 0
  while index < found.count, verdict.finding == nil {
    let world = found[index].world
    if world.final.executed.has(Items(1 << scenario.envelopes - 1)) { verdict.statesWithAllExecuted += 1 }
    if world.final.isLocked, world.final.lockedKey != world.final.activeKey { verdict.statesLockedUnderOldKey += 1 }
    do { try world.checkRecovery(in: scenario) } catch { verdict.finding = error }
    Adversary(scenario: scenario, world: world).forEachMove { move in
      guard verdict.finding == nil else { return }
      verdict.transitions += 1
      var next = world
      do throws(Finding) {
        try next.make(move, in: scenario, sought: sought)
        next = next.canonical
        if seen.insert(next).inserted { found.append((next, index, move)) }
      } catch {
        (verdict.finding, verdict.trace) = (error, [move])
      }
    }
    if verdict.finding == nil { index += 1 }
  }
  while verdict.finding != nil, let move = found[index].move {
    verdict.trace.insert(move, at: 0)
    index = found[index].parent
  }
  verdict.states = seen.count
  return verdict
}
