// Snapshots of BTC at 40 % volatility, whose results can be worked out by hand.

import DevTools
import Primitives

enum FlatMarket {
  /// 2026-01-05 08:00 UTC, two hours after the first snapshot.
  static let expiry: Timestamp = 1_767_600_000 * Duration64.second
  private static let model: MarketSnapshot = Tape.make(seed: 1, start: expiry, first: expiry).snapshots[0]

  static func snapshot(_ index: Double, hour: Int64 = 0) -> MarketSnapshot {
    var snapshot = model
    (snapshot.time, snapshot.index, snapshot.expiries) = (expiry + (hour - 2) * Duration64.hour, [index], [])
    for days: Int64 in [0, 10, 40] {
      var chain = model.expiries[0]
      (chain.expiry, chain.forward) = (expiry + days * Duration64.day, index)
      chain.pillars = chain.pillars.map { _ in 0.4 }
      if chain.expiry > snapshot.time { snapshot.expiries.append(chain) }
    }
    return snapshot
  }

  /// The error of a reader, without the file's directory.
  static func refusal(of text: String, by read: (String) throws -> Any) throws -> String {
    let scratch = try ScratchDirectory()
    do {
      return "read \(try read(try scratch.write("f", text)))"
    } catch {
      return String("\(error)".dropFirst(scratch.path.count + 1))
    }
  }
}
