// The manual's tutorials, executed as written: all `sh` blocks of a page run in order in one shell.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ManualTests {
    private static let hasCurl: Bool = Program.runTool(["curl", "--version"]).code == 0

    @Test func theTradingPageTradesASpread() throws {
      let page = try ManualPage(following: "docs/trading.md")
      try page.expect("A first trade", /BTC-22APR26 +buy +100500 +1 +\S+/)
      try page.expect("Spreads and combos", /BTC-COMBO-1 +buy +1 +0 +filled/)
      try page.expect("Spreads and combos", /BTC-22APR26-100000-C +1 +7000\s/)
      try page.expect("Spreads and combos", /BTC-22APR26-110000-C +-1 +3000\s/)
      try page.expect("Order history and fills", /filled +1 of 5/)
      try page.expect("Trades, candles and settlement prices", /last +100500\s/)
      // Alice's spread comes from the request for quote.
      try page.expect("Positions, P&L and Greeks", /BTC-22APR26-110000-C +-2\s/)
      try page.expect("Positions, P&L and Greeks", /MARGIN +INITIAL +MAINTENANCE +STOP/)
      try page.expect("Positions, P&L and Greeks", /P&L from 2026-03-25T09:00:00Z to\s/)
      try page.expect("Positions, P&L and Greeks", /,closingPosition,BTC-22APR26-110000-C,-2\.000,\d/)
      try page.expect("Positions, P&L and Greeks", /EXPIRY +DELTA.*\nBTC 22APR26\s/)
      try page.expect("Perpetuals", /BTC-PERP +buy +100500 +1 +\S+/)
      try page.expect("Perpetuals", /funding +0\.\d{4}% in 8 h/)
      try page.expect("Portfolio margin", /BTC-22APR26 +-2\s/)
      try page.expect("Portfolio margin", /BTC-22APR26-100000-C +1 +7000\s/)
    }

    @Test(.enabled(if: hasCurl, "curl is not installed")) func theAPIPageSubmitsReadsAndVerifies() throws {
      let page = try ManualPage(following: "docs/api-and-proofs.md")
      try page.expect("Submit transactions", /"status" *: *"final"/)
      try page.expect("Read state", /"price":"2500\.000000"/)
      try page.expect("Stream market data", /event: bookSnapshot/)
      try page.expect("Stream market data", /event: expiryGreeks/)
      try page.expect("Verify proofs", /orders\.0\.price/)
    }

    @Test func theReliabilityPageReportsOnANetworkAndAnAccount() throws {
      let page = try ManualPage(following: "docs/reliability.md")
      try page.expect("Read the report", /were final within 200 ms in the last \d/)
      try page.expect("The outage add-on", /outage add-on +none/)
      try page.expect("Will an account survive?", /survival, stressed +(?:over )?\d/)
      try page.expect("Tuning", /mode +\w+/)
    }

    @Test func theSealedOrdersPageFillsAndCancelsInEnvelopes() throws {
      let page = try ManualPage(following: "docs/sealed-orders.md")
      try page.expect("Send a sealed order", /sealed +queued at \d+, closed at \d+, opened at \d+/)
      try page.expect("Send a sealed order", /BTC-22APR26 +buy +2 +0 +filled/)
      try page.expect("Pin the group key", /BTC-22APR26 +2 +3 +cancelled/)
    }

    @Test func theRemoteTradingPageTradesThroughAURL() throws {
      let page = try ManualPage(following: "docs/remote-trading.md")
      try page.expect("Trade through a URL", /BTC-22APR26 .*90000/)
      try page.expect("Pin the group key", /BTC-22APR26 .*cancelled/)
    }

    @Test(.enabled(if: Program.runTool(["which", "hledger", "ssh-agent"]).code == 0, "no hledger or ssh-agent"))
    func theMarketPageRunsAHousesDay() throws {
      // The books are closed a second time, because a house has more than one report from its second day on.
      let closing = Package.commands(in: "docs/running-a-market.md", section: "## Close the books")
      let page = try ManualPage(
        following: "docs/running-a-market.md",
        before: #"unset SSH_AGENT_PID SSH_AUTH_SOCK; trap '[ -z "${SSH_AGENT_PID-}" ] || ssh-agent -k' EXIT"#,
        adding: """
          novation query withdrawals --json | tr -d ' \\n'
          novation query listing-rules --json | tr -d ' \\n'
          order="novation order place --instrument BTC-22APR26-200000-C --quantity 1"
          $order --side sell --price 60000 --key bob
          if $order --side buy --market --key alice; then exit 1; fi
          $order --side buy --price 60000 --time-in-force ioc --allow-far-price --key alice
          \(closing.joined(separator: "\n"))
          echo "$(ls "$D"/reports/*/books.journal | wc -l) journals"
          grep -h correction "$D"/reports/*/*
          novation attest reverse --number 2 --account bob --amount 500 --key custodian 2>&1 || true
          novation reconcile correction 1 --account bob --amount=-500 --key custodian 2>&1 || true
          """)
      try page.expect("Withdrawals", /1 .* 300\b/)
      try page.expect("Deposits", /new account/)
      try page.expect("Large deposits", /not credited +1000000000 USD wait until/)
      try page.expect("A backstop provider", /backstop providers +2, with limits of 4000000\b/)
      try page.expect("Correct a deposit", /correct deposit 2 from 50000\.0+ USD for novation1\w+ to 500\.0+ USD/)
      try page.expect("Close the books", /,correction,novation1\w+,-49500\.0+,2\b/)
      try page.expect("Close the books", /\n; correction time 20.*booking deposit 2, .*bookedAmount 50000\.0+,/)
      try page.expect("Close the books", /"corrections":\[\{"time":.*"amount":"500\.0+"\},\{.*"amount":"0\.0+"\}\]/)
      try page.expect(
        "Close the books", /(?s)Nothing was reversed.*propose correction.*payouts are held.*propose correction/)
      try page.expect("Controls", /warning: ETH is halted by the risk manager until 20.*"disorderly trading"/)
      try page.expect("Controls", /BTC's initial margin is raised 50 % by a quorum until 20.*"fast market"/)
      try page.expect("Controls", /BTC-22APR26-200000-C +halted/)
      try page.expect("Close the books", /MARGIN USE/)
      try page.expect("Close the books", /custodian holds/)
      try page.expect("Close the books", /\n2 journals\n/)
      try page.expect("Close the books", /"withdrawals":\[\]/)
      // The devnet's own rules, of which the page changed that of BTC.
      try page.expect("Close the books", /"stepPpm":50000,"strikes":5,"tick":"5.0+","underlying":"BTC","weeks":4/)
      try page.expect("Close the books", /"underlying":"ETH","weeks":2/)
      try page.expect("Close the books", /the best ask, 60000, is far from the mark/)
      try page.expect("Close the books", /BTC-22APR26-200000-C +buy +1 +0 +filled/)
    }

    @Test func theReplayPageInfersUnitsAndTrades() throws {
      let page = try ManualPage(following: "docs/replay.md")
      try page.expect("Run a replay", /mark_price in USD/)
      try page.expect("Run a replay", /BTC +70100\.00 +1 +2 +0\.5500 +6622\n/)
      try page.expect("Run a replay", /trades +[1-9]\d+, options [1-9]/)
      try page.expect("Run a replay", /liquidations +0\nbad debt +0 USD\n/)
      try page.expect("Columns", /BTC +70100\.00 +1 +2 +0\.5500 +6622\n/)
    }

    @Test func aNodeRunsWithTheManualsSettings() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let address = "127.0.0.1:\(Ports.reserve())"
      let listener = try Package.runbook("trading-listener", in: "docs/remote-trading.md")
      let gateway = try Package.runbook("gateway", in: "docs/running-a-node.md")
      try #require(devnet.signal(SIGTERM, 0))
      try devnet.configure(0, "# [trading]", listener.replacing("127.0.0.1:7490", with: address))
      try devnet.configure(0, "[network]", gateway.replacing("KEYHEX", with: devnet.account("bob")))
      try devnet.configure(0, "history = \"full\"", "")
      try devnet.configure(0, "[ledger]", Package.runbook("retention", in: "docs/running-a-node.md"))
      try devnet.configure(0, "[consensus]", Package.runbook("block-interval", in: "docs/running-a-node.md"))
      try #require(devnet.restart(0).code == 0, devnet.logs())
      let status = Program.run(["status", "--json", "--node", "http://" + address])
      #expect(status.json["chainId"].text == devnet.chain, status.summary)
      #expect(devnet.api(0).get("/v1/tuning").json["profile"]["pauseMicroseconds"].integer == 25_000)
    }

    @Test func everyCommandAndOptionInTheTextExists() throws {
      let folder = try #require(TemporaryFolder())
      defer { folder.remove() }
      folder.write("wrong.md", "`novation order buy`, `status --quick` and `make tea`")
      let pages = try FileManager.default.subpathsOfDirectory(atPath: Package.path("docs"))
        .filter { $0.hasSuffix(".md") && !$0.contains(".build/") }.map { Package.path("docs/" + $0) }
      let check = ["python3", Package.path("Tests/EndToEnd/Manual/check_commands.py"), try #require(Program.path)]
      let result = Program.runTool(check + pages + [Package.path("README.md"), folder.path("wrong.md")])
      let mistakes = result.output.matches(of: /: no (\S+) in/).map { String($0.1) }
      #expect(mistakes == ["buy", "--quick", "tea"], result.summary)
    }
  }
}
