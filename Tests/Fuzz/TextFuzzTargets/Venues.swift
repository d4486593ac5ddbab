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
    ticker(.bitstamp, Honest.bitstamp, refusal: #"{"status":"error","reason":"No","response_code":"400.002"}"#),
    ticker(.gemini, Honest.gemini, refusal: #"{"result":"error","reason":"RateLimit","message":"No"}"#),
    chain(.deribit, "BTC", Honest.chain, refusal: #"{"error":{"code":11051,"message":"system_maintenance"}}"#),
    chain(.okx, "BTC-USD", Honest.okx, refusal: #"{"code":"50011","msg":"No","data":[]}"#),
    chain(.bybit, "BTC", Honest.bybit, refusal: #"{"retCode":10006,"retMsg":"No","result":{}}"#),
    reader("feed-list", [Honest.listText]) { bytes in
      let list = try present(FeedList(JSONText.read(FeedListDocument.self, bytes)))
      _ = try present(surfaces(of: pass(list, after: Honest.chains)).first)
    },
  ]

  private static let now: Timestamp = 1_774_429_200 * Duration64.second

  private static func ticker(_ venue: Venue, _ body: String, refusal: String) -> FuzzTarget {
    reader("\(venue.rawValue)-ticker", seeds(body, refusal: refusal)) { bytes in
      let quote = read(bytes, from: venue) { document throws(SourceFault) in try venue.quote("XBTUSD", in: document) }
      // Without two of the others, Deribit has a vote too.
      for silent in [[], [Venue.coinbase, .gemini]] {
        let index = pass(Honest.list, after: [.quote(venue, quote)], without: silent).index
        precondition((70_000...70_002).contains(index ?? 0), "one venue moved the index beyond the others")
      }
    }
  }

  private static func chain(_ venue: Venue, _ symbol: String, _ body: String, refusal: String) -> FuzzTarget {
    let others = Venue.optionVenues.filter { $0 != venue }
    let outages = others.map { Delivery.chain($0, .failure(SourceFault(.unreachable, ""))) }
    let witnesses = others.map { Delivery.chain($0, .success(Honest.options)) }
    return reader(venue.chainName, seeds(body, refusal: refusal)) { bytes in
      let chain = read(bytes, from: venue) { document throws(SourceFault) in try venue.chain(symbol, in: document) }
      let alone = surfaces(of: pass(Honest.list, after: outages + [.chain(venue, chain)]))
      precondition(!alone.isEmpty || !bytes.elementsEqual("200\n\n\(body)".utf8), "the seed gives no surface")
      let outvoted = surfaces(of: pass(Honest.list, after: witnesses + [.chain(venue, chain)]))
      precondition(outvoted.count == 4, "one venue stopped an expiry")
      // The witnesses list the second expiry themselves.
      precondition(outvoted[1] == honestSurfaces[1], "one venue moved a surface beyond the other two")
    }
  }

  private static let honestSurfaces: [[Double]] = surfaces(of: pass(Honest.list, after: Honest.chains))

  /// An input is a line with the status, a line with the Retry-After header, and the body.
  private static func seeds(_ body: String, refusal: String) -> [String] {
    ["200\n\n\(body)", "200\n7\n\(refusal)", "429\nWed, 25 Mar 2026 09:01:00 GMT\n", "200\n\n\(refusal)"]
  }

  private static func read<Value>(
    _ bytes: [UInt8], from venue: Venue, _ parse: (JSONValue) throws(SourceFault) -> Value
  )
    -> Result<Value, SourceFault>
  {
    let parts = bytes.split(separator: 0x0a, maxSplits: 2, omittingEmptySubsequences: false) + [[], []]
    let reply = HTTPReply(
      status: Int(String(decoding: parts[0], as: UTF8.self)) ?? 200,
      headers: ["retry-after": String(decoding: parts[1], as: UTF8.self)], body: Array(parts[2]))
    let result = Result { () throws(SourceFault) in try parse(venue.document(in: reply, now: now)) }
    if case .failure(let fault) = result {
      var backoff = Backoff()
      precondition((1...Duration64.hour).contains(fault.pause(&backoff)), "a venue is flooded or silenced")
      precondition(fault.detail.unicodeScalars.allSatisfy { $0.value >= 0x20 }, "a venue controls the log")
    }
    return result
  }

  /// The first pass of a feed that has had honest quotes from all but the `silent` venues, and then `deliveries`.
  private static func pass(_ list: FeedList, after deliveries: [Delivery], without silent: [Venue] = [])
    -> UnderlyingReport
  {
    var feed = Honest.feed
    for (venue, quote) in Honest.quotes where !silent.contains(venue) {
      feed.take(.quote(venue, .success(quote)), askedAt: 0, wall: now)
    }
    for delivery in deliveries { feed.take(delivery, askedAt: 0, wall: now) }
    return feed.pass(list: list, now: 0, wall: now)
  }

  /// The forward and the volatilities of each surface line, which must be well formed.
  private static func surfaces(of report: UnderlyingReport) -> [[Double]] {
    report.lines.dropFirst().map { line in
      let volatilities = line["volatilities"]?.array?.compactMap(\.double) ?? []
      precondition(volatilities.count == FittedSmile.pillars.count, "a surface without all its pillars")
      precondition(volatilities.allSatisfy(FittedSmile.range.contains), "a volatility that nobody can publish")
      return [line["forward"]?.double ?? 0] + volatilities
    }
  }
}

/// A market at 2026-03-25T09:00:00Z. Nothing here connects to a venue.
private enum Honest {
  static let feed: UnderlyingFeed = UnderlyingFeed(
    symbol: "BTC",
    configuration: sure { try FeederConfiguration.parse(FeederConfiguration.text(socket: "a"), file: "/oracle.toml") })

  static let coinbase: String = #"{"ask":"70000.5","bid":"69999.5","time":"2026-03-25T09:00:00.000001Z"}"#
  static let kraken: String = """
    {"error":["WGeneral:Deprecated"],"result":{"XXBTZUSD":{"a":["70002.0","1","1.0"],"b":["70000.0","3","3.0"],"t":[1,2]}}}
    """
  static let bitstamp: String = #"{"timestamp":"1774429200","bid":"70000","ask":"70002","last":"70000"}"#
  static let gemini: String = #"{"bid":"70000.50","ask":"70000.60","last":"70000.50","volume":{"timestamp":1}}"#
  static let deribit: String = #"{"result":{"index_price":7.0002e4},"usOut":1774429200000000,"testnet":false}"#

  static let quotes: [(venue: Venue, quote: Feeder.Quote)] = zip(
    [Venue.coinbase, .kraken, .bitstamp, .gemini, .deribit], [coinbase, kraken, bitstamp, gemini, deribit]
  ).map { venue, text in
    (venue, sure { try venue.quote("XBTUSD", in: JSONText.read(JSONValue.self, Array(text.utf8))) })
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

  static let okx: String = {
    let rows = ["260327-63000-P", "260327-70000-C", "260327-77000-C", "260626-70000-C"].map {
      #"{"instId":"BTC-USD-\#($0)","fwdPx":"70010.5","markVol":"0.555","ts":"1774429200000"}"#
    }
    return #"{"code":"0","msg":"","data":[\#(rows.joined(separator: ","))]}"#
  }()

  static let bybit: String = {
    let rows = ["27MAR26-63000-P-USDT", "27MAR26-70000-C-USDT", "26JUN26-70000-C-USDT", "27MAR26-70000-P"].map {
      #"{"symbol":"BTC-\#($0)","underlyingPrice":"70010","markIv":"0.555","markPrice":"1400","indexPrice":"70001"}"#
    }
    return #"{"retCode":0,"retMsg":"OK","result":{"list":[\#(rows.joined(separator: ","))]},"time":1774429200000}"#
  }()

  static let chains: [Delivery] = Venue.optionVenues.map { .chain($0, .success(options)) }

  static let options: OptionChain = sure {
    try Venue.deribit.chain("BTC", in: JSONText.read(JSONValue.self, Array(chain.utf8)))
  }

  /// Expiries before, at, between and after those of the chain.
  static let listText: String = """
    {"time":"2026-03-25T09:00:00Z",\
    "marketTime":"2026-03-25T09:00:00Z","protocolVersion":1,"underlyings":[{"name":"BTC","index":"70001",\
    "time":"2026-03-25T09:00:00Z","expiries":[{"expiry":"2026-03-25T09:10:00Z","average":"70000"},\
    {"expiry":"2026-03-27T08:00:00Z","average":null},{"expiry":"2026-04-24T08:00:00Z","average":null},\
    {"expiry":"2026-07-31T08:00:00Z","average":null}]}]}
    """

  static let list: FeedList = sure { try present(FeedList(JSONText.read(FeedListDocument.self, Array(listText.utf8)))) }
}
