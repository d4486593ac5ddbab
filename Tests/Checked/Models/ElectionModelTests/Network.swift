// The three honest validators together. Each input needs messages that were really sent, so every path is a run of the protocol.

import Consensus
import Primitives

struct Network {
  struct State: Hashable {
    /// Each validator's state in its graph.
    var validators = SIMD3<Int32>.zero
    /// The messages, Haves and candidates that each has ever sent.
    var sent = (Outbox(), Outbox(), Outbox())

    subscript(sentBy validator: Int) -> Outbox {
      get { validator == 0 ? sent.0 : validator == 1 ? sent.1 : sent.2 }
      set {
        if validator == 0 { sent.0 = newValue } else if validator == 1 { sent.1 = newValue } else { sent.2 = newValue }
      }
    }

    static func == (a: State, b: State) -> Bool { a.validators == b.validators && a.sent == b.sent }
    func hash(into hasher: inout Hasher) {
      hasher.combine(validators)
      for validator in Scenario.honest { hasher.combine(self[sentBy: validator]) }
    }
  }

  /// The input is in that validator's own numbering.
  typealias Move = (validator: Int, input: Input)

  let scenario: Scenario
  var prefersElection = [true, true, true]
  private let graphs: [ValidatorGraph]

  /// `extra` inputs are added to those of the scenario, which must have one key.
  init(_ scenario: Scenario, adding extra: [Input] = []) {
    precondition(scenario.leaders.count == 1, "sent shares are not told apart by key")
    self.scenario = scenario
    graphs = ValidatorGraph.all(in: scenario, adding: extra)
  }

  func outboxes(in state: State) -> [Outbox] { Scenario.honest.map { graphs[$0][state.validators[$0]].outbox } }

  /// Moves that must happen while the Byzantine validator is silent, or all that can happen with its help.
  func forEachMove(from state: State, onlyCertain: Bool, _ body: (Move, State) -> Void) {
    var outboxes = outboxes(in: state)
    if !onlyCertain { for validator in Scenario.honest { outboxes[validator].add(state[sentBy: validator]) } }
    for (validator, graph) in graphs.enumerated() {
      let a = outboxes[(validator + 1) % 3].offer(as: 1, in: scenario)
      let b = outboxes[(validator + 2) % 3].offer(as: 2, in: scenario)
      let inputs =
        graph.duties(in: state.validators[validator], prefersElection: prefersElection[validator])
        | (onlyCertain ? Offer.certain(a, b) : Offer.possible(a, b) | optionalInputs(given: outboxes))
      for edge in graph.edges(from: state.validators[validator]) where edge.input.bit & inputs != 0 {
        body((validator, edge.input), follow(edge, of: validator, from: state))
      }
    }
  }

  /// The state after every validator has taken these inputs.
  func state(after inputs: [Input]) -> State {
    var state = State()
    for input in inputs {
      for (validator, graph) in graphs.enumerated() {
        guard let edge = graph.edges(from: state.validators[validator]).first(where: { $0.input == input }) else {
          preconditionFailure("\(input) does not apply")
        }
        state = follow(edge, of: validator, from: state)
      }
    }
    return state
  }

  private func follow(_ edge: ValidatorGraph.Edge, of validator: Int, from state: State) -> State {
    var next = state
    next.validators[validator] = edge.target
    next[sentBy: validator].add(graphs[validator][edge.target].outbox)
    return next
  }

  func isAtRest(_ state: State) -> Bool {
    var isAtRest = true
    forEachMove(from: state, onlyCertain: true) { _, _ in isAtRest = false }
    return isAtRest
  }

  private static let unconditional: UInt64 =
    ([.restart, .getShare, .futureCall] + (1...2).flatMap { [Input.header($0), .voteForHeader($0)] }
    + Block.all.filter { $0.proposer == Scenario.byzantine }.flatMap { [Input.candidate($0), .accept($0)] })
    .reduce(0) { $0 | $1.bit }

  private func optionalInputs(given outboxes: [Outbox]) -> UInt64 {
    let isNotarized = Validator.rules.isQuorum(outboxes.count { $0.candidateVotes != 0 } + Validator.rules.f)
    return Self.unconditional | (isNotarized ? Input.notarization.bit : 0)
  }

  /// Looks for a deadlock in random runs, in which the Byzantine validator and the restarts stop at some point.
  static func deadlock(in scenario: Scenario, runs: Int) -> [Move]? {
    var network = Network(scenario)
    var random = SeededRandom(seed: 1)
    let certifier = Certifier()
    for _ in 0..<runs {
      network.prefersElection = Scenario.honest.map { _ in random.below(4) > 0 }
      var (state, trace, hostileSteps) = (State(), [Move](), Int(random.below(60)))
      while true {
        var moves: [(move: Move, next: State)] = []
        // Hostile moves are the minority, or restarts and headers would end most runs before the coin.
        let isHostile = trace.count < hostileSteps && random.below(4) == 0
        network.forEachMove(from: state, onlyCertain: !isHostile) { moves.append(($0, $1)) }
        guard let (move, next) = moves.randomElement(using: &random) else { break }
        trace.append(move)
        state = next
      }
      if !certifier.hasCertificate(network.outboxes(in: state)) { return trace }
    }
    return nil
  }
}
