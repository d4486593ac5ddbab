// Keeps the holdings of an episode's accounts, and shows each block to the judge of each outcome.
//
// No judge knows a rule of the house. Each states what must have come of a whole run, so a clause that lets a little
// through at a time excuses nothing here.

import Audits
import Clearing
import Primitives

/// An account in the order of its first appearance, so that nothing depends on the order of a dictionary.
struct Member {
  let trader: Trader
  var holdings: Holdings
}

/// One block, as the judges see it.
struct JudgedBlock {
  let facts: BlockFacts
  let before: [Member]
  let after: [Member]
  /// Where the members that it has touched stand in those lists.
  let touched: [Int]
  let round: PriceRound?
  let oldPrices: Prices
  let prices: Prices
}

struct Judges {
  var card: Scorecard
  var exits: ExitJudge = ExitJudge()
  private(set) var prices: Prices
  /// How many blocks have changed somebody's cash or positions.
  private(set) var changes: Int = 0

  private var members: [Member]
  private var defaulters: Set<AccountID> = []
  private var exposure: ExposureJudge = ExposureJudge()
  private var hedges: HedgeJudge = HedgeJudge()
  private var doubts: DoubtJudge = DoubtJudge()
  private var debts: DebtJudge = DebtJudge()

  init(_ venue: Venue) {
    card = Scorecard()
    prices = Prices(venue)
    members = [Party.alice, .bob, .carol, .maker, .holder].map {
      Member(trader: Trader($0), holdings: Holdings(of: $0, in: venue))
    }
  }

  var heldContracts: [Int] { Set(members.flatMap(\.holdings.held)).sorted() }

  func holdings(of trader: Trader) -> Holdings { members.last { $0.trader.id == trader.id }?.holdings ?? empty }

  private var empty: Holdings { Holdings(cash: 0, lots: prices.contracts.map { _ in 0 }) }

  /// Returns whether the account is new.
  mutating func admit(_ trader: Trader) -> Bool {
    guard members.last?.trader != trader else { return false }
    members.append(Member(trader: trader, holdings: empty))
    return true
  }

  mutating func beginReview(of underlying: UnderlyingID, until end: Timestamp) {
    doubts.beginReview(of: underlying, until: end)
    debts.endCalm()
  }

  mutating func follow(_ events: [Event], in round: PriceRound?, _ venue: Venue) {
    let facts = BlockFacts(events, defaulters: defaulters)
    let before = members
    let oldPrices = prices
    let touched = members.indices.filter { facts.touched.contains(members[$0].trader.id) }
    for index in touched { members[index].holdings = Holdings(of: members[index].trader.id, in: venue) }
    if round != nil { prices = Prices(venue) }
    defaulters = facts.defaulters
    if touched.contains(where: { members[$0].holdings != before[$0].holdings }) { changes += 1 }
    let block = JudgedBlock(
      facts: facts, before: before, after: members, touched: touched, round: round, oldPrices: oldPrices, prices: prices
    )
    exposure.judge(block, allowances: venue.read { $0.gapExposures() }.map(\.allowance), card)
    hedges.judge(block, card)
    doubts.judge(block, card)
    debts.judge(block, in: venue, card)
    exits.judge(block, in: venue, card)
  }

  /// States that break no outcome, but from which the next move may. They guide the search.
  func noteHazards(in venue: Venue) {
    // The accounts in between are copies of each other.
    let seated = (members.prefix(5) + members.dropFirst(5).suffix(2)).filter { $0.holdings.grossLots > 0 }
    hedges.noteHazards(seated, prices, card)
    debts.noteHazards(seated, prices, card)
    SaferProbe.noteHazards(seated, in: venue, prices, card)
  }

  /// The probes ask what a trader could do now, on copies of the house.
  func finish(in venue: Venue) {
    for fault in venue.house.checkInvariants() { card.breach("INV-\(fault.invariant)", fault.detail) }
    for member in members where member.holdings != Holdings(of: member.trader.id, in: venue) {
      card.breach("the events do not explain an account", member.trader.name)
    }
    for member in members.prefix(5) + members.dropFirst(5).suffix(1) where member.holdings.grossLots > 0 {
      SaferProbe(member, in: venue, prices, card)?.judge()
      exits.probe(member, in: venue, prices, card)
    }
  }
}
