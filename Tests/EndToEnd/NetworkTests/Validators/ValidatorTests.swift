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

    private func tearDown() {
      for pid in Nodes.processes(below: directory + "/") { kill(pid, SIGKILL) }
      _ = Moment.wait { Nodes.processes(below: directory + "/").isEmpty }
      folder.remove()
    }

    @Test func aValidatorRetiresAndTheOthersSignUnderTheSameKey() throws {
      defer { tearDown() }
      let devnet = try Devnet(["--validators", "5", "--epoch-blocks", "64"] + Devnet.brisk, nodes: 5)
      defer { devnet.tearDown() }
      try #require(Moment.wait { devnet.groupKey.count == 64 }, devnet.logs())
      let groupKey = devnet.groupKey
      for node in [4, 0, 1, 2] {
        let command = node == 4 ? ["validator", "retire"] : ["validator", "approve", "1"]
        let result = devnet.ask(command + ["--key", devnet.home(node) + "/identity.key"], node: node)
        try #require(result.code == 0, result.summary)
      }
      try #require(Moment.wait { devnet.api(4).status["role"].text == "observer" }, devnet.logs())
      let height = devnet.api(4).height
      #expect(Moment.wait { devnet.api(0).status["certifiedHeight"].integer > height }, devnet.logs())
      #expect(devnet.api(0).status["validators"].integer == 4)
      #expect(devnet.groupKey == groupKey && devnet.agrees(), devnet.logs())
    }
  }
}
