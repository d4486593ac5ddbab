// The profit search of docs/spec/development/testing.md. It keeps the best plan of each niche, and mutates those (MAP-Elites).

public import Primitives

public struct Finding: Sendable, CustomStringConvertible {
  public let kind: String
  let promises: Promises
  public private(set) var plan: Plan

  /// With the least that shows the same kind of breach.
  public func shrunk() -> Finding {
    var finding = self
    finding.plan = plan.shrunk(isThorough: true) { promises.play($0).card.breaches.contains { $0.kind == kind } }
    return finding
  }

  public var description: String { "== \(kind)\n" + promises.story(of: plan) }
}

/// The largest loss that a search has found within a narrowing.
public struct LargestLoss: Sendable, CustomStringConvertible {
  public let narrowing: Narrowing
  public let amount: Amount
  let promises: Promises
  public private(set) var plan: Plan

  /// Without the genes and traits that add nothing to the loss.
  public func shrunk() -> LargestLoss {
    let least = plan.shrunk(isThorough: false) { promises.play($0).card.losses[narrowing, default: 0] >= amount }
    let loss = promises.play(least).card.losses[narrowing, default: 0]
    return LargestLoss(narrowing: narrowing, amount: loss, promises: promises, plan: least)
  }

  public var description: String { "\(narrowing.text): \(dollars(amount)) USD\n  \(promises.replay(of: plan))" }
}

extension Plan {
  /// Drops genes and traits, and if thorough also zeroes fields, while the plan still shows what it should.
  fileprivate func shrunk(isThorough: Bool, while shows: (Plan) -> Bool) -> Plan {
    var best = self
    func attempt(_ edit: (inout Plan) -> Void) {
      var plan = best
      edit(&plan)
      if plan != best, shows(plan) { best = plan }
    }
    for index in genes.indices.reversed() { attempt { $0.genes.remove(at: index) } }
    for trait in Trait.allCases { attempt { $0.traits &= ~(1 << trait.rawValue) } }
    guard isThorough else { return best }
    for index in best.genes.indices {
      for field in Gene.Field.allCases where field != .actor { attempt { $0.genes[index][field] = 0 } }
    }
    return best == self ? self : best.shrunk(isThorough: true, while: shows)
  }
}

extension Promises {
  /// The transcript, and the command that replays it.
  fileprivate func story(of plan: Plan) -> String {
    (play(plan, isNarrated: true).transcript + [replay(of: plan)]).joined(separator: "\n")
  }

  fileprivate func replay(of plan: Plan) -> String {
    let mutant = Mutant.allCases.first(where: Mutant.has).map { "--mutant \($0) " } ?? ""
    let judged = self == .all ? "" : "--promises \(rawValue) "
    return "make search-profit ARGS='\(judged)\(mutant)--replay \(plan)'"
  }
}

/// The same seed and number of runs give the same findings.
public struct Search {
  public private(set) var runs: Int = 0
  public var niches: Int { elites.count }
  /// One for each narrowing that has excused a loss.
  public var largestLosses: [LargestLoss] { Narrowing.allCases.compactMap { losses[$0] } }

  private typealias Elite = (plan: Plan, value: Int64, subject: Party?)

  private let promises: Promises
  private let hasNewTerms: Bool
  private var breeder: any PlanBreeder
  private var repeater: Repeater = Repeater()
  private var elites: [Scorecard.Niche: Elite] = [:]
  /// The niches of each measure, in the order of their discovery. Each measure gets the same share of the runs.
  private var groups: [[Scorecard.Niche]] = []
  /// The parent of the next few runs, and the beginning that they share.
  private var stem: (parent: Plan, start: any Playthrough)?
  private var visits: [Scorecard.Niche: Int] = [:]
  private var kinds: Set<String> = []
  private var losses: [Narrowing: LargestLoss] = [:]

  /// - Parameters:
  ///   - drawsWorkLimits: Whether about half of the markets have the smallest limit on a block's reviews.
  ///   - hasNewTerms: Whether all markets have the risk terms of a new network, which ask for the least margin.
  public init(seed: UInt64, promises: Promises = .all, drawsWorkLimits: Bool = false, hasNewTerms: Bool = false) {
    self.promises = promises
    self.hasNewTerms = hasNewTerms
    switch promises {
    case .all: breeder = Breeder(seed: seed, drawsWorkLimits: drawsWorkLimits)
    case .outcomes: breeder = EpisodeBreeder(seed: seed)
    case .funding: breeder = FundingBreeder(seed: seed)
    }
  }

  /// Plays one plan, and returns the kinds of breach that are new.
  public mutating func step() -> [Finding] {
    // Elites converge, so a long search starts afresh now and then.
    if runs % 40_000 == 0 { (elites, groups, visits) = ([:], [], [:]) }
    if let plan = repeater.next() {
      runs += 1
      return learn(from: promises.play(plan).card, of: plan, after: [])
    }
    let (parent, start) = stem ?? chooseStem()
    runs += 1
    stem = runs % 8 == 0 ? nil : (parent, start)
    let mate = anyNiche().flatMap { elites[$0]?.plan } ?? parent
    let plan = breeder.mutate(parent, keeping: start.card.played, mate: mate)
    let card = start.continued(with: plan.genes[start.card.played...]).card
    return learn(from: card, of: plan, after: start.card.breaches)
  }

  private mutating func learn(from card: Scorecard, of plan: Plan, after earlier: [Breach]) -> [Finding] {
    record(card, of: plan)
    if promises == .outcomes { repeater.learn(from: card, of: plan, isLucky: breeder.below(24) == 0) }
    for (narrowing, amount) in card.losses where amount > losses[narrowing]?.amount ?? 0 {
      losses[narrowing] = LargestLoss(narrowing: narrowing, amount: amount, promises: promises, plan: plan)
    }
    return (earlier + card.breaches).filter { kinds.insert($0.kind).inserted }.map {
      Finding(kind: $0.kind, promises: promises, plan: plan)
    }
  }

  /// Searches until it finds something, or has made `limit` runs in all.
  public mutating func first(within limit: Int) -> Finding? {
    while runs < limit { if let finding = step().first { return finding } }
    return nil
  }

  private mutating func chooseStem() -> (parent: Plan, start: any Playthrough) {
    let chosen = breeder.below(breeder.freshOneIn) == 0 ? nil : elite()
    breeder.subject = chosen?.subject
    var parent = chosen?.plan ?? breeder.fresh()
    if hasNewTerms { parent.traits |= 1 << Plan.Trait.newTerms.rawValue }
    if breeder.below(4) == 0 { parent.traits ^= 1 << breeder.pick(breeder.traits).rawValue }
    let open = breeder.pick([0, 0, 0, 1, 1, 2, 3, parent.genes.count])
    let start = promises.begin(parent.prefix(max(0, parent.genes.count - open)))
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
