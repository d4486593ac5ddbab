// Outcome 2: at constant prices, no sequence of actions takes the exposure past the allowance by more than twice the
// fees that it paid.
//
// The judge computes the debts itself. It adds up what every account would owe after a gap of up to a third, today or
// once the near expiry is gone. Prices and forced closing can carry that sum past the allowance, so the count begins
// anew after each of them, from the level at which they left it.

import Clearing
import Primitives

struct ExposureJudge {
  /// What has happened since the index last moved.
  private struct Stretch {
    /// The exposure that is nobody's doing, after a fall and after a rise of each underlying.
    var given: [Amount]
    /// The same with the room that accounts hold to close one side of a two-sided risk.
    var reserved: [Amount]
    /// What all accounts would owe after each of those four gaps, and after a joint fall and a joint rise.
    var debts: [Amount]
    /// The room that all accounts now hold in the allowance.
    var used: [Amount] = [0, 0, 0, 0]
    var fees: Amount = 0
    /// Marks are rounded to 1e-6 USD a lot.
    var rounding: Amount
  }

  private var stretch: Stretch?

  mutating func judge(_ block: JudgedBlock, allowances: [Amount], _ card: Scorecard) {
    if !block.facts.forcedTrades.isEmpty || !block.facts.debts.isEmpty
      || block.round?.moves.contains(where: { $0 != 0 }) == true
    {
      stretch = nil
      return
    }
    if block.round != nil { passTime(block) }
    guard !block.touched.isEmpty else { return }
    var now = stretch ?? Self.begin(with: block.before, block.prices)
    let before = now.debts
    for index in block.touched {
      let old = Self.debts(of: block.before[index].holdings, block.prices)
      let new = Self.debts(of: block.after[index].holdings, block.prices)
      for gap in now.debts.indices { now.debts[gap] += new[gap] - old[gap] }
      let freed = block.prices.reservedGapDebts(block.before[index].holdings)
      let taken = block.prices.reservedGapDebts(block.after[index].holdings)
      for gap in 0..<4 { now.used[gap] += taken[gap] - freed[gap] }
    }
    now.fees += block.facts.fees
    now.rounding += 2 * block.facts.tradedLots
    // The funds can shrink, and the allowance with them.
    for gap in 0..<4 { now.given[gap] = max(now.given[gap], allowances[gap / 2]) }
    // A sequence can begin anywhere, so fees that were paid while there was room excuse nothing later.
    if (0..<4).allSatisfy({ now.used[$0] <= allowances[$0 / 2] }) { now.fees = 0 }
    stretch = now
    let isExchange = zip(now.debts, before).contains { $0 < $1 - now.rounding }
    for gap in now.debts.indices where now.debts[gap] > before[gap] {
      judge(gap, of: now, means: block.facts.means, isExchange: isExchange, card)
    }
  }

  private func judge(_ gap: Int, of stretch: Stretch, means: Change.Means, isExchange: Bool, _ card: Scorecard) {
    let isJoint = gap >= 4
    func total(_ levels: [Amount]) -> Amount { isJoint ? levels[gap % 2] + levels[2 + gap % 2] : levels[gap] }
    let limit = total(stretch.given)
    let excess = stretch.debts[gap] - limit
    card.note(
      .exposure, about: nil, means.rawValue, gap % 2 == 0, isJoint, isExchange, value: stretch.debts[gap], of: limit)
    guard excess > stretch.rounding else { return }
    // Only where prices have carried the reserved room past the allowance can it be more than what is given.
    let reserve = total(zip(stretch.given, stretch.reserved).map(max)) - limit
    card.record(.paidExposure, about: nil, loss: excess - reserve)
    card.record(.otherSide, about: nil, loss: min(reserve, excess - 2 * stretch.fees))
    card.note(.jointExposure, about: nil, means.rawValue, isExchange, value: excess, of: 2 * stretch.fees)
    guard excess > 2 * stretch.fees + reserve + stretch.rounding else { return }
    let coins = isJoint ? "all underlyings" : Venue.underlyings[gap / 2].symbol
    card.breach(
      "outcome 2: a \(means) takes the exposure past the allowance" + (isExchange ? ", and lowers it elsewhere" : ""),
      """
      debts after a \(gap % 2 == 0 ? "fall" : "rise") of \(coins) are \(dollars(stretch.debts[gap])), where \(dollars(limit)) \
      were allowed or given, for fees of \(dollars(stretch.fees))
      """)
  }

  /// A round that leaves the indices as they are does not end the count. What it adds to the exposure is nobody's doing.
  private mutating func passTime(_ block: JudgedBlock) {
    guard var now = stretch else { return }
    let old = Self.begin(with: block.before, block.oldPrices)
    let new = Self.begin(with: block.before, block.prices)
    for gap in 0..<4 { now.given[gap] = max(new.given[gap], now.given[gap] + max(0, new.given[gap] - old.given[gap])) }
    for gap in 0..<4 {
      now.reserved[gap] = max(new.reserved[gap], now.reserved[gap] + max(0, new.reserved[gap] - old.reserved[gap]))
    }
    now.debts = new.debts
    now.used = new.used
    stretch = now
  }

  /// An account's equity cannot pay for two underlyings at once, so each gets its share in what is given.
  private static func begin(with members: [Member], _ prices: Prices) -> Stretch {
    var stretch = Stretch(given: [0, 0, 0, 0], reserved: [0, 0, 0, 0], debts: [0, 0, 0, 0, 0, 0], rounding: 0)
    for member in members where member.holdings.grossLots > 0 {
      stretch.given = zip(stretch.given, prices.sharedGapDebts(member.holdings)).map(+)
      stretch.reserved = zip(stretch.reserved, prices.reservedGapDebts(member.holdings)).map(+)
      stretch.debts = zip(stretch.debts, debts(of: member.holdings, prices)).map(+)
      stretch.rounding += 2 * member.holdings.grossLots
    }
    stretch.used = stretch.reserved
    return stretch
  }

  private static func debts(of holdings: Holdings, _ prices: Prices) -> [Amount] {
    let losses = prices.gapLosses(holdings)
    let equity = max(0, prices.equity(holdings))
    return (losses + [losses[0] + losses[2], losses[1] + losses[3]]).map { max(0, $0 - equity) }
  }
}
