// Probes on real processes (DSR-1 of docs/spec/operations/reliability.md). A busy machine can fail any probe, so these tests require the
// failures that they cause and wait for successes.

import Foundation
import Glibc
import Primitives
import Reliability
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ProbeTests {
    private func awaitSuccess(_ devnet: Devnet, _ read: (Int) -> ProbeLog, on nodes: [Int]) throws {
      let now = Devnet.wallSecond
      try #require(Moment.wait { nodes.allSatisfy { read($0).hasSuccess(after: now) } }, devnet.logs())
    }

    private func warnings(_ devnet: Devnet, _ node: Int, _ words: String) -> Int {
      devnet.log(node).split(separator: "\n").count { $0.contains(words) }
    }

    @Test(arguments: [1, Int(newestProtocolVersion)])
    func dsr1_aPauseOfTwoValidatorsFailsTheProbesOfAllFour(version: Int) throws {
      let devnet = try Devnet(["--protocol-version", "\(version)"])
      defer { devnet.tearDown() }
      let read = try devnet.probeReader()
      try awaitSuccess(devnet, read, on: [0, 1, 2, 3])
      let paused = devnet.whilePaused([2, 3]) { () -> Range<UnixSecond> in
        let start = Devnet.wallSecond
        sleep(6)
        return start + 2..<Devnet.wallSecond - 2
      }
      try awaitSuccess(devnet, read, on: [0, 1, 2, 3])
      for node in 0..<4 {
        let share = try #require(read(node).window(paused).share(within: Duration64.second))
        #expect(share.within == 0 && share.judged == paused.count, "node \(node)")
        #expect(node < 2 || read(node).window(paused).count(of: .missed) == paused.count)
        #expect((read(node).window(last: 3_600).count(of: .measured) > 0) == (version > 1))
      }
      #expect(devnet.agrees())
      // Later versions would skip these bytes, and version 1 would give them a receipt.
      let answer = devnet.api(0).post(
        "/v1/transactions", type: "application/octet-stream", [0xf1, 1, 2, 3, 4, 5, 6, 7, 8])
      #expect(answer.status == 400 && answer.code == "malformed", answer.summary)
    }

    @Test func dsr1_resultsSurviveAKillAndABadFileDoesNotStopTheNode() throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      let read = try devnet.probeReader()
      try awaitSuccess(devnet, read, on: [0, 1, 2, 3])

      try #require(devnet.signal(SIGKILL, 1, 2, 3))
      let (killed, before) = (Devnet.wallSecond, read(1))
      try Data(contentsOf: URL(filePath: devnet.probeFile(1))).write(to: URL(filePath: devnet.probeFile(2)))
      var damaged = try Data(contentsOf: URL(filePath: devnet.probeFile(3)))
      damaged[90] ^= 1
      try damaged.write(to: URL(filePath: devnet.probeFile(3)))
      sleep(4)
      let down = killed + 2..<Devnet.wallSecond - 1
      for node in 1...3 { try #require(devnet.restart(node).code == 0, devnet.logs()) }
      try awaitSuccess(devnet, read, on: [0, 1, 2, 3])

      let after = read(1)
      #expect(before.seconds.allSatisfy { before[$0]?.outcome != .measured || after[$0] == before[$0] })
      #expect(after.seconds.lowerBound == before.seconds.lowerBound)
      #expect(after.window(down).count(of: .down) == down.count)
      // The validator that was left alone saw the same outage.
      #expect(read(0).window(down).share(within: Duration64.second)?.within == 0)
      #expect(warnings(devnet, 1, "probe file") == 0)
      for (node, reason) in [(2, "belongs to another validator or chain"), (3, "is damaged at byte")] {
        #expect(warnings(devnet, node, "cannot use the probe file") == 1 && devnet.log(node).contains(reason))
        #expect(read(node).seconds.lowerBound >= down.upperBound)
        #expect(FileManager.default.fileExists(atPath: devnet.probeFile(node) + ".damaged"))
      }

      // A directory in the file's place makes every write fail, as a full or read-only disk does.
      try devnet.whilePaused([1]) {
        try FileManager.default.removeItem(atPath: devnet.probeFile(1))
        try FileManager.default.createDirectory(atPath: devnet.probeFile(1), withIntermediateDirectories: false)
      }
      try #require(Moment.wait { warnings(devnet, 1, "cannot save probe results") > 0 }, devnet.logs())
      #expect(devnet.advances([1], by: 2))
      try FileManager.default.removeItem(atPath: devnet.probeFile(1))
      // Stopping saves everything that the failed writes missed.
      try #require(devnet.signal(SIGTERM, 1))
      #expect(read(1).seconds.lowerBound == before.seconds.lowerBound && read(1).seconds.count > after.seconds.count)
      #expect(warnings(devnet, 1, "cannot save probe results") == 1)
    }
  }
}
