// The example market maker in Python.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .needsPyNaCl) struct MarketMakerTests {
    @Test func itsEncoderMatchesTheVectors() {
      let result = Program.runTool(["python3", Package.path("Tests/EndToEnd/MarketMaker/test_market_maker.py")])
      #expect(result.code == 0, result.summary)
    }

    @Test func itStopsSellingAtItsLimitAndCancelsOnExit() throws {
      let devnet = try Devnet(["--validators", "1", "--trading"], nodes: 1)
      defer { devnet.tearDown() }
      let options = [
        "--node", devnet.url(0), "--key", devnet.keyPath("maker1"), "--count", "1", "--position-limit", "1",
      ]
      let wrong = Program.runTool(
        ["python3", MarketMaker.script, "--chain", String(repeating: "0", count: 64)] + options)
      #expect(wrong.code == 1 && wrong.error.contains("another chain"), wrong.summary)

      let maker = try MarketMaker(options + ["--chain", devnet.chain, "--spread", "0.1"])
      func ask(_ arguments: [String]) -> JSON {
        Program.run(arguments + ["--node", devnet.url(0), "--json"], home: devnet.folder.directory).json
      }
      func orders() -> [JSON] { ask(["query", "account", devnet.account("maker1")])["orders"].list }
      var bought = ""
      let hasTraded = Moment.wait {
        guard let offer = orders().first(where: { $0["side"].text == "sell" }) else { return false }
        bought = offer["instrument"].text
        let order = ["order", "place", "--side", "buy", "--quantity", "1", "--time-in-force", "ioc"]
        let terms = ["--instrument", bought, "--price", offer["price"].text, "--key", devnet.keyPath("alice")]
        return !ask(order + terms)["fills"].list.isEmpty
      }
      try #require(hasTraded, maker.summary)
      try #require(Moment.wait { maker.report["positions"][bought].text == "-1.000" }, maker.summary)
      #expect(!orders().contains { $0["instrument"].text == bought && $0["side"].text == "sell" })
      #expect(!orders().isEmpty)

      #expect(maker.stop() == 0, maker.summary)
      #expect(orders().isEmpty)
    }
  }
}
