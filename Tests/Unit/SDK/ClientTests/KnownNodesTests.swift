// The files in which clients remember networks. test_remote_trust.py tries them with real processes.

import Client
import Foundation
import Platform
import Primitives
import Testing
import Verifier

@Suite final class KnownNodesTests: Sendable {
  private let directory: String = "/tmp/novation-known-\(UUID().uuidString)"
  private let first: Digest = Digest(words: (1, 0, 0, 0))
  private let second: Digest = Digest(words: (2, 0, 0, 0))
  private var known: KnownNodes { KnownNodes(directory: directory) }

  deinit { try? FileManager.default.removeItem(atPath: directory) }

  @Test func everySpellingOfAURLIsOneNode() throws {
    try known.admit(first, at: Endpoint(url: "https://Node.example.org/venue/"))
    #expect(FileAccess.names(in: directory + "/nodes") == ["node.example.org:443%2Fvenue"])
    #expect(throws: CommandFailure.self) {
      try known.admit(second, at: Endpoint(url: "https://node.example.org:443/venue"))
    }
    try known.admit(second, at: Endpoint(url: "https://node.example.org/other"))
  }

  @Test func aNewDevnetFreesOnlyItsOwnPort() throws {
    let (own, other) = (try Endpoint(url: "http://127.0.0.1:7490"), try Endpoint(url: "http://127.0.0.1:7491"))
    for node in [own, other] { try known.admit(first, at: node) }
    known.forget(loopbackPort: 7490)
    try known.admit(second, at: own)
    #expect(throws: CommandFailure.self) { try known.admit(second, at: other) }
  }

  @Test func aNodeThatShowsNoKeyGetsTheRememberedOne() throws {
    let key = PublicKey(words: (7, 0, 0, 0))
    #expect(try known.groupKey(of: first, offered: nil) == nil)
    #expect(try known.groupKey(of: first, offered: key)?.start == key)
    #expect(try known.groupKey(of: first, offered: nil)?.start == key)
  }

  @Test func ofConcurrentWritersWithDifferentKeysOneWins() async throws {
    let trusted = await withTaskGroup(of: PublicKey?.self) { tasks in
      for number in UInt64(1)...8 {
        tasks.addTask { [self] in try? known.groupKey(of: first, offered: PublicKey(words: (number, 0, 0, 0)))?.start }
      }
      return await tasks.reduce(into: Set<PublicKey?>()) { keys, key in keys.insert(key) }
    }
    let remembered = try #require(try known.groupKey(of: first, offered: nil))
    #expect(trusted == [remembered.start])
  }
}
