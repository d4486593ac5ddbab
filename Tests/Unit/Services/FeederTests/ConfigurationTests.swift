import Foundation
import Node
import ServiceKit
import TestSupport
import Testing
import Feeder

@Suite struct ConfigurationTests {
  private func problems(_ text: String) -> [String] {
    do {
      _ = try FeederConfiguration.parse(text, file: "/etc/o.toml")
      return []
    } catch {
      return error.problems.map(\.description)
    }
  }

  @Test func theExampleShowsEveryKeyWithItsDefault() throws {
    let example = try String(contentsOfFile: PackageRoot.path("deploy/examples/oracle.toml"), encoding: .utf8)
    let keys = /(?m)^# (\w+ = )/
    #expect(example.matches(of: keys).count == FeederConfiguration.settings.count)
    let uncommented = try FeederConfiguration.parse(example.replacing(keys) { $0.1 }, file: "/etc/o.toml")
    #expect(try "\(uncommented)" == "\(FeederConfiguration.parse("", file: "/etc/o.toml"))")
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
        #"/etc/o.toml:2: index.tolerance: expected a percentage from "0.05%" to "5%", found a floating-point number"#,
        #"/etc/o.toml:3: index.underlyings: expected a list of symbols such as "BTC", found "doge""#,
        #"/etc/o.toml:5: chain.interval: expected a duration from "2s" to "1m", found "1s""#,
        "/etc/o.toml:6: chain.maxage: unknown key; [chain] accepts interval, max_age",
        "/etc/o.toml:7: feeds: unknown section; expected one of [node] [venues] [index] [chain] [metrics] [log] [BTC] [ETH]",
      ])
  }

  @Test(arguments: [
    #"venues.kraken = "http://kraken.invalid""#, #"venues.kraken = "kraken.invalid""#, #"venues.deribit = """#,
    #"venues = { kraken = "", coinbase = "" }"#, #"venues.ca_file = "missing.pem""#, #"index.tolerance = "0.5""#,
    #"index.tolerance = "50%""#, "index.underlyings = []", #"index.underlyings = ["BTC", "BTC"]"#,
    #"index.underlyings = ["SOL"]"#, #"BTC.kraken = "XBT/USD""#, #"SOL.kraken = "SOLUSD""#,
    #"chain.max_age = "15s""#, #"metrics.listen = "7481""#, #"node.socket = "\#(String(repeating: "x", count: 200))""#,
  ]) func isRefused(_ line: String) {
    let found = problems("\n" + line)
    #expect(found.count == 1 && found[0].hasPrefix("/etc/o.toml:2: "), "\(found)")
  }
}
