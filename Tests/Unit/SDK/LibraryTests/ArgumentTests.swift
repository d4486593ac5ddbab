// What NovationClient refuses before it connects.

import Foundation
import NovationClient
import Platform
import Primitives
import Sodium
import Testing

@Suite struct ArgumentTests {
  @Test func aSeedGivesTheKeyOfTheTestVectors() throws {
    let key = try TradingKey(seed: Array(0..<32))
    #expect(key.publicKey == "03a107bff3ce10be1d70dd18e74bc09967e4d6309ba50d5f1ddc8664125531b8")
    #expect(key.subAccount(1) == "8d6e6d2f6d387f26a4d339e3660b020717d3e8d3800958520ea66b87fe3c67f8")
    #expect([0, 33, 257, -1].allSatisfy { key.subAccount($0) == nil })
    var shown = "\(key)"
    dump(key, to: &shown)
    #expect(!shown.contains("000102") && !shown.contains("bytes"))
  }

  @Test func anEncryptedKeyNeedsItsPassword() throws {
    let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString).path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let key = SigningKey.generate()
    let password = SecretBytes(copying: Array("correct horse".utf8))
    try Keystore(directory: folder).add(
      .sealed(key, name: "bot", password: password, cost: .init(operations: 1, memory: 8192)))
    for (name, text) in [("right", "correct horse\n"), ("wrong", "battery\n")] {
      try text.write(toFile: "\(folder)/\(name)", atomically: false, encoding: .utf8)
    }
    let file = folder + "/bot.key"
    #expect(try TradingKey(file: file, passwordFile: folder + "/right").publicKey == key.publicKey.hex)
    #expect(throws: NovationError.self) { try TradingKey(file: file, passwordFile: folder + "/wrong") }
    #expect(throws: NovationError.self) { try TradingKey(file: file) }
  }

  @Test func badKeysActionsAndBytesAreRefused() {
    #expect(throws: NovationError.invalid("a seed has 32 bytes, not 2")) { try TradingKey(seed: [1, 2]) }
    for path in ["", #filePath, #filePath + ".key"] {
      #expect(throws: NovationError.self) { try TradingKey(file: path) }
    }
    #expect(throws: NovationError.self) { try TradeAction(json: #"{"type": "lease", "span": "1s", "span": "2s"}"#) }
    #expect(throws: NovationError.self) { try SignedTransaction(bytes: [1, 2, 3]) }
  }

  @Test func badConnectionSettingsAreRefused() async {
    let missing = #filePath + ".none"
    let attempts: [() async throws -> NodeClient] = [
      { try await NodeClient(.url("no url")) },
      { try await NodeClient(.url("https://", caFile: missing)) },
      { try await NodeClient(.socket(missing), chainID: "abc") },
      { try await NodeClient(.socket(missing), groupKey: "") },
      { try await NodeClient(.socket(missing), timeout: .zero) },
    ]
    for attempt in attempts {
      let error = await #expect(throws: NovationError.self) { try await attempt() }
      if case .invalid = error { continue }
      Issue.record("expected invalid, got \(String(describing: error))")
    }
  }
}
