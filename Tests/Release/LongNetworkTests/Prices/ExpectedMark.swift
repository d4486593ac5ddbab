// What a mark should be, computed without the engine's code.

import Glibc

@testable import NetworkFixtures

enum ExpectedMark {
  /// The Black-76 value of an instrument as the API describes it. `deviation` is the volatility times the root of the years left.
  static func value(of instrument: JSON, forward: Double, deviation: Double) -> Double {
    guard let strike = Double(instrument["strike"].text) else { return forward }
    let d = log(forward / strike) / deviation + deviation / 2
    let call = (forward * erfc(-d / sqrt(2)) - strike * erfc((deviation - d) / sqrt(2))) / 2
    return instrument["kind"].text == "call" ? call : call - forward + strike
  }
}
