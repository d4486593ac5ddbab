// The overlay in virtual time: what it must do for a thousand observers, and against those who would rather it did not.

import Foundation
import Gossip
import Primitives
import Testing

@testable import GossipFixtures

@Suite struct OverlayTests {
  /// `NOVATION_OVERLAY_SECONDS`: longer runs than the suite's.
  private static let seconds = ProcessInfo.processInfo.environment["NOVATION_OVERLAY_SECONDS"].flatMap(Int.init) ?? 25
  private static let limit = 6 * OverlayNetwork.medianLatency

  /// OVERLAY-7, OVERLAY-8: certificates reach 99.9 % of the observers in time, with 20 % of these replaced in an hour
  /// in a long run, and the same number in a minute in a short one.
  @Test func certificatesReachEverybodyAndBodiesComeOnce() {
    var network = OverlayNetwork(observers: 1000, seed: 1)
    network.loss = 5
    network.bearAll(withinMilliseconds: 5000)
    network.run(seconds: 15)
    network.churnPerHour = Self.seconds > 600 ? 200 : 12_000
    network.churn()
    network.forgetBodies()
    let start = network.height
    network.run(seconds: Self.seconds)
    let figures = network.figures(after: start, withinMilliseconds: Self.limit)
    print("overlay: \(figures), \(network.messages / network.now * 1000) messages a second")
    #expect(figures.share >= 0.999 && figures.worstShare >= 0.99)
    #expect(figures.copies <= 1.3)
    #expect(network.behind(seconds: 5).count <= 1)
  }

  /// OVERLAY-3: the half without validators hears nothing for a minute, and everything within 30 s of the end of it.
  @Test func halvesMergeAfterAPartition() {
    var network = OverlayNetwork(observers: 300, seed: 2)
    network.loss = 5
    network.bearAll(withinMilliseconds: 3000)
    network.run(seconds: 20)
    network.split(at: 154)
    network.run(seconds: 60)
    #expect(network.behind(seconds: 20).count == 150, "the partition was none")
    network.heal()
    network.run(seconds: 30)
    #expect(network.behind(seconds: 5) == [])
  }

  /// Nine of ten observers come within five seconds.
  @Test func aFlashCrowdFindsPlaces() {
    var network = OverlayNetwork(observers: 1000, seed: 3)
    network.bearAll(4..<104, withinMilliseconds: 1000)
    network.run(seconds: 10)
    network.bearAll(104..<1004, withinMilliseconds: 5000)
    network.run(seconds: 20)
    #expect(network.behind(seconds: 3) == [])
    for validator in 0..<4 { #expect(network.nodes[validator].overlay.links.count <= 16) }
  }

  /// A fifth of the network is malicious from the start.
  @Test(arguments: [OverlayNetwork.Malice.eclipse, .forge, .repeats, .poison])
  func theHonestGoOn(against malice: OverlayNetwork.Malice) {
    var network = OverlayNetwork(observers: 250, seed: 4)
    network.loss = 2
    network.corrupt(204..<254, malice)
    network.bearAll(withinMilliseconds: 3000)
    network.run(seconds: 60)
    let start = network.height
    network.run(seconds: 20)
    let figures = network.figures(after: start, withinMilliseconds: 2 * Self.limit)
    print("overlay against \(malice): \(figures)")
    #expect(figures.worstShare >= 0.99)
    #expect(network.behind(seconds: 5).count <= 2)
  }
}
