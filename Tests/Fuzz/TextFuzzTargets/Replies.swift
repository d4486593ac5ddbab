// What a node, or a proxy in front of it, may answer. The real client reads it from a socket, and must neither trap nor hang.

import APIModel
import Clearing
import Client
import Execution
public import FuzzTargets
import NovationClient
import Platform
import Primitives
import ProofFixtures
import Sodium
import Wire

extension FuzzTarget {
  /// These block their thread, which must not be one that tasks run on.
  public static let replies: [FuzzTarget] = [
    httpClient, httpReply, httpStream, accountEvents, nodeReply, libraryReply, bookReply,
  ]

  // MARK: - Framing

  private static let httpReply: FuzzTarget = reader(
    "http-reply",
    [
      framed(Reply.receipt),
      "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 422 No\r\nTransfer-Encoding: chunked\r\n\r\n1;a=b\r\n{\r\n"
        + "3d\r\n" + #""transaction":"a","status":"rejected","orders":[],"fills":[]}"# + "\r\n0\r\nA: b\r\n\r\n",
      "HTTP/1.0 503 Busy\r\n\r\n" + #"{"error":{"code":"stopping","message":"a","hint":"consistency=local"}}"#,
      "HTTP/1.1 429 Slow\r\nRetry-After: 3\r\nContent-Length: 0\r\n\r\n",
      "HTTP/1.1 301 Moved\r\nLocation: /a\r\nConnection: close\r\n\r\n",
    ]
  ) { bytes in
    let submission = try ScriptedServer.serve([bytes]) { path in
      await NodeAPI(client: HTTPClient(socket: path, replyLimit: 2048))
        .submit([1], hash: .zero, wait: .final, timeoutSeconds: ScriptedServer.timeout.components.seconds)
    }
    _ = (submission.rejection, submission.height)
    precondition(submission.json["status"]?.string == submission.receipt.status, "a submission prints another outcome")
    guard let failure = submission.failure else { return }
    precondition(failure.message.unicodeScalars.allSatisfy { $0.value >= 0x20 }, "a server controls the terminal")
    if failure.message.contains("the response is malformed") { throw failure }
  }

  private static let httpStream: FuzzTarget = reader(
    "http-stream",
    [
      framed("id: 7.1\nevent: block\ndata: {}\n\n: alive\n\nid: 8\n\n", type: "text/event-stream; charset=utf-8"),
      "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n"
        + "5\r\ndata:\r\n3\r\na\n\n\r\n0\r\n\r\n",
      "HTTP/1.1 410 Gone\r\n\r\n" + #"{"error":{"code":"pruned","message":"a"}}"#,
    ]
  ) { bytes in
    try ScriptedServer.serve([bytes]) { path in
      let client = HTTPClient(socket: path, replyLimit: 2048)
      switch try await client.events("/", withPositions: true, timeout: ScriptedServer.timeout) {
      case .refused(let reply): _ = NodeAPI.refusal(reply)
      case .events(let events): for try await _ in events {}
      }
    }
  }

  /// The stream ends with a valid event, because the library would otherwise connect again.
  private static let accountEvents: FuzzTarget = reader(
    "account-events",
    ["id: 5.0\nevent: fill\ndata: \(Reply.fill)\n\nid: 5.1\nevent: order\ndata: \(Reply.order)\n\nid: 6\n\n"]
  ) { bytes in
    let stream = bytes + "\n\nid: end\nevent: fill\ndata: \(Reply.fill)\n\n".utf8
    let opening = [Reply.genesis, Reply.status].map { framed(Array($0.utf8)) }
    try ScriptedServer.serve(opening + [framed(stream, type: "text/event-stream")]) { path in
      let node = try await NodeClient(.socket(path), timeout: ScriptedServer.timeout)
      for try await event in try await node.events(of: Sample.account, after: "4") where event.cursor == "end" { break }
    }
  }

  // MARK: - Documents

  private static let nodeReply: FuzzTarget = conversation(
    "node-reply",
    [
      ["terms", Reply.genesis], ["height", Reply.status],
      ["pinned", Reply.genesis, JSONText.render(Sample.fixture.certificate(), pretty: false)],
      ["future", Reply.subAccount, Reply.owner, Reply.subAccount, Reply.orders, Reply.leg],
      ["combo", Reply.account(), Reply.orders, Reply.combos, Reply.orders, Reply.orders, Reply.leg, Reply.leg],
      ["listed", Reply.instruments, Reply.combos],
    ]
  ) { call, path in
    let (api, timeout) = (NodeAPI(socket: path), ScriptedServer.timeout)
    let instrument = try Sample.terms.instrument(call == "future" ? "BTC-27MAR26" : "BTC-COMBO-1")
    switch call {
    case "terms":
      let terms = try await NetworkTerms.load(from: api, timeout: timeout)
      _ = try (terms.instrument("ETH-27MAR26"), terms.underlying("eth"), terms.source("bank"))
    case "height": _ = try await api.height(timeout: timeout)
    case "pinned":
      let pinned = NodeAPI(client: api.client, pin: NetworkPin(chain: nil, groupKey: Sample.fixture.group.publicKey))
      let terms = try await NetworkTerms.load(from: pinned, timeout: timeout)
      precondition(terms.chain == Sample.fixture.genesis.chain, "a network that the group key never certified")
    case "future", "combo":
      _ = try await api.marketPrice(
        .buy, instrument, for: .zero, protection: 50_000, terms: Sample.terms, timeout: timeout)
    case "listed":
      _ = try await api.listedMarketPrice(.sell, instrument, protection: 50_000, terms: Sample.terms, timeout: timeout)
    default: throw NodeError("no such call")
    }
  }

  private static let libraryReply: FuzzTarget = conversation(
    "library-reply",
    [
      ["instruments", Reply.instruments], ["account", Reply.account()], ["book", Reply.book],
      ["receipt", Reply.receipt],
    ], after: [Reply.genesis, Reply.status]
  ) { call, path in
    let node = try await NodeClient(.socket(path), timeout: ScriptedServer.timeout)
    switch call {
    case "instruments": _ = try await node.instruments()
    case "account": _ = try await node.account(Sample.account)
    case "book": _ = try await node.book("BTC-27MAR26")
    case "receipt": _ = try await node.receipt(of: Sample.account)
    default: throw NodeError("no such call")
    }
  }

  /// The answers to the two reads of a private book: without its seats, and with them.
  private static let bookReply: FuzzTarget = FuzzTarget(
    "book-reply",
    seeds: {
      sure {
        let records = try ["book-record", "sheet-record", "batch-queue", "seat-record"].map {
          try present(named($0)?.seeds().last)
        }
        let seats = try WireReader.decode(BookRecord.self, from: records[0]).seats.map { _ in records[3] }
        let fixed: [[UInt8]?] = [nil, records[0], records[1], records[2]]
        let answers = [fixed, fixed + seats].map {
          RecordValues(height: 7, time: 8, stateRoot: .zero, values: $0).wireBytes
        }
        let seed = Array(answers.joined(separator: separator))
        try readBook(seed)
        return [seed]
      }
    }, run: { try? readBook($0) })

  private static func readBook(_ bytes: [UInt8]) throws {
    let state = try ScriptedServer.serve(bytes.split(separator: separator).map { framed(Array($0)) }) { path in
      try await NodeAPI(socket: path).privateBook(0, atLeast: 1, timeout: ScriptedServer.timeout)
    }
    precondition(state.seats.count == state.book.seats.count, "a book without all its seats")
  }

  private static let separator: [UInt8] = Array("\n--\n".utf8)

  /// An input is the name of a call, and the bodies that its requests get after those of `opening`.
  private static func conversation(
    _ name: String, _ seeds: @autoclosure @escaping @Sendable () -> [[String]], after opening: [String] = [],
    _ perform: @escaping @Sendable (_ call: String, _ path: String) async throws -> Void
  ) -> FuzzTarget {
    reader(name, seeds().map { $0.joined(separator: String(decoding: separator, as: UTF8.self)) }) { bytes in
      let parts: [[UInt8]] = bytes.split(separator: separator).map { Array($0) }
      let call = String(decoding: try present(parts.first), as: UTF8.self)
      let bodies: [[UInt8]] = opening.map { Array($0.utf8) } + parts.dropFirst()
      try ScriptedServer.serve(bodies.map { framed($0) }) { try await perform(call, $0) }
    }
  }

  private static func framed(_ body: [UInt8], type: String = "application/json") -> [UInt8] {
    "HTTP/1.1 200 OK\r\nContent-Type: \(type)\r\nContent-Length: \(body.count)\r\nConnection: close\r\n\r\n".utf8 + body
  }

  private static func framed(_ body: String, type: String = "application/json") -> String {
    String(decoding: framed(Array(body.utf8), type: type), as: UTF8.self)
  }
}

/// Documents with the members that their types require.
private enum Reply {
  private static let point: String = #""height":5,"stateRoot":"a","consistency":"local""#

  static let status: String = #"{"version":"0.6.0","protocolVersion":4,"height":5}"#
  static let genesis: String = {
    let genesis = Sample.fixture.genesis
    var document = GenesisDocument(genesis: genesis, at: ReadPoint(height: 5, stateRoot: "a", consistency: "local"))
    document.underlyings = ["BTC", "ETH"]
    document.custody = JSONText.parse(GenesisFile.Custody.self, Array(#"{"sources":["bank"]}"#.utf8))
    document.bytes = Hex.encode(genesis.wireBytes)
    return JSONText.render(document, pretty: false)
  }()
  static let fill: String = """
    {\(Sample.order),"fee":"-0.5","order":"7","maker":"a","trade":1,"account":"b","kind":"trade","position":"1",\
    "realised":"0","height":5,"time":"2026-03-01T08:00:00Z"}
    """
  static let order: String = """
    {\(Sample.order),"id":"7","clientId":"1","filled":"0","remaining":"0.5","state":"open","timeInForce":"gtc",\
    "reduceOnly":false,"postOnly":false,"account":"b","origin":"order","placed":"a","time":"a","height":5}
    """
  static let receipt: String = """
    {"transaction":"a","height":5,"status":"final","duplicateOf":"b","orders":[\(order)],"fills":[\(fill)],\
    "refused":[{"action":1,"error":{"code":"expired","message":"a","hint":""}}]}
    """
  static let instrument: String = """
    {"id":"1","name":"a","underlying":"BTC","kind":"call","expiry":"2026-03-27T08:00:00Z","strike":"9","tick":"5",\
    "lot":"0.01","settlementPrice":"9","state":"open","markPrice":"5","index":"9","bestBid":"4","bestAsk":null,\
    "volume":"0","openInterest":"0"}
    """
  static let instruments: String = #"{"instruments":[\#(instrument)],\#(point)}"#
  static let leg: String = #"{"instrument":\#(instrument),\#(point)}"#
  static let owner: String = account(#""subAccounts":[{"number":1,"account":"b"}]"#)
  static let subAccount: String = account(#""subAccounts":[],"owner":"a""#)
  static let book: String = #"{"instrument":"a","bids":[{"price":"5","quantity":"1","orders":1}],"asks":[],\#(point)}"#
  static let orders: String = """
    {"instrument":"a","asks":[\(resting(7, at: 5)),\(resting(8, at: 6))],"bids":[\(resting(9, at: 4))],\(point)}
    """
  static let combos: String = """
    {"combos":[{"id":"1","name":"BTC-COMBO-1","tick":"5","lot":"0.01","volume":"0","bestBid":"-5","impliedBid":"-3",\
    "impliedAsk":"6","legs":[{\(Sample.future),"ratio":2},{\(Sample.call),"ratio":-1}]}],\(point)}
    """

  static func account(_ family: String = #""subAccounts":[]"#) -> String {
    """
    {"account":"a","balances":{"USD":"5"},"orders":[\(order)],"triggers":[],"delegations":[],"acceptances":[],\
    "positions":[{\(Sample.call),"quantity":"-1","averagePrice":"5","markPrice":"5"}],"protections":[],\(family),\
    "margin":{"mode":"portfolio","equity":"5","initial":"2","maintenance":"1","excess":"3","outageAddOn":"0"},\
    "fees":{"tier":0,"takerPpm":3,"makerPpm":1,"turnover":"0","turnoverToday":"0"},\(point)}
    """
  }

  private static func resting(_ id: Int, at price: Int) -> String {
    #"{"order":"\#(id)","price":"\#(price)","quantity":"1","priority":\#(id)}"#
  }
}
