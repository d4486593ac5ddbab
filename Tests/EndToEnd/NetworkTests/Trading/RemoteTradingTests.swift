// The command line with --node, through nginx with TLS, and against a node that lies.

import Clearing
import Foundation
import NovationClient
import Primitives
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .needsNginx, TradingDevnetTrait()) final class RemoteTradingTests {
    private let devnet: Devnet
    private let proxy: Nginx
    private let future: (name: String, mark: Int, low: String)
    private let pin: [String]

    init() throws {
      let devnet = try Devnet.current()
      self.devnet = devnet
      future = try devnet.future()
      try #require(Moment.wait { devnet.api(0).get("/v1/sealing?proof=true").json["key"].text != "" })
      pin = ["--group-key", devnet.groupKey]
      proxy = try Nginx(upstream: devnet.url(0))
    }

    deinit { proxy.stop() }

    private func order(_ side: String = "buy", at price: String? = nil, by key: String = "alice") -> [String] {
      ["order", "place", "--side", side, "--instrument", future.name, "--quantity", "0.01"]
        + ["--price", price ?? future.low, "--key", devnet.keyPath(key)]
    }

    private func run(_ arguments: [String], through other: Nginx? = nil) -> Program.Result {
      devnet.run(arguments + (other ?? proxy).options + ["--json"])
    }

    private func expect(
      _ result: Program.Result, _ code: Int32, _ text: String, location: SourceLocation = #_sourceLocation
    ) {
      #expect(
        result.code == code && (result.error + result.output).contains(text), result.summary, sourceLocation: location)
    }

    /// Runs a command against a node whose answers `lie` changes. Returns the result, and whether a transaction was sent.
    private func deceived(_ arguments: [String], on path: String, _ lie: @escaping @Sendable (Answer) -> String) throws
      -> (result: Program.Result, wasSent: Bool)
    {
      let liar = try RecordingProxy(to: devnet.api(0)) { request, forward in
        var answer = forward()
        if request.path.hasPrefix(path) { answer.body = lie(answer) }
        return answer
      }
      defer { liar.stop() }
      let front = try Nginx(upstream: "unix:" + liar.socket)
      defer { front.stop() }
      return (run(arguments, through: front), liar.takeRequests().contains { $0.path == "/v1/transactions" })
    }

    private func isUnknown(_ call: () async throws -> Void) async -> Bool {
      do {
        try await call()
      } catch {
        if case .outcomeUnknown? = error as? NovationError { return true }
      }
      return false
    }

    @Test func ordersTradeAndAreStreamed() throws {
      let watcher = try Program.process(["trades", "--watch", "--count", "1", "--json"] + proxy.options)
      let output = Pipe()
      watcher.standardOutput = output
      try watcher.run()
      defer { if watcher.isRunning { kill(watcher.processIdentifier, SIGKILL) } }
      // A trade that precedes the subscription is not streamed, so there may be several.
      let wasStreamed = Moment.wait(every: 0.3) {
        guard watcher.isRunning else { return true }
        expect(run(order("sell", at: String(future.mark), by: "maker1")), 0, "final")
        let taken = run(order(at: String(future.mark)) + pin + ["--proven"])
        #expect(taken.code == 0 && taken.json["fills"].list.count == 1 && taken.json["proof"] != .null, taken.summary)
        return false
      }
      try #require(wasStreamed, proxy.log)
      let line = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
      #expect(watcher.terminationStatus == 0 && line.contains(future.name), "\(line)")
    }

    @Test func queriesWork() {
      let alice = devnet.keyPath("alice")
      let commands = [
        ["status"], ["book", future.name], ["chain", "BTC"], ["query", "account", alice, "--proof"],
        ["query", "margin", alice], ["order", "list", "--key", alice], ["order", "history", "--key", alice],
        ["validator", "list"], ["reliability"], ["top", "--once"], ["query", "certificate", "latest"],
      ]
      for command in commands { expect(run(command), 0, "{") }
      expect(devnet.run(["export", "trades"] + proxy.options), 0, "instrument")
      expect(devnet.run(["status"] + proxy.options), 0, "in sync")
    }

    @Test func sealingNeedsAPin() {
      let sealed = order() + ["--sealed", "--seal-expiry", "60s"]
      expect(run(sealed), 2, "--sealed needs a group key")
      expect(run(sealed + pin + ["--proven"]), 0, "opened")
    }

    @Test func theEnvironmentNamesTheNodeButNoDevnetKeys() throws {
      let environment = [
        "HOME=" + devnet.folder.directory, "NOVATION_NODE=" + proxy.url, "NOVATION_CA_FILE=" + proxy.caFile,
        "NOVATION_SOCKET=" + devnet.socket(0),
      ]
      func run(_ arguments: [String], _ more: String...) throws -> Program.Result {
        Program.runTool(environment + more + [try #require(Program.path)] + arguments)
      }
      let transfer = ["transfer", "--amount", "1", "--key", devnet.keyPath("alice"), "--to"]
      expect(try run(transfer + [devnet.account("bob")]), 0, "final")
      expect(try run(transfer + ["bob"]), 1, "no key named")
      expect(try run(transfer + ["bob", "--socket", devnet.socket(0)]), 0, "final")
      expect(try run(order(), "NOVATION_GROUP_KEY=" + devnet.account("bob")), 1, "nothing was sent")
      expect(try run(["status"], "NOVATION_CA_FILE=", "SSL_CERT_FILE=" + proxy.caFile), 0, "in sync")
    }

    @Test func operatorsCommandsNeedTheSocket() throws {
      let key = ["--key", devnet.home(0) + "/identity.key"]
      let commands = [
        ["oracle", "publish"], ["tune", "status"], ["validator", "safe-to-stop"], ["validator", "approve", "1"] + key,
        ["validator", "bond", "post", "1"] + key, ["validator", "retire"] + key,
      ]
      let environment = ["NOVATION_NODE=" + proxy.url, "NOVATION_CA_FILE=" + proxy.caFile, try #require(Program.path)]
      for command in commands {
        expect(run(command), 2, "--node")
        expect(Program.runTool(environment + command), 2, "is for operators")
      }
      expect(run(["status", "--socket", devnet.socket(0)]), 2, "either --node or --socket")
      expect(devnet.run(["status", "--node", "localhost:\(proxy.port)"]), 2, "must start with https://")
      expect(devnet.run(["status", "--node", proxy.url, "--ca-file", devnet.keyPath("bob")]), 2, "PEM")
    }

    @Test func nothingIsSentToAServerThatIsNotAuthenticated() throws {
      let cases: [(Nginx.Certificate, String)] = [
        (.expired, "expired at"), (.otherHost, "not valid for localhost"), (.addressOnly, "not valid for localhost"),
      ]
      for (certificate, reason) in cases {
        let other = try Nginx(upstream: devnet.url(0), certificate: certificate)
        defer { other.stop() }
        expect(run(order(), through: other), 3, reason)
        expect(devnet.run(["status", "--node", proxy.url, "--ca-file", other.caFile]), 3, "trusted authority")
      }
      let signed = try Sealer(devnet, "alice", instrument: future.name).order(.buy, at: future.mark / 2, sealedTo: nil)
      expect(devnet.run(["submit", "-", "--node", proxy.url], input: Hex.encode(signed.bytes)), 3, "--ca-file")
      for host in ["127.0.0.1"] + (Nginx.hasIPv6 ? ["[::1]"] : []) {
        expect(
          devnet.run(["status", "--node", "https://\(host):\(proxy.port)/", "--ca-file", proxy.caFile]), 0, "in sync")
      }
    }

    @Test func aWrongURLOrABrokenProxyIsExplained() throws {
      expect(devnet.run(["status", "--node", "http://localhost:\(proxy.port)"]), 1, "use https://")
      expect(devnet.run(["status", "--node", devnet.url(0).replacing("http", with: "https")]), 3, "does not use TLS")
      expect(devnet.run(["status", "--node", devnet.url(0) + "/base"]), 1, "GET /base/v1/status")
      let orphan = try Nginx(upstream: "127.0.0.1:\(Socket.freePort())")
      defer { orphan.stop() }
      expect(run(order(), through: orphan), 3, "status 502")
      let signed = try Sealer(devnet, "alice", instrument: future.name).order(.buy, at: future.mark / 2, sealedTo: nil)
      expect(
        devnet.run(["submit", "-", "--no-proven"] + orphan.options, input: Hex.encode(signed.bytes)), 4, "unknown")
    }

    @Test func aNodeCannotExchangeUnderlyings() throws {
      let exchanged: @Sendable (Answer) -> String = { $0.body.replacing(#"["BTC","ETH"]"#, with: #"["ETH","BTC"]"#) }
      let sell = order("sell", at: String(future.mark * 2))
      for command in [sell, sell + pin] {
        let result = try deceived(command, on: "/v1/genesis", exchanged).result
        #expect(result.json["orders"][0]["instrument"].text == future.name, result.summary)
      }
      let forgeries: [@Sendable (Answer) -> String] = [
        { $0.body.replacing("03000000425443", with: "03000000584254") },
        { $0.body.replacing(#""bytes""#, with: #""b""#) },
      ]
      for forge in forgeries {
        let (result, wasSent) = try deceived(sell + pin, on: "/v1/genesis", forge)
        #expect(result.code == 1 && result.error.contains("prove") && !wasSent, result.summary)
      }
    }

    @Test func aNodeCannotChooseAPriceOrAHeight() throws {
      let id = run(order(by: "bob")).json["orders"][0]["id"].text
      let key = ["--key", devnet.keyPath("bob")]
      let amend = ["order", "amend", id, "--quantity", "0.005"] + key
      let (low, mark) = (future.low, future.mark)
      let forged = try deceived(amend, on: "/v1/accounts") { $0.body.replacing("\"\(low).0", with: "\"\(mark).0") }
      // AMEND-2: the amendment names no price, so the order keeps its own.
      expect(forged.result, 0, "final")
      #expect(forged.result.json["orders"][0]["price"].text == "\(low).000000", forged.result.summary)

      let delegate = ["key", "delegate", devnet.account("maker2"), "--scope", "cancel", "--blocks", "500"] + key
      let stretched = try deceived(delegate, on: "/v1/status") {
        $0.body.replacing(#""height":"#, with: #""height":99"#)
      }
      expect(stretched.result, 0, "final")
      let until = devnet.api(0).get("/v1/accounts/" + devnet.account("bob")).json["delegations"][0]["until"].integer
      #expect((501...devnet.api(0).height + 500).contains(until))
    }

    @Test func aReceiptCannotBeForgedOrExchanged() throws {
      let proven = order()
      let transfer =
        ["transfer", "--to", devnet.account("bob"), "--amount", "1", "--key", devnet.keyPath("alice")]
        + ["--client-id", "41"]
      let earlier = run(transfer)
      expect(earlier, 0, "final")
      expect(run(transfer), 0, earlier.json["transaction"].text)
      let lies: [@Sendable (Answer) -> String] = [
        { _ in earlier.output }, { $0.body.replacing(#""open""#, with: #""filled""#) },
        { $0.body.replacing(#""proof""#, with: #""other""#) },
      ]
      for lie in lies { expect(try deceived(proven, on: "/v1/transactions", lie).result, 4, "not proven") }
      let shortened = try deceived(proven, on: "/v1/transactions") {
        JSON.object($0.json.members.filter { $0.key != "fee" }).rendered
      }
      expect(shortened.result, 0, #""fee""#)
    }

    @Test func theLibraryBelievesNoReceiptWithoutItsProof() async throws {
      let liar = try RecordingProxy(to: devnet.api(0)) { request, forward in
        var answer = forward()
        if request.path.hasPrefix("/v1/transactions") { answer.body.replace(#""proof""#, with: #""other""#) }
        return answer
      }
      defer { liar.stop() }
      let front = try Nginx(upstream: "unix:" + liar.socket)
      defer { front.stop() }
      let honest = try await NodeClient(.url(proxy.url, caFile: proxy.caFile), chainID: devnet.chain)
      let lying = try await NodeClient(
        .url(front.url, caFile: front.caFile), chainID: devnet.chain, timeout: .seconds(3))
      let signed = try Trader(honest, key: TradingKey(file: devnet.keyPath("maker2"))).sign([.lease(seconds: nil)])
      let receipt = try await honest.send(signed)
      let found = try await honest.receipt(of: signed.hash)
      #expect(found?.height == receipt.height)

      let sent = await isUnknown { _ = try await lying.send(signed) }
      let lookedUp = await isUnknown { _ = try await lying.receipt(of: signed.hash) }
      #expect(sent && lookedUp)
      let answered = try await lying.send(signed, withProof: false)
      let stored = try await lying.receipt(of: signed.hash, withProof: false)
      #expect(answered.height == receipt.height && stored?.height == receipt.height)
    }
  }
}
