// Another version of the protocol on a running network: the commands of docs/upgrades.md, exactly as they
// stand there.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct UpgradeTests {
    private let folder: TemporaryFolder
    private var directory: String { folder.path("d") }

    init() throws { folder = try #require(TemporaryFolder()) }

    private func run(_ script: String) throws -> Program.Result {
      let bin = URL(fileURLWithPath: try #require(Program.path)).deletingLastPathComponent().path
      let setting = "set -eu; export PATH=\(bin):$PATH HOME=\(folder.directory) NO_COLOR=1 D=\(directory)\n"
      return Program.runTool(["bash", "-c", setting + script], seconds: 4 * Timeout.hang)
    }

    private func api(_ node: Int) -> API { API(socket: "\(directory)/node\(node)/novation.sock") }

    private func log(_ node: Int) -> String {
      String(decoding: FileManager.default.contents(atPath: "\(directory)/node\(node)/log") ?? Data(), as: UTF8.self)
    }

    private func warns(_ node: Int, _ text: String) -> Bool {
      Moment.wait { api(node).status["warnings"].list.contains { $0.text.contains(text) } }
    }

    private func logs() -> Comment {
      Comment(rawValue: (0..<4).map { "node\($0): \(log($0).suffix(1500))" }.joined(separator: "\n"))
    }

    /// V14: before its block, of a stopped node.
    private func expectCheckToTell(_ from: Int) throws {
      let pid = try #require(FileManager.default.contents(atPath: "\(directory)/node3/pid"))
      let number = try #require(
        pid_t(String(decoding: pid, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)))
      kill(number, SIGTERM)
      #expect(Moment.wait { !Devnet.isAlive(number) })
      let arguments = ["--config", "\(directory)/node3/novation.toml"]
      let old = Program.run(["start", "--check", "--claimed-version", "6"] + arguments, home: folder.directory)
      #expect(
        old.code == 0 && old.output.contains("but block \(from) and those after it follow version 7"), old.summary)
      let new = Program.run(["start", "--check"] + arguments, home: folder.directory)
      #expect(new.code == 0 && !new.output.contains("version 7"), new.summary)
      #expect(Program.run(["devnet", "restart", "--dir", directory, "--node", "3"], home: folder.directory).code == 0)
    }

    @Test func operatorsUpgradeTheProtocolByTheBook() throws {
      defer {
        Program.run(["devnet", "down", "--dir", directory], home: folder.directory)
        folder.remove()
      }
      let blocks = Package.commands(in: "docs/upgrades.md", section: "## Upgrade the protocol")
      try #require(blocks.count == 6, "the page has other commands than this test looks at")
      var from = 0
      for (place, block) in blocks.enumerated() {
        let result = try run(block)
        try #require(result.code == 0, "\(block)\n\(result.summary)\n\(logs())")
        switch place {
        case 1:
          let isKnown = Moment.wait {
            api(0).get("/v1/validators").json["validators"].list.map { $0["protocolVersion"].integer } == [7, 7, 7, 6]
          }
          #expect(isKnown, result.summary)
        case 2:
          from = api(0).status["upgrade"]["from"].integer
          #expect(from > 0 && result.output.contains("upgrade to protocol version 7"), result.summary)
          #expect(result.output.contains("at block \(from)"), result.summary)
          #expect(warns(3, "this program runs version 6 at most"), result.summary)
          #expect(warns(0, "which activates at block \(from): node3"), result.summary)
          let metrics = try [0, 3].map { try Exposition(api($0).get("/metrics").body).value("novation_outdated") }
          #expect(metrics == [0, 1])
          try expectCheckToTell(from)
          #expect(try BlockProducer(directory: directory).reaches(from - 10), logs())
        case 3:
          let check = Program.run(
            ["start", "--check", "--claimed-version", "6", "--config", "\(directory)/node3/novation.toml"],
            home: folder.directory)
          #expect(check.code == 1 && check.error.contains("install a newer novation"), check.summary)
          #expect(log(3).contains("block \(from) and those after it follow version 7"), logs())
          #expect(api(0).status["protocolVersion"].integer == 7 && api(0).height >= from)
          #expect(api(0).status["upgrade"] == .null)
          // No margin rises, so no notice begins.
          #expect(api(0).status["marginNoticeEnd"].text.isEmpty)
        case 5:
          let isSet = Moment.wait {
            api(3).get("/v1/parameters").json["parameters"].list.contains {
              $0["name"].text == "epochSeconds" && $0["value"].integer == 60
            }
          }
          #expect(isSet && result.output.contains("rekeySeconds"), result.summary)
          #expect(Moment.wait { api(0).status["fallback"]["available"].flag }, logs())
        default: break
        }
      }
      let height = (0..<4).map { api($0).height }.max() ?? 0
      var stored = 0
      let goOn = Moment.wait {
        stored = (0..<4).map { api($0).status["storedHeight"].integer }.min() ?? 0
        return stored > height
      }
      #expect(goOn, logs())
      let roots = (0..<4).map { api($0).get("/v1/blocks/\(stored)").json["stateRoot"].text }
      #expect(stored >= from, logs())
      #expect(Set(roots).count == 1 && roots[0].count == 64, "block \(stored): \(roots)\n\(logs())")
      // The former program does not touch what the new one wrote.
      Program.run(["devnet", "down", "--dir", directory], home: folder.directory)
      let former = Program.run(
        ["start", "--claimed-version", "6", "--config", "\(directory)/node3/novation.toml"], home: folder.directory)
      #expect(former.code != 0 && former.error.contains("install a newer novation"), former.summary)
    }
  }
}
