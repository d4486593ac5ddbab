// Which validators reach each other, and the largest group in which all do (SHARE-7).

import Primitives

/// The link between two validators, by their indices in the committee.
public struct ValidatorLink: Hashable, Sendable {
  public let lower: Int
  public let higher: Int

  public init(_ one: Int, _ other: Int) {
    lower = min(one, other)
    higher = max(one, other)
  }
}

/// A committee in which some links are broken. For example, four validators without the link between 0 and 1 have two
/// largest groups of three: 0, 2, 3 and 1, 2, 3.
public struct LinkGraph {
  /// At least `count` members of a group must be among `validators`.
  public struct Requirement {
    let validators: [Int]
    let count: Int

    public init(validators: [Int], count: Int) {
      self.validators = validators
      self.count = count
    }
  }

  /// One bit for each validator.
  private typealias Members = UInt128

  /// The problem is that of the largest clique, so the search has to be cut off. A step takes one pass over the committee.
  private static let stepsMax: Int = 1024

  /// For each validator, those that it does not reach.
  private var unreached: [Members]

  public init(validators: Int, broken: [ValidatorLink]) {
    invariant(validators <= Members.bitWidth, "each validator has a bit")
    unreached = Array(repeating: 0, count: validators)
    for link in broken {
      unreached[link.lower] |= 1 << link.higher
      unreached[link.higher] |= 1 << link.lower
    }
  }

  /// The size of the largest group of `candidates` that all reach each other and meet the requirements; zero if there is
  /// none. With very many broken links the result may be too small, but it is never too large.
  public func largestGroup(among candidates: [Int], meeting requirements: [Requirement] = []) -> Int {
    let required: [(members: Members, count: Int)] = requirements.map { (Self.members($0.validators), $0.count) }
    var open: [Members] = [Self.members(candidates)]
    var largest = 0
    for _ in 0..<Self.stepsMax {
      guard let group = open.popLast() else { break }
      guard group.nonzeroBitCount > largest, required.allSatisfy({ (group & $0.members).nonzeroBitCount >= $0.count })
      else { continue }
      guard let worst = leastConnected(in: group) else {
        largest = group.nonzeroBitCount
        continue
      }
      // Either all whom it does not reach leave the group, or it does. The second is likelier, and is tried first.
      open.append(group & ~unreached[worst])
      open.append(group & ~(1 << worst))
    }
    return largest
  }

  /// The member with the most broken links to other members; nil if no link is broken.
  private func leastConnected(in group: Members) -> Int? {
    var worst: Int?
    var brokenMax = 0
    for validator in unreached.indices where group & (1 << validator) != 0 {
      let broken = (unreached[validator] & group).nonzeroBitCount
      if broken > brokenMax {
        worst = validator
        brokenMax = broken
      }
    }
    return worst
  }

  private static func members(_ validators: [Int]) -> Members { validators.reduce(0) { $0 | (1 << $1) } }
}
