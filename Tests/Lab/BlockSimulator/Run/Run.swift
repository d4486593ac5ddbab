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

/// What users may rely on, whatever the rules say (docs/spec/development/simulation.md).
enum Promise: String {
  /// A custodian who pays every proof that the released verifier accepts never pays more than was debited.
  case custody = "PROMISE-1"
  /// An honest, funded party that acts in time never loses a bond, a book or a dispute.
  case honestParty = "PROMISE-2"
  /// Nothing irreversible follows from a price in doubt.
  case doubt = "PROMISE-3"
  /// Once faults end, everyone can take out all they are owed, and every escrow empties.
  case exit = "PROMISE-4"
  /// Nothing that can hurt a trader changes without notice, and no payout weakens the funds.
  case notice = "PROMISE-5"
  /// A shard values positions as its anchor does.
  case anchorValues = "SHARD-12"
}

final class Run {
  let options: WorldOptions
  var step: Int = 0
  var dice: Dice
  private(set) var violations: [WorldViolation] = []
  private(set) var counts: [String: Int] = [:]

  init(_ options: WorldOptions) {
    self.options = options
    dice = Dice(SeededRandom(seed: options.seed).stream(2))
  }

  /// Users and adversaries have stopped, and nothing more is lost.
  var isCalm: Bool { step >= options.faultySteps }

  /// Long periods have to pass, so steps take almost two seconds and no honest process skips one.
  var isHurried: Bool { isCalm && (options.books != nil || options.windsDown) }

  func has(_ system: WorldSystem) -> Bool { options.systems.contains(system) }

  /// The chance of something that happens only before the calm phase.
  func sometimes(_ percent: Int) -> Bool { !isCalm && dice.chance(percent) }

  /// Whether an honest process does its duty now. It never waits more than two steps.
  func isPrompt() -> Bool { isHurried || step.isMultiple(of: 3) || dice.chance(50) }

  func count(_ mark: InterchainMark) { count(named: mark.rawValue) }
  func count(_ mark: WorldMark) { count(named: mark.rawValue) }
  func count(_ mark: CarryMark) { count(named: mark.rawValue) }
  func count(_ excuse: Excuse) { count(named: excuse.rawValue) }
  func count(named name: String) { counts[name, default: 0] += 1 }

  func violate(_ rule: String, _ detail: String) {
    violations.append(WorldViolation(rule: rule, step: step, detail: detail))
  }

  func require(_ condition: Bool, _ rule: String, _ detail: @autoclosure () -> String) {
    if !condition { violate(rule, detail()) }
  }

  func require(_ condition: Bool, _ promise: Promise, on site: Site, _ detail: @autoclosure () -> String) {
    if !condition, site.keepsPromises { violate(promise.rawValue, "on \(site.network.name), \(detail())") }
  }
}
