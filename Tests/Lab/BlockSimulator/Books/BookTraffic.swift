// The private books within a run: their desks, and an accomplice who buys from pools that are on sale.

import Books
import Clearing
import Primitives
import Reference
import Sodium

final class BookTraffic {
  let venue: BookVenue
  private let desks: [Desk]

  init(_ options: BookOptions, on site: Site, run: Run) {
    let venue = BookVenue(options, on: site, run: run)
    self.venue = venue
    desks = options.members.enumerated().map { Desk(UInt8($0), $1, in: venue) }
    venue.observer = { [unowned self] event in desks[Int(event.book)].observe(event) }
  }

  var hasLiveBatch: Bool { venue.model.queue.contains { $0.batch != nil } }

  /// Members and clients wait for their receipts, so they send nothing while the network does not answer.
  func act() {
    guard !venue.site.isHalted, !venue.site.isWaiting, venue.run.violations.isEmpty else { return }
    if venue.dice.chance(4), !venue.isCalm {
      venue.site.restart()
      if hasLiveBatch, venue.run.options.restarts { venue.count(.restartsWhilePending) }
    }
    for desk in desks { desk.act() }
    if venue.options.hasBuyer { buyFromPools() }
    for desk in desks { desk.checkInclusion() }
  }

  /// The accomplice quotes just inside the limit of a slice (LIQ-4), and bids in every auction.
  private func buyFromPools() {
    for book in venue.model.books where book.fixed != nil && venue.dice.chance(40) {
      let lots = venue.model.market[book.pool].lots
      guard !lots.isEmpty, let prices = venue.model.market.prices(of: book.series) else { continue }
      var actions: [Action] = [.cancel(.all)]
      for risk in prices.series {
        guard let held = lots[risk.instrument] else { continue }
        let price = risk.mark * (1_000 - 9 * held.signum())
        actions.append(
          .place(
            PlaceOrder(
              instrument: risk.instrument, side: held > 0 ? .buy : .sell, quantity: (abs(held) + 1) / 2,
              price: price - price % SimulatedMarket.tick)))
      }
      actions.append(
        .bid(LiquidationBid(account: book.pool, share: venue.dice.pick([400_000, 1_000_000]), leastReward: 0)))
      for action in actions { venue.network.submit(action, by: venue.site.backstop) }
      venue.makeBlock()
    }
  }

  // MARK: The end

  /// A pool that nobody buys runs to its expiry.
  var hasUnsoldPools: Bool { desks.contains(where: \.holdsPositions) }

  /// Before the run skips to the last expiry.
  func expectDecay() { for desk in desks where desk.holdsPositions { desk.hasDecayed = true } }

  var unsettled: InterchainFault? {
    desks.first { !$0.isAtRest }
      .map { ("ZK-14", "book \($0.number) is not paid out") }
  }

  func checkOutcomes() { for desk in desks { desk.checkOutcome() } }
}
