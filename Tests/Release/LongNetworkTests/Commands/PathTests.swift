// Paths, key files and modes as people type, copy and leave them: each works, or `start --check` refuses it in the words of
// `start`.

import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: OperatorHome.isAvailable, "needs root")) struct PathTests {
    private let home: OperatorHome

    init() throws { home = try OperatorHome() }

    /// Each leaves a node that starts on the ledger that it had.
    private static let working: [String] = [
      "put home '~/'; put genesis '$HOME/genesis.json'; put key '${HOME}/keys/identity.key'; put socket '~/novation.sock'",
      "config='~/novation.toml'",
      // A directory that an earlier version made of such a setting stays the home.
      "mkdir '~'; mv ledger '~'; chown 65534 '~'; put home '~'",
      "put home .; put genesis genesis.json; put key keys/identity.key; config=../h/novation.toml",
      "put home .; put genesis genesis.json; put key keys/identity.key; ln -s ../h/novation.toml ../x; config=novation.toml",
      "mkdir 'é 日本 '; mv ledger 'é 日本 '; chown 65534 'é 日本 '; put home 'é 日本 //'",
      "rewrite keys/identity.key crlf",
      "for f in keys/identity.key novation.toml genesis.json; do rewrite $f bom; done",
      "for f in keys/identity.key novation.toml genesis.json; do rewrite $f utf16; done",
      #"rewrite keys/identity.key sed 's/^/\t /; s/$/ \n \t/'; truncate -s -1 keys/identity.key"#,
      "rewrite keys/identity.key fold -w 30",
      "rewrite keys/identity.key fold -s -w 40",
      "chown 0 keys/identity.key; chmod 440 keys/identity.key; chmod 400 genesis.json novation.toml; chmod 500 keys",
      "chmod 440 keys/identity.key; put key credential:identity.key; export CREDENTIALS_DIRECTORY=$HOME/keys",
      "rm ledger/state/lock ledger/state/ledger.mdb-lock; umask 777",
    ]

    @Test func whatPeopleTypeAndCopyWorks() {
      defer { home.remove() }
      for change in Self.working {
        let result: Program.Result = home.reset(
          then: """
            config=$HOME/novation.toml
            \(change)
            cd ../x
            novation start --check --config="$config"
            launch --config "$config"
            novation start --check --config "$config" || { halt; exit 1; }
            halt
            novation start --check --config "$config"
            test "$(find "$HOME" . -name ledger.mdb | wc -l)" = 1
            """)
        #expect(result.code == 0 && !result.output.contains("no journal"), "\(change): \(result.summary)")
        #expect(result.error.isEmpty || change.contains("chown 0"), "\(change): \(result.summary)")
      }
    }

    /// A change, and what the refusal must say. "@" stands for the home.
    private static let refused: [(change: String, words: [String])] = [
      ("put home \"$HOME/data \"", ["node.home", "remove the space"]),
      ("put home '$STATE_DIRECTORY'", ["$STATE_DIRECTORY is not expanded"]),
      ("put key '~alice/identity.key'", ["~alice is not expanded"]),
      ("put home genesis.json", ["@/genesis.json is a regular file, not a directory"]),
      ("put home /novation-home", ["no permission to write / (owner root"]),
      ("ln -s /unmounted/disk data; put home data", ["@/data is a symbolic link to /unmounted/disk"]),
      ("chmod 500 .", ["no permission to write @ ", "chmod u+w @"]),
      ("chown -R 0 ledger", ["@/ledger (owner root, mode 0700)", "chown -R 65534:65534 @/ledger"]),
      ("chown 0 ledger/journal", ["@/ledger/journal (owner root", "chown -R"]),
      ("chown 0 ledger/state/ledger.mdb", ["@/ledger/state/ledger.mdb (owner root", "chown -R"]),
      ("chown 0 ledger/state/ledger.mdb-lock", ["@/ledger/state/ledger.mdb-lock (owner root", "chown -R"]),
      ("chown 0 ledger/state/lock", ["@/ledger/state/lock (owner root", "chown -R"]),
      ("install -m 600 /dev/null shares", ["@/shares (owner root", "chown 65534:65534 @/shares"]),
      ("chmod 400 ledger/journal", ["chmod u+w @/ledger/journal"]),
      ("rm ledger/journal; mkfifo -m 666 ledger/journal", ["@/ledger/journal is a named pipe"]),
      ("ln -sf /unmounted/journal ledger/journal", ["@/ledger/journal is a symbolic link"]),
      ("novation init --home ../x --unencrypted; cp ../x/ledger/journal ledger", ["journal of another node"]),
      ("sed -i 's/\"t\"/\"u\"/' genesis.json", ["ledger of another chain"]),
      ("put socket run/n.sock", ["api.socket", "@/run does not exist"]),
      ("mkdir -m 755 run; put socket run/n.sock", ["api.socket", "no permission to write @/run (owner root"]),
      ("install -m 600 /dev/null novation.sock.lock", ["@/novation.sock.lock (owner root", "sudo rm"]),
      ("put socket $(printf %0100d 0)", ["at most 107 bytes", "shorter path"]),
      ("chown 0 keys", ["no permission to enter @/keys (owner root, mode 0700)"]),
      ("chown 0 keys/identity.key", ["no permission to read @/keys/identity.key", "sudo chown"]),
      ("chown 0 genesis.json; chmod 600 genesis.json", ["no permission to read @/genesis.json"]),
      ("ln -sf /unmounted/k keys/identity.key", ["symbolic link to /unmounted/k, which does not exist"]),
      ("put key keys", ["@/keys is a directory"]),
      (": >keys/identity.key", ["@/keys/identity.key is empty"]),
      ("truncate -s -9 keys/identity.key", ["secret: expected 64 hexadecimal digits", "truncated"]),
      ("rewrite keys/identity.key sed /^secret/d", ["only the public part"]),
      ("rewrite keys/identity.key sed -n 's/^secret = //p'", ["only hexadecimal digits", "novation key import"]),
      (#"rewrite keys/identity.key tr '\n' ' '"#, ["lost its line breaks"]),
      ("echo '-----BEGIN OPENSSH PRIVATE KEY-----' >keys/identity.key", ["PEM or OpenSSH"]),
      ("put key genesis.json", ["a JSON document"]),
      ("put key $(sed -n 's/^secret = //p' keys/identity.key)", ["identity.key", "expected the path of a file"]),
      (#"printf '# caf\351\n' >>novation.toml"#, ["save the file as UTF-8"]),
    ]

    /// Prints what `start --check` says, and fails unless it changes nothing and `start` says the same.
    private static let bothRefuse: String = """
      before=$(listing "$HOME")
      checked=$(timeout \(Int(Timeout.hang) / 3) $user /proc/self/fd/9 start --check --config "$HOME/novation.toml" 2>&1) || code=$?
      echo "$checked"
      test "${code:-0}" = 1
      test "$before" = "$(listing "$HOME")"
      started=$(timeout \(Int(Timeout.hang) / 3) $user /proc/self/fd/9 start --config "$HOME/novation.toml" 2>&1) || echo "$started" >&2
      test "$checked" = "$started"
      """

    private func expectRefusal(after change: String, saying words: [String], ownMounts: Bool = false) {
      let result: Program.Result = home.reset(then: change + "\n" + Self.bothRefuse, ownMounts: ownMounts)
      let isSaid: Bool = words.allSatisfy { result.output.contains($0.replacing("@", with: home.path)) }
      #expect(result.code == 0 && isSaid, "\(change): \(result.summary)")
      #expect(!result.output.contains(home.secret.prefix(16)), "\(change)")
    }

    @Test func whatCannotWorkIsRefusedByTheCheckInTheWordsOfStart() {
      defer { home.remove() }
      for (change, words) in Self.refused { expectRefusal(after: change, saying: words) }
    }

    @Test(.enabled(if: OperatorHome.canMount, "this account cannot mount")) func aReadOnlyHomeIsRefused() {
      defer { home.remove() }
      expectRefusal(after: "read_only $HOME", saying: ["@ is on a read-only file system"], ownMounts: true)
    }

    @Test func aPipeIsReadIfItHasAWriterAndRefusedOtherwise() {
      defer { home.remove() }
      let pipe: String = "mv genesis.json g; mkfifo -m 666 genesis.json\n"
      let check: String = "timeout \(Int(Timeout.hang) / 3) $user /proc/self/fd/9 start --check --config novation.toml"
      let written: Program.Result = home.reset(
        then: pipe + "timeout \(Int(Timeout.hang) / 3) cp g genesis.json &\n" + check)
      #expect(written.code == 0, written.summary)
      let silent: Program.Result = home.reset(then: pipe + check)
      #expect(silent.code == 1 && silent.error.contains("genesis.json is a named pipe"), silent.summary)
    }

    @Test func theCheckAndTheDoctorWarnOfModesAndOwners() {
      defer { home.remove() }
      let open: Program.Result = home.reset(
        then: "chmod 644 keys/identity.key; as_root start --check --json --config novation.toml")
      #expect(open.code == 0 && open.json["hasJournal"].flag, open.summary)
      #expect(open.error.contains("mode 0644") && open.error.contains("run the node as that user"), open.summary)
      let doctor: Program.Result = home.reset(
        then: "chown 0 ledger/state/ledger.mdb-lock; novation doctor --config novation.toml")
      #expect(doctor.code == 1 && doctor.output.contains("sudo chown -R"), doctor.summary)
    }

    @Test func passwordFilesOfAnyEditorOpenTheKey() {
      defer { home.remove() }
      let result: Program.Result = home.reset(
        then: """
          echo 'grün č horse' >plain; bom <plain >marked; utf16 <plain >wide; echo 'grün č horse ' >pasted
          chmod 644 plain marked wide pasted
          rewrite keys/identity.key utf16
          novation key import sealed keys/identity.key --keystore keys --password-file marked
          rewrite keys/sealed.key fold -s -w 72
          put key keys/sealed.key
          for file in wide pasted; do put password_file $file; novation start --check --config novation.toml; done
          """)
      #expect(result.code == 0, result.summary)
      let empty: Program.Result = home.run(
        "echo | bom >empty; chmod 644 empty; novation key new k --keystore keys --password-file empty")
      #expect(empty.code == 1 && empty.error.contains("the first line is empty"), empty.summary)
      let unset: Program.Result = home.run(
        "put password_file ''; setsid -w $user /proc/self/fd/9 start --check --config novation.toml")
      #expect(unset.code == 1 && unset.error.contains("set identity.password_file"), unset.summary)
    }
  }
}
