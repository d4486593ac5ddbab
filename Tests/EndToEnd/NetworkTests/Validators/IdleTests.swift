// An idle network with prices (docs/spec/protocol/blocks.md).

import Foundation
import Testing

extension NetworkTests {
  @Suite(.serialized, .devnet) struct IdleTests {
    @Test func mostRoundsTakeOneBlock() throws {
      let devnet = try Devnet.current()
      _ = try devnet.future()
      let api = devnet.api(0)
      let first = api.height + 2
      var (height, withPrices) = (first, [JSON]())
      while withPrices.count < 12, height < first + 100 {
        try #require(Moment.wait(40) { api.status["storedHeight"].integer >= height }, devnet.logs())
        let block = api.get("/v1/blocks/\(height)").json
        if !block["transactions"].list.isEmpty { withPrices.append(block) }
        height += 1
      }
      let seconds = Set(withPrices.map { $0["timestamp"].text.prefix(19) })
      // Twelve, unless a busy machine splits a round. With a block for each observation it would be two or three.
      #expect(seconds.count >= 6, "\(seconds.sorted())")
      // DSR-1: the other blocks are those of probes. With one for each validator and second there would be 48.
      #expect(height - first - 12 < 36)
    }
  }
}
