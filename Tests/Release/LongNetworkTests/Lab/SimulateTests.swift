// `novation-lab simulate` as programs and people use it: one seed, and campaigns that go on where they stopped.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SimulateTests {
    private let folder: TemporaryFolder

    init() throws { folder = try #require(TemporaryFolder()) }

    @Test func anEndlessTopologyFileIsRefused() {
      defer { folder.remove() }
      let result = Laboratory.run(["simulate", "--topology", "/dev/zero"])
      #expect(result.code == 1 && result.error.contains("/dev/zero"), result.summary)
    }

    private func campaign(_ arguments: String...) -> Program.Result {
      Laboratory.run(["simulate", "--calm", "--json", "--campaign", folder.path("runs")] + arguments)
    }

    private var lines: Int { folder.read("runs").split(separator: "\n").count }

    @Test func theCommandThatARunPrintsGivesTheSameBytes() {
      defer { folder.remove() }
      let first = Laboratory.run(["simulate", "--seed", "\(UInt64.max)", "--duration", "20", "--json"])
      #expect(first.code == 0 && first.json["violations"].integer == 0, first.summary)
      #expect(first.json["healings"].integer > 0)
      let again = first.json["command"].text.split(separator: " ").dropFirst().map(String.init)
      #expect(Laboratory.run(again + ["--json"]).output == first.output)
    }

    @Test func theSchedulerIsBeatenOnlyWithTheFallback() {
      defer { folder.remove() }
      let attack = ["simulate", "--asynchronous", "--duration", "10", "--json"]
      let one = Laboratory.run(attack)
      #expect(one.code == 0 && one.json["fallback"]["finalised"].integer > 0, one.summary)
      let again = one.json["command"].text.split(separator: " ").dropFirst().map(String.init)
      #expect(Laboratory.run(again + ["--json"]).output == one.output)
      let two = Laboratory.run(attack + ["--seeds", "2"])
      #expect(two.json["fallback"]["elections"].integer > one.json["fallback"]["elections"].integer, two.summary)
      let without = Laboratory.run(attack + ["--no-fallback"])
      #expect(without.code == 0 && without.json["fallback"]["attackBlocks"].integer == 0, without.summary)
      let refused = Laboratory.run(attack + ["--twins", "1"])
      #expect(refused.code != 0 && refused.error.contains("cannot be combined"), refused.summary)
    }

    @Test func aCampaignRunsWhatItsFileLacks() {
      defer { folder.remove() }
      #expect(campaign("--duration", "3", "--seeds", "2").code == 0)
      #expect(campaign("--duration", "3", "--seeds", "3").json["seeds"].integer == 3)
      #expect(lines == 3)
      // The same seeds with other options are other runs.
      #expect(campaign("--duration", "4", "--seeds", "2").json["seeds"].integer == 5)
    }

    @Test func whatFailedOrWasCutShortIsRunAgain() {
      defer { folder.remove() }
      #expect(campaign("--duration", "3", "--seeds", "3").code == 0)
      let failed = folder.read("runs").replacing("\"violations\":0", with: "\"violations\":1", maxReplacements: 1)
      folder.write("runs", String(failed.dropLast(20)))
      #expect(campaign("--duration", "3", "--seed", "9").json["violations"].integer == 1)
      let result = campaign("--duration", "3", "--seeds", "3")
      #expect(result.code == 0 && result.json["seeds"].integer == 4, result.summary)
      #expect(result.json["violations"].integer == 0 && lines == 6)
    }

    @Test func anotherFileIsLeftAlone() {
      defer { folder.remove() }
      folder.write("runs", "[node]")
      let result = campaign("--duration", "3")
      #expect(result.code == 1 && result.error.contains("not a campaign file"), result.summary)
      #expect(folder.read("runs") == "[node]")
    }
  }
}
