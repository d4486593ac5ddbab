// `novation-lab tune train` and `novation-lab tune evaluate`, at a tiny size.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct TrainingCommandTests {
    private let folder: TemporaryFolder

    init() throws { folder = try #require(TemporaryFolder()) }

    private func tune(_ arguments: String...) -> Program.Result {
      Laboratory.run(["tune"] + arguments, seconds: 4 * Timeout.hang, columns: 80)
    }

    @Test func aModelDependsOnTheSeedAndNotOnTheThreads() {
      defer { folder.remove() }
      let printed = tune("train", "--seed", "3", "--regimes", "2", "--jobs", "1")
      #expect(printed.code == 0 && printed.error.contains("differs from the shipped model"), printed.summary)
      #expect(printed.output.split(separator: "\n").count { $0.hasPrefix("profile ") } == 7)
      let written = tune("train", "--seed", "3", "--regimes", "2", "--jobs", "5", "--out", folder.path("model"))
      #expect(written.code == 0 && folder.read("model") == printed.output, written.summary)
      let evaluated = tune("evaluate", "--model", folder.path("model"), "--runs", "2", "--regime", "europe-idle")
      #expect(evaluated.code == 0 && evaluated.output.contains("Model seed3-"), evaluated.summary)
      #expect(evaluated.output.contains("tree without v") && evaluated.output.contains("in the selected regimes."))
      #expect(evaluated.output.split(separator: "\n").allSatisfy { $0.count <= 80 }, evaluated.summary)
    }

    private func evaluate(_ body: String, jobs: Int = 2) -> Program.Result {
      folder.write("model", "novation-tuning 1\nname mine\n\(body)\nend\n")
      return tune(
        "evaluate", "--model", folder.path("model"), "--runs", "3", "--regime", "europe-idle", "--jobs", "\(jobs)",
        "--json")
    }

    @Test func theHeuristicTiesWithItselfExactly() {
      defer { folder.remove() }
      let result = evaluate("use 0")
      let row = result.json["regimes"][0]
      #expect(result.code == 0 && row["name"].text == "europe-idle", result.summary)
      for figure in ["p99", "processorTime"] {
        #expect(["value", "low", "high"].map { row["heuristic"][figure][$0].integer } == [1, 1, 1])
      }
      #expect(!row.keys.contains("withoutVolatility"))
      #expect(evaluate("use 0", jobs: 1).output == result.output)
    }

    @Test func aLossIsReportedAsALoss() {
      defer { folder.remove() }
      let result = evaluate("profile 1 timeout=100% delay=20000us hold=yes size=65536 pause=5000us expedite=no\nuse 1")
      #expect(result.code == 0, result.summary)
      #expect(result.json["verdict"]["worseRegimes"].list.map(\.text) == ["europe-idle"], result.summary)
    }

    @Test func badOptionsFailBeforeAnyWork() {
      defer { folder.remove() }
      folder.write("broken", "novation-tuning 1\nname x\nuse 9\nend\n")
      let cases: [(arguments: [String], code: Int32, message: String)] = [
        (["train", "--regimes", "0"], 2, "from 1 to 10000"),
        (["train", "--jobs", "0"], 2, "from 1 to 256"),
        (["train", "--seed", "x"], 2, "--seed"),
        (["train", "--out", folder.path("missing/model")], 1, "writable directory"),
        (["train", "--out", folder.directory], 1, "writable directory"),
        (["evaluate", "--runs", "1"], 2, "from 2 to 1000"),
        (["evaluate", "--regime", "moon"], 2, "europe-idle"),
        (["evaluate", "--model", folder.path("missing")], 1, "missing"),
        (["evaluate", "--model", folder.path("broken")], 1, "profile 9"),
      ]
      for (arguments, code, message) in cases {
        let result = Laboratory.run(["tune"] + arguments)
        #expect(result.code == code && result.error.contains(message) && result.output.isEmpty, result.summary)
      }
    }
  }
}
