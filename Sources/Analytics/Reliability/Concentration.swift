// How few operators, hosts, networks, countries or program versions the network depends on (DSR-4; docs/spec/operations/reliability.md).

import Consensus
public import Governance

/// The validators grouped by one attribute, as they declare it.
public struct Concentration: Sendable, Equatable {
  public enum Attribute: String, Sendable, CaseIterable {
    case `operator`, host, network, country, version
  }

  public let by: Attribute
  /// The fewest groups that hold n-Q+1 seats, and so can stop the network.
  public let toStop: Int
  /// The fewest groups that hold f+1 seats, beyond which safety is not guaranteed.
  public let toBreak: Int
  /// One over the sum of squared seat shares, in millionths: the number of equal groups that would be as concentrated.
  public let effectiveGroupsPpm: Int64
  /// Validators that declare nothing. They form one group.
  public let undeclared: Int

  /// One entry for each attribute; none for an empty committee.
  public static func all(of members: [Validator]) -> [Concentration] {
    members.isEmpty ? [] : Attribute.allCases.map { Concentration(of: members, by: $0) }
  }

  private init(of members: [Validator], by attribute: Attribute) {
    let rules: VoteRules = VoteRules(n: members.count)
    let groups: [String: Int] = Dictionary(members.map { (attribute.group(of: $0), 1) }, uniquingKeysWith: +)
    let sizes: [Int] = groups.values.sorted(by: >)
    func fewest(holding seats: Int) -> Int {
      var held: Int = 0
      return sizes.prefix { (size: Int) in
        defer { held += size }
        return held < seats
      }.count
    }
    by = attribute
    toStop = fewest(holding: rules.n - rules.quorum + 1)
    toBreak = fewest(holding: rules.f + 1)
    effectiveGroupsPpm = Int64(rules.n * rules.n) * 1_000_000 / Int64(sizes.reduce(0) { $0 + $1 * $1 })
    undeclared = groups[""] ?? 0
  }
}

extension Concentration.Attribute {
  /// Spellings of one name must not pass for independent groups, so case, white space and invisible characters are ignored.
  /// Strings compare by canonical equivalence already.
  fileprivate func group(of member: Validator) -> String {
    let declared: String =
      switch self {
      case .operator: member.data.operatorName
      case .host: member.host
      case .network: member.data.network
      case .country: member.data.country
      case .version: member.data.version
      }
    // Upper case first, which also merges "ß" with "ss".
    var scalars: String.UnicodeScalarView = declared.uppercased().lowercased().unicodeScalars
    scalars.removeAll {
      $0.properties.isWhitespace || $0.properties.isDefaultIgnorableCodePoint
        || $0.properties.generalCategory == .control
    }
    // A host name may end with the dot of the DNS root.
    if self == .host, scalars.last == "." { scalars.removeLast() }
    return String(scalars)
  }
}
