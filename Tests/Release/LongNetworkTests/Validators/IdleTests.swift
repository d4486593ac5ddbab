// An idle network with prices (docs/spec/protocol/blocks.md).

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct IdleTests {
    @Test func mostRoundsTakeOneBlock() throws {
      let devnet = try Devnet.current()
      _ = try devnet.future()
      // A busy machine splits rounds, so below full volume the test waits for a stretch in which it does not.
      let deadline = Moment.now + TestVolume.choose(quick: Timeout.hang, full: 0)
      var stretch = try nextStretch(of: devnet)
      // With a block for each observation there would be two or three rounds. DSR-1: the other blocks are those of probes.
      // With one for each validator and second there would be 48.
      while stretch.rounds < 6 || stretch.otherBlocks >= 36 {
        try #require(Moment.now < deadline, "\(stretch.rounds) rounds and \(stretch.otherBlocks) other blocks")
        stretch = try nextStretch(of: devnet)
      }
    }

    /// How many rounds the next twelve blocks with prices cover, and how many blocks lie between them.
    private func nextStretch(of devnet: Devnet) throws -> (rounds: Int, otherBlocks: Int) {
      let api = devnet.api(0)
      let first = api.height + 2
      var (height, withPrices) = (first, [JSON]())
      while withPrices.count < 12, height < first + 100 {
        try #require(Moment.wait { api.status["storedHeight"].integer >= height }, devnet.logs())
        let block = api.get("/v1/blocks/\(height)").json
        if !block["transactions"].list.isEmpty { withPrices.append(block) }
        height += 1
      }
      let seconds = Set(withPrices.map { $0["timestamp"].text.prefix(19) })
      return (seconds.count, height - first - 12)
    }
  }
}
