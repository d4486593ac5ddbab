// A rotation in place that does not go as planned leaves the validator voting.

import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct FailedRotationTests {
    @Test func `ROTATE-2: a node that misses its resharing goes back to its former key, and can try again`() throws {
      let network = try RotatingDevnet()
      let devnet = network.devnet
      defer { devnet.tearDown() }
      try network.succeed("validator rotate-key --no-wait")
      try network.approve(1)
      #expect(devnet.signal(SIGKILL, 2))
      try #require(Moment.wait(4 * Timeout.hang) { network.changes.isEmpty }, devnet.logs())
      #expect(network.seatedKey == network.formerKey)
      try network.restart()
      try #require(
        Moment.wait { devnet.api(2).status["safeToStop"]["safe"].flag && devnet.api(2).status["index"].integer == 2 })

      try network.succeed("validator rotate-key --no-wait")
      try network.approve(2)
      try #require(Moment.wait { network.seatedKey != network.formerKey }, devnet.logs())
      try network.succeed("validator rotate-key")
      network.expectNode2VotesAndSigns()
    }

    @Test func `an operator key proposes from elsewhere the key that the host has prepared`() throws {
      let network = try RotatingDevnet()
      let devnet = network.devnet
      defer { devnet.tearDown() }
      try network.succeed("validator operator-key \(devnet.keyPath("bob"))")
      let prepared = try network.succeed("validator rotate-key --no-wait").output
      #expect(try network.succeed("validator rotate-key --no-wait").output == prepared)
      let key = String(try #require(prepared.firstMatch(of: /rotate-key ([0-9a-f]{64}) --in-place/)).1)
      try network.succeed("validator rotate-key \(key) --in-place --key bob", on: 0)
      try network.approve(try #require(network.changes.first)["id"].integer)
      try #require(Moment.wait { network.seatedKey != network.formerKey }, devnet.logs())
      try network.succeed("validator rotate-key")
      #expect(network.seatedKey == key && network.seat["operatorKey"].text == devnet.account("bob"))
    }

    @Test func `ROTATE-2: if another validator dies during the hand-over, the former key keeps the chain going`() throws
    {
      let network = try RotatingDevnet()
      let devnet = network.devnet
      defer { devnet.tearDown() }
      try network.succeed("validator rotate-key --no-wait")
      try network.approve(1)
      #expect(devnet.signal(SIGKILL, 3))
      #expect(Moment.wait { devnet.log(2).contains("restarting with the former") }, devnet.logs())
      #expect(devnet.advances([0, 1, 2]), devnet.logs())
      #expect(devnet.api(0).get("/v1/events?types=offence").json["events"].list.isEmpty)
    }
  }
}
