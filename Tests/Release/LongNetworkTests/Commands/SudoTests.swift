// Commands that run once as root in a service user's directories, and files that are root's already.

import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: OperatorHome.isAvailable, "needs root")) struct SudoTests {
    private static let prelude: String = """
      umask 077
      C="--config $HOME/novation.toml"
      install -d -o 65534 -g 65534 -m 700 backups reports

      """

    /// What the user's node and timers do afterwards.
    private static let services: String = """

      find . ! -user 65534 -o ! -group 65534 | sed 's/^/foreign: /'
      novation report daily $C --into reports --cut-off now
      novation backup $C --into backups --keep 1
      test "$(ls backups | grep -c novation-)" = 1
      launch $C
      halt
      """

    private static let commands: [String] = [
      "user=; launch $C; halt; user='setpriv --reuid 65534 --regid 65534 --clear-groups'",
      "rm ledger/state/lock ledger/state/ledger.mdb-lock; as_root start --check $C; as_root doctor $C",
      "as_root backup $C --into backups",
      "novation backup $C --into backups; as_root backup $C --into backups",
      "rmdir backups reports; as_root backup $C --into backups; as_root report daily $C --into reports --cut-off now",
      "as_root snapshot $C --to new/snapshot; as_root export-state $C --out new/state",
      "as_root backup $C --to saved; rm -r ledger; as_root restore $C --from saved",
      "put history pruned; as_root prune $C --compact",
      "as_root key new extra --unencrypted; as_root init --home second --generate-password --listen 127.0.0.1:0",
      "mv genesis.json ../x; as_root genesis install ../x/genesis.json --home .",
    ]

    private let home: OperatorHome

    init() throws { home = try OperatorHome() }

    @Test func whatRootCreatesBelongsToTheOwnerOfItsDirectory() {
      defer { home.remove() }
      for command in Self.commands {
        let result = home.reset(then: Self.prelude + command + Self.services)
        #expect(result.code == 0 && !result.output.contains("foreign: "), "\(command): \(result.summary)")
      }
    }

    @Test func rootGivesAwayNothingOutsideTheOwnersDirectories() {
      defer { home.remove() }
      let result = home.reset(
        then: Self.prelude + """
          mkdir ../x/roots
          ln -s ../x/roots link
          install -d -o 65534 -m 1777 ../x/shared
          for place in link ../x/shared; do as_root key new k --unencrypted --keystore $place/keys; done
          test -z "$(find ../x/roots ../x/shared/keys ! -user 0)"
          install -g 65534 -m 644 genesis.json link
          key=$(sed -n 's/^public = //p' link/keys/k.key)
          as_root genesis add link/genesis.json --validator b --key "$key" --address 127.0.0.1:2
          test "$(stat -c %u:%g link/genesis.json)" = 0:65534
          """)
      #expect(result.code == 0, result.summary)
    }

    /// What is root's, the commands that must name it, and what they must advise. "@" stands for the home.
    private static let leftovers: [(change: String, commands: [String], advice: String)] = [
      (
        "novation backup $C --into backups; chown -R 0 backups/history",
        ["novation backup $C --into $HOME/backups"], "-R 65534:65534 @/backups/history`"
      ),
      (
        "novation backup $C --into backups; chown -R 0 backups/novation-*",
        ["novation backup $C --into $HOME/backups"], "-R 65534:65534 @/backups/novation-"
      ),
      (
        "novation report daily $C --into reports --cut-off now; chown -R 0 reports/*",
        ["novation report daily $C --into $HOME/reports --cut-off now"], "-R 65534:65534 @/reports/2"
      ),
      (
        "mkdir reports/.report.partial; touch reports/.report.partial/summary.csv",
        ["novation report daily $C --into $HOME/reports --cut-off now"], "-R 65534:65534 @/reports/.report.partial`"
      ),
      ("rm -f probes; touch probes", checks, "65534:65534 @/probes`"),
      ("touch ledger/state/accounts.mdb", checks, "-R 65534:65534 @/ledger`"),
      ("touch ledger/holds.json", checks, "-R 65534:65534 @/ledger`"),
      ("chown 0 ledger/journal", checks, "-R 65534:65534 @/ledger`"),
      ("chown 0 ledger/state/ledger.mdb-lock", checks, "-R 65534:65534 @/ledger`"),
      (
        "chown 0 ledger/state/ledger.mdb",
        ["novation backup $C --into backups", "novation report daily $C --into reports --cut-off now"],
        "65534:65534 @/ledger/state/ledger.mdb`"
      ),
    ]

    private static let checks: [String] = ["novation", "as_root"].flatMap {
      ["\($0) start --check $C", "\($0) doctor $C"]
    }

    @Test func aFileOfRootsIsNamedWithItsRepair() {
      defer { home.remove() }
      for (change, commands, advice) in Self.leftovers {
        #expect(home.reset(then: Self.prelude + change).code == 0, "\(change)")
        for command in commands {
          let result = home.run(Self.prelude + command + " 2>&1")
          let words = ["uid 65534 has no permission", "(owner root", "chown " + advice.replacing("@", with: home.path)]
          #expect(words.allSatisfy(result.output.contains), "\(change); \(command): \(result.summary)")
        }
      }
    }

    @Test(.enabled(if: OperatorHome.canMount, "this account cannot mount")) func theTimersFoldersStayUsable() {
      defer { home.remove() }
      let result = home.reset(
        then: Self.prelude + """
          mount -t tmpfs -o mode=755 none /var/lib
          mount -t tmpfs -o mode=755 none /etc
          mkdir /etc/novation
          cp novation.toml /etc/novation/a.toml
          as_root backup --config /etc/novation/a.toml --into /var/lib/novation-backup/a
          $user ls /var/lib/novation-backup
          chown 65534:65534 /var/lib/novation-backup/a
          as_root doctor --config /etc/novation/a.toml
          """, ownMounts: true)
      #expect(result.code == 0, result.summary)
      #expect(result.output.contains("chown -R 65534:65534 /var/lib/novation-backup/a/history"), result.summary)
    }

    /// The files of `novation.service` as `cp -r` leaves them. Under `sudo`, root is in the group that they then have.
    private static let restoredByRoot: String = #"""
      mount -t tmpfs -o mode=755 none /etc
      echo novation:x:65534:65534::: >/etc/passwd
      put key credential:identity
      put genesis /etc/novation/genesis.json
      touch oracle.toml
      mkdir -m 750 /etc/novation
      install -m 640 novation.toml genesis.json oracle.toml keys/identity.key /etc/novation
      C='--config /etc/novation/novation.toml'
      sudo() { setpriv --groups 0 "$@"; }
      ask() { sudo /proc/self/fd/9 "$@" $C 2>&1 && echo passed || echo failed; }
      obey() { eval "$(ask start --check | sed -n 's/.*run `\(sudo chgrp[^`]*\)`.*/\1/p')"; }

      """#

    @Test(.enabled(if: OperatorHome.canMount, "this account cannot mount"), arguments: ["start --check", "doctor"])
    func filesThatOnlyRootCanReadAreNoticed(command: String) {
      defer { home.remove() }
      let rounds = "ask \(command); echo ===; obey; ask \(command); echo ===; obey; ask \(command)"
      let result = home.reset(
        then: Self.restoredByRoot + "echo novation:x:65534: >/etc/group\n" + rounds, ownMounts: true)
      let answers = result.output.split(separator: "===")
      guard answers.count == 3 else { return #expect(answers.count == 3, result.summary) }
      #expect(answers[0].contains("the node's service cannot read") && answers[0].hasSuffix("failed\n"), result.summary)
      #expect(
        answers[1].contains("the feeder's service cannot read") && answers[1].hasSuffix("passed\n"), result.summary)
      #expect(!answers[2].contains("cannot read") && answers[2].hasSuffix("passed\n"), result.summary)
    }

    @Test(.enabled(if: OperatorHome.canMount, "this account cannot mount")) func anotherGroupOfTheServiceCounts() {
      defer { home.remove() }
      let result = home.reset(
        then: Self.restoredByRoot + """
          echo operators:x:61234:alice,novation >/etc/group
          chgrp -R 61234 /etc/novation
          ask start --check
          """, ownMounts: true)
      #expect(result.output.hasSuffix("passed\n"), result.summary)
    }
  }
}
