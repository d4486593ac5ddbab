// Breadth-first search of every state that a model can reach.

protocol Model {
  associatedtype State: Hashable
  associatedtype Move

  var start: State { get }
  func forEachMove(from state: State, _ body: (Move, State) -> Void)
  func finding(in state: State) -> Finding?
}

struct Verdict {
  var states = 0
  var finding: Finding?
  /// What leads to the finding.
  var trace: [String] = []
}

extension Model {
  /// Stops at the first finding, whose trace is then a shortest one. `visit` sees every state before that.
  func search(visit: (State) -> Void = { _ in }) -> Verdict {
    var seen: Set<State> = [start]
    var found: [(state: State, parent: Int, move: Move?)] = [(start, -1, nil)]
    var index = 0
    while index < found.count {
      let state = found[index].state
      if let finding = finding(in: state) {
        var trace: [String] = []
        while let move = found[index].move {
          trace.insert("\(move)", at: 0)
          index = found[index].parent
        }
        return Verdict(states: seen.count, finding: finding, trace: trace)
      }
      visit(state)
      forEachMove(from: state) { move, next in
        if seen.insert(next).inserted { found.append((next, index, move)) }
      }
      index += 1
    }
    return Verdict(states: seen.count)
  }
}
