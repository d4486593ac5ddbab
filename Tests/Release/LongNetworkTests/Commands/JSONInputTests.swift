// JSON through the commands and the API, and what each reader does with input that has no end.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct JSONInputTests {
    private let devnet: Devnet
    private let future: (name: String, mark: Int, low: String)

    init() throws {
      devnet = try Devnet.current()
      future = try devnet.future()
    }

    @Test func submitTakesNumbersAndRefusesDuplicates() {
      func submit(_ fields: String) -> Program.Result {
        let order = #""type": "place", "instrument": "\#(future.name.lowercased())", "side": "buy", "quantity": 2e-2"#
        return devnet.ask(
          ["submit", "-", "--key", devnet.keyPath("bob")], input: #"{"actions": [{\#(order), \#(fields)}]}"#)
      }
      let doubled = submit(#""price": \#(future.low), "price": 1"#)
      #expect(doubled.code == 1 && doubled.error.contains("duplicate key \"price\""), doubled.summary)
      #expect(devnet.ask(["query", "account", "bob"]).json["orders"].list.isEmpty)
      let placed = submit(#""price": \#(future.low)"#)
      let order = devnet.ask(["query", "order", placed.json["orders"][0]["id"].text]).json["order"]
      #expect(order["price"].text == future.low + ".000000" && order["remaining"].text == "0.020", placed.summary)
    }

    @Test func whatIfTakesNumbersAndAnyCase() {
      let fields = #""cash": 9007199254.740993, "moves": [{"underlying": "btc", "spot": -1e-1}]"#
      let before = devnet.ask(["query", "account", "alice"]).json["balances"]["USD"].decimal ?? 0
      let command = devnet.ask(["query", "margin", "alice", "--what-if", "-"], input: "{\(fields)}")
      let body = #"{"account": "\#(devnet.account("alice"))", \#(fields)}"#
      let answer = devnet.api(0).post("/v1/margin/what-if", Array(body.utf8))
      for json in [command.json, answer.json] {
        let after = json["balances"]["USD"].decimal ?? 0
        #expect("\(after - before)" == "9007199254.740993", "\(command.summary) \(answer.summary)")
      }
      let broken = devnet.ask(["query", "margin", "alice", "--what-if", "-"], input: "{\n\"moves\": [{\"spto\": 1}]}")
      #expect(broken.code == 1 && broken.error.contains("line 2, column 11: moves[0].underlying is missing"))
    }

    /// The first body has the form that the direct path serves, up to its second key.
    @Test(arguments: [
      ("/v1/transactions", #"{"transaction":"01","transaction":"02"}"#, "duplicate key \"transaction\""),
      ("/v1/transactions", String(repeating: "[", count: 100_000), "limit of 64 levels"),
      ("/v1/margin/what-if", "{\n'cash': 1}", "line 2, column 1: expected a key in double quotes"),
      ("/v1/margin/what-if", "{}", "account is missing"),
      ("/v1/test/observations", #"{"prices": [], "prices": []}"#, "duplicate key \"prices\""),
    ]) func badBodiesAreExplained(path: String, body: String, message: String) {
      let answer = devnet.api(0).post(path, Array(body.utf8))
      #expect(answer.status == 400 && answer.json["error"]["message"].text.contains(message), answer.summary)
    }

    @Test func endlessAndOversizedInputIsRefused() throws {
      let (huge, socket) = (devnet.folder.path("huge"), ["--socket", devnet.socket(0)])
      devnet.folder.write("huge", "{")
      #expect(truncate(huge, 1 << 36) == 0)
      let zero = String(repeating: "0", count: 64)
      let commands = [
        ["submit", "FILE"] + socket, ["query", "margin", "alice", "--what-if", "FILE"] + socket,
        ["genesis", "check", "FILE"], ["verify", "FILE", "--chain", zero, "--group-key", devnet.groupKey],
        ["key", "import", "k", "FILE"], ["start", "--check", "--config", "FILE"],
        ["cancel", "1", "--key", "FILE"] + socket, ["rfq", "show", "FILE"] + socket,
      ]
      for command in commands {
        for file in ["/dev/zero", huge] {
          let result = devnet.run(command.map { $0 == "FILE" ? file : $0 })
          #expect(result.code == 1 && result.error.contains("longer than the limit"), "\(command) \(result.summary)")
        }
      }
      let program = try #require(Program.path)
      let feed = Program.runTool(["sh", "-c", "\"$0\" oracle publish --socket \"$1\" < /dev/zero", program, socket[1]])
      #expect(feed.code == 1 && feed.error.contains("line 1 of standard input has no end"), feed.summary)
    }
  }

  /// Files that once failed, each with the result of its clean twin or a precise error.
  @Suite(.serialized, .enabled(if: getenv("NOVATION_SHARED") != nil, "set NOVATION_SHARED"))
  struct SharedJSONInputTests {
    private func path(_ name: String) -> String {
      "\(ProcessInfo.processInfo.environment["NOVATION_SHARED"] ?? "")/inputs/\(name)"
    }

    @Test func everyListedFileGivesItsResult() throws {
      let devnet = try Devnet(["--validators", "1", "--clock-start", "2026-03-25T09:00:00Z"], nodes: 1)
      defer { devnet.tearDown() }
      _ = try devnet.future()
      func submit(_ name: String) -> Program.Result { devnet.ask(["submit", path(name), "--key", "bob"]) }
      for name in ["submit.json", "submit-numbers.json"] {
        let placed = submit(name)
        let order = devnet.ask(["query", "order", placed.json["orders"][0]["id"].text]).json["order"]
        #expect(order["price"].text == "1250.000000" && order["quantity"].text == "0.500", placed.summary)
      }
      #expect(submit("submit-duplicate-key.json").error.contains("line 10, column 7: duplicate key \"price\""))
      #expect(submit("submit-comment.json").error.contains("line 1, column 1: expected a JSON value"))
      let genesis = devnet.run(["genesis", "check", path("genesis-missing-comma.json")])
      #expect(genesis.error.contains("line 14, column 3: expected a comma"), genesis.summary)

      // The index moves, so the three answers must come from one price.
      var answers: [JSON] = []
      let isAlike = Moment.wait {
        answers = ["whatif.json", "whatif-numbers.json", "whatif-lower-case.json"].map {
          devnet.ask(["query", "margin", "alice", "--what-if", path($0)]).json["after"]
        }
        return answers[0] != .null && answers.allSatisfy { $0 == answers[0] }
      }
      #expect(isAlike, "\(answers)")

      let line = TemporaryFolder.contents(of: path("feed-float.jsonl"))
      let isTaken = Moment.wait {
        let now = "\"time\": \(Int64(Date().timeIntervalSince1970 * 1000))"
        devnet.ask(["oracle", "publish"], input: line.replacing(/"time": \d+/, with: now))
        // The engine keeps the index to 0.001 USD.
        return devnet.api(0).get("/v1/oracle?consistency=local").body.contains("100000.666000")
      }
      #expect(isTaken)
    }
  }
}
