// Prices of a feeder, for this validator to sign: on the Unix socket alone.

import APIModel
import Clearing
import Execution
import Hummingbird
import NIOCore
import Node
import Platform
import Primitives
import Replica

extension APIServer {
  static let feedLinesMax = 1024

  /// A feeder asks every second, so this reads the speculative state.
  func feedList() async throws -> Response {
    return APIResponse.json(
      try await host.readSpeculative { [host] replica in
        FeedListDocument(replica.clearing, underlyings: underlyings, rules: host.rules, now: host.clock.wall)
      })
  }

  /// JSON lines; each is judged for itself, and what is refused of them does not stop the others.
  func feed(_ request: Request) async throws -> Response {
    try requireOwnPrices()
    // GUARD-4: a node that waits for a seat takes prices too, to show that its feeder works. It publishes none.
    guard info.configuration.node.role == .validator else {
      throw APIError(
        .conflict, "notValidator", "this node is not a validator, so it cannot sign prices",
        hint: "Use a validator's socket.")
    }
    let buffer = try await request.readBody(limit: Int(limits.requestBody))
    let lines = buffer.readableBytesView.split(separator: UInt8(ascii: "\n")).map { Array($0) }
      .filter { line in line.contains { $0 != 0x20 && $0 != 0x09 && $0 != 0x0d } }
    guard lines.count <= Self.feedLinesMax else {
      throw APIError(
        .contentTooLarge, "tooLarge", "\(lines.count) lines; the limit is \(Self.feedLinesMax)",
        hint: "Send fewer at a time.")
    }
    return APIResponse.json(try await publisher.take(lines))
  }

  /// SHARD-2.
  func requireOwnPrices() throws(APIError) {
    guard info.genesis.market.anchor != nil else { return }
    throw APIError(
      .conflict, RejectionCode.notOnShard.name, "this network is a shard, which takes its prices from its anchor",
      hint: "Run no feeder here; `novation link relay` delivers the prices.")
  }
}
