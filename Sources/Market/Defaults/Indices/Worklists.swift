// What default management remembers from one block to the next, so that each block of a crash reads only a few accounts.
//
// All of it is derived, and no result depends on what it holds. The figures about an account stay valid while two things stay the
// same: the account, and the `ValuationBasis`. A restart and the rollback of a block forget them all.

public import Ledger
import Primitives
import Trading

/// Everything besides an account itself on which its review and its turn depend.
private struct ValuationBasis: Equatable, Sendable {
  private struct Contract: Equatable, Sendable {
    let isStepOpen: Bool
    let isInGrace: Bool
    let hasExpired: Bool
    let awaitsSmile: Bool
  }

  private let epoch: UInt64
  private let era: Era
  private let terms: LiquidationParameters
  private let reliefs: Int
  /// Time alone can change these, in a block without prices.
  private var contracts: [Contract] = []

  init(trading: borrowing Trading, in market: borrowing MarketState) {
    epoch = market.portfolios.valuationEpoch
    era = market.era
    terms = market.terms.liquidation
    reliefs = market.reliefs.count
    for group in market.marks.groups {
      for number in group.instruments {
        contracts.append(
          Contract(
            isStepOpen: trading.isStepOpen(number, in: market), isInGrace: market.waitsForGrace(number),
            hasExpired: trading.record(of: number, in: market).state.hasExpired, awaitsSmile: market.awaitsSmile(number)
          ))
      }
    }
  }
}

struct Worklists: StateTables {
  var liquidations: LiquidationIndex = LiquidationIndex()
  var reviews: ReviewQueue = ReviewQueue()
  /// The accounts that have changed since `reviews` last followed them. Nil if the queue has to be listed anew.
  var changedSinceListing: [AccountIndex]?
  var cures: CureQueue = CureQueue()
  /// It depends on no prices, and is kept while blocks use up their work for cures.
  var holders: HolderIndex = HolderIndex()
  /// No account before this place in `liquidations.slices` holds anything that a turn above the stop level may sell. A grace or
  /// a stale price can leave very many such accounts at the head of the queue.
  var slicesPassedOver: RankedAccount?
  /// Nil while no figure is remembered.
  private var basis: ValuationBasis?

  /// It has no tables. It conforms so that the compiler can check that `DefaultManagement` lists every stored property.
  mutating func list(_ visitor: inout some TableVisitor) {}

  /// Drops the figures that are outdated. Call it before they are read, and before new ones are remembered.
  mutating func validate(trading: Trading, in market: inout MarketState) {
    let present = ValuationBasis(trading: trading, in: market)
    if present != basis { forgetFigures(in: &market) }
    basis = present
    let changed = market.portfolios.takeChangedAccounts(more: true)
    if !Mutant.has(.reviewsIgnoreChanges) { changedSinceListing?.append(contentsOf: changed) }
    for account in changed {
      guard let record = liquidations[account] else { continue }
      slicesPassedOver = slicesPassedOver.map { min($0, RankedAccount(rank: record.acted, account: account)) }
    }
    cures.noteChanges(of: changed)
  }

  /// At the end of a block, forgets what no later block will ask for.
  mutating func endBlock(hasBacklog: Bool, mayHaveCuresLeft: Bool, in market: inout MarketState) {
    if holders.isListed {
      if mayHaveCuresLeft { holders.follow(&market.portfolios) } else { holders.forget(&market.portfolios) }
    }
    guard basis != nil else { return }
    if liquidations.cures.isEmpty { cures = CureQueue() }
    guard !hasBacklog else { return }
    changedSinceListing = nil
    if liquidations.slices.isEmpty { slicesPassedOver = nil }
    if liquidations.cures.isEmpty, slicesPassedOver == nil { forgetFigures(in: &market) }
  }

  mutating func forgetFigures(in market: inout MarketState) {
    basis = nil
    changedSinceListing = nil
    cures = CureQueue()
    slicesPassedOver = nil
    _ = market.portfolios.takeChangedAccounts(more: false)
  }
}

extension DefaultManagement {
  /// The slots of the records that are rolled back or loaded, between `unload` and `load`.
  public struct Unloaded {
    fileprivate let liquidations: [Int32]
  }

  /// Call it before the tables are rolled back, or to derive everything anew.
  public mutating func unload(_ scope: TableScope) -> Unloaded {
    if case .everything = scope { worklists = Worklists() }
    return Unloaded(liquidations: liquidations.slots(in: scope))
  }

  /// Call it after the portfolios are loaded.
  public mutating func load(_ unloaded: Unloaded, in market: inout MarketState) {
    repairs.reload()
    worklists.forgetFigures(in: &market)
    worklists.holders.forget(&market.portfolios)
    worklists.liquidations.follow(unloaded.liquidations, of: liquidations, in: &market.portfolios)
  }

  /// Call it before the tables are sealed, which forgets what the block has changed.
  public mutating func endBlock(in market: inout MarketState) {
    indexLiquidations(in: &market)
    worklists.endBlock(hasBacklog: hasReviewBacklog, mayHaveCuresLeft: !budget.allowsAnotherTurn, in: &market)
  }

  /// Brings the index up to the table. No savepoint may be open, because the index would not follow a return to it.
  mutating func indexLiquidations(in market: inout MarketState) {
    guard liquidations.isDirty else { return }
    worklists.liquidations.follow(liquidations.slotsOfOpenBlock, of: liquidations, in: &market.portfolios)
  }
}
