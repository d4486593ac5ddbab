// How long an observer takes that begins with a large state, and what it costs to interrupt it: printed, never asserted.
//
//   NOVATION_MEASURE=1 NOVATION_ACCOUNTS=1700000 make test-full FILTER=SyncMeasurements
//
// 1,700,000 accounts are a gigabyte of records. Five nodes hold that at the same time; see docs/benchmarks.md for their memory.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: getenv("NOVATION_MEASURE") != nil, "set NOVATION_MEASURE to measure"))
  struct SyncMeasurements {
    private static let interruptions = 10
    private let devnet: Devnet

    init() throws {
      let accounts = ProcessInfo.processInfo.environment["NOVATION_ACCOUNTS"] ?? "200000"
      devnet = try Devnet(["--observers", "1", "--accounts", accounts] + Devnet.brisk, nodes: 5, seconds: 1_200)
    }

    /// Starts the observer without a ledger. Gives the seconds until it is in sync, and the longest time in which the validators
    /// made no block meanwhile.
    private func join(killedEvery pause: Double?) throws -> (seconds: Double, stall: Double) {
      try #require(devnet.signal(SIGKILL, 4))
      try FileManager.default.removeItem(atPath: devnet.home(4) + "/ledger")
      let began = Moment.now
      var (kills, due) = (0, began + (pause ?? .infinity))
      var starts = [start()]
      var (height, movedAt, stall) = (devnet.api(0).height, began, 0.0)
      while true {
        usleep(50_000)
        let now = Moment.now
        let present = devnet.api(0).height
        if present > height { (height, movedAt) = (present, now) }
        stall = max(stall, now - movedAt)
        if now >= due, kills < Self.interruptions {
          // A node that starts again by itself keeps its process id.
          try #require(devnet.signal(SIGKILL, 4))
          starts.append(start())
          (kills, due) = (kills + 1, now + (pause ?? .infinity))
        } else if devnet.api(4).status["syncing"].flag == false, devnet.api(4).height + 5 > present {
          for start in starts { _ = start() }
          return (now - began, stall)
        }
        try #require(now - began < 1_200, devnet.logs())
      }
    }

    private func start() -> () -> Program.Result { Thread.detached { [devnet] in devnet.restart(4, seconds: 1_200) } }

    /// Memory of a node that no file backs, in MB.
    private func memory(_ node: Int) -> Int {
      let text = devnet.pid(node).flatMap { FileManager.default.contents(atPath: "/proc/\($0)/status") } ?? Data()
      let line = String(decoding: text, as: UTF8.self).split(separator: "\n").first { $0.hasPrefix("RssAnon") }
      return (line?.split(separator: " ").dropFirst().first).flatMap { Int($0) }.map { $0 / 1_000 } ?? 0
    }

    @Test func anObserverOfALargeState() throws {
      defer { devnet.tearDown() }
      // No validator has the first blocks any more.
      #expect(devnet.advances([0, 1, 2, 3], by: 250, seconds: 300), devnet.logs())
      let file = try FileManager.default.attributesOfItem(atPath: devnet.home(0) + "/ledger/state/ledger.mdb")
      print("measured: a ledger of \((file[.size] as? Int ?? 0) / 1_000_000) MB; a validator takes \(memory(0)) MB")
      let once = try join(killedEvery: nil)
      print("measured: in sync after \(once.seconds) s; the validators stood still for \(once.stall) s at most")
      let interrupted = try join(killedEvery: once.seconds / Double(Self.interruptions + 1))
      print(
        "measured: killed \(Self.interruptions) times, in sync after \(interrupted.seconds) s,",
        "\(Int((interrupted.seconds / once.seconds - 1) * 100)) % more")
      print("measured: the observer takes \(memory(4)) MB, a validator \(memory(0)) MB")
      #expect(devnet.agrees([0, 1, 2, 3, 4]), devnet.logs())
    }
  }
}
