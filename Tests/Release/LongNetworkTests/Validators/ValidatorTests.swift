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
      return Program.runTool(["bash", "-c", setting + script], seconds: 4 * Timeout.hang)
    }

    private let ports: [String: Int] = [
      "7474": Socket.freePort(), "7475": Socket.freePort(), "7477": Socket.freePort(),
    ]

    private func api(_ home: String) -> API { API(socket: "\(directory)/\(home)/novation.sock") }

    private func logs() -> Comment {
      let names = ["node0", "node1", "node2", "node3", "node4", "node5", "next"]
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
      try #require(blocks.count == 7, "the page has other commands than this test looks at")
      #expect(blocks[1].split(separator: "\n").count <= 6, "a replacement takes at most six commands")
      #expect(!Package.text("docs/validator-changes.md").contains(/\bsed -|\bdo sleep\b/))
      var groupKey = ""
      var rotatedHome = "node2"
      func names() -> [String] { api("node0").get("/v1/validators").json["validators"].list.map { $0["name"].text } }
      for (place, block) in blocks.enumerated() {
        let result = try run(block)
        try #require(result.code == 0, "\(block)\n\(result.summary)\n\(logs())")
        switch place {
        case 0:
          #expect(Moment.wait { api("node0").status["groupKey"].text.count == 64 })
          groupKey = api("node0").status["groupKey"].text
        case 1:
          for text in ["Change 1 needs approval", "You approved change 1: replace node3", "Change 1 is in force"] {
            #expect(result.output.contains(text), result.summary)
          }
          #expect(names() == ["node0", "node1", "node2", "node4"])
          #expect(Moment.wait { api("node4").status["index"].integer == 3 }, logs())
          #expect(Moment.wait { api("node3").status["role"].text == "observer" }, logs())
        case 2: #expect(result.output.contains(/1 +in force +\d+ +replace node3 with node4/), result.summary)
        case 3:
          #expect(result.output.contains("nothing was sent"), result.summary)
          #expect(names() == ["node0", "node1", "node2", "node4", "node5"])
        case 4: #expect(names() == ["node0", "node2", "node4", "node5"])
        case 5:
          let rotated = api("node0").get("/v1/validators").json["validators"][1]
          #expect(rotated["name"].text == "node2")
          guard Package.hasTodaysManual else {
            // The page of release 0.6.0 rotates to a second node.
            rotatedHome = "next"
            #expect(rotated["address"].text == "127.0.0.1:\(ports["7477"] ?? 0)")
            #expect(Moment.wait { api("next").status["role"].text == "validator" }, logs())
            #expect(Moment.wait { api("node2").status["role"].text == "observer" }, logs())
            break
          }
          #expect(result.output.contains("The next identity key is \(rotated["publicKey"].text)"), result.summary)
          #expect(folder.read("d/node2/identity.key").contains(rotated["publicKey"].text), result.summary)
          #expect(Moment.wait { api("node2").status["role"].text == "validator" }, logs())
        default: #expect(api("node0").get("/v1/validators").json["changes"].list.isEmpty)
        }
      }
      #expect(Moment.wait { api("node0").status["underlyings"][0]["fedValidators"].integer == 4 }, logs())
      // The replacement, the retirement and the rotation have each brought a new group key, and everybody has one state.
      let successions = api("node0").get("/v1/keys").json["successions"].list
      #expect(successions.count == 3 && successions.first?["oldKey"].text == groupKey)
      let present = ["node0", "node4", "node5", rotatedHome]
      for name in present + ["node1", "node2", "node3"] {
        #expect(Moment.wait { api(name).status["groupKey"].text == successions.last?["newKey"].text }, logs())
      }
      let certified = api("node0").status["certifiedHeight"].integer
      #expect(Moment.wait { api("node0").status["certifiedHeight"].integer > certified }, logs())
      let height = present.map { api($0).status["storedHeight"].integer }.min() ?? 0
      let roots = present.map { api($0).get("/v1/blocks/\(height)").json["stateRoot"].text }
      #expect(Set(roots).count == 1 && roots[0].count == 64, logs())
      // Every one of the four is needed to lose another: the network goes on without one.
      for pid in Nodes.processes(below: directory + "/node5/") { kill(pid, SIGKILL) }
      let goal = api("node0").height + 5
      #expect(Moment.wait { ["node0", "node4", rotatedHome].allSatisfy { api($0).height >= goal } }, logs())
    }
  }
}
