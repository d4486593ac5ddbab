// What a typed price is compared with: the mark of a contract or of several legs, and how far from it a price may be.

public import APIModel
import ClearingModel
import Platform
public import Primitives

struct MarkedPrices: Sendable {
  /// A price this many times the mark, or this small a part of it, has probably gained or lost a digit.
  private static let slipFactor: Int128 = 5
  /// Such a price counts as far at this part of the urgent tolerance, so that cheap options and spreads are guarded too.
  private static let slipToleranceDivisor: Int128 = 10

  var mark: Price
  private var index: Int128 = 0
  private var tick: Int128 = 0
  /// How many contracts one unit has: 1, or the sum of a combo's ratios without their signs.
  private var contracts: Int128 = 0

  /// 0.2 % of the index for each contract, and two ticks.
  private var toleranceMin: Int128 { max(contracts * index / 500, 2 * tick) }
  /// How much worse than the mark a price can be before it counts as far: a quarter of the mark, but at most 1.5 % of the index.
  private var tolerance: Int128 { max(min(abs(Int128(mark)) / 4, index * 3 / 200), toleranceMin) }
  /// For an order that has to trade in a fast market: half the mark, but at most 5 % of the index.
  private var urgentTolerance: Int128 { max(min(abs(Int128(mark)) / 2, index / 20), toleranceMin) }
  private var slipTolerance: Int128 { max(urgentTolerance / Self.slipToleranceDivisor, 2 * tick) }

  /// Of one contract; nil while it has no mark.
  init?(mark: Price?, index: Price?, tick: Price?) {
    guard let mark else { return nil }
    self.mark = mark
    self.index = Int128(index ?? 0)
    self.tick = Int128(tick ?? 0)
    contracts = 1
  }

  /// The marks of the legs add up. Nil unless every leg has a mark.
  init?(legs: [(ratio: Int64, prices: MarkedPrices?)]) {
    var sum: Int128 = 0
    for leg in legs {
      guard let prices = leg.prices else { return nil }
      let ratio = Int128(Int16(clamping: leg.ratio))
      sum += ratio * Int128(prices.mark)
      index = max(index, prices.index)
      tick = max(tick, prices.tick)
      contracts += abs(ratio) * prices.contracts
    }
    mark = Price(clamping: sum)
  }

  /// Whether a price lies within a tenth of the urgent tolerance from the mark, on either side.
  func isClose(_ price: Price) -> Bool { abs(Int128(price) - Int128(mark)) * 10 <= urgentTolerance }

  /// Whether a combo order's new price looks as if it were meant for the entered legs, and not for the listed ones.
  ///
  /// An amendment names no legs, so nothing can turn it. Such a price has the other sign than both the former price and the
  /// mark, or is worse than the mark and nearer to the double of each.
  func isUnturnedAmendment(from former: Price, to price: Price, for side: Side) -> Bool {
    let references = [former, mark]
    let isReversed = references.allSatisfy { $0.signum() * price.signum() < 0 }
    let isMultiplied = references.allSatisfy {
      $0.signum() * price.signum() > 0 && 2 * abs(Int128(price)) > 3 * abs(Int128($0))
    }
    return isReversed || (isMultiplied && (price > mark) == (side == .buy))
  }

  /// Only a price that is worse for this side is far: a low bid or a high ask costs its sender nothing.
  func isFar(_ price: Price, for limit: PriceLimit) -> Bool {
    // The limit of a market order lies 1 % beyond the best price.
    let slippage = limit.use == .immediate ? abs(Int128(mark)) / 100 : 0
    let allowed = (limit.isUrgent ? urgentTolerance : tolerance) + slippage
    return loss(at: price, for: limit.side) > allowed || isSlip(price, for: limit.side)
  }

  /// Whether a price is so far that it is off by a factor of five or has the wrong sign.
  func isSlip(_ price: Price, for side: Side) -> Bool {
    guard loss(at: price, for: side) > slipTolerance else { return false }
    // To buy a combo with a negative mark is to sell its opposite.
    let size = Int128(price) * (mark < 0 ? -1 : 1)
    let markSize = abs(Int128(mark))
    return (side == .buy) == (mark >= 0) ? size >= Self.slipFactor * markSize : size * Self.slipFactor <= markSize
  }

  private func loss(at price: Price, for side: Side) -> Int128 { (Int128(price) - Int128(mark)) * Int128(side.sign) }
}

/// Other venues quote options in the underlying coin. Typed here, such a price offers an option for a few cents.
public enum CoinPriceCheck {
  private static let dollar: Price = 1_000_000

  /// Nil unless the price is below 1 USD and a twentieth of the mark, and within a factor of five of the mark in coin.
  public static func remark(on price: Price, _ instrument: InstrumentDocument) -> String? {
    guard let mark = Price(usd: instrument.markPrice), let index = Price(usd: instrument.index) else { return nil }
    return remark(on: price, of: instrument.name, mark: mark, index: index)
  }

  static func remark(on price: Price, of name: String, mark: Price, index: Price) -> String? {
    guard (1..<dollar).contains(price), mark / 20 > price else { return nil }
    let converted = Int64(clamping: Int128(price) * Int128(index) / Int128(dollar))
    guard converted >= mark / 5, converted / 5 <= mark else { return nil }
    let coin = printable(String(name.prefix { $0 != "-" }))
    return
      "prices are in USD, not \(coin): \(price.usdText) \(coin) is about \((converted / 10_000 * 10_000).usdText) USD, and "
      + "\(printable(name)) is marked at \(mark.usdText)"
  }
}

extension Price {
  /// From a document's decimal text of dollars; nil if there is none, or it is no such number.
  package init?(usd text: String?) {
    guard let text, let value = Decimal.parse(text, scale: Decimal.moneyScale) else { return nil }
    self = value
  }

  package var usdText: String { HumanText.decimal(Decimal.format(self, scale: Decimal.moneyScale)) }
}
