// What the search needs of each kind of plan: a way to breed it, and a way to play it.

import Primitives

protocol PlanBreeder {
  /// The traits that its markets may have.
  var traits: [Plan.Trait] { get }
  /// The account that earned the parent its niche.
  var subject: Party? { get set }
  var random: SeededRandom { get set }
  /// One parent in so many is a new plan, and the others are the best of a niche.
  var freshOneIn: Int { get }

  mutating func fresh() -> Plan
  /// Leaves the traits and the first `kept` genes as they are.
  mutating func mutate(_ parent: Plan, keeping kept: Int, mate: Plan) -> Plan
}

extension PlanBreeder {
  mutating func below(_ bound: Int) -> Int { Int(random.below(UInt64(bound))) }
  mutating func pick<Value>(_ values: [Value]) -> Value { values[below(values.count)] }
}

protocol Playthrough {
  var card: Scorecard { get }
  var transcript: [String] { get }

  /// A finished copy, with a new scorecard for the further genes.
  func continued(with genes: ArraySlice<Gene>) -> Self
}

extension Promises {
  func play(_ plan: Plan, isNarrated: Bool = false) -> any Playthrough {
    switch self {
    case .all: Run(plan, isNarrated: isNarrated)
    case .outcomes: Episode(plan, isNarrated: isNarrated)
    case .funding: FundingRun(plan, isNarrated: isNarrated)
    }
  }

  /// Plays the plan, so that further genes can follow.
  func begin(_ plan: Plan) -> any Playthrough {
    switch self {
    case .all: Run(beginning: plan)
    case .outcomes: Episode(beginning: plan)
    case .funding: FundingRun(beginning: plan)
    }
  }
}

extension Plan {
  /// Plays the plan, and tells what happens.
  public func replay(promises: Promises) -> (transcript: [String], breaches: [Breach]) {
    let played = promises.play(self, isNarrated: true)
    return (played.transcript, played.card.breaches)
  }
}
