// A lone validator resumes from a backup that still has a withdrawal which its owner cancelled later.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ResumedDebtorTests {
    /// Under version 4 it is the command that protects the house, and the custodian who returns the withdrawal.
    @Test(arguments: [5, 4])
    func `RESUME-10 The debt is taken first, and the books show it`(version: Int) throws {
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
      func open() -> [Int] { api.get("/v1/withdrawals").json["withdrawals"].list.map { $0["withdrawal"].integer } }
      /// Alice's closing cash and debt in today's books.
      func statement() throws -> [String] {
        let alice = try run("novation query account alice --json").json["account"].text
        waitUntilStored()
        let path = try run("novation report daily --config $C --cut-off now --into $PWD/books --json").json["path"].text
        let report = try #require(JSON.parse(TemporaryFolder.contents(of: path + "/report.json")))
        let row = try #require(report["accounts"].list.first { $0["account"].text == alice })
        #expect(TemporaryFolder.contents(of: path + "/accounts.csv").contains(",outageAddOn,payoutDebt,funding\n"))
        return [row["closing"].text, row["payoutDebt"].text]
      }

      try run(
        """
        novation devnet up --dir $D --detach --validators 1 --protected --protocol-version \(version)
        novation withdraw --amount 1000000 --destination A --key alice
        """)
      waitUntilStored()
      try run(
        """
        novation backup --config $C --to backup
        novation withdraw cancel 1 --key alice
        novation withdraw --amount 90000 --destination A --key alice
        novation attest payment 2 --key custodian
        novation devnet down --dir $D
        rm -r $D/node0/ledger
        novation restore --config $C --from backup
        novation export-state --config $C --out state
        """)
      let key = try run("novation key show $D/node0/identity.key --json").json["publicKey"].text
      try run(
        """
        novation genesis resume $D/resumed.json --from state --former $D/genesis.json --config $C
        novation genesis add $D/resumed.json --validator node0 --key \(key) --address 127.0.0.1:7480
        sed -i "s|$D/genesis.json|$D/resumed.json|" $C
        novation restore --config $C --state state
        novation start --config $C >> $D/node0/log 2>&1 &
        """)
      #expect(Moment.wait { api.status["groupKey"].text.count == 64 }, book.logs())
      try run("novation reconcile payout 2 --account alice --amount 90000 --key custodian")
      #expect(open() == [1])
      #expect(try statement() == ["0.000000", "90000.000000"])

      let finish = "novation reconcile finish --key custodian"
      if version == 4 {
        #expect(try run("! " + finish).error.contains("by these withdrawals: 1"))
        try run("novation attest payment 1 --refused --key custodian")
      }
      try run(finish)
      #expect(open() == [])
      #expect(Moment.wait { !api.status["warnings"].list.contains { $0.text.contains("owes") } }, book.logs())
      #expect(try statement() == ["910000.000000", "0.000000"])
    }
  }
}
