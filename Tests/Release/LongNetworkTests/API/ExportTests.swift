// `novation export` against a running network: what was traded is in the file, once, on every node alike.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct ExportTests {
    private let devnet: Devnet
    private let future: (name: String, mark: Int, low: String)

    init() throws {
      devnet = try Devnet.current()
      future = try devnet.future()
    }

    private func export(_ what: String, _ more: [String] = [], node: Int = 0) -> Program.Result {
      devnet.run(["export", what, "--socket", devnet.socket(node)] + more)
    }

    private func rows(_ result: Program.Result) -> [[String: String]] {
      let lines = result.output.split(separator: "\n").map {
        $0.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
      }
      guard let heading = lines.first else { return [] }
      return lines.dropFirst().map { Dictionary(uniqueKeysWithValues: zip(heading, $0)) }
    }

    /// Until node 0 has stored what is final now.
    private func settle() {
      let height = devnet.api(0).height
      for node in 0..<4 {
        #expect(Moment.wait { devnet.api(node).status["storedHeight"].integer >= height })
      }
    }

    @Test func tradesFeesAndStatementsSayWhatHappened() throws {
      let price = String(future.mark)
      let sold = devnet.place("sell", future.name, "0.03", at: price, by: "alice")
      let bought = devnet.place("buy", future.name, "0.02", at: price, by: "bob", node: 1)
      #expect(sold.code == 0 && bought.json["orders"][0]["state"].text == "filled", bought.summary)
      let height = bought.json["height"].integer
      let transfer = devnet.ask(
        ["transfer", "--to", devnet.account("bob"), "--amount", "12.5", "--key", devnet.keyPath("alice")])
      #expect(transfer.code == 0, transfer.summary)
      settle()

      let trades = export("trades", ["--account", devnet.account("bob")])
      let trade = try #require(rows(trades).last { $0["height"] == String(height) }, trades.summary)
      #expect(trade["instrument"] == future.name && trade["takerSide"] == "buy" && trade["quantity"] == "0.020")
      #expect(trade["taker"] == devnet.account("bob") && trade["maker"] == devnet.account("alice"))
      #expect(trade["price"].flatMap { Decimal(string: $0) } == Decimal(future.mark), trades.summary)
      #expect(rows(export("trades", ["--account", devnet.account("alice")])).contains(trade), "the maker has it too")
      #expect(rows(export("trades", ["--account", devnet.account("maker1")])).isEmpty)
      #expect(export("trades", node: 3).output == export("trades").output, "every node says the same")

      let fees = rows(export("fees")).filter { $0["trade"] == trade["trade"] }
      #expect(fees.map { $0["role"] } == ["taker", "maker"])
      #expect(fees.map { $0["quantity"]?.replacing("-", with: "") } == [trade["quantity"], trade["quantity"]])
      #expect(fees.map { $0["fee"] } == [trade["takerFee"], trade["makerFee"]])

      let statement = rows(export("statement", ["--account", devnet.account("alice")]))
      #expect(statement.contains { $0["type"] == "transfer" && $0["amount"] == "-12.500000" })
      #expect(statement.contains { $0["type"] == "trade" && $0["quantity"] == "-0.020" && $0["amount"] == "" })
      let sequences = statement.compactMap { $0["sequence"].flatMap { Int($0) } }
      #expect(sequences == sequences.sorted())
      #expect(devnet.run(["export", "statement", "--socket", devnet.socket(0)]).code == 2)
      #expect(devnet.ask(["cancel", "--all", "--key", devnet.keyPath("alice")]).code == 0)
    }

    /// Options, futures that are closed with a gain, positions that move, and money that goes everywhere.
    @Test func aStatementAddsUpToTheBalance() throws {
      let (alice, bob) = (devnet.keyPath("alice"), devnet.keyPath("bob"))
      for (price, seller, buyer) in [(future.mark, "alice", "bob"), (future.mark - 50, "bob", "alice")] {
        #expect(devnet.place("sell", future.name, "0.02", at: String(price), by: seller).code == 0)
        #expect(devnet.place("buy", future.name, "0.02", at: String(price), by: buyer).code == 0)
      }
      #expect(devnet.ask(["account", "sub", "open", "9", "--key", bob]).code == 0)
      #expect(devnet.place("sell", future.name, "0.01", at: String(future.mark), by: "alice").code == 0)
      #expect(devnet.place("buy", future.name, "0.01", at: String(future.mark), by: "bob").code == 0)
      for arguments in [
        [
          "transfer", "--to", devnet.account("bob") + "/9", "--amount", "5000", "--position", "\(future.name):0.01",
          "--key", bob,
        ],
        ["fund", "contribute", "--amount", "100", "--key", alice],
        ["withdraw", "--amount", "12", "--destination", "here", "--key", alice],
      ] {
        let answer = devnet.ask(arguments)
        #expect(answer.code == 0, answer.summary)
        if arguments[0] == "withdraw" { #expect(answer.json["withdrawals"][0].integer > 0, answer.summary) }
      }
      for name in ["alice", "bob"] {
        let statement = rows(export("statement", ["--account", devnet.account(name)]))
        let account = devnet.run(
          ["query", "account", devnet.account(name), "--json", "--socket", devnet.socket(0)])
        #expect(statement.last?["balance"] == account.json["balances"]["USD"].text, account.summary)
        func money(_ row: [String: String], _ column: String) -> Decimal {
          row[column].flatMap { Decimal(string: $0) } ?? 0
        }
        for (before, row) in zip(statement, statement.dropFirst()) {
          #expect(
            money(row, "balance") == money(before, "balance") + money(row, "amount") - money(row, "fee"), "\(row)")
        }
        // What the genesis gave it.
        let first = try #require(statement.first)
        let start = money(first, "balance") - money(first, "amount") + money(first, "fee")
        #expect(start > 0 && start == start.rounded, "\(first)")
      }
    }

    /// One document with the same rows, for programs.
    @Test func jsonSaysTheSameAsCSV() throws {
      #expect(devnet.place("sell", future.name, "0.01", at: String(future.mark), by: "maker1").code == 0)
      #expect(devnet.place("buy", future.name, "0.01", at: String(future.mark), by: "maker2").code == 0)
      settle()
      let end = ["--to", String(devnet.api(0).status["storedHeight"].integer)]
      for (name, more) in [
        ("trades", []), ("settlements", []), ("fees", []), ("statement", ["--account", devnet.account("maker2")]),
      ] {
        let table = export(name, end + more)
        let document = export(name, end + more + ["--json"])
        #expect(document.code == 0 && document.json.keys == [name, "through", "next"], document.summary)
        #expect(document.json["next"].integer == document.json["through"].integer + 1, document.summary)
        let texts = document.json[name].list.map { row in
          Dictionary(
            uniqueKeysWithValues: row.keys.map { key in
              (key, row[key] == .null ? "" : row[key].text.isEmpty ? String(row[key].integer) : row[key].text)
            })
        }
        #expect(texts == rows(table), "\(name)")
        #expect(name == "settlements" || !texts.isEmpty, document.summary)
      }
      let refused = export("trades", ["--from", "99999999", "--json"])
      #expect(refused.code == 1 && refused.output.isEmpty, refused.summary)
    }

    @Test func pagesAddUpToTheWhole() throws {
      for _ in 0..<3 {
        #expect(devnet.place("sell", future.name, "0.01", at: String(future.mark), by: "maker1").code == 0)
        #expect(devnet.place("buy", future.name, "0.01", at: String(future.mark), by: "maker2").code == 0)
      }
      settle()
      let whole = export("trades", ["--to", String(devnet.api(0).status["storedHeight"].integer)])
      let last = try #require(whole.error.split(separator: " ").last.flatMap { Int($0.filter(\.isNumber)) })
      let middle = last / 2
      let first = export("trades", ["--to", String(middle)])
      #expect(first.error.contains("--from \(middle + 1)"), first.summary)
      let second = export("trades", ["--from", String(middle + 1), "--to", String(last - 1)])
      let parts = first.output + second.output.drop { $0 != "\n" }.dropFirst()
      #expect(parts == whole.output && rows(whole).count >= 3)
      #expect(export("trades", ["--from", "9", "--to", "8"]).code == 2)
      #expect(export("trades", ["--from", "99999999"]).code == 1)
      let page = devnet.api(0).get("/v1/events?from=1&to=4000000")
      #expect(page.json["to"].integer <= page.json["head"].integer, page.summary)
    }
  }
}

extension Decimal {
  /// To whole thousands.
  fileprivate var rounded: Decimal {
    var (result, value) = (Decimal(), self / 1_000)
    NSDecimalRound(&result, &value, 0, .plain)
    return result * 1_000
  }
}
