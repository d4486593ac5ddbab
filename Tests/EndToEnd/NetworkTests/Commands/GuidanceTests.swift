// Suggestions, help texts and errors lead to the right command. None of these needs a node.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite struct GuidanceTests {
    private func suggestions(_ typed: String) -> [String] {
      let result = Program.run(typed.split(separator: " ").map(String.init))
      #expect(result.code == 2, result.summary)
      return result.error.matches(of: /`novation ([^`]+)`/).map { String($0.1) }
    }

    @Test(arguments: [
      ("validator add", ["validator propose add"]), ("instrument list", ["query instrument"]),
      ("list instruments", ["query instrument"]), ("validator propose list", ["validator list"]),
      ("risk lift", ["validator propose lift", "instrument resume"]), ("order buy", ["order place --side buy"]),
      ("shard list", ["shard status"]), ("halt", ["instrument halt", "risk halt"]),
      ("account alice", ["query account alice"]), ("instrument remove", []), ("key add", []), ("key delete", []),
      ("query trade", ["trades"]), ("validator node0", ["validator status node0"]), ("query list", []),
      ("link create", []),
    ])
    func aSuggestionStaysWithItsNoun(typed: String, expected: [String]) {
      #expect(suggestions(typed).sorted() == expected.sorted())
    }

    @Test func everyHomeOfHaltingNamesTheOthers() {
      let homes = [
        "risk halt", "instrument halt", "instrument resume", "validator propose confirm", "validator propose lift",
      ]
      for home in homes {
        let help = Program.run(home.split(separator: " ").map(String.init) + ["--help"])
        #expect(homes.allSatisfy { help.output.contains("novation " + $0) }, help.summary)
      }
    }

    @Test func aDevnetRefusesShardsWithAVaultBeforeItMakesAnything() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      let result = Program.run(["devnet", "up", "--dir", folder.path("d"), "--detach", "--vault", "--shards", "1"])
      #expect(result.code == 2 && result.error.contains("cannot be combined with --vault"), result.summary)
    }

    @Test func aDirectoryGetsTheSameHintsAsAFile() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      folder.write("about.txt", "Recorded by hand.")
      folder.write(
        "chain.csv", "instrument_name,bid_price,ask_price,mark_price,mark_iv\nBTC-24APR26-70000-C,1,3,2,55\n")
      for path in [folder.path("chain.csv"), folder.directory] {
        let result = Program.run(["risk", "backtest", path])
        let hints = ["no column timestamp, futures_price", "--column NAME=HEADER", "no option can supply it"]
        #expect(result.code == 1 && hints.allSatisfy(result.error.contains), result.summary)
      }
    }
  }
}
