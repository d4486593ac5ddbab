// What anybody may send to a service. The status listener and a shard's archive server run in this process until it ends.

import FoundationEssentials
public import FuzzTargets
import Glibc
import InterchainServices
import Networking
import Platform
import Primitives
import ServiceRuntime
import Shards
import Synchronization

extension FuzzTarget {
  /// An input is all bytes of a connection, and goes to both listeners. Blocks its thread, which must not be one that tasks
  /// run on.
  public static let serviceRequest: FuzzTarget = FuzzTarget("service-request", seeds: Listeners.seeds) { bytes in
    for port in Listeners.ports {
      var reply = Loopback.exchange(bytes, port: port, milliseconds: 50)
      // Not every input is a request, but the next client must be served.
      if reply.count < 12 { reply = Loopback.exchange(Array("GET / HTTP/1.0\r\n\r\n".utf8), port: port) }
      precondition(reply.starts(with: "HTTP/1.".utf8), "a listener hangs, or does not answer in HTTP")
      precondition(!reply.holds("HTTP/1.1 500"), "an error that nobody expected")
      precondition(!reply.holds(Listeners.directory), "a local path or a foreign file was served")
    }
  }
}

private enum Listeners {
  static let directory: String = "/tmp/novation-fuzz.\(UInt64.random(in: 0...UInt64.max))"
  private static let bound: Mutex<[UInt16]> = Mutex([])

  static let ports: [UInt16] = {
    let address = SocketAddressText(host: "127.0.0.1", port: 0)
    let (status, archive) = (StatusListener(obstacle: { "starting" }, metrics: { "a 1\n" }), sure(archiveServer))
    let note: @Sendable (Result<UInt16, ListenFault>) -> Void = { attempt in
      if case .success(let port) = attempt { bound.withLock { $0.append(port) } }
    }
    keepRunning { try await status.run(at: address, option: "status", onAttempt: note) }
    keepRunning { try await archive.run(at: address, onAttempt: note) }
    while bound.withLock({ $0.count }) < 2 { usleep(1_000) }
    return bound.withLock { $0 }
  }()

  private static func keepRunning(_ listener: @escaping @Sendable () async throws -> Void) {
    Task.detached {
      do { try await listener() } catch { fatalError("a listener stopped: \(error)") }
    }
  }

  private static func archiveServer() throws -> ArchiveServer {
    let archive = try ShardArchive(directory: directory)
    atexit { try? FileManager.default.removeItem(atPath: Listeners.directory) }
    try FileAccess.write(Array(directory.utf8), to: directory + "/a", mode: 0o600)
    let terms = ShardTerms(
      name: "east", chain: .zero, genesisRoot: .zero, committee: [.zero],
      periods: ShardPeriods(segment: Duration64.second))
    for item in [ArchiveItem.genesis, .snapshot(1), .segment(1)] {
      var checkpoint = terms.genesisCheckpoint
      checkpoint.number = item.number
      try archive.store(ArchiveFile(item, of: checkpoint, payload: Array(item.fileName.utf8)))
    }
    return ArchiveServer(archive)
  }

  @Sendable static func seeds() -> [[UInt8]] {
    let host = " HTTP/1.1\r\nHost: a\r\n"
    let seeds: [(request: String, gives: String)] = [
      ("GET /metrics\(host)\r\n", "a 1"), ("GET /readyz HTTP/1.0\r\nConnection: keep-alive\r\n\r\n", "starting"),
      ("HEAD /healthz\(host)\r\nGET /healthz\(host)Connection: close\r\n\r\n", " 200 "),
      ("GET /v1/genesis\(host)Connection: upgrade\r\nUpgrade: h2c\r\n\r\n", "genesis"),
      ("GET /v1/snapshot?offset=9\(host)Content-Length: 1\r\n\r\na", "snapshot-1"),
      ("GET /v1/segments/1?offset=%31\(host)\r\n", "segment-1"), ("GET /v1/segments/..%2Fa\(host)\r\n", " 40"),
      ("GET /v1/snapshots/1\(host)\r\n", "snapshot-1"),
      ("GET /v1/claims/\(Digest.zero.hex)\(host)\r\n", " 503 "), ("GET http://a/\(host)Host: b\r\n\r\n", " 400 "),
      ("POST /a\(host)Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\nA: b\r\n\r\n", " 40"),
    ]
    return seeds.map { request, gives in
      let bytes = Array(request.utf8)
      precondition(ports.contains { Loopback.exchange(bytes, port: $0).holds(gives) }, "not served: \(request)")
      return bytes
    }
  }
}

extension [UInt8] {
  fileprivate func holds(_ text: String) -> Bool { firstRange(of: Array(text.utf8)) != nil }
}
