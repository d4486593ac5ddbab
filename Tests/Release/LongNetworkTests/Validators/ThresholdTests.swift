// Threshold finality on real processes: one group key over epochs of new shares and a killed validator, checked by a
// program that shares nothing with this one.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ThresholdTests {
    /// `docs/spec/cryptography/proofs.md` in Python with PyNaCl.
    private func verify(_ document: String, _ devnet: Devnet, _ key: String) -> Program.Result {
      Program.runTool(["python3", PythonVerifier.path, devnet.chain, key], input: document)
    }

    @Test(.enabled(if: PythonVerifier.hasPyNaCl, "PyNaCl is not installed"))
    func aStrangersProgramVerifiesOverThreeEpochsAndAKilledValidator() throws {
      let devnet = try Devnet(["--epoch-blocks", "64"] + Devnet.brisk)
      defer { devnet.tearDown() }
      let future = try devnet.future()
      let key = devnet.groupKey
      #expect(key.count == 64)
      let withdrawal = devnet.ask(
        ["withdraw", "--amount", "5", "--destination", "me", "--key", devnet.keyPath("maker2")])
      #expect(withdrawal.code == 0, withdrawal.summary)
      var epochs: Set<Int> = []
      var checked = 0
      var killed = false
      // Two epochs go by without new shares once a holder is dead.
      while epochs.count < 5, checked < 100 {
        let node = checked % 2
        let order = devnet.place("buy", future.name, "0.01", at: future.low, by: "maker1", node: node, ["--proven"])
        #expect(order.code == 0, order.summary)
        epochs.insert(devnet.api(node).status["epoch"].integer)
        for document in [
          order, devnet.ask(["query", "account", "maker1", "--proof"], node: node),
          devnet.ask(["query", "certificate", "latest"], node: node),
          devnet.ask(["query", "withdrawal", "1", "--proof"], node: node),
          devnet.ask(["query", "order", order.json["orders"][0]["id"].text, "--proof"], node: node),
          devnet.ask(["query", "instrument", future.name, "--proof"], node: node),
          devnet.ask(["query", "block", "latest", "--proof"], node: node),
        ] {
          let result = verify(document.output, devnet, key)
          #expect(result.code == 0 && result.output.hasPrefix("proven:"), "\(document.summary) \(result.summary)")
        }
        let wasAlive: Bool = devnet.isAlive(3)
        if epochs.count == 2, !killed {
          killed = true
          #expect(devnet.signal(SIGKILL, 3))
        }
        if epochs.count == 4, killed, !devnet.isAlive(3) { #expect(devnet.restart(3).code == 0) }
        checked += 1
        // The quick run samples each epoch once, and again right after the kill and the restart.
        if TestVolume.isFull || devnet.isAlive(3) != wasAlive {
          _ = devnet.advances([0, 1], by: 8)
        } else if epochs.count < 5 {
          let hasNewEpoch: Bool = Moment.wait {
            [0, 1].allSatisfy { !epochs.contains(devnet.api($0).status["epoch"].integer) }
          }
          try #require(hasNewEpoch, devnet.logs())
        }
      }
      #expect(epochs.count >= 5 && killed, "epochs \(epochs.sorted()) in \(checked) rounds")
      #expect(devnet.groupKey == key)
      // What was changed is refused.
      let certificate = devnet.ask(["query", "certificate", "latest"])
      let root = certificate.json["stateRoot"].text
      let other = certificate.output.replacingOccurrences(of: root, with: String(root.reversed()))
      #expect(verify(other, devnet, key).code != 0)
      #expect(verify(certificate.output, devnet, String(key.reversed())).code != 0)
    }
  }
}
