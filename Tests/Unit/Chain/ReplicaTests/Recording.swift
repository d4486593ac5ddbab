// What a version of the protocol left behind: the ledger of a network with the journals and secrets of its validators, and
// samples of messages and transactions. `CompatibilityTests` reads it; nothing writes it.

import Clearing
import Consensus
import Execution
import Foundation
import Gossip
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Storage
import TestSupport
import Threshold
import Wire

@testable import ReplicaFixtures

struct Recording {
  static let validators = 4

  var genesis: Genesis
  var store = InMemoryStore()
  var journals: [[JournalRecord]] = []
  var secrets: [[UInt8]] = []
  /// Of `PeerMessage`.
  var messages: [[UInt8]] = []
  var transactions: [[UInt8]] = []

  /// Tests/Compatibility/Recorded/version-N
  static func folder(of version: ProtocolVersion) -> String {
    PackageRoot.path("Tests/Compatibility/Recorded/version-\(version)")
  }

  /// Tells the kinds of messages apart: the parts of agreement and dissemination have kinds of their own.
  static func kind(of message: [UInt8]) -> [UInt8] {
    Array(message.prefix([1, 2, 16].contains(message.first) ? 2 : 1))
  }

  // MARK: Files

  private enum Part: UInt8 { case genesis, secrets, message, transaction }

  private static let owner = Digest(words: (1, 1, 1, 1))
  /// Of a journal that has grown once.
  private static let journalBytes = 512 + (1 << 20)
  private static let scratchName = "novation-recording-\(getpid())"

  /// Opens a copy of the ledger as a node does, and gives it to `look` before it is closed.
  init(from folder: String, look: (LMDBStore, Genesis) throws -> Void) throws {
    let files = FileManager.default
    var reader = WireReader(Array(try Data(contentsOf: URL(fileURLWithPath: folder + "/parts"))))
    guard try reader.read() == Part.genesis.rawValue else { throw reader.invalid("genesis") }
    genesis = try WireReader.decode(Genesis.self, from: reader.readBytes(limit: 1 << 20))
    while reader.remaining > 0 {
      let part = Part(rawValue: try reader.read())
      let bytes = try reader.readBytes(limit: 1 << 20)
      switch part {
      case .secrets: secrets.append(bytes)
      case .message: messages.append(bytes)
      case .transaction: transactions.append(bytes)
      case .genesis, nil: throw reader.invalid("part")
      }
    }
    for place in 0..<Self.validators {
      var image = Array(try Data(contentsOf: URL(fileURLWithPath: "\(folder)/journal-\(place)")))
      image += [UInt8](repeating: 0, count: Self.journalBytes - image.count)
      let found = try Journal.examine(image: image, owner: Self.owner)
      guard found.condition == .clean else { throw reader.invalid("journal") }
      journals.append(try found.records.map { try Self.read(JournalRecord.self, $0) })
    }
    let scratch = files.temporaryDirectory.appendingPathComponent(Self.scratchName).path
    try files.createDirectory(atPath: scratch, withIntermediateDirectories: true)
    defer { try? files.removeItem(atPath: scratch) }
    try files.copyItem(atPath: "\(folder)/\(LMDBStore.fileName)", toPath: "\(scratch)/\(LMDBStore.fileName)")
    let ledger = try LMDBStore(path: scratch, chain: genesis.chain, opening: .existing, mapSize: 1 << 26)
    defer { ledger.close() }
    try look(ledger, genesis)
    try Self.copy(ledger, to: store)
  }

  struct NotAlike: Error { var type: String }

  /// The value of these bytes; throws where it has others today.
  static func read<T: WireCodable>(_ type: T.Type, _ bytes: [UInt8]) throws -> T {
    let value = try WireReader.decode(type, from: bytes)
    guard value.wireBytes == bytes else { throw NotAlike(type: "\(type)") }
    return value
  }

  private static func copy(_ source: any LedgerStore, to target: any LedgerStore) throws {
    var commit = LedgerCommit()
    for height in (try source.firstHeight() ?? 0)...(try source.head()?.height ?? 0) {
      if let block = try source.block(at: height) { commit.blocks.append(block) }
      if let certificate = try source.certificate(at: height) { commit.certificates.append(certificate) }
      if let events = try source.events(at: height) {
        commit.events.append(StoredEvents(height: height, bytes: events))
      }
    }
    try source.records { table, key, value in
      commit.changes.append(RecordChange(table: table, key: key, value: value))
      return true
    }
    for name in [LedgerMeta.history, LedgerMeta.ballot] { commit.meta[name] = try source.meta(name) }
    try target.commit(commit)
  }
}

extension Cluster {
  /// The recorded network, started again from what it kept.
  convenience init(continuing recording: Recording) throws {
    self.init(stopped: recording.genesis)
    let head = try recording.store.head()?.timestamp ?? 0
    now = head - wallOrigin + 10 * Duration64.second
    for place in 0..<Recording.validators {
      let node = Node()
      node.store = recording.store.copy()
      node.journal = recording.journals[place]
      node.secrets = SecretBytes(copying: recording.secrets[place])
      // Earlier lives used other seeds.
      node.life = 20
      nodes.append(node)
    }
    for place in 0..<Recording.validators { start(place) }
  }
}
