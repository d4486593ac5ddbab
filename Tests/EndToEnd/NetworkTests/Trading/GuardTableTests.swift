// The table of guards, against the Swift library. test_guard_table.py runs it against the command, Python and ccxt.

import Foundation
import NovationClient
import Synchronization
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct GuardTableTests {
    private typealias Outcome = (name: String, text: String)

    private enum Phase { case beforeJump, failing, working }

    private static let call: String = "ETH-24JUN26-3850-C"
    private let table: JSON

    init() throws {
      table = try #require(JSON.parse(TemporaryFolder.contents(of: PackageRoot.path("Tests/EndToEnd/guards.json"))))
    }

    @Test func theManualListsEveryGuard() throws {
      let page = TemporaryFolder.contents(of: PackageRoot.path("docs/spec/market/order-entry.md"))
      let section = try #require(page.components(separatedBy: "\n## ").first { $0.hasPrefix("Typing errors") })
      let listed = section.matches(of: /\n\| \*\*(.+?)\*\*/).map { String($0.1) }
      #expect(Set(listed) == Set(table["rows"].list.map { $0["guard"].text }))
    }

    @Test func theLibraryFollowsTheTable() async throws {
      let devnet = try Devnet(["--validators", "1", "--clock-start", "2026-03-25T09:00:00Z"], nodes: 1)
      defer { devnet.tearDown() }
      try #require(
        Moment.wait {
          !devnet.api(0).get("/v1/sealing").json["key"].text.isEmpty
            && !devnet.api(0).get("/v1/instruments/\(Self.call)").json["instrument"]["markPrice"].text.isEmpty
        })
      let legs = table["legs"].members.flatMap { ["--leg", "\($0.key):\($0.value.rendered)"] }
      let combo = devnet.ask(["combo", "create", "--key", devnet.keyPath("bob")] + legs).json["combos"][0].text
      let names = table["names"].members.map { ($0.key, $0.value.text) } + [("$COMBO", combo)]
      for (number, template) in table["rows"].list.enumerated() where Self.isForLibrary(template) {
        let values = names + [("$ID", String(number + 1)), ("$OVERRIDE", "allowsFarPrices")]
        let row = try #require(JSON.parse(values.reduce(template.rendered) { $0.replacing($1.0, with: $1.1) }))
        try await place(row["book"].list, by: "maker1", on: devnet)
        try await place(row["own"].list, by: "alice", on: devnet)
        let outcome = try await send(row, on: devnet)
        #expect(
          outcome.name == row["outcome"].text && row["says"].list.allSatisfy { outcome.text.contains($0.text) },
          "\(row["guard"].text): \(row["case"].text): \(outcome)")
        if outcome.name != "refused" || row["book"] != .null || row["own"] != .null { try await clear(devnet) }
      }
      try await expectNoReadForEachOrder(on: devnet)
      try await expectFirstReceiptForRetry(on: devnet)
      try await expectNoRefusalOnOldMarks(on: devnet)
    }

    /// The library has neither market orders nor firm quotes.
    private static func isForLibrary(_ row: JSON) -> Bool {
      !row["not"].list.contains(.string("swift"))
        && !["market", "firmQuote", "takeQuote"].contains(row["action"]["type"].text)
    }

    private func expectFirstReceiptForRetry(on devnet: Devnet) async throws {
      let seller = try await trader("maker1", at: devnet.socket(0), devnet)
      var buyer = try await trader("maker2", at: devnet.socket(0), devnet)
      let generous: [TradeAction] = [.place(.buy, 1, of: Self.call, at: 3650, timeInForce: .immediateOrCancel)]
      let asks: [TradeAction] = [.place(.sell, 1, of: Self.call, at: 400), .place(.sell, 1, of: Self.call, at: 3000)]
      _ = try await Self.atFreshPrices { try await seller.submit(asks) }
      buyer.allowsFarPrices = true
      let first = try await Self.atFreshPrices { try await buyer.submit(generous, clientID: 41) }
      buyer.allowsFarPrices = false
      let second = try await buyer.submit(generous, clientID: 41)
      #expect(first.fills.count == 1 && second.height == first.height)

      // A restarted program cannot know that it is a retry.
      let restarted = try await trader("maker2", at: devnet.socket(0), devnet)
      let refusal = await #expect(throws: NovationError.self) { try await restarted.submit(generous, clientID: 41) }
      #expect(String(describing: refusal).contains("an earlier attempt with this client ID is not affected"))
    }

    /// The trader remembers a mark of 10 from before a jump. First the node fails to give the new one, and then it works.
    private func expectNoRefusalOnOldMarks(on devnet: Devnet) async throws {
      let phase = Mutex<Phase>(.beforeJump)
      let proxy = try RecordingProxy(to: devnet.api(0)) { request, forward in
        guard request.path.hasPrefix("/v1/instruments") else { return forward() }
        var answer = Answer()
        switch phase.withLock({ $0 }) {
        case .beforeJump:
          answer = forward()
          answer.body = answer.body.replacing(/"markPrice": ?"[^"]*"/, with: #""markPrice":"10""#)
        case .failing: answer.status = 404
        case .working: answer = forward()
        }
        return answer
      }
      defer { proxy.stop() }
      let node = try await NodeClient(.socket(proxy.socket), groupKey: devnet.groupKey, timeout: .seconds(120))
      let sender = try Trader(node, key: TradingKey(file: devnet.keyPath("maker2")))
      let bid: TradeAction = .place(.buy, 1, of: Self.call, at: 300)
      // Two contracts make it read the list of all.
      try await sender.check([.place(.buy, 1, of: Self.call, at: 5), .place(.buy, 1, of: "ETH-24JUN26-2100-C", at: 5)])

      phase.withLock { $0 = .failing }
      let failure = await #expect(throws: NovationError.self) { try await sender.check([bid]) }
      #expect(String(describing: failure).contains("cannot be read"))
      try await sender.check([.place(.buy, 1, of: Self.call, at: 300, reduceOnly: true)])

      phase.withLock { $0 = .working }
      _ = proxy.takeRequests()
      _ = try await Self.atFreshPrices { try await sender.submitSealed([bid]) }
      #expect(!proxy.takeRequests().contains { $0.target.contains(Self.call) })
    }

    private func expectNoReadForEachOrder(on devnet: Devnet) async throws {
      let proxy = try RecordingProxy(to: devnet.api(0))
      defer { proxy.stop() }
      let maker = try await trader("maker2", at: proxy.socket, devnet)
      let unread = #expect(throws: NovationError.self) { try maker.sign([.place(.buy, 1, of: Self.call, at: 100)]) }
      #expect(String(describing: unread).contains("no recent marks"))
      _ = proxy.takeRequests()
      let start = ContinuousClock.now
      for price: FixedDecimal in [100, 110, 120] {
        let placed = try await Self.atFreshPrices {
          try await maker.submit([.place(.buy, 1, of: Self.call, at: price)])
        }
        let id = try #require(placed.orders.first).id
        _ = try await Self.atFreshPrices { try await maker.submit([.amend(order: id, price: price + 1)]) }
      }
      let reads = proxy.takeRequests().filter { $0.method == "GET" }.map(\.path)
      // A mark and an order are each remembered for five seconds.
      let renewals = 2 * Int((ContinuousClock.now - start) / .seconds(5))
      #expect(reads.first == "/v1/instruments/\(Self.call)" && reads.count <= 1 + renewals, "\(reads)")
      #expect(throws: NovationError.self) { try maker.sign([.place(.buy, 1, of: Self.call, at: 3650)]) }
    }

    private func send(_ row: JSON, on devnet: Devnet) async throws -> Outcome {
      var sender = try await trader("alice", at: devnet.socket(0), devnet)
      sender.allowsFarPrices = row["override"].flag
      let actions = [try TradeAction(json: row["action"].rendered)]
      do {
        _ = try await Self.atFreshPrices {
          try await row["sealed"].flag ? sender.submitSealed(actions) : sender.submit(actions)
        }
      } catch NovationError.invalid(let message) {
        return ("refused", message)
      } catch NovationError.rejected(let receipt) {
        return ("rejected", receipt.rejection ?? "")
      }
      return ("sent", "")
    }

    /// Cancels all orders, and trades the sender's positions back.
    private func clear(_ devnet: Devnet) async throws {
      for name in ["alice", "maker1"] {
        try await trader(name, at: devnet.socket(0), devnet).submit([.cancelAll()])
      }
      for held in devnet.api(0).get("/v1/accounts/\(devnet.account("alice"))").json["positions"].list {
        let (name, quantity) = (held["instrument"].text, held["quantity"].text)
        let mark = devnet.api(0).get("/v1/instruments/\(name)").json["instrument"]["markPrice"].text
        let sides = quantity.hasPrefix("-") ? ["sell", "buy"] : ["buy", "sell"]
        for (owner, side) in zip(["maker1", "alice"], sides) {
          let order = """
            {"type": "place", "instrument": "\(name)", "side": "\(side)", \
            "quantity": "\(quantity.trimmingPrefix("-"))", "price": "\(mark.prefix { $0 != "." })"}
            """
          try await place([try #require(JSON.parse(order))], by: owner, on: devnet)
        }
      }
    }

    private func place(_ orders: [JSON], by name: String, on devnet: Devnet) async throws {
      guard !orders.isEmpty else { return }
      var owner = try await trader(name, at: devnet.socket(0), devnet)
      owner.isStrict = false
      _ = try await Self.atFreshPrices { try await owner.submit(orders.map { try TradeAction(json: $0.rendered) }) }
    }

    /// Each has a new connection, which remembers no marks.
    private func trader(_ name: String, at socket: String, _ devnet: Devnet) async throws -> Trader {
      try await Trader(NodeClient(.socket(socket), timeout: .seconds(120)), key: TradingKey(file: devnet.keyPath(name)))
    }

    /// A busy machine can leave the node without prices for a moment.
    private static func atFreshPrices(_ submit: () async throws -> Receipt) async throws -> Receipt {
      for _ in 0..<120 {
        do {
          return try await submit()
        } catch NovationError.rejected(let receipt) where ["stalePrice", "noMark"].contains(receipt.rejection) {
          try await Task.sleep(for: .milliseconds(500))
        }
      }
      return try await submit()
    }
  }
}
