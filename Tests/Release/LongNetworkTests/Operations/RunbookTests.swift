// The sections of the manual for a night on which something is wrong: the commands exactly as they stand there. What
// is wrong the test brings about before them.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RunbookTests {
    @Test func aStandbyTakesThePlaceOfTheDeadAndARogueIsBarred() throws {
      let book = try Runbook(
        "## Handle a failed or faulty validator", in: "docs/validator-changes.md", blocks: 7, ports: ["7476"])
      defer { book.tearDown() }
      _ = try book.run(0)
      #expect(try book.run(1).output.contains(" 50000.000000 "), book.logs())
      #expect(try book.run(2).output.contains(/spare +ready/), book.logs())
      // Who was too slow for the first key has a share from the next epoch on. Until then it is one more that is missing, and
      // with another one dead too few could make new shares.
      let api = book.api("node0")
      let haveShares = Moment.wait {
        api.get("/v1/validators").json["validators"].list.count { $0["share"].flag } == 5
      }
      #expect(haveShares, book.logs())
      _ = try book.run(3)
      let isReplaced = Moment.wait(4 * Timeout.hang) { book.api("spare").status["role"].text == "validator" }
      try #require(isReplaced, book.logs())
      let replaced = try book.run(4).output
      #expect(replaced.contains(/in force +\d+ +replace node3 with spare/), "\(replaced)")
      #expect(replaced.contains(/spare +active/) && replaced.contains(/node3 +resting/), "\(replaced)")
      let removal = /a validator was removed.*(silent|leader|late|no prices).*node3/
      #expect(Moment.wait { book.log("node0").contains(removal) }, book.logs())
      // How far it has got since depends on the machine.
      _ = try book.run(5)
      let isStandby = Moment.wait { book.api("node3").status["standby"] != .null }
      let back = try book.shell(#"novation status --socket "$D/node3/novation.sock""#).output
      #expect(isStandby && back.contains(/standby +(in cooldown|signals readiness|ready)/), "\(back)")

      let report = try DoubleVote.report(
        of: book.directory + "/node4/identity.key", by: book.directory + "/keys/alice.key", to: api)
      let accused = api.post("/v1/transactions", type: "application/octet-stream", report)
      #expect(accused.status == 200, accused.summary)
      #expect(Moment.wait { book.api("node4").status["role"].text == "observer" }, book.logs())
      let barred = try book.run(6).output
      #expect(barred.contains(/in force +\d+ +remove node4/), "\(barred)")
      let offences = api.get("/v1/events?types=offence").json["events"].list
      #expect(offences.contains { $0["detail"].text.hasSuffix(", 12500.000000") }, "\(offences)")
      let goal = api.height + 5
      #expect(Moment.wait { ["node0", "spare", "node3"].allSatisfy { book.api($0).height >= goal } }, book.logs())
    }

    @Test func aNodeThatIsIllIsMended() throws {
      let book = try Runbook("## Repair a node", in: "docs/recovery.md", blocks: 4)
      defer { book.tearDown() }
      try book.startDevnet()

      // Where the entries of each page are said to be.
      #expect(book.stop("node3"))
      let database = try FileHandle(
        forUpdating: URL(fileURLWithPath: book.directory + "/node3/ledger/state/ledger.mdb"))
      for page in 3..<(try database.seekToEnd() / 4096) {
        try database.seek(toOffset: page * 4096 + 16)
        try database.write(contentsOf: Data(repeating: 0xa5, count: 8))
      }
      try database.close()
      let mended = try book.run(0, onHostOf: "node3")
      #expect(mended.output.contains(/ledger +bad/) && mended.output.contains("quarantine"), mended.summary)
      _ = try book.run(1, onHostOf: "node3")
      // It counts as in sync until its peers have told it their heights.
      let height = book.api("node0").height
      #expect(
        Moment.wait { book.api("node3").height >= height && book.api("node3").warnings.isEmpty }, book.logs())

      let late = try book.shell(#"novation devnet restart --dir "$D" --node 3 --clock-ahead=-5"#)
      #expect(late.code == 0, late.summary)
      #expect(
        Moment.wait {
          book.api("node3").status["warnings"].list.contains { $0.text.contains("delays its votes") }
        },
        book.logs())
      #expect(try book.run(2, onHostOf: "node3").output.contains(/clock is [45]\.\d+ s behind the network's/))

      try startCopy(of: "node3", in: book)
      #expect(Moment.wait { !TemporaryFolder.contents(of: book.directory + "/copy/log").isEmpty }, "it starts")
      #expect(Moment.wait { book.processes("copy").isEmpty }, "the second one stops")
      #expect(book.stop("node3"))
      let moved = try book.run(3, onHostOf: "copy")
      #expect(moved.output.contains("another process with this validator's identity key"), moved.summary)
      let status = try book.shell(#"novation status --socket "$D/copy/novation.sock""#)
      #expect(status.output.contains("role         validator 3"), status.summary)
      // Three of four need its vote.
      #expect(Moment.wait { book.api("copy").warnings.allSatisfy { $0.contains("published port") } }, book.logs())
      #expect(book.stop("node0"))
      let goal = book.api("copy").height + 3
      #expect(Moment.wait { ["node1", "node2", "copy"].allSatisfy { book.api($0).height >= goal } }, book.logs())
    }

    /// A home as it was restored from the image of a machine, at another port.
    private func startCopy(of home: String, in book: Runbook) throws {
      let copied = try book.shell(
        """
        cp -r "$D/\(home)" "$D/copy"
        rm -f "$D/copy/log"
        sed -i "s|$D/\(home)|$D/copy|; s|^listen = \\"127.*|listen = \\"127.0.0.1:\(Socket.freePort())\\"|" "$D/copy/novation.toml"
        novation start --config "$D/copy/novation.toml" > "$D/copy/log" 2>&1 &
        """)
      try #require(copied.code == 0, copied.summary)
    }

    @Test func clock3_aChainAheadOfTheClocksIsNamedAndResumed() throws {
      let book = try Runbook("## A chain ahead of the clocks", in: "docs/spec/operations/rare-faults.md", blocks: 4)
      defer { book.tearDown() }
      _ = try book.run(0)
      func restartAll(_ options: String) throws {
        let result = try book.shell(
          #"for N in 0 1 2 3; do novation devnet restart --dir "$D" --node $N \#(options); done"#)
        try #require(result.code == 0, result.summary)
      }
      try restartAll("--clock-ahead=172800")
      let goal = book.api("node3").height + 3
      #expect(Moment.wait { (0..<4).allSatisfy { book.api("node\($0)").height >= goal } }, book.logs())
      try restartAll("")
      let isNamed = Moment.wait {
        book.api("node0").status["warnings"].list.contains { $0.text.contains("the chain is ahead of the clock") }
      }
      #expect(isNamed, book.logs())
      let told = try book.run(1).output
      #expect(told.contains(/clock +bad\s+the chain is ahead/) && !told.contains("too few validators"), "\(told)")
      #expect(try book.run(2).output.contains("which a resumed chain drops"))
      _ = try book.run(3)
      let height = book.api("node0").height
      #expect(Moment.wait { book.api("node0").height > height + 3 }, book.logs())
    }

    /// A file system of its own takes an administrator.
    private static let canMount = Program.runTool(["unshare", "-m", "mount", "-t", "tmpfs", "none", "/mnt"]).code == 0

    @Test(.enabled(if: canMount, "this account cannot mount a small disk")) func aNodeWaitsForRoom() throws {
      let book = try Runbook("## Full disk", in: "docs/recovery.md", blocks: 1)
      let ledger = book.directory + "/node3/ledger"
      defer {
        for pid in book.processes() { kill(pid, SIGKILL) }
        _ = Moment.wait { book.processes().isEmpty }
        Program.runTool(["umount", ledger])
        book.tearDown()
      }
      try book.startDevnet()
      #expect(book.stop("node3"))
      let moved = try book.shell(
        """
        mv "$D/node3/ledger" "$D/ledger"
        mkdir "$D/node3/ledger"
        mount -t tmpfs -o size=200m small "$D/node3/ledger"
        cp -r "$D/ledger/." "$D/node3/ledger"
        novation devnet restart --dir "$D" --node 3
        head -c 300M /dev/zero > "$D/node3/ledger/core" || true
        """)
      try #require(moved.code == 0, moved.summary)
      #expect(Moment.wait { book.processes("node3").isEmpty }, book.logs())
      let status = try book.run(0, onHostOf: "node3").output
      #expect(status.contains("No space left on device") && status.contains("100%"), "\(status)")
      let freed = try book.shell(#"rm "$D/node3/ledger/core"; novation devnet restart --dir "$D" --node 3"#)
      try #require(freed.code == 0, freed.summary)
      let goal = book.api("node0").height + 3
      #expect(Moment.wait { book.api("node3").height >= goal }, book.logs())
    }
  }
}
