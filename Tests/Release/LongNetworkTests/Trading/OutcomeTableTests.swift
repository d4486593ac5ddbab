// The table of outcomes, against the command and the Swift library. test_outcome_table.py runs it against Python.

import Foundation
import NovationClient
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct OutcomeTableTests {
    private let table: JSON

    init() throws {
      table = try #require(JSON.parse(TemporaryFolder.contents(of: PackageRoot.path("Tests/EndToEnd/outcomes.json"))))
    }

    @Test func `ANSWER-3: the specification shows the table`() {
      let lines = table["rows"].list.map { row in
        let statuses = row["statuses"].list.map(\.integer).filter { $0 > 0 }.map { String($0) }.joined(separator: ", ")
        return "| \(row["reply"].text) | \(statuses) | \(row["new"].text) | \(row["resent"].text) |\n"
      }
      let page = TemporaryFolder.contents(of: PackageRoot.path("docs/spec/protocol/bounds.md"))
      #expect(page.contains("--- |\n" + lines.joined() + "\n"))
    }

    @Test func `ANSWER-3: the command and the library follow the table`() async throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      try #require(
        Moment.wait { !devnet.api(0).get("/v1/sealing").json["key"].text.isEmpty && !devnet.groupKey.isEmpty })
      let (key, groupKey) = (devnet.keyPath("bob"), devnet.groupKey)
      // The library repeats some attempts until its timeout, so its calls run beside the next rows.
      try await withThrowingDiscardingTaskGroup { calls in
        for row in table["rows"].list {
          for status in row["statuses"].list.map(\.integer) {
            let proxy = try proxy(devnet, row, status)
            let (expected, name) = ([row["new"].text, row["resent"].text], "\(row["reply"].text): \(status)")
            let (isSealed, hasID) = (row["sealed"].flag, row["clientId"].flag)
            let submit = ["submit", "-", "--json", "--socket", proxy.socket]
            let new = devnet.run(
              submit + ["--key", key] + (isSealed ? ["--sealed", "--group-key", groupKey] : []),
              input: #"{"clientId": \#(hasID ? "7" : "null"), "actions": [{"type": "cancel", "all": true}]}"#)
            let bytes = try #require(proxy.takeRequests().last).body
            let resent = devnet.run(submit, input: bytes.map { String(format: "%02x", $0) }.joined())
            #expect([new, resent].map { Self.outcome($0) } == expected, "\(name)")

            let node = try await NodeClient(.socket(proxy.socket), groupKey: groupKey, timeout: .seconds(2))
            let bob = try Trader(node, key: TradingKey(file: key))
            calls.addTask {
              defer { proxy.stop() }
              let first = try await Self.outcome {
                try await isSealed
                  ? bob.submitSealed([.cancelAll()]) : bob.submit([.cancelAll()], clientID: hasID ? 7 : nil)
              }
              let again = try await Self.outcome { try await node.send(SignedTransaction(bytes: bytes)) }
              #expect([first, again] == expected, "\(name)")
            }
          }
        }
      }
    }

    /// Status 0 is not HTTP.
    private func proxy(_ devnet: Devnet, _ row: JSON, _ status: Int) throws -> RecordingProxy {
      let receipt = JSON.object(table["receipt"].members.merging(row["receipt"].members) { $1 })
      let body = (row["receipt"] == .null ? row["body"] : receipt).rendered
      return try RecordingProxy(to: devnet.api(0)) { request, forward in
        guard request.method == "POST", let sent = try? SignedTransaction(bytes: request.body) else { return forward() }
        var answer = Answer()
        (answer.status, answer.body) = (status, body.replacing("$HASH", with: sent.hash))
        return answer
      }
    }

    private static func outcome(_ result: Program.Result) -> String {
      switch (result.code, result.json["status"].text) {
      case (0, "final"): "final"
      case (1, "rejected"): result.json["height"] == .null ? "refused" : "rejected"
      case (4, "unknown"): "unknown"
      default: "exit code \(result.code): \(result.error)"
      }
    }

    private static func outcome(_ call: () async throws -> Receipt) async throws -> String {
      do {
        _ = try await call()
        return "final"
      } catch NovationError.rejected {
        return "rejected"
      } catch NovationError.refused {
        return "refused"
      } catch NovationError.outcomeUnknown {
        return "unknown"
      }
    }
  }
}
