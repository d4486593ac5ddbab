// The tear-up: whose positions are closed against those of a defaulter that nobody has bought (STOP-6).
//
// The holders of the opposite side stand in a queue, the largest first. Unlike pro-rata shares, a queue touches few of them.
// It is gone through up to three times, and each pass asks for lots that hurt more. Holders whose repair would have to
// wait are left out of those passes, and three more follow for them (STOP-16). The holders are listed for
// all of a block's tear-ups, and each tear-up goes on where the one before it stopped.

import Primitives
import Trading

struct HolderQueues {
  /// What one holder has lost in a turn.
  struct Loss {
    let holder: AccountIndex
    /// Signed as the holder had them.
    let lots: [Portfolios.Lots]
    /// Only the rules in `Earlier` note and read this.
    let hedges: HedgesBefore?
  }

  /// What a holder gives up the first, second and third time that it is asked.
  private enum Pass: CaseIterable {
    /// Lots whose loss raises no margin, because they hedge nothing.
    case unhedged
    /// Also lots whose loss leaves the initial margin covered.
    case affordable
    case any
  }

  /// How far the tear-ups have come in one queue.
  private struct Progress {
    var passesMade: Int = 0
    /// The place of the holder that is asked next.
    var cursor: AccountOrder.Cursor? = .start
  }

  /// A holder that cannot spare all the lots that are wanted is asked for a half, a quarter and an eighth of them.
  private static let requestDivisors: [Quantity] = [1, 2, 4, 8]
  /// Listing the holders counts one unit of work for so many positions, up to `listingWorkMax` (STOP-8).
  private static let positionsPerUnitOfWork: Int = 64
  private static let listingWorkMax: Int = 4_096

  private var index: HolderIndex = HolderIndex()
  /// By side of `index`. Nil until the holders have been listed for these tear-ups.
  private var progress: [Int: Progress]?
  private var closed: [AccountIndex: [Portfolios.Lots]] = [:]
  private var hedges: [AccountIndex: HedgesBefore] = [:]

  /// Takes the index out of the worklists, so that it changes in place, until `returnIndex`.
  init(borrowingIndexOf worklists: inout Worklists) { swap(&index, &worklists.holders) }

  mutating func returnIndex(to worklists: inout Worklists) { swap(&index, &worklists.holders) }

  /// Returns what holders have lost since the last call, oldest account first.
  mutating func takeLosses() -> [Loss] {
    defer { closed = [:] }
    return closed.sorted { $0.key < $1.key }.map { Loss(holder: $0.key, lots: $0.value, hedges: hedges[$0.key]) }
  }

  /// Closes so many lots of the debtor's position at the mark.
  mutating func tearUp(
    _ lots: Quantity, of number: InstrumentIndex, for debtor: AccountIndex, budget: inout DefaultBudget,
    trading: inout Trading, in market: inout MarketState
  ) {
    invariant(lots > 0, "a tear-up of nothing")
    let left = close(lots, of: number, for: debtor, budget: &budget, trading: &trading, in: &market)
    guard left > 0 else { return }

    // There are no queues yet, or sales have made new holders since they were listed.
    budget.entriesRead += index.follow(&market.portfolios)
    progress = [:]
    budget.cures -= min(Self.listingWorkMax, index.positions / Self.positionsPerUnitOfWork)
    _ = close(left, of: number, for: debtor, budget: &budget, trading: &trading, in: &market)
  }

  /// Returns the lots for which the queue had no holder.
  private mutating func close(
    _ lots: Quantity, of number: InstrumentIndex, for debtor: AccountIndex, budget: inout DefaultBudget,
    trading: inout Trading, in market: inout MarketState
  ) -> Quantity {
    let holderSign = -market.portfolios.held(debtor, number).signum()
    let side = HolderIndex.side(of: holderSign, in: number)
    guard progress != nil else { return lots }
    let queue = index.holders(of: side)
    var reached = progress?[side] ?? Progress()
    var left = lots
    let passes = Pass.allCases
    while left > 0, reached.passesMade < Self.passCount(in: market) {
      var behind = reached.cursor
      guard let holder = queue.next(at: &behind)?.account else {
        reached = Progress(passesMade: reached.passesMade + 1)
        continue
      }
      let pass = passes[reached.passesMade % passes.count]
      // The holder may have sold, or even changed sides, since it was listed.
      let wanted = min(left, holderSign * market.portfolios.held(holder, number))
      // Lots that go back to a holder that has just been repaired may only go round in a circle, so it is asked last.
      let isAsked = pass != .affordable || budget.unwindings[holder] == nil
      var given = Self.lotsSpared(
        upTo: isAsked ? wanted : 0, of: number, by: holder, pass, trading: trading, in: &market)
      if given > 0, reached.passesMade < passes.count,
        Self.isAskedLast(holder, for: (holderSign * given, number), trading: trading, in: market)
      {
        given = 0
      }
      invariant(given <= left, "a tear-up closes more than it was asked to")
      if given > 0, closed[holder] == nil { budget.priorBreaches.note(holder, in: &market) }
      if given > 0, exchange(given, of: number, from: debtor, to: holder, trading: &trading, in: &market) {
        left -= given
      }
      // A holder that has met a request in full may have more, so the next tear-up asks it again.
      if left > 0 { reached.cursor = behind }
      budget.cures -= 1
    }
    progress?[side] = reached
    return left
  }

  private mutating func exchange(
    _ lots: Quantity, of number: InstrumentIndex, from debtor: AccountIndex, to holder: AccountIndex,
    trading: inout Trading, in market: inout MarketState
  ) -> Bool {
    let sign = market.portfolios.held(holder, number).signum()
    EarlierRules.noteHedges(of: holder, losing: number, into: &hedges, in: &market)
    guard trading.exchange(number, lots: lots, from: debtor, to: holder, in: &market) else { return false }
    closed[holder, default: []].append((sign * lots, number))
    return true
  }

  /// Every pass is made once without the holders that are asked last, and once with them.
  private static func passCount(in market: borrowing MarketState) -> Int {
    guard market.era.restoresFormerRisk else { return EarlierRules.tearUpPasses }
    return 2 * Pass.allCases.count
  }

  /// A holder that could not be repaired now loses its hedge only if nobody else has the lots (STOP-16).
  private static func isAskedLast(
    _ holder: AccountIndex, for lots: Portfolios.Lots, trading: Trading, in market: MarketState
  ) -> Bool {
    guard market.era.restoresFormerRisk else { return false }
    return TornHolder.wouldWait(holder, losing: lots, trading: trading, in: market)
  }

  /// How many of the wanted lots a holder gives up in a pass. A result that is not positive means none.
  private static func lotsSpared(
    upTo wanted: Quantity, of number: InstrumentIndex, by holder: AccountIndex, _ pass: Pass, trading: Trading,
    in market: inout MarketState
  ) -> Quantity {
    guard wanted > 0, pass != .any else { return wanted }
    defer { market.portfolios.leaveCells(of: holder) }
    let before = market.portfolios.cover(holder)
    let sign = market.portfolios.held(holder, number).signum()
    let lotSize = trading.lotSize(of: number, in: market)
    for divisor in requestDivisors {
      let lots = wanted / divisor / lotSize * lotSize
      guard lots > 0 else { continue }
      let after = market.portfolios.cover(holder, after: (-sign * lots, number))
      let isUnhedged = after.maintenance <= before.maintenance && after.uncovered <= before.uncovered
      if isUnhedged || (pass == .affordable && after.coversInitial) { return lots }
    }
    return 0
  }
}
