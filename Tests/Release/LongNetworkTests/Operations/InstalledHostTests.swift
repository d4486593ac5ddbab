// The commands find an installed node's files by themselves. Each script has an /etc of its own, which needs root.

import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: OperatorHome.canMount, "this account cannot mount")) struct InstalledHostTests {
    /// `install_node N NAME KEY` lays out the devnet's node N as `init --service` does.
    private static let functions: String = #"""
      exec 9<"$0"
      D=$1
      novation() { /proc/self/fd/9 "$@"; }
      as_user() { setpriv --reuid 65534 --regid 65534 --clear-groups /proc/self/fd/9 "$@"; }
      mount -t tmpfs none /etc
      mkdir -m 750 /etc/novation
      install_node() {
        sed 's|^key = .*|key = "credential:identity"|' "$D/node$1/novation.toml" >"/etc/novation/$2.toml"
        cp -p "$D/node$1/identity.key" "/etc/novation/$3.key"
      }

      """#

    @Test func commandsUseTheServicesFilesAndNoOthers() throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      func run(_ script: String) -> Program.Result {
        Program.runTool([
          "unshare", "--mount", "sh", "-c", Self.functions + script, Program.path ?? "", devnet.directory,
        ])
      }
      func expect(_ script: String, code: Int32, _ text: String) {
        let result = run(script)
        #expect(result.code == code && (result.output + result.error).contains(text), "\(script)\n\(result.summary)")
      }
      let keys = devnet.api(0).get("/v1/validators").json["validators"].list.map { $0["publicKey"].text }
      let plain = "install_node 0 novation identity; "
      let two = "install_node 1 a a; install_node 2 b b; "
      let vote = "novation validator propose data node0 --country FI"

      expect("novation doctor", code: 2, "No node is installed")
      expect(plain + "novation doctor", code: 0, "validator 0 of 4")
      expect("install_node 1 a a; novation doctor", code: 0, "validator 1 of 4")
      expect(two + "novation doctor", code: 2, "instances a, b; choose one with --instance")
      expect(two + "novation doctor --instance c", code: 2, "only a, b")
      expect(plain + vote, code: 0, "identity key \(keys[0]), from /etc/novation/identity.key")
      expect(two + "novation validator approve 1 --instance b", code: 0, "\(keys[2]), from /etc/novation/b.key")
      expect(two + "NOVATION_SOCKET=$D/node1/novation.sock novation validator approve 1", code: 0, keys[1])

      // Another node's socket never leads to the installed key or files, and neither does a trader's command.
      expect(plain + vote + " --socket $D/node3/novation.sock", code: 2, "give --key")
      expect(plain + "NOVATION_SOCKET=$D/node3/novation.sock novation restore --from-peers", code: 2, "needs --config")
      expect(plain + "novation transfer --to \(keys[1]) --amount 1", code: 2, "--key")
      expect(plain + "novation instrument halt BTC", code: 2, "--key")

      expect(plain + "as_user doctor", code: 2, "sudo")
      expect(plain + "as_user validator approve 1", code: 2, "sudo")
      expect(plain + "novation validator operator-key $D/keys/bob.key", code: 0, "now votes for node0")
      expect(plain + "novation validator retire", code: 1, "give the validator's operator key with --key")
    }
  }
}
