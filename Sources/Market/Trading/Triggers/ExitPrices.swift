// The prices at which a stop or a take-profit may trade (REDUCE-3, REDUCE-4).
//
// A stop must get out, so it follows the mark. Its distance from the mark starts small, so that makers have time to outbid a
// lone low bid, and grows in steps, so that a wide spread does not hold it up for ever. A take-profit must get its price, so
// it stays near its level.
//
// For example, Alice is long a future, with a stop at 90,000 and a take-profit at 110,000. If the mark gaps to 87,000, the
// stop accepts 86,130 at once and 82,650 after 20 seconds. If the mark rises to 110,050, the take-profit accepts 108,900,
// however long it has to wait.

import MarketState
import Primitives

struct ExitPrices {
  private static var futureStepPpm: Int128 { 10_000 }
  /// Options have wider spreads, for their price.
  private static var optionStepPpm: Int128 { 50_000 }
  private static var stepsMax: Int64 { 5 }
  private static var stepLength: Timestamp { 5 * Duration64.second }
  private static var ppmPerWhole: Int128 { 1_000_000 }

  private let exit: TriggerRecord
  private let mark: Price
  private let index: Price
  private let tick: Price
  private let isOption: Bool
  private let now: Timestamp

  /// Nil if the instrument has no mark.
  init?(_ exit: TriggerRecord, _ number: InstrumentIndex, tick: Price, in market: MarketState) {
    guard let mark = market.marks[number].price else { return nil }
    self.exit = exit
    self.mark = mark
    self.tick = tick
    index = market.marks.index(under: number)
    isOption = market.marks[number].kind.isOption
    now = market.now
  }

  func allow(_ price: Price) -> Bool {
    exit.isTakeProfit && !Mutant.has(.targetChasesMark) ? allowTakeProfit(price) : allowStop(price)
  }

  /// A trader chooses a stop's limit for the moment of its firing. Later the mark may be far above it.
  private func allowStop(_ price: Price) -> Bool {
    if !exit.isMarket {
      guard isWithinLimit(price) else { return false }
      if exit.fired == nil { return true }
    }
    let elapsed = max(0, now &- (exit.fired ?? now))
    return isNear(price, to: mark, steps: min(Self.stepsMax, 1 + elapsed / Self.stepLength))
  }

  private func allowTakeProfit(_ price: Price) -> Bool {
    guard isNear(price, to: mark, steps: Self.stepsMax) else { return false }
    guard let priceAtLevel else { return isWithinLimit(price) }
    return isNear(price, to: priceAtLevel, steps: 1) && (exit.isMarket || isWithinLimit(price))
  }

  /// What the instrument is worth at the level. A level of the index does not say that of an option.
  private var priceAtLevel: Price? {
    switch exit.source {
    case .mark: exit.level
    case .index: isOption ? nil : exit.level + mark - index
    }
  }

  private func isWithinLimit(_ price: Price) -> Bool { loss(at: price, against: exit.order.price) <= 0 }

  /// One tick is always near enough.
  private func isNear(_ price: Price, to reference: Price, steps: Int64) -> Bool {
    let stepPpm = isOption ? Self.optionStepPpm : Self.futureStepPpm
    let distanceMax = max(Int128(tick), Int128(reference) * stepPpm * Int128(steps) / Self.ppmPerWhole)
    return loss(at: price, against: reference) <= distanceMax
  }

  /// By how much a price is worse for the exit than another.
  private func loss(at price: Price, against reference: Price) -> Int128 {
    Int128(exit.order.side.sign) * (Int128(price) - Int128(reference))
  }
}
