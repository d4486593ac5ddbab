// The on-chain reliability record and the outage add-on on real processes: route, command, proof and refusals.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension Devnet {
  fileprivate func reliability(_ more: [String] = []) -> JSON { ask(["query", "reliability", "BTC"] + more).json }

  fileprivate func screen(_ arguments: [String], input: String? = nil) -> Program.Result {
    run(arguments + ["--socket", socket(0)], input: input, columns: 80)
  }

  fileprivate func verify(_ document: JSON) -> Program.Result {
    run(
      ["verify", "-", "--chain", api(0).status["chainId"].text, "--group-key", groupKey, "--json"],
      input: document.rendered)
  }

  /// Founds a network of one validator again, so many seconds in the past, with the same traders and instruments.
  func refound(secondsAgo: Int, adding sections: [String: JSON] = [:]) throws {
    run(["devnet", "down", "--dir", directory])
    let fresh = run(["init", "--home", folder.path("fresh"), "--unencrypted", "--json"]).json
    let files = FileManager.default
    for name in ["ledger", "shares", "identity.key"] { try? files.removeItem(atPath: home(0) + "/" + name) }
    try files.moveItem(atPath: fresh["home"].text + "/ledger", toPath: home(0) + "/ledger")
    try files.moveItem(atPath: fresh["identity"].text, toPath: home(0) + "/identity.key")
    let text = folder.read("d/genesis.json")
    let genesis = try #require(JSON.parse(text))
    let time = ISO8601DateFormatter().string(from: Date(timeIntervalSinceNow: -Double(secondsAgo)))
    // A fixed price range, so that no stress cancels a rise (DSR-8), and no grace to wait out after each restart.
    let changes: [String: JSON] = [
      "risk": .object(["priceRangeMostPpm": .number(180_000)]), "liquidation": .object(["graceSeconds": .number(0)]),
    ]
    let calm = JSON.object(genesis.members.merging(changes) { $1 }.merging(sections) { $1 })
    folder.write(
      "d/genesis.json",
      calm.rendered.replacingOccurrences(of: genesis["validators"][0]["key"].text, with: fresh["publicKey"].text)
        .replacingOccurrences(of: genesis["time"].text, with: time))
  }

  /// Restarts the only validator with its clock behind, and waits until the record is as expected.
  fileprivate func resume(secondsAgo: Int, until isExpected: (JSON) -> Bool) throws {
    let result = run(["devnet", "restart", "--dir", directory, "--node", "0", "--clock-ahead=\(-secondsAgo)"])
    try #require(result.code == 0, result.summary)
    try #require(Moment.wait { isExpected(api(0).get("/v1/reliability/BTC").json) }, logs())
  }
}

extension NetworkTests {
  @Suite(.serialized) struct ChainReliabilityTests {
    private let api: OpenAPI
    init() throws { api = try OpenAPI() }

    private func expect(_ devnet: Devnet, _ target: String, is status: Int) -> JSON {
      let answer = devnet.api(0).get("/v1/reliability/" + target)
      #expect(answer.status == status, answer.summary)
      #expect(api.problems("get", "/v1/reliability/{underlying}", answer) == [], "\(target)")
      return answer.json
    }

    @Test func aPauseShowsInAProvenRecordThatCannotBeChanged() throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      try #require(Moment.wait { devnet.reliability()["status"].text == "recording" }, devnet.logs())
      let before = devnet.reliability()
      let paused = [2, 3].compactMap { devnet.pid($0) }
      try #require(paused.count == 2)
      for pid in paused { kill(pid, SIGSTOP) }
      sleep(7)
      for pid in paused { kill(pid, SIGCONT) }

      // The paused validators report nothing for 7 s, so the gap is at least 6 rounds, and misses 4 s by two or more.
      var after = JSON.null
      let isRecorded = Moment.wait {
        after = devnet.reliability(["--proof"])
        return (0...1).contains(after["openGapSeconds"].integer)
          && after["observedSeconds"].integer >= before["observedSeconds"].integer + 7
      }
      try #require(isRecorded, devnet.logs())
      let (late, observed) = (after["deadlines"][2]["lateSeconds"].integer, after["observedSeconds"].integer)
      #expect(late >= before["deadlines"][2]["lateSeconds"].integer + 2, "\(after.rendered)")
      #expect(after["deadlines"][2]["reliabilityPpm"].integer == (observed - late) * 1_000_000 / observed)
      #expect(after["horizonSeconds"].integer == 1 && after["addOnPpm"].integer == 0)

      let verified = devnet.verify(after)
      #expect(verified.code == 0 && verified.json["kind"].text == "reliability", verified.summary)
      #expect(verified.json["unproven"].list.map { $0["field"].text } == ["consistency"])
      if PythonVerifier.hasPyNaCl {
        let command = ["python3", PythonVerifier.path, devnet.chain, devnet.groupKey]
        let example = Program.runTool(command, input: after.rendered)
        #expect(example.code == 0 && example.output.contains("of \(observed) seconds late"), example.summary)
      }
      let changes: [String: JSON] = [
        "deadlines": before["deadlines"], "horizonSeconds": .number(2), "addOnPpm": .number(1_000),
        "underlying": .string("ETH"),
      ]
      for (key, value) in changes {
        let refused = devnet.verify(.object(after.members.merging([key: value]) { $1 }))
        #expect(refused.code == 1 && refused.error.contains(key), refused.summary)
      }

      for target in ["BTC?proof=true", "btc", "BTC?consistency=speculative", "BTC?consistency=causal&atLeast=1"] {
        #expect(expect(devnet, target, is: 200)["underlying"].text == "BTC")
      }
      #expect(expect(devnet, "DOGE", is: 404).rendered.contains("Choose from BTC, ETH"))
      _ = expect(devnet, "%00%ff", is: 404)
      _ = expect(devnet, "BTC?consistency=speculative&proof=true", is: 400)
      let screen = devnet.screen(["query", "reliability", "btc"])
      #expect(
        screen.output.contains(/outage add-on +none/) && screen.output.contains(/4 s +\d+\.\d{4} %/), screen.summary)
      #expect(screen.output.split(separator: "\n").allSatisfy { $0.count <= 80 })
    }

    @Test func aVersionOneChainHasNoRecord() throws {
      let devnet = try Devnet(["--validators", "1", "--protocol-version", "1"], nodes: 1)
      defer { devnet.tearDown() }
      _ = try devnet.future()
      let document = expect(devnet, "BTC", is: 200)
      #expect(document["status"].text == "notActive" && document["addOnPpm"].integer == 0)
      #expect(expect(devnet, "BTC?proof=true", is: 409).rendered.contains("notActive"))
      #expect(devnet.api(0).status["fallback"]["reason"].text == "notActive")
      #expect(devnet.screen(["query", "reliability", "BTC"]).output.contains("require protocol version 2"))
      #expect(devnet.ask(["query", "account", "alice"]).json["margin"]["outageAddOn"].decimal == 0)
    }

    /// The validator is down for a day, twice: the first review announces 0.1 %, and the second puts it into force.
    /// Version 4 would need a day of blocks for that (PERIOD-3).
    @Test func daysOfDowntimeRaiseAnAddOnThatRefusalsExplain() throws {
      let devnet = try Devnet(["--validators", "1", "--protocol-version", "3"], nodes: 1)
      defer { devnet.tearDown() }
      try devnet.refound(secondsAgo: 180_000)
      try devnet.resume(secondsAgo: 180_000) { $0["status"].text == "recording" }
      try devnet.resume(secondsAgo: 90_000) { $0["nextAddOnPpm"].integer == 1_000 }
      try devnet.resume(secondsAgo: 0) { $0["addOnPpm"].integer == 1_000 }
      let proven = devnet.reliability(["--proof"])
      #expect(proven["horizonSeconds"].integer == 2_048 && proven["targetPpm"].integer == 20_000)
      #expect(devnet.verify(proven).code == 0)
      try expectBothChangesToBePublished(devnet)

      // The order rests far below the market, where prices hardly move the margin: the add-on is most of what it needs.
      let future = try devnet.future()
      #expect(devnet.place("buy", future.name, "1", at: future.low).code == 0)
      let account = devnet.ask(["query", "account", "alice", "--proof"]).json
      let (excess, addOn) = try (
        #require(account["margin"]["excess"].decimal), #require(account["margin"]["outageAddOn"].decimal)
      )
      #expect(abs(addOn - Decimal(future.mark) / 1_000) < addOn / 10)
      #expect(devnet.verify(account).json["unproven"].list.contains { $0["field"].text == "margin.outageAddOn" })
      #expect(devnet.screen(["query", "account", "alice"]).output.contains(/outage add-on +\d.*\navailable +\d/))

      let key = ["--key", devnet.keyPath("alice")]
      let refused = devnet.screen(["transfer", "--to", "bob", "--amount", "\(excess - whole(addOn / 2))"] + key)
      #expect(refused.code == 1 && refused.error.contains(/The outage add-on of [\d.]+ leaves [\d.]+/), refused.summary)
      let question = #"{"cash": "-\#(excess - whole(addOn / 2))"}"#
      let answer = devnet.ask(["query", "margin", "alice", "--what-if", "-"], input: question).json
      #expect(answer["covered"] == .bool(true) && answer["coversOutageAddOn"] == .bool(false))
      try expectAFirstOrderToBeRefused(devnet, future)
    }

    /// Bob has no add-on yet, and keeps enough for the order's initial margin and half of its add-on.
    private func expectAFirstOrderToBeRefused(
      _ devnet: Devnet, _ future: (name: String, mark: Int, low: String)
    ) throws {
      let question =
        #"{"orders": [{"instrument": "\#(future.name)", "side": "buy", "quantity": "1", "price": "\#(future.low)"}]}"#
      let after = devnet.ask(["query", "margin", "bob", "--what-if", "-"], input: question).json["after"]
      let spare = try #require(after["excess"].decimal) - whole(#require(after["outageAddOn"].decimal) / 2)
      let key = ["--key", devnet.keyPath("bob")]
      #expect(devnet.ask(["transfer", "--to", "maker1", "--amount", "\(spare)"] + key).code == 0)
      let refused = devnet.place("buy", future.name, "1", at: future.low, by: "bob")
      #expect(refused.code == 1 && refused.error.contains("below the outage add-on of"), refused.summary)
      #expect(devnet.place("buy", future.name, "0.5", at: future.low, by: "bob").code == 0)
    }

    private func expectBothChangesToBePublished(_ devnet: Devnet) throws {
      let node = devnet.api(0)
      let listed = node.get("/v1/events?types=outageAddOn")
      #expect(api.problems("get", "/v1/events", listed) == [])
      let changes = listed.json["events"].list.map { $0["outageAddOn"] }.filter { $0["underlying"].text == "BTC" }
      #expect(changes.map { $0["addOnPpm"].integer } == [0, 1_000], listed.summary)
      #expect(node.get("/v1/events").json["events"].list.allSatisfy { $0["type"].text != "outageAddOn" })
      #expect(node.get("/v1/parameters").json["parameters"].list.contains { $0["name"].text == "outageMostPpm" })

      let socket = try #require(Socket(unix: devnet.socket(0)))
      socket.send("GET /v1/stream?topics=margin HTTP/1.1\r\nHost: node\r\nLast-Event-ID: 1\r\n\r\n")
      func streamed(_ bytes: [UInt8]) -> [JSON] {
        String(decoding: bytes, as: UTF8.self).matches(of: /event: outageAddOn\ndata: (.*)\n/)
          .compactMap { JSON.parse(String($0.1)) }.filter { $0["underlying"].text == "BTC" }
      }
      #expect(streamed(socket.receive { streamed($0).count >= 2 }.bytes) == changes)
    }

    private func whole(_ amount: Decimal) -> Decimal { Decimal(Int(NSDecimalNumber(decimal: amount).doubleValue)) }
  }
}
