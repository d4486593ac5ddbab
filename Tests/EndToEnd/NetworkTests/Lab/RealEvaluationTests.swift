// `novation tune evaluate --real`, at a tiny size. Its figures depend on the machine, so only gross effects are asserted.

import Foundation
import Glibc
import TestSupport
import Testing

extension NetworkTests {
  @Suite(.serialized) struct RealEvaluationTests {
    private static let setting = "timeout=1000ms delay=20ms hold=yes size=65536 pause=5ms expedite=no"
    private let folder: TemporaryFolder

    init() throws {
      folder = try #require(TemporaryFolder())
      folder.write("model", "novation-tuning 1\nname mine\nuse 0\nend\n")
    }

    /// The devnets are made in the test's folder.
    private func start(_ regime: String, _ more: [String] = []) throws -> Process {
      try Program.process(
        ["tune", "evaluate", "--real", "--model", folder.path("model"), "--fixed", Self.setting, "--runs", "2"]
          + ["--regime", regime, "--json"] + more, environment: ["TMPDIR=\(folder.directory)"])
    }

    private var leftovers: [String] {
      ((try? FileManager.default.contentsOfDirectory(atPath: folder.directory)) ?? []).filter { $0 != "model" }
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

    /// The first node of a policy's devnet: 0 is the model's, and 1 the heuristic's.
    private func node(ofPolicy policy: Int) -> API {
      API(socket: folder.path("\(leftovers.first ?? "")/\(policy)/node0/novation.sock"))
    }

    @Test func `TUNE-6: the model's devnet takes the regime's load, and then the heuristic's starts`() throws {
      defer { folder.remove() }
      let process = try start("europe-idle", ["--jobs", "1"])
      try process.run()
      defer {
        if process.isRunning { process.interrupt() }
        process.waitUntilExit()
      }
      func reaches(_ condition: () -> Bool) -> Bool {
        Moment.wait { !process.isRunning || condition() } && process.isRunning
      }
      try #require(reaches { node(ofPolicy: 0).get("/v1/tuning").json["model"]["name"].text == "mine" })
      // The node gets a quarter of about 48 transactions, and the one that funds the traders.
      try #require(reaches { node(ofPolicy: 0).get("/v1/reliability").json["window"]["clients"].integer > 3 })
      try #require(reaches { node(ofPolicy: 1).get("/v1/tuning").json["mode"].text == "heuristic" })
      #expect(Nodes.processes(below: folder.path("\(leftovers.first ?? "")/0/")).isEmpty)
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
        let result = Program.run(["tune", "evaluate"] + arguments)
        #expect(result.code == 2 && result.error.contains(message), result.summary)
      }
    }
  }
}
