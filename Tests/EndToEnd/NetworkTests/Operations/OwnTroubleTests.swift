// A running node notices deleted files, wrong prices and a lack of descriptors. The longer cases are in the release tier.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct OwnTroubleTests {
    @Test func `FILES-1 the only validator survives the deletion of its ledger, journal, shares and socket`() throws {
      let devnet = try Devnet(["--validators", "1"] + Devnet.lively, nodes: 1)
      defer { devnet.tearDown() }
      let groupKey = devnet.groupKey
      for path in [
        devnet.home(0) + "/ledger", devnet.home(0) + "/shares", devnet.socket(0), devnet.socket(0) + ".lock",
      ] {
        try FileManager.default.removeItem(atPath: path)
      }
      devnet.expectWarning(on: 0, "a restart would not find this node's ledger")
      #expect(Moment.wait { devnet.gauge("novation_files_lost", on: 0) == 1 }, devnet.logs())
      #expect(devnet.api(0).get("/readyz").status == 503 && devnet.doctor(of: 0).code == 1)
      let paid = devnet.pay(through: 0)
      try #require(paid.code == 0, paid.summary)

      #expect(devnet.signal(SIGTERM, 0))
      try #require(devnet.restart(0).code == 0, devnet.logs())
      #expect(devnet.advances([0]) && devnet.api(0).warnings == [], devnet.logs())
      let receipt = devnet.api(0).get("/v1/transactions/\(paid.json["transaction"].text)?proof=true")
      #expect(receipt.status == 200 && devnet.groupKey == groupKey, receipt.summary)
    }

    @Test func aValidatorIsToldOfItsOwnPrices() throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      // From now on node3 publishes only this price, and none for ETH.
      let price = try devnet.future().mark * 110 / 100
      let body = #"{"prices": [{"underlying": "BTC", "price": "\#(price)"}], "surfaces": []}"#
      try #require(devnet.api(3).post("/v1/test/observations", Array(body.utf8)).status == 200)
      devnet.expectWarning(on: 3, "this validator's prices are off", "BTC is", "% above")
      devnet.expectWarning(on: 3, "this validator publishes no prices for ETH")
      devnet.expectWarning(on: 0, "no spare price publisher", "node3")
      #expect(devnet.gauge("novation_own_prices_faulty", on: 3) == 1)
      #expect(!devnet.allWarnings(0).contains { $0.contains("prices are off") })
    }

    @Test func aNodeRefusesToStartWithTooFewDescriptors() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      #expect(devnet.signal(SIGTERM, 0))
      func start(limit: Int, _ options: [String]) throws -> Program.Result {
        let command = [try #require(Program.path), "start", "--config", devnet.home(0) + "/novation.toml"] + options
        return Program.runTool(["sh", "-c", "ulimit -n \(limit); exec \"$@\"", "sh"] + command)
      }
      for (limit, options) in [(24, []), (64, []), (639, ["--check"])] {
        let refused = try start(limit: limit, options)
        #expect(
          refused.code == 1 && refused.error.contains("only \(limit) files, and the node needs 640"), refused.summary)
      }
      #expect(try start(limit: 640, ["--check"]).code == 0)
    }
  }
}
