// Addresses and the list of accounts, through the commands and routes of a real node.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct AccountTests {
    private func mistyped(_ address: String) -> String { "\(address.dropLast())\(address.last == "q" ? "p" : "q")" }

    @Test func anAddressWorksWhereAnIDDoesAndAMistypedOneNowhere() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let key = devnet.run(["key", "new", "novation1", "--unencrypted", "--json"]).json
      let (id, address, api) = (key["account"].text, key["address"].text, devnet.api(0))
      #expect(devnet.run(["key", "list"]).output.contains(address))
      #expect(devnet.ask(["account", "sub", "id", "novation1"]).json["address"].text == address)
      func run(_ command: String, _ account: String) -> Program.Result {
        let action = #"{"actions": [{"type": "transfer", "to": "\#(account)", "amount": "1"}]}"#
        let words = command.replacing("@", with: account).components(separatedBy: " ")
        return devnet.ask(words, input: words[0] == "submit" ? action : nil)
      }
      for command in [
        "attest deposit --number 1 --account @ --amount 100 --key custodian", "transfer --to @ --amount 10 --key alice",
        "submit - --key alice", "query accounts @", "query greeks @", "query orders @", "account sub id @/1",
      ] {
        for slip in [mistyped(address), String(address.prefix(40))] {
          let refused = run(command, slip)
          #expect(refused.code == 1 && refused.error.contains("checksum"), refused.summary)
        }
        let done = run(command, address)
        #expect(done.code == 0, done.summary)
      }
      let account = api.get("/v1/accounts/\(address.uppercased())").json
      #expect(account["account"].text == id && account["balances"]["USD"].text == "111.000000")
      for target in ["/v1/accounts/", "/v1/events?account=", "/v1/stream?topics=account&account="] {
        let refused = api.get(target + mistyped(address))
        #expect(refused.status == 400 && refused.body.contains("checksum"), refused.summary)
      }
      #expect(api.post("/v1/margin/what-if", Array(#"{"account": "\#(address)"}"#.utf8)).json["account"].text == id)

      let proof = run("query account @ --proof", address).output
      let verify = ["verify", "-", "--chain", devnet.chain, "--group-key", devnet.groupKey]
      let other = run("account sub id @", "bob").json["address"].text
      #expect(devnet.run(verify, input: proof).code == 0)
      #expect(devnet.run(verify, input: proof.replacing(address, with: other)).code == 1)

      let genesis = devnet.folder.read("d/genesis.json")
      try #require(genesis.contains(devnet.account("bob")))
      for (text, expected) in [(other, devnet.chain), (mistyped(other), "checksum")] {
        devnet.folder.write("genesis.json", genesis.replacing(devnet.account("bob"), with: text))
        let checked = devnet.run(["genesis", "check", devnet.folder.path("genesis.json")])
        #expect((checked.output + checked.error).contains(expected), checked.summary)
      }
    }

    @Test func pagesHaveEveryAccountOnceWhileMarginsMove() throws {
      let devnet = try Devnet(["--validators", "1", "--accounts", "1200"], nodes: 1)
      defer { devnet.tearDown() }
      let (future, api) = (try devnet.future(), devnet.api(0))
      func trade(_ quantity: String, by buyer: String) {
        #expect(devnet.place("sell", future.name, quantity, at: String(future.mark), by: "maker1").code == 0)
        #expect(devnet.place("buy", future.name, quantity, at: String(future.mark), by: buyer).code == 0)
      }
      func ids(_ page: JSON) -> [String] { page["accounts"].list.map { $0["account"].text } }
      func all(from page: JSON) -> [String] {
        guard page["next"] != .null else { return ids(page) }
        let next = devnet.ask(["query", "accounts", "--limit", "1000", "--cursor", page["next"].text])
        return ids(page) + all(from: next.json)
      }
      trade("1", by: "alice")
      let opened = all(from: devnet.ask(["query", "accounts"]).json)
      #expect(opened.count > 1_200 && Set(opened).count == opened.count)
      let first = devnet.ask(["query", "accounts", "--sort", "margin-use", "--limit", "2"]).json
      #expect(ids(first) == ["alice", "maker1"].map(devnet.account))
      let row = first["accounts"][0]
      let use = try #require(row["initial"].decimal) / #require(row["equity"].decimal)
      #expect(try abs(#require(row["marginUse"].decimal) - use) * 1_000_000 < 1)
      trade("3", by: "bob")
      #expect(all(from: first).sorted() == opened.sorted())

      let again = api.get("/v1/accounts?sort=marginUse&limit=3")
      #expect(ids(again.json) == ["bob", "alice", "maker1"].map(devnet.account))
      #expect(try OpenAPI().problems("get", "/v1/accounts", again) == [])
      for query in ["limit=0", "limit=x", "limit=1001", "sort=size", "cursor=-1", "cursor=1.1", "proof=true"] {
        #expect(api.get("/v1/accounts?" + query).status == 400, "\(query)")
      }
      #expect(api.get("/v1/accounts?cursor=4000000000").json["accounts"] == .array([]))
    }
  }
}
