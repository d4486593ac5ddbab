// Amended orders and stop-market orders, as a trader sees them.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct OpenOrderTests {
    private func order(_ devnet: Devnet, _ words: String) throws -> JSON {
      let result = devnet.ask(["order"] + words.split(separator: " ").map { String($0) })
      try #require(result.code == 0, result.summary)
      return result.json
    }

    @Test(arguments: ["5", "7"]) func anAmendedOrderKeepsItsTotalFill(version: String) throws {
      let devnet = try Devnet(["--validators", "1", "--protocol-version", version], nodes: 1)
      let (quantity, filled) = version == "5" ? ("0.200", "0.000") : ("0.500", "0.300")
      defer { devnet.tearDown() }
      let future = try devnet.future()
      let place = "place --instrument \(future.name) --price \(future.mark)"
      let id = try order(devnet, "\(place) --side sell --quantity 0.5 --key maker1")["orders"][0]["id"].text
      _ = try order(devnet, "\(place) --side buy --quantity 0.3 --key alice")
      func read(_ path: String) -> JSON { devnet.api(0).get("/v1/" + path).json }
      #expect(read("orders/\(id)")["order"]["totalFilled"].text == "0.300")
      _ = try order(devnet, "amend \(id) --price \(future.mark + 10) --key maker1")
      for restarts in [false, true] {
        if restarts {
          try devnet.end("node0")
          try devnet.startAll()
        }
        try #require(Moment.wait { read("orders/\(id)")["order"]["totalFilled"].text == "0.300" })
        // The second takes the router's path.
        for query in ["", "?consistency=causal&atLeast=1"] {
          let open = read("orders/\(id)\(query)")["order"]
          #expect(["quantity", "filled", "totalFilled"].map { open[$0].text } == [quantity, filled, "0.300"])
          #expect(read("accounts/\(devnet.account("maker1"))\(query)")["orders"].list == [open])
        }
      }
      let proven = read("orders/\(id)?proof=true")["order"]
      #expect(proven["filled"].text == filled && !proven.keys.contains("totalFilled"))
      let list = devnet.run(["order", "list", "maker1", "--socket", devnet.socket(0)])
      #expect(list.output.contains(/0\.2\s+0\.3\s/), list.summary)

      // AMEND-1
      guard version != "5" else {
        let refused = devnet.ask(["order", "amend", id, "--total", "0.4", "--key", "maker1"])
        #expect(refused.code != 0 && (refused.output + refused.error).contains("version 6"), refused.summary)
        return
      }
      #expect(try order(devnet, "amend \(id) --total 0.4 --key maker1")["orders"][0]["remaining"].text == "0.100")
      #expect(try order(devnet, "amend \(id) --total 0.3 --key maker1")["orders"][0]["state"].text == "cancelled")
    }

    @Test func aStopMarketOrderIsBoundedByItsTriggerPrice() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let place = "place --instrument \(try devnet.future().name) --quantity 0.1 --market --key alice"
      let cases = [
        ("--side sell --stop 90000", ["89100"]), ("--side buy --stop 120000 --protection 0.5%", ["120600"]),
        ("--side sell --stop 80000 --take-profit 130000", ["79200", "128700"]),
      ]
      for (options, limits) in cases {
        let ids = try order(devnet, "\(place) \(options)")["orders"].list.map { $0["id"].text }
        let stops = try ids.map { try order(devnet, "show \($0)")["order"] }
        #expect(stops.map { $0["price"].text } == limits.map { $0 + ".000000" })
        #expect(stops.allSatisfy { $0["state"].text == "waiting" && $0["timeInForce"].text == "ioc" })
      }
    }
  }
}
