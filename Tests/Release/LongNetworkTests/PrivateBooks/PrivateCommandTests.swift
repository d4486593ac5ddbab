// A private book on a real network, through the commands that its member and client use.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct PrivateCommandTests {
    private let devnet: Devnet
    private let future: (name: String, mark: Int, low: String)

    init() throws {
      devnet = try Devnet.current()
      future = try devnet.future()
    }

    /// The client has its own node.
    private func run(_ words: String, by name: String? = nil, _ more: [String] = []) -> Program.Result {
      let key = name.map { ["--key", devnet.keyPath($0)] } ?? []
      let arguments = ["private"] + words.split(separator: " ").map(String.init) + more + key
      return Program.atFreshPrices { devnet.ask(arguments, node: name == "alice" ? 1 : 0) }
    }

    @discardableResult private func succeed(_ words: String, by name: String? = nil, _ more: [String] = []) throws
      -> JSON
    {
      let result = run(words, by: name, more)
      try #require(result.code == 0, "\(words): \(result.summary)")
      return result.json
    }

    private func cash(of name: String) -> Decimal {
      devnet.ask(["query", "account", devnet.account(name)]).json["cash"].decimal ?? .nan
    }

    @Test func `ZK-11 A client trades, checks its seat, withdraws and leaves`() throws {
      let (offer, signed) = (devnet.folder.path("offer.json"), devnet.folder.path("signed.json"))
      let before = cash(of: "alice")
      try succeed("create 7 --member bob --series \(future.name) --spacing 500ms --reserve 1000", by: "authority")
      #expect(try succeed("admit 7 --client alice", by: "bob")["seat"].integer == 0)
      #expect(run("admit 7 --client alice", by: "bob").error.contains("has a seat already"))
      try succeed("deposit 7 --amount 20000", by: "alice")

      try succeed(
        "offer 7 --client alice --leg \(future.name):0.1 --price \(future.mark)", by: "bob", ["--out", offer])
      let unasked = run("sign", by: "alice", [offer, "--out", signed])
      #expect(unasked.code == 2 && unasked.error.contains("buys") && unasked.error.contains("--yes"), unasked.summary)
      #expect(run("record", [offer]).code == 1 && !FileManager.default.fileExists(atPath: signed))
      try succeed("sign --yes", by: "alice", [offer, "--out", signed])
      try succeed("record", [signed])

      let uncovered = run("prove 7", by: "bob")
      #expect(uncovered.code == 1 && uncovered.json["refusal"].text == "shareUncovered", uncovered.summary)
      try succeed("fund 7 --amount 30000", by: "bob")
      let file = devnet.folder.path("batch.json")
      let batch = try succeed("prove 7", by: "bob", ["--out", file])
      #expect(batch["status"].text == "committed" && batch["hedge"][0]["quantity"].text == "0.100")
      let verified = devnet.run(["verify", file, "--chain", devnet.chain, "--group-key", devnet.groupKey])
      #expect(verified.code == 0, verified.summary)

      let seat = try succeed("check 7 --group-key \(devnet.groupKey)", by: "alice")
      #expect(seat["proven"].flag && seat["positions"][0]["quantity"].text == "0.100")
      let lost = run("check 7", by: "alice", ["--wallet", devnet.folder.path("elsewhere")])
      #expect(lost.code == 1 && lost.error.contains("no openings for the committed state 1"), lost.summary)

      try succeed("withdraw 7 --amount 19999", by: "alice", ["--out", signed])
      let short = run("record", [signed])
      #expect(short.code == 1 && short.error.contains("short of margin"), short.summary)
      try succeed("withdraw 7 --amount 5000", by: "alice", ["--out", signed])
      try succeed("record", [signed])
      try succeed("prove 7", by: "bob")
      #expect(cash(of: "alice") == before - 15_000)

      #expect(run("claim 7", by: "alice").error.contains("is not closed"))
      try succeed("notice 7", by: "alice")
      let owed = try #require(try succeed("open 7 --seat 0", by: "bob")["owed"].decimal)
      #expect(try succeed("prove 7", by: "bob")["hedge"][0]["quantity"].text == "-0.100")
      #expect(owed > 14_000 && cash(of: "alice") == before - 15_000 + owed)
      #expect(try succeed("status 7")["seats"].list.isEmpty)
      #expect(devnet.ask(["query", "private-book"]).json["books"].list.count == 1)
    }
  }
}
