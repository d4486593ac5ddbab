// Resolves the names that people type against the underlyings of a network.

public import ClearingModel
public import Platform

extension InstrumentName {
  /// The instrument of any spelling that `TypedName.instrument` reads. It need not be listed.
  public static func resolve(_ text: String, underlyings: [UnderlyingTerms]) throws(TypedValueError) -> InstrumentID {
    if let exact: InstrumentID = parse(text, underlyings: underlyings) { return exact }
    let name: String = try TypedName.instrument(text)
    if let id: InstrumentID = parse(name, underlyings: underlyings) { return id }
    let symbol: Substring = name.prefix { $0 != "-" }
    let symbols: [String] = underlyings.map(\.symbol)
    guard !symbols.contains(String(symbol)) else {
      throw TypedValueError(text, "has a strike that no instrument can have")
    }
    let guess: String =
      TypedName.closest(to: symbol, in: symbols).map { "; did you mean \($0)\(name.dropFirst(symbol.count))?" } ?? ""
    throw TypedValueError(
      text, "is not an instrument of this network, whose underlyings are \(symbols.joined(separator: ", "))\(guess)")
  }

  /// Whether a name that a node has written is that of a perpetual.
  public static func isPerpetual(_ name: String) -> Bool { name.hasSuffix("-PERP") }

  /// The underlying of a symbol in any case.
  public static func resolve(
    underlying text: String, underlyings: [UnderlyingTerms]
  ) throws(TypedValueError) -> UnderlyingID {
    let symbols: [String] = underlyings.map(\.symbol)
    let symbol: String = try TypedName.choose(text, from: symbols, noun: "an underlying of this network")
    guard let id: UnderlyingID = symbols.firstIndex(of: symbol).flatMap({ UnderlyingID(exactly: $0) }) else {
      throw TypedValueError(text, "is not an underlying of this network")
    }
    return id
  }
}
