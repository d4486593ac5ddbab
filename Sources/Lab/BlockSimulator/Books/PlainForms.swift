// The model's forms of real requests and of the engine's state.

import Books
import Clearing
import Ledger
import Primitives
import Reference
import ZeroKnowledge

extension PlainPosition {
  init(_ position: SeatPosition) { self.init(cash: position.cash, long: position.long, short: position.short) }
}

extension PlainTransfer {
  init(_ transfer: PoolTransfer) { self.init(positions: transfer.positions, cash: transfer.cash) }
}

extension PlainRequest {
  init(_ action: BookAction, batch: PlainBatch?) {
    switch action {
    case .create(_, let member, let series, let terms):
      let plain: PlainTerms = PlainTerms(
        sheetAge: terms.sheetAge, silence: terms.silence, notice: terms.notice, claimPeriod: terms.claimPeriod,
        spacing: terms.spacing, reserve: terms.reserve)
      self = .create(member: member, series: series, terms: plain)
    case .admit(_, let client): self = .admit(client: AccountID(client))
    case .deposit(_, let seat, let amount): self = .deposit(seat: seat, amount: amount)
    case .fund(_, let amount): self = .fund(amount)
    case .hedge(_, let transfer): self = .hedge(PlainTransfer(transfer))
    case .sheet(_, let nextSeries): self = .sheet(nextSeries: nextSeries)
    case .submit(_, let part):
      self = .submit(batch ?? PlainBatch(states: []), sheet: part.sheet, index: Int(part.index), count: Int(part.count))
    case .open(_, let seat, let opening, let transfer):
      self = .open(seat: seat, PlainPosition(opening.position), PlainTransfer(transfer))
    case .notice(_, let seat): self = .notice(seat: seat)
    case .claim(_, let seat, let opening): self = .claim(seat: seat, PlainPosition(opening.position))
    }
  }
}

extension PlainMarket {
  init(_ house: ClearingHouse, listed: [InstrumentID]) {
    self.init()
    time = house.timestamp
    if let feed = house.oracle().feeds.first { (index, priceRange) = (feed.price, feed.priceRange) }
    for (expiry, series) in Dictionary(grouping: listed, by: \.expiry) {
      prices[expiry] = try? house.prices(of: series)
    }
    accounts = Self.accounts(of: house)
  }

  static func accounts(of house: ClearingHouse) -> [AccountID: PlainAccount] {
    var all: [AccountID: PlainAccount] = [:]
    house.tables.accounts.forEach { key, _, record in
      var account: PlainAccount = PlainAccount()
      (account.netCash, account.isInMarginCall) = (Int128(record.cash), record.marginCall)
      account.isInLiquidation = house.tables.liquidations[key].map { $0.stage != .warned } ?? false
      all[key.id] = account
    }
    house.tables.positions.forEach { key, _, record in
      if record.quantity != 0 { all[key.account]?.lots[key.instrument] = record.quantity }
      guard key.instrument.kind == .future else { return }
      all[key.account]?.netCash -= Int128(record.entry)
      all[key.account]?.entries += Int128(record.entry)
    }
    return all
  }
}
