// Share repair and `safe-to-stop` on real processes, by the commands of docs/recovery.md.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ShareRepairTests {
    private func safeToStop(_ home: String, _ book: Runbook, _ options: String = "") throws -> Program.Result {
      try book.shell(#"novation validator safe-to-stop --socket "$D/\#(home)/novation.sock" \#(options)"#)
    }

    private func doctor(_ home: String, _ book: Runbook) throws -> [String: String] {
      let findings = try book.shell(#"novation doctor --config "$D/\#(home)/novation.toml" --json"#).json["findings"]
      return Dictionary(findings.list.map { ($0["check"].text, $0["state"].text) }) { first, _ in first }
    }

    private func certifies(_ homes: [String], _ book: Runbook) -> Bool {
      let goal = book.api(homes[0]).height + 2
      return Moment.wait { homes.allSatisfy { book.api($0).status["certifiedHeight"].integer >= goal } }
    }

    @Test func `SHARE-1 and SHARE-7 two of four are restored onto empty disks and the key lives`() throws {
      let book = try Runbook("## Restart or restore a validator", in: "docs/recovery.md", blocks: 3)
      defer { book.tearDown() }
      _ = try book.run(0)
      let before = book.api("node0").status
      _ = try book.run(1)
      _ = try book.run(2)
      for home in ["node1", "node2"] {
        #expect(Moment.wait { book.log(home).contains("have repaired this validator's share") }, book.logs())
        #expect(
          Moment.wait {
            book.api(home).status["shares"]["own"].text == "held" && book.api(home).get("/readyz").status == 200
          })
      }
      #expect(try doctor("node1", book)["share"] == "fine")

      // Without node 0 both repaired shares are needed, and nobody else may stop.
      #expect(book.stop("node0"))
      #expect(certifies(["node1", "node2", "node3"], book), book.logs())
      let after = book.api("node1").status
      #expect(after["groupKey"].text == before["groupKey"].text && after["epoch"].integer == before["epoch"].integer)
      #expect(after["warnings"].list.contains { $0.text.hasPrefix("no spare share holder") })
      #expect(try doctor("node1", book)["holders"] == "warning")
      let refused = try safeToStop("node1", book, "--json --wait 1")
      #expect(refused.code == 1 && refused.json["reason"].text.contains("node0"), refused.summary)
      #expect(try safeToStop("node0", book).code == 3)
    }

    /// With node 0 down, node 3 has only two helpers.
    @Test func `SHARE-6 a damaged share is reported until it is repaired`() throws {
      let book = try Runbook("## Restart or restore a validator", in: "docs/recovery.md", blocks: 3)
      defer { book.tearDown() }
      _ = try book.run(0)
      #expect(certifies(["node3"], book) && book.stop("node0") && book.stop("node3"))
      try Data("rot".utf8).write(to: URL(fileURLWithPath: book.directory + "/node3/shares"))
      #expect(try doctor("node3", book)["share"] == "warning")
      #expect(try book.shell(#"novation devnet restart --dir "$D" --node 3"#).code == 0, book.logs())

      let node = book.api("node3")
      #expect(Moment.wait { node.status["shares"]["certificatesStale"].flag }, book.logs())
      let warnings = node.status["warnings"].list.map(\.text).joined(separator: "\n")
      #expect(warnings.contains("no usable share") && warnings.contains("no certificate for"), "\(warnings)")
      #expect(node.get("/readyz").status == 503 && book.log("node3").contains("no usable share"), book.logs())
      #expect(node.get("/metrics").body.contains("\nnovation_share_missing 1"))
      let states = book.api("node1").get("/v1/validators").json["validators"].list.map { $0["shareState"].text }
      #expect(states == ["unknown", "held", "held", "missing"])
      let table = try book.shell(#"novation validator list --socket "$D/node1/novation.sock""#).output
      #expect(table.contains(/node3 .* no\n/) && table.contains(/node0 .* unknown\n/), "\(table)")

      #expect(try book.shell(#"novation devnet restart --dir "$D" --node 0"#).code == 0, book.logs())
      #expect(Moment.wait { book.api("node0").get("/readyz").status == 200 }, book.logs())
      #expect(Moment.wait { node.get("/readyz").status == 200 }, book.logs())
      #expect(try safeToStop("node1", book, "--wait 240").code == 0, book.logs())
    }
  }
}
