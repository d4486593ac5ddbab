// The streams that a maker quotes from, and filters that have no effect.

import Client
import Foundation
import NovationClient
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct MarketStreamTests {
    private static let added: String = "BTC-22APR26-123000-C"
    private static let schemas: [String: String] = [
      "instrument": "InstrumentEvent", "instrumentSnapshot": "InstrumentSnapshot", "measure": "Measure",
      "measureSnapshot": "MeasureSnapshot", "settlement": "SettlementEvent", "expiryGreeks": "ExpiryGreeks",
      "perpetual": "PerpetualEvent", "perpetualGreeks": "PerpetualGreeks", "funding": "FundingEvent",
    ]

    private func start(at time: String = "2026-03-25T09:00:00Z", observers: Int = 0) throws -> Devnet {
      try Devnet(
        ["--validators", "1", "--observers", "\(observers)", "--clock-start", time] + Devnet.lively,
        nodes: 1 + observers)
    }

    private func change(_ words: String, on devnet: Devnet) throws {
      let result = devnet.ask(["instrument"] + words.components(separatedBy: " ") + ["--key", "authority"])
      try #require(result.code == 0, result.summary)
    }

    private func expectDescribed(_ events: [Subscription.Event]) throws {
      let api = try OpenAPI()
      for (name, some) in Dictionary(grouping: events, by: \.name) {
        let schema = api.document["components"]["schemas"][try #require(Self.schemas[name])]
        #expect(api.problems(some[0].data, schema, name) == [])
      }
    }

    @Test func changesFollowTheSnapshotAndResumeOnAnotherNodeAndAfterARestart() throws {
      let devnet = try start(observers: 1)
      defer { devnet.tearDown() }
      let query = "topics=instruments&underlying=BTC&expiry=22APR26"
      try change("halt BTC --reason first", on: devnet)
      let stream = try Subscription(devnet.socket(0), query)
      let snapshot = try stream.read { $0.name == "measureSnapshot" }
      let listed = snapshot.flatMap { $0.data["instruments"].list }
      #expect(Set(listed.map { "\($0["name"].text.prefix(11)) \($0["state"].text)" }) == ["BTC-22APR26 open"])
      #expect(snapshot.last?.data["measures"].list.map { $0["reason"].text } == ["first"])
      for words in [
        "resume BTC", "halt ETH", "halt BTC-1APR26", "add \(Self.added) --tick 5 --lot 0.01", "halt \(Self.added)",
        "resume \(Self.added)",
      ] { try change(words, on: devnet) }
      let events = try stream.read { $0.data["state"].text == "open" }
      try #require(events.map { $0.data["state"].text } == ["lifted", "listed", "halted", "open"])
      try expectDescribed(snapshot + events)

      try #require(Moment.wait { devnet.api(1).height >= events[3].data["height"].integer })
      try #require(devnet.restart(0).code == 0, devnet.logs())
      for node in [0, 1] {
        let resumed = try Subscription(devnet.socket(node), query, after: events[0].id)
        #expect(try resumed.read { $0.id == events[3].id } == Array(events[1...]))
      }
    }

    /// The first expiry is in its settlement window. A stream with `certificates` has a task in place of the broadcaster.
    @Test(arguments: ["greeks", "greeks,certificates"]) func aChainHasTheGreeksOfItsInstruments(topics: String) throws {
      let devnet = try start(at: "2026-03-25T07:45:00Z")
      defer { devnet.tearDown() }
      let stream = try Subscription(devnet.socket(0), "topics=\(topics)&underlying=BTC")
      for name in ["BTC-25MAR26-100001-C", "BTC-22APR26-101001-P"] {
        try change("add \(name) --tick 5 --lot 0.01", on: devnet)
        // Prices move on, so the two are compared when they stand on one round.
        let events = try stream.read { event in
          guard let row = event.data["instruments"].list.first(where: { $0["instrument"].text == name }) else {
            return false
          }
          let own = devnet.api(0).get("/v1/instruments/\(name)/greeks").json["greeks"]
          let mark = devnet.api(0).get("/v1/instruments/\(name)").json["instrument"]["markPrice"]
          return mark != .null && row["markPrice"] == mark && event.data["forward"] == own["forward"]
            && ["volatility", "delta", "gamma", "vegaPerPoint", "thetaPerDay"].allSatisfy { row[$0] == own[$0] }
        }.filter { $0.name != "certificate" }
        #expect(Set(events.map { $0.data["underlying"].text }) == ["BTC"])
        try expectDescribed(events)
      }
    }

    /// Programs of release 0.6.0 need an expiry in the events that they know.
    @Test func aPerpetualHasEventsOfItsOwn() throws {
      let devnet = try start()
      defer { devnet.tearDown() }
      let stream = try Subscription(devnet.socket(0), "topics=instruments,greeks,funding&underlying=BTC")
      var events = try stream.read { $0.name == "perpetualGreeks" }
      #expect(events.flatMap { $0.data["perpetuals"].list }.map { $0["name"].text } == ["BTC-PERP"])
      #expect(events.last?.data["instruments"].list.map { $0["instrument"].text } == ["BTC-PERP"])
      events += try stream.read { $0.name == "funding" }
      let funding = try #require(events.last?.data)
      #expect(funding["instrument"].text == "BTC-PERP" && (funding["amount"].decimal ?? 0) > 0, "\(funding)")
      try change("halt BTC-PERP", on: devnet)
      events += try stream.read { $0.name == "perpetual" }
      #expect(events.last?.data["state"].text == "halted")
      let dated = events.filter { ["instrument", "expiryGreeks"].contains($0.name) }
      #expect(dated.allSatisfy { $0.data["expiry"].text.hasPrefix("2026-") })
      try expectDescribed(events)
    }

    @Test func theLibrarySeesAHaltAnExpiryAndItsSettlement() async throws {
      let devnet = try start(at: "2026-03-25T07:59:45Z")
      defer { devnet.tearDown() }
      let name = "BTC-25MAR26-100001-C"
      let events = try await NodeClient(.socket(devnet.socket(0))).marketEvents(underlying: "BTC", expiry: "25MAR26")
      for words in ["add \(name) --tick 5 --lot 0.01", "halt BTC", "resume BTC"] { try change(words, on: devnet) }
      let reading = Task {
        var seen: [String] = []
        for try await event in events {
          switch event.change {
          case .instrument(let changed, let state): if changed == name { seen.append(state) }
          case .measure(_, let kind, _, let isInForce): seen.append("\(kind) \(isInForce)")
          case .settlement: return seen + ["settled"]
          case .greeks(_, _, let all):
            if seen.last == "halt false", all.contains(where: { $0.isOpen && $0.delta != nil }) {
              seen.append("priced")
            }
          }
        }
        return seen
      }
      let limit = Task {
        try await Task.sleep(for: .seconds(Timeout.hang))
        reading.cancel()
      }
      defer { limit.cancel() }
      #expect(try await reading.value == ["listed", "halt true", "halt false", "priced", "settling", "settled"])
    }

    @Test func greeksResumeWhereTheBlocksArePruned() throws {
      let devnet = try start()
      defer { devnet.tearDown() }
      try devnet.keepFewBlocks("node0")
      try devnet.grow(beyond: 250, on: 0)
      try #require(devnet.restart(0).code == 0, devnet.logs())
      try #require(Moment.wait { devnet.api(0).firstHeight > 2 })
      #expect(devnet.api(0).get("/v1/stream?topics=instruments,greeks&from=2").status == 410)
      let events = try Subscription(devnet.socket(0), "topics=greeks", after: "1").read { _ in true }
      #expect(events[0].name == "expiryGreeks" && events[0].data["height"].integer > 250)
    }

    @Test func filtersAreAppliedOrRefused() throws {
      let devnet = try start()
      defer { devnet.tearDown() }
      for (query, refused) in [
        ("trades&underlyng=ETH", "underlyng"), ("marks&underlying=BTC&expiry=1APR26", "underlying"),
        ("trades&account=\(devnet.account("bob"))", "account"), ("blocks&instruments=BTC-1APR26", "instruments"),
        ("greeks&instruments=BTC-1APR26&underlying=ETH&from=1", "underlying"),
        ("books&underlying=BTC&underlying=ETH", "underlying"), ("greeks,blocks&underlying=BTC&underlying=BTC", ""),
      ] {
        let socket = try #require(Socket(unix: devnet.socket(0)))
        socket.send("GET /v1/stream?topics=\(query) HTTP/1.0\r\n\r\n")
        let answer = Answer(Array(socket.text(until: "\r\n\r\n").utf8))
        #expect(answer.status == (refused.isEmpty ? 200 : 400), "\(query)")
        guard answer.status == 400 else { continue }
        let message = devnet.api(0).get("/v1/stream?topics=\(query)").json["error"]["message"].text
        #expect(message.contains("\"\(refused)\""), "\(query): \(message)")
      }

      for time in ["2026-04-01+08:00", "2026-04-01T09:00+01:00", "2026-04-01+09:00%2B01:00", "1+Apr+2026"] {
        let found = devnet.api(0).get("/v1/instruments?underlying=BTC&kind=future&expiry=\(time)").json["instruments"]
        #expect(found.list.map { $0["name"].text } == ["BTC-1APR26"], "\(time)")
        #expect(Moment.wait { devnet.api(0).get("/v1/trades/BTC-1APR26?since=\(time)").status == 200 }, "\(time)")
      }
    }
  }
}

private final class Subscription {
  struct Event: Equatable {
    let id: String
    let name: String
    let data: JSON
  }

  private let socket: Socket
  private var parser: ServerSentEventParser = ServerSentEventParser()
  private var unread: [ServerSentEvent] = []

  init(_ path: String, _ query: String, after id: String = "") throws {
    socket = try #require(Socket(unix: path))
    socket.send("GET /v1/stream?\(query) HTTP/1.0\r\nLast-Event-ID: \(id)\r\n\r\n")
  }

  /// The next events, up to and including the first that `isLast`.
  func read(until isLast: (Event) -> Bool) throws -> [Event] {
    let deadline = Moment.now + Timeout.hang
    var events: [Event] = []
    while true {
      while unread.isEmpty {
        let bytes = socket.receive(seconds: deadline - Moment.now) { _ in true }.bytes
        // The response's headers are unknown fields to the parser.
        let fits = parser.read(bytes, into: &unread)
        try #require(fits && !bytes.isEmpty, "the event did not come, among \(events.count) others")
      }
      let next = unread.removeFirst()
      let event = Event(id: next.id ?? "", name: next.event ?? "", data: try #require(JSON.parse(next.data)))
      events.append(event)
      if isLast(event) { return events }
    }
  }
}
