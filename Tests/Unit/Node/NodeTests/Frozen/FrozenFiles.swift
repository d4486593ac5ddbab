// The files of one network that a released executable recorded, unpacked into a temporary folder (docs/spec/fixtures.md).

import APIModel
import Execution
import Foundation
import Ledger
import Platform
import Primitives
import Replica
import Storage
import TestSupport
import Testing

final class FrozenFiles {
  /// What the release reported when the recording ended.
  struct Recorded: Decodable {
    struct Head: Decodable {
      var height: Height
      var stateRoot: String
    }

    var groupKey: String
    /// Where the ledger of each node ended.
    var nodes: [String: Head]
  }

  struct Messages: Decodable {
    var messages: [String]
    var greetings: [String]
  }

  private static let recordings: String = PackageRoot.path("Tests/Compatibility/Recorded")

  /// The protocol version of each release. The first is always among them, so that no test passes for lack of fixtures.
  static let versions: [ProtocolVersion] = (1...newestProtocolVersion).filter {
    $0 == 1 || FileAccess.exists("\(recordings)/release-\($0)")
  }

  private let folder: TemporaryDirectory = TemporaryDirectory()
  private let network: String

  init(_ network: String, of version: ProtocolVersion) throws {
    self.network = network
    let tar: Process = Process()
    tar.executableURL = URL(fileURLWithPath: "/usr/bin/env")
    tar.arguments = [
      "tar", "-xJf", "\(Self.recordings)/release-\(version)/networks.tar.xz", "-C", folder.path, network,
    ]
    try tar.run()
    tar.waitUntilExit()
    try #require(tar.terminationStatus == 0, "unpacking needs tar and xz")
  }

  func path(_ name: String) -> String { "\(folder.path)/\(network)/\(name)" }
  func bytes(_ name: String) throws -> [UInt8] { try FileAccess.read(path(name), limit: 64 << 20) }
  func genesis() throws -> Genesis { try GenesisFile.read(path("genesis.json")) }
  func recorded() throws -> Recorded { try JSONDecoder().decode(Recorded.self, from: Data(bytes("recorded.json"))) }
  func messages() throws -> Messages { try JSONDecoder().decode(Messages.self, from: Data(bytes("messages.json"))) }

  func withLedger<Value>(of node: String, _ body: (LMDBStore) throws -> Value) throws -> Value {
    let store: LMDBStore = try LMDBStore(path: path(node + "/ledger/state"), chain: genesis().chain, opening: .existing)
    defer { store.close() }
    return try body(store)
  }
}
