// Shards on real processes: a round trip of cash, the manual's page, and the demonstration of a forged checkpoint.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ShardTests {
    @Test func aDepositTradesOnTheShardAndAnAcceptedCheckpointPaysAWithdrawal() throws {
      let devnet = try Devnet(
        ["--validators", "1", "--shards", "1", "--challenge-period", "2s", "--halt-period", "1h"], nodes: 1)
      defer { devnet.tearDown() }
      // Without the watcher, only the owner's own claim pays.
      try devnet.end("shard0/watcher")
      let entry = devnet.document["shards"][0]
      let (anchor, shard) = (devnet.api(0), API(socket: entry["socket"].text))
      for name in ["alice", "bob"] { try devnet.must("shard deposit --shard shard0 --amount 50000 --key \(name)") }
      try #require(Moment.wait { shard.cash(of: devnet.account("bob")) == 50_000 }, devnet.logs())
      try devnet.must("shard withdraw --amount 1000 --key alice", socket: shard.socket)
      #expect(shard.cash(of: devnet.account("alice")) == 49_000)

      let future = try devnet.future()
      for (side, name, fills) in [("sell", "bob", 0), ("buy", "alice", 1)] {
        let terms = ["--side", side, "--instrument", future.name, "--quantity", "0.1", "--price", String(future.mark)]
        let order = Program.atFreshPrices {
          devnet.run(["order", "place", "--key", name, "--socket", shard.socket, "--json"] + terms)
        }
        #expect(order.code == 0 && order.json["fills"].list.count == fills, order.summary)
      }

      try devnet.must("shard wait --shard shard0 --until accepted")
      #expect(anchor.cash(of: devnet.account("alice")) == 950_000)
      // The second claim pays nothing.
      for _ in 0..<2 {
        try devnet.must("shard exit --shard shard0 --from \(entry["archive"].text) --key alice")
        #expect(anchor.cash(of: devnet.account("alice")) == 951_000)
      }
      #expect(devnet.shard["vault"].decimal == 99_000)
    }
  }
}
