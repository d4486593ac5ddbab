// Instruments' names as JSON strings, each formatted once.

import ClearingModel

struct InstrumentNames {
  /// A refused order can name any instrument, so the cache starts again at this size.
  private static let namesMax: Int = Limits.maxInstruments

  var underlyings: [UnderlyingTerms] {
    didSet { if underlyings.count != oldValue.count { names = [:] } }
  }
  /// By the raw identifier.
  private var names: [UInt64: String] = [:]

  init(underlyings: [UnderlyingTerms]) { self.underlyings = underlyings }

  mutating func quoted(_ id: InstrumentID) -> String {
    if let known = names[id.raw] { return known }
    if names.count == Self.namesMax { names.removeAll(keepingCapacity: true) }
    let name = JSONBuffer.quoted(InstrumentName.format(id, underlyings: underlyings))
    names[id.raw] = name
    return name
  }
}
