// Selects instruments by their terms, for the lists of instruments, orders and positions.

public import ClearingModel
public import Platform
public import Primitives

/// An instrument passes if it meets every condition that was given.
public struct InstrumentFilter: Hashable, Sendable {
  /// A condition, named as its query parameter.
  public enum Parameter: String, CaseIterable, Sendable {
    case underlying, expiry, kind, strike, minStrike, maxStrike, state
  }

  public struct Fault: Error, CustomStringConvertible {
    public let parameter: Parameter
    public let cause: TypedValueError
    public var description: String { "\(parameter.rawValue) \(cause)" }
  }

  private static let kindNames: [String] = ["call", "put", "option", "future", "perpetual", "combo"]

  private var underlyings: [UnderlyingID]?
  private var expiry: TypedTime?
  private var kinds: [String]?
  private var minStrike: Price?
  private var maxStrike: Price?
  private var states: [InstrumentState]?

  /// Passes every instrument.
  public init() {}

  public var isEmpty: Bool { self == InstrumentFilter() }

  /// - Parameter underlyings: Those of the network. With nil, symbols are neither checked nor applied.
  public init(underlyings: [UnderlyingTerms]?, _ value: (Parameter) -> String?) throws(Fault) {
    for parameter in Parameter.allCases {
      guard let text: String = value(parameter) else { continue }
      do {
        try set(parameter, to: text, underlyings)
      } catch {
        throw Fault(parameter: parameter, cause: error)
      }
    }
  }

  /// A combo or a perpetual has no expiry or strike of its own, and a future no strike, so those conditions exclude them.
  public func matches(_ id: InstrumentID, state: @autoclosure () -> InstrumentState?) -> Bool {
    let isOption: Bool = id.kind?.isOption == true
    if let underlyings, !underlyings.contains(id.underlying) { return false }
    if let expiry, id.isCombo || id.isPerpetual || !expiry.contains(id.expiry) { return false }
    if let kinds, !kinds.contains(id.kindName), !(isOption && kinds.contains("option")) { return false }
    if let minStrike, !isOption || id.strike < minStrike { return false }
    if let maxStrike, !isOption || id.strike > maxStrike { return false }
    guard let states else { return true }
    return state().map(states.contains) ?? false
  }

  /// For what concerns a whole expiry or, without one, a whole underlying.
  public func matches(_ underlying: UnderlyingID, expiry time: Timestamp?) -> Bool {
    underlyings?.contains(underlying) != false && time.flatMap { expiry?.contains($0) } != false
  }

  private mutating func set(
    _ parameter: Parameter, to text: String, _ terms: [UnderlyingTerms]?
  ) throws(TypedValueError) {
    let items: [String] = text.split(separator: ",", maxSplits: 16, omittingEmptySubsequences: false).map { String($0) }
    switch parameter {
    case .underlying:
      guard let terms else { return }
      underlyings = []
      for item in items { underlyings?.append(try InstrumentName.resolve(underlying: item, underlyings: terms)) }
    case .expiry: expiry = try TypedTime(text)
    case .kind:
      kinds = []
      for item in items {
        let singular: String = item.lowercased().hasSuffix("s") ? String(item.dropLast()) : item
        let name: String = TypedName.match(singular, in: Self.kindNames) ?? item
        kinds?.append(try TypedName.choose(name, from: Self.kindNames, noun: "a kind of instrument"))
      }
    case .strike, .minStrike, .maxStrike:
      let price: Price = try TypedDecimal.money(text)
      if parameter != .maxStrike { minStrike = max(price, minStrike ?? price) }
      if parameter != .minStrike { maxStrike = min(price, maxStrike ?? price) }
      if let minStrike, let maxStrike, minStrike > maxStrike {
        throw TypedValueError(text, "contradicts another limit on the strike")
      }
    case .state:
      let all: [InstrumentState] = (0...UInt8.max).compactMap { InstrumentState(rawValue: $0) }
      states = []
      for item in items {
        let name: String = try TypedName.choose(item, from: all.map { "\($0)" }, noun: "a state of an instrument")
        states?.append(contentsOf: all.filter { "\($0)" == name })
      }
    }
  }
}
