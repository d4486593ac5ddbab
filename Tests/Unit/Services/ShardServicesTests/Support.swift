// A real shard's history, directories, and servers on the loopback interface.

import TestSupport
import BlockSimulator
import Client
import Execution
import Foundation
import InterchainServices
import Logging
import Platform
import Primitives
import Segments
import Shards
import Sodium
import Testing

/// Forty checkpoints of two blocks each.
struct Chain: Sendable {
  static let shared = Result { try Chain("alpha") }

  let genesis: Genesis
  let terms: ShardTerms
  private(set) var states: [ShardState]
  private(set) var segments: [UInt64: SealedSegment] = [:]

  init(_ name: String, checkpoints: Int = 40) throws {
    let anchor = SimulatedNetwork("anchor", clock: VirtualClock(), traders: 1, scheme: .ed25519)
    let shard = SimulatedNetwork(name, shardOf: anchor)
    genesis = shard.genesis
    terms = ShardTerms(
      name: name, chain: shard.chain, genesisRoot: shard.genesisRoot, committee: shard.validators.map(\.publicKey),
      periods: ShardPeriods(segment: Duration64.millisecond))
    var builder = try SegmentBuilder(
      genesis: genesis, records: ShardRecords(genesis: genesis), after: terms.genesisCheckpoint, parent: nil,
      period: terms.periods.segment, scheme: .ed25519)
    states = [ShardState(checkpoint: builder.checkpoint, records: builder.records)]
    while segments.count < checkpoints {
      let block = shard.makeBlock()
      guard let sealed = try builder.append(SegmentBlock(block.proposal, batches: block.batches)) else { continue }
      segments[sealed.checkpoint.number] = sealed
      states.append(ShardState(checkpoint: builder.checkpoint, records: builder.records))
    }
  }

  func id(_ number: Int) -> CheckpointID { states[number].checkpoint.id }

  func fill(_ archive: ShardArchive, _ numbers: ClosedRange<UInt64>) throws {
    try archive.store(ArchiveFile(genesis, terms: terms))
    for sealed in numbers.compactMap({ segments[$0] }) {
      try archive.store(segment: sealed.bytes, of: sealed.checkpoint)
    }
  }

  func history(
    _ archive: ShardArchive, from ports: [UInt16] = [], grace: Duration = .seconds(Timeout.hang),
    patience: Instant = Duration64.hour
  ) throws
    -> ShardHistory
  {
    let sources = ArchiveSources(try ports.map { try Endpoint(url: "http://127.0.0.1:\($0)") }, graceTime: grace)
    let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
    return ShardHistory(archive: archive, sources: sources, terms: terms, log: log, patience: patience)
  }
}

/// Holds the directories and servers of one test.
final class Scratch {
  private let root = NSTemporaryDirectory() + "novation-archive-" + UUID().uuidString
  private var servers: [Task<Void, any Error>] = []
  private var listeners: [Int32] = []

  deinit {
    for listener in listeners { close(listener) }
    for server in servers { server.cancel() }
    try? FileManager.default.removeItem(atPath: root)
  }

  func path(_ name: String) -> String { root + "/" + name }

  func archive(_ name: String) throws -> ShardArchive { try ShardArchive(directory: path(name)) }

  /// Flips one bit; a negative offset counts from the end.
  func damage(_ name: String, at offset: Int = -1) throws {
    var bytes = try FileAccess.read(path(name), limit: 1 << 30)
    bytes[offset < 0 ? bytes.count + offset : offset] ^= 1
    try FileAccess.write(bytes, to: path(name), mode: 0o600)
  }

  /// Connections to it succeed, and are never answered.
  func silentPort() throws -> UInt16 {
    let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    listeners.append(listener)
    var address = sockaddr_in()
    (address.sin_family, address.sin_addr.s_addr) = (sa_family_t(AF_INET), in_addr_t(0x7f00_0001).bigEndian)
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    try withUnsafeMutablePointer(to: &address) {
      try $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        let isReady =
          bind(listener, $0, length) == 0 && listen(listener, 4) == 0 && getsockname(listener, $0, &length) == 0
        try #require(isReady)
      }
    }
    return UInt16(bigEndian: address.sin_port)
  }

  func serve(_ archive: ShardArchive, claims: ClaimDesk? = nil) async throws -> UInt16 {
    let (ports, listening) = AsyncStream<UInt16>.makeStream()
    let server = ArchiveServer(archive, claims: claims ?? ClaimDesk(archive))
    servers.append(
      Task {
        defer { listening.finish() }
        try await server.run(at: SocketAddressText(host: "127.0.0.1", port: 0)) { attempt in
          if case .success(let port) = attempt { listening.yield(port) }
        }
      })
    return try #require(await ports.first { _ in true })
  }
}

func get(_ target: String, port: UInt16) async throws -> HTTPReply {
  try await HTTPClient(Endpoint(url: "http://127.0.0.1:\(port)")).send(.get(target), timeout: .seconds(Timeout.hang))
}
