// Draws and mutates plans. It favours what traders commonly do, and knows no particular fault.

import Clearing
import Primitives

struct Breeder: PlanBreeder {
  private static let genesMax: Int = 32
  private static let common: [Gene.Kind] =
    [.deal, .deal, .deal, .deal, .liquidity]
    + [.place, .place, .place, .bid, .bid, .negotiate, .transferPositions, .createCombo, .setState, .backstop].map(
      Gene.Kind.action)

  /// The account that earned the parent its niche. New genes are mostly about it.
  var subject: Party?
  var random: SeededRandom
  let freshOneIn: Int = 8
  private let drawsWorkLimits: Bool

  init(seed: UInt64, drawsWorkLimits: Bool) {
    random = SeededRandom(seed: seed)
    self.drawsWorkLimits = drawsWorkLimits
  }

  var traits: [Plan.Trait] { Plan.Trait.ofMarkets + (drawsWorkLimits ? [.smallWorkLimits] : []) }

  mutating func fresh() -> Plan {
    var plan = Plan(traits: UInt32(below(1 << traits.count) & below(1 << traits.count)))
    // Most real networks have these.
    for trait in [Plan.Trait.mainNetwork, .checkedSurfaces, .pairedStrikes, .distantExpiries] where below(2) == 0 {
      plan.traits |= 1 << trait.rawValue
    }
    if drawsWorkLimits, below(3) == 0 { plan.traits |= 1 << Plan.Trait.smallWorkLimits.rawValue }
    plan.genes = position(in: plan)
    if below(6) == 0 { plan.genes.insert(outage(in: plan), at: pick([0, plan.genes.count])) }
    for _ in 0...below(5) { plan.genes += phrase(in: plan) }
    return plan
  }

  mutating func mutate(_ parent: Plan, keeping kept: Int, mate: Plan) -> Plan {
    var plan = parent
    repeat {
      let rest = plan.genes.count - kept
      let index = kept + below(rest)
      switch rest == 0 ? 0 : below(11) {
      case 0: plan.genes += phrase(in: plan)
      case 1...5: plan.genes.insert(contentsOf: phrase(in: plan), at: index)
      case 6...8:
        let hasTwists = plan.genes[index].kind == .round
        let twists: [Gene.Field] = [.twist, .slide, .surfaces]
        plan.genes[index][pick(Gene.Field.drawn + [.size, .price, .variant] + (hasTwists ? twists : []))] = below(256)
      case 9: plan.genes.remove(at: index)
      default: plan.genes.insert(contentsOf: mate.genes.prefix(1 + below(mate.genes.count)), at: index)
      }
    } while below(2) == 0
    plan.genes = Array(plan.genes.prefix(Self.genesMax))
    return plan
  }

  private mutating func phrase(in plan: Plan) -> [Gene] {
    if below(10) == 0 {
      return [gene(below(4) > 0 ? .action(.measure) : pick(Gene.Kind.newer), in: plan)]
    }
    if below(24) == 0 { return [outage(in: plan)] }
    // A market maker is usually there.
    if below(16) == 0 { return [gene(.liquidity, in: plan)] }
    if below(12) == 0 { return shape(in: plan) }
    if below(12) == 0 { return [hedge(by: subject?.rawValue ?? party(in: plan), in: plan)] }
    switch below(12) {
    case 0, 1: return position(in: plan)
    case 2...4: return [gene(.round, in: plan)]
    case 5: return [payout(by: party(in: plan), in: plan)]
    case 6, 7:
      // One account works on its own positions.
      let actor = subject?.rawValue ?? party(in: plan)
      return (0..<4).map { _ in
        var next = gene(pick([.deal, .action(.place), pick(Self.common)]), in: plan)
        (next[.actor], next[.aim]) = (actor, Int(Gene.Aim.closeOwn.rawValue))
        return next
      }
    default:
      return (0..<pick([1, 2, 3, 4])).map { index in
        var next = gene(pick(below(3) == 0 ? Gene.Kind.older : Self.common), in: plan)
        if index > 0, below(2) == 0 { next[.joins] = below(8) | 1 }
        return next
      }
    }
  }

  /// A trade at the mark, perhaps a hedge, and perhaps the withdrawal of all free cash.
  private mutating func position(in plan: Plan) -> [Gene] {
    if below(3) == 0 { return shape(in: plan) }
    var trade = gene(.deal, in: plan)
    (trade[.aim], trade[.price], trade[.variant], trade[.joins]) = (0, 0, 0, 0)
    var hedge = trade
    (hedge[.aim], hedge[.size]) = (Int(Gene.Aim.hedgeOwn.rawValue), 0)
    (hedge[.contract], hedge[.other]) = (below(256), party(in: plan))
    var genes = pick([[trade], [trade], [trade, hedge], [trade, hedge], [hedge]])
    if below(4) > 0 { genes.append(payout(by: trade[.actor], in: plan)) }
    if below(3) == 0 { genes.append(payout(by: trade[.other], in: plan)) }
    return genes
  }

  /// Equal legs at the mark, with one counterparty or several, and perhaps the withdrawal of all free cash.
  private mutating func shape(in plan: Plan) -> [Gene] {
    var trade = gene(.deal, in: plan)
    (trade[.aim], trade[.price], trade[.variant], trade[.joins]) = (0, 0, 0, 0)
    // All of the usual size, a half or a tenth.
    trade[.size] = pick([0, 0, 3, 4])
    let (future, isLong, isShared) = (Venue.series.count * below(4), below(2) == 0, below(3) == 0)
    var genes = pick(Shape.allCases).legs.map { offset, isBought in
      var leg = trade
      // The next expiry of the far one is the near one, and likewise for the underlyings.
      leg[.contract] = future ^ offset
      leg[.side] = isBought == isLong ? 0 : 1
      if !isShared { leg[.other] = party(in: plan) }
      return leg
    }
    let other = pick(genes)[.other]
    if below(4) > 0 { genes.append(payout(by: trade[.actor], in: plan)) }
    if below(2) == 0 { genes.append(payout(by: other, in: plan)) }
    return genes
  }

  /// A trade at the mark that closes or hedges one of the actor's positions.
  private mutating func hedge(by actor: Int, in plan: Plan) -> Gene {
    var trade = gene(.deal, in: plan)
    (trade[.actor], trade[.other], trade[.price], trade[.variant], trade[.joins]) = (
      actor, Party.maker.rawValue, 0, 0, 0
    )
    trade[.aim] = Int(pick([Gene.Aim.closeOwn, .hedgeOwn]).rawValue)
    return trade
  }

  /// A quiet round, with which the option venues stop or return.
  private mutating func outage(in plan: Plan) -> Gene {
    var round = gene(.round, in: plan)
    for field in [Gene.Field.size, .price, .variant, .twist, .slide] { round[field] = 0 }
    round[.surfaces] = below(256)
    return round
  }

  private mutating func payout(by actor: Int, in plan: Plan) -> Gene {
    var payout = gene(.action(pick([.withdraw, .withdraw, .shard, .transfer, .postBond])), in: plan)
    (payout[.actor], payout[.size], payout[.joins]) = (actor, 1, 0)
    return payout
  }

  private mutating func gene(_ kind: Gene.Kind, in plan: Plan) -> Gene {
    var gene = Gene()
    for field in Gene.Field.drawn { gene[field] = below(256) }
    for field in [Gene.Field.price, .variant] where below(kind == .action(.place) ? 4 : 2) == 0 { gene[field] = 0 }
    if kind != .round, below(2) == 0 { gene[.size] = 0 }
    if below(4) == 0 { gene[.aim] = Int(Gene.Aim.closeOwn.rawValue) }
    if below(4) > 0 { gene[.joins] = 0 }
    (gene[.actor], gene[.other]) = (party(in: plan), party(in: plan))
    if let subject, below(3) > 0 {
      let isOwn = kind != .action(.bid) && kind != .action(.backstop) && (kind == .round || below(3) > 0)
      gene[isOwn ? .actor : .other] = subject.rawValue
      if below(2) == 0 { gene[.aim] = Int((isOwn ? Gene.Aim.closeOwn : pick([.relieveOther, .takeOrder])).rawValue) }
    }
    for field in [Gene.Field.twist, .slide] where kind == .round && below(3) == 0 { gene[field] = below(256) }
    if kind == .round, below(12) == 0 { gene[.surfaces] = below(256) }
    gene[.kind] = Gene.Kind.older.firstIndex(of: kind) ?? 0
    if let place = Gene.Kind.newer.firstIndex(of: kind) { (gene[.isNewer], gene[.kind]) = (1, place) }
    return gene
  }

  /// Mostly one that the plan involves already.
  private mutating func party(in plan: Plan) -> Int {
    let deals = plan.genes.filter { $0.kind == .deal }
    return deals.isEmpty || below(3) == 0
      ? pick(Party.all + [.collateralised]).rawValue : pick(deals)[pick([.actor, .actor, .other])]
  }
}
