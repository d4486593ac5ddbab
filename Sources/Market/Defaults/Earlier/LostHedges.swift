// Which hedges a tear-up has taken from a holder, so that the house can close what they hedged (STOP-13).

import Ledger
import Primitives
import Trading
import Wire

/// What a holder's turn has to repair. It is stored until that turn, which is in the same block unless that block's work has
/// run out or a smile has yet to be confirmed.
struct LostHedges: TableRecord {
  struct Margin: Equatable {
    let underlying: UnderlyingID
    let amount: Amount
  }

  /// The expiries in which its positions were riskless, and are not any more.
  var risklessExpiries: [FeedKey] = []
  /// Its former maintenance margin, in the underlyings in which that is now much higher.
  var margins: [Margin] = []
  /// The lots of all its positions when the repair of those margins had to wait for a smile. It is zero if that has not happened.
  var lotsWhenPostponed: Quantity = 0

  init() {}

  var isEmpty: Bool { risklessExpiries.isEmpty && margins.isEmpty }

  /// An owner that has added positions while the repair waited has chosen a new margin, which the house must not undo.
  mutating func dropMarginsIfGrown(to lotsHeld: Quantity) {
    guard lotsWhenPostponed > 0, lotsHeld > lotsWhenPostponed else { return }
    margins = []
    lotsWhenPostponed = 0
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
    writer.write(lotsWhenPostponed)
  }

  init(from reader: inout WireReader) throws(WireError) {
    for _ in 0..<(try reader.readCount(limit: Limits.maxInstruments)) {
      risklessExpiries.append(try FeedKey(from: &reader))
    }
    for _ in 0..<(try reader.readCount(limit: Limits.maxUnderlyings)) {
      margins.append(Margin(underlying: try reader.read(), amount: try reader.read()))
    }
    lotsWhenPostponed = try reader.read()
  }
}

/// How a holder was hedged before it first lost lots in a block, in each expiry and underlying in which it has lost some.
struct HedgesBefore {
  /// A margin counts as much higher if it has risen to more than so many times what it was...
  private static let marginFactorMin: Int128 = 2
  /// ...and to more than one part in so many of the holder's equity.
  private static let equityDivisor: Amount = 10

  private var expiries: [(key: FeedKey, wasRiskless: Bool)] = []
  private var margins: [LostHedges.Margin] = []

  /// Call this before each loss of lots. Only the first call for an expiry reads the holder's positions.
  mutating func note(losing number: InstrumentIndex, of holder: AccountIndex, in market: inout MarketState) {
    let id = market.marks[number].id
    let expiry = FeedKey(id.underlying, id.expiry)
    guard !expiries.contains(where: { $0.key == expiry }) else { return }
    expiries.append((expiry, ExpiryPositions(of: holder, in: expiry, market).isRiskless))
    guard !margins.contains(where: { $0.underlying == id.underlying }) else { return }
    let margin = LostHedges.margin(of: holder, id.underlying, in: &market)
    margins.append(LostHedges.Margin(underlying: id.underlying, amount: margin))
  }

  /// Compares this with what the holder has now.
  func lost(by holder: AccountIndex, in market: inout MarketState) -> LostHedges {
    var lost = LostHedges()
    for (expiry, wasRiskless) in expiries where wasRiskless {
      if !ExpiryPositions(of: holder, in: expiry, market).isRiskless { lost.risklessExpiries.append(expiry) }
    }
    let equity = market.portfolios.equity(holder)
    for before in margins {
      let now = LostHedges.margin(of: holder, before.underlying, in: &market)
      let isMuchHigher = Int128(now) > Self.marginFactorMin * Int128(before.amount) && now > equity / Self.equityDivisor
      if isMuchHigher { lost.margins.append(before) }
    }
    return lost
  }
}

extension EarlierRules {
  /// The passes through a queue of holders, which asked nobody last.
  static var tearUpPasses: Int { 3 }

  /// Remembers how a holder is hedged before it loses lots, so that its turn can close what they hedged (STOP-13).
  static func noteHedges(
    of holder: AccountIndex, losing number: InstrumentIndex, into hedges: inout [AccountIndex: HedgesBefore],
    in market: inout MarketState
  ) {
    guard market.era.protectsBystanders, !market.era.restoresFormerRisk else { return }
    // A pool's positions answer to those of its book's clients, so only its member can decide which to close.
    guard !market.portfolios[holder].id.isPool else { return }
    hedges[holder, default: HedgesBefore()].note(losing: number, of: holder, in: &market)
  }

  static func reviewHedges(
    after loss: HolderQueues.Loss, defaults: inout DefaultManagement, in market: inout MarketState
  )
    -> Bool
  {
    Unwinding.review(loss.holder, which: loss.hedges, defaults: &defaults, in: &market)
  }

  /// The records of version 5 that wait when version 6 begins are still unwound under its rule.
  static func unwind(
    _ holder: AccountIndex, holders: inout HolderQueues, defaults: inout DefaultManagement, trading: inout Trading,
    in market: inout MarketState
  ) {
    Unwinding.takeTurn(of: holder, holders: &holders, defaults: &defaults, trading: &trading, in: &market)
  }

  static func listUnwindings(
    into turns: inout ArraySlice<AccountIndex>, among contracts: ClosableContracts, defaults: DefaultManagement,
    in market: MarketState
  ) {
    turns += Unwinding.waiting(among: contracts, defaults: defaults, in: market)
  }
}
