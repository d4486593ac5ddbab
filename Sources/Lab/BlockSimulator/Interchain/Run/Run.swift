// What all parts of one run share: its step, its chance, and its findings.

package import Primitives

package struct Dice {
  private var random: SeededRandom

  package init(_ random: SeededRandom) { self.random = random }

  package mutating func chance(_ percent: Int) -> Bool { random.below(100) < percent }

  package mutating func number<Number: FixedWidthInteger>(in range: ClosedRange<Number>) -> Number {
    range.lowerBound + Number(random.below(UInt64(range.upperBound - range.lowerBound) + 1))
  }

  package mutating func pick<Element>(_ elements: [Element]) -> Element {
    elements[Int(random.below(UInt64(elements.count)))]
  }
}

final class Run {
  var step: Int = 0
  var dice: Dice
  private(set) var violations: [InterchainViolation] = []
  private(set) var counts: [InterchainMark: Int] = [:]

  init(seed: UInt64) { dice = Dice(SeededRandom(seed: seed).stream(2)) }

  /// Users and adversaries have stopped, and nothing more is lost.
  var isCalm: Bool { step >= InterchainOptions.faultySteps }

  /// The chance of something that happens only before the calm phase.
  func sometimes(_ percent: Int) -> Bool { !isCalm && dice.chance(percent) }

  /// Whether an honest process does its duty now. It never waits more than two steps.
  func isPrompt() -> Bool { step.isMultiple(of: 3) || dice.chance(50) }

  func count(_ mark: InterchainMark) { counts[mark, default: 0] += 1 }

  func violate(_ rule: String, _ detail: String) {
    violations.append(InterchainViolation(rule: rule, step: step, detail: detail))
  }

  func require(_ condition: Bool, _ rule: String, _ detail: @autoclosure () -> String) {
    if !condition { violate(rule, detail()) }
  }
}
