// REKEY-6: a running Swift client behind a proxy that has the retired group key, rebuilt from a copy of the validator's disk.
// test_past_validators.py replaces four founders for the other clients.

import Foundation
import NovationClient
import NovationVerifier
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RetiredKeyTests {
    private static let hasPackages: Bool =
      Program.runTool(["python3", "-c", "import httptools, httpx, nacl"]).code == 0

    /// Starts the proxy, which reads the disk before it gives its URL.
    private func startForger(of devnet: Devnet) throws -> (process: ChildProcess, url: String) {
      let script = Package.path("Tests/EndToEnd/Python/past_validators.py")
      let process = try ChildProcess(
        [
          "/usr/bin/env", "python3", "-B", script, devnet.socket(0), devnet.chain, devnet.folder.directory,
          devnet.home(0),
        ],
        environment: [
          "PATH=\(ProcessInfo.processInfo.environment["PATH"] ?? "")",
          "PYTHONPATH=\(Package.path("Sources/SDK/Python"))",
          "TMPDIR=\(devnet.folder.directory)",
        ], error: devnet.folder.path("forger.log"))
      let file = devnet.folder.path("url")
      try #require(
        Moment.wait { TemporaryFolder.contents(of: file).hasSuffix("\n") },
        "\(TemporaryFolder.contents(of: devnet.folder.path("forger.log")))")
      return (process, TemporaryFolder.contents(of: file).trimmingCharacters(in: .newlines))
    }

    private func replaceKey(of devnet: Devnet) throws {
      let old = devnet.api(0).status["groupKey"].text
      let vote = devnet.ask(["validator", "propose", "group-key", "--key", devnet.home(0) + "/identity.key"])
      try #require(vote.code == 0, vote.summary)
      try #require(Moment.wait { devnet.api(0).get("/v1/certificates/latest").json["groupKey"].text != old })
    }

    @Test(.enabled(if: hasPackages, "httptools, httpx or PyNaCl is not installed"))
    func `REKEY-6 a running client follows successions, and refuses the retired key`() async throws {
      let devnet = try Devnet(["--validators", "1", "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      try #require(Moment.wait { devnet.api(0).get("/v1/certificates/latest").json["groupKey"].text.count == 64 })
      let firstKey = devnet.groupKey
      let forger = try startForger(of: devnet)
      defer { forger.process.end() }
      let node = try await NodeClient(.url(forger.url), groupKey: firstKey, timeout: .seconds(Timeout.hang))
      let trader = try Trader(node, key: TradingKey(file: devnet.keyPath("bob")))
      let early = try await trader.submit([.cancelAll()])

      for _ in 1...2 { try replaceKey(of: devnet) }
      let late = try await trader.submit([.cancelAll()])
      #expect(try await node.receipt(of: early.transaction)?.height == early.height)
      let verifier = try OfflineVerifier(chainID: devnet.chain, groupKey: firstKey)
      #expect(try verifier.receipt(of: late.transaction, in: late.document).value.height == late.height)
      #expect(throws: VerificationError.self) { try verifier.receipt(of: early.transaction, in: early.document) }

      for (lie, refusal) in [("retired", "has been replaced"), ("succession", "FORGERY")] {
        try lie.write(toFile: devnet.folder.path("lie"), atomically: true, encoding: .utf8)
        let failure = await #expect(throws: NovationError.self) { try await node.receipt(of: late.transaction) }
        #expect(String(describing: failure).contains(refusal))
      }
    }
  }
}
