// Combos as the API tells of them.

public import ClearingModel
public import Consensus
public import Primitives

public struct ComboLegDocument: Codable, Hashable, Sendable {
  public var instrument: String
  /// Contracts of this leg per combo contract; negative if the combo's buyer sells them.
  public var ratio: Int64
}

public struct ComboDocument: Codable, Sendable {
  /// The 64-bit instrument ID of transactions, in decimal.
  public var id: IntegerText
  /// Such as BTC-COMBO-7; it stands where an instrument is asked for.
  public var name: String
  public var legs: [ComboLegDocument]
  public var tick: DecimalText
  public var lot: DecimalText
  public var volume: DecimalText
  @Nullable public var markPrice: DecimalText?
  /// Of orders for the combo itself.
  @Nullable public var bestBid: DecimalText?
  @Nullable public var bestAsk: DecimalText?
  /// The bid implied by the best orders in the leg books.
  @Nullable public var impliedBid: DecimalText?
  @Nullable public var impliedAsk: DecimalText?
}

public struct CombosDocument: Codable, Sendable {
  public var combos: [ComboDocument]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(combos: [ComboDocument], height: UInt64, stateRoot: String, consistency: String) {
    self.combos = combos
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

/// Trades on firm quotes: every leg with every maker.
public struct NegotiatedTradeDocument: Codable, Sendable {
  public struct Part: Codable, Sendable {
    /// The maker's account.
    public var maker: HashText
    public var price: DecimalText
    public var quantity: DecimalText
    public var trades: [TradeDocument]
  }
  public var takerSide: SideText
  public var legs: [ComboLegDocument]
  public var parts: [Part]
}

/// All legs of one trade of a combo.
public struct ComboTradeDocument: Codable, Sendable {
  public var combo: String
  public var price: DecimalText
  public var quantity: DecimalText
  public var takerSide: SideText
  public var legs: [TradeDocument]
}

extension ComboDocument {
  public init(_ view: ComboView, underlyings: [UnderlyingTerms]) {
    self.init(
      id: String(view.id.raw), name: InstrumentName.format(view.id, underlyings: underlyings),
      legs: view.legs.map { ComboLegDocument($0, underlyings: underlyings) },
      tick: money(view.tick), lot: lots(view.lot), volume: lots(view.volume), markPrice: view.markPrice.map(money),
      bestBid: view.bestBid.map(money), bestAsk: view.bestAsk.map(money), impliedBid: view.impliedBid.map(money),
      impliedAsk: view.impliedAsk.map(money))
  }
}

extension InstrumentDocument {
  /// A combo in the form of a contract. `legs` are the views of its legs, and `book` has its best tradable prices. Nobody
  /// holds a combo, so it has no open interest.
  public init(_ combo: ComboView, legs: [InstrumentView], book: BookView?, underlyings: [UnderlyingTerms]) {
    // A combo takes orders only while all its legs are open (SPREAD-2).
    let state: InstrumentState = legs.allSatisfy { $0.state == .open } ? .open : .cancelOnly
    let expiry = legs.filter { !$0.id.isPerpetual }.map(\.expiry).min()
    self.init(
      id: String(combo.id.raw), name: InstrumentName.format(combo.id, underlyings: underlyings), kind: "combo",
      underlying: underlyings.symbol(of: combo.id.underlying), strike: nil, expiry: expiry.map { ISO8601.format($0) },
      state: String(describing: state), tick: money(combo.tick), lot: lots(combo.lot),
      markPrice: combo.markPrice.map(money), index: legs.first?.index.map(money),
      bestBid: book?.bids.first.map { money($0.price) }, bestAsk: book?.asks.first.map { money($0.price) },
      lastPrice: combo.lastPrice.map(money), volume: lots(combo.volume), openInterest: lots(0), settlementPrice: nil,
      auction: nil, legs: combo.legs.map { ComboLegDocument($0, underlyings: underlyings) })
  }
}

extension TradeDocument {
  public init(
    _ trade: TradeEvent, of combo: InstrumentID? = nil, height: Height, time: Timestamp, underlyings: [UnderlyingTerms]
  ) {
    self.init(
      sequence: trade.trade, instrument: InstrumentName.format(trade.instrument, underlyings: underlyings),
      price: money(trade.price), quantity: lots(trade.quantity), takerSide: trade.takerSide == .buy ? "buy" : "sell",
      height: height, time: ISO8601.format(time),
      combo: combo.map { InstrumentName.format($0, underlyings: underlyings) })
  }
}

extension NegotiatedTradeDocument {
  public init(_ trade: NegotiatedTradeEvent, block: Header, underlyings: [UnderlyingTerms]) {
    self.init(
      takerSide: trade.takerSide == .buy ? "buy" : "sell",
      legs: trade.legs.map { ComboLegDocument($0, underlyings: underlyings) },
      parts: trade.parts.map { part in
        Part(
          maker: part.maker.hex, price: money(part.price), quantity: lots(part.quantity),
          trades: part.trades.map {
            TradeDocument($0, height: block.height, time: block.timestamp, underlyings: underlyings)
          })
      })
  }
}

extension ComboLegDocument {
  public init(_ leg: ComboLeg, underlyings: [UnderlyingTerms]) {
    self.init(instrument: InstrumentName.format(leg.instrument, underlyings: underlyings), ratio: leg.ratio)
  }
}

extension ComboTradeDocument {
  public init(_ trade: ComboTradeEvent, block: Header, underlyings: [UnderlyingTerms]) {
    self.init(
      combo: InstrumentName.format(trade.combo, underlyings: underlyings), price: money(trade.price),
      quantity: lots(trade.quantity), takerSide: trade.takerSide == .buy ? "buy" : "sell",
      legs: trade.legs.map {
        TradeDocument($0, of: trade.combo, height: block.height, time: block.timestamp, underlyings: underlyings)
      })
  }
}
