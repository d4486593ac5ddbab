// What the commands and the Swift library keep off the chain, and the slips with money that they refuse.

import Foundation
import NovationClient
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct MoneyGuardTests {
    private static let bank: String = "bank account 42"

    @Test func `CUSTODY-12: only the custodian can read a bank account, and no two withdrawals look alike`()
      async throws
    {
      let devnet = try Devnet(["--validators", "1", "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      let withdraw = ["withdraw", "--amount", "30", "--destination", Self.bank, "--key", "alice"]
      let action = #"{"type": "withdraw", "amount": "30", "destination": "\#(Self.bank)"}"#
      #expect(try succeed(devnet.ask(withdraw))["note"].text.hasSuffix(Self.bank))
      try succeed(devnet.ask(withdraw + ["--group-key", devnet.groupKey]))
      try succeed(devnet.ask(["submit", "-", "--key", "alice"], input: #"{"actions": [\#(action)]}"#))

      let node = try await NodeClient(.socket(devnet.socket(0)), groupKey: devnet.groupKey)
      let trader = try Trader(node, key: TradingKey(file: devnet.keyPath("alice")))
      let actions = [try TradeAction(json: action)]
      #expect(throws: NovationError.self) { try trader.sign(actions) }
      try await trader.check(actions)
      _ = try await node.send(try trader.sign(actions))

      // A retry repeats the first bytes, also from another client, and so gets the first receipt.
      let first = try await trader.submit(actions, clientID: 7)
      #expect(try succeed(devnet.ask(withdraw + ["--client-id", "7"]))["transaction"].text == first.transaction)

      let stored = devnet.api(0).get("/v1/withdrawals").json["withdrawals"].list.map { $0["destination"].text }
      let plain = Self.bank.utf8.map { String(format: "%02x", $0) }.joined()
      #expect(Set(stored).count == 5 && stored.allSatisfy { $0.count == 256 && !$0.contains(plain) })
      for number in 1...5 {
        #expect(try succeed(read(number, by: "custodian", devnet))["destination"].text == Self.bank)
      }
      #expect(read(1, by: "alice", devnet).error.contains("cannot decrypt"))

      let long = devnet.ask([
        "withdraw", "--amount", "30", "--destination", String(repeating: "x", count: 80), "--key", "bob",
      ])
      #expect(long.code == 1 && long.error.contains("1 to 79"), long.summary)
      try succeed(devnet.ask(["withdraw", "--amount", "30", "--destination", "REF-7", "--public", "--key", "bob"]))
      let screen = devnet.run(["query", "withdrawals", "--socket", devnet.socket(0)]).output
      #expect(screen.contains("(encrypted)") && screen.contains("REF-7"), "\(screen)")
      try encryptsToASuccessor(withdraw + ["--group-key", devnet.groupKey], devnet)
    }

    @Test func slipsWithMoneyAreRefusedBeforeAnythingIsSigned() throws {
      let devnet = try Devnet(["--validators", "1", "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      let bot = devnet.run(["key", "new", "bot", "--unencrypted", "--json"]).json["address"].text
      try succeed(devnet.ask(["key", "delegate", bot, "--scope", "cancel", "--for", "1h", "--key", "alice"]))
      let hex = String(repeating: "ab", count: 32)
      let deposit = "attest deposit --number 1 --amount 500 --key custodian --account"
      for (command, words) in [
        ("transfer --to bob --amount 100 --amount 100000 --key alice", "--amount is given more than once"),
        ("transfer --to bob --amount 100 --to=maker1 --key alice", "--to is given more than once"),
        ("withdraw --amount 10 --destination A --destination B --key alice", "--destination is given more than once"),
        ("swap claim --payer alice --secret-file secret --key bob", "--revealed"),
        ("swap lock --to bob --amount 100 --hash \(hex) --key alice", "give --for"),
        ("swap lock --to bob --amount 100 --hash \(hex) --for 24d --key alice", "over 7d"),
        ("swap lock --to bob --amount 100 --hash \(hex) --for 48s --key alice", "--for is under 1h"),
        ("withdraw --amount 10 --destination \t --key alice", "destination is blank"),
        ("withdraw --amount 10 --destination bob --key alice", "is the name of a key"),
        ("withdraw --amount 10 --destination \(bot) --key alice", "an address on this network"),
        ("transfer --to \(String(repeating: "0", count: 63))3 --amount 10 --key alice", "belongs to the house"),
        ("key delegate bob --scope transfer --underlying ETH --for 1d --key alice", "limits only orders"),
        (
          "order place --side buy --instrument BTC-27MAR26 --quantity 1 --price 100 --stop 95 --take-profit 110 --key alice",
          "add --oto"
        ),
        ("\(deposit) \(hex)", "no checksum"),
        ("\(deposit) \(bot)", "is a delegated key"),
        ("liquidation bid --account bob --key alice", "--percent"),
        ("link accept \(hex) --position BTC-27MAR26:-1 --key alice", "Give --amount"),
        (
          "link open --peer \(hex):\(hex) --subaccount 1 --allowance 5 --peer-account \(hex) --key alice", "no checksum"
        ),
      ] {
        let refused = devnet.ask(command.components(separatedBy: " "))
        #expect(refused.code != 0 && refused.output.isEmpty && refused.error.contains(words), refused.summary)
      }
      for (action, words) in [
        (#"{"type": "attest", "number": 1, "account": "\#(hex)", "amount": "500"}"#, "no checksum"),
        (#"{"type": "withdraw", "amount": "1", "destination": "  "}"#, "destination is blank"),
        (#"{"type": "withdraw", "amount": "1", "destination": "\#(bot)"}"#, "an address on this network"),
        (
          #"{"type": "delegate", "key": "\#(bot)", "scope": ["withdraw"], "until": 9, "underlyings": ["BTC"]}"#,
          "limits only orders"
        ),
        (#"{"type": "transfer", "to": "\#(bot)", "amount": "1", "amount": "1000"}"#, "duplicate key \"amount\""),
      ] {
        let refused = devnet.ask(["submit", "-", "--key", "custodian"], input: #"{"actions": [\#(action)]}"#)
        #expect(refused.code == 1 && refused.error.contains(words), refused.summary)
      }
      try succeed(devnet.ask("\(deposit) \(bot) --no-strict".components(separatedBy: " ")))
    }

    @Test func aMemberRecordsNoTradeThatIsFarFromTheMark() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let future = try devnet.future()
      func run(_ command: String) -> Program.Result { devnet.ask(["private"] + command.components(separatedBy: " ")) }
      let member = "--wallet \(devnet.folder.path("bob"))"
      let (offer, signed) = (devnet.folder.path("offer"), devnet.folder.path("signed"))
      let cheapSale = "--leg \(future.name):0.01 --price \(future.mark / 10) --allow-far-price"
      for command in [
        "create 0 --member bob --series \(future.name) --key authority", "admit 0 --client alice --key bob",
        "deposit 0 --amount 50000 --key alice",
        "offer 0 --client alice \(cheapSale) --out \(offer) --key bob \(member)",
        "sign \(offer) --yes --out \(signed) --key alice --wallet \(devnet.folder.path("alice"))",
      ] {
        try succeed(run(command))
      }
      let refused = run("record \(signed) \(member)")
      #expect(refused.code == 1 && refused.error.contains("--allow-far-price"), refused.summary)
      try succeed(run("record \(signed) \(member) --allow-far-price"))
    }

    @Test func cashBesidePositionsIsFreeOnlyAmongOneOwnersAccounts() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let parcel = "--position \(try devnet.future().name):0.01"
      func isRefused(_ command: String) -> Bool {
        devnet.ask("\(command) \(parcel) --key alice".components(separatedBy: " ")).error.contains("far from the mark")
      }
      #expect(isRefused("transfer --to bob/1 --amount 5000"))
      #expect(isRefused("account accept --from bob --amount=-5000"))
      #expect(!isRefused("transfer --to alice/1 --amount 5000"))
      #expect(!isRefused("transfer --to alice/2 --amount 5000 --subaccount 1"))
    }

    @Test func moneyThatCannotBeTakenBackSaysWhy() throws {
      let devnet = try Devnet(["--validators", "1", "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      func run(_ command: String) -> Program.Result {
        devnet.ask("\(command) --key alice".components(separatedBy: " "))
      }
      #expect(run("fund withdraw --amount 5").error.contains("use `novation withdraw`"))
      try succeed(run("fund contribute --amount 5000"))
      #expect(run("fund withdraw --amount 5000").error.contains("notice period"))
      try succeed(run("withdraw --amount 5 --destination bank"))
      #expect(run("withdraw cancel 1").error.contains("too late to cancel"))
    }

    @Test func aReversedComboIsRefusedAsItWasEntered() throws {
      let devnet = try Devnet(["--validators", "1", "--clock-start", "2026-03-25T09:00:00Z"], nodes: 1)
      defer { devnet.tearDown() }
      let order = "combo place --leg ETH-24JUN26-5250-C:1 --leg ETH-24JUN26-2100-C:-1 --side buy --quantity 1"
      let words = "\(order) --price=-138 --key alice".components(separatedBy: " ")
      #expect(Moment.wait { devnet.ask(words).error.contains("buying these legs at -138 is far from the mark of -1") })
    }

    @Test func aRealNetworkGetsNoGiftAndNoUncheckedAccountByAccident() throws {
      let network = try MainNetwork(validators: 1, underlyings: ["BTC"], traders: ["alice"])
      let genesis = network.folder.path("genesis.json")
      let add = ["genesis", "add", genesis, "--account", network.account("listing"), "--amount", "5"]
      #expect(Program.run(add).error.contains("no checksum"))
      try succeed(Program.run(add + ["--no-strict"]))

      try network.start()
      for fund in ["insurance", "house-capital"] {
        let gift = ["fund", fund, "--amount", "5", "--key", network.key("alice")]
        let refused = network.run(gift)
        #expect(refused.code == 1 && refused.error.contains("add --gift"), refused.summary)
        #expect(try succeed(network.run(gift + ["--gift"]))["note"].text.contains("a gift"))
      }
    }

    private func encryptsToASuccessor(_ withdraw: [String], _ devnet: Devnet) throws {
      let successor = devnet.account("maker2")
      try succeed(
        devnet.ask(["validator", "propose", "custodian", successor, "--key", devnet.home(0) + "/identity.key"]))
      try #require(Moment.wait { devnet.api(0).get("/v1/genesis").json["custodian"].text == successor })
      let number = try succeed(devnet.ask(withdraw))["withdrawals"][0].integer
      #expect(try succeed(read(number, by: "maker2", devnet))["destination"].text == Self.bank)
      #expect(read(number, by: "custodian", devnet).code == 1)
    }

    private func read(_ number: Int, by key: String, _ devnet: Devnet) -> Program.Result {
      let proof = devnet.ask(["query", "withdrawal", String(number), "--proof"]).output
      return devnet.ask(["withdraw", "destination", "-", "--key", key], input: proof)
    }

    @discardableResult private func succeed(_ result: Program.Result) throws -> JSON {
      try #require(result.code == 0, result.summary)
      return result.json
    }
  }
}
