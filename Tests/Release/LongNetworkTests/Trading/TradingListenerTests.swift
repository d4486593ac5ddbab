// What the trading listener serves and refuses, and its limits for each client.

import Clearing
import Foundation
import Primitives
import Sodium
import Testing
import Wire

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, TradingDevnetTrait(observers: 2)) struct TradingListenerTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet.current() }

    private func signed(_ actions: [Action], by key: SigningKey, for account: String? = nil) throws -> [UInt8] {
      let now = Timestamp(Date().timeIntervalSince1970 * 1e9)
      var transaction = Transaction(
        chain: try #require(Digest(hex: devnet.chain)), signer: key.publicKey,
        account: account.flatMap { AccountID(hex: $0) }, nonce: Nonce.make(time: now, random: SecureRandom.uint64()),
        expiry: now + 120 * Duration64.second, actions: actions)
      transaction.signature = key.sign(transaction.signingBytes)
      return transaction.wireBytes
    }

    /// A new route fails here until it is either allowed or named as an operators' route.
    @Test func everyRouteIsPublicOrForOperators() throws {
      let operators: Set = ["/metrics", "/v1/accounts", "/v1/tuning", "/v1/validators/refusal"]
      let absent: Set = [
        "/v1/oracle/feeds", "/v1/oracle/lines", "/v1/duties", "/v1/risk/stress", "/v1/test/observations",
        "/v1/invitation",
      ]
      let paths = try OpenAPI().document["paths"]
      #expect(operators.union(absent).isSubset(of: paths.keys))
      for (number, path) in paths.keys.sorted().enumerated() where path != "/v1/stream" {
        let client = RemoteClient(devnet, from: UInt8(100 + number))
        let answer = try client.ask(path.replacing(/\{\w+\}/, with: "1"), body: paths[path]["get"] == .null ? [] : nil)
        #expect((answer.status == 403 && answer.code == "operatorOnly") == operators.contains(path), "\(path)")
        #expect(answer.body.contains("no such resource") == absent.contains(path), "\(path)")
      }
      for target in ["//metrics", "/metrics/", "/v1/../metrics", "/%6detrics", "/v1/status/../tuning"] {
        #expect([403, 404].contains(try RemoteClient(devnet, from: 2).ask(target).status), "\(target)")
      }
    }

    @Test func theStatusLeavesOutWhatConcernsOperators() throws {
      let (own, remote) = (devnet.api(0).status, try RemoteClient(devnet, from: 3).ask("/v1/status").json)
      #expect(own.keys.subtracting(remote.keys) == ["shares", "safeToStop", "ledger"])
      #expect(remote["chainId"].text == devnet.chain && remote["warnings"] == .array([]))
    }

    @Test func pricesAndOperatorsActionsAreRefusedWhoeverSignsThem() throws {
      let validator = try SigningKey.read(devnet.home(0) + "/identity.key")
      let custodian = try SigningKey.read(devnet.keyPath("custodian"))
      let deposit = Deposit(account: try #require(AccountID(hex: devnet.account("bob"))), amount: 1, reference: .zero)
      let cases: [(SigningKey, [Action])] = [
        (validator, [.observe(Observation(round: 1, prices: [], surfaces: []))]), (validator, [.approveChange(1)]),
        (validator, [.cancel(.all), .postBond(amount: 1)]), (custodian, [.deposit(deposit)]),
      ]
      for (key, actions) in cases {
        let bytes = try signed(actions, by: key)
        let answer = try RemoteClient(devnet, from: 4).ask("/v1/transactions", body: bytes)
        #expect(answer.status == 403 && answer.code == "operatorOnly", answer.summary)
        #expect(devnet.api(0).get("/v1/transactions/" + Blake2b.hash(bytes).hex).status == 404)
      }
    }

    @Test(arguments: [0, 1]) func onlyOwnersAndDelegatesReachTheLedger(node: Int) throws {
      let client = RemoteClient(devnet, node: node, from: 5)
      let (alice, bot) = (try SigningKey.read(devnet.keyPath("alice")), SigningKey.generate())
      func send(_ bytes: [UInt8]) throws -> Answer { try client.ask("/v1/transactions", body: bytes) }
      #expect(try send(signed([.cancel(.all)], by: bot)).code == "unknownAccount")
      let delegated = try signed([.cancel(.all)], by: bot, for: devnet.account("alice"))
      let early = try send(delegated)
      #expect(early.status == 409 && early.code == "notAuthorized", early.summary)
      let delegation = Delegation(key: bot.publicKey, scope: .cancel, until: Height(devnet.api(0).height + 10_000))
      #expect(try send(signed([.delegate(delegation)], by: alice)).status == 200)
      let receipt = try send(delegated)
      #expect(receipt.json["status"].text == "final", receipt.summary)
      #expect(try send(signed([.revoke(bot.publicKey)], by: alice)).status == 200)
      #expect(try send(delegated).json["height"] == receipt.json["height"], "ANSWER-1")
    }

    @Test func anObserverForwardsLessThanAValidatorTakes() throws {
      let alice = try SigningKey.read(devnet.keyPath("alice"))
      // More than the 100 KiB that a client may forward at once, and less than its 200 KiB of transactions.
      let withdrawal = Action.withdraw(amount: -1, destination: Array(repeating: 0x78, count: 128))
      let large = try signed(Array(repeating: withdrawal, count: 880), by: alice)
      #expect(try RemoteClient(devnet, node: 2, from: 7).ask("/v1/transactions", body: large).status == 422)
      let refusal = try RemoteClient(devnet, node: 2, from: 7).exhaust("/v1/transactions", body: large)
      #expect(refusal.body.contains("(forwarded)"), refusal.summary)
      // OBS-11: the first observer is a gateway, where the client's own limit is the only one.
      #expect(Moment.wait { devnet.api(1).metric("novation_gateway_allowance") == 5000 })
      #expect(devnet.api(2).metric("novation_gateway_allowance") == 0)
      let own = try RemoteClient(devnet, node: 1, from: 7).exhaust("/v1/transactions", body: large)
      #expect(own.body.contains("(transactions)"), own.summary)
    }

    @Test func aClientHasTwoScansAtOnce() throws {
      let client = RemoteClient(devnet, from: 8)
      let target = "/v1/accounts/\(devnet.account("alice"))/survival?consistency=causal&atLeast=1000000000"
      var waiting = [try client.open(target), try client.open(target)]
      func scans() -> Double? { devnet.api(0).metric(#"novation_trading_in_use{limit="scans"}"#) }
      try #require(Moment.wait { scans() == 2 })
      #expect(try client.ask("/v1/events").body.contains("(scans)"))
      #expect(try client.ask("/v1/status").status == 200)
      waiting.removeAll()
      #expect(Moment.wait { scans() == 0 })
    }

    @Test func aLargeBodyIsRefusedBeforeItIsSent() throws {
      for target in ["/v1/transactions", "/v1/margin/what-if"] {
        let socket = try RemoteClient(devnet, from: 6).connect()
        socket.send(
          "POST \(target) HTTP/1.1\r\nHost: n\r\nContent-Type: application/json\r\nContent-Length: 300000\r\n\r\n")
        #expect(Answer(socket.receive(seconds: Socket.beforeIdleTimeout) { $0.last == 0x0a }.bytes).status == 413)
      }
    }
  }

  @Suite(
    .serialized,
    TradingDevnetTrait(
      settings: """
        client_requests_per_second = 2
        client_transactions_per_second = 1
        client_pending_requests = 2
        client_connections = 3
        client_streams = 1
        request_timeout = "1s"
        """))
  struct ClientLimitTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet.current() }

    private func inUse(_ limit: String) -> Double? {
      devnet.api(0).metric("novation_trading_in_use{limit=\"\(limit)\"}")
    }

    private func expectRefusal(_ answer: Answer, by limit: String, location: SourceLocation = #_sourceLocation) {
      #expect(
        answer.status == 429 && answer.isError && answer.body.contains("(\(limit))"), answer.summary,
        sourceLocation: location)
      #expect(answer.headers["retry-after"].flatMap { Int($0) } ?? 0 >= 1, sourceLocation: location)
      let counted = devnet.api(0).metric("novation_trading_refusals_total{limit=\"\(limit)\",scope=\"client\"}")
      #expect(counted ?? 0 >= 1, sourceLocation: location)
    }

    @Test func aClientOverItsRateHoldsUpNeitherOthersNorItsOwnOrders() throws {
      let future = try devnet.future()
      let order = try Sealer(devnet, "alice", instrument: future.name).order(.buy, at: future.mark / 2, sealedTo: nil)
      let greedy = RemoteClient(devnet, from: 10)
      expectRefusal(try greedy.exhaust("/healthz"), by: "requests")
      #expect(try greedy.ask("/v1/transactions", body: order.bytes).status == 200)
      expectRefusal(try greedy.exhaust("/v1/transactions", body: order.bytes), by: "transactions")
      #expect(try RemoteClient(devnet, from: 11).ask("/v1/transactions", body: order.bytes).status == 200)
      #expect(devnet.api(0).send(order).status == 200)
      #expect(Moment.wait(every: 0.5) { (try? greedy.ask("/healthz").status) == 200 })
    }

    @Test func onlyATrustedProxyCanNameTheClient() throws {
      func isRefused(from source: UInt8, naming name: (Int) -> String) throws -> Bool {
        try (1...40).contains {
          try RemoteClient(devnet, from: source, forwardedFor: name($0)).ask("/healthz").status == 429
        }
      }
      #expect(try isRefused(from: 12) { "192.0.2.\($0)" })
      #expect(try !isRefused(from: 1) { "192.0.2.\($0)" })
      #expect(try isRefused(from: 1) { "192.0.2.\($0), 198.51.100.1" })
      #expect(try isRefused(from: 1) { "2001:db8::\($0)" })
      #expect(try !isRefused(from: 1) { "2001:db8:\($0)::1" })
    }

    @Test func connectionsAreLimitedAndFreed() throws {
      let client = RemoteClient(devnet, from: 13)
      try #require(Moment.wait { inUse("connections") == 0 })
      var held = try (0..<3).map { _ in try client.connect() }
      try #require(Moment.wait { inUse("connections") == 3 })
      expectRefusal(try client.ask("/healthz"), by: "connections")
      #expect(try RemoteClient(devnet, from: 14).ask("/healthz").status == 200)
      held.removeAll()
      #expect(Moment.wait { inUse("connections") == 0 && inUse("excessConnections") == 0 })
      #expect(try client.ask("/healthz").status == 200)
    }

    @Test func streamsAreLimitedAndFreed() throws {
      let client = RemoteClient(devnet, from: 15)
      var streams = [try client.open("/v1/stream?topics=blocks&from=1")]
      let text = streams[0].receive { String(decoding: $0, as: UTF8.self).contains("event: block") }
      #expect(Answer(text.bytes).status == 200 && !text.isClosed)
      expectRefusal(try client.ask("/v1/stream"), by: "streams")
      #expect(!streams[0].receive(seconds: 1.5).isClosed, "request_timeout does not apply to a response")
      streams.removeAll()
      #expect(Moment.wait { inUse("streams") == 0 })
    }

    @Test func waitingRequestsAreLimitedAndFreed() throws {
      let client = RemoteClient(devnet, from: 1, forwardedFor: "203.0.113.1")
      let target = "/v1/combos?consistency=causal&atLeast=1000000000"
      var waiting = [try client.open(target), try client.open(target)]
      try #require(Moment.wait { inUse("pendingReads") == 2 })
      expectRefusal(try client.ask("/healthz"), by: "pendingReads")
      waiting.removeAll()
      #expect(Moment.wait { inUse("pendingReads") == 0 })
    }

    @Test(arguments: [
      "GET /healthz HTTP/1.1\r\nSlow: ",
      "POST /v1/transactions HTTP/1.1\r\nHost: n\r\nContent-Type: application/json\r\nContent-Length: 9000\r\n\r\n",
    ])
    func aSlowSenderIsCutOff(beginning: String) throws {
      let socket = try RemoteClient(devnet, from: 16).connect()
      socket.send(beginning)
      #expect(Moment.wait(Socket.beforeIdleTimeout) { !socket.send("x") || socket.receive(seconds: 0.1).isClosed })
    }

    @Test(.needsNginx) func clientsBehindNginxHaveLimitsOfTheirOwn() throws {
      let proxy = try Nginx(upstream: devnet.url(0))
      defer { proxy.stop() }
      func curl(from address: String, times: Int) -> String {
        Program.runTool(
          ["curl", "-4", "-si", "--noproxy", "*", "--cacert", proxy.caFile, "--interface", address]
            + (0..<times).flatMap { [$0 == 0 ? "-HX-Forwarded-For: 127.0.0.21" : "-s", proxy.url + "/healthz"] }
        ).output
      }
      let greedy = curl(from: "127.0.0.20", times: 40)
      #expect(greedy.contains("HTTP/1.1 429") && greedy.contains(/(?i)retry-after: \d/), "\(greedy.suffix(600))")
      #expect(curl(from: "127.0.0.21", times: 1).hasPrefix("HTTP/1.1 200"), proxy.log)
      // A command that is refused waits and asks again.
      _ = curl(from: "127.0.0.1", times: 40)
      let status = devnet.run(["status", "--json"] + proxy.options)
      #expect(status.json["chainId"].text == devnet.chain, status.summary)
    }
  }
}
