// Real processes whose first blocks are forgotten: who joins, or was away, begins with their state.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct StateSyncTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet(["--observers", "1"] + Devnet.lively, nodes: 5) }

    /// Whether a node is in sync and got there by a state.
    private func beginsWithAState(_ node: Int) -> Bool {
      Moment.wait {
        devnet.log(node).contains("state sync downloaded the state") && devnet.api(node).status["syncing"].flag == false
      }
    }

    @Test func nodesBeginWithAStateWhereBlocksAreForgotten() throws {
      defer { devnet.tearDown() }
      let future = try devnet.future()
      #expect(devnet.place("buy", future.name, "0.01", at: future.low).code == 0)
      #expect(devnet.signal(SIGTERM, 3, 4))
      try FileManager.default.removeItem(atPath: devnet.home(4) + "/ledger")
      for node in 0..<4 {
        try devnet.configure(node, "history = \"full\"", "history = \"pruned\"")
        try devnet.configure(node, "keep_blocks = 1000000", "keep_blocks = 100")
      }
      for node in 0..<3 {
        #expect(devnet.signal(SIGTERM, node))
        #expect(devnet.restart(node).code == 0)
      }
      // Not one of them has what the others stopped at.
      let goal: Int = devnet.api(0).height + 200
      for node in 0..<3 { try devnet.grow(beyond: goal, on: node) }

      let joined = devnet.restart(4)
      #expect(joined.code == 0, joined.summary)
      #expect(beginsWithAState(4), devnet.logs())
      #expect(devnet.advances([4]), devnet.logs())
      let orders = devnet.api(4).get("/v1/accounts/\(devnet.account("alice"))").json["orders"].list
      #expect(orders.count == 1)

      // A validator that was away is needed again when another one dies.
      let back = devnet.restart(3)
      #expect(back.code == 0, back.summary)
      #expect(beginsWithAState(3), devnet.logs())
      #expect(devnet.signal(SIGKILL, 0))
      #expect(devnet.advances([1, 2, 3, 4]), devnet.logs())
      #expect(devnet.agrees([1, 2, 3, 4]), devnet.logs())
      for node in [3, 4] {
        #expect(devnet.signal(SIGTERM, node))
        let verified = devnet.run(["doctor", "--config", devnet.home(node) + "/novation.toml"])
        #expect(verified.code == 0, verified.summary)
      }
    }
  }
}
