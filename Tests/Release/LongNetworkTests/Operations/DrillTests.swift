// RESUME-12: all hosts lose their ledgers and come back from their backups, by the rehearsal in docs/recovery.md.

import Clearing
import Consensus
import Execution
import Foundation
import Ledger
import Primitives
import Sodium
import Testing
import Wire

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct DrillTests {
    @Test func resume12_allHostsComeBackFromTheirBackups() throws {
      let book = try Runbook("## Rehearse a resumption", in: "docs/recovery.md", blocks: 4)
      defer { book.tearDown() }
      _ = try book.run(0)
      let paid = try book.shell(
        #"novation transfer --to bob --amount 123 --key alice --socket "$D/node0/novation.sock" --json"#)
      try #require(paid.code == 0, paid.summary)
      let height = paid.json["height"].integer
      try #require(Moment.wait { (0..<4).allSatisfy { book.api("node\($0)").status["storedHeight"].integer > height } })
      let (former, balance) = (book.api("node0").status["chainId"].text, try cash(ofBobIn: book))
      // Host 1 also has a backup that is certainly older than all the others.
      try #require(book.shell(#"novation backup --config "$D/node1/novation.toml" --into "$D/early""#).code == 0)
      let early = book.api("node1").height
      try #require(
        Moment.wait { (0..<4).allSatisfy { book.api("node\($0)").status["storedHeight"].integer > early + 1 } })

      _ = try book.run(1)
      try refuseOtherGeneses(in: book, chain: former)
      let chain = try book.run(2).output.trimmingCharacters(in: .whitespacesAndNewlines)
      _ = try book.run(3)
      for node in 0..<4 {
        #expect(Moment.wait { book.api("node\(node)").status["groupKey"].text.count == 64 }, book.logs())
        #expect(book.api("node\(node)").status["chainId"].text == chain && chain != former)
      }
      #expect(try cash(ofBobIn: book) == balance)

      // A host that loses its disk now may have voted.
      #expect(book.stop("node3"))
      try expectRefusal(of: "resumed", after: #"rm -r "$D/node3/ledger""#, saying: "may already have voted", in: book)
    }

    private func cash(ofBobIn book: Runbook) throws -> JSON {
      let account = try book.shell(#"novation query account bob --json --socket "$D/node0/novation.sock""#)
      try #require(account.code == 0, account.summary)
      return account.json["balances"]
    }

    /// One from an older backup, one with other validators, and one of a forged state.
    private func refuseOtherGeneses(in book: Runbook, chain: String) throws {
      let resume = #"novation genesis resume --config "$D/node1/novation.toml""#
      try expectRefusal(
        of: "old", after: resume + #" "$D/old.json" --backups "$D/early""#, saying: "has a newer state", in: book)
      let stranger = SigningKey.generate().publicKey.hex
      let add = "--validator stranger --key \(stranger) --address 127.0.0.1:9"
      try expectRefusal(
        of: "other",
        after: """
          novation genesis resume "$D/other.json" --config "$D/node3/novation.toml" --backups "$D/backup3"
          novation genesis add "$D/other.json" \(add)
          """, saying: "changes the validators", in: book)

      let path = book.directory + "/other.state"
      var state = try WireReader.decode(ExportedState.self, from: Array(try Data(contentsOf: URL(filePath: path))))
      let place = try #require(state.records.firstIndex { $0.table == ClearingTable.accounts })
      var account = try WireReader.decode(AccountRecord.self, from: state.records[place].value ?? [])
      account.cash += 900_000_000_000
      state.records[place] = RecordChange(
        table: ClearingTable.accounts, key: state.records[place].key, value: account.wireBytes)
      state.proposal.header.height += 1_000
      try Data(state.wireBytes).write(to: URL(filePath: book.directory + "/forged.state"))
      try expectRefusal(
        of: "forged",
        after: """
          novation genesis resume "$D/forged.json" --from "$D/forged.state" --former "$D/genesis.json" \
            --block \(state.block.hex) --state-root \(state.root().hex)
          novation genesis add "$D/forged.json" \(add)
          """, saying: "cannot confirm the state", in: book)
      #expect(try book.shell(#"novation genesis check "$D/genesis.json""#).output.contains(chain))
    }

    private func expectRefusal(of name: String, after script: String, saying words: String, in book: Runbook) throws {
      let prepared = try book.shell(script)
      try #require(prepared.code == 0, prepared.summary)
      let result = try book.shell(
        #"novation genesis install "$D/\#(name).json" --home "$D/node3" --backups "$D/backup3""#)
      #expect(result.code == 1 && result.error.contains(words), result.summary)
      #expect(!FileManager.default.fileExists(atPath: book.directory + "/node3/ledger"))
    }
  }
}
