// The line that `novation init` prints for a joining node, and what the commands make of a damaged one. No node runs here.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite struct JoiningLineTests {
    private let folder: TemporaryFolder

    init() throws { folder = try #require(TemporaryFolder()) }

    private func initialise(_ home: String, _ options: String...) -> Program.Result {
      Program.run(["init", "--home", folder.path(home), "--unencrypted"] + options)
    }

    /// Returns the chain ID of a new `genesis.json`.
    private func makeGenesis() throws -> String {
      let key = initialise("founder", "--json").json["publicKey"].text
      let created = Program.run([
        "genesis", "create", folder.path("genesis.json"), "--name", "one", "--network", "test", "--custodian", key,
        "--listing-authority", key, "--validator", "founder=\(key)@127.0.0.1:7470",
      ])
      try #require(created.code == 0, created.summary)
      return String(created.output.prefix(64))
    }

    @Test func theLineHasTheNameTheKeyAndThePublicAddress() throws {
      defer { folder.remove() }
      let plain = initialise("east", "--listen", "127.0.0.1:7471", "--json").json
      #expect(plain["joiningLine"].text.hasPrefix("east:\(plain["publicKey"].text)@127.0.0.1:7471/"))
      let named = initialise("a b", "--validator", "west", "--address", "[2001:db8::7]:7470", "--json").json
      #expect(named["joiningLine"].text.wholeMatch(of: /west:[0-9a-f]{64}@2001:db8::7:7470\/[0-9a-f]{8}/) != nil)
      let unsafe = initialise("c d", "--listen", "127.0.0.1:7471", "--json").json["joiningLine"].text
      #expect(unsafe.wholeMatch(of: /[A-Za-z0-9._:@\/-]+/) != nil, "\(unsafe)")
      let everywhere = initialise("north", "--json")
      #expect(everywhere.code == 0 && everywhere.json["joiningLine"] == .null, everywhere.summary)
    }

    @Test func aGenesisTakesItsFoundersJoiningLines() throws {
      defer { folder.remove() }
      let made = initialise("east", "--address", "[2001:db8::7]:7470", "--json").json
      let (line, key) = (made["joiningLine"].text, made["publicKey"].text)
      func create(_ founder: String) -> Program.Result {
        Program.run([
          "genesis", "create", folder.path("genesis.json"), "--force", "--name", "one", "--network", "test", "--time",
          "2026-03-02T08:00Z", "--custodian", key, "--listing-authority", key, "--validator", founder,
        ])
      }
      let spelledOut = create("east=\(key)@[2001:db8::7]:7470")
      try #require(spelledOut.code == 0, spelledOut.summary)
      for text in [line, "  \(line) \r\n"] { #expect(create(text).output == spelledOut.output) }
      let damaged = create(line.replacing(":7470/", with: ":7407/"))
      #expect(damaged.code == 2 && damaged.error.contains("checksum does not match"), damaged.summary)
    }

    @Test func withAGenesisTheNodeIsReadyAndTheOutputIsTheLine() throws {
      defer { folder.remove() }
      let chain = try makeGenesis()
      let genesis = folder.path("genesis.json")
      let nowhere = initialise("new", "--genesis", genesis)
      #expect(nowhere.code == 2 && nowhere.error.contains("--address"), nowhere.summary)
      let other = initialise("new", "--genesis", genesis, "--address", "new.example:7470", "--chain", "00")
      #expect(other.code == 1 && other.error.contains("is the genesis of chain \(chain)"), other.summary)

      // Neither refusal has left anything behind.
      let made = initialise("new", "--genesis", genesis, "--address", "new.example:7470", "--chain", chain)
      #expect(made.output.wholeMatch(of: /new:[0-9a-f]{64}@new\.example:7470\/[0-9a-f]{8}\n/) != nil, made.summary)
      let checked = Program.run(["start", "--config", folder.path("new/novation.toml"), "--check"])
      #expect(checked.code == 0 && checked.output.contains(chain), checked.summary)
      #expect(initialise("observer", "--genesis", genesis, "--role", "observer").code == 0)
    }

    @Test func aNewNodesCheckReadsTheEnvironmentAsItsStartDoes() throws {
      defer { folder.remove() }
      _ = try makeGenesis()
      try #require(initialise("new", "--genesis", folder.path("genesis.json"), "--role", "observer").code == 0)
      let start = ["start", "--config", folder.path("new/novation.toml")]
      for arguments in [start, start + ["--check"]] {
        let result = Program.run(arguments, environment: ["NOVATION_PROCESSORS=abc"])
        #expect(result.code == 1 && result.error.contains("NOVATION_PROCESSORS must be a number"), result.summary)
      }
    }

    @Test func aDamagedLineIsRefusedBeforeAnyNodeIsAsked() throws {
      defer { folder.remove() }
      let line = initialise("east", "--listen", "127.0.0.1:7471", "--json").json["joiningLine"].text
      func run(_ words: [String]) -> Program.Result {
        let signer = ["--key", folder.path("east/keys/identity.key"), "--socket", folder.path("none.sock")]
        return Program.run(["validator"] + words + signer)
      }
      let key = line.dropFirst("east:".count).prefix(64)
      let damaged = [
        (String(line.dropLast()), "its end is missing"), (String(line.dropLast(10)), "its end is missing"),
        (String(line.prefix(30)), "its end is missing"), (String(line.dropFirst()), "checksum does not match"),
        (line.replacing(":7471/", with: ":7417/"), "checksum does not match"),
      ]
      for command in [["propose", "add"], ["propose", "replace", "node3"], ["nominate"], ["rotate-key"]] {
        for (text, reason) in damaged {
          let result = run(command + [text])
          #expect(result.code == 2 && result.error.contains(reason), result.summary)
        }
        #expect(run(command + [line]).code == 3)
        // As the playbook saves a host.
        #expect(run(command + ["east.example=\(key)@[2001:db8::1]:7470"]).code == 3)
        for text in ["east=\(key.dropLast())@192.0.2.1:7470", "east=\(key)@192.0.2.1"] {
          let result = run(command + [text])
          #expect(result.code == 2 && result.error.contains("NAME=KEY@HOST:PORT"), result.summary)
        }
      }
      #expect(run(["propose", "add", "east"]).error.contains("or a name, a key and an address"))
    }
  }
}
