// What a holder had before a tear-up took lots from it, so that the house can close what those lots hedged (STOP-13).

import Ledger
import Primitives
import Wire

/// It is stored only until the holder's turn, which is in the same block unless that block's work has run out.
struct LostHedges: TableRecord {
  struct Margin: Equatable {
    let underlying: UnderlyingID
    let amount: Amount
  }

  /// A margin counts as much higher if it has risen to more than so many times what it was...
  private static let marginFactorMin: Int128 = 2
  /// ...and to more than one part in so many of the holder's equity.
  private static let equityDivisor: Amount = 10

  /// The expiries in which its positions were riskless.
  private(set) var risklessExpiries: [FeedKey] = []
  /// Its maintenance margin in the underlyings in which it has lost lots.
  private(set) var margins: [Margin] = []

  init() {}

  var isEmpty: Bool { risklessExpiries.isEmpty && margins.isEmpty }

  /// Call this before each loss of lots. The first call for an underlying notes the margin.
  mutating func note(losing number: InstrumentIndex, of holder: AccountIndex, in market: inout MarketState) {
    let id = market.marks[number].id
    let expiry = FeedKey(id.underlying, id.expiry)
    if !risklessExpiries.contains(expiry), ExpiryPositions(of: holder, in: expiry, market).isRiskless {
      risklessExpiries.append(expiry)
    }
    guard !margins.contains(where: { $0.underlying == id.underlying }) else { return }
    margins.append(Margin(underlying: id.underlying, amount: Self.margin(of: holder, id.underlying, in: &market)))
  }

  /// After a tear-up, drops what needs no action: the expiries that are still riskless, and the margins that are not much higher.
  mutating func keepHarm(to holder: AccountIndex, in market: inout MarketState) {
    var expiries: [FeedKey] = []
    for expiry in risklessExpiries where !ExpiryPositions(of: holder, in: expiry, market).isRiskless {
      expiries.append(expiry)
    }
    risklessExpiries = expiries

    let equity = market.portfolios.equity(holder)
    var raised: [Margin] = []
    for before in margins {
      let now = Self.margin(of: holder, before.underlying, in: &market)
      let isMuchHigher = Int128(now) > Self.marginFactorMin * Int128(before.amount) && now > equity / Self.equityDivisor
      if isMuchHigher { raised.append(before) }
    }
    margins = raised
  }

  /// Adds the harm of a later tear-up. The earlier margin stands, since it is the one that the holder chose.
  mutating func merge(_ later: LostHedges) {
    for expiry in later.risklessExpiries where !risklessExpiries.contains(expiry) { risklessExpiries.append(expiry) }
    for margin in later.margins where !margins.contains(where: { $0.underlying == margin.underlying }) {
      margins.append(margin)
    }
  }

  static func margin(of holder: AccountIndex, _ underlying: UnderlyingID, in market: inout MarketState) -> Amount {
    market.portfolios.cover(holder, in: 1 << UInt64(underlying), .maintenance, findsStop: false).maintenance
  }

  func encode(to writer: inout WireWriter) {
    writer.write(UInt32(risklessExpiries.count))
    for expiry in risklessExpiries { writer.write(expiry) }
    writer.write(UInt32(margins.count))
    for margin in margins {
      writer.write(margin.underlying)
      writer.write(margin.amount)
    }
  }

  init(from reader: inout WireReader) throws(WireError) {
    for _ in 0..<(try reader.readCount(limit: Limits.maxInstruments)) {
      risklessExpiries.append(try FeedKey(from: &reader))
    }
    for _ in 0..<(try reader.readCount(limit: Limits.maxUnderlyings)) {
      margins.append(Margin(underlying: try reader.read(), amount: try reader.read()))
    }
  }
}
