// A validator rotates its identity key in place, on real processes.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RotationTests {
    @Test func `ROTATE-1 to ROTATE-5: a key is rotated in place, though the node is killed in the middle`() throws {
      let network = try RotatingDevnet()
      let devnet = network.devnet
      defer { devnet.tearDown() }
      // The validator has 1,000,000 USD, which leaves too little for a second bond.
      let posted = try network.succeed("validator bond post 500500")
      #expect(posted.error.contains("Signing with the node's identity key \(network.formerKey)"), posted.summary)
      try network.succeed("validator attestation-key set \(devnet.keyPath("bob"))")
      try network.succeed("backup --to \(devnet.folder.path("backup"))")

      let poor = network.run("validator rotate-key --no-wait")
      #expect(poor.code == 1 && poor.error.contains("--without-bond") && network.traces.isEmpty, poor.summary)
      let paid = devnet.ask(["transfer", "--to", network.keyPath, "--amount", "1000", "--key", "alice"])
      try #require(paid.code == 0, paid.summary)
      let proposed = try network.succeed("validator rotate-key --no-wait")
      #expect(proposed.output.contains("`novation validator approve 1`"), proposed.summary)
      try network.approve(1)
      #expect(devnet.signal(SIGKILL, 2))
      try network.succeed("start --check")
      try network.restart()
      try #require(Moment.wait { network.seatedKey != network.formerKey }, devnet.logs())
      #expect(Moment.wait { devnet.api(2).warnings.contains { $0.contains("still holds the former") } }, devnet.logs())

      let installed = try network.succeed("validator rotate-key --json").json
      #expect(installed["publicKey"].text == network.seatedKey && installed["formerKey"].text == network.formerKey)
      let keyFile = TemporaryFolder.contents(of: network.keyPath)
      #expect(keyFile.contains(network.seatedKey) && keyFile.contains("argon2id"))
      #expect(network.seat["bond"].decimal == 500_500 && network.seat["attestationKey"].text == devnet.account("bob"))

      #expect(devnet.signal(SIGTERM, 2))
      try FileManager.default.moveItem(atPath: devnet.home(2) + "/ledger/state", toPath: devnet.folder.path("lost"))
      let doubted = network.run("restore --from \(devnet.folder.path("backup"))")
      #expect(doubted.code == 1 && doubted.error.contains("--signer \(network.formerKey)"), doubted.summary)
      try network.succeed("restore --signer \(network.formerKey) --from \(devnet.folder.path("backup"))")
      try network.restart()
      #expect(network.traces.isEmpty)
      network.expectNode2VotesAndSigns()

      let refused = network.run("validator rotate-key --without-bond --timeout 2s")
      #expect(refused.code == 1 && refused.error.contains("cannot spare the present key"), refused.summary)
      #expect(network.traces.isEmpty && network.changes.isEmpty)
    }
  }
}
