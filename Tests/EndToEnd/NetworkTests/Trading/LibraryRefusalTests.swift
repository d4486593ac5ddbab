// What NovationClient says about a refusal, and about a stop that outlasts its position, against a real node.

import Foundation
import NovationClient
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct LibraryRefusalTests {
    private let devnet: Devnet
    private let future: (name: String, mark: Int, low: String)

    init() throws {
      devnet = try Devnet.current()
      future = try devnet.future()
    }

    private func connect() async throws -> NodeClient {
      try await NodeClient(.socket(devnet.socket(0)), chainID: devnet.chain, groupKey: devnet.groupKey)
    }

    private func trader(_ name: String) async throws -> Trader {
      try await Trader(connect(), key: TradingKey(file: devnet.keyPath(name)))
    }

    @Test func aRejectionHasItsSentenceAndFigures() async throws {
      let alice = try await trader("alice")
      let price = try #require(FixedDecimal("\(future.mark - 100).3"))
      let error = await #expect(throws: NovationError.self) {
        try await alice.submit([.place(.buy, 1, of: future.name, at: price)])
      }
      guard case .rejected(let receipt) = try #require(error) else { throw try #require(error) }
      #expect(receipt.rejection == "badPrice" && receipt.figures?.tick == "0.5" && receipt.figures?.markPrice != nil)
      for part in [receipt.message, receipt.hint, "tick size of 0.5"] {
        #expect(error?.description.contains(try #require(part)) == true)
      }
    }

    @Test func aDelegatedKeyThatActsForItselfIsToldItsOwner() async throws {
      let (node, owner) = try await (connect(), trader("alice").address)
      let key = try TradingKey(seed: Array(repeating: 88, count: 32))
      let given = devnet.ask([
        "key", "delegate", key.publicKey, "--order-notional", "unlimited", "--for", "1d", "--key",
        devnet.keyPath("alice"),
      ])
      #expect(given.code == 0, given.summary)
      let bot = try Trader(node, key: key)
      let plain = await #expect(throws: NovationError.self) { try await bot.submit([.cancelAll()]) }
      let proven = await #expect(throws: NovationError.self) { try await bot.submit([.cancelAll()], withProof: true) }
      let read = await #expect(throws: NovationError.self) { try await node.account(key.address) }
      let warning = try await node.events(of: key.address).warning
      for text in [plain?.description, proven?.description, read?.description, warning] {
        #expect(text?.contains(owner) == true && text?.lowercased().contains("deposit") == false, "\(text ?? "")")
      }
      #expect(try await node.events(of: owner).warning == nil)
    }

    @Test func aStopForAnEntryIsReduceOnlyAndMustSaySoWhereTheAccountCannotBeRead() async throws {
      let maker = try await trader("maker2")
      let price = try #require(FixedDecimal(String(future.mark - 2_000)))
      let stop = try TradeAction(
        json: """
          {"type": "trigger", "instrument": "\(future.name)", "side": "sell", "quantity": "0.1",
           "price": "\(future.mark - 6_000)", "trigger": {"when": "atOrBelow", "level": "\(future.mark - 5_000)"}}
          """)
      try await maker.submit([.place(.buy, "0.1", of: future.name, at: price), stop])
      let waiting = devnet.ask(["query", "account", "maker2"]).json["triggers"].list
      #expect(waiting.map { $0["reduceOnly"] } == [.bool(true)])
      let unsigned = #expect(throws: NovationError.self) { try maker.sign([stop]) }
      let unsealed = await #expect(throws: NovationError.self) { try await maker.submitSealed([stop]) }
      #expect([unsigned, unsealed].allSatisfy { $0?.description.contains("what the trigger is for") == true })

      let id = try #require(UInt64(waiting.first?["id"].text ?? ""))
      try await maker.submit([.amend(order: id, level: price - 3_500), .cancelAll(in: future.name)])
      let left = devnet.ask(["query", "account", "maker2"]).json
      #expect(left["orders"].list.isEmpty && left["triggers"][0]["level"].text == "\(future.mark - 5_500).000000")
      #expect(try await maker.submit([.cancelAll(in: future.name, includingTriggers: true)]).orders.map(\.id) == [id])
      try await maker.submit([.cancelAll()])
    }

    @Test func closingAPositionNamesAStopThatOutlastsIt() async throws {
      let (maker, bob) = try await (trader("maker1"), trader("bob"))
      let mark = try #require(FixedDecimal(String(future.mark)))
      try await maker.submit([.quote([Quote(future.name, bid: (mark - 100, 1), ask: (mark + 100, 1))])])
      #expect(try await bob.submit([.place(.buy, "0.1", of: future.name, at: mark + 100)]).stopWarnings.isEmpty)
      let level = String(future.mark - 5_000)
      let stop = devnet.place(
        "sell", future.name, "0.1", at: String(future.mark - 6_000), by: "bob", node: 0,
        ["--stop", level, "--no-reduce-only"])
      let id = try #require(UInt64(stop.json["orders"][0]["id"].text), stop.summary)
      let closed = try await bob.submit([.place(.sell, "0.1", of: future.name, at: mark - 100)], withProof: true)
      #expect(closed.stopWarnings.map(\.kind) == [.remains] && closed.stopWarnings.first?.orders == [id])
      let opened = try await bob.submit([.place(.buy, "0.1", of: future.name, at: mark + 100)])
      #expect(opened.stopWarnings.map(\.kind) == [.applies])
    }
  }
}
