// Downloads from other archives, none of which is trusted.

public import Client
import Platform
import Primitives
import Segments
package import Shards
import Synchronization

public final class ArchiveSources: Sendable {
  private struct Source: Sendable {
    let client: HTTPClient
    /// A source that wasted time is left alone for as long.
    var restsUntil: Instant = 0
  }

  /// A download may take `graceTime`, and this much more for each part.
  private static let partTime: Instant = 2 * Duration64.second
  /// Downloads of one file that run at once. Each may hold the whole file in memory.
  private static let lanesMax: Int = 4

  private let graceTime: Instant
  /// In the order in which they are asked. One that fails goes to the end, and one that succeeds to the front.
  private let sources: Mutex<[Source]>

  public init(_ endpoints: [Endpoint], graceTime: Duration = .seconds(10)) {
    self.graceTime = Instant(graceTime / .nanoseconds(1))
    sources = Mutex(endpoints.map { Source(client: HTTPClient($0, replyLimit: ArchiveServer.partBytes)) })
  }

  var isEmpty: Bool { sources.withLock { $0.isEmpty } }

  var endpoints: [Endpoint] { sources.withLock { $0.map(\.client.endpoint) } }

  func genesis(_ terms: ShardTerms) async throws -> ArchiveFile {
    try await first("the genesis") { (client: HTTPClient) in
      let file: ArchiveFile = try await self.download(RequestPath("genesis"), from: client) {
        $0.item == .genesis && $0.checkpoint == terms.genesisCheckpoint
      }
      _ = try file.genesis()
      return file
    }
  }

  package func segment(_ id: CheckpointID, orItsSnapshot: Bool = false) async throws -> ArchiveFile {
    try await first("segment \(id.number)") { (client: HTTPClient) in
      if orItsSnapshot {
        do {
          return try await self.snapshot(RequestPath("snapshots", String(id.number)), among: [id.hash], from: client)
        } catch is ArchiveFault {
          // Most checkpoints have none.
        }
      }
      let file: ArchiveFile = try await self.download(RequestPath("segments", String(id.number)), from: client) {
        $0.item == .segment(id.number) && $0.checkpoint.id == id
      }
      guard Segment.hash(of: file.payload) == file.header.checkpoint.segment else { throw SegmentFault.wrongBytes }
      return file
    }
  }

  /// A snapshot at any of the checkpoints that have these hashes.
  func snapshot(among checkpoints: Set<Digest>) async throws -> ArchiveFile {
    try await first("a snapshot") { try await self.snapshot(RequestPath("snapshot"), among: checkpoints, from: $0) }
  }

  private func snapshot(_ path: RequestPath, among checkpoints: Set<Digest>, from client: HTTPClient) async throws
    -> ArchiveFile
  {
    let file: ArchiveFile = try await download(path, from: client) {
      $0.item == .snapshot($0.checkpoint.number) && checkpoints.contains($0.checkpoint.hash)
    }
    _ = try file.state()
    return file
  }

  /// What `ask` gets first from any source. No checkpoint states a file's length, so a liar can trickle bytes for minutes: while
  /// one source is slow, the next is asked too.
  func first<Value: Sendable>(
    _ what: String, _ ask: @escaping @Sendable (HTTPClient) async throws -> Value
  ) async throws -> Value {
    let all: [Source] = sources.withLock { $0 }
    let now: Instant = Clock.monotonic
    var waiting: [HTTPClient] = all.filter { $0.restsUntil <= now }.map(\.client)
    var refusals: [String] = all.filter { $0.restsUntil > now }.map { "\($0.client.endpoint): it failed just now" }
    let value: Value? = await withTaskGroup(of: (HTTPClient, Result<Value, any Error>)?.self) { group in
      defer { group.cancelAll() }
      var running: Int = 0
      var hasTimer: Bool = false
      while !Task.isCancelled {
        if running < Self.lanesMax, !waiting.isEmpty {
          // Whoever may be in the way of a later source must give up its lane in time.
          let limit: Instant? = waiting.count > Self.lanesMax ? 6 * graceTime : nil
          let client: HTTPClient = waiting.removeFirst()
          running += 1
          group.addTask { (client, await self.attempt(client, limit: limit, ask)) }
        }
        guard running > 0 else { return nil }
        if !hasTimer, !waiting.isEmpty {
          hasTimer = true
          group.addTask { [graceTime] in
            try? await Task.sleep(nanoseconds: UInt64(graceTime / 4))
            return nil
          }
        }
        guard let (client, result) = await group.next() ?? nil else {
          hasTimer = false
          continue
        }
        running -= 1
        switch result {
        case .success(let value): return value
        case .failure(let error): refusals.append("\(client.endpoint): \(Self.reason(error))")
        }
      }
      return nil
    }
    if let value { return value }
    try Task.checkCancellation()
    let reasons: String = refusals.isEmpty ? "no --from is given" : refusals.joined(separator: "; ")
    throw CommandFailure(.failed, "no archive has \(what) (\(reasons))")
  }

  private func attempt<Value: Sendable>(
    _ client: HTTPClient, limit: Instant?, _ ask: @escaping @Sendable (HTTPClient) async throws -> Value
  ) async -> Result<Value, any Error> {
    let began: Instant = Clock.monotonic
    let result: Result<Value, any Error> = await withThrowingTaskGroup(of: Value.self) { group in
      defer { group.cancelAll() }
      group.addTask { try await ask(client) }
      if let limit {
        group.addTask {
          try await Task.sleep(nanoseconds: UInt64(limit))
          throw ClientError.timedOut(seconds: limit / Duration64.second)
        }
      }
      return await group.nextResult() ?? .failure(CancellationError())
    }
    let spent: Instant = Clock.monotonic - began
    sources.withLock { (sources: inout [Source]) in
      sources.removeAll { $0.client === client }
      if case .success = result { return sources.insert(Source(client: client), at: 0) }
      let rests: Bool = spent > graceTime / 2 && !Task.isCancelled
      sources.append(Source(client: client, restsUntil: rests ? Clock.monotonic + min(spent, 6 * graceTime) : 0))
    }
    return result
  }

  private static func reason(_ error: any Error) -> String {
    if case ClientError.cannotConnect(_, let reason) = error { return reason }
    return "\(error)"
  }

  /// Stops after the first part unless the header `isWanted`.
  func download(
    _ path: RequestPath, from client: HTTPClient, isWanted: (ArchiveFile.Header) -> Bool
  ) async throws -> ArchiveFile {
    var deadline: Instant = Clock.monotonic + graceTime
    var bytes: [UInt8] = []
    var bytesMax: Int = ArchiveServer.partBytes
    while true {
      try Task.checkCancellation()
      let timeout: Instant = max(0, min(graceTime, deadline - Clock.monotonic))
      let target: String = path.with("offset", String(bytes.count)).description
      let reply: HTTPReply = try await client.send(.get(target), timeout: .nanoseconds(timeout))
      guard reply.status == 200 else { throw Self.refusal(reply) }
      if bytes.isEmpty {
        let header: ArchiveFile.Header = try ArchiveFile.Header(reply.body)
        guard isWanted(header) else { throw ArchiveFault("it sent the file of another checkpoint") }
        bytesMax = header.item.bytesMax
      }
      guard bytes.count + reply.body.count <= bytesMax else { throw ClientError.tooLarge(limit: bytesMax) }
      bytes += reply.body
      if reply.body.count < ArchiveServer.partBytes { return try ArchiveFile(bytes: bytes) }
      deadline += Self.partTime
    }
  }

  static func refusal(_ reply: HTTPReply) -> ArchiveFault {
    let line: ArraySlice<UInt8> = reply.body.prefix(120).prefix { $0 != UInt8(ascii: "\n") }
    let isText: Bool = reply.contentType?.hasPrefix("text/plain") == true && !line.isEmpty
    return ArchiveFault(isText ? printable(String(decoding: line, as: UTF8.self)) : "status \(reply.status)")
  }
}
