// Sealed orders on real processes while validators change, crash, lose their shares, catch up and are restored.

import Clearing
import Foundation
import Glibc
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SealedRecoveryTests: SealedRecoveryFixture {
    @Test func killingAllValidatorsUnderSealedLoadLosesNothing() throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      try devnet.set("sealingWindowMilliseconds", to: 0, change: 1)
      let key = try devnet.sealingKey()
      let load = try load(devnet, on: [0, 1, 2, 3], wait: "queued")
      defer { load.stop() }
      let envelopes = TestVolume.choose(quick: 4, full: 20)
      for _ in 0..<TestVolume.choose(quick: 1, full: 4) {
        try #require(load.opens(envelopes), devnet.logs())
        #expect(devnet.signal(SIGKILL, 0, 1, 2, 3))
        try devnet.resume()
      }
      #expect(load.opens(envelopes), devnet.logs())
      let sent = load.stop()
      for node in [0, 3] { #expect(devnet.api(node).contradictions(of: sent).prefix(3) == []) }
      // No share was lost, so every envelope that was queued has been opened.
      for one in sent where one.answer.status == 202 {
        #expect(devnet.api(1).receipt(of: one.transaction).json["sealed"]["state"].text == "opened")
      }
      #expect(devnet.api(0).sealingKey == key && devnet.agrees(), devnet.logs())
      #expect(devnet.signal(SIGTERM, 2))
      expectHealthy(devnet, 2)
    }
  }
}
