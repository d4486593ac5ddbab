// A quick build says what it is wherever speed matters, and the optimised one does not.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct BuildKindTests {
    private let isQuick = URL(fileURLWithPath: Program.path ?? "").resolvingSymlinksInPath().path
      .contains(/\/(quick|debug)\/novation$/)

    @Test func aMainChainWarnsOfAQuickBuild() throws {
      let network = try MainNetwork(validators: 1, underlyings: ["BTC"], traders: [])
      try network.start()
      let status = network.run(["status"]).json
      #expect(status["build"].text == (isQuick ? "quick" : "release"))
      #expect(status["warnings"].list.contains { $0.text.contains("quick build") } == isQuick)
      #expect(Program.run(["status", "--socket", network.socket(0)]).output.contains("not optimised") == isQuick)
      #expect(network.folder.read("node0/log").contains("quick build") == isQuick)
    }

    @Test func aBenchmarkWarnsOfAQuickBuild() {
      // The warning comes before the first request, so no node is needed.
      let result = Program.run(["bench", "--socket", "/nonexistent", "--custodian", "/nonexistent"])
      #expect(result.code == 3, result.summary)
      #expect(result.error.contains("quick build") == isQuick)
    }
  }
}
