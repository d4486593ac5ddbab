// Each of the seven venues is silent, slow, rate-limited, frozen and wrong, and no trader notices.
//
// The venues are tested side by side on one network. Each has a lane: an underlying of its own, with its own servers and
// feeder, in which it alone misbehaves.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct VenueFaultTests {
    private struct Fault {
      /// Members of the venue's state in Tests/EndToEnd/Venues/mocks/world.py.
      let change: String
      /// Why the feeder must drop the venue. Nil if it may go on using it.
      let reason: String?
      var concernsTickers: Bool = true
      /// How often the market moves by 0.3 %. A frozen ticker is reported only once it is beyond the tolerance of 0.5 %.
      var moves: Int = 1
    }

    private static let faults: [Fault] = [
      Fault(change: #""mode": "hang""#, reason: "timeout"), Fault(change: #""mode": "slow""#, reason: nil),
      Fault(change: #""mode": "frozen""#, reason: "stale", moves: 2), Fault(change: #""lie": 1.05"#, reason: "outlier"),
      Fault(change: #""volatility_lie": 0.2"#, reason: "outlier", concernsTickers: false),
      Fault(change: #""mode": "limited""#, reason: "limited"),
    ]

    @Test func noInstrumentClosesAndMarksStayWithinTheHonestSpread() throws {
      let network = try MainNetwork(validators: 1, underlyings: Venues.all.map { $0.uppercased() }, traders: [])
      try network.start()
      let lanes = try Venues.all.map { try Lane(venue: $0, network: network) }
      var truth = Truth(price: 100_000, volatility: 0.55)
      try #require(
        Moment.wait(every: 0.5) { misses(on: network, truth, truth).isEmpty }, "\(misses(on: network, truth, truth))")

      for fault in Self.faults {
        let affected = lanes.filter { fault.concernsTickers || $0.listsOptions }
        let before = truth
        let noticed = affected.map { $0.begin(fault.change, droppedAs: fault.reason) }
        for move in 1...fault.moves {
          // Marks that had merely stopped would not follow this move.
          truth = Truth(price: truth.price * 1.003, volatility: before.volatility + 0.02)
          for lane in lanes { lane.move(to: truth) }
          try watch(network, before, truth, during: fault) {
            (move < fault.moves || noticed.allSatisfy { $0() }) && misses(on: network, truth, truth).isEmpty
          }
        }
        for lane in affected { lane.heal() }
        try watch(network, before, truth, during: fault) { lanes.allSatisfy(\.usesEverySource) }
      }
    }

    /// Requires every instrument to be open and marked between the two markets, until `isOver`.
    private func watch(
      _ network: MainNetwork, _ before: Truth, _ after: Truth, during fault: Fault, until isOver: () -> Bool
    ) throws {
      var found: [String] = []
      let hasEnded = Moment.wait(every: 0.5) {
        found = misses(on: network, before, after)
        return !found.isEmpty || isOver()
      }
      try #require(found.isEmpty, "\(fault.change): \(found.prefix(5))")
      try #require(hasEnded, "\(fault.change): \(misses(on: network, after, after).prefix(5))")
    }

    /// The instruments that are not open, or whose marks no honest venue would give in any market between the two.
    private func misses(on network: MainNetwork, _ low: Truth, _ high: Truth) -> [String] {
      let listed = API(socket: network.socket(0)).get("/v1/instruments?consistency=local").json["instruments"].list
      // An expiry in its settlement window is valued on an average, and then closes.
      let judged = listed.filter { Truth.years(until: $0["expiry"]) > 1.0 / (365 * 24) }
      guard Set(judged.map { $0["underlying"].text }).count == Venues.all.count else { return ["too few instruments"] }
      return judged.compactMap { instrument in
        let range = Truth.honestMarks(of: instrument, low, high)
        let mark = Double(instrument["markPrice"].text) ?? .nan
        if instrument["state"].text == "open", range.contains(mark) { return nil }
        return "\(instrument["name"].text) is \(instrument["state"].text) at \(mark), not within \(range)"
      }
    }
  }
}

/// The true market. Its smile is flat.
private struct Truth {
  static let carry: Double = 0.05
  /// Honest venues differ from the truth by up to this fraction of the price, and by up to this much volatility.
  static let spread: (price: Double, volatility: Double) = (0.000_2, 0.004)
  /// In USD: the rounding of quotes and marks, and the decay since the last block.
  private static let slack: Double = 3

  let price: Double
  let volatility: Double

  static func years(until expiry: JSON) -> Double {
    ((try? Date(expiry.text, strategy: .iso8601))?.timeIntervalSinceNow ?? 0) / (365 * 86_400)
  }

  /// A mark is monotonic in the price and in the volatility, so its extremes are at the corners.
  static func honestMarks(of instrument: JSON, _ low: Truth, _ high: Truth) -> ClosedRange<Double> {
    let years = years(until: instrument["expiry"])
    let marks = [low.price * (1 - spread.price), high.price * (1 + spread.price)].flatMap { price in
      [low.volatility - spread.volatility, high.volatility + spread.volatility].map { volatility in
        ExpectedMark.value(of: instrument, forward: price * exp(carry * years), deviation: volatility * sqrt(years))
      }
    }
    return (marks.min() ?? 0) - slack...(marks.max() ?? 0) + slack
  }
}

/// One underlying, which is named after the venue that misbehaves in it.
private struct Lane {
  private static let chains: [String] = ["deribit", "okx", "bybit"]
  private static let tickers: [String] = ["coinbase", "kraken", "bitstamp", "gemini", "deribit"]
  /// Where in the honest spread each venue is.
  private static let leanings: [String: Double] = [
    "coinbase": -1, "kraken": -0.5, "bitstamp": 0.5, "gemini": 1, "deribit": 0, "okx": 1, "bybit": -1,
  ]

  private let venue: String
  private let underlying: String
  private let servers: Venues
  private let feeder: RunningFeeder

  init(venue: String, network: MainNetwork) throws {
    self.venue = venue
    underlying = venue.uppercased()
    servers = try Venues(certificate: "none")
    servers.set(#"{"market": {"skew": 0, "curve": 0, "carry": \#(Truth.carry), "strikes": 5}}"#)
    let sections = """
      [index]
      underlyings = ["\(underlying)"]
      stale_after = "4s"
      [chain]
      interval = "2s"
      [\(underlying)]
      coinbase = "BTC-USD"
      kraken = "XBTUSD"
      bitstamp = "btcusd"
      gemini = "btcusd"
      deribit_index = "btc_usd"
      deribit_options = "BTC"
      okx_options = "BTC-USD"
      bybit_options = "BTC"
      """
    for name in Venues.all { servers.set(Self.honesty(of: name)) }
    feeder = try RunningFeeder(servers, socket: network.socket(0), more: sections)
    // One, two or all three option venues list each of these Fridays.
    let rule = """
      {"actions": [{"type": "setListingRule", "underlying": "\(underlying)", "weeks": 4, "strikes": 1,
        "stepPpm": 20000, "tick": "5", "lot": "0.01", "futureTick": "0.5", "futureLot": "0.001"}]}
      """
    let result = network.run(["submit", "-", "--key", network.key("listing")], input: rule)
    try #require(result.code == 0, result.summary)
  }

  var listsOptions: Bool { Self.chains.contains(venue) }

  var usesEverySource: Bool {
    let page = feeder.metrics
    return (Self.tickers + Self.chains.map { $0 + "-chain" }).allSatisfy {
      page.contains(#"novation_feeder_source_up{source="\#($0)",underlying="\#(underlying)"} 1"#)
    }
  }

  func move(to truth: Truth) {
    servers.set(#"{"prices": {"BTC": \#(truth.price)}, "market": {"volatility": \#(truth.volatility)}}"#)
  }

  /// Makes the lane's venue misbehave. The result tells whether the feeder has dropped it for `reason`, or without a reason,
  /// whether it has asked the venue four more times.
  func begin(_ change: String, droppedAs reason: String?) -> () -> Bool {
    let source = listsOptions ? venue + "-chain" : venue
    func count() -> Int {
      reason.map { feeder.dropped(source, $0, underlying) } ?? Int(servers.state[venue]["requests"].integer)
    }
    let goal = count() + (reason == nil ? 4 : 1)
    servers.set(#"{"\#(venue)": {\#(change)}}"#)
    return { count() >= goal }
  }

  func heal() { servers.set(Self.honesty(of: venue)) }

  private static func honesty(of venue: String) -> String {
    let leaning = leanings[venue, default: 0]
    let lies = #""lie": \#(1 + leaning * Truth.spread.price), "volatility_lie": \#(leaning * Truth.spread.volatility)"#
    return #"{"\#(venue)": {"mode": "ok", \#(lies)}}"#
  }
}
