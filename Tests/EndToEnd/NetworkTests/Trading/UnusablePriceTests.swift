// What a wrong, old or repeated price costs traders and the funds, on real processes.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct UnusablePriceTests {
    private let bitcoin = "BTC-27MAR26", ether = "ETH-27MAR26"

    /// From now on the validator reports BTC's index and one forward, and nothing of ETH.
    private func publishBTC(_ index: Int, forward: Int, on net: FedDevnet) throws {
      let smile = Array(repeating: "0.4", count: 9)
      try net.publish(
        prices: [#"{"underlying": "BTC", "price": "\#(index)"}"#],
        surfaces: [
          #"{"underlying": "BTC", "expiry": "2026-03-27T08:00:00Z", "forward": "\#(forward)", "volatilities": \#(smile)}"#
        ])
    }

    /// The code with which a command of Alice's is refused. Unlike `ask`, it does not wait for fresh prices.
    private func refusal(of line: String, on net: FedDevnet) -> String {
      let common = ["--key", net.devnet.keyPath("alice"), "--socket", net.devnet.socket(0), "--json"]
      let result = Program.run(line.split(separator: " ").map(String.init) + common, home: net.devnet.folder.directory)
      return result.json["error"]["code"].text
    }

    private func state(of name: String, on net: FedDevnet) -> String {
      net.devnet.api(0).get("/v1/instruments/" + name).json["instrument"]["state"].text
    }

    @Test func `rule 19 A gain at a doubted price pays for no sale at an old one`() throws {
      let (bought, sold) = (bitcoin + "-85000-P", bitcoin + "-80000-P")
      try FedDevnet.run(listing: [bitcoin, ether, bought, sold]) { net in
        try net.open("alice/1", with: 35_000)
        try net.trade("alice/1", 20, bought, at: 5)
        try net.trade("alice/1", -20, sold, at: 5)
        try net.trade("alice/1", 25, ether, at: 4_000)
        try net.submit([net.order(25, ether, at: 3_850)], by: "bob")
        let equity = net.equity("alice/1")
        try net.devnet.decide(["risk-manager", net.devnet.account("maker1")], change: 1, quorum: 1)
        try net.wait { net.ask("risk halt BTC --doubt-price --reason review", by: "maker1").code == 0 }

        try publishBTC(65_000, forward: 65_000, on: net)
        try net.wait { net.equity("alice/1") > equity + 90_000 && state(of: ether, on: net) == "cancelOnly" }
        let sale = "order place --side sell --instrument \(ether) --quantity 25 --price 3850 --allow-far-price"
        #expect(refusal(of: sale + " --subaccount 1", on: net) == "stalePrice")

        try net.move()
        #expect(net.positions("alice/1")[ether] == 25 && abs(net.equity("alice/1") - equity) < 1 && net.cost == 0)
      }
    }

    @Test func `BASIS-1 A forward that is repeated through a crash holds up neither the mark nor a stop`() throws {
      try FedDevnet.run(listing: [bitcoin]) { net in
        try net.open("alice/1", with: 20_000)
        try net.trade("alice/1", 1, bitcoin, at: 100_000)
        try net.must(
          "order place --side sell --instrument \(bitcoin) --quantity 1 --market --stop 96000", by: "alice/1")
        try net.submit([net.order(1, bitcoin, at: 95_000)], by: "maker2")
        try publishBTC(95_000, forward: 100_000, on: net)
        try net.wait(rounds: 3)
        // An index that stands still lets the mark trail towards the reported forward, by 95 a round.
        #expect(try net.mark(bitcoin) < 99_000)
        try net.wait { net.positions("alice/1").isEmpty }
        #expect(net.equity("alice/1") > 14_900 && net.cost == 0)
      }
    }

    @Test func `CORRECT-3 A small correction after an outage leaves an account its stop and its order`() throws {
      try FedDevnet.run(listing: [ether]) { net in
        let deposit = ["--number", "1", "--account", net.devnet.account("alice"), "--amount", "500"]
        try net.must("attest deposit " + deposit.joined(separator: " "), by: "custodian")
        try net.trade("alice", 1, ether, at: 4_000)
        try net.must("order place --side sell --instrument \(ether) --quantity 1 --market --stop 3600", by: "alice")
        try net.submit([net.order(1, ether, at: 3_900)], by: "alice")
        try publishBTC(100_000, forward: 100_000, on: net)
        try net.wait(rounds: 12)
        try net.move()
        try net.wait { state(of: ether, on: net) == "open" }

        let equity = net.equity("alice")
        try net.devnet.decide(["correction"] + deposit + ["--new-amount", "490"], change: 1, quorum: 1)
        try net.wait { abs(net.equity("alice") - (equity - 10)) < 0.01 }
        try net.submit([net.order(1, ether, at: 3_905)], by: "alice")
        let account = net.account("alice")
        #expect(account["triggers"].list.count == 1 && account["orders"].list.count == 2, "\(account)")
        // All of this has happened in the grace.
        #expect(refusal(of: "withdraw --amount 1 --destination IBAN", on: net) == "stalePrice")
      }
    }
  }
}
