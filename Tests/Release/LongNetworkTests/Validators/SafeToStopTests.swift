// `safe-to-stop`, `status` and `doctor` on real processes, when a link between two other validators is cut.

import Foundation
import Glibc
import PeerProxy
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SafeToStopTests {
    private let devnet: Devnet
    private let links: LinkProxy

    init() throws { (devnet, links) = try Devnet.behindProxy() }

    private func safeToStop(_ node: Int, _ options: [String] = []) -> Program.Result {
      devnet.ask(["validator", "safe-to-stop"] + options, node: node)
    }

    private func warnsOfCutLink(_ node: Int) -> Bool {
      devnet.api(node).status["warnings"].list.contains { $0.text.contains("cut links: node0 to node1)") }
    }

    private func doctor(_ node: Int, on check: String) -> String? {
      let result = devnet.run(["doctor", "--config", devnet.home(node) + "/novation.toml", "--json"])
      return result.json["findings"].list.first { $0["check"].text == check }?["state"].text
    }

    @Test func `SHARE-7 and SHARE-8 a validator that joins two others may not stop while their link is cut`() throws {
      defer {
        devnet.tearDown()
        links.stop()
      }
      try #require(safeToStop(2, ["--wait", "120"]).code == 0, devnet.logs())
      links.silence(0, 1)
      try #require(Moment.wait { safeToStop(2).json["reason"].text.contains("broken links: node0 to node1)") })
      #expect(Moment.wait { warnsOfCutLink(2) }, devnet.logs())

      // A short pause changes nothing about the verdict.
      let paused = try #require(devnet.pid(3))
      kill(paused, SIGSTOP)
      usleep(700_000)
      kill(paused, SIGCONT)
      let refused = safeToStop(2, ["--wait", "3"])
      #expect(refused.code == 1, refused.summary)
      #expect(Moment.wait { devnet.api(2).status["shares"]["noSpare"].flag && warnsOfCutLink(2) }, devnet.logs())
      #expect(doctor(2, on: "links") == "warning" && doctor(2, on: "holders") == "warning")
      #expect(devnet.api(2).get("/v1/reliability").json["structure"]["spare"].integer == 0)

      links.heal()
      #expect(safeToStop(2, ["--wait", "120"]).code == 0, devnet.logs())
      #expect(!warnsOfCutLink(2) && doctor(2, on: "links") == nil)
      #expect(devnet.signal(SIGTERM, 2))
      #expect(devnet.advances([0, 1, 3]), devnet.logs())
    }
  }
}
