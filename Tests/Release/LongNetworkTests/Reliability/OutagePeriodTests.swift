// PERIOD-3 on real processes: an outage of 25 hours uses up neither a day's notice nor a withdrawal's delay.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct OutagePeriodTests {
    @Test func aNoticeAndAWithdrawalDelayOutlastAnOutage() throws {
      let devnet = try Devnet(["--validators", "1", "--clock-rate", "1"], nodes: 1)
      defer { devnet.tearDown() }
      try devnet.refound(secondsAgo: 0, adding: ["custody": .object(["sources": .array([.string("bank")])])])
      try #require(devnet.restart(0).code == 0, devnet.logs())
      func succeed(_ line: String, key: String) throws {
        let result = devnet.ask(line.split(separator: " ").map(String.init) + ["--key", key])
        try #require(result.code == 0, result.summary)
        try #require(devnet.advances([0], by: 2), devnet.logs())
      }
      func ends() throws -> [Date] {
        try [devnet.api(0).status["marginNoticeEnd"], devnet.api(0).get("/v1/withdrawals/1").json["payableFrom"]].map {
          try #require(ISO8601DateFormatter().date(from: $0.text.prefix(19) + "Z"), "\($0.rendered)")
        }
      }
      for change in ["governance.noticeSeconds 1d", "risk.priceRangePpm 25%"] {
        try succeed("validator propose parameter " + change, key: devnet.home(0) + "/identity.key")
      }
      try succeed("withdraw --amount 200000 --destination IBAN --source bank", key: devnet.keyPath("alice"))
      let before = try ends()

      let restart = devnet.run(["devnet", "restart", "--dir", devnet.directory, "--node", "0", "--clock-ahead=90000"])
      try #require(restart.code == 0 && devnet.advances([0]), devnet.logs())
      // Two seconds of the gap count, and the times are cut to seconds.
      for (old, new) in zip(before, try ends()) { #expect(new.timeIntervalSince(old) >= 89_997) }
      #expect(devnet.api(0).get("/v1/withdrawals/1").json["authorised"] == .bool(false))
    }
  }
}
