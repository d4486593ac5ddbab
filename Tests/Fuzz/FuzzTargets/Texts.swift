// Text from clients and configuration: what parses is what formats, and nothing traps.

import Clearing
import Primitives
import Tuning

extension FuzzTarget {
  private static func text(_ name: String, _ seeds: [String], _ parse: @escaping @Sendable (String) -> Void)
    -> FuzzTarget
  {
    FuzzTarget(name, seeds: { seeds.map { Array($0.utf8) } }) { bytes in parse(String(decoding: bytes, as: UTF8.self)) }
  }

  private static let tuningModels: [String] = [
    TuningModel.fixed(Profile(timeout: .fixed(50_000_000), batchDelay: 5_000_000, holdsBatches: true)).text,
    "novation-tuning 1\nname online\nprofile 1 delay=1ms\nlearn 1 0\nend\n",
    """
    novation-tuning 1
    name seed-1 # comment
    profile 1 timeout=150% size=16384 pause=2ms expedite=yes
    range roundTrip 0 400000
    if transactions <= 1200
      use 0
    else
      use 1
    without-volatility
    use 1
    end
    """,
  ]

  static let texts: [FuzzTarget] = [
    FuzzTarget("tuning-model", seeds: { tuningModels.map { Array($0.utf8) } }) { bytes in
      guard let model = try? TuningModel(text: bytes) else { return }
      precondition((try? TuningModel(text: Array(model.text.utf8))) == model, "model changed")
      var selector = ProfileSelector(model: model)
      for _ in 0..<ProfileSelector.choicesToSwitch { selector.choose(by: Features(), at: 0) }
      precondition(model.profiles.indices.contains(selector.current), "no such profile")
    },
    text("decimal", ["0", "-1.5", "9223372036854.775807", "1e5", "000.100"]) { text in
      for scale in [0, 3, 6] {
        guard let value = Decimal.parse(text, scale: scale) else { continue }
        precondition(Decimal.parse(Decimal.format(value, scale: scale), scale: scale) == value, "decimal changed")
      }
    },
    text("hex", ["", "00ff", "0G", "abc"]) { text in
      guard let bytes = Hex.decode(text) else { return }
      precondition(Hex.encode(bytes) == text.lowercased(), "hex changed")
    },
    text("time", ["2026-01-05T08:00:00Z", "2026-01-05T08:00:00.123456789Z", "9JAN26"]) { text in
      if let time = ISO8601.parse(text) {
        precondition(ISO8601.parse(ISO8601.format(time)) == time, "time changed")
      }
      if let expiry = ExpiryName.parse(text) {
        precondition(ExpiryName.parse(ExpiryName.format(expiry)) == expiry, "expiry changed")
      }
    },
    text("instrument-name", ["BTC-9JAN26", "BTC-9JAN26-100000-C", "ETH-9JAN26-4000.5-P"]) { text in
      let underlyings = Market.genesis.underlyings
      guard let id = InstrumentName.parse(text, underlyings: underlyings) else { return }
      let name = InstrumentName.format(id, underlyings: underlyings)
      precondition(InstrumentName.parse(name, underlyings: underlyings) == id, "instrument changed")
    },
  ]
}
