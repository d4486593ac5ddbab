// The validators of a running network change: the commands of docs/validator-changes.md, exactly as they stand there.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ValidatorTests {
    private let folder: TemporaryFolder
    private var directory: String { folder.path("d") }

    init() throws { folder = try #require(TemporaryFolder()) }

    private func run(_ script: String) throws -> Program.Result {
      // On ports that nobody else on this machine has.
      var script = script
      for port in ports {
        script = script.replacingOccurrences(of: "127.0.0.1:\(port.key)", with: "127.0.0.1:\(port.value)")
      }
      let bin = URL(fileURLWithPath: try #require(Program.path)).deletingLastPathComponent().path
      let setting = "set -eu; export PATH=\(bin):$PATH HOME=\(folder.directory) NO_COLOR=1 D=\(directory)\n"
      let kept = "[ ! -f \(folder.path("vars")) ] || . \(folder.path("vars"))\n"
      let keep = "\ndeclare -p KEY NEXT 2>/dev/null > \(folder.path("vars")) || true\n"
      return Program.runTool(["bash", "-c", setting + kept + script + keep], seconds: 4 * Timeout.hang)
    }

    private let ports: [String: Int] = ["7474": Socket.freePort(), "7475": Socket.freePort()]

    private func api(_ home: String) -> API { API(socket: "\(directory)/\(home)/novation.sock") }

    private func logs() -> Comment {
      let names = ["node0", "node1", "node2", "node3", "node4", "next"]
      let tails = names.map { name in
        let data = FileManager.default.contents(atPath: "\(directory)/\(name)/log") ?? Data()
        return "\(name): \(String(decoding: data.suffix(1200), as: UTF8.self))"
      }
      return Comment(rawValue: tails.joined(separator: "\n"))
    }

    private func tearDown() {
      for pid in Nodes.processes(below: directory + "/") { kill(pid, SIGKILL) }
      _ = Moment.wait { Nodes.processes(below: directory + "/").isEmpty }
      folder.remove()
    }

    @Test func operatorsChangeTheValidatorsByTheBook() throws {
      defer { tearDown() }
      let blocks = Package.commands(in: "docs/validator-changes.md", section: "## Replace a validator")
      try #require(blocks.count == 8, "the page has other commands than this test looks at")
      var groupKey = ""
      for (place, block) in blocks.enumerated() {
        let result = try run(block)
        try #require(result.code == 0, "\(block)\n\(result.summary)\n\(logs())")
        switch place {
        case 0:
          #expect(Moment.wait { api("node0").status["groupKey"].text.count == 64 })
          groupKey = api("node0").status["groupKey"].text
        case 2:
          #expect(
            result.output.contains("nothing was sent") && result.output.contains("Change 1 needs approval"),
            result.summary)
          // The last approval can fall on an epoch's boundary, where resharing starts at once.
          let isWaiting = ["block ", "shares for the new set"].contains { result.output.contains($0) }
          #expect(result.output.contains("add node4") && isWaiting, result.summary)
        case 3:
          #expect(Moment.wait { api("node4").status["index"].integer == 4 }, logs())
          #expect(Moment.wait { api("node0").status["validators"].integer == 5 })
          // A quorum of five without one of the first four: the new one votes.
          let goal = api("node0").height + 5
          #expect(Moment.wait { api("node4").height >= goal }, logs())
        case 4:
          #expect(Moment.wait { api("node3").status["role"].text == "observer" }, logs())
          #expect(api("node0").status["validators"].integer == 4)
        case 5:
          #expect(Moment.wait { api("next").status["role"].text == "validator" }, logs())
          #expect(Moment.wait { api("node2").status["role"].text == "observer" }, logs())
        case 7:
          #expect(api("node0").get("/v1/validators").json["changes"].list.isEmpty)
        default: break
        }
      }
      // One group key throughout, and everybody has one state.
      let present = ["node0", "node1", "node4", "next"]
      for name in present + ["node2", "node3"] { #expect(api(name).status["groupKey"].text == groupKey) }
      let certified = api("node0").status["certifiedHeight"].integer
      #expect(Moment.wait { api("node0").status["certifiedHeight"].integer > certified }, logs())
      let height = present.map { api($0).status["storedHeight"].integer }.min() ?? 0
      let roots = present.map { api($0).get("/v1/blocks/\(height)").json["stateRoot"].text }
      #expect(Set(roots).count == 1 && roots[0].count == 64, logs())
      // Every one of the four is needed to lose another: the network goes on without one.
      for pid in Nodes.processes(below: directory + "/node1/") { kill(pid, SIGKILL) }
      let goal = api("node0").height + 5
      #expect(Moment.wait { ["node0", "node4", "next"].allSatisfy { api($0).height >= goal } }, logs())
    }
  }
}
