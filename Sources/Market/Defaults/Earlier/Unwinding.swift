// Closes what a torn-up hedge has left uncovered, so that another's default does not hand its holder a risk (STOP-13).
//
// For example, Carol holds a conversion: she is long ten calls, short ten puts and short ten futures, and no price can hurt her.
// A tear-up takes three of her futures. She would now lose in a fall, perhaps while she sleeps, so the house also closes three
// calls and three puts. What nobody buys is torn up in its turn, and may unwind the next holder. Every step lowers the open
// interest, so the chain ends, at somebody who really held the opposite of the defaulter's risk.
//
// Riskless positions are restored exactly and cost their holder nothing. For any other hedge there is no exact answer, so the house
// closes the legs that lower the margin most, until that margin is no higher than the holder had chosen.

import Ledger
import Primitives
import Trading

struct Unwinding {
  /// Riskless holders can pass the same lots round in a circle, and unequal lot sizes can keep legs from matching. So the last of
  /// so many attempts closes the whole expiry, both within one turn and over a holder's turns in a block.
  private static let attemptsMax: Int = 3

  private let firm: FirmAccount
  private var isAnnounced: Bool = false

  /// Judges a holder that has lost lots. If it needs a turn, records that and returns true.
  static func review(
    _ holder: AccountIndex, which before: HedgesBefore?, defaults: inout DefaultManagement, in market: inout MarketState
  ) -> Bool {
    guard let lost = before?.lost(by: holder, in: &market), !lost.isEmpty else { return false }
    let key = market.portfolios[holder].key
    var record = defaults.lostHedges[key] ?? LostHedges()
    record.dropMarginsIfGrown(to: lotsHeld(by: holder, in: market))
    record.merge(lost)
    defaults.lostHedges.put(record, for: key)
    return true
  }

  /// The holders whose turns are still due from an earlier block, oldest account first. Only riskless positions do not wait for
  /// a smile to be confirmed.
  static func waiting(among contracts: ClosableContracts, defaults: DefaultManagement, in market: MarketState)
    -> [AccountIndex]
  {
    var holders: [AccountIndex] = []
    defaults.lostHedges.forEach { key, _, lost in
      guard let holder = market.portfolios.find(key.id) else { return }
      if !lost.risklessExpiries.isEmpty || !contracts.awaitsSmile(holder, in: market) {
        holders.append(holder)
      }
    }
    return holders.sorted()
  }

  /// Unwinds a holder if that is due. Legs without a usable price are left to their owner, who may trade before one returns.
  static func takeTurn(
    of holder: AccountIndex, holders: inout HolderQueues, defaults: inout DefaultManagement, trading: inout Trading,
    in market: inout MarketState
  ) {
    let key = market.portfolios[holder].key
    guard defaults.lostHedges.count > 0, var lost = defaults.lostHedges.remove(key) else { return }
    lost.dropMarginsIfGrown(to: lotsHeld(by: holder, in: market))
    var unwinding = Unwinding(firm: FirmAccount(holder, trading: trading, defaults: defaults, in: &market))
    // A debtor's cure follows and closes everything, at a limit that the funds pay (STOP-11). An unwinding could offer the book
    // nothing, and would tear up holders beside a cheap order. Only a pending smile keeps that cure from doing the work.
    if defaults.owesWaterfall(key), !unwinding.firm.awaitsSmile { return }
    defaults.budget.cures -= DefaultBudget.workPerTurn + unwinding.firm.usable.count
    defaults.budget.unwindings[holder, default: 0] += 1

    for expiry in lost.risklessExpiries {
      unwinding.closeUnmatchedLegs(in: expiry, holders: &holders, defaults: &defaults, trading: &trading, in: &market)
    }
    if unwinding.firm.awaitsSmile, !lost.margins.isEmpty {
      var postponed = LostHedges()
      postponed.margins = lost.margins
      postponed.lotsWhenPostponed = lotsHeld(by: holder, in: market)
      defaults.lostHedges.put(postponed, for: key)
    } else {
      for margin in lost.margins {
        unwinding.restore(margin, holders: &holders, defaults: &defaults, trading: &trading, in: &market)
      }
    }
    guard unwinding.isAnnounced else { return }
    // The closed legs may have hedged something else, such as the rest of a fully collateralised account's short option.
    StopRules.reviewVictim(holder, defaults: &defaults, trading: trading, in: &market)
    if !defaults.isInLiquidation(key) { market.emit(.liquidationEnded(account: key.id)) }
  }

  private static func lotsHeld(by holder: AccountIndex, in market: MarketState) -> Quantity {
    market.portfolios.positions(of: holder).reduce(0) { $0 + abs($1.quantity) }
  }

  /// This does not wait for a smile to be confirmed (STOP-12). The legs are mispriced alike, so their holder loses nothing by that,
  /// and a single step could ruin it.
  private mutating func closeUnmatchedLegs(
    in expiry: FeedKey, holders: inout HolderQueues, defaults: inout DefaultManagement, trading: inout Trading,
    in market: inout MarketState
  ) {
    var sale = ForcedSale(of: firm, .matching, defaults: defaults, in: &market)
    let turns = defaults.budget.unwindings[firm.account] ?? 0
    for attempt in 1...Self.attemptsMax {
      let positions = ExpiryPositions(of: firm.account, in: expiry, market)
      let unmatched = positions.unmatched
      guard !unmatched.isEmpty, unmatched.allSatisfy({ firm.usable.contains($0.of) }) else { return }
      for leg in max(attempt, turns) >= Self.attemptsMax ? positions.all : unmatched {
        let held = market.portfolios.held(firm.account, leg.of)
        let lots = trading.wholeLots(Int128(leg.lots), of: leg.of, held: held, in: market)
        close((lots, leg.of), in: &sale, holders: &holders, budget: &defaults.budget, trading: &trading, in: &market)
      }
    }
  }

  /// Closes one leg after another, each for as long as its lots lower the margin, until the former margin is reached.
  private mutating func restore(
    _ former: LostHedges.Margin, holders: inout HolderQueues, defaults: inout DefaultManagement,
    trading: inout Trading, in market: inout MarketState
  ) {
    var sale = ForcedSale(of: firm, .victim, towards: .flat, defaults: defaults, in: &market)
    for _ in 0..<ForcedSale.passesMax {
      for number in sale.usefulLegs(onBook: false, budget: defaults.budget, trading: trading, in: &market) {
        guard LostHedges.margin(of: firm.account, former.underlying, in: &market) > former.amount else { return }
        guard market.marks[number].id.underlying == former.underlying else { continue }
        let held = abs(market.portfolios.held(firm.account, number))
        let lots = sale.usefulLots(of: number, upTo: held, at: nil, trading: trading, in: &market)
        guard lots > 0 else { continue }
        close((lots, number), in: &sale, holders: &holders, budget: &defaults.budget, trading: &trading, in: &market)
      }
    }
  }

  /// Offers the lots to the book, and tears up the rest. Of carried options it tears up only the matching legs of riskless
  /// positions, whose value together depends on no volatility (CARRY-5).
  private mutating func close(
    _ leg: Portfolios.Lots, in sale: inout ForcedSale, holders: inout HolderQueues, budget: inout DefaultBudget,
    trading: inout Trading, in market: inout MarketState
  ) {
    if !isAnnounced {
      StopRules.announce(.tearUp, of: firm, reward: 0, in: &market)
      budget.priorBreaches.note(firm.account, in: &market)
    }
    isAnnounced = true
    let unsold = sale.sellBeforeTearUp(leg.lots, of: leg.of, budget: &budget, trading: &trading, in: &market)
    guard unsold > 0, sale.cause == .matching || !market.avoidsTearUp(of: leg.of) else { return }
    holders.tearUp(unsold, of: leg.of, for: firm.account, budget: &budget, trading: &trading, in: &market)
  }
}
