// How long a replacement takes, and how long orders wait meanwhile: printed, never asserted.
//
//   NOVATION_MEASURE=1 make test-release FILTER=ReplacementMeasurements
//
// The time runs from the start of the last `validator approve` until another validator has seen the newcomer vote in a set without
// the old one. A devnet has the epochs and timers of a production genesis, and synthetic prices for the orders.

import Foundation
import Glibc
import PeerProxy
import Primitives
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: getenv("NOVATION_MEASURE") != nil, "set NOVATION_MEASURE to measure"))
  struct ReplacementMeasurements {
    /// One-way delays in milliseconds between Frankfurt, Virginia, Tokyo and Singapore. The newcomer is in Singapore too.
    private static let delays: [[Int64]] = [
      [], [45], [115, 75], [80, 110, 35], [80, 110, 35, 1],
    ]

    @Test(arguments: [false, true]) func onOneHost(isOldOneDead: Bool) throws {
      let network = try ChangingNetwork()
      try measure("idle", network, isOldOneDead: isOldOneDead, perSecond: 0, period: 1)
      try measure("500 orders a second", network, isOldOneDead: isOldOneDead, perSecond: 500, period: 0.5)
    }

    @Test(arguments: [0, 500]) func besideADeadValidatorThatStays(perSecond: Double) throws {
      let network = try ChangingNetwork()
      try #require(network.devnet.signal(SIGKILL, 3))
      let name = "another one dead, \(Int(perSecond)) orders a second"
      try measure(name, network, replacing: 2, isOldOneDead: false, perSecond: perSecond, period: 0.5)
    }

    @Test(arguments: [false, true]) func overThreeContinents(isOldOneDead: Bool) throws {
      let network = try ChangingNetwork(isBehindProxy: true)
      for (one, row) in Self.delays.enumerated() {
        for (other, delay) in row.enumerated() { network.links?.delay(one, other, by: delay * Duration64.millisecond) }
      }
      try measure("three continents, idle", network, isOldOneDead: isOldOneDead, perSecond: 0, period: 1)
      try measure(
        "three continents, 500 orders a second", network, isOldOneDead: isOldOneDead, perSecond: 500, period: 1)
    }

    private func measure(
      _ name: String, _ network: ChangingNetwork, replacing seat: Int = 3, isOldOneDead: Bool, perSecond: Double,
      period: Double
    ) throws {
      let (leaver, newcomer) = network.members.contains(seat) ? (seat, 4) : (4, seat)
      if isOldOneDead { try #require(network.devnet.signal(SIGKILL, leaver)) }
      let id = try network.prepare(["replace", "node\(leaver)"] + network.candidate(newcomer))
      let orders = try PacedOrders(network.devnet, nodes: [0, 1, 2], perSecond: perSecond, period: period)
      sleep(3)
      let began = Moment.now
      try network.vote(["approve", String(id)], by: 2)
      try #require(Moment.wait(every: 0.05) { network.isVoting(newcomer) }, network.devnet.logs())
      let seconds = Moment.now - began
      sleep(2)
      let waits = orders.stop().filter { $0.from + $0.seconds >= began }
      let refusals = waits.compactMap(\.refusal)
      let longest = Int((waits.map(\.seconds).max() ?? 0) * 1_000)
      print(
        "measured: \(name), the old one \(isOldOneDead ? "dead" : "alive"): \(String(format: "%.2f", seconds)) s;",
        "\(waits.count) orders, \(refusals.count) refused, the slowest in \(longest) ms")
      if let first = refusals.first { print("measured: the first refusal was \(first)") }
      if isOldOneDead { try network.restart(leaver) }
    }
  }
}
