// REKEY-1 to REKEY-3 on real processes: two of four share files are lost, and a light client follows the new key.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RekeyTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet(["--epoch-blocks", "64"] + Devnet.brisk) }

    /// Saves what a query prints, and returns the file's path.
    private func save(_ query: [String], as name: String) throws -> String {
      let result: Program.Result = devnet.ask(["query"] + query, node: 2)
      try #require(result.code == 0, result.summary)
      return try write(result.output, as: name)
    }

    private func write(_ text: String, as name: String) throws -> String {
      let path: String = devnet.folder.path(name)
      try text.write(toFile: path, atomically: true, encoding: .utf8)
      return path
    }

    private func read(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }

    private func verify(_ proof: String, trust: String, _ more: String...) -> Program.Result {
      devnet.run(["verify", proof, "--trust", trust] + more)
    }

    private func expectRefusal(_ result: Program.Result, _ reason: String, location: SourceLocation = #_sourceLocation)
    {
      #expect(result.code == 1 && result.error.contains(reason), result.summary, sourceLocation: location)
    }

    private func replaceKey() throws {
      for (node, words) in [
        (0, ["propose", "parameter", "rekeySeconds", "1"]), (1, ["approve", "1"]), (2, ["approve", "1"]),
      ] {
        let result: Program.Result = devnet.ask(["validator"] + words + ["--key", devnet.home(node) + "/identity.key"])
        try #require(result.code == 0, result.summary)
      }
      let future: (name: String, mark: Int, low: String) = try devnet.future()
      try #require(devnet.signal(SIGTERM, 0, 1))
      for node in [0, 1] { try FileManager.default.removeItem(atPath: devnet.home(node) + "/shares") }
      let up: Program.Result = devnet.run(["devnet", "up", "--dir", devnet.directory, "--detach", "--json"])
      try #require(up.code == 0, up.summary)
      let load: Load = Load(
        devnet, clients: [("maker1", 2), ("bob", 3)], instrument: future.name, price: future.low,
        pause: TestVolume.choose(quick: 0.3, full: 0))
      defer { _ = load.stop() }
      try #require(
        Moment.wait(4 * Timeout.hang) {
          let activation: Int = devnet.api(2).get("/v1/keys").json["successions"][0]["activatedAt"].integer
          return activation > 0 && devnet.api(2).status["certifiedHeight"].integer > activation
        }, devnet.logs())
    }

    @Test func `REKEY-3 a light client follows the replacement of a lost key`() throws {
      defer { devnet.tearDown() }
      let (oldKey, pin): (String, String) = (devnet.groupKey, devnet.folder.path("pin.json"))
      let withdrawal: Program.Result = devnet.ask(
        ["withdraw", "--amount", "5", "--destination", "me", "--key", devnet.keyPath("maker2")])
      try #require(withdrawal.code == 0, withdrawal.summary)
      let oldProof: String = try save(["withdrawal", "1", "--proof"], as: "old.json")
      #expect(verify(oldProof, trust: pin).code == 2)
      let pinned: Program.Result = verify(
        oldProof, trust: pin, "--chain", devnet.chain, "--group-key", oldKey, "--successions",
        try save(["keys"], as: "keys.json"))
      try #require(pinned.code == 0 && pinned.error.isEmpty, pinned.summary)
      let oldPin: String = try read(pin)
      let oldHeight: Int = devnet.ask(["query", "certificate", "latest"], node: 2).json["height"].integer

      try replaceKey()
      let newKey: String = devnet.api(2).status["groupKey"].text
      #expect(newKey != oldKey && devnet.api(2).status["groupKeyGeneration"].integer == 1)
      #expect(try OpenAPI().problems("get", "/v1/keys", devnet.api(2).get("/v1/keys")) == [])
      #expect(devnet.run(["query", "keys", "--socket", devnet.socket(2)]).output.contains(" of 4 "))
      let (proof, keys): (String, String) = (
        try save(["withdrawal", "1", "--proof"], as: "new.json"), try save(["keys"], as: "keys.json")
      )
      // An old certificate still names the key that signed it.
      let early: String = try save(["certificate", String(oldHeight)], as: "early.json")
      #expect(devnet.run(["verify", early, "--chain", devnet.chain, "--group-key", oldKey]).code == 0)
      // PROOF-5: its block needs only the new key.
      let block: String = try save(["block", String(oldHeight), "--proof"], as: "block.json")
      #expect(devnet.run(["verify", block, "--chain", devnet.chain, "--group-key", newKey]).code == 0)

      expectRefusal(verify(proof, trust: pin), "not under the trusted")
      let forged: String = try write(
        try read(keys).replacingOccurrences(of: newKey, with: String(newKey.reversed())), as: "forged.json")
      expectRefusal(verify(proof, trust: pin, "--successions", forged), "lacks valid signatures")
      expectRefusal(verify(proof, trust: pin, "--group-key", String(newKey.reversed())), "not under the trusted")
      #expect(try read(pin) == oldPin)
      let followed: Program.Result = verify(proof, trust: pin, "--successions", keys)
      #expect(followed.code == 0 && followed.output.contains(newKey), followed.summary)
      #expect(verify(proof, trust: pin, "--successions", keys).code == 0)
      expectRefusal(verify(oldProof, trust: pin), "not under the trusted")
      expectRefusal(verify(oldProof, trust: pin, "--group-key", oldKey), "has been replaced")

      // A pin that never knew the old key cannot be moved back to it either.
      let late: String = devnet.folder.path("late.json")
      #expect(verify(proof, trust: late, "--chain", devnet.chain, "--group-key", newKey).code == 0)
      expectRefusal(verify(oldProof, trust: late, "--group-key", oldKey), "above the pinned height")
      #expect(verify(proof, trust: late).code == 0)

      let stale: String = try write(
        oldPin.replacing(/\d{4}-\d\d-\d\dT/, with: "2020-01-01T"), as: "stale.json")
      let unproven: String = try write(try read(keys).replacing("committeeProof", with: "unused"), as: "unproven.json")
      expectRefusal(verify(proof, trust: stale, "--successions", unproven), "more than a day ago")
      // LINK-12: with the last block of the old key, a pin catches up however old it is.
      #expect(verify(proof, trust: try write(try read(stale), as: "missed.json"), "--successions", keys).code == 0)
      #expect(verify(proof, trust: stale, "--successions", keys, "--group-key", newKey).code == 0)
      #expect(try read(stale) == read(pin))

      #expect(devnet.signal(SIGTERM, 3))
      let doctor: Program.Result = devnet.run(["doctor", "--config", devnet.home(3) + "/novation.toml", "--json"])
      #expect(doctor.output.contains("the latest certificate is at height"), doctor.summary)
    }
  }
}
