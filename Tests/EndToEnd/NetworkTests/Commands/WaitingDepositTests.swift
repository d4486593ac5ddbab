// The limit on what a lone custodian can credit at once, on a network for real money (CUSTODY-13).

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite struct WaitingDepositTests {
    @Test func `CUSTODY-13: by default a large deposit waits, also through a restart, until somebody decides`() throws {
      let network = try MainNetwork(validators: 1, underlyings: ["BTC"], traders: ["alice", "bob"], options: [])
      try network.start()
      let receipt = try network.attest("deposit", 1, "1000000000", for: "alice")
      #expect(receipt["waitingDeposits"].list.map { $0["amount"].decimal } == [1_000_000_000])
      #expect(try network.attest("deposit", 2, "900000", for: "bob")["waitingDeposits"].list.isEmpty)
      for number in [3, 4] { try network.attest("deposit", number, "200000", for: "bob") }
      #expect(network.cash("alice") == 1_000_000 && network.cash("bob") == 1_900_000)

      try network.restart()
      #expect(network.waiting() == [1, 3, 4] && network.waiting([network.account("bob")]) == [3, 4])
      let next = network.run(["query", "waiting-deposits", "--limit", "2"]).json["next"].text
      #expect(network.waiting(["--limit", "2"]) == [1, 3] && network.waiting(["--cursor", next]) == [4])
      for bad in [["--limit", "0"], ["--cursor", "x"]] {
        #expect(network.run(["query", "waiting-deposits"] + bad).code != 0, "\(bad)")
      }
      let shown = Program.run(["query", "waiting-deposits", "--socket", network.socket(0)])
      #expect(shown.output.contains(/1 +1000000000/) && shown.output.contains("without delay"), shown.summary)
      #expect(API(socket: network.socket(0)).get("/metrics").body.contains("novation_waiting_deposits 3"))

      try network.correct(1, "1000000000", for: "alice", to: "0")
      try network.correct(3, "200000", for: "bob", to: "200000")
      try network.attest("reverse", 4, "200000", for: "bob")
      #expect(Moment.wait { network.waiting().isEmpty })
      #expect(network.cash("alice") == 1_000_000 && network.cash("bob") == 2_100_000)
    }

    @Test func `CUSTODY-13: a deposit that nobody stops is credited after the delay of withdrawals`() throws {
      let network = try MainNetwork(validators: 1, underlyings: ["BTC"], traders: ["alice"])
      try network.extendGenesis(["custody": .object(["sources": .array([]), "delaySeconds": .number(2)])])
      try network.start()
      try network.attest("deposit", 1, "5000000", for: "alice")
      // Without prices, a network makes blocks mostly for transactions.
      let cancel = ["cancel", "--all", "--key", network.key("alice")]
      #expect(Moment.wait { network.run(cancel).code == 0 && network.cash("alice") == 6_000_000 })
      #expect(network.waiting().isEmpty)
      let books = network.run(["pnl", network.account("alice")]).json["reconciliation"]
      #expect(books["cash"].decimal == 6_000_000, "\(books.rendered)")
    }
  }
}

extension MainNetwork {
  @discardableResult fileprivate func attest(_ verb: String, _ number: Int, _ amount: String, for name: String) throws
    -> JSON
  {
    let result = run(["attest", verb, "--key", key("custodian")] + booking(number, amount, name))
    try #require(result.code == 0, result.summary)
    return result.json
  }

  fileprivate func correct(_ number: Int, _ amount: String, for name: String, to newAmount: String) throws {
    let result = run(
      ["validator", "propose", "correction", "--new-amount", newAmount, "--key", home(0) + "/keys/identity.key"]
        + booking(number, amount, name))
    try #require(result.code == 0, result.summary)
  }

  private func booking(_ number: Int, _ amount: String, _ name: String) -> [String] {
    ["--number", String(number), "--amount", amount, "--account", account(name)]
  }

  fileprivate func waiting(_ options: [String] = []) -> [Int] {
    run(["query", "waiting-deposits"] + options).json["deposits"].list.map { $0["number"].integer }
  }

  fileprivate func cash(_ name: String) -> Decimal? {
    run(["query", "account", account(name)]).json["balances"]["USD"].decimal
  }
}
