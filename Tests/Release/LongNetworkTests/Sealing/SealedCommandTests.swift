// SEAL-2 by the commands: `--sealed` trades, shows the node nothing but an envelope, and sends nothing when in doubt.

import Clearing
import Execution
import Foundation
import Primitives
import Testing
import Wire

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct SealedCommandTests {
    private let devnet: Devnet
    private let future: (name: String, mark: Int, low: String)

    init() throws {
      let devnet = try Devnet.current()
      self.devnet = devnet
      future = try devnet.future()
      try #require(Moment.wait { Self.sealingKey(devnet).count == 64 }, devnet.logs())
    }

    private static func sealingKey(_ devnet: Devnet) -> String {
      devnet.api(0).get("/v1/sealing?proof=true").json["key"].text
    }

    /// A long expiry, because a busy machine can stall a network for seconds.
    private let sealed = ["--sealed", "--seal-expiry", "60s"]

    private func order(_ side: String, _ instrument: String, _ terms: String...) -> [String] {
      ["order", "place", "--side", side, "--instrument", instrument, "--quantity", "0.1"] + terms
    }

    private var resting: [String] { order("buy", future.name, "--price", future.low) }

    private func document(_ actions: [String], _ more: String = "") -> String {
      "{\(more)\"actions\": [\(actions.joined(separator: ","))]}"
    }

    private var placement: String {
      #"{"type": "place", "instrument": "\#(future.name)", "side": "buy", "quantity": "0.001", "price": "\#(future.low)"}"#
    }

    /// Runs a command of Alice's with `--sealed --json`, on the node's own socket.
    private func direct(_ arguments: [String], input: String? = nil) -> Program.Result {
      devnet.ask(arguments + sealed + ["--key", devnet.keyPath("alice")], input: input)
    }

    /// The same through a proxy; `pin` defaults to the right group key.
    private func through(_ proxy: RecordingProxy, _ arguments: [String], pin: [String]? = nil, input: String? = nil)
      -> Program.Result
    {
      devnet.run(
        arguments + sealed + (pin ?? ["--group-key", devnet.groupKey])
          + ["--key", devnet.keyPath("alice"), "--socket", proxy.socket, "--json"], input: input)
    }

    private func expectOpened(_ result: Program.Result, sourceLocation: SourceLocation = #_sourceLocation) {
      #expect(
        result.code == 0 && result.json["sealed"]["state"].text == "opened", result.summary,
        sourceLocation: sourceLocation)
    }

    private func expectUnsent(
      _ result: Program.Result, _ proxy: RecordingProxy, code: Int32 = 1, saying text: String,
      sourceLocation: SourceLocation = #_sourceLocation
    ) {
      #expect(result.code == code && result.error.contains(text), result.summary, sourceLocation: sourceLocation)
      #expect(proxy.takeRequests().allSatisfy { $0.method == "GET" }, sourceLocation: sourceLocation)
    }

    private static func reply(_ status: Int, _ body: String) -> Answer {
      var answer = Answer()
      (answer.status, answer.body) = (status, body)
      return answer
    }

    private static func rejection(_ code: String, of bytes: [UInt8]) -> Answer {
      let hash = TransactionCheck.hash(of: bytes).hex
      let error = #"{"code": "\#(code)", "message": "No.", "hint": ""}"#
      return reply(
        422, #"{"transaction": "\#(hash)", "status": "rejected", "orders": [], "fills": [], "error": \#(error)}"#)
    }

    @Test func `SEAL-2: every kind of order trades and shows the node only an envelope`() throws {
      let proxy = try RecordingProxy(to: devnet.api(0))
      defer { proxy.stop() }
      let all = devnet.api(0).get("/v1/instruments").json["instruments"].list.filter { $0["underlying"].text == "BTC" }
      let calls = all.filter { $0["kind"].text == "call" && $0["name"].text.hasPrefix(future.name) }
      let legs = try #require(calls.count >= 2 ? calls.prefix(2).map { $0["name"].text } : nil)
      let made = devnet.ask(
        ["combo", "create", "--leg", legs[0] + ":1", "--leg", legs[1] + ":-1", "--key", devnet.keyPath("bob")])
      let combo = made.json["combos"][0].text
      #expect(devnet.place("sell", future.name, "1", at: String(future.mark), by: "maker1").code == 0)
      #expect(devnet.place("sell", combo, "1", at: "500", by: "maker1", ["--allow-far-price"]).code == 0)

      let terms = ["/v1/genesis", "/v1/certificates/latest"]
      let marks = ["/v1/accounts/" + devnet.account("alice"), "/v1/instruments", "/v1/combos", "/v1/oracle"]
      let common = marks + ["/v1/sealing", "/v1/sealing", "/v1/transactions"]
      let lists = ["/v1/instruments", "/v1/combos"]
      let cases: [(arguments: [String], before: [String], fills: Bool)] = [
        (order("buy", future.name, "--price", String(future.mark)), [], true),
        (order("buy", future.name, "--market"), lists, true),
        (["combo"] + order("buy", combo, "--price", "500").dropFirst(), [], true),
        (["combo"] + order("buy", combo, "--market").dropFirst(), lists, true),
        (order("buy", legs[0], "--volatility", "0.3"), [], false),
        (
          order("sell", future.name, "--price", String(future.mark / 2 - 500), "--stop", future.low, "--reduce-only"),
          [], false
        ),
        (resting + ["--client-id", "77"], [], false),
        (["order", "amend", "--client-id", "77", "--quantity", "0.002", "--price", future.low], [], false),
        (["order", "amend", "--client-id", "77", "--quantity", "0.001"], [], false),
        (["order", "cancel", "--client-id", "77"], [], false),
        (["cancel", "--instrument", future.name], [], false),
        (["cancel", "--instrument", future.name, "--all"], [], false),
      ]
      var sizes: Set<Int> = []
      var clientIDs: Set<UInt64?> = []
      for (arguments, before, fills) in cases {
        let result = through(proxy, arguments)
        expectOpened(result)
        #expect(result.json["fills"].list.isEmpty != fills, result.summary)
        let requests = proxy.takeRequests()
        var expected = terms + before + common
        // After its first answer, the command asks for the node's release.
        expected.insert("/v1/status", at: 1)
        #expect(requests.map(\.path) == expected, "\(arguments)")
        for request in requests {
          let names = request.target.matches(of: /[?&](\w+)=/).map(\.1)
          #expect(Set(names).isSubset(of: ["timeout", "proof", "wait", "consistency"]), "\(request.target)")
        }
        let sent = try WireReader.decode(Transaction.self, from: try #require(requests.last).body)
        #expect(sent.sealingKey?.hex == Self.sealingKey(devnet) && sent.mode == .allOrNothing)
        sizes.insert(sent.wireBytes.count)
        clientIDs.insert(sent.clientID)
      }
      #expect(sizes.count == 1, "the size must not tell one kind of order from another")
      #expect(clientIDs.count == cases.count && clientIDs.isDisjoint(with: [nil, 77]))
    }

    @Test(arguments: ["badPrice", "outsideBand", "badQuantity", "insufficientMargin", "marginCall", "badAmount"])
    func `SEAL-2: a made-up rejection draws the same requests whatever was sealed`(code: String) throws {
      let proxy = try RecordingProxy(to: devnet.api(0)) { request, forward in
        request.path == "/v1/transactions" ? Self.rejection(code, of: request.body) : forward()
      }
      defer { proxy.stop() }
      var seen: Set<[String]> = []
      for arguments in [resting, order("sell", "ETH-27MAR26", "--price", "7000"), ["cancel", "--all"]] {
        #expect(through(proxy, arguments).code == 1)
        let requests = proxy.takeRequests()
        #expect(requests.count { $0.method == "POST" } == 1)
        seen.insert(requests.map { $0.target.replacing(/timeout=\d+/, with: "") })
      }
      #expect(seen.count == 1, "\(seen)")
    }

    @Test func aRestingOrderHasItsSideOnEveryNode() {
      let receipt = direct(resting + ["--client-id", "5151", "--proven"]).json
      let order = receipt["orders"][0]
      #expect(order["side"].text == "buy" && order["clientId"].text == "5151", "\(receipt)")
      #expect(devnet.ask(["query", "transaction", receipt["transaction"].text], node: 1).json["orders"][0] == order)
      let verdict = devnet.run(
        ["verify", "-", "--chain", devnet.chain, "--group-key", devnet.groupKey, "--json"], input: receipt.rendered)
      #expect(verdict.json["unproven"].list.map { $0["field"].text } == ["orders.0.side"], verdict.summary)
    }

    @Test func anOrderThatItsOwnEnvelopeCancelsHasItsSide() {
      let cancel = #"{"type": "cancel", "instrument": "\#(future.name)"}"#
      let receipt = direct(["submit", "-"], input: document([placement, cancel])).json
      #expect(receipt["orders"][0]["side"].text == "buy", "\(receipt)")
      let stored = devnet.ask(["query", "transaction", receipt["transaction"].text], node: 1).json
      #expect(stored["orders"][0] == receipt["orders"][0])
    }

    @Test func aRejectedOrderStillNamesTheLimitThatItBroke() {
      let result = direct(order("buy", future.name, "--price", future.low + ".000001"))
      #expect(result.code == 1 && result.error.contains("the tick size is"), result.summary)
      #expect(result.json["sealed"]["state"].text == "opened", result.summary)
    }

    @Test func `SEAL-2: a key without a proof under the pin is refused`() throws {
      let (real, other) = (Self.sealingKey(devnet), devnet.account("bob"))
      let forgeries: [@Sendable (String) -> String] = [
        { $0.replacing(/"key" *: *"[0-9a-f]{64}"/, with: #""key":"\#(other)""#, maxReplacements: 1) },
        { $0.replacing(real, with: other) },
        { $0.replacing(#""proof""#, with: #""other""#) },
        { $0.replacing(/"signature" *: *"[0-9a-f]{8}/, with: #""signature":"00000000"#) },
      ]
      for forge in forgeries {
        let proxy = try RecordingProxy(to: devnet.api(0)) { request, forward in
          request.path == "/v1/sealing" ? Self.reply(200, forge(forward().body)) : forward()
        }
        defer { proxy.stop() }
        expectUnsent(through(proxy, resting), proxy, saying: "nothing was sent: the sealing key is not proven")
      }
      let proxy = try RecordingProxy(to: devnet.api(0))
      defer { proxy.stop() }
      expectUnsent(through(proxy, resting, pin: ["--group-key", other]), proxy, saying: "not under the trusted")
      expectUnsent(through(proxy, resting, pin: []), proxy, code: 2, saying: "--group-key or NOVATION_GROUP_KEY")
    }

    @Test func thePinCanComeFromATrustFileOrTheEnvironment() throws {
      let proxy = try RecordingProxy(to: devnet.api(0))
      defer { proxy.stop() }
      let trust = devnet.folder.path("trust.json")
      expectUnsent(through(proxy, resting, pin: ["--trust", trust]), proxy, saying: "creates a trust file")
      let verified = devnet.run(
        ["verify", "-", "--trust", trust, "--chain", devnet.chain, "--group-key", devnet.groupKey],
        input: devnet.ask(["query", "sealing", "--proof"]).output)
      #expect(verified.code == 0, verified.summary)
      expectOpened(through(proxy, resting, pin: ["--trust", trust]))
      _ = proxy.takeRequests()
      devnet.folder.write("other.json", devnet.folder.read("trust.json").replacing(devnet.chain, with: devnet.groupKey))
      expectUnsent(
        through(proxy, resting, pin: ["--trust", devnet.folder.path("other.json")]), proxy, saying: "pins the chain")

      let command =
        [try #require(Program.path)] + resting + sealed
        + ["--key", devnet.keyPath("alice"), "--socket", proxy.socket, "--json"]
      expectUnsent(Program.runTool(["NOVATION_GROUP_KEY=1"] + command), proxy, code: 2, saying: "64 hexadecimal")
      expectOpened(Program.runTool(["NOVATION_GROUP_KEY=" + devnet.groupKey] + command))
    }

    @Test func submitSealsOrdersAndNothingElse() throws {
      let proxy = try RecordingProxy(to: devnet.api(0))
      defer { proxy.stop() }
      let transfer = #"{"type": "transfer", "to": "\#(devnet.account("bob"))", "amount": "1"}"#
      expectUnsent(
        through(proxy, ["submit", "-"], input: document([placement, transfer])), proxy,
        saying: "actions[1] cannot be sealed")
      expectUnsent(
        through(proxy, ["submit", "-"], input: document(Array(repeating: placement, count: 65))), proxy,
        saying: "1 to 64 actions, not 65")

      let full = document(Array(repeating: placement, count: 64), #""clientId": 9, "#)
      let first = through(proxy, ["submit", "-"], input: full)
      expectOpened(first)
      #expect(first.json["orders"].list.count == 64 && first.json["sealed"]["fee"].text == "0.160000", first.summary)
      let envelope = Hex.encode(try #require(proxy.takeRequests().last).body)
      let again = direct(["submit", "-"], input: full)
      #expect(again.code == 4 && again.json["duplicateOf"] == first.json["transaction"], again.summary)
      let resent = devnet.ask(["submit", "-", "--sealed"], input: envelope)
      #expect(resent.code == 0 && resent.json["transaction"] == first.json["transaction"], resent.summary)

      #expect(
        devnet.run(["cancel", "--all", "--key", devnet.keyPath("alice"), "--socket", proxy.socket]).code == 0)
      let plain = Hex.encode(try #require(proxy.takeRequests().last).body)
      let signed = ["submit", "-", "--sealed", "--group-key", devnet.groupKey, "--socket", proxy.socket]
      expectUnsent(devnet.run(signed, input: plain), proxy, saying: "signed plain transaction")
      let foreign = envelope.replacing(Self.sealingKey(devnet), with: devnet.account("bob"))
      expectUnsent(devnet.run(signed, input: foreign), proxy, code: 4, saying: "not sealed to the network's")
    }

    @Test func receiptsAndTheQueryShowTheStateOfSealing() {
      let text = devnet.run(resting + sealed + ["--key", devnet.keyPath("alice"), "--socket", devnet.socket(1)])
      #expect(text.output.contains(/sealed +queued at \d+, closed at \d+, opened at \d+\n/), text.summary)
      #expect(text.output.contains(/sealing fee +0\.01 USD\n/), text.summary)

      let queued = direct(resting + ["--queued"])
      #expect(queued.code == 0 && ["queued", "opened"].contains(queued.json["sealed"]["state"].text), queued.summary)
      let hash = queued.json["transaction"].text
      #expect(Moment.wait { devnet.ask(["query", "transaction", hash]).json["sealed"]["state"].text == "opened" })

      let proven = direct(resting + ["--proven"])
      expectOpened(proven)
      let check = devnet.run(
        ["verify", "-", "--chain", devnet.chain, "--group-key", devnet.groupKey], input: proven.output)
      #expect(check.code == 0, check.summary)

      #expect(devnet.run(["status", "--socket", devnet.socket(2)]).output.contains(/sealing +available/))
      let query = devnet.run(["query", "sealing", "--socket", devnet.socket(2)])
      #expect(query.output.contains(Self.sealingKey(devnet)) && query.output.contains(/threshold +2 of/), query.summary)
    }

    @Test func aNetworkWithSealingOffRefusesAtOnceAndWorksAgainWhenItIsOn() throws {
      func setSealing(_ value: String) throws {
        func key(_ node: Int) -> [String] { ["--key", devnet.home(node) + "/identity.key"] }
        let proposed = devnet.ask(["validator", "propose", "parameter", "sealing", value] + key(0))
        try #require(proposed.code == 0, proposed.summary)
        let id = value == "0" ? "1" : "2"
        for node in 1...2 { try #require(devnet.ask(["validator", "approve", id] + key(node), node: node).code == 0) }
        try #require(Moment.wait { devnet.api(0).get("/v1/sealing").json["enabled"].flag == (value == "1") })
      }
      let proxy = try RecordingProxy(to: devnet.api(0))
      defer { proxy.stop() }
      try setSealing("0")
      expectUnsent(through(proxy, resting), proxy, saying: "has not enabled sealed orders")
      #expect(devnet.run(["query", "sealing", "--socket", devnet.socket(0)]).output.contains("unavailable"))
      try setSealing("1")
      // The command waits for the key by itself.
      expectOpened(direct(resting + ["--timeout", "3m"]))
    }
  }

  @Suite struct SealingOptionTests {
    @Test(arguments: [
      (["--group-key", String(repeating: "0", count: 64)], "--group-key needs --sealed"),
      (["--trust", "file"], "--trust needs --sealed"), (["--seal-expiry", "9s"], "--seal-expiry needs --sealed"),
      (["--queued"], "--queued needs --sealed"), (["--sealed", "--group-key", "12"], "64 hexadecimal digits"),
      (["--sealed", "--queued", "--proven"], "--queued cannot be used"),
      (["--sealed", "--seal-expiry", "4m"], "from 1s to 3m"),
      (["--sealed", "--trust", "file", "--group-key", "12"], "either --group-key or --trust"),
    ])
    func optionsThatDoNotFitAreUsageErrors(options: [String], message: String) {
      for command in [["cancel", "--all"], ["submit", "-"], ["order", "amend", "1", "--price", "1"]] {
        let result = Program.run(command + options + ["--key", "alice", "--socket", "/nonexistent/s"])
        #expect(result.code == 2 && result.error.contains(message), result.summary)
      }
    }

    @Test func aGenesisEnablesSealingWithItsTerms() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      let key = "58" + String(repeating: "66", count: 31)
      func create(_ options: String...) -> Program.Result {
        Program.run(
          [
            "genesis", "create", folder.path("g"), "--name", "n", "--custodian", key, "--listing-authority", key,
            "--force",
          ]
            + options)
      }
      for refused in [
        create("--no-sealing", "--sealing-fee", "1"), create("--no-sealing", "--sealing-window", "20ms"),
        create("--sealing-fee", "101"), create("--sealing-window", "3s"), create("--sealing-window", "20"),
      ] { #expect(refused.code == 2 && refused.error.contains("--sealing-"), refused.summary) }
      #expect(create("--sealing-fee", "0.25", "--sealing-window", "0.1s").code == 0)
      let added = Program.run(
        ["genesis", "add", folder.path("g"), "--validator", "a", "--key", key, "--address", "127.0.0.1:1"])
      #expect(added.code == 0, added.summary)
      let terms = JSON.parse(folder.read("g"))?["sealing"]
      #expect(terms == .object(["fee": .string("0.250000"), "windowMilliseconds": .number(100)]))
      #expect(Program.run(["genesis", "show", folder.path("g")]).output.contains(/sealed orders +enabled/))
    }
  }
}
