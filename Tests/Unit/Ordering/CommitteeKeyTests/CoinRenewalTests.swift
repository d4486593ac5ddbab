// ASYNC-9: a renewal of the coin key takes no member's share away.

import CommitteeKey
import Primitives
import Testing
import Threshold

@Suite struct CoinRenewalTests {
  let network = KeyNetwork(members: 4, nodes: 5, purpose: .coin)
  let first: ThresholdKey

  init() throws { first = try #require(network.nextKey()) }

  /// Member 0 is faulty, and the network delays member 3: all its messages, or only its proof of life.
  @Test(arguments: [false, true]) func aFalseReportAndADelayCostNobodyAShare(onlyLastPhase: Bool) throws {
    network.blockInterval = Duration64.second
    network.tamper = { node, message in
      if case .proofOfLife = message.body { return node == 3 ? [] : [message] }
      return node == 3 && !onlyLastPhase ? [] : [message]
    }
    network.report(first, by: 0)
    #expect(network.nextKey(within: 300) == nil && network.schedule.failuresInARow >= 4)
    #expect(network.schedule.active?.publicKey == first.publicKey && (0..<4).allSatisfy { network.holds($0, first) })
    #expect(network.nodes.allSatisfy { $0.stored.count <= 3 })
    network.tamper = { [$1] }
    let second = try #require(network.nextKey())
    #expect((0..<4).allSatisfy { network.holds($0, second) })
  }

  @Test func aMemberThatHasNoShareIsNotAwaited() throws {
    network.report(first, by: 3)
    network.nodes[3].isUp = false
    #expect(try #require(network.nextKey()).keys.publicShare(of: 4) == nil)
    network.skip(Duration64.day)
    #expect(network.nextKey()?.generation == 3 && network.schedule.failuresInARow == 0)
  }

  @Test func aRetiredKeyProtectsNobody() throws {
    network.nodes[3].isUp = false
    for node in [0, 1] { network.nodes[node].restart(losingFile: true) }
    let second = try #require(network.nextKey(within: 40))
    #expect((0..<3).allSatisfy { network.holds($0, second) })
  }

  @Test func aBlockedRenewalDoesNotDelayTheSuccessors() throws {
    network.nodes[3].isUp = false
    network.skip(Duration64.day)
    for _ in 0..<200 where network.schedule.failuresInARow < 2 || network.schedule.ceremony == nil { network.step() }
    try #require(network.schedule.failuresInARow == 2 && network.schedule.ceremony != nil)
    network.successors = [0, 1, 2, 4]
    network.run(blocks: 5)
    let upcoming = try #require(network.schedule.upcoming)
    (network.members, network.successors) = (network.successors, nil)
    network.step()
    #expect(network.schedule.active?.publicKey == upcoming.publicKey && network.schedule.failuresInARow == 0)
  }
}
