// Commands that only read a backup, a ledger, an export or a key work where they cannot write, and write nothing where they can.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: OperatorHome.canMount, "needs root and mount namespaces")) struct ReadOnlyMediaTests
  {
    private let home: OperatorHome

    init() throws { home = try OperatorHome() }

    /// Ways to protect the directory `$media`, and whether each needs a mount.
    private static let protections: [(command: String, ownMounts: Bool)] = [
      ("true", false), ("chown -R 0 $media; chmod -R a=rX $media", false), ("read_only $media", true),
    ]

    @Test func aBackupIsRestoredWithoutAWriteToIt() {
      defer { home.remove() }
      for (protect, ownMounts) in Self.protections {
        let result: Program.Result = home.reset(
          then: """
            media=$1/x
            novation backup --config novation.toml --to $media/whole
            novation snapshot --config novation.toml --to $media/snapshot
            novation backup --config novation.toml --into $media/folder
            find $media/snapshot -name '*lock' -delete
            ln -s $media/folder/novation-* latest
            \(protect)
            before=$(listing $media)
            for backup in $media/whole/ $media/snapshot latest; do
              novation restore --config novation.toml --from $backup
              rm -r ledger.before-*
            done
            test "$before" = "$(listing $media)"
            novation doctor --config novation.toml
            """, ownMounts: ownMounts)
        #expect(result.code == 0, "\(protect): \(result.summary)")
      }
    }

    @Test func aStoppedNodeIsReadWithoutAWriteToIt() {
      defer { home.remove() }
      for (protect, ownMounts) in Self.protections {
        let result: Program.Result = home.reset(
          then: """
            media=$HOME
            put history pruned
            \(protect)
            before=$(listing $media)
            novation export-state --config novation.toml --out ../x/state
            chain=$(novation genesis check genesis.json --json | grep -oE '[0-9a-f]{64}' | head -1)
            novation verify ../x/state --chain $chain --config novation.toml
            novation prune --config novation.toml --dry-run --compact
            novation key export identity --keystore keys >/dev/null
            novation doctor --config novation.toml | grep 'the state root matches'
            test "$before" = "$(listing $media)"
            novation backup --config novation.toml --to ../x/backup/
            """, ownMounts: ownMounts)
        #expect(result.code == 0, "\(protect): \(result.summary)")
      }
    }

    /// A script that ends with a refusal, and what that must say.
    private static let refused: [(script: String, words: String)] = [
      ("novation backup $c --into ../x; novation restore $c --from ../x/", "is a folder of backups"),
      ("novation restore $c --from keys", "keys/backup.json does not exist"),
      (
        "novation backup $c --to ../x/b; chown -R 0 ../x/b; novation restore $c --from ../x/b",
        "no permission to enter ../x/b (owner root"
      ),
      ("novation backup $c --to ../x/b; chmod 500 .; novation restore $c --from ../x/b", "chmod u+w"),
      (
        "novation backup $c --to ../x/b; launch $c; trap halt EXIT; novation restore $c --from ../x/b || ls -d ledger.r* >&2",
        "open in another process"
      ),
      // Without a place in LMDB's lock file, the node would overwrite the pages that are being copied.
      ("launch $c; trap halt EXIT; chmod 400 ledger/state/*-lock; novation backup $c --to ../x/b", "cannot register"),
    ]

    @Test func whatCannotBeReadOrRestoredIsExplained() {
      defer { home.remove() }
      for (script, words) in Self.refused {
        let result: Program.Result = home.reset(then: "c='--config novation.toml'\n" + script)
        #expect(result.code != 0 && result.error.contains(words), "\(script): \(result.summary)")
        #expect(!result.error.contains("ledger.restoring"), "\(script): \(result.summary)")
      }
    }
  }
}
