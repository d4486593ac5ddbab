// The profit search of docs/spec/development/testing.md. It keeps the best plan of each niche, and mutates those (MAP-Elites).

public import Primitives

public struct Finding: Sendable, CustomStringConvertible {
  public let kind: String
  public let version: ProtocolVersion
  public private(set) var plan: Plan

  /// Drops genes and traits, and zeroes fields, while the same kind of breach remains.
  public func shrunk() -> Finding {
    var best = self
    func attempt(_ edit: (inout Plan) -> Void) {
      var plan = best.plan
      edit(&plan)
      if plan != best.plan, Run(plan, version: version).breaches.contains(where: { $0.kind == kind }) {
        best.plan = plan
      }
    }
    for index in plan.genes.indices.reversed() { attempt { $0.genes.remove(at: index) } }
    for trait in Plan.Trait.allCases { attempt { $0.traits &= ~(1 << trait.rawValue) } }
    for index in best.plan.genes.indices {
      for field in Gene.Field.allCases where field != .actor { attempt { $0.genes[index][field] = 0 } }
    }
    return best.plan == plan ? self : best.shrunk()
  }

  /// The transcript, and the command that replays it.
  public var description: String {
    let mutant = Mutant.allCases.first(where: Mutant.has).map { " --mutant \($0)" } ?? ""
    let replay = "make search-profit ARGS='--protocol \(version)\(mutant) --replay \(plan)'"
    return (["== \(kind)"] + Run(plan, version: version, isNarrated: true).transcript + [replay]).joined(
      separator: "\n")
  }
}

/// The same seed and number of runs give the same findings.
public struct Search {
  public private(set) var runs: Int = 0
  public var niches: Int { elites.count }

  private typealias Elite = (plan: Plan, value: Int64, subject: Party?)

  private let version: ProtocolVersion
  private var breeder: Breeder
  private var elites: [Scorecard.Niche: Elite] = [:]
  /// The niches of each measure, in the order of their discovery. Each measure gets the same share of the runs.
  private var groups: [[Scorecard.Niche]] = []
  /// The parent of the next few runs, and the beginning that they share.
  private var stem: (parent: Plan, start: Run)?
  private var visits: [Scorecard.Niche: Int] = [:]
  private var kinds: Set<String> = []

  /// `usesNewerActions`: the coalition also has those of version 4, and with them the risk manager's key.
  public init(seed: UInt64, version: ProtocolVersion, usesNewerActions: Bool = false) {
    (self.version, breeder) = (version, Breeder(seed: seed, usesNewerKinds: usesNewerActions && version >= 4))
  }

  /// Plays one plan, and returns the kinds of breach that are new.
  public mutating func step() -> [Finding] {
    // Elites converge, so a long search starts afresh now and then.
    if runs % 40_000 == 0 { (elites, groups, visits) = ([:], [], [:]) }
    let (parent, start) = stem ?? chooseStem()
    runs += 1
    stem = runs % 8 == 0 ? nil : (parent, start)
    let mate = anyNiche().flatMap { elites[$0]?.plan } ?? parent
    let plan = breeder.mutate(parent, keeping: start.card.played, mate: mate)
    let card = start.continued(with: plan.genes[start.card.played...]).card
    record(card, of: plan)
    return (start.breaches + card.breaches).filter { kinds.insert($0.kind).inserted }.map {
      Finding(kind: $0.kind, version: version, plan: plan)
    }
  }

  /// Searches until it finds something, or has made `limit` runs in all.
  public mutating func first(within limit: Int) -> Finding? {
    while runs < limit { if let finding = step().first { return finding } }
    return nil
  }

  private mutating func chooseStem() -> (parent: Plan, start: Run) {
    let chosen = breeder.below(8) == 0 ? nil : elite()
    breeder.subject = chosen?.subject
    var parent = chosen?.plan ?? breeder.fresh()
    if breeder.below(4) == 0 { parent.traits ^= 1 << breeder.pick(Plan.Trait.allCases).rawValue }
    let open = breeder.pick([0, 0, 0, 1, 1, 2, 3, parent.genes.count])
    let start = Run(beginning: parent.prefix(max(0, parent.genes.count - open)), version: version)
    record(start.card, of: parent)
    return (parent, start)
  }

  /// A niche keeps only the genes that led to it.
  private mutating func record(_ card: Scorecard, of plan: Plan) {
    for (niche, value, played, subject) in card.scores where value >= elites[niche]?.value ?? .min {
      keep((plan.prefix(played), value, subject), in: niche)
    }
  }

  /// The less visited of two, so that a new niche is explored at once.
  private mutating func elite() -> Elite? {
    guard let first = anyNiche() else { return nil }
    let second = breeder.pick(groups.first { $0[0].measure == first.measure } ?? [first])
    let niche = visits[first, default: 0] <= visits[second, default: 0] ? first : second
    visits[niche, default: 0] += 1
    return elites[niche]
  }

  private mutating func anyNiche() -> Scorecard.Niche? {
    guard !groups.isEmpty else { return nil }
    let group = breeder.pick(groups)
    return breeder.pick(group)
  }

  private mutating func keep(_ elite: Elite, in niche: Scorecard.Niche) {
    guard elites.updateValue(elite, forKey: niche) == nil else { return }
    if let index = groups.firstIndex(where: { $0[0].measure == niche.measure }) {
      groups[index].append(niche)
    } else {
      groups.append([niche])
    }
  }
}
