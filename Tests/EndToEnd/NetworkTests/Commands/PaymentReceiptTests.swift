// Receipts repeat the amount and the account. test_interchain.py has those of links, shards and private books.

import Foundation
import NovationClient
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct PaymentReceiptTests {
    @Test func everyReceiptThatMovesMoneyRepeatsTheAmountAndTheAccount() async throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let alice = devnet.account("alice")
      let bob = devnet.account("bob")
      let stranger = String(repeating: "ab", count: 32)

      @discardableResult func expect(_ command: String, by key: String, _ payment: [String]) -> JSON {
        let result = devnet.ask(command.components(separatedBy: " ") + ["--key", devnet.keyPath(key)])
        let printed = result.json["payments"].list.map { row in
          ["kind", "amount", "account", "recipient"].map { row[$0].text }.filter { !$0.isEmpty }
        }
        #expect(printed == [payment], "\(command): \(result.summary)")
        let later = devnet.ask(["query", "transaction", result.json["transaction"].text])
        #expect(later.json["payments"] == result.json["payments"], "\(command): \(later.summary)")
        return result.json
      }

      let booking = "--number 9001 --account \(stranger) --amount 500"
      expect("attest deposit \(booking) --no-strict", by: "custodian", ["deposit", "500.000000", stranger])
      expect("attest reverse \(booking)", by: "custodian", ["reversal", "500.000000", stranger])
      for (option, kind) in [("", "payout"), (" --refused", "refusedPayout")] {
        let request = expect(
          "withdraw --amount 30 --destination bank", by: "alice", ["withdrawal", "30.000000", alice])
        let number = request["withdrawals"][0].rendered
        expect("attest payment \(number)\(option)", by: "custodian", [kind, "30.000000", alice])
      }
      expect("transfer --to \(bob) --amount 12.5 --proven", by: "alice", ["transfer", "12.500000", alice, bob])
      expect("fund contribute --amount 1000", by: "bob", ["fundContribution", "1000.000000", bob])
      let secret = "--secret-file \(devnet.folder.path("secret"))"
      expect("swap lock --to \(bob) --amount 100 \(secret)", by: "alice", ["swapLock", "100.000000", alice, bob])
      expect("swap claim --payer \(alice) \(secret) --revealed", by: "bob", ["swapClaim", "100.000000", alice, bob])

      let deposit = ["attest", "deposit", "--number", "9002", "--account", bob, "--amount", "50000"]
      let screen = devnet.run(deposit + ["--key", devnet.keyPath("custodian"), "--socket", devnet.socket(0)])
      #expect(screen.output.contains(/amount +50000 USD \(deposit\)\naccount +/), screen.summary)
      #expect(screen.output.contains(bob), screen.summary)
      let tooLarge = devnet.ask(["transfer", "--to", bob, "--amount", "90000000", "--key", devnet.keyPath("alice")])
      #expect(tooLarge.code == 1 && tooLarge.json["payments"] == .null, tooLarge.summary)

      let node = try await NodeClient(.socket(devnet.socket(0)), groupKey: devnet.groupKey)
      let transfer = try TradeAction(json: #"{"type": "transfer", "to": "\#(bob)", "amount": "7"}"#)
      let receipt = try await Trader(node, key: TradingKey(file: devnet.keyPath("alice")))
        .submit([transfer], withProof: true)
      let payment = try #require(receipt.payments.first)
      #expect(payment.kind == "transfer" && payment.amount == 7 && payment.account == alice && payment.recipient == bob)
    }
  }
}
