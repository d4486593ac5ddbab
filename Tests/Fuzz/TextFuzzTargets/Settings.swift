// What the services and their node read at a start. Nothing here connects to an address that it has read.

import Client
import Feeder
import FuzzTargets
import Glibc
import Node
import Platform
import ProofFixtures

extension FuzzTarget {
  static let serviceSettings: [FuzzTarget] = [
    // A line for the proxy, and one for the exceptions.
    reader(
      "proxy-variables", ["socks5h://a%40b:c@[fd00::1]:9/\n.b.example, 10.0.0.0/8 [fd00::]/64", "Proxy.example\n*"]
    ) { bytes in
      let lines = bytes.split(separator: 0x0a).map { String(decoding: $0, as: UTF8.self) }
      let variables = Dictionary(uniqueKeysWithValues: zip(["all_proxy", "no_proxy"], lines))
      for endpoint in proxiedEndpoints {
        guard let proxy = try Proxy.choose(for: endpoint, variable: { variables[$0] }) else { continue }
        let again = try? Proxy.choose(for: endpoint) { $0 == "all_proxy" ? proxy.description : nil }
        precondition(again?.server == proxy.server && again?.kind == proxy.kind, "a proxy changed")
        precondition(!proxy.description.contains("@"), "a password would be printed")
      }
    },
    reader("feeder-configuration", [feederConfiguration]) { bytes in
      let text = String(decoding: bytes, as: UTF8.self)
      // That key, however it is spelled, opens the file that it names.
      guard !text.contains("ca_file"), !bytes.contains(UInt8(ascii: "\\")) else { return }
      let configuration = try FeederConfiguration.parse(text, file: "/oracle.toml")
      precondition(configuration.venues.count >= 2 && configuration.tolerance > 0, "one venue would set the index")
    },
    reader("duty-holds", [#"{"signer":{"from":7,"renewedAt":9000000000000000000,"movedAt":1}}"#]) { bytes in
      let ledger = "/tmp/novation-fuzz.\(UInt64.random(in: 0...UInt64.max))"
      mkdir(ledger, 0o700)
      defer { _ = (unlink(ledger + "/holds.json"), rmdir(ledger)) }
      _ = withFile(bytes) { rename($0, ledger + "/holds.json") }
      let board = DutyBoard(ledger: ledger)
      precondition(board.warnings.joined().unicodeScalars.allSatisfy { $0.value >= 0x20 }, "a file controls the log")
      _ = try present(board.servicesKeepFrom)
    },
  ]

  private static let proxiedEndpoints: [Endpoint] = sure {
    try ["https://a.example", "http://10.0.0.1", "http://[fd00::2]", "http://localhost"].map { try Endpoint(url: $0) }
  }

  private static let feederConfiguration: String = """
    node = { socket = "a", fallback_sockets = ["/b"] }
    venues.kraken = ""
    [index]
    underlyings = ["BTC", "SOL"]
    tolerance = "1%"
    [SOL]
    coinbase = "SOL-USD"
    deribit_index = "sol_usdc"
    deribit_options = "SOL_USDC"
    """
}
