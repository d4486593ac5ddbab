// `novation-lab tune evaluate --real`, at a tiny size. Its figures depend on the machine, so only gross effects are asserted.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RealEvaluationTests: RealEvaluationFixture {
    let folder: TemporaryFolder

    init() throws {
      folder = try #require(TemporaryFolder())
      folder.write("model", "novation-tuning 1\nname mine\nuse 0\nend\n")
    }

    @Test(.enabled(if: TestVolume.isFull, "takes a minute")) func `TUNE-6: a long timeout loses when a validator dies`()
      throws
    {
      defer { folder.remove() }
      let process = try start("validator-dies")
      let output = Pipe()
      process.standardOutput = output
      try process.run()
      let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
      process.waitUntilExit()
      let row = try #require(JSON.parse(text), "\(text)")["regimes"][0]
      #expect(process.terminationStatus == 0 && row["name"].text == "validator-dies")
      #expect(try #require(Double(row["bestFixed"]["p99"]["value"].rendered)) < 0.8, "\(text)")
      #expect(leftovers.isEmpty && Nodes.processes(below: folder.directory).isEmpty)
    }

    @Test func anInterruptLeavesNothingBehind() throws {
      defer { folder.remove() }
      let process = try start("europe-idle")
      try process.run()
      #expect(Moment.wait { Nodes.processes(below: folder.directory).count >= 8 })
      process.interrupt()
      process.waitUntilExit()
      #expect(process.terminationStatus == 1)
      #expect(leftovers.isEmpty && Nodes.processes(below: folder.directory).isEmpty)
    }

    @Test func whatCannotBeReplayedIsRefusedAtOnce() {
      defer { folder.remove() }
      let cases = [
        (["--real", "--regime", "disks-degrade"], "cannot imitate"), (["--fixed", Self.setting], "needs --real"),
        (["--real", "--fixed", "timeout=never"], "not a setting"),
        (["--phases"], "needs --real"), (["--real", "--rate", "5"], "need --phases"),
        (["--real", "--phases", "--seconds", "0"], "from 1 to 40"),
      ]
      for (arguments, message) in cases {
        let result = Laboratory.run(["tune", "evaluate"] + arguments)
        #expect(result.code == 2 && result.error.contains(message), result.summary)
      }
    }
  }
}
