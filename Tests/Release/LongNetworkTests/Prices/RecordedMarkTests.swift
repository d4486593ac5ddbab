// The network's marks against recorded ones, on the devnet that `novation replay` suggests.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

private let shared = ProcessInfo.processInfo.environment["NOVATION_SHARED"].map { $0 + "/data" }
private let hasData = shared.map { FileManager.default.fileExists(atPath: $0 + "/deribit-crash") } == true

extension NetworkTests {
  @Suite(.serialized, .enabled(if: TestVolume.isFull && hasData, "runs in the full suite, with NOVATION_SHARED"))
  struct RecordedMarkTests {
    @Test(arguments: [("deribit-crash", 20), ("deribit-chain", 90)], [true, false])
    func marksAreWithin60DollarsAtP99And200AtMost(recording: (name: String, seconds: Int), isProtected: Bool) throws {
      let folder = try #require(TemporaryFolder())
      let directory = folder.path("d")
      defer {
        Program.run(["devnet", "down", "--dir", directory])
        folder.remove()
      }
      let path = try #require(shared) + "/" + recording.name
      let replay = ["replay", path, "--dir", directory, "--duration", String(recording.seconds), "--json"]
      let check = Program.run(replay + ["--check"]).json
      let up = check["devnet"].text.split(separator: " ").dropFirst().map { String($0) }
      let started = Program.run(up + (isProtected ? ["--protected"] : []))
      try #require(started.code == 0, started.summary)
      let result = Program.run(replay, seconds: 4 * Timeout.hang)
      try #require(result.code == 0, result.summary)

      let marks = result.json["marks"]
      func dollars(_ key: String) -> Double { Double(marks["dollars"][key].rendered) ?? .nan }
      print("\(recording.name), protected \(isProtected): \(marks.rendered)")
      #expect(dollars("p99") <= 60 && dollars("max") <= 200, "\(marks.rendered)")
      // A busy machine may read a snapshot's marks too late, and the report then warns of it.
      #expect(marks["snapshots"].integer * 3 >= check["snapshots"].integer * 2, "\(result.json["warnings"].rendered)")
      #expect(marks["compared"].integer > 1_000 * marks["snapshots"].integer)
      #expect(marks["missing"].integer * 100 < marks["compared"].integer)
    }
  }
}
