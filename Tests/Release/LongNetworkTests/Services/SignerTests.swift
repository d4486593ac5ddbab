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

    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func `SERVICE-2: two validators that restore snapshots within one segment keep signing`() throws {
      let devnet = try Devnet(
        ["--validators", "1", "--shards", "1", "--shard-validators", "4", "--segment-period", "45s"]
          + ["--halt-period", "1h"], nodes: 1)
      defer { devnet.tearDown() }
      for number in 0..<4 { try devnet.end("shard0/node\(number)") }
      for number in 0..<4 { try devnet.keepFewBlocks("shard0/node\(number)") }
      try devnet.startAll()
      func verdict(_ number: Int) -> JSON { node(number, devnet).status["safeToStop"] }
      try #require(Moment.wait(3 * Timeout.hang) { verdict(0)["safe"].flag }, "\(verdict(0))")
      let signed = devnet.shard["signed"].integer

      // Without its signer a node prunes, so it comes back as if from a snapshot.
      let height = node(3, devnet).height
      for number in 0..<2 {
        try devnet.end("shard0/signer\(number)")
        try devnet.end("shard0/node\(number)")
        try FileManager.default.removeItem(atPath: "\(devnet.directory)/shard0/node\(number)/ledger/holds.json")
        try #require(Moment.wait { !verdict(3)["safe"].flag })
        let restarted = devnet.run(["devnet", "restart", "--dir", devnet.directory + "/shard0", "--node", "\(number)"])
        try #require(restarted.code == 0, restarted.summary)
        #expect(Moment.wait { verdict(3)["reason"].text.contains("next checkpoint") }, "\(verdict(3))")
      }
      try #require(Moment.wait { (0..<2).allSatisfy { node($0, devnet).firstHeight > height } })
      try #require(devnet.shard["signed"].integer == signed)
      try devnet.startAll()
      let log = Comment(rawValue: TemporaryFolder.contents(of: devnet.directory + "/shard0/signer0/log"))
      #expect(Moment.wait(3 * Timeout.hang) { devnet.shard["signed"].integer > signed }, log)
      #expect(Moment.wait(3 * Timeout.hang) { verdict(3)["safe"].flag }, "\(verdict(3))")
    }
  }
}
