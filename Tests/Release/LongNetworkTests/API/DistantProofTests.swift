// Proofs through an observer that is far from busy validators, and so gets their blocks in bunches (TSS-13).

import Foundation
import PeerProxy
import Primitives
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct DistantProofTests {
    @Test func `TSS-13 a distant observer of a busy network proves its newest state every time`() throws {
      let (devnet, links) = try Devnet.behindProxy(observers: 1) { links in
        for validator in 0..<4 { links.delay(4, validator, by: 75 * Duration64.millisecond) }
      }
      let load = DispatchGroup()
      defer {
        devnet.tearDown()
        links.stop()
        load.wait()
      }
      let observer = devnet.api(4)
      let route = "/v1/accounts/\(devnet.account("alice"))?consistency=local&proof=true"
      try #require(Moment.wait { observer.get(route).status == 200 }, devnet.logs())

      let arguments =
        ["bench", "--only", "held", "--rate", "200", "--seconds", "120", "--custodian", devnet.keyPath("custodian")]
        + (0..<4).flatMap { ["--socket", devnet.socket($0)] }
      let quietHeight = observer.height
      load.enter()
      Thread.detachNewThread {
        devnet.run(arguments)
        load.leave()
      }
      try #require(Moment.wait { observer.height > quietHeight + 300 }, devnet.logs())

      for _ in 0..<20 {
        // The last request for certificates runs out meanwhile.
        usleep(200_000)
        let seen = observer.height
        let answer = observer.get(route)
        try #require(answer.status == 200, "\(answer.json.rendered)")
        #expect(answer.json["height"].integer >= seen)
      }
    }
  }
}
