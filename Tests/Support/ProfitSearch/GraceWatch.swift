// What a grace has held back in the house, and its twin has done (promise 9).
//
// STOP-10 lets two things wait: all liquidation of an account that is above its stop level, and stop orders. Neither has to move
// a position at once. For example, Carol's stop order fires in the twin and rests in the book, and a minute later Alice's cure sells
// to it. Or a turn finds no buyer, but counts towards a higher offer in the next one. So the watch looks for the moment at which
// something was held back, and not for the trade that follows from it. `Divergence` bounds the harm.

import Clearing
import Ledger
import Primitives

/// How far the liquidation of one account has come in a block.
struct LiquidationProgress: Equatable {
  /// Those that its turns have announced in the block. Tear-ups are left out, because they follow from what the book has bought.
  fileprivate private(set) var stages: [LiquidationStage] = []
  /// At the end of the block.
  private let record: LiquidationRecord?
  private let isOnSale: Bool

  /// By party, for the block that the venue has just played.
  static func ofAll(after events: [Event], in venue: Venue) -> [LiquidationProgress] {
    var all = Party.all.map { party in
      LiquidationProgress(
        record: venue.house.defaults.liquidations[AccountKey(party.id)],
        isOnSale: venue.house.defaults.poolSales.contains(AccountKey(party.id)))
    }
    for event in events {
      guard case .liquidation(let turn) = event.kind, turn.stage != .tearUp, let party = Party(turn.account) else {
        continue
      }
      all[party].stages.append(turn.stage)
    }
    return all
  }

  /// Whether the two differ in something that waits in a grace. The outcome of a cure that both houses have made is no such thing.
  fileprivate func lags(behind twin: LiquidationProgress) -> Bool {
    if stages != twin.stages || isOnSale != twin.isOnSale { return true }
    // Where both houses sell a slice, only the twin's counts and includes the underlyings in a grace.
    if stages.contains(.book) || stages.contains(.auction) { return true }
    return stages.isEmpty && record != twin.record
  }
}

struct GraceWatch {
  enum Cause { case turn, stopOrder }

  /// What had been held back when the holdings of the two houses first differed, or until now if they never have. A stop order is
  /// named if its owner's holdings were among those, or if no turn was held back.
  private(set) var cause: Cause?
  private var isTurnHeldBack: Bool = false
  private var stopOrderOwners: Set<Party> = []
  /// After the last block that was compared. They are empty before the first.
  private var holdings: [Holdings] = []
  private var hasDiverged: Bool = false

  /// Compares a block of the house with the events, the progress and the holdings that it has brought in the twin.
  mutating func follow(
    _ block: Twin.Block, without events: [Event], _ progress: [LiquidationProgress], _ holdingsWithout: [Holdings]
  ) {
    guard !hasDiverged else { return }
    for party in Party.all where block.progress[party].lags(behind: progress[party]) && isInGrace(party, block) {
      isTurnHeldBack = true
    }
    for party in block.commands.flatMap(\.bidTargets).compactMap(Party.init) where isInGrace(party, block) {
      if Self.lotsTaken(from: party, in: events) > Self.lotsTaken(from: party, in: block.result.events) {
        isTurnHeldBack = true
      }
    }
    stopOrderOwners.formUnion(events.compactMap { Self.ownerOfStopOrderInGrace($0.kind, block.prices) })
    holdings = block.holdings
    hasDiverged = holdings != holdingsWithout
    if isTurnHeldBack { cause = .turn }
    if stopOrderOwners.contains(where: { !isTurnHeldBack || holdings[$0] != holdingsWithout[$0] }) {
      cause = .stopOrder
    }
  }

  /// Whether the account held an underlying in a grace before the block or after it.
  private func isInGrace(_ party: Party, _ block: Twin.Block) -> Bool {
    let heldBefore = holdings.isEmpty ? [] : holdings[party].held
    return (heldBefore + block.holdings[party].held).contains { block.prices.isInGrace[$0] }
  }

  /// A bidder's takeover is part of a liquidation too, although no turn announces it.
  private static func lotsTaken(from party: Party, in events: [Event]) -> Quantity {
    events.reduce(0) { sum, event in
      guard case .positionMoved(party.id, _, _, let lots, _, _) = event.kind else { return sum }
      return sum + abs(lots)
    }
  }

  private static func ownerOfStopOrderInGrace(_ event: EventKind, _ prices: Prices) -> Party? {
    guard case .triggerFired(_, let account, let id, _) = event, let contract = prices.contracts.firstIndex(of: id)
    else { return nil }
    return prices.isInGrace[contract] ? Party(account) : nil
  }
}
