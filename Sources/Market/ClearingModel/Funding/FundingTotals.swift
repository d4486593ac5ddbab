// The perpetuals' funding totals, for whoever derives entry values or cash from events (PERP-3).
//
// Events have plain prices, and the engine books at the price less the total. So a reader passes every event to `follow` before
// it reads that event. It must begin with the totals of the state before its first block, unless it only asks for `payment`.

public import Primitives
public import Wire

public struct FundingTotals: Hashable, Sendable {
  private var known: [InstrumentID: FundingTotal] = [:]

  public init() {}

  /// Zero for an instrument that is no perpetual.
  public subscript(id: InstrumentID) -> FundingTotal {
    get { id.isPerpetual ? known[id] ?? .zero : .zero }
    set { if id.isPerpetual { known[id] = newValue } }
  }

  public mutating func follow(_ event: EventKind) {
    switch event {
    case .funding(let funding): self[funding.instrument] = funding.total
    // A perpetual that had ended begins again at zero.
    case .listed(let id): self[id] = .zero
    default: break
    }
  }

  /// What signed lots are entered at, or closed at, for the plain price of a contract.
  public func bookedValue(of lots: Quantity, in id: InstrumentID, at price: Price) -> Amount {
    self[id].book(price / Limits.pricePerLot).value(of: lots)
  }

  /// What the receiver of a `positionMoved` pays the giver: an option's value, or what a future has gained since `entry`.
  ///
  /// It needs only the events of that block. A perpetual moves at its booked mark, for nothing, unless it keeps its entry
  /// value, and then the engine states the total again just before the move.
  public func payment(forMoving lots: Quantity, of id: InstrumentID, at price: Price, entry: Amount) -> Amount {
    if id.isPerpetual, known[id] == nil { return 0 }
    let value = bookedValue(of: lots, in: id, at: price)
    return id.kind == .future ? value &- entry : value
  }
}

extension FundingTotals: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(UInt32(clamping: known.count))
    for id in known.keys.sorted() {
      writer.write(id)
      writer.write(self[id].perLot)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    for _ in 0..<(try reader.readCount(limit: Limits.maxUnderlyings)) {
      let id = try InstrumentID(from: &reader)
      self[id] = FundingTotal(perLot: try reader.read())
    }
  }
}
