import Client
import Platform
import Primitives
import SmileFit
import Testing
import Feeder

@Suite struct VenueTests {
  /// 2026-03-25T09:00:00Z.
  private static let now: Timestamp = 1_774_429_200 * Duration64.second

  @Test func `COIN-2: a venue's prices for a coin become those of a contract`() throws {
    let replies: [Venue: String] = [
      .coinbase: #"{"bid":"0.00001233","ask":"0.00001235","time":"2026-03-25T09:00:00Z"}"#,
      .kraken: #"{"result":{"SHIBUSD":{"b":["0.00001233"],"a":["0.00001235"]}}}"#,
      .bitstamp: #"{"bid":"0.00001233","ask":"0.00001235","timestamp":"1774429200"}"#,
      .gemini: #"{"bid":"0.00001233","ask":"0.00001235"}"#,
      .deribit: #"{"result":{"index_price":1.234e-5}}"#,
    ]
    for (venue, body) in replies {
      let reply = try document(venue, body)
      let price = try venue.quote("SHIBUSD", in: reply, size: 1e6).price
      #expect((price * 1e6).rounded() == 12_340_000)
      #expect(throws: SourceFault.self) { try venue.quote("SHIBUSD", in: reply) }
    }
    let row =
      #"{"instrument_name":"SHIB_USDC-27MAR26-0d000012-C","underlying_price":1.2e-5,"mark_iv":90,"mark_price":1e-6}"#
    let chain = try Venue.deribit.chain(
      "SHIB_USDC", in: document(.deribit, #"{"usOut":1,"result":[\#(row)]}"#), size: 1e6)
    let option = try #require(chain.expiries.first?.options.first)
    #expect(option.strike.rounded() == 12 && option.mark?.rounded() == 1)
  }

  private func document(
    _ venue: Venue, _ body: String, status: Int = 200, headers: [String: String] = [:]
  ) throws(SourceFault) -> JSONValue {
    try venue.document(in: HTTPReply(status: status, headers: headers, body: Array(body.utf8)), now: Self.now)
  }

  private func fault(_ venue: Venue, _ body: String, status: Int = 200, headers: [String: String] = [:]) -> SourceFault?
  {
    do {
      let reply = try document(venue, body, status: status, headers: headers)
      if Venue.indexVenues.contains(venue) {
        _ = try venue.quote("XBTUSD", in: reply)
      } else {
        _ = try venue.chain("BTC", in: reply)
      }
      return nil
    } catch {
      return error
    }
  }

  @Test func tickersGiveTheirPrices() throws {
    let coinbase = #"{"ask":"70001.5","bid":"70000.5","price":"69000","time":"2026-03-25T09:00:00.000000001Z"}"#
    let ticker = try Venue.coinbase.quote("BTC", in: document(.coinbase, coinbase))
    #expect(ticker.price == 70_001 && ticker.time == Self.now + 1)

    let kraken = try document(
      .kraken,
      """
      {"error":["WGeneral:Deprecated"],"result":{"XXBTZUSD":{"a":["70002.00000","1","1.000"],"b":["70000.00000","3","3.000"]},
       "ETHUSD":{"a":["2000.5","1","1.0"],"b":["1999.5","1","1.0"]}}}
      """)
    #expect(
      try Venue.kraken.quote("XBTUSD", in: kraken).price == 70_001
        && Venue.kraken.quote("ETHUSD", in: kraken).price == 2_000)

    let deribit = #"{"jsonrpc":"2.0","result":{"index_price":7.0001e4},"usOut":1774429200000000,"testnet":false}"#
    let index = try Venue.deribit.quote("BTC", in: document(.deribit, deribit))
    #expect(index.price == 70_001 && index.time == Self.now)

    let bitstamp = #"{"timestamp":"1774429200","last":"69000","bid":"70000","ask":"70002"}"#
    let book = try Venue.bitstamp.quote("btcusd", in: document(.bitstamp, bitstamp))
    #expect(book.price == 70_001 && book.time == Self.now)

    // Gemini's timestamp is that of its volume.
    let gemini = #"{"bid":"70000.50","ask":"70001.50","last":"69000","volume":{"BTC":"1","timestamp":1774428900000}}"#
    let undated = try Venue.gemini.quote("btcusd", in: document(.gemini, gemini))
    #expect(undated.price == 70_001 && undated.time == nil)
  }

  @Test func errorsAreClassified() {
    let cases: [(Venue, Int, String, SourceFault.Reason)] = [
      (.coinbase, 429, #"{"message":"Public rate limit exceeded"}"#, .limited),
      (.coinbase, 404, #"{"message":"NotFound"}"#, .refused), (.coinbase, 301, "", .refused),
      (.coinbase, 200, "{}", .empty), (.coinbase, 200, "", .empty), (.coinbase, 200, "<html>", .malformed),
      (.coinbase, 200, #"{"bid":"1","ask":"1"}"#, .malformed), (.coinbase, 200, #"{"bid":"1","bid":"2"}"#, .malformed),
      (.kraken, 200, #"{"error":["EGeneral:Too many requests"]}"#, .limited),
      (.kraken, 200, #"{"error":["EAPI:Rate limit exceeded"]}"#, .limited),
      (.kraken, 200, #"{"error":["EService:Unavailable"]}"#, .refused), (.kraken, 520, "error code: 520", .refused),
      (.kraken, 200, #"{"error":[],"result":{}}"#, .empty), (.kraken, 200, "[]", .malformed),
      (.deribit, 400, #"{"error":{"code":10028,"message":"too_many_requests"}}"#, .limited),
      (.deribit, 503, #"{"error":{"code":11051,"message":"system_maintenance"}}"#, .refused),
      (.deribit, 200, #"{"result":{"index_price":70000},"testnet":true}"#, .refused),
      (.deribit, 200, #"{"result":{"index_price":null}}"#, .empty), (.deribit, 429, "slow down", .limited),
      (.bitstamp, 400, #"{"status":"error","reason":"Too fast","response_code":"400.002"}"#, .limited),
      (.bitstamp, 200, #"{"status":"error","reason":{"__all__":["No"]}}"#, .refused),
      (.bitstamp, 200, #"{"error":"Under scheduled maintenance"}"#, .refused), (.bitstamp, 404, "<html>", .refused),
      (.bitstamp, 200, #"{"bid":"1","ask":"1"}"#, .malformed), (.bitstamp, 200, "[]", .empty),
      (.gemini, 429, #"{"result":"error","reason":"RateLimit","message":"Too fast"}"#, .limited),
      (.gemini, 503, #"{"result":"error","reason":"Maintenance"}"#, .refused),
      (.gemini, 200, #"{"bid":null,"ask":"70000"}"#, .empty),
      (.okx, 200, #"{"code":"50011","msg":"Too fast","data":[]}"#, .limited),
      (.okx, 503, #"{"code":"50001","msg":"Unavailable","data":[]}"#, .refused),
      (.okx, 200, #"{"code":"0","msg":"","data":[]}"#, .empty), (.okx, 200, #"{"code":"0"}"#, .malformed),
      (.bybit, 200, #"{"retCode":10006,"retMsg":"Too many visits!"}"#, .limited), (.bybit, 403, "<html>", .limited),
      (.bybit, 200, #"{"retCode":10016,"retMsg":"Restarting","result":{}}"#, .refused),
      (.bybit, 200, #"{"retCode":0,"result":{"list":[]}}"#, .empty), (.bybit, 200, #"{"retCode":0}"#, .malformed),
    ]
    for (venue, status, body, reason) in cases {
      #expect(fault(venue, body, status: status)?.reason == reason, "\(venue) \(body)")
    }
  }

  @Test(arguments: ["0", "-5", "NaN", "inf", "1e300", "0x10", "", "60000"]) func aBadBidGivesNoPrice(_ bid: String) {
    #expect(fault(.coinbase, #"{"bid":"\#(bid)","ask":"70000","time":"2026-03-25T09:00:00Z"}"#)?.reason == .empty)
  }

  @Test func aVenuesTextIsShortAndPrintable() throws {
    let body = #"{"message":"\u001b[2J\nerror: \#(String(repeating: "x", count: 9_000))"}"#
    let detail = try #require(fault(.coinbase, body, status: 400)).detail
    #expect(detail.count < 400 && detail.unicodeScalars.allSatisfy { $0.value >= 0x20 })
  }

  @Test func waitsDoubleAndHonourTheVenue() throws {
    var backoff = Backoff()
    func waits(_ fault: SourceFault, _ count: Int) -> [Int64] {
      backoff.reset()
      return (0..<count).map { _ in fault.pause(&backoff) / Duration64.second }
    }
    #expect(waits(SourceFault(.timeout, ""), 100).prefix(5) == [1, 2, 4, 8, 8])
    #expect(waits(SourceFault(.limited, ""), 6) == [5, 10, 20, 40, 60, 60])
    #expect(waits(try #require(fault(.coinbase, "", status: 429, headers: ["retry-after": "90"])), 1) == [90])
    #expect(waits(try #require(fault(.deribit, "", status: 503, headers: ["retry-after": "99999999"])), 1) == [3600])
    #expect(waits(try #require(fault(.bybit, "access too frequent", status: 403)), 1) == [600])
    let date = ["retry-after": "Wed, 25 Mar 2026 09:02:00 GMT"]
    #expect(waits(try #require(fault(.coinbase, "", status: 429, headers: date)), 1) == [120])
    for (until, wait) in [("1774429230", Int64(30)), ("1", 5), ("9223372036854775807", 5)] {
      #expect(waits(try #require(fault(.kraken, #"{"error":["EService: Throttled: \#(until)"]}"#)), 1) == [wait])
    }
  }

  @Test(arguments: [(Int64(-11), true), (-9, false), (9, false), (11, true)])
  func anOldOrFutureTimestampIsStale(seconds: Int64, isStale: Bool) {
    var board = QuoteBoard(staleAfter: 10 * Duration64.second)
    let quote = Quote(price: 1, time: Self.now + seconds * Duration64.second, activity: [])
    #expect(
      board.take(.success(quote), from: .coinbase, askedAt: 0, wall: Self.now)?.reason == (isStale ? .stale : nil))
    #expect((board.reading(of: .coinbase, now: 0) == .fresh(price: 1)) == !isStale)
  }

  @Test(arguments: [(Int64(12), false), (299, false), (301, true), (-11, true)])
  func coinbaseIsUsedForFiveMinutesAfterItsLastTrade(age: Int64, isStale: Bool) throws {
    var board = QuoteBoard(staleAfter: 10 * Duration64.second)
    let ticker = try document(.coinbase, #"{"ask":"70001","bid":"70000","time":"2026-03-25T09:00:00Z"}"#)
    let quote = try Venue.coinbase.quote("BTC", in: ticker)
    let fault = board.take(.success(quote), from: .coinbase, askedAt: 0, wall: Self.now + age * Duration64.second)
    #expect(fault?.reason == (isStale ? .stale : nil))
  }

  @Test(arguments: [
    (Venue.coinbase, #"{"ask":"70001","bid":"70000","trade_id":7,"time":"2026-03-25T09:00:SSZ"}"#),
    (.bitstamp, #"{"ask":"70001","bid":"70000","last":"70000","timestamp":"17744292SS"}"#),
    (.gemini, #"{"ask":"70001","bid":"70000","last":"70000","volume":{"timestamp":17744292SS000}}"#),
  ]) func aRunningClockDoesNotHideAFrozenTicker(venue: Venue, body: String) throws {
    var board = QuoteBoard(staleAfter: 10 * Duration64.second)
    for second in Int64(10)...21 {
      let now = second * Duration64.second
      let frozen = try venue.quote("", in: document(venue, body.replacing("SS", with: "\(second)")))
      let moving = Quote(price: Double(70_000 + second), time: nil, activity: [.integer(second)])
      _ = board.take(.success(frozen), from: venue, askedAt: now, wall: Self.now + now)
      _ = board.take(.success(moving), from: .kraken, askedAt: now, wall: Self.now + now)
      #expect((board.reading(of: venue, now: now) == .fresh(price: 70_000.5)) == (second <= 20))
    }
  }

  @Test func okxsChainHasFractionsAndOneFamily() throws {
    func row(_ name: String, _ volatility: String, time: String = "1774429200000") -> String {
      #"{"instId":"\#(name)","markVol":"\#(volatility)","fwdPx":"70100.0000000001","ts":"\#(time)"}"#
    }
    let rows = [
      row("BTC-USD-260403-70000-C", "0.555"), row("BTC-USD-260327-65000-P", "0.6"), row("BTC-USD-260327-66000-P", ""),
      row("BTC-USD-260327-67000-P", "60"), row("BTC-USD-260231-65000-P", "0.6"), row("BTC-USD-SWAP", "0.6"),
      row("BTC-USD_UM-260327-68000-P", "0.7"), row("BTC-USD-260626-70000-C", "0.5", time: "1774428000000"),
    ]
    let reply = try document(.okx, #"{"code":"0","msg":"","data":[\#(rows.joined(separator: ","))]}"#)
    let chain = try Venue.okx.chain("BTC-USD", in: reply)
    #expect(chain.time == Self.now && chain.index == nil && chain.expiries.first?.forward.rounded() == 70_100)
    #expect(chain.expiries.map { ExpiryName.format($0.time) } == ["27MAR26", "3APR26"])
    #expect(chain.expiries.first?.options == [ChainQuote(strike: 65_000, isCall: false, volatility: 0.6)])
    let linear = try Venue.okx.chain("BTC-USD_UM", in: reply).expiries.flatMap(\.options)
    #expect(linear == [ChainQuote(strike: 68_000, isCall: false, volatility: 0.7)])
  }

  @Test(arguments: [("-USDT", ""), ("", "-USDT")])
  func bybitsChainHasFractionsAndOneCurrency(usual: String, rare: String) throws {
    func row(_ name: String, _ volatility: String, index: String = "70000") -> String {
      """
      {"symbol":"\(name)","markIv":"\(volatility)","underlyingPrice":"70100","markPrice":"701","indexPrice":"\(index)"}
      """
    }
    let rows = [
      row("BTC-27MAR26-65000-P\(usual)", "0.6"), row("BTC-3APR26-70000-C\(usual)", "0.555"),
      row("BTC-27MAR26-66000-P\(usual)", "0"), row("ETH-27MAR26-2000-C\(usual)", "0.6"),
      row("BTC-27MAR26-67000-P\(rare)", "0.7", index: "72000"), row("BTC-27MAR26-68000-P-EUR", "0.6"),
    ]
    let body = #"{"retCode":0,"result":{"list":[\#(rows.joined(separator: ","))]},"time":1774429200000}"#
    let chain = try Venue.bybit.chain("BTC", in: document(.bybit, body))
    #expect(chain.time == Self.now && chain.index == 70_000 && chain.expiries.count == 2)
    #expect(chain.expiries.first?.options == [ChainQuote(strike: 65_000, isCall: false, volatility: 0.6, mark: 701)])
  }

  /// Whatever a venue puts in place of a number, the feeder survives and its lines stay well formed.
  @Test(arguments: [1, newestProtocolVersion]) func extremeValuesInAChainReachNoTrap(version: ProtocolVersion) throws {
    let extremes = [
      "0", "-1", "1e-320", "1e308", "1e399", "9223372036854775807", "-9223372036854775808", "null", "[]", "1",
    ]
    var random = SeededRandom(seed: 1)
    func value(_ usual: String) -> String { random.below(5) == 0 ? extremes[Int(random.below(10))] : usual }
    let expiries = ["26MAR26", "27MAR26", "31DEC99"]
    let list = FeedList(
      marketTime: Self.now, rules: ProtocolRules(version: version),
      underlyings: ["BTC": .init(index: nil, expiries: expiries.compactMap(ExpiryName.parse).map { ($0, nil) })])
    let configuration = try FeederConfiguration.parse("", file: "/o.toml")
    var surfaces = 0
    for _ in 0..<100 {
      let rows = (0..<12).map { row in
        """
        {"instrument_name":"BTC-\(expiries[row % 3])-\(value("\(66 + row)000"))-C","mark_iv":\(value("60")),
         "underlying_price":\(value("70000")),"mark_price":\(value("0.1")),"estimated_delivery_price":\(value("70000")),
         "creation_timestamp":\(value("1774429200000"))}
        """
      }
      let reply = try document(.deribit, #"{"result":[\#(rows.joined(separator: ","))]}"#)
      var feed = UnderlyingFeed(symbol: "BTC", configuration: configuration)
      feed.take(
        .chain(.deribit, Result { () throws(SourceFault) in try Venue.deribit.chain("BTC", in: reply) }), askedAt: 0,
        wall: Self.now)
      for venue in threeVenues {
        feed.take(.quote(venue, .success(Quote(price: 70_000, time: nil, activity: []))), askedAt: 0, wall: Self.now)
      }
      for line in feed.pass(list: list, now: 0, wall: Self.now).lines.dropFirst().prefix(2) {
        surfaces += 1
        #expect(abs((line["forward"]?.double ?? 0) / 70_000 - 1) < 0.1, "\(line)")
        #expect(line["volatilities"]?.array?.allSatisfy { (0.01...20).contains($0.double ?? 0) } == true)
      }
    }
    #expect(surfaces > 50)
  }

  @Test func aChainSkipsRowsThatSayNothing() throws {
    func row(_ name: String, _ volatility: String, forward: String = "70100", index: String = "70000") -> String {
      """
      {"instrument_name":"\(name)","mark_iv":\(volatility),"underlying_price":\(forward),"mark_price":0.01,
       "estimated_delivery_price":\(index),"creation_timestamp":1774429200000,"bid_price":null}
      """
    }
    let rows = [
      row("BTC-3APR26-70000-C", "55.5"), row("BTC-27MAR26-65000-P", "60", index: #""expired""#),
      row("BTC-27MAR26-66000-P", "null"), row("BTC-27MAR26-67000-P", "0"),
      row("BTC-27MAR26-68000-P", "60", forward: "null"),
      row("BTC-PERPETUAL", "60"), row("ETH-27MAR26-2000-C", "60"), row("BTC-31FEB26-70000-C", "60"), "7",
    ]
    let chain = try Venue.deribit.chain("BTC", in: document(.deribit, #"{"result":[\#(rows.joined(separator: ","))]}"#))
    #expect(chain.time == Self.now && chain.index == 70_000)
    #expect(chain.expiries.map { ExpiryName.format($0.time) } == ["27MAR26", "3APR26"])
    #expect(chain.expiries.first?.options == [ChainQuote(strike: 65_000, isCall: false, volatility: 0.6, mark: 701)])
    #expect(throws: SourceFault.self) { try Venue.deribit.chain("BTC", in: ["result": []]) }
    // Options that settle in USDC are marked in it.
    let linear = try document(.deribit, #"{"result":[\#(rows[1]),\#(row("XRP_USDC-27MAR26-0d625-P", "60"))]}"#)
    let option = try Venue.deribit.chain("XRP_USDC", in: linear).expiries.first?.options
    #expect(option == [ChainQuote(strike: 0.625, isCall: false, volatility: 0.6, mark: 0.01)])
  }
}
