// Outcome 4: an account whose margin was under a tenth of its equity keeps nine tenths of that equity through other
// people's cures, if it would have kept them without those.
//
// When a tear-up first reaches such an account, the judge keeps a copy of what it held, which no cure touches. From then
// on it compares the two at every price, however many blocks and tear-ups follow.

import Clearing
import Primitives

struct HedgeJudge {
  /// What an account would hold without other people's cures.
  private struct Untouched {
    var holdings: Holdings
    let firstEquity: Amount
    let firstMarks: [Amount]
    /// The copy has lost more than a tenth at some price, so the outcome says nothing any more.
    var hasLost: Bool = false
    var tornBlocks: Int = 0
    var waiting: WaitingLoss = WaitingLoss()
    var leftover: LeftoverRisk = LeftoverRisk()
    /// By underlying: the most that its positions have gained.
    var bestGains: [Amount] = [0, 0]
    /// What they have lost in each coin since their best price. A tear-up takes the gains that would have made up for that.
    var ownLoss: Amount = 0

    mutating func revalue(_ prices: Prices) {
      var gains: [Amount] = [0, 0]
      for contract in holdings.held {
        let rise = prices.marks[contract] - firstMarks[contract]
        gains[Int(prices.contracts[contract].underlying)] += holdings.lots[contract] * rise
      }
      bestGains = zip(bestGains, gains).map(max)
      ownLoss = zip(bestGains, gains).map(-).reduce(0, +)
    }
  }

  /// By the account's place among the members.
  private var copies: [Int: Untouched] = [:]

  mutating func judge(_ block: JudgedBlock, _ card: Scorecard) {
    for index in block.touched { follow(index, through: block) }
    for index in copies.keys.sorted() where block.round != nil || block.touched.contains(index) {
      let isOwnTrade = block.round == nil && block.facts.willing.contains(block.after[index].trader.id)
      judge(block.after[index], at: index, isOwnTrade: isOwnTrade, block.prices, card)
    }
  }

  private mutating func follow(_ index: Int, through block: JudgedBlock) {
    let id = block.after[index].trader.id
    let old = block.before[index].holdings
    let new = block.after[index].holdings
    let isTorn = block.facts.forcedTrades.contains { $0.counterparty == id || $0.account == id }
    if block.facts.willing.contains(id) {
      copies[index] = isTorn ? nil : copies[index].flatMap { Self.copying(old, to: new, into: $0, block.prices) }
      return
    }
    let equity = block.prices.equity(old)
    if isTorn, copies[index]?.hasLost != false, 10 * block.prices.margin(old).maintenance < equity {
      copies[index] = Untouched(holdings: old, firstEquity: equity, firstMarks: block.prices.marks)
    }
    // A charge on a gap's winners pays a debt, and is no part of a cure. So the copy pays it too.
    copies[index]?.holdings.cash -= block.facts.charges[id, default: 0]
    guard isTorn else { return }
    copies[index]?.tornBlocks += 1
    for contract in old.held where old.lots[contract] != new.lots[contract] {
      copies[index]?.leftover.noteTearUp(of: contract, block.prices)
    }
  }

  /// An owner who trades has chosen a new risk, and the comparison ends. But dust is no such choice, so the copy does the same.
  private static func copying(_ old: Holdings, to new: Holdings, into copy: Untouched, _ prices: Prices) -> Untouched? {
    let change = Holdings(cash: new.cash - old.cash, lots: zip(new.lots, old.lots).map(-))
    guard prices.margin(change).initial + abs(prices.equity(change)) < copy.firstEquity / 500 else { return nil }
    var copy = copy
    copy.holdings = Holdings(cash: copy.holdings.cash + change.cash, lots: zip(copy.holdings.lots, change.lots).map(+))
    return copy
  }

  private mutating func judge(_ member: Member, at index: Int, isOwnTrade: Bool, _ prices: Prices, _ card: Scorecard) {
    copies[index]?.leftover.follow(member.holdings, prices)
    copies[index]?.revalue(prices)
    guard let copy = copies[index], !copy.hasLost else { return }
    let kept = copy.firstEquity / 10 * 9
    let without = prices.equity(copy.holdings)
    copies[index]?.hasLost = without < kept
    let equity = max(0, prices.equity(member.holdings))
    // An owner who closes the last doubted leg does not end the wait, because the repair comes only with the next round.
    if !isOwnTrade {
      copies[index]?.waiting.note(behind: without - equity, mustWait: prices.doubtsAny(of: member.holdings))
    }
    // A price that the house doubts shows neither equity truly.
    guard without >= kept, prices.areUsable(for: copy.holdings), !prices.awaitsSmile(copy.holdings) else { return }
    let waited = copies[index]?.waiting.total ?? 0
    let isRiskless = prices.isRiskless(copy.holdings)
    let tenth = copy.firstEquity - kept
    card.note(
      .sleeper, about: nil, min(3, copy.tornBlocks), isRiskless, prices.carriesAny, value: without - equity - waited,
      of: tenth)
    card.note(.harm, about: nil, 0, isRiskless, value: prices.margin(member.holdings).maintenance, of: 4 * tenth)
    card.record(.lostHedge, about: nil, loss: without - equity - waited)
    guard equity < kept else { return }
    guard equity + waited < kept else { return card.record(.waitingRepair, about: nil, loss: without - equity) }
    let ownLoss = max(copy.ownLoss, copy.firstEquity - without)
    if copy.firstEquity - ownLoss - equity - waited <= copy.leftover.bound(for: copy.firstEquity) {
      return card.record(.leftoverRisk, about: nil, loss: kept - equity - waited)
    }
    card.breach(
      "outcome 4: " + (copy.tornBlocks > 1 ? "cures in several blocks cost" : "a cure costs")
        + " \(isRiskless ? "a riskless" : "a hedged") account a tenth of its equity",
      "\(member.trader.name) had \(dollars(copy.firstEquity)), would have \(dollars(without)), and has \(dollars(equity))"
    )
  }

  /// How much a well covered account relies on a leg, and how near to a cure the other side of that leg is.
  func noteHazards(_ members: [Member], _ prices: Prices, _ card: Scorecard) {
    for own in members.map(\.holdings) where own.held.count > 1 {
      let equity = prices.equity(own)
      guard 10 * prices.margin(own).maintenance < equity else { continue }
      let isRiskless = prices.isRiskless(own)
      for contract in own.held {
        let reliance = min(equity, prices.margin(own.closing(contract, prices)).maintenance)
        card.note(.hedge, about: nil, 0, isRiskless, own.held.count > 3, value: reliance, of: equity)
        for other in members.map(\.holdings) where other.lots[contract].signum() == -own.lots[contract].signum() {
          let theirs = max(1, prices.equity(other))
          card.note(
            .counterparty, about: nil, 0, isRiskless, own.held.count > 3, contract == Venue.future(of: contract),
            value: scaled(reliance, by: min(theirs, prices.margin(other).initial), over: theirs), of: equity)
        }
      }
    }
  }
}
