// Under a full gap allowance the commands show the figure that binds, and a refusal names the allowance.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct WhatBindsTests {
    @Test func `GAP-2 The amount that is shown can be transferred, and the allowance refuses more by name`() throws {
      let future = "BTC-27MAR26"
      try FedDevnet.run(listing: [future]) { net in
        let devnet = net.devnet
        func margin() -> JSON { net.account("alice/1")["margin"] }
        func screen(_ words: String...) -> Program.Result { devnet.run(words + ["--socket", devnet.socket(0)]) }
        func transfer(_ amount: String) throws -> Program.Result {
          var result: Program.Result?
          try net.wait {
            result = net.ask("transfer --to alice --amount \(amount)", by: "alice/1")
            return result?.json["error"]["code"].text != "stalePrice"
          }
          return try #require(result)
        }

        // A fall of a third would leave a debt of about 200,000, and the funds are 105,000.
        try net.open("alice/1", with: 900_000)
        try net.trade("alice/1", 33, future, at: 100_000)
        try devnet.decide(["parameter", "risk.gapAllowance.BTC", "funds"], change: 1, quorum: 1)
        var shown = JSON.null
        try net.wait {
          shown = margin()
          return shown["withdrawableLimitedBy"].text == "gapAllowance"
        }
        #expect(shown["excess"].amount > 100_000 && shown["withdrawable"].amount == 0, "\(shown)")
        #expect(shown["gaps"][0]["fallDebt"].amount > 199_000 && shown["gaps"][0]["fallRoom"].amount == 0, "\(shown)")
        try net.wait {
          screen("query", "account", "alice/1").output.contains(/withdrawable +0, limited by the gap allowance/)
        }
        #expect(screen("status").output.contains("the gap allowance of BTC is full"))

        try net.wait {
          let answer = devnet.ask(["query", "margin", "alice/1", "--what-if", "-"], input: #"{"cash": "-1000"}"#).json
          return answer["covered"] == .bool(true) && answer["accepted"] == .bool(false)
            && answer["refusal"]["error"]["rule"].text == "gapAllowance"
        }
        let refused = try transfer("1000")
        #expect(refused.code == 1 && refused.json["error"]["code"].text == "insufficientMargin", refused.summary)
        #expect(refused.json["error"]["rule"].text == "gapAllowance", refused.summary)
        #expect(refused.error.contains("The gap allowance has no room"), refused.summary)
        #expect(!(refused.output + refused.error).contains("below the initial margin"), refused.summary)

        // The name stands beside a proof without spoiling it.
        let proven = try transfer("1000 --proven")
        #expect(proven.error.contains("The gap allowance has no room"), proven.summary)
        let verdict = devnet.run(
          ["verify", "-", "--chain", devnet.chain, "--group-key", devnet.groupKey, "--json"], input: proven.output)
        #expect(verdict.json["unproven"].list.contains { $0["field"].text == "error.rule" }, verdict.summary)

        try devnet.decide(["parameter", "risk.gapAllowance.BTC", "250k"], change: 2, quorum: 1)
        try net.wait {
          shown = margin()
          return shown["withdrawable"].amount > 0
        }
        let most = try #require(shown["withdrawable"].decimal)
        #expect(shown["withdrawable"] == shown["gaps"][0]["fallRoom"], "\(shown)")
        #expect(try transfer("\(most + Decimal(1) / 1_000_000)").json["error"]["rule"].text == "gapAllowance")
        #expect(try transfer("\(most)").code == 0)
      }
    }
  }
}
