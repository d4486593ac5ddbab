// The tear-up stage, also called auto-deleveraging (STAGE-8): positions that nobody wants are closed against the holders of the
// opposite side. This file chooses the positions, and closes them as versions 1 and 2 do. From version 3, Deleveraging.swift
// chooses who is closed and who pays.

import Primitives
import Trading

extension EarlierRules {
  /// A holder of the opposite of one of the debtor's positions.
  struct OtherSide {
    let account: AccountIndex
    /// The size of its position, without the sign.
    let lots: Quantity
    /// What it has gained on one lot, at the mark.
    let gain: Int128
  }

  /// Closes as much of every position as cures the debtor or, with `isWhole`, all of it (POOL-6).
  ///
  /// That happens at the mark while the equity or the funds can pay for it. For what they cannot, the other sides are charged
  /// the same share of the index in every instrument (LIQ-10).
  static func tearUp(
    _ debtor: AccountIndex, _ work: inout LiquidationWork, isWhole: Bool = false, defaults: inout DefaultManagement,
    trading: inout Trading, in market: inout MarketState
  ) {
    guard work.tearUps > 0 else { return }
    work.tearUps -= 1
    coverFromFunds(debtor, defaults: &defaults, in: &market)
    let state = market.portfolios.requirement(debtor)
    let share = isWhole ? Ppm.whole : curingShare(state, reward: 0, in: market)
    let sharesByStake = market.era.rules.boundsDefaultCosts
    var instruments: [InstrumentIndex] = []
    var lots: [Quantity] = []
    // Lots that have to wait for the next turn or a fresh price count too, so that all holders on the other side lose alike.
    var weight: Int128 = 0
    for number in closableInstruments(of: debtor, trading: trading, in: market) {
      let held = market.portfolios.held(debtor, number)
      let torn = lotsRoundedUp(share, of: held, in: number, trading: trading, in: market)
      let weightPerLot = if sharesByStake { stakePerLot(number, in: market) } else { indexPerLot(number, in: market) }
      weight += Int128(torn) * weightPerLot
      guard instruments.count < Limits.maxTornInstruments, market.hasFreshPrice(number) else { continue }
      instruments.append(number)
      lots.append(torn)
    }
    let debt = Int128(-min(0, state.equity))
    if sharesByStake {
      deleverage(
        debtor, instruments, lots: lots, debt: debt, stakes: weight, defaults: defaults, trading: &trading, in: &market)
      return
    }

    var unpaid = debt
    let sides = otherSides(of: debtor, instruments, in: market)
    for (place, number) in instruments.enumerated() {
      let debtPerLot = weight > 0 ? (debt * indexPerLot(number, in: market) + weight - 1) / weight : 0
      let chargePerLot = min(debtPerLot, priceRangePerLot(number, in: market))
      closeWinnersFirst(
        lots[place], of: number, for: debtor, against: sides[place], chargePerLot: chargePerLot, &unpaid,
        trading: &trading, in: &market)
    }
  }

  private static func indexPerLot(_ number: InstrumentIndex, in market: MarketState) -> Int128 {
    let underlying = market.marks[number].underlying
    return Int128(market.marks.rates[underlying].index)
  }

  /// The move of the index that margins are made for, as an amount for one lot.
  static func priceRangePerLot(_ number: InstrumentIndex, in market: MarketState) -> Int128 {
    let underlying = market.marks[number].id.underlying
    return indexPerLot(number, in: market) * Int128(market.priceRange(underlying)) / Ppm.million
  }

  /// For each instrument, everybody who holds the opposite of the debtor's position, in the order of accounts. This takes one
  /// pass over all holdings.
  static func otherSides(of debtor: AccountIndex, _ instruments: [InstrumentIndex], in market: MarketState)
    -> [[OtherSide]]
  {
    var sides: [[OtherSide]] = instruments.map { _ in [] }
    for holding in market.portfolios.positions(in: instruments) {
      guard holding.quantity.signum() != market.portfolios.held(debtor, holding.instrument).signum(),
        let place = instruments.firstIndex(of: holding.instrument)
      else { continue }
      let gainPerLot = unrealisedGain(of: holding, in: market) / Int128(holding.quantity.magnitude)
      sides[place].append(OtherSide(account: holding.account, lots: abs(holding.quantity), gain: gainPerLot))
    }
    return sides.map { $0.sorted { $0.account < $1.account } }
  }

  /// A position's value at the mark, less its entry value.
  static func unrealisedGain(of holding: Holding, in market: MarketState) -> Int128 {
    let mark = market.marks[holding.instrument].mark ?? 0
    return Int128(holding.quantity) * Int128(mark) - Int128(holding.entry)
  }

  /// Closes against the holders with gains first, in proportion to their lots, and then against the rest. Nobody is closed
  /// beyond flat (INV-13).
  private static func closeWinnersFirst(
    _ lots: Quantity, of number: InstrumentIndex, for debtor: AccountIndex, against sides: [OtherSide],
    chargePerLot: Int128, _ unpaid: inout Int128, trading: inout Trading, in market: inout MarketState
  ) {
    var remaining = lots
    let lotSize = trading.lotSize(of: number, in: market)
    for areWinners in [true, false] {
      let chosen = sides.filter { ($0.gain > 0) == areWinners }
      let parts = ProRata.split(remaining / lotSize, over: chosen.map { $0.lots / lotSize })
      for (side, part) in zip(chosen, parts) where part > 0 {
        let closed = part * lotSize
        guard trading.exchange(number, lots: closed, from: debtor, to: side.account, in: &market) else { continue }
        remaining -= closed
        if areWinners { charge(side, lots: closed, perLot: chargePerLot, for: debtor, &unpaid, in: &market) }
      }
    }
  }

  /// A winner pays no more than it gained on what was closed, and no more than its equity.
  private static func charge(
    _ side: OtherSide, lots: Quantity, perLot: Int128, for debtor: AccountIndex, _ unpaid: inout Int128,
    in market: inout MarketState
  ) {
    guard unpaid > 0, perLot > 0 else { return }
    let equity = Int128(max(0, market.portfolios.requirement(side.account).equity))
    let due = min(unpaid, min(perLot, side.gain) * Int128(lots), equity)
    collect(due, from: side.account, for: debtor, &unpaid, in: &market)
  }

  /// Makes a payment of layer 7, and deducts it from `unpaid`.
  static func collect(
    _ due: Int128, from payer: AccountIndex, for debtor: AccountIndex, _ unpaid: inout Int128,
    in market: inout MarketState
  ) {
    guard due > 0, market.portfolios.hasRoom(payer) else { return }
    let amount = Amount(clamping: due)
    market.portfolios.move(amount, from: payer, to: debtor)
    unpaid -= Int128(amount)
    reportPayment(amount, from: payer, as: .counterparties, for: debtor, in: &market)
  }
}
