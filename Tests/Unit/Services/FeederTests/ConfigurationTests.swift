import Foundation
import Node
import Primitives
import ServiceKit
import TestSupport
import Testing
import Feeder

@Suite struct ConfigurationTests {
  private func parse(_ text: String) throws(ConfigurationError) -> FeederConfiguration {
    try FeederConfiguration.parse(text, file: "/etc/o.toml")
  }

  private func problems(_ text: String) -> [String] {
    do {
      _ = try parse(text)
      return []
    } catch {
      return error.problems.map(\.description)
    }
  }

  @Test func theExampleShowsEveryKeyWithItsDefault() throws {
    let example = try String(contentsOfFile: PackageRoot.path("deploy/examples/oracle.toml"), encoding: .utf8)
    let keys = #/(?m)^(# )?\w+ = /#
    #expect(example.matches(of: keys).count == FeederConfiguration.settings.count)
    let uncommented = example.replacing(/(?m)^# (\w+ = )/) { $0.1 }
    let written = try parse(FeederConfiguration.text(socket: parse("").socket))
    #expect(try parse(uncommented) == written && parse(example) == written)
  }

  @Test(arguments: [
    "", "[node]\nsocket = \"novation.sock\"", "[venues]\nderibit = \"https://deribit.invalid\"",
    """
    index.underlyings = ["BTC", "SOL"]
    SOL = { coinbase = "SOL-USD", kraken = "SOLUSD", deribit_index = "sol_usdc", deribit_options = "SOL_USDC" }
    """,
  ]) func aReleasedConfigurationContactsNoNewHost(_ text: String) throws {
    #expect(try parse(text).venues == ["coinbase", "deribit", "kraken"])
  }

  @Test func anEmptyFileIsRefusedUnlessAReleasedPlaybookWroteIt() throws {
    let directory = TemporaryDirectory()
    func load(_ text: String) throws -> FeederConfiguration {
      try text.write(toFile: directory.path + "/oracle.toml", atomically: false, encoding: .utf8)
      return try FeederConfiguration.load(from: directory.path + "/oracle.toml")
    }
    for text in ["", " \r\n\n", "# [venues]\n  # later\n"] {
      let error = #expect(throws: ConfigurationError.self) { try load(text) }
      #expect(error?.problems.first?.description.contains("has no settings") == true)
    }
    let header = "# Ansible writes this file from its inventory, and replaces any change that is made here.\n"
    for text in [header, "# The sample of 0.4.0.\n[node]\n[venues]\n"] {
      #expect(try load(text).venues == ["coinbase", "deribit", "kraken"])
    }
  }

  @Test func initNamesEveryVenueAndSoDoesTheUpgradeStep() throws {
    let written = try parse(FeederConfiguration.text(socket: "/n.sock"))
    #expect(written.indexVenues(of: "ETH") == [.coinbase, .kraken, .bitstamp, .gemini, .deribit])
    #expect(written.optionVenues(of: "ETH") == [.deribit, .okx, .bybit])
    let page = try String(contentsOfFile: PackageRoot.path("docs/upgrades.md"), encoding: .utf8)
    let step = try #require(page.firstMatch(of: /<!-- runbook: add-venues -->\n```toml\n([^`]*)```/)).1
    #expect(try parse("node.socket = \"/n.sock\"\n" + step) == written)
  }

  @Test(arguments: Venue.allCases) func noVenueIsRequired(_ venue: Venue) throws {
    let text = FeederConfiguration.text(socket: "/n.sock").split(separator: "\n")
      .map { $0.hasPrefix("\(venue) =") ? "\(venue) = \"\"" : $0 }
    let venues = try parse(text.joined(separator: "\n")).venues
    #expect(venues.count == Venue.allCases.count - 1 && !venues.contains(venue.rawValue))
  }

  @Test func geminisRateLimitSlowsItsTickersAndBoundsItsUnderlyings() throws {
    func text(adding coins: [String]) -> String {
      "index.underlyings = \(["BTC", "ETH"] + coins)\n"
        + coins.map { "\($0) = { gemini = \"a\", bitstamp = \"a\", bybit_options = \"A\" }\n" }.joined()
        + FeederConfiguration.text(socket: "/n.sock")
    }
    let configuration = try parse(text(adding: ["SOL", "XRP"]))
    #expect(configuration.tickerInterval(at: .gemini) == 2_400 * Duration64.millisecond)
    #expect(configuration.tickerInterval(at: .kraken) == Duration64.second)
    #expect(configuration.optionVenues(of: "XRP") == [.bybit])
    let found = problems(text(adding: ["SOL", "XRP", "DOGE"]))
    #expect(found.count == 1 && found[0].contains("venues.gemini: its rate limit allows 4 underlyings"), "\(found)")
  }

  @Test func valuesAreRead() throws {
    let configuration = try FeederConfiguration.parse(
      """
      node.socket = "a/n.sock"
      venues.kraken = ""
      index = { underlyings = ["ETH"], tolerance = "1.5 %" }
      """, file: "/etc/o.toml")
    #expect(configuration.socket == "/etc/a/n.sock" && configuration.venues == ["coinbase", "deribit"])
    #expect(configuration.underlyings == ["ETH"] && configuration.tolerance == 0.015)
  }

  @Test func everyProblemNamesItsLineKeyAndRange() {
    let found = problems(
      """
      [index]
      tolerance = 0.5
      underlyings = ["BTC", "doge"]
      [chain]
      interval = "1s"
      maxage = "1m"
      [feeds]
      """)
    #expect(
      found == [
        #"/etc/o.toml: chain.interval: expected a duration from "2s" to "1m", found "1s""#,
        "/etc/o.toml: chain.maxage: unknown key; [chain] accepts interval, max_age",
        "/etc/o.toml: feeds: unknown section; expected one of [node] [venues] [index] [chain] [metrics] [log] [BTC] [ETH]",
        #"/etc/o.toml: index.tolerance: expected a percentage from "0.05%" to "5%", found a floating-point number"#,
        #"/etc/o.toml: index.underlyings: expected a list of symbols such as "BTC", found "doge""#,
      ])
  }

  @Test(arguments: [
    #"venues.kraken = "http://kraken.invalid""#, #"venues.kraken = "kraken.invalid""#, #"venues.deribit = """#,
    #"venues = { kraken = "", coinbase = "" }"#, #"venues.ca_file = "missing.pem""#, #"index.tolerance = "0.5""#,
    #"index.tolerance = "50%""#, "index.underlyings = []", #"index.underlyings = ["BTC", "BTC"]"#,
    #"index.underlyings = ["SOL"]"#, #"BTC.kraken = "XBT/USD""#, #"SOL.kraken = "SOLUSD""#,
    #"chain.max_age = "15s""#, #"metrics.listen = "7481""#, #"node.socket = "\#(String(repeating: "x", count: 200))""#,
  ]) func isRefused(_ line: String) {
    let found = problems(line)
    let section = line.prefix(while: \.isLetter)
    #expect(found.count == 1 && found[0].hasPrefix("/etc/o.toml: \(section)"), "\(found)")
  }
}
