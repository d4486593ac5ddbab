// Draws and mutates the plans of episodes. It strings together what traders commonly do, and knows no particular fault.

import Primitives

struct EpisodeBreeder: PlanBreeder {
  private static let genesMax: Int = 20

  let traits: [Plan.Trait] = [
    .mainNetwork, .protected, .farExpiryInAMonth, .defaultTimers, .smallFunds, .largeLots, .highVolatility,
    .checkedSurfaces, .distantExpiries, .skewedSmiles, .coinsMoveTogether, .pairedStrikes,
  ]
  /// An episode's niches are about no account in particular.
  var subject: Party?
  var random: SeededRandom
  /// A few moves already make a whole story, so new plans are worth more here than in a `Run`.
  let freshOneIn: Int = 3

  init(seed: UInt64) { random = SeededRandom(seed: seed) }

  mutating func fresh() -> Plan {
    var plan = Plan(traits: 0)
    for trait in traits {
      // Most real networks have these.
      let isUsual = [.checkedSurfaces, .pairedStrikes, .distantExpiries].contains(trait)
      if below(4) < (isUsual ? 3 : trait == .mainNetwork ? 2 : 1) { plan.traits |= 1 << trait.rawValue }
    }
    plan.genes = position(in: plan)
    for _ in 0...below(3) { plan.genes += phrase(in: plan) }
    return plan
  }

  mutating func mutate(_ parent: Plan, keeping kept: Int, mate: Plan) -> Plan {
    var plan = parent
    repeat {
      let rest = plan.genes.count - kept
      let index = kept + below(max(1, rest))
      switch rest == 0 ? 0 : below(10) {
      case 0...2: plan.genes += phrase(in: plan)
      case 3, 4: plan.genes.insert(contentsOf: phrase(in: plan), at: index)
      case 5...7: plan.genes[index][pick(Self.variedFields)] = below(256)
      case 8: plan.genes.remove(at: index)
      default: plan.genes.insert(contentsOf: mate.genes.prefix(1 + below(max(1, mate.genes.count))), at: index)
      }
    } while below(2) == 0
    // The `Repeater` can have made the parent one move longer than any that is bred.
    plan.genes = Array(plan.genes.prefix(max(kept, Self.genesMax)))
    return plan
  }

  private static let variedFields: [Gene.Field] = [
    .actor, .other, .aim, .contract, .side, .size, .size, .price, .variant, .twist, .slide,
  ]

  private mutating func phrase(in plan: Plan) -> [Gene] {
    let actor = seat(in: plan)
    switch below(20) {
    case 0...2: return position(in: plan)
    case 3...5: return takeover(in: plan)
    case 6...10: return [prices(against: actor)]
    case 11, 12:
      // One account works on its own positions.
      return (0...below(2)).map { _ in
        var next = trade(pick([.closeAll, .closeLeg, .buyHedge, .roll, .dust]), by: actor, with: seat(in: plan))
        next[.price] = below(256)
        return next
      } + (below(2) == 0 ? [gene(.fund, by: actor)] : [])
    case 13, 14: return reshuffle(in: plan)
    case 15: return [gene(pick([.liquidity, .liquidity, .nextAccount]), by: actor)]
    case 16: return [gene(pick([.rest, .stop]), by: actor)]
    case 17: return [gene(.measure, by: actor), prices(against: actor)]
    case 18: return [gene(.fund, by: actor)]
    default: return [Move(repeating: 1 + below(4), passes: Move.passCounts[0]).gene]
    }
  }

  /// New positions, perhaps with dust, and mostly with no more money than they need.
  private mutating func position(in plan: Plan) -> [Gene] {
    let actor = pick([Seat.trader, .holder, .holder, .owner, .fresh, .partner])
    let aim = pick([Move.Aim.contract, .contract, .shape, .shape, .hedgedBook])
    var genes = [trade(aim, by: actor, with: below(4) > 0 ? .maker : seat(in: plan))]
    if aim != .contract, below(3) == 0 { genes.append(trade(.dust, by: actor, with: .maker)) }
    guard below(5) > 0 else { return genes }
    var funding = gene(.fund, by: actor)
    // A hedged account mostly has ample equity, and a directional one the least.
    if below(2) == 0 { funding[.size] = aim == .contract ? 0 : 1 }
    return genes + [funding]
  }

  /// Somebody takes a leg off the maker, so that it now faces those with whom the maker had traded. Perhaps many do.
  private mutating func takeover(in plan: Plan) -> [Gene] {
    let actor = pick([Seat.trader, .fresh, .fresh, .partner])
    var funding = gene(.fund, by: actor)
    if below(4) > 0 { funding[.size] = 0 }
    var genes = [trade(.takeLeg, by: actor, with: .maker), funding]
    if actor == .fresh, below(3) == 0 { genes.append(Move(repeating: 2, passes: pick([3, 3, 11])).gene) }
    return genes + (below(2) == 0 ? [prices(against: actor)] : [])
  }

  /// Two accounts pass positions and cash to and fro. Mostly one owner has both.
  private mutating func reshuffle(in plan: Plan) -> [Gene] {
    let pair =
      below(4) > 0
      ? pick([[Seat.owner, .fresh], [.owner, .fresh], [.fresh, .owner]]) : [seat(in: plan), seat(in: plan)]
    let hasTraded = plan.genes.map(Move.init).contains { $0.kind == .trade && $0.actor == pair[0] }
    let opening = hasTraded ? [] : [trade(pick([.contract, .contract, .shape]), by: pair[0], with: .maker)]
    let turns = (0...below(3)).map { turn in
      var next = trade(pick([.closeAll, .closeAll, .closeLeg]), by: pair[turn % 2], with: pair[1 - turn % 2])
      next[.price] = pick([1, 2, 2, 3])
      return next
    }
    return opening + turns + (below(3) == 0 ? [Move(repeating: turns.count, passes: 3).gene] : [])
  }

  /// At the marks, and mostly in the first underlying, so that the accounts meet.
  private mutating func trade(_ aim: Move.Aim, by actor: Seat, with other: Seat) -> Gene {
    var trade = gene(.trade, by: actor)
    trade[.aim] = aim.rawValue
    trade[.other] = other.rawValue
    trade[.price] = 0
    if below(4) > 0 { trade[.contract] = below(2 * Venue.series.count) }
    if below(2) == 0 { trade[.variant] = 0 }
    if aim == .shape, below(3) == 0 { trade[.twist] = 0 }
    return trade
  }

  private mutating func prices(against actor: Seat) -> Gene {
    var story = gene(.prices, by: actor)
    if below(3) == 0 { story[.twist] = 0 }
    if below(2) == 0 { story[.surfaces] = 0 }
    return story
  }

  private mutating func gene(_ kind: Move.Kind, by actor: Seat) -> Gene {
    var gene = Gene()
    for field in Self.variedFields + [.surfaces] { gene[field] = below(256) }
    gene[.kind] = kind.rawValue
    gene[.actor] = actor.rawValue
    return gene
  }

  /// Mostly one that has traded already.
  private mutating func seat(in plan: Plan) -> Seat {
    let trades = plan.genes.map(Move.init).filter { $0.kind == .trade }
    return trades.isEmpty || below(5) == 0 ? pick(Seat.allCases) : pick(trades).actor
  }
}
