// A lone validator resumes from a backup that is older than two payouts, a deposit and a revocation.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ReconcileTests {
    @Test(arguments: [true, false]) func `RESUME-8 Nothing is paid twice after a resumption`(losesDisk: Bool) throws {
      let book = try Runbook("## Reconcile", in: "docs/recovery.md", blocks: 1, ports: ["7480"])
      defer { book.tearDown() }
      @discardableResult func run(_ script: String) throws -> Program.Result {
        let result = try book.shell(
          "cd $HOME; C=$D/node0/novation.toml; export NOVATION_SOCKET=$D/node0/novation.sock\n" + script)
        try #require(result.code == 0, "\(script)\n\(result.summary)\n\(book.logs())")
        return result
      }
      let api = book.api("node0")
      func waitUntilStored() {
        let height = api.height
        #expect(Moment.wait { api.status["storedHeight"].integer > height }, book.logs())
      }
      func balances() throws -> [JSON] {
        try ["alice", "bob"].map { try run("novation query account \($0) --json").json["balances"] }
      }
      try run(
        """
        novation devnet up --dir $D --detach --validators 1
        novation withdraw --amount 100 --destination A --key alice
        novation key delegate maker2 --order-notional unlimited --for 30d --key alice
        """)
      waitUntilStored()
      try run(
        """
        novation backup --config $C --to backup
        novation withdraw --amount 300 --destination B --key bob
        for N in 1 2; do novation attest payment $N --key custodian; done
        novation attest deposit --number 9 --account alice --amount 500 --key custodian
        novation key revoke maker2 --key alice
        """)
      let expected = try balances()
      waitUntilStored()
      try run("novation devnet down --dir $D" + (losesDisk ? "; rm -r $D/node0/ledger" : ""))

      let report = try run("novation restore --config $C --from backup --json").json["resumption"]
      #expect(report["openWithdrawals"].list.map { $0["subject"].text } == ["1"])
      #expect(report["delegatedKeys"].list.count == 1 && report["unknown"].text.contains("is unknown"))
      let kinds = Set(report["dropped"].list.map { $0["kind"].text })
      #expect(
        losesDisk ? kinds.isEmpty : kinds.isSuperset(of: ["withdrawalPaid", "deposit", "keyRevoked"]), "\(kinds)")
      if !losesDisk {
        // RESUME-11: the journal has every block since the backup, so nothing is dropped while it is there.
        let whole = try run("novation export-state --config $C --out whole --json").json["resumption"]
        #expect(whole["openWithdrawals"].list.isEmpty && whole["delegatedKeys"].list.isEmpty, "\(whole)")
        try run("rm $D/node0/ledger/journal")
      }
      let told = try run("novation export-state --config $C --out state").output
      #expect(told.contains("withdrawal 1") && told.contains("reconcile"), "\(told)")
      let key = try run("novation key show $D/node0/identity.key --json").json["publicKey"].text
      try run(
        """
        novation genesis resume $D/resumed.json --from state --former $D/genesis.json --config $C
        novation genesis add $D/resumed.json --validator node0 --key \(key) --address 127.0.0.1:7480
        sed -i "s|$D/genesis.json|$D/resumed.json|" $C
        # As if other restores had run in the same second.
        for N in 0 1 2; do mkdir -p $D/node0/ledger.before-$(($(date +%s) + N))/state; done
        novation restore --config $C --state state
        novation start --config $C >> $D/node0/log 2>&1 &
        """)
      #expect(Moment.wait { api.status["groupKey"].text.count == 64 }, book.logs())
      #expect(api.status["warnings"].list.contains { $0.text.contains("reconcile") })
      try run("novation withdraw --amount 50 --destination C --key maker1")
      func open() -> [String] {
        api.get("/v1/withdrawals").json["withdrawals"].list.map {
          "\($0["withdrawal"].integer) \($0["authorised"].flag)"
        }
      }
      #expect(open() == ["1 false", "1000000000002 false"])
      let transfer = "novation transfer --to alice --amount 300 --key bob"
      #expect(try run("! " + transfer).error.contains("reconcile"))

      _ = try book.run(0, onHostOf: "node0")
      #expect(open() == ["1000000000002 true"])
      #expect(try balances() == expected)
      try run(transfer)
      #expect(!api.status["warnings"].list.contains { $0.text.contains("reconcile") })
    }
  }
}
