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
    private static let observer = 4

    /// Sends a transaction without waiting for its block.
    private func submit(_ transaction: Sealer.Signed, to api: API) throws -> Sealer.Signed {
      let answer = api.send(transaction, "wait=accepted")
      try #require(answer.status == 202, answer.summary)
      return transaction
    }

    private func receipt(of transaction: String, on api: API) throws -> JSON {
      var answer = Answer()
      let isFinal = Moment.wait {
        answer = api.get("/v1/transactions/\(transaction)?consistency=local")
        return ["final", "rejected"].contains(answer.json["status"].text)
          && answer.json["sealed"]["state"].text != "queued"
      }
      try #require(isFinal, answer.summary)
      return answer.json
    }

    /// Trades until an order fills in an elected block, and returns that order. A scheduled leader's block can be notarised
    /// although every timer fired, and then becomes final as the ancestor of an elected one.
    private func fillInElectedBlock(_ devnet: Devnet, seller: Sealer, buyer: Sealer, price: Int) throws -> Sealer.Signed
    {
      for _ in 0..<8 {
        let orders = [
          try submit(seller.order(.sell, at: price, sealedTo: nil, lifetime: 170), to: devnet.api(0)),
          try submit(buyer.order(.buy, at: price, sealedTo: nil, lifetime: 170), to: devnet.api(0)),
        ]
        for order in orders {
          let receipt = try receipt(of: order.hash, on: devnet.api(0))
          let leaderBy = block(receipt["height"].integer, on: devnet.api(0))["leaderBy"].text
          if !receipt["fills"].list.isEmpty, leaderBy == "coin" { return order }
        }
      }
      Issue.record("no order filled in an elected block")
      throw DevnetFailure()
    }

    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func ordersFillThroughCoinViewsAndTheFastPathReturns() throws {
      let (devnet, links) = try start()
      defer {
        devnet.tearDown()
        links.stop()
      }
      let everybody = Self.validators + [Self.observer]
      let future = try devnet.future()
      let alice = try Sealer(devnet, "alice", instrument: future.name)
      let bob = try Sealer(devnet, "bob", instrument: future.name)
      _ = try devnet.sealingKey()
      try wait(on: devnet, Self.validators) { $0["fallback"]["ownShare"].text == "held" }

      links.delayAll(by: Self.delay)
      try wait(on: devnet, Self.validators) { $0["fallback"]["active"].flag }
      let fastFinal = devnet.api(0).status["totals"]["fastFinal"].integer
      let sealed = Thread.detached {
        devnet.place(
          "buy", future.name, "0.01", at: future.low, by: "maker1", node: 1,
          ["--sealed", "--seal-expiry", "3m", "--timeout", "3m", "--queued", "--group-key", devnet.groupKey])
      }
      let forwarded = try submit(
        bob.order(.buy, at: future.mark / 2, sealedTo: nil, lifetime: 170), to: devnet.api(Self.observer))
      let filled = try fillInElectedBlock(devnet, seller: alice, buyer: bob, price: future.mark)
      let height = try receipt(of: filled.hash, on: devnet.api(0))["height"].integer

      // A validator dies in an election that it has joined, and takes part again while the links are still slow.
      let joined = devnet.api(3).status["fallback"]["elections"].integer
      try wait(on: devnet, [3]) { $0["fallback"]["elections"].integer > joined }
      #expect(devnet.signal(SIGKILL, 3))
      #expect(devnet.restart(3).code == 0, devnet.logs())
      try wait(on: devnet, [3]) { $0["fallback"]["elections"].integer > 0 && $0["fallback"]["finalised"].integer > 0 }

      let queued = sealed()
      try #require(queued.code == 0, queued.summary)
      #expect(try receipt(of: queued.json["transaction"].text, on: devnet.api(1))["sealed"]["state"].text == "opened")
      // On a busy machine, a slow block can have a price that is too old for a new position.
      let order = try receipt(of: forwarded.hash, on: devnet.api(Self.observer))["orders"][0]
      #expect(order["state"].text == "open" || order["error"].text == "stalePrice", "\(order.rendered)")
      try wait(on: devnet, everybody) { $0["fallback"]["active"].flag && $0["fallback"]["finalised"].integer > 0 }
      #expect(devnet.api(0).status["totals"]["fastFinal"].integer == fastFinal)
      let blocks = everybody.map { block(height, on: devnet.api($0)) }
      #expect(blocks.allSatisfy { $0["leaderBy"].text == "coin" && $0["hash"] == blocks[0]["hash"] })
      for node in [0, Self.observer] { devnet.expectFallbackIsShown(on: node, electedHeight: height) }

      links.delayAll(by: 0)
      try wait(on: devnet, everybody) { $0["fallback"]["active"] == .bool(false) }
      try wait(on: devnet, [0]) { $0["totals"]["fastFinal"].integer >= fastFinal + 8 }
      let calm = devnet.place("buy", future.name, "0.01", at: future.low, node: 3, ["--proven"])
      try #require(calm.code == 0, calm.summary)
      #expect(block(calm.json["height"].integer, on: devnet.api(3))["leaderBy"].text == "rotation")
      for node in [0, Self.observer] {
        devnet.expectFallbackHasEnded(on: node)
        let api = devnet.api(node)
        for proof in [api.receipt(of: filled, "proof=true"), api.get("/v1/blocks/\(height)?proof=true")] {
          expectVerified(proof, on: devnet)
        }
      }
      #expect(devnet.agrees(everybody), devnet.logs())
    }

    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func withoutTheFallbackTheSameDelayStopsFinality() throws {
      let (devnet, links) = try start(["--no-fallback"])
      defer {
        devnet.tearDown()
        links.stop()
      }
      links.delayAll(by: Self.delay)
      // Votes that were under way may still make a block final.
      let first = devnet.api(0).status["view"].integer
      try wait(on: devnet, Self.validators) { $0["view"].integer >= first + 3 }
      let height = Self.validators.map { devnet.api($0).height }.max() ?? 0
      // With the fallback, the first election would be in the fifth view without finality.
      try wait(on: devnet, Self.validators) { $0["view"].integer >= first + 9 }
      for node in Self.validators {
        let status = devnet.api(node).status
        #expect(status["height"].integer <= height)
        #expect(status["fallback"]["reason"].text == "disabled" && status["fallback"]["elections"].integer == 0)
      }
      links.delayAll(by: 0)
      #expect(devnet.advances(Self.validators + [Self.observer]), devnet.logs())
    }
  }
}
