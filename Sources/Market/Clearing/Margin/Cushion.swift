// What an account has beyond doubt above its initial margin, so that most orders and fills need no scenario.
//
// No open order adds more to the margin of its cell than it would alone: with others it can only be netted. So the margin of the
// cell when its arrays were last built, and the needs of all orders by themselves, are together never less than the initial
// margin (INV-12). That is one number for each cell, and an order or a fill changes it by one product. While it is enough the
// arrays are left; where it is not they are built again, at most once between two prices, and kept up from then on.
//
// Cushions and needs include the outage add-on (DSR-7), so an account that is clearly covered covers that as well.

import Ledger
import Primitives

/// Of an account in an underlying in which it has or had something.
struct Cushion: Sendable {
  /// At most the cell's value less its initial margin.
  var left: Int128 = 0
  /// The risk epoch that it holds in (0: none).
  var epoch: UInt64 = 0
  /// The risk epoch in which the cell is kept up although there is a cushion.
  var keptEpoch: UInt64 = 0
  var account: Int32
  var underlying: Int32
  /// Its cell; -1: none.
  var cell: Int32 = -1

  init(account: Int32, underlying: Int) {
    (self.account, self.underlying) = (account, Int32(truncatingIfNeeded: underlying))
  }
}

/// The most that one lot at the mark can add to the initial margin of a cell, as an open order or as a position.
struct LotNeeds: Sendable {
  /// The risk epoch that they are for.
  var epoch: UInt64 = 0
  var buy: Int64 = 0
  var sell: Int64 = 0
}

extension ClearingHouse {
  /// Whether equity covers the initial margin without a closer look, also with `order` resting.
  mutating func isClearlyCovered(_ account: Int32, with order: Hypothesis? = nil) -> Bool {
    let slot = live.accounts[Int(account)].slot
    let (cash, isCollateralised) = tables.accounts.read(slot: slot) { ($0.cash, $0.isCollateralised) }
    guard !isCollateralised else { return false }
    var left = Int128(cash)
    let underlyings = live.index.count
    for place in Int(account) * underlyings..<(Int(account) + 1) * underlyings where live.cushionNumbers[place] >= 0 {
      left += cushion(Int(live.cushionNumbers[place]))
    }
    if let order { left -= need(order.instrument, lots: order.lots, price: order.price) }
    return left >= 0
  }

  private mutating func cushion(_ number: Int) -> Int128 {
    if live.cushions[number].epoch != live.epoch {
      let cell = cell(live.cushions[number].account, Int(live.cushions[number].underlying))
      let margin = charge(cell, nil)
      noteCushion(cell, margin)
    }
    return live.cushions[number].left
  }

  /// `margin`: that of the cell, which is up to date.
  mutating func noteCushion(_ cell: Int, _ margin: Charge) {
    let (account, underlying) = (live.cells[cell].account, live.cells[cell].underlying)
    let number = ensureCushion(account, underlying)
    guard live.cushions[number].epoch != live.epoch else { return }
    live.cushions[number].epoch = live.epoch
    live.cushions[number].left = margin.value - margin.initial - margin.outageAddOn - live.cells[cell].orderNeeds
  }

  /// The number of the cushion. Every holding has one.
  @discardableResult mutating func ensureCushion(_ account: Int32, _ underlying: Int) -> Int {
    let place = Int(account) * live.index.count + underlying
    if live.cushionNumbers[place] >= 0 { return Int(live.cushionNumbers[place]) }
    live.cushionNumbers[place] = Int32(truncatingIfNeeded: live.cushions.count)
    live.cushions.append(Cushion(account: account, underlying: underlying))
    return live.cushions.count - 1
  }

  /// The most that an open order of `lots` (signed) adds to the initial margin; linear in its lots.
  mutating func need(_ instrument: Int, lots: Quantity, price: Price) -> Int128 {
    let needs = needs(of: instrument)
    let edge = (live.instruments[instrument].mark ?? 0) &- price / Limits.pricePerLot
    return Self.product(lots, buy: needs.buy &+ max(0, 0 &- edge), sell: needs.sell &+ max(0, edge))
  }

  /// The most that `lots` (signed) more in the positions add to the initial margin.
  mutating func need(_ instrument: Int, held lots: Quantity) -> Int128 {
    let needs = needs(of: instrument)
    return Self.product(lots, buy: needs.buy, sell: needs.sell)
  }

  /// Two factors of 64 bits always fit.
  private static func product(_ lots: Quantity, buy: Int64, sell: Int64) -> Int128 {
    Int128(lots) &* Int128(lots > 0 ? buy : 0 &- sell)
  }

  private mutating func needs(of instrument: Int) -> LotNeeds {
    if live.instruments[instrument].needs.epoch != live.epoch {
      live.instruments[instrument].needs = makeNeeds(instrument)
    }
    return live.instruments[instrument].needs
  }

  /// Each part of the margin by itself (see `charge`), rounded up for each lot.
  private func makeNeeds(_ instrument: Int) -> LotNeeds {
    let underlying = live.instruments[instrument].underlying
    let index = live.index[underlying] / 1_000
    let term = termNeeds(instrument)
    var (fall, rise) = (term.fall, term.rise)
    for slot in instrument * LiveState.slots..<(instrument + 1) * LiveState.slots {
      fall = max(fall, -Int128(live.scenarios[slot]))
      rise = max(rise, Int128(live.scenarios[slot]))
    }
    // The delta charge grows by its share, and at most a fifth of a dollar for each dollar more.
    let dollars = Self.share(Int128(live.instruments[instrument].delta.magnitude), index)
    let delta = Self.share(dollars, genesis.risk.delta) + dollars / 5 + 2 + outageAddOn(on: dollars, of: underlying)
    let fee = Int128(live.instruments[instrument].weight) * Int128(live.takerFee[underlying])
    let both = delta + fee + Self.share(term.vega, genesis.risk.vega)
    func options(_ charge: OptionCharge) -> Int128 {
      Int128(charge.haircut) + Self.share(Int128(charge.short) * Int128(index), genesis.risk.shortOption)
    }
    let buy = fall + both + options(live.instruments[instrument].bought)
    let sell = rise + both + options(live.instruments[instrument].sold)
    // Prices are far below this limit, which leaves room for a sum.
    let limit = Int128(1) << 62
    return LotNeeds(epoch: live.epoch, buy: Int64(min(limit, buy)), sell: Int64(min(limit, sell)))
  }

  /// The most that a lot falls and rises within its expiries, and its vega in all of them.
  private func termNeeds(_ instrument: Int) -> (fall: Int128, rise: Int128, vega: Int128) {
    var needs = (fall: Int128(0), rise: Int128(0), vega: Int128(0))
    func add(_ part: TermPart) {
      needs.fall += max(0, -Int128(min(part.down, part.up)))
      needs.rise += max(0, Int128(max(part.down, part.up)))
      needs.vega += Int128(part.vega.magnitude)
    }
    if let combo = live.instruments[instrument].combo {
      for part in combo.parts { add(part) }
    } else {
      add(live.instruments[instrument].term)
    }
    return needs
  }
}
