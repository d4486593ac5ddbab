// Real observers beside real validators: they join with three lines, follow, answer, pass on, and come back.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ObserverTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet(["--observers", "2"] + Devnet.lively, nodes: 6) }

    /// `init`, and three lines of its configuration.
    @Test func aFreshObserverJoinsARunningNetworkWithThreeLines() throws {
      defer { devnet.tearDown() }
      let home = devnet.folder.path("fresh")
      let made = devnet.run(["init", "--home", home, "--unencrypted"])
      #expect(made.code == 0, made.summary)
      var lines = String(
        decoding: FileManager.default.contents(atPath: home + "/novation.toml") ?? Data(), as: UTF8.self
      )
      .split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
      let validator = String(
        decoding: FileManager.default.contents(atPath: devnet.home(2) + "/novation.toml") ?? Data(), as: UTF8.self)
      let address = try #require(validator.firstMatch(of: /listen = "(127\.0\.0\.1:\d+)"/)).1
      let edits = [
        "role = ": "role = \"observer\"", "genesis = ": "genesis = \"\(devnet.directory)/genesis.json\"",
        "peers = ": "peers = [\"2@\(address)\"]",
      ]
      for (start, line) in edits {
        let places = lines.indices.filter { lines[$0].hasPrefix(start) }
        try #require(places.count == 1)
        lines[places[0]] = line
      }
      try lines.joined(separator: "\n").write(toFile: home + "/novation.toml", atomically: true, encoding: .utf8)
      let check = devnet.run(["start", "--config", home + "/novation.toml", "--check"])
      #expect(check.code == 0 && check.output.contains("observer"), check.summary)

      let process: Process = try Program.process(["start", "--config", home + "/novation.toml"])
      process.standardError = FileHandle.nullDevice
      process.standardOutput = FileHandle.nullDevice
      try process.run()
      defer {
        process.terminate()
        process.waitUntilExit()
      }
      let fresh = API(socket: home + "/novation.sock")
      #expect(Moment.wait { fresh.get("/readyz").status == 200 }, devnet.logs())
      let goal = devnet.api(0).height + 3
      #expect(Moment.wait { fresh.height >= goal })
      let height = fresh.status["storedHeight"].integer
      let root = fresh.get("/v1/blocks/\(height)").json["stateRoot"].text
      #expect(root == devnet.api(1).get("/v1/blocks/\(height)").json["stateRoot"].text && root.count == 64)
      #expect(fresh.status["peers"].integer == 1, "it knows of one validator")
      #expect(Moment.wait { devnet.api(2).status["observers"].integer == 3 })
    }
  }
}
