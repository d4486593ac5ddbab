// The states of one validator, numbered, with each transition computed once.

final class ValidatorGraph {
  typealias Edge = (input: Input, target: Int32)

  let scenario: Scenario
  private let inputs: [Input]
  private(set) var states: [Validator] = []
  private var numbers: [Validator: Int32] = [:]
  private var edges: [[Edge]?] = []

  /// State 0 is the validator as it enters the view.
  init(_ scenario: Scenario, inputs: [Input]) {
    self.scenario = scenario
    self.inputs = inputs
    _ = number(of: Validator(in: scenario))
  }

  /// The graph of each honest validator. Those that see the same scenario share one.
  static func all(in scenario: Scenario, adding extra: [Input] = []) -> [ValidatorGraph] {
    var graphs: [ValidatorGraph] = []
    for own in Scenario.honest.map(scenario.seen) {
      graphs.append(graphs.first { $0.scenario == own } ?? ValidatorGraph(own, inputs: own.inputs + extra))
    }
    return graphs
  }

  subscript(number: Int32) -> Validator { states[Int(number)] }

  func edges(from number: Int32) -> [Edge] {
    if let known = edges[Int(number)] { return known }
    let state = self[number]
    let found = inputs.compactMap { input in state.after(input, in: scenario).map { (input, self.number(of: $0)) } }
    edges[Int(number)] = found
    return found
  }

  /// The inputs that would change this state.
  func pending(in number: Int32) -> UInt64 { edges(from: number).reduce(0) { $0 | $1.input.bit } }

  /// The inputs that a correct validator gives itself sooner or later. Its timer runs unless it waits (ASYNC-2).
  func duties(in number: Int32, prefersElection: Bool) -> UInt64 {
    let state = self[number]
    let waits = prefersElection && state.waits(in: scenario)
    let own = Block.all.filter { state.outbox.vouched & $0.bit != 0 }.reduce(0) { $0 | Input.accept($1).bit }
    return own | Input.propose.bit | Input.nextKey.bit | (waits ? Input.call.bit : Input.timer.bit)
  }

  private func number(of state: Validator) -> Int32 {
    if let known = numbers[state] { return known }
    let number = Int32(states.count)
    numbers[state] = number
    states.append(state)
    edges.append(nil)
    return number
  }
}
