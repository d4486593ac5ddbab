// PACE-7: how long a lane holds its open batch for the minimum block interval.

import Gossip
import Primitives
import Testing

@testable import GossipFixtures

@Suite struct IntervalGateTests {
  private static let ms: Instant = Duration64.millisecond

  /// Lane 0 has an interval of 25 ms, of which the leader waits 5 ms, and has just entered a view at time zero.
  private func network() -> LaneNetwork {
    var network = LaneNetwork(n: 4)
    network.nodes[0].interval = BlockInterval(25 * Self.ms)
    enter(1, &network)
    return network
  }

  private func enter(_ view: View, _ network: inout LaneNetwork) {
    network.step(0, .enteredView(view, leader: 1, nullifiedInARow: 0))
  }

  private func isOpen(atMillisecond time: Int64, _ network: inout LaneNetwork) -> Bool {
    network.now = time * Self.ms
    network.step(0, .tick)
    return network.nodes[0].hasOpenBatch
  }

  @Test func aBatchWaitsFromTheEntryIntoTheViewAndIsNotSealedWithAVote() {
    var network = network()
    network.now = 10 * Self.ms
    network.step(0, .submit(transaction: [1], mayWait: true))
    #expect(network.timers[0] == 20 * Self.ms && !network.nodes[0].sealsWithVote(at: network.now))
    #expect(isOpen(atMillisecond: 19, &network))
    #expect(!isOpen(atMillisecond: 20, &network))
  }

  @Test func aBatchThatWouldMissTheComingBlockWaitsForTheNextView() throws {
    var network = network()
    network.now = 30 * Self.ms
    network.step(1, .submit(transaction: [1]))
    try network.run(for: 2 * Self.ms)
    network.step(0, .submit(transaction: [2], mayWait: true))
    #expect(isOpen(atMillisecond: 35, &network))
    enter(2, &network)
    #expect(isOpen(atMillisecond: 54, &network))
    #expect(!isOpen(atMillisecond: 55, &network))
  }

  @Test func quickViewsHoldABatchForTwoIntervalsAtMost() {
    var network = network()
    network.step(0, .submit(transaction: [1], mayWait: true))
    for time in 1..<50 as Range<Int64> {
      #expect(isOpen(atMillisecond: time, &network))
      enter(View(time + 1), &network)
    }
    #expect(!isOpen(atMillisecond: 50, &network))
  }

  @Test func aFullBatchAndTheProtocolsOwnEntriesDoNotWait() {
    let full = [UInt8](repeating: 2, count: LaneLimits.sealBytes)
    for next in [Lanes.Input.submit(transaction: [2]), .submit(transaction: full, mayWait: true)] {
      var network = network()
      network.step(0, .submit(transaction: [1], mayWait: true))
      network.step(0, next)
      #expect(!network.nodes[0].hasOpenBatch)
    }
  }

  @Test func nothingIsHeldWhereOrderingTakesTwoIntervalsAnyway() {
    var network = network()
    network.step(0, .submit(transaction: [1]))
    network.now = 50 * Self.ms
    network.step(0, .ordered(network.nodes[0].cut(over: LaneCut())))
    enter(2, &network)
    network.step(0, .submit(transaction: [2], mayWait: true))
    #expect(!network.nodes[0].hasOpenBatch)
  }
}
