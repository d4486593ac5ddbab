// What the feeder reads: the venues' replies and its node's list. Each is taken all the way to the lines that would be sent.

import APIModel
import Client
import Feeder
import FuzzTargets
import Platform
import Primitives
import ProofFixtures
import SmileFit

extension FuzzTarget {
  static let venues: [FuzzTarget] = [
    ticker(.coinbase, Honest.coinbase, refusal: #"{"message":"Public rate limit exceeded"}"#),
    ticker(.kraken, Honest.kraken, refusal: #"{"error":["EService: Throttled: 1774429260"]}"#),
    ticker(.deribit, Honest.deribit, refusal: #"{"error":{"code":10028,"message":"too_many_requests"}}"#),
    reader("deribit-chain", [Honest.chain]) { bytes in
      let chain = try Deribit.chain("BTC", in: Venue.deribit.document(in: .init(status: 200, body: bytes), now: now))
      try checkSurfaces(pass(Honest.list, after: .chain(.success(chain))))
    },
    reader("feed-list", [Honest.listText]) { bytes in
      let list = try present(FeedList(JSONText.read(FeedListDocument.self, bytes)))
      try checkSurfaces(pass(list, after: .chain(.success(Honest.options))))
    },
  ]

  private static let now: Timestamp = 1_774_429_200 * Duration64.second

  /// An input is a line with the status, a line with the Retry-After header, and the body.
  private static func ticker(_ venue: Venue, _ body: String, refusal: String) -> FuzzTarget {
    let seeds = ["200\n\n\(body)", "200\n7\n\(refusal)", "429\nWed, 25 Mar 2026 09:01:00 GMT\n", "200\n\n\(refusal)"]
    return reader("\(venue.rawValue)-ticker", seeds) { bytes in
      let parts = bytes.split(separator: 0x0a, maxSplits: 2, omittingEmptySubsequences: false) + [[], []]
      let reply = HTTPReply(
        status: Int(String(decoding: parts[0], as: UTF8.self)) ?? 200,
        headers: ["retry-after": String(decoding: parts[1], as: UTF8.self)], body: Array(parts[2]))
      let quote = Result { () throws(SourceFault) in try venue.quote("XBTUSD", in: venue.document(in: reply, now: now))
      }
      if case .failure(let fault) = quote {
        var backoff = Backoff()
        precondition((1...Duration64.hour).contains(fault.pause(&backoff)), "a venue is flooded or silenced")
        precondition(fault.detail.unicodeScalars.allSatisfy { $0.value >= 0x20 }, "a venue controls the log")
      }
      let index = pass(Honest.list, after: .quote(venue, quote)).index
      precondition((70_000...70_002).contains(index ?? 0), "one venue moved the index beyond the other two")
    }
  }

  /// The first pass of a feed whose sources are honest, but for the `last` delivery.
  private static func pass(_ list: FeedList, after last: Delivery) -> UnderlyingReport {
    var feed = UnderlyingFeed(symbol: "BTC", configuration: Honest.configuration)
    for delivery in Honest.quotes + [last] { feed.take(delivery, askedAt: 0, wall: now) }
    return feed.pass(list: list, now: 0, wall: now)
  }

  /// Throws if there is none.
  private static func checkSurfaces(_ report: UnderlyingReport) throws {
    let surfaces: [[JSONValue]] = report.lines.compactMap { $0["volatilities"]?.array }
    _ = try present(surfaces.first)
    for surface in surfaces {
      let volatilities: [Double] = surface.compactMap { $0.string.flatMap { Double($0) } }
      precondition(volatilities.count == FittedSmile.pillars.count, "a surface without all its pillars")
      precondition(volatilities.allSatisfy(FittedSmile.range.contains), "a volatility that nobody can publish")
    }
  }
}

/// A market at 2026-03-25T09:00:00Z. Nothing here connects to a venue.
private enum Honest {
  static let configuration: FeederConfiguration = sure { try FeederConfiguration.parse("", file: "/oracle.toml") }

  static let coinbase: String = #"{"ask":"70000.5","bid":"69999.5","time":"2026-03-25T09:00:00.000001Z"}"#
  static let kraken: String = """
    {"error":["WGeneral:Deprecated"],"result":{"XXBTZUSD":{"a":["70002.0","1","1.0"],"b":["70000.0","3","3.0"],"t":[1,2]}}}
    """
  static let deribit: String = #"{"result":{"index_price":7.0002e4},"usOut":1774429200000000,"testnet":false}"#

  static let quotes: [Delivery] = zip([Venue.coinbase, .kraken, .deribit], [coinbase, kraken, deribit]).map {
    (venue: Venue, text: String) in
    .quote(venue, .success(sure { try venue.quote("XBTUSD", in: JSONText.read(JSONValue.self, Array(text.utf8))) }))
  }

  /// Three strikes with both marks, which imply a forward, and a later expiry.
  static let chain: String = {
    let marks: [(name: String, mark: Double)] = [
      ("27MAR26-63000-C", 0.101), ("27MAR26-63000-P", 0.001), ("27MAR26-70000-C", 0.02), ("27MAR26-70000-P", 0.02),
      ("27MAR26-77000-C", 0.001), ("27MAR26-77000-P", 0.101), ("26JUN26-70000-C", 0.1),
    ]
    let rows: [String] = marks.map {
      """
      {"instrument_name":"BTC-\($0.name)","underlying_price":70010,"mark_iv":55.5,"mark_price":\($0.mark),\
      "estimated_delivery_price":70001,"creation_timestamp":1774429200000}
      """
    }
    return #"{"result":[\#(rows.joined(separator: ","))],"usOut":1774429200000000}"#
  }()

  static let options: OptionChain = sure {
    try Deribit.chain("BTC", in: JSONText.read(JSONValue.self, Array(chain.utf8)))
  }

  /// Expiries before, at, between and after those of the chain.
  static let listText: String = """
    {"marketTime":"2026-03-25T09:00:00Z","protocolVersion":1,"underlyings":[{"name":"BTC","index":"70001",\
    "time":"2026-03-25T09:00:00Z","expiries":[{"expiry":"2026-03-25T09:10:00Z","average":"70000"},\
    {"expiry":"2026-03-27T08:00:00Z","average":null},{"expiry":"2026-04-24T08:00:00Z","average":null},\
    {"expiry":"2026-07-31T08:00:00Z","average":null}]}]}
    """

  static let list: FeedList = sure { try present(FeedList(JSONText.read(FeedListDocument.self, Array(listText.utf8)))) }
}
