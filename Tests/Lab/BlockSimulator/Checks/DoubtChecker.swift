// PROMISE-3 for one network or shard. It knows which prices were lies, and asks the engine nothing about them.

import Books
import Clearing
import Execution
import Ledger
import Primitives
import Shards

final class DoubtChecker {
  private let site: Site
  /// Whose validators observe the prices: the network itself, or a shard's anchor.
  private let source: SimulatedNetwork
  private let run: Run
  /// The underlyings whose latest index is a lie.
  private var doubted: Set<UnderlyingID> = []
  private var lowestTruePrices: [UnderlyingID: Price] = [:]
  /// Of those that were recorded under rules that make no promise, and so may count in a settlement.
  private var lowestLies: [UnderlyingID: Price] = [:]

  init(of site: Site, pricedBy source: SimulatedNetwork, run: Run) {
    (self.site, self.source, self.run) = (site, source, run)
    for (underlying, price) in source.indexPrices.enumerated() { lowestTruePrices[UnderlyingID(underlying)] = price }
  }

  func start() { site.watch(witness) }

  private func witness(_ block: SimulatedBlock, before: BlockExecutor) {
    var debtor: AccountID?
    for event in block.events {
      if case .liquidation(let turn) = event.kind { debtor = turn.account }
      switch event.kind {
      case .trade(let trade) where trade.taker == debtor && doubted.contains(trade.instrument.underlying):
        let isOwn = block.executed.result.outcomes.contains { $0.orders.contains { $0.id == trade.takerOrder } }
        require(isOwn, "a position was sold by force")
      case .price(let underlying, 0, _, let price): follow(price, of: underlying)
      case .expirySettled(let underlying, _, let price, _, _) where source === site.network:
        require(
          price >= min(lowestTruePrices[underlying] ?? 0, lowestLies[underlying] ?? .max),
          "an expiry settled at \(price), below every true price"
            + (lowestLies.isEmpty ? "" : " and every lie of version 2"))
      default: if !doubted.isEmpty { check(event.kind, before: before.clearing.market.portfolios) }
      }
    }
  }

  private func follow(_ price: Price, of underlying: UnderlyingID) {
    if source.feeders.falsePrices.contains(price) {
      doubted.insert(underlying)
      guard run.options.version == nil, site.network.house.protocolVersion < 3 else { return }
      lowestLies[underlying] = min(price, lowestLies[underlying] ?? price)
    } else {
      doubted.remove(underlying)
      lowestTruePrices[underlying] = min(price, lowestTruePrices[underlying] ?? price)
    }
  }

  private func check(_ event: EventKind, before: Portfolios) {
    func formerSeries(of account: AccountID) -> [InstrumentID] { Holdings.read(before)[account]?.lots.map(\.key) ?? [] }
    /// What the account held both before and after the block.
    func held(by account: AccountID) -> [InstrumentID] {
      formerSeries(of: account).filter { site.network.lots(account, $0) != 0 }
    }
    func forbid(_ step: String, of account: AccountID) {
      require(!held(by: account).contains { doubted.contains($0.underlying) }, "\(step) was allowed")
    }
    switch event {
    case .withdrawalRequested(_, let account, _): forbid("a withdrawal", of: account)
    case .positionMoved(_, _, let instrument, _, _, _):
      require(!doubted.contains(instrument.underlying), "a position changed hands at its mark")
    case .liquidation(let turn):
      // STOP-5: one turn can close everything that has a usable price.
      let isCured = site.network.house.curesAtStopLevel
      let held = isCured ? formerSeries(of: turn.account) : held(by: turn.account)
      require(held.isEmpty || !held.allSatisfy { doubted.contains($0.underlying) }, "an account was liquidated")
    case .interchain(let event):
      switch event.kind {
      case .sentHome: forbid("sending cash home", of: event.account)
      case .swapLocked: forbid("a swap", of: event.account)
      case .packetSent: forbid("a packet", of: event.account)
      case .shardMessageSent where event.amount > 0 && isDeposit(event): forbid("a shard deposit", of: event.account)
      case .shardMessageExecuted where event.reason != nil: run.count(.forcedActionsInDoubt)
      default: break
      }
    case .privateBook(let event):
      guard let book = site.network.books.book(event.book), doubted.contains(book.series[0].underlying),
        book.payoffs == nil
      else { return }
      require(![.batchCommitted, .seatOpened, .seatsFixed].contains(event.kind), "a book reached \(event.kind)")
      let reason = event.kind == .closed ? book.closure?.reason : nil
      require(reason != .thinShare && reason != .liquidation, "a book was closed for its margin")
    default: break
    }
  }

  private func isDeposit(_ event: InterchainEvent) -> Bool {
    if case .deposit = site.network.interchain.shards.message(event.subject, number: event.number)?.body {
      true
    } else {
      false
    }
  }

  private func require(_ condition: Bool, _ detail: @autoclosure () -> String) {
    run.require(condition, .doubt, on: site, detail() + " on a price in doubt")
  }
}
