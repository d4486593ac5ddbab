// Valid texts of every kind, about one small market.

import ProofFixtures
import Clearing
import Client
import Node
import Platform
import Primitives
import Sodium
import Wire

enum Sample {
  static let fixture = sure { try ProofFixture() }
  /// Validator, custodian, listing authority and trader.
  static let key = fixture.keys[0]
  static let account = key.publicKey.hex
  static let terms = NetworkTerms(chain: .zero, underlyings: [UnderlyingTerms(symbol: "BTC")], sources: ["bank"])

  static func keyFiles() throws -> [String] {
    let password = SecretBytes(copying: Array("a long password".utf8))
    let sealed = try KeyFile.sealed(key, name: "a", password: password, cost: .init(operations: 1, memory: 8192))
    return [KeyFile.clear(key, name: "a").text(), sealed.text()]
  }

  // MARK: - TOML and CSV

  static let configurations = [
    NodeConfiguration.template().split(separator: "\n").filter { !$0.hasPrefix("#") }.joined(separator: "\n"),
    #"""
    log = { level = 'debug', "format" = "j\u0073on" } # inline
    node.home = """
    /var/\
      lib"""
    [network]
    max_peers = 0x1_0
    peers = [
      "1@[fd00::1]:7470", '''2@host:1''',
    ]
    """#,
  ]

  static let topology = """
    jitter = "1ms"
    within = "250us"
    sync = "2ms"
    rate = 50
    [validators]
    alpha = "frankfurt"
    beta = "zürich"
    [latency.frankfurt]
    "zürich" = "3.5ms"
    """

  static let optionChain = """
    timestamp,instrument_name,option_type,strike,expiry_datetime,bid_price,ask_price,mark_price,futures_price,\
    implied_volatility,currency,index_price,comment
    2026-01-05T20:00:00Z,BTC-27MAR26-100000-C,call,100000.0,2026-03-27T08:00:00Z,0.05,0.06,0.055,90000,0.5,BTC,89900,
    2026-01-05T20:00:00Z,BTC-27MAR26-80000-P,P,80000,2026-03-27T08:00:00+00:00,,0.04,0.03,90000,0.6,BTC,89900,"a, b"
    """

  /// Four short lines, by gzip(1).
  static let compressed =
    Hex.decode("1f8b08000000000000032bc9cc4d2d2e49cc2dd0292e29cacc4ee532d43184630057b794741d000000") ?? []

  // MARK: - JSON

  static func genesis(time: String = "2026-01-05T08:00:00Z", more: String = "") -> String {
    """
    {"name":"fuzz","network":"test","time":"\(time)","clockStart":"2026-01-05T08:00:00Z","clockRate":1,
    "underlyings":["BTC","ETH"],"custodian":"\(account)","listingAuthority":"\(account)",\(more)
    "validators":[{"name":"a","key":"\(account)","address":"127.0.0.1:1","country":"DE"}],
    "accounts":[{"account":"\(account)","amount":"1000000"}],
    "instruments":[{"name":"BTC-27MAR26","tick":"0.5","lot":"0.001"},
    {"name":"BTC-27MAR26-100000-C","tick":"5","lot":"0.01"}]}
    """
  }

  static let geneses =
    [
      """
      "risk":{"priceRangePpm":150000,"maintenancePpm":800000,"basisPpm":1000,"vegaPpm":1000,"haircutPpm":1000},
      "fees":{"takerPpm":300,"makerPpm":100,"premiumCapPpm":125000,"turnoverDays":30,
      "tiers":[{"turnover":"1000000","takerPpm":200,"makerPpm":50}]},
      """,
      """
      "liquidation":{"enabled":true,"insurance":"1000","houseCapital":"1000","graceSeconds":5,"fundNoticeSeconds":60,
      "bookTurns":3,"auctionTurns":3,"lastTurns":3},"keys":{"epochBlocks":200,"windowBlocks":8},"protocolVersion":1,
      """,
      """
      "trading":{"limitOfMarkPpm":100000,"limitOfIndexPpm":10000,"openingAuctionSeconds":5,"leastAllocation":"0.1"},
      "custody":{"sources":["bank"],"least":"1","accountDaily":"1000","largeFrom":"500","delaySeconds":60},
      """,
      """
      "protocolVersion":\(newestProtocolVersion),"sealing":{"windowMilliseconds":100,"fee":"0.02"},
      "parameters":{"epochSeconds":60},
      """,
    ].map { genesis(more: $0) } + [resumed]

  private static let resumed = """
    {"name":"again","network":"main","time":"2026-01-06T08:00:00Z","underlyings":["BTC"],"accounts":[],"instruments":[],
    "custodian":"\(account)","listingAuthority":"\(account)",
    "validators":[{"name":"a","key":"\(account)","address":"[::1]:1"}],
    "resume":{"chain":"\(account)","height":9,"block":"\(account)","timestamp":1767600000000000000,
    "stateRoot":"\(account)","committee":1,"attempt":1}}
    """

  static let quote = sure {
    var quote = FirmQuote(
      chain: terms.chain, signer: key.publicKey, taker: fixture.account,
      legs: [ComboLeg(instrument: try terms.instrument("BTC-27MAR26"), ratio: 1)], side: .buy, price: 90_000_000_000,
      quantity: 100, number: 1, expiry: 1_767_600_000 * Duration64.second)
    quote.signature = key.sign(quote.signingBytes)
    return quote
  }

  static let future = #""instrument":"BTC-27MAR26""#
  static let call = #""instrument":"BTC-27MAR26-100000-C""#
  static let order = future + #","side":"buy","quantity":"0.5","price":"90000""#
  private static let trigger = order + #","trigger":{"source":"index","when":"atOrAbove","level":"95000"}"#
  private static let positions = #""positions":[{\#(future),"quantity":"-1"}],"cash":"5""#

  static let actions = """
    {"type":"place",\(order),"timeInForce":"gtt","goodTill":"2026-01-06T00:00:00Z","label":3,"display":"0.1"}
    {"type":"place",\(call),"side":"sell","quantity":"1","volatility":"0.6","timeInForce":"gth","untilHeight":9}
    {"type":"cancel","expiry":"BTC-27MAR26"},{"type":"amend","order":7,"quantity":"1","price":"5"}
    {"type":"quote","quotes":[{\(call),"bidPrice":"5","bidQuantity":"1"}]},{"type":"lease","span":"30s"}
    {"type":"protect","underlying":"BTC","window":"1s","quantity":"5","vega":"9","trades":3,"freeze":"2s"}
    {"type":"transfer","to":"\(account)","amount":"5"},{"type":"fund","amount":"5"},{"type":"backstop","amount":"5"}
    {"type":"withdraw","amount":"5","destination":"me","source":"bank","public":true}
    {"type":"cancelWithdrawal","withdrawal":1}
    {"type":"attest","number":1,"account":"\(account)","amount":"5"},{"type":"attest","withdrawal":1,"paid":true}
    {"type":"bid","account":"\(account)","sharePpm":500000,"leastReward":"1"}
    {"type":"createCombo","legs":[{\(future),"ratio":"1"},{\(call),"ratio":"-2"}]}
    {"type":"negotiate","quotes":[{"bytes":"\(Hex.encode(quote.wireBytes))","quantity":"0.1"}]}
    {"type":"delegate","key":"\(account)","scope":["trade"],"until":99,"underlyings":["BTC"],"orderNotional":"5"}
    {"type":"delegate","key":"\(account)","scope":["cancel"],"expiresAt":"2027-03-26T08:00:00Z"}
    {"type":"revoke","key":"\(account)"},{"type":"setState",\(future),"state":"halted"}
    {"type":"trigger",\(trigger)},{"type":"link","kind":"oneCancelsOther","order":{\(order)},"triggers":[{\(trigger)}]}
    {"type":"openSubAccount","number":1},{"type":"setMarginMode","mode":"standard"}
    {"type":"transferPositions","to":"\(account)",\(positions)}
    {"type":"acceptPositions","from":"\(account)",\(positions),"until":"2026-01-06T00:00:00Z"}
    {"type":"list","instruments":[{\(call),"tick":"5","lot":"0.01"}]}
    {"type":"setListingRule","underlying":"BTC","days":2,"weeks":2,"hour":8,"strikes":5,"stepPpm":20000,"limit":99,\
    "tick":"5","lot":"0.01","futureTick":"0.5","futureLot":"0.001"}
    """.split(separator: "\n").map(String.init)

  static let surface = """
    "underlying":"BTC","expiry":"2026-03-27T08:00:00Z","forward":"90000",\
    "volatilities":["0.7","0.6","0.6","0.5","0.5","0.5","0.6","0.6","0.7"]
    """

  static let observations = [
    #"{"underlying":"BTC","price":90000.5,"time":1767600000.25}"#, #"{\#(surface),"time":"2026-01-05T08:00:00Z"}"#,
  ]

  /// One succession, which led to `key`.
  static let successions: String = """
    {"chainId":"\(Digest.zero.hex)","groupKey":"\(account)","generation":1,"state":"active","committee":["\(account)"],
    "successions":[{"generation":1,"oldKey":"\(PublicKey.zero.hex)","newKey":"\(account)","height":7,"activatedAt":9,
    "committee":["\(account)"],"signatures":[{"validator":0,"signature":"\(Signature.zero.hex)"}]}],
    "height":9,"stateRoot":"\(Digest.zero.hex)","consistency":"local"}
    """

  static let backup = """
    {"format":1,"chain":"\(account)","height":9,"block":"\(account)","stateRoot":"\(account)",
    "time":"2026-01-05T08:00:00Z","certifiedHeight":9,"records":20,"firstHeight":1,"accountHistoryHeight":9,
    "history":[{"file":"a","firstHeight":1,"lastHeight":4,"bytes":900,"digest":"\(account)"}]}
    """

  static func libraryProofs() throws -> [String] {
    try [
      fixture.certificate(), fixture.receipt(at: 2), fixture.accountDocument(), fixture.orderDocument(),
      fixture.instrumentDocument(ProofFixture.settled),
    ].map { JSONText.render($0, pretty: false) }
  }

  static func proofs() throws -> [String] {
    try [
      fixture.certificate(voters: [0, 1, 2]), fixture.receipt(at: 2), fixture.withdrawalDocument(),
      fixture.accountDocument(), fixture.positionsDocument([ProofFixture.call]), fixture.ordersDocument(),
      fixture.orderDocument(), fixture.instrumentDocument(ProofFixture.settled), fixture.blockDocument(3),
      fixture.sealingDocument(),
    ].map { JSONText.render($0, pretty: false) }
  }
}
