// A leg of a combo, an order or a firm quote, as it is typed.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

/// An instrument and its ratio: BTC-27MAR26-100000-C:-1.
struct ComboLegArgument: TypedArgument, CustomStringConvertible {
  let instrument: String
  /// Nil if none was typed, which only the single leg of a firm quote allows.
  let ratio: Int64?

  init(typed text: String) throws(TypedValueError) {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    instrument = String(parts.first ?? "")
    ratio = parts.count == 2 ? Int64(parts[1]) : nil
    guard parts.count == 1 || ratio != nil else {
      throw TypedValueError(text, "is not NAME:RATIO, such as BTC-27MAR26-100000-C:-1")
    }
  }

  var description: String { "--leg \(printable(instrument)):\(ratio ?? 1)" }
}

extension [ComboLegArgument] {
  /// Checks what needs no node. `fewest` is 2 for a combo, and 1 for a firm quote.
  func validate(fewest: Int) throws {
    guard (fewest...Limits.maxComboLegs).contains(count) else {
      throw ValidationError("Give \(fewest) to \(Limits.maxComboLegs) --leg options, not \(count).")
    }
    if count > 1, let leg = first(where: { $0.ratio == nil }) {
      throw ValidationError(
        "--leg \"\(printable(leg.instrument))\": expected NAME:RATIO, such as BTC-27MAR26-100000-C:-1.")
    }
  }

  func legs(_ terms: NetworkTerms) throws -> [ComboLeg] {
    try map { ComboLeg(instrument: try terms.instrument($0.instrument), ratio: $0.ratio ?? 1) }
  }

  func spread(_ terms: NetworkTerms) throws -> Spread { try Spread(legs(terms)) }
}
