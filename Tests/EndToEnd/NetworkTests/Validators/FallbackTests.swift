// Four validators and an observer whose links are all slower than the largest consensus timeout (docs/spec/protocol/asynchrony.md).

import Clearing
import Consensus
import Foundation
import Glibc
import PeerProxy
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct FallbackTests: FallbackFixture {
    private static let validators = [0, 1, 2, 3]

    /// Waits for the first block from `height` on whose leader the coin chose, and returns its height.
    private func firstElectedBlock(from height: Int, on devnet: Devnet) throws -> Int {
      var next = height
      let isFound = Moment.wait {
        if block(next, on: devnet.api(0))["leaderBy"].text == "coin" { return true }
        next += 1
        return false
      }
      try #require(isFound, devnet.logs())
      return next
    }

    @Test func aTransferIsFinalThroughACoinViewAndTheFastPathReturns() throws {
      let (devnet, links) = try start(["--no-instruments", "--no-sealing"], observers: 0)
      defer {
        devnet.tearDown()
        links.stop()
      }
      let api = devnet.api(0)
      try wait(on: devnet, Self.validators) { $0["fallback"]["ownShare"].text == "held" }
      links.delayAll(by: Self.delay)
      try wait(on: devnet, Self.validators) { $0["fallback"]["active"].flag }
      let transfer = try devnet.must("transfer --to bob --amount 7 --key alice --timeout 3m")
      let elected = try firstElectedBlock(from: transfer["height"].integer, on: devnet)
      #expect(Set(Self.validators.map { block(elected, on: devnet.api($0))["hash"].text }).count == 1)
      devnet.expectFallbackIsShown(on: 0, electedHeight: elected)

      let fastFinal = api.status["totals"]["fastFinal"].integer
      links.delayAll(by: 0)
      try wait(on: devnet, [0]) { !$0["fallback"]["active"].flag && $0["totals"]["fastFinal"].integer > fastFinal }
      expectVerified(api.get("/v1/blocks/\(elected)?proof=true"), on: devnet)
      #expect(devnet.api(3).cash(of: devnet.account("bob")) == 1_000_007)
      #expect(devnet.agrees(), devnet.logs())
    }
  }
}
