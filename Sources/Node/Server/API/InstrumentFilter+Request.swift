// The query parameters that narrow a list of instruments, orders or positions.

import APIModel
import Clearing
import Hummingbird
import HummingbirdCore
import Platform

extension InstrumentFilter {
  init(
    _ request: Request, underlyings: [UnderlyingTerms], parameters: [Parameter] = Parameter.allCases
  ) throws(APIError) {
    do {
      try self.init(underlyings: underlyings) {
        parameters.contains($0) ? request.uri.queryParameters.text(of: $0) : nil
      }
    } catch {
      throw .malformed(error.description, hint: "Correct or omit the filter.")
    }
  }
}

extension FlatDictionary<Substring, Substring> {
  /// Forms write a space as `+`, which in a number stands for itself.
  func text(of parameter: InstrumentFilter.Parameter) -> String? {
    let name = parameter.rawValue[...]
    return switch parameter {
    case .expiry: timeText(name)
    case .underlying, .kind, .state: self[name].map(Self.spaced)
    case .strike, .minStrike, .maxStrike: self[name].map { String($0) }
    }
  }

  /// The last `+` of a time may be a space or the sign of an offset. The first reading that is a time counts.
  func timeText(_ name: Substring) -> String? {
    guard let text = self[name] else { return nil }
    guard let last = text.lastIndex(of: "+") else { return String(text) }
    let readings = [String(text), Self.spaced(text), Self.spaced(text[..<last]) + text[last...]]
    return readings.first { (try? TypedTime($0)) != nil } ?? String(text)
  }

  private static func spaced(_ text: Substring) -> String { String(text.map { $0 == "+" ? " " : $0 }) }
}

extension AccountView {
  /// Removes the positions, orders and triggers in other instruments. Balances and margin still cover the whole account.
  mutating func keep(where isWanted: (InstrumentID) -> Bool) {
    positions.removeAll { !isWanted($0.instrument) }
    orders.removeAll { !isWanted($0.instrument) }
    triggers.removeAll { !isWanted($0.order.instrument) }
  }
}
