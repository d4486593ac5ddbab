// Threshold finality on real processes: one group key over epochs of new shares and a killed validator, checked by a
// program that shares nothing with this one.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ThresholdTests {
    /// Shares survive a restart; nonces do not, and the validator signs again.
    @Test func allRestartAndTheGroupSignsOn() throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      let key = devnet.groupKey
      #expect(devnet.signal(SIGKILL, 0, 1, 2, 3))
      let up = devnet.run(["devnet", "up", "--dir", devnet.directory, "--detach", "--json"])
      #expect(up.code == 0, up.summary)
      #expect(devnet.groupKey == key)
      let height = devnet.api(0).height
      #expect(
        Moment.wait { devnet.api(0).status["certifiedHeight"].integer > height + 3 },
        "certified \(devnet.api(0).status["certifiedHeight"].integer), was \(height)")
      #expect(FileManager.default.contents(atPath: devnet.home(0) + "/shares") != nil)
    }
  }
}
