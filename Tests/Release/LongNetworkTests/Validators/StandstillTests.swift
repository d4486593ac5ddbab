// What a node says when the others have stopped but their connections have not.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct StandstillTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet() }

    @Test func aNodeWithoutAQuorumSaysSoAndDeniesNothing() throws {
      defer { devnet.tearDown() }
      let future = try devnet.future()
      let receipt = devnet.place("buy", future.name, "0.001", at: future.low).json
      let hash = receipt["transaction"].text
      let unknown = String(repeating: "ab", count: 32)
      let node = devnet.api(0)
      #expect(Moment.wait { node.get("/readyz").status == 200 })
      #expect(node.get("/v1/transactions/\(unknown)").status == 404)

      let stopped = [2, 3].compactMap { devnet.pid($0) }
      try #require(stopped.count == 2)
      for pid in stopped { kill(pid, SIGSTOP) }
      #expect(Moment.wait { node.get("/readyz").status == 503 }, devnet.logs())
      #expect(Moment.wait { node.status["peers"].integer == 1 })
      #expect(Moment.wait { node.status["warnings"].list.contains { $0.text.contains("no block for") } })
      // What it has is true; what it has not may be with the others.
      #expect(node.get("/v1/transactions/\(hash)").status == 200)
      #expect(node.get("/v1/transactions/\(unknown)?timeout=1").status == 503)
      #expect(node.get("/v1/transactions/\(unknown)?consistency=local").status == 404)
      #expect(node.get("/v1/blocks/latest?timeout=1").status == 503)
      #expect(node.get("/v1/blocks/latest?consistency=local").status == 200)

      for pid in stopped { kill(pid, SIGCONT) }
      #expect(Moment.wait { node.get("/readyz").status == 200 }, devnet.logs())
      #expect(node.get("/v1/transactions/\(unknown)").status == 404)
    }
  }
}
