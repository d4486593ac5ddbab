// The files of a network that a released executable recorded, unpacked into a temporary folder (docs/spec/development/testing.md).

import APIModel
import Execution
import Foundation
import Ledger
import Platform
import Primitives
import Replica
import Sodium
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

  let name: String
  private let folder: TemporaryDirectory

  private init(_ name: String, in folder: TemporaryDirectory) {
    self.name = name
    self.folder = folder
  }

  convenience init(_ name: String, of version: ProtocolVersion) throws {
    self.init(name, in: try Self.unpack([name], of: version))
  }

  static func all(of version: ProtocolVersion) throws -> [FrozenFiles] {
    let folder = try unpack([], of: version)
    return FileAccess.names(in: folder.path).sorted().map { FrozenFiles($0, in: folder) }
  }

  private static func unpack(_ names: [String], of version: ProtocolVersion) throws -> TemporaryDirectory {
    let (folder, tar) = (TemporaryDirectory(), Process())
    tar.executableURL = URL(fileURLWithPath: PackageRoot.path("Tests/Compatibility/unpack.sh"))
    tar.arguments = ["\(version)", folder.path] + names
    try tar.run()
    tar.waitUntilExit()
    try #require(tar.terminationStatus == 0, "unpacking needs tar and xz")
    return folder
  }

  func path(_ name: String) -> String { "\(folder.path)/\(self.name)/\(name)" }
  func bytes(_ name: String) throws -> [UInt8] { try FileAccess.read(path(name), limit: 64 << 20) }
  func genesis() throws -> Genesis { try GenesisFile.read(path("genesis.json")) }
  func recorded() throws -> Recorded { try JSONDecoder().decode(Recorded.self, from: Data(bytes("recorded.json"))) }
  func messages() throws -> Messages { try JSONDecoder().decode(Messages.self, from: Data(bytes("messages.json"))) }

  /// The state at the end of node0's ledger.
  func state() throws -> LedgerState {
    try withLedger(of: "node0") { try LedgerState(of: $0, genesis: genesis(), scheme: .ed25519) }
  }

  func withLedger<Value>(of node: String, _ body: (LMDBStore) throws -> Value) throws -> Value {
    let store: LMDBStore = try LMDBStore(path: path(node + "/ledger/state"), chain: genesis().chain, opening: .existing)
    defer { store.close() }
    return try body(store)
  }
}
