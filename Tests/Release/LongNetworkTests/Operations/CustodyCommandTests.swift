// Custody limits, a mistyped deposit and a revoked key's orders, by the commands.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct CustodyCommandTests {
    @Test func `CUSTODY-10: a protected genesis limits and delays withdrawals`() throws {
      let devnet = try Devnet(["--validators", "1", "--protected", "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      try devnet.send("attest deposit --number 1 --account alice --amount 50000000", by: "custodian")
      try devnet.send("withdraw --amount 50000000 --destination IBAN", by: "alice", gets: "dailyLimit")
      try devnet.send("withdraw --amount 200000 --destination IBAN", by: "alice")
      try devnet.send("attest payment 1", by: "custodian", gets: "notDue")
      try devnet.send("withdraw cancel 1", by: "alice")
    }

    @Test func `CUSTODY-10, CUSTODY-11, KEY-2: a running house corrects its mistakes`() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      try addLimits(devnet)
      try reverseDeposit(devnet)
      try revokeKey(devnet)
    }

    private func addLimits(_ devnet: Devnet) throws {
      try devnet.send("withdraw --amount 70000 --destination IBAN", by: "bob")
      for change in [["governance.noticeSeconds", "1"], ["custody.accountDaily", "50000"]] {
        let result = devnet.ask(
          ["validator", "propose", "parameter", "--key", devnet.home(0) + "/identity.key"] + change)
        try #require(result.code == 0 && devnet.advances([0], by: 2), result.summary)
      }
      try #require(Moment.wait { devnet.api(0).get("/v1/genesis").json["custody"]["accountDaily"].decimal == 50_000 })
      try devnet.send("withdraw --amount 60000 --destination IBAN", by: "alice", gets: "dailyLimit")
      try devnet.send("attest payment 1", by: "custodian")
    }

    private func reverseDeposit(_ devnet: Devnet) throws {
      let wrong = String(repeating: "ab", count: 32)
      let options = " --number 1 --amount 500 --account "
      let receipt = try devnet.send("attest deposit --no-strict" + options + wrong, by: "custodian")
      #expect(receipt["newAccounts"].list.map(\.text) == [wrong])
      try devnet.send("attest reverse" + options + wrong, by: "custodian")
      try devnet.send("attest reverse" + options + wrong, by: "custodian", gets: "duplicateReference")
      #expect(try devnet.send("attest deposit" + options + "alice", by: "custodian")["newAccounts"].list.isEmpty)
      let books = devnet.ask(["pnl", wrong]).json["reconciliation"]
      #expect(books["deposits"].decimal == 0 && books["cash"].decimal == 0, "\(books.rendered)")
    }

    private func revokeKey(_ devnet: Devnet) throws {
      let future = try devnet.future()
      try devnet.send("key delegate bob --order-notional unlimited --for 1h", by: "alice")
      let own = devnet.place("buy", future.name, "0.001", at: future.low)
      let lent = devnet.place("buy", future.name, "0.001", at: future.low, by: "bob", ["--on-behalf-of", "alice"])
      try #require(own.code == 0 && lent.code == 0, lent.summary)
      let left = try devnet.send("key revoke bob --keep-orders", by: "alice")["remaining"]
      #expect(left["orders"].integer == 1 && left["unattributed"].integer == 0, "\(left.rendered)")
      let receipt = try devnet.send("key revoke bob", by: "alice")
      #expect(receipt["orders"].list.map { $0["id"] } == [lent.json["orders"][0]["id"]])
      #expect(devnet.ask(["query", "account", "alice"]).json["orders"].list.count == 1)
    }
  }
}

extension Devnet {
  /// The receipt of a command that succeeds, or is rejected with `code`.
  @discardableResult fileprivate func send(_ line: String, by key: String, gets code: String? = nil) throws -> JSON {
    let result = ask(line.split(separator: " ").map(String.init) + ["--key", keyPath(key)])
    try #require(code.map { result.json["error"]["code"].text == $0 } ?? (result.code == 0), result.summary)
    return result.json
  }
}
