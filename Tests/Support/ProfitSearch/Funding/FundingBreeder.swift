// Draws and mutates the plans of traders who try to move a perpetual's funding. It knows no particular fault.

import Primitives

struct FundingBreeder: PlanBreeder {
  private static let genesMax: Int = 16

  let traits: [Plan.Trait] = [
    .mainNetwork, .protected, .farExpiryInAMonth, .distantExpiries, .defaultTimers, .smallFunds, .largeLots,
  ]
  /// Its niches are about no account in particular.
  var subject: Party?
  var random: SeededRandom
  let freshOneIn: Int = 3

  init(seed: UInt64) { random = SeededRandom(seed: seed) }

  /// A position, an order that could move its funding, something else, and time for a period to pass.
  mutating func fresh() -> Plan {
    var plan = Plan(traits: 0)
    for trait in traits where below(2) == 0 { plan.traits |= 1 << trait.rawValue }
    var deal = gene(.deal)
    deal[.other] = below(256)
    plan.genes = [deal, gene(.order)]
    for _ in 0..<below(3) { plan.genes.append(gene(pick(FundingMove.Kind.allCases))) }
    plan.genes.append(gene(.rounds))
    return plan
  }

  mutating func mutate(_ parent: Plan, keeping kept: Int, mate: Plan) -> Plan {
    var plan = parent
    repeat {
      let rest = plan.genes.count - kept
      let index = kept + below(max(1, rest))
      switch rest == 0 ? 0 : below(10) {
      case 0...2: plan.genes += phrase() + [gene(.rounds)]
      case 3...5: plan.genes.insert(contentsOf: phrase(), at: index)
      case 6, 7: plan.genes[index][pick(Gene.Field.drawn)] = below(256)
      case 8: plan.genes.remove(at: index)
      default: plan.genes.insert(contentsOf: mate.genes.prefix(1 + below(max(1, mate.genes.count))), at: index)
      }
    } while below(2) == 0
    plan.genes = Array(plan.genes.prefix(Self.genesMax))
    return plan
  }

  private mutating func phrase() -> [Gene] {
    (0...below(3)).map { _ in gene(pick(FundingMove.Kind.allCases + [.order, .pay])) }
  }

  /// Half of its fields have their plainest value, so that most moves are Alice's, and concern the perpetual's bids.
  private mutating func gene(_ kind: FundingMove.Kind) -> Gene {
    var gene = Gene()
    for field in Gene.Field.drawn where below(2) == 0 { gene[field] = below(256) }
    gene[.kind] = kind.rawValue
    return gene
  }
}
