// What the screens show of a market with large numbers and long names, on 80 columns, in a pipe and in a browser.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ScreenTests {
    private let call = "BTC-22APR26-100000-C"
    private let high = "BTC-22APR26-110000-C"
    private let future = "BTC-22APR26"

    @Test func screensFitAndKeepTheirFigures() throws {
      let devnet = try Devnet(["--validators", "1", "--clock-start", "2026-03-25T09:00:00Z", "--dashboard"], nodes: 1)
      defer { devnet.tearDown() }
      _ = try devnet.future()
      try #require(
        Moment.wait { devnet.ask(["query", "instrument", call]).json["instrument"]["markPrice"].decimal != nil })
      trade(devnet)
      let (alice, bob) = (devnet.account("alice"), devnet.account("bob"))
      for command in [
        "status", "top --once", "reliability", "tune status", "chain BTC --expiry all", "chain ETH", "combo list",
        "book \(call) --orders", "trades \(call)", "order list \(bob)", "validator list", "validator status",
        "query account \(alice)", "query position \(alice)", "query margin \(alice)", "query greeks \(alice)",
        "query greeks \(call)", "query survival \(alice)", "query instrument", "query instrument \(call)",
        "query block", "query certificate --votes", "query keys", "query oracle", "query liquidations",
        "query withdrawals", "query listing-rules", "query parameters", "query reliability BTC", "query sealing",
        "account sub list \(alice)",
      ] { show(command, devnet) }

      let account = show("query account \(bob)", devnet)
      for figure in [bob, alice, "18446744073709551615", "4294967295", "2099-12-31T23:59:59.999Z", "123456789.123456"] {
        #expect(account.contains(figure), "\(figure) is missing from\n\(account)")
      }
      try chain(devnet)
      try piped(devnet)
      try top(devnet)
      try forPeople(devnet)
    }

    private func onTerminal(_ command: String, _ devnet: Devnet) throws -> String {
      let line = "stty cols 200; NO_COLOR=1 \(try #require(Program.path)) \(command) --socket \(devnet.socket(0))"
      return Program.runTool(["script", "-qec", line, "/dev/null"]).output
    }

    /// A terminal gets cents in one column and explained terms, which a pipe does not.
    private func forPeople(_ devnet: Devnet) throws {
      let account = try onTerminal("query account \(devnet.account("alice"))", devnet)
      let amounts = account.split(whereSeparator: \.isNewline).filter { $0.contains(#/^(equity|initial|excess) /#) }
      #expect(amounts.count == 3 && Set(amounts.map(\.count)).count == 1, "\(account)")
      #expect(amounts.allSatisfy { $0.contains(#/ \d{1,3}(,\d{3})*\.\d\d$/#) }, "\(account)")
      #expect(try onTerminal("status", devnet).contains("final after one round of votes"))
      #expect(devnet.run(["status", "--socket", devnet.socket(0)]).output.contains(#/\nviews +[\d,]+ fast, /#))
    }

    /// A terminal would erase the last character of a full line if "erase to the end of the line" followed it.
    private func top(_ devnet: Devnet) throws {
      let once = try onTerminal("top --once", devnet)
      let line = try #require(once.split(whereSeparator: \.isNewline).first { $0.hasSuffix("in liquidation") })
      let command = "stty rows 60 cols \(line.count); \(try #require(Program.path)) top --socket \(devnet.socket(0))"
      let live = Program.runTool(["script", "-qec", command, "/dev/null"], input: "q\n")
      #expect(
        live.code == 0 && live.output.contains("in liquidation") && !live.output.contains("liquidation\u{1b}[K"),
        live.summary)
    }

    /// One line a row, with the columns in the order of a screen.
    private func piped(_ devnet: Devnet) throws {
      func lines(_ command: String) -> [[Substring]] {
        devnet.run(command.components(separatedBy: " ") + ["--socket", devnet.socket(0)]).output.split(separator: "\n")
          .map { $0.split(separator: /\s{2,}/) }
      }
      let instrument = lines("query instrument \(call)")
      #expect(
        instrument.first?.joined(separator: ",")
          == "INSTRUMENT,STATE,BID,ASK,MARK,SETTLEMENT PRICE,OPEN INTEREST,LAST,VOLUME,TICK,LOT,INDEX,EXPIRY")
      #expect(instrument.dropFirst().first?.prefix(4) == [call[...], "open", "5005", "7000"])
      let validators = lines("validator list")
      #expect(
        validators.first?.count == 9 && validators.dropFirst().first?.contains { $0.count == 64 } == true,
        "\(validators)")
      let strike = try #require(lines("chain BTC --expiry 22APR26").first { $0.contains("5005") })
      #expect(
        strike.count == 17 && strike[8] == "100000" && strike[0...1] == ["5005", "7000"] && strike[4] == "3.21",
        "\(strike)")
      let orders = lines("order list bob").first { $0.contains(call[...]) }
      #expect(orders?.suffix(3) == ["18446744073709551615", "4294967295", "1.79"], "\(orders ?? [])")
      let quote = lines(
        "rfq quote --json --key \(devnet.keyPath("bob")) --taker alice --leg \(call) --side sell --quantity 1 --price 7000"
      )
      #expect(JSON.parse(String(quote.joined().joined()))?["legs"][0]["instrument"].text == call)
    }

    @Test func aNameCannotDriveATerminalOrReorderAPage() throws {
      let devnet = try Devnet(["--validators", "1", "--dashboard", "--epoch-blocks", "64"] + Devnet.brisk, nodes: 1)
      defer { devnet.tearDown() }
      let name = "a\u{202e}b\u{9b}c\u{1b}d"
      let proposed = devnet.ask([
        "validator", "propose", "data", "node0", "--operator", name, "--key", devnet.home(0) + "/identity.key",
      ])
      try #require(proposed.code == 0, proposed.summary)
      let url = "http://\(devnet.document["nodes"][0]["listener"].text)/"
      let isShown = Moment.wait {
        Program.runTool(["curl", "-s", "--noproxy", "*", url]).output.contains(">a\u{fffd}b\u{fffd}c\u{fffd}d (1)<")
      }
      #expect(isShown, devnet.logs())
      for text in [devnet.ask(["reliability"]).output, devnet.api(0).get("/v1/reliability").body] {
        #expect(text.contains(#""a\u202eb\u009bc\u001bd""#), "\(text)")
      }
    }

    @Test(.enabled(if: Program.runTool(["sh", "-c", "command -v chromium"]).code == 0, "chromium is not installed"))
    func theDashboardLeadsWithPrices() throws {
      let devnet = try Devnet(["--validators", "1", "--dashboard"], nodes: 1)
      defer { devnet.tearDown() }
      _ = try devnet.future()
      let url = "http://\(devnet.document["nodes"][0]["listener"].text)/"
      let pictures = ProcessInfo.processInfo.environment["NOVATION_SCREENSHOTS"].map { ["--screenshots", $0] } ?? []
      let script = Package.path("Tests/EndToEnd/Browser/prices.py")
      let result = Program.runTool(
        ["HOME=\(devnet.folder.directory)", "python3", "-B", script, url] + pictures)
      #expect(result.code == 0, result.summary)
    }

    @discardableResult private func show(_ command: String, _ devnet: Devnet, key: String? = nil) -> String {
      let signer = key.map { ["--key", devnet.keyPath($0)] } ?? []
      let result = devnet.run(
        command.components(separatedBy: " ") + signer + ["--socket", devnet.socket(0)], columns: 80)
      #expect(result.code == 0 && !result.output.isEmpty, "\(command): \(result.summary)")
      let wide = result.output.split(separator: "\n").filter { $0.count > 80 }
      #expect(wide.isEmpty, "\(command):\n\(wide.joined(separator: "\n"))")
      return result.output
    }

    private func trade(_ devnet: Devnet) {
      let (alice, bob) = (devnet.account("alice"), devnet.account("bob"))
      let longest = "--client-id 18446744073709551615 --label 4294967295 --time-in-force gtt --good-till 2099-12-31"
      for (key, command) in [
        ("bob", "order place --side sell --instrument \(call) --quantity 12.34 --price 7000 --iceberg 5 \(longest)"),
        ("alice", "order place --side buy --instrument \(call) --quantity 3.21 --price 7000"),
        ("maker1", "order place --side buy --instrument \(call) --quantity 10 --price 5005 --post-only"),
        ("bob", "order place --side buy --instrument \(high) --quantity 1 --volatility 30%"),
        ("bob", "order place --side sell --instrument \(future) --quantity 1.234 --price 49000.5 --stop 50000.5"),
        ("bob", "combo create --leg \(call):1 --leg \(high):-2 --leg BTC-22APR26-120000-C:1"),
        ("bob", "quote protect --underlying BTC --quantity 12345.678 --delta 1234.567 --vega 123456.789 --trades 1000"),
        ("bob", "lease --span 1h"),
        ("bob", "key delegate \(alice) --scope trade cancel --order-notional 123456789.123456 --blocks 1000000"),
        ("bob", "account accept --from \(alice) --position \(call):1 --position \(high):-1 --amount 12345.678901"),
        ("alice", "account sub open 1"),
        ("alice", "transfer --to \(bob) --amount 123456.789012"),
        ("alice", "withdraw --amount 12345.678901 --destination 0x\(String(repeating: "5a", count: 20))"),
      ] { show(command, devnet, key: key) }
    }

    private func chain(_ devnet: Devnet) throws {
      let expiries = devnet.ask(["chain", "btc", "--expiry", "2026-04-22"]).json["expiries"].list
      #expect(expiries.map { $0["name"].text } == ["22APR26"])
      let option = try #require(expiries.first?["rows"].list.first { $0["call"]["instrument"].text == call })["call"]
      #expect(["bid", "ask", "openInterest"].map { option[$0].text } == ["5005.000000", "7000.000000", "3.210"])
      // At the money with 28 days left, a point of volatility is worth about 110 USD.
      #expect((0.42...0.47).contains(option["bidVolatility"].decimal ?? 0))
      #expect((0.60...0.65).contains(option["askVolatility"].decimal ?? 0))

      let lines = show("chain BTC --expiry 22APR26", devnet).split(separator: "\n").map { $0.split(separator: " ") }
      let row = try #require(lines.first { $0.first == "100000" })
      #expect([row[1], row[2], row[5]] == ["5005", "7000", "3.21"] && (50...62).contains(Double(row[4]) ?? 0))

      let url = "http://\(devnet.document["nodes"][0]["listener"].text)/"
      let page = Program.runTool(["curl", "-s", "--noproxy", "*", url]).output
      let cells = try #require(page.components(separatedBy: "<tr>").first { $0.contains(">5,005.00<") })
        .replacing(/<[^>]*>/, with: " ").split(separator: " ")
      #expect([cells[0], cells[1], cells[3], cells[4]] == ["5,005.00", "7,000.00", "3.21", "100,000"])
      #expect((50...62).contains(Double(cells[5].dropLast()) ?? 0))
    }

    @Test func helpFits() {
      for command in ["order place", "rfq quote", "genesis create", "query instrument", "devnet up", "query margin"] {
        let help = Program.run(command.components(separatedBy: " ") + ["--help"]).output
        #expect(help.contains("USAGE") && help.split(separator: "\n").allSatisfy { $0.count <= 80 }, "\(help)")
      }
    }
  }
}
