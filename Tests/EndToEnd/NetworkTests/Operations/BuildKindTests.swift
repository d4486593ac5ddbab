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
      let result = Program.run(["bench", "--stress", "100", "--json"])
      #expect(result.code == 0 && result.json != .null, result.summary)
      #expect(result.error.contains("quick build") == isQuick)
    }
  }
}
