// HALT-9: what an anchor tells its shards about instrument states and measures.
//
// It travels as a listing without a valid tick. A shard before version 4 passes over that, whereas a new kind of update would stop
// its queue of messages.

import Governance
import Primitives

enum ControlUpdate {
  case state(InstrumentID, InstrumentState)
  /// Its reason does not travel.
  case measure(MeasureEvent)

  private static let stateTick: Price = 0
  private static let measureTick: Price = -1

  var listing: Listing {
    switch self {
    case .state(let id, let state): return Listing(instrument: id, tick: Self.stateTick, lot: Quantity(state.rawValue))
    case .measure(let event):
      let (entry, measure) = (event.entry, event.entry.measure)
      let bytes: [UInt8] = [event.state.rawValue, entry.source.rawValue, measure.kind.rawValue, measure.underlying]
      let word = bytes.reduce(UInt64(measure.raisePercent)) { $0 << 8 | UInt64($1) }
      return Listing(instrument: InstrumentID(raw: word), tick: Self.measureTick, lot: entry.until ?? .max)
    }
  }

  init?(_ listing: Listing) {
    if listing.tick == Self.stateTick, let state = UInt8(exactly: listing.lot).flatMap(InstrumentState.init(rawValue:))
    {
      self = .state(listing.instrument, state)
      return
    }
    let word = listing.instrument.raw
    func byte(_ place: Int) -> UInt8 { UInt8(truncatingIfNeeded: word >> (8 * place)) }
    guard listing.tick == Self.measureTick, Int(byte(0)) < Limits.maxUnderlyings,
      let kind = Measure.Kind(rawValue: byte(1)),
      let source = ActiveMeasure.Source(rawValue: byte(2)), let state = MeasureEvent.State(rawValue: byte(3))
    else { return nil }
    let measure = Measure(kind, of: byte(0), raisePercent: UInt16(clamping: word >> 32), reason: "set on the anchor")
    guard measure.fault == nil else { return nil }
    self = .measure(
      MeasureEvent(state, ActiveMeasure(measure, by: source, until: listing.lot == .max ? nil : listing.lot)))
  }
}
