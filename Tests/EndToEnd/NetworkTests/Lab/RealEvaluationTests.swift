// `novation-lab tune evaluate --real`, at a tiny size. Its figures depend on the machine, so only gross effects are asserted.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RealEvaluationTests: RealEvaluationFixture {
    let folder: TemporaryFolder

    init() throws {
      folder = try #require(TemporaryFolder())
      folder.write("model", "novation-tuning 1\nname mine\nuse 0\nend\n")
    }

    /// The first node of a policy's devnet: 0 is the model's, and 1 the heuristic's.
    private func node(ofPolicy policy: Int) -> API {
      API(socket: folder.path("\(leftovers.first ?? "")/\(policy)/node0/novation.sock"))
    }

    @Test func `TUNE-6: the model's devnet takes the regime's load, and then the heuristic's starts`() throws {
      defer { folder.remove() }
      let process = try start("europe-idle", ["--jobs", "1"])
      try process.run()
      defer {
        if process.isRunning { process.interrupt() }
        process.waitUntilExit()
      }
      func reaches(_ condition: () -> Bool) -> Bool {
        Moment.wait { !process.isRunning || condition() } && process.isRunning
      }
      try #require(reaches { node(ofPolicy: 0).get("/v1/tuning").json["model"]["name"].text == "mine" })
      // The node gets a quarter of about 48 transactions, and the one that funds the traders.
      try #require(reaches { node(ofPolicy: 0).get("/v1/reliability").json["window"]["clients"].integer > 3 })
      try #require(reaches { node(ofPolicy: 1).get("/v1/tuning").json["mode"].text == "heuristic" })
      #expect(Nodes.processes(below: folder.path("\(leftovers.first ?? "")/0/")).isEmpty)
    }
  }
}
