// DSR(1 s) as each of four validators reports it when two of them are paused or killed for 10 s in every 100.
//
//   NOVATION_MEASURE=1 NOVATION_CYCLES=3 make test-full FILTER=ProbeMeasurements
//
// Each case takes 100 s per cycle. Other work on the machine lowers the figures.

import Foundation
import Glibc
import Primitives
import Reliability
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: getenv("NOVATION_MEASURE") != nil, "set NOVATION_MEASURE to measure"))
  struct ProbeMeasurements {
    private let cycles = ProcessInfo.processInfo.environment["NOVATION_CYCLES"].flatMap { Int($0) } ?? 3

    @Test func pausedWhileIdle() throws { try measure(isKilled: false, isLoaded: false) }
    @Test func pausedUnderLoad() throws { try measure(isKilled: false, isLoaded: true) }
    @Test func killedWhileIdle() throws { try measure(isKilled: true, isLoaded: false) }
    @Test func killedUnderLoad() throws { try measure(isKilled: true, isLoaded: true) }

    private func measure(isKilled: Bool, isLoaded: Bool) throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      let future = try devnet.future()
      let read = try devnet.probeReader()
      try #require(Moment.wait { !read(0).isEmpty }, devnet.logs())
      let start = Double(read(0).seconds.lowerBound)
      func wait(until seconds: Double) { Thread.sleep(until: Date(timeIntervalSince1970: start + seconds)) }
      let load =
        isLoaded
        ? Load(devnet, clients: [("alice", 0), ("bob", 1)], instrument: future.name, price: future.low, pause: 0.1)
        : nil
      defer { _ = load?.stop() }

      for cycle in 0..<cycles {
        // Each outage begins at another phase of the price round.
        let begin = Double(100 * cycle + 45) + (Double(cycle) + 0.5) / Double(cycles)
        wait(until: begin)
        guard isKilled else {
          devnet.whilePaused([2, 3]) { wait(until: begin + 10) }
          continue
        }
        try #require(devnet.signal(SIGKILL, 2, 3))
        wait(until: begin + 10)
        let restarts = [2, 3].map { node in Thread.detached { devnet.restart(node) } }
        for restart in restarts { try #require(restart().code == 0, devnet.logs()) }
      }
      wait(until: Double(100 * cycles + 1))

      let orders = load?.count ?? 0
      for node in 0..<4 {
        let probes = devnet.api(node).get("/v1/reliability?window=1h").json["probes"].list
        let share = try #require(
          probes.first { $0["milliseconds"].integer == 1_000 }.flatMap { Double($0["share"].text) })
        let window = read(node).window(last: 3_600)
        let counts = ProbeOutcome.allCases.map { "\($0) \(window.count(of: $0))" }.joined(separator: ", ")
        print("\(isKilled ? "killed" : "paused"), \(orders) orders, node \(node): DSR(1 s) \(share); \(counts)")
        #expect((0.87...0.92).contains(share), "node \(node)")
      }
    }
  }
}
