// BACKUP-4: backups that are left on do not harm their node.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) final class BackupLimitsTests {
    private let devnet: Devnet
    private var configuration: String { devnet.home(0) + "/novation.toml" }
    private var folder: String { devnet.folder.path("copies") }

    init() throws { devnet = try Devnet(["--validators", "1"], nodes: 1) }

    deinit { devnet.tearDown() }

    @Test func backup4_theHistoryFollowsTheNodesRetention() throws {
      try #require(devnet.signal(SIGTERM, 0))
      try devnet.keepFewBlocks("node0")
      try devnet.configure(0, "keep_blocks = 100", "keep_blocks = 300")
      try #require(devnet.restart(0).code == 0, devnet.logs())
      var backup = JSON.null
      for _ in 0..<8 {
        try devnet.grow(beyond: devnet.api(0).height + 110, on: 0)
        let made = devnet.run(["backup", "--config", configuration, "--into", folder, "--keep", "1", "--json"])
        try #require(made.code == 0, made.summary)
        backup = made.json
      }
      let parts = backup["backup"]["history"].list
      #expect(!backup["isFull"].flag && parts[0]["firstHeight"].integer > 0, "\(backup)")
      #expect(parts[0]["lastHeight"].integer >= backup["backup"]["firstHeight"].integer, "\(backup)")
      #expect(try FileManager.default.contentsOfDirectory(atPath: folder + "/history").count == parts.count)
      let verified = devnet.run(["backup", "verify", folder, "--config", configuration])
      #expect(verified.code == 0, verified.summary)
    }

    @Test(.enabled(if: OperatorHome.canMount, "needs root and mount namespaces"))
    func backup4_theNodesReserveIsLeftAlone() throws {
      try #require(devnet.signal(SIGTERM, 0))
      // The node needs 64 MiB to start, and a backup leaves it 16 more.
      let script = """
        set -e
        mv "$1/ledger" "$1/kept" && mkdir "$1/ledger"
        mount -t tmpfs -o size=120m small "$1/ledger"
        cp -r "$1/kept/." "$1/ledger"
        "$0" backup --config "$1/novation.toml" --into "$1/ledger/copies"
        head -c 45M /dev/zero > "$1/ledger/other"
        "$0" backup --config "$1/novation.toml" --to "$1/elsewhere"
        "$0" backup --config "$1/novation.toml" --into "$1/ledger/copies" || echo refused "$(ls "$1/ledger/copies" | grep -c novation-)"
        """
      let result = Program.runTool(["unshare", "-m", "bash", "-c", script, try #require(Program.path), devnet.home(0)])
      #expect(result.output.contains("refused 1") && result.error.contains("left to the node"), result.summary)
    }

    /// It waits for the two minutes that a backup may stand still.
    @Test func backup4_aFrozenBackupIsEnded() throws {
      try devnet.grow(beyond: 300, on: 0)
      let script = """
        "$0" backup --config "$1" --into "$2" &
        until ls -d "$2"/*.partial 2> /dev/null; do kill -0 $! || exit 9; done
        kill -STOP $!
        wait $!
        """
      let result = Program.runTool(
        ["bash", "-c", script, try #require(Program.path), configuration, folder], seconds: 600)
      #expect(result.code == 128 + SIGKILL, result.summary)
      let next = devnet.run(["backup", "--config", configuration, "--into", folder])
      #expect(next.code == 0 && devnet.advances([0]), next.summary)
    }
  }
}
