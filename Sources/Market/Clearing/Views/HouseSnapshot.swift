// Every account's cash and positions, copied out so that they can be revalued on any thread.

import Ledger
import Pricing
public import Primitives

/// It shares no large array with the engine, so the next block copies nothing on its account.
public struct HouseSnapshot: Sendable {
  /// A trader's account, a sub-account, a pool or a parcel.
  public struct Account: Sendable {
    /// The main account, or else the account itself.
    public let owner: AccountID
    public let cash: Amount
    /// Its contribution to the default fund.
    public let fundShare: Amount
    /// What its futures cost, with the funding of its perpetuals, so that they can be valued at plain prices.
    fileprivate let entry: Amount
    fileprivate let positions: Range<Int>
  }

  /// Those with positions, a debt or a share of the default fund.
  public private(set) var accounts: [Account] = []
  /// For each underlying that is held, the real time of the oldest price that marks a position, made older if it is in doubt
  /// (Y5). Zero if a price is missing.
  public private(set) var pricedAt: [UnderlyingID: Timestamp] = [:]
  public let houseCapital: Amount
  public let insurance: Amount
  public var positionCount: Int { positions.count }

  private var positions: [(instrument: Int, lots: Quantity)] = []
  private var expiries: [(underlying: UnderlyingID, market: ExpiryMarket, held: [(number: Int, id: InstrumentID)])] = []
  private let instrumentCount: Int

  /// One pass over the accounts and their positions, without pricing.
  public init(_ house: ClearingHouse) {
    houseCapital = house.market.portfolios.cash(.houseCapital)
    insurance = house.market.portfolios.cash(.insurance)
    instrumentCount = house.market.marks.instruments.count
    copyAccounts(of: house)
    copyPrices(of: house)
  }

  private mutating func copyAccounts(of house: ClearingHouse) {
    var shares: [AccountIndex: Amount] = [:]
    for key in house.defaults.fundShares.sortedKeys() {
      if let number = house.market.portfolios.find(key.id) { shares[number] = house.defaults.fundShares[key]?.amount }
    }
    let isFuture = house.market.marks.instruments.map { $0.kind == .future }
    let funding = house.market.marks.instruments.map(\.funding)
    positions.reserveCapacity(house.market.portfolios.tables.positions.count)
    for number in house.market.portfolios.traders {
      let first = positions.count
      var entry: Amount = 0
      for held in house.market.portfolios.holdings(of: number) where held.quantity != 0 {
        positions.append((held.instrument.offset, held.quantity))
        if isFuture[held.instrument.offset] {
          entry &+= held.entry &+ held.quantity &* funding[held.instrument.offset].perLot
        }
      }
      let (cash, share) = (house.market.portfolios.cash(number), shares[number] ?? 0)
      guard positions.count > first || cash < 0 || share > 0 else { continue }
      let owner = house.market.portfolios[house.market.portfolios[number].owner].id
      accounts.append(
        Account(owner: owner, cash: cash, fundShare: share, entry: entry, positions: first..<positions.count))
    }
  }

  private mutating func copyPrices(of house: ClearingHouse) {
    var isHeld = [Bool](repeating: false, count: instrumentCount)
    for position in positions { isHeld[position.instrument] = true }
    for group in house.market.marks.groups {
      var held: [(number: Int, id: InstrumentID)] = []
      for number in group.instruments where isHeld[number.offset] {
        let id = house.market.marks[number].id
        let time = house.timestamp - (house.market.priceAge(id) ?? house.timestamp)
        pricedAt[id.underlying] = min(time, pricedAt[id.underlying] ?? time)
        if house.market.marks[number].mark != nil { held.append((number.offset, id)) }
      }
      if !held.isEmpty, let market = house.market.expiryMarket(group.key) {
        expiries.append((group.key.underlying, market, held))
      }
    }
  }

  /// The equity of each of `accounts` after at most one move of each underlying, within the limits of `WhatIf`.
  public func equities(after moves: [WhatIf.Move]) -> [Amount] {
    var marks = [Amount](repeating: 0, count: instrumentCount)
    for (underlying, market, held) in expiries {
      let move = moves.first { $0.underlying == underlying } ?? WhatIf.Move(underlying: underlying)
      let moved = Int64(clamping: Int128(market.forward) * Int128(1_000_000 + move.spot) / 1_000_000)
      let forward = market.forecast?.price(afterMove: move.spot) ?? moved
      let left = max(0, market.remaining - move.time)
      let root = YearRoot(nanoseconds: market.forecast?.horizon(remaining: left) ?? left)
      for (number, id) in held {
        let price = id.kind == .future ? forward : Self.price(id, market, forward, root, shift: move.volatility)
        marks[number] = (price + Limits.pricePerLot / 2) / Limits.pricePerLot
      }
    }
    return accounts.map { account in
      var equity = Int128(account.cash) - Int128(account.entry)
      for place in account.positions {
        equity &+= Int128(positions[place].lots) &* Int128(marks[positions[place].instrument])
      }
      return Amount(clamping: equity)
    }
  }

  /// As in the scenarios of rule 21, a strike keeps its volatility when the forward moves. A shift stops at 1 %.
  private static func price(
    _ option: InstrumentID, _ market: ExpiryMarket, _ forward: Price, _ root: YearRoot, shift: Int64
  ) -> Price {
    let now = market.volatility(lnStrike: FixedMath.lnQ56(option.strike))
    let volatility = max(min(now, Black76.volatilityUnit / 100), now + shift * 1_000)
    return Black76.price(
      option.kind == .call ? .call : .put, forward: forward, strike: option.strike,
      totalVolatility: root.totalVolatility(volatility))
  }
}
