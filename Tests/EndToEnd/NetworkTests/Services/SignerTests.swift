// A shard's signers on pruned and restored nodes.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SignerTests {
    private func node(_ number: Int, _ devnet: Devnet) -> API {
      API(socket: "\(devnet.directory)/shard0/node\(number)/novation.sock")
    }

    @Test func `SERVICE-1: a pruned node keeps what its signer needs while the anchor or the signer is down`() throws {
      let market: [String] = TestVolume.choose(quick: ["--no-instruments"], full: [])
      let devnet = try Devnet(["--validators", "1", "--shards", "1", "--halt-period", "1h"] + market, nodes: 1)
      defer { devnet.tearDown() }
      let shard = node(0, devnet)
      try devnet.end("shard0/node0")
      try devnet.keepFewBlocks("shard0/node0")
      try devnet.startAll()
      try #require(Moment.wait { shard.firstHeight > 1 })

      #expect(devnet.signal(SIGKILL, 0))
      func segments() throws -> Int {
        try FileManager.default.contentsOfDirectory(atPath: devnet.directory + "/shard0/signer0/archive")
          .compactMap { Int($0.replacing("segment-", with: "")) }.max() ?? 0
      }
      let built = try segments()
      #expect(Moment.wait { (try? segments()) ?? 0 >= built + 2 })
      try devnet.end("shard0/signer0", with: SIGKILL)
      try devnet.end("shard0/node0", with: SIGKILL)
      let restarted = devnet.run(["devnet", "restart", "--dir", devnet.directory + "/shard0", "--node", "0"])
      try #require(restarted.code == 0, restarted.summary)
      let height = shard.height
      try #require(Moment.wait { shard.height > height + 150 })
      #expect(shard.firstHeight < height)

      try devnet.startAll()
      #expect(Moment.wait { shard.firstHeight > height })
      #expect(Moment.wait { devnet.shard["signed"].integer > built + 2 })
      #expect(devnet.shard["state"].text == "open")
    }
  }
}
