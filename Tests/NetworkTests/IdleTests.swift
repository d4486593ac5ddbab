// An idle network with prices (docs/spec/pacing.md).

import Foundation
import Testing

extension NetworkTests {
  @Suite(.serialized, .devnet) struct IdleTests {
    @Test func mostRoundsTakeOneBlock() throws {
      let devnet = try Devnet.current()
      _ = try devnet.future()
      let api = devnet.api(0)
      let first = api.height + 2
      try #require(Moment.wait(40) { api.status["storedHeight"].integer >= first + 12 }, devnet.logs())
      let seconds = Set((first..<first + 12).map { api.get("/v1/blocks/\($0)").json["timestamp"].text.prefix(19) })
      // Twelve, unless a busy machine splits a round. With a block for each observation it would be two or three.
      #expect(seconds.count >= 6, "\(seconds.sorted())")
    }
  }
}
