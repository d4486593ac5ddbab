// Halts, reduce-only trading and margin raises, as operators command them and as traders see them.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct MeasureCommandTests {
    private static let options: [String] = ["--validators", "1", "--clock-rate", "1"] + Devnet.lively

    @Test(arguments: ["3", "5"]) func oneCommandHaltsAnUnderlyingAndOneResumesIt(version: String) throws {
      let devnet = try Devnet(Self.options + ["--protocol-version", version], nodes: 1)
      defer { devnet.tearDown() }
      let future = try devnet.future()
      for selection in ["btc", "--underlying BTC"] {
        try #require(devnet.place("buy", future.name, "1", at: future.low).code == 0)
        try devnet.accepts("instrument halt \(selection) --key authority")
        #expect(devnet.states(of: "BTC") == ["halted"] && devnet.states(of: "ETH").contains("open"))
        #expect(devnet.place("buy", future.name, "1", at: future.low).json["error"]["code"].text == "instrumentNotOpen")
        #expect(try devnet.accepts("cancel --all --key alice").contains("cancelled"))
        try devnet.accepts("instrument resume \(selection) --key authority")
        #expect(!devnet.states(of: "BTC").contains("halted"))
      }
      let names = devnet.ask(["query", "instrument", "BTC"]).json["instruments"].list.map { $0["name"].text }
      try devnet.accepts("instrument halt \(names.joined(separator: " ")) --key authority")
      try devnet.accepts("instrument resume BTC --key authority")
      try devnet.accepts("instrument halt \(future.name) --key authority")
      if version != "3" { devnet.refuses("instrument resume BTC --key authority", "Resume by name") }
      #expect(devnet.states(of: "BTC").isSuperset(of: ["halted", "open"]))
      devnet.refuses("instrument halt BTC ETH --key authority", "one underlying")
      devnet.refuses("instrument halt DOGE --key authority", "DOGE")
      devnet.refuses(
        "risk halt BTC --trust-price --reason x --key bob", version == "3" ? "version 4" : "Sign as the risk manager")
      if version == "3" { devnet.refuses("risk halt BTC --doubt-price --reason x --key bob", "version 6") }
    }

    @Test func `HALT-12: a doubt of the price joins a halt, and is confirmed and lifted by itself`() throws {
      let devnet = try Devnet(Self.options, nodes: 1)
      defer { devnet.tearDown() }
      _ = try devnet.future()
      let (api, vote) = (devnet.api(0), "--key \(devnet.home(0))/identity.key")
      func measures() -> [String] {
        api.status["underlyings"][0]["measures"].list.map { $0["kind"].text + " " + $0["source"].text }
      }
      try devnet.accepts("validator propose risk-manager \(devnet.account("bob")) \(vote)")
      for choice in ["", " --doubt-price --trust-price"] {
        devnet.refuses("risk halt BTC --reason review --key bob" + choice, "Give either --doubt-price")
      }
      devnet.refuses("validator propose confirm BTC halt --reason review \(vote)", "--trust-price")
      devnet.refuses("validator propose confirm BTC doubt-price --trust-price --reason review \(vote)", "only a halt")
      try devnet.accepts("validator propose confirm BTC halt --trust-price --reason review --dry-run \(vote)")
      #expect(measures().isEmpty)
      try devnet.accepts("risk halt BTC --trust-price --reason review --key bob")
      try devnet.accepts("validator propose confirm BTC halt --dry-run \(vote)")
      devnet.refuses("risk halt BTC --doubt-price --reason review --for 6m --key bob", "--for is 6m")
      try devnet.accepts("risk halt BTC --doubt-price --reason review --key bob")
      #expect(measures() == ["halt riskManager", "doubtPrice riskManager"])
      #expect(try !devnet.accepts("status").contains("disagreed"))
      #expect(try OpenAPI().problems("get", "/v1/status", api.get("/v1/status")) == [])

      devnet.refuses("validator propose confirm BTC doubt-price --for 2h \(vote)", "--for is 2h")
      try devnet.accepts("validator propose confirm BTC doubt-price \(vote)")
      try #require(Moment.wait { measures() == ["halt riskManager", "doubtPrice quorum"] })
      try devnet.accepts("validator propose lift BTC doubt-price \(vote)")
      #expect(Moment.wait { measures() == ["halt riskManager"] })
    }

    @Test func aMeasureIsShownUntilItLapsesOrIsLifted() throws {
      let devnet = try Devnet(Self.options + ["--dashboard"], nodes: 1)
      defer { devnet.tearDown() }
      let (future, api) = (try devnet.future(), devnet.api(0))
      let (vote, reason) = ("--key \(devnet.home(0))/identity.key", "<script>alert(1)</script>")
      func measures() -> [JSON] { api.status["underlyings"][0]["measures"].list }
      try devnet.accepts("validator propose risk-manager \(devnet.account("bob")) \(vote)")
      devnet.refuses("risk halt BTC --trust-price --reason \u{1b}[2J --key bob", "control characters")
      devnet.refuses("risk halt BTC --trust-price --reason x --for 2h --key bob", "--for is 2h")

      try devnet.accepts("risk reduce-only BTC --reason \(reason) --key bob")
      #expect(measures().map { $0["reason"].text } == [reason] && measures().first?["until"] != .null)
      #expect(api.status["underlyings"].list.map { $0["condition"].text } == ["reduceOnly", "open"])
      for screen in ["status", "top --once", "chain BTC", "query instrument \(future.name)"] {
        #expect(try devnet.accepts(screen).contains(reason), "\(screen)")
      }
      #expect(devnet.place("buy", future.name, "1", at: future.low).error.contains(reason))
      let port = try #require(devnet.document["nodes"][0]["listener"].text.split(separator: ":").last)
      let page = API(socket: String(port)).get("/").body
      #expect(page.contains("&lt;script&gt;alert(1)") && !page.contains(reason))
      #expect(
        try Exposition(api.get("/metrics").body).value("novation_unconfirmed_measures", ["underlying": "BTC"]) == 1)
      for path in ["/v1/status", "/v1/parameters"] { #expect(try OpenAPI().problems("get", path, api.get(path)) == []) }
      devnet.refuses("risk reduce-only BTC --reason again --key bob", "must be stricter")
      for key in ["bob", "authority"] { devnet.refuses("instrument resume BTC --key \(key)", "need a quorum") }

      try devnet.accepts("validator propose confirm BTC \(vote)")
      try #require(Moment.wait { measures().map { $0["source"].text } == ["quorum"] })
      #expect(measures().map { $0["reason"].text } == [reason] && measures().first?["until"] == .null)
      try devnet.accepts("validator propose lift BTC \(vote)")
      try devnet.accepts("risk margin BTC 50% --reason brief --for 1s --key bob")
      try #require(Moment.wait { measures().isEmpty })
      devnet.refuses("risk margin BTC 50% --reason again --key bob", "once in six hours")
      #expect(devnet.place("buy", future.name, "1", at: future.low).code == 0)

      let (events, states) = (
        "/v1/events?types=measure&from=1", ["imposed", "imposed", "confirmed", "lifted", "imposed", "lapsed"]
      )
      #expect(Moment.wait { api.get(events).json["events"].list.map { $0["measure"]["state"].text } == states })
      #expect(try OpenAPI().problems("get", "/v1/events", api.get(events)) == [])
      let stream = try #require(Socket(unix: devnet.socket(0)))
      stream.send("GET /v1/stream?topics=margin HTTP/1.0\r\nLast-Event-ID: 1\r\n\r\n")
      let text = stream.text(until: "has lapsed")
      #expect(text.matches(of: /event: measure\n/).count == states.count && text.contains("alert(1)"), "\(text)")
      #expect(Moment.wait { devnet.log(0).contains("the risk manager's margin raise of BTC has lapsed") })
    }
  }
}

extension Devnet {
  /// Returns what the command printed.
  @discardableResult fileprivate func accepts(_ command: String) throws -> String {
    let result = run(command.components(separatedBy: " ") + ["--socket", socket(0)])
    try #require(result.code == 0, result.summary)
    return result.output
  }

  fileprivate func refuses(_ command: String, _ words: String) {
    let result = run(command.components(separatedBy: " ") + ["--socket", socket(0)])
    #expect(result.code != 0 && result.error.contains(words), result.summary)
  }

  fileprivate func states(of symbol: String) -> Set<String> {
    Set(ask(["query", "instrument", symbol]).json["instruments"].list.map { $0["state"].text })
  }
}
