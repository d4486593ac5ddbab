import Clearing
import Consensus
import DevTools
import Foundation
import Glibc
import PeerProxy
import Primitives
import TestSupport
import Testing

/// The helpers that `FallbackTests` uses in both the quick and the release tier.
protocol FallbackFixture {}

extension FallbackFixture {
  static var delay: Int64 { 600 * Duration64.millisecond }

  /// A network with short timeouts, behind links that are still fast.
  func start(_ options: [String] = [], observers: Int = 1) throws -> (devnet: Devnet, links: LinkProxy) {
    var settings = ConsensusSettings()
    settings.heartbeat = 100 * Duration64.millisecond
    settings.delayMax = 25 * Duration64.millisecond
    // CONS-1: the proposal timer is 2 D after the heartbeat, and D backs off to eight times its maximum.
    try #require(Self.delay > max(settings.heartbeat + 16 * settings.delayMax, settings.graceMin))
    return try Devnet.behindProxy(
      ["--heartbeat", "\(settings.heartbeat / Duration64.millisecond)ms"] + options, observers: observers,
      replacing: ["maximum_delay = \"1s\"": "maximum_delay = \"\(settings.delayMax / Duration64.millisecond)ms\""])
  }

  func wait(
    on devnet: Devnet, _ nodes: [Int], location: SourceLocation = #_sourceLocation, until isMet: (JSON) -> Bool
  ) throws {
    let isOver = Moment.wait { nodes.allSatisfy { isMet(devnet.api($0).status) } }
    try #require(
      isOver, "\(nodes.map { devnet.api($0).status["fallback"].rendered }) \(devnet.logs())", sourceLocation: location
    )
  }

  func block(_ height: Int, on api: API) -> JSON {
    _ = Moment.wait { api.status["storedHeight"].integer >= height }
    return api.get("/v1/blocks/\(height)?consistency=local").json
  }

  func expectVerified(_ proof: Answer, on devnet: Devnet) {
    let verified = devnet.run(
      ["verify", "-", "--chain", devnet.chain, "--group-key", devnet.groupKey], input: proof.body)
    #expect(verified.code == 0, "\(verified.summary) \(proof.summary)")
  }
}
