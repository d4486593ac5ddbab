// What is checked after every block: the records and accounts against the model, and the bounds of a forced sale.

import Books
import Clearing
import Ledger
import Primitives
import Reference
import ZeroKnowledge

extension BookVenue {
  func compare() {
    let books: PrivateBooks = network.books
    same(books.numbers, model.books.map(\.number), "the list of books")
    for book in model.books { if let record = books.book(book.number) { compare(record, book) } }
    same(
      books.pending.map { [Int64($0.book), $0.admitted, $0.due, $0.isVoid ? 1 : 0] },
      model.queue.map { [Int64($0.book), $0.admitted, $0.due, $0.batch == nil ? 1 : 0] }, "the queue")
    // The model only ever moves money between two accounts, so this is conservation too. The variation account holds the
    // entry values, which are deducted here.
    for (id, account) in PlainMarket.accounts(of: network.house).sorted(by: { $0.key < $1.key })
    where id != SystemAccount.variation.id {
      same(account.netCash, model.market[id].netCash, "the cash of \(id.hex)")
      same(account.lots, model.market[id].lots, "the lots of \(id.hex)")
    }
  }

  private func compare(_ record: BookRecord, _ book: PlainBook) {
    let (books, name): (PrivateBooks, String) = (network.books, "of book \(book.number)")
    same(record.lastBatch?.refusal, book.lastRefusal, "the refusal of the last batch \(name)")
    same(record.closure.map { "\($0.reason)" }, book.closure.map { "\($0)" }, "the closure \(name)")
    same([record.term, record.sheets, record.batches], [book.term, book.sheets, book.batches], "the counts \(name)")
    same(record.series, book.series, "the series \(name)")
    same(record.payoffs, book.payoffs, "the payoffs \(name)")
    same(record.lots, book.totals.net, "N \(name)")
    same(
      [record.cash, record.netDeposits, record.unpaid], [book.totals.cash, book.funds, book.unpaid], "sums \(name)")
    same(books.closure(of: book.number)?.marks, book.fixed?.marks, "the fixed marks \(name)")
    same(record.seats, book.seats.map(\.number), "the seats \(name)")
    for (stored, seat) in zip(books.seats(of: book.number), book.seats) {
      same(
        [Int128(stored.sequence), Int128(stored.deposited), Int128(stored.withdrawn), stored.owed],
        [Int128(seat.sequence), Int128(seat.deposited), Int128(seat.withdrawn), seat.owed],
        "seat \(seat.number) \(name)")
    }
    let sheet: SheetRecord? = books.sheet(of: book.number)
    same(sheet?.number, book.sheet?.number, "the sheet \(name)")
    same(
      sheet?.coefficients.series.map { $0.values + [$0.longCharge, $0.shortCharge] },
      book.sheet?.prices.series.map { $0.values + [$0.longCharge, $0.shortCharge] }, "the coefficients \(name)")
    if let sale = network.house.defaults.poolSales[AccountKey(book.pool)], !model.market[book.pool].lots.isEmpty {
      same(Int128(sale.reserved), model.reserved(Int(book.number)), "what the sale reserves \(name)")
    }
  }

  /// STOP-5, STOP-6: a pool is cured only below its stop level, or below its maintenance margin after another's default.
  func check(_ turn: LiquidationEvent, in block: SimulatedBlock) {
    guard let number = model.books.firstIndex(where: { $0.pool == turn.account }) else { return }
    if turn.stage == .tearUp { count(.poolsTornUp) }
    guard turn.stage == .backstop, let margin = model.market.margin(of: turn.account) else { return }
    let share = margin.equity - (model.reserved(number) ?? 0)
    let isHit = block.events.contains {
      switch $0.kind {
      case .waterfall(_, _, turn.account, _), .positionMoved(_, turn.account, _, _, _, _): true
      default: false
      }
    }
    let level = isHit ? margin.maintenance : margin.stop
    require(
      share <= 0 || share < level, "ZK-13",
      "pool \(number) was torn up although the member's share of \(share) covered \(level)")
  }

  /// ZK-13: a sale costs only the member's share, and there is no tear-up while that has equity and the pool is sound.
  /// `market` is the engine's work in the block, which until version 3 it does at the marks from before.
  func checkSales(in block: SimulatedBlock, before: BookModel, market: PlainMarket) {
    for book in before.books {
      let taken = market.curesAtStopLevel ? losses[Int(book.number)].lastTaken : 0
      require(taken == 0, "ZK-13", "the sale of pool \(book.number) took \(taken) of what is its clients'")
      guard let reserved = before.reserved(Int(book.number)) else { continue }
      if market.prices(of: book.series) == nil, market[book.pool].lots != before.market[book.pool].lots {
        count(.poolsRunToExpiry)
      }
      guard !market.curesAtStopLevel else {
        if block.hasSale(of: book.pool) { count(.poolsSold) }
        continue
      }
      guard let equity = before.market.margin(of: book.pool)?.equity else { continue }
      let earlier = block.events.prefix {
        if case .liquidation(let turn) = $0.kind { turn.account != book.pool || turn.stage != .tearUp } else { true }
      }
      let isTornUp = earlier.count < block.events.count
      let pool: PlainAccount = before.market[book.pool]
      if isTornUp, equity > reserved, !pool.isInLiquidation {
        // Another's default can take the member's share earlier in the block.
        let cut = earlier.haircuts(of: book.pool)
        run.count(Excuse.shareTakenByHaircut)
        require(
          cut >= equity - reserved, "ZK-13",
          "pool \(book.number) was torn up although the member's share was \(equity - reserved)"
            + (cut > 0 ? ", of which haircuts took only \(cut)" : ""))
      }
      guard market[book.pool].lots != pool.lots else { continue }
      guard market.prices(of: book.series) != nil else { continue }
      count(isTornUp ? .poolsTornUp : .poolsSold)
      var unmoved: PlainMarket = before.market
      unmoved[book.pool] = market[book.pool]
      let left: Int128 = unmoved.margin(of: book.pool)?.equity ?? 0
      let cut = block.events.haircuts(of: book.pool)
      // POOL-7: an insolvent pool has nothing left for its clients, and the house pays its slippage.
      require(
        equity < 0 || left >= min(equity, reserved) - cut, "ZK-13",
        "the sale of pool \(book.number) took its equity from \(equity) to \(left), but \(reserved) is its clients'"
          + (cut > 0 ? " and haircuts took only \(cut)" : ""))
    }
  }
}

extension SimulatedBlock {
  /// On the book or by a takeover.
  fileprivate func hasSale(of pool: AccountID) -> Bool {
    for event in events {
      switch event.kind {
      case .liquidation(let turn) where turn.account == pool && turn.stage == .tearUp: return false
      case .trade(let trade) where trade.taker == pool: return true
      case .positionMoved(pool, _, _, _, _, _): return true
      default: break
      }
    }
    return false
  }
}
