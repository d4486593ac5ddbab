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

  private let graceTime: Instant
  /// In the order in which they are asked. One that fails goes to the end.
  private let sources: Mutex<[Source]>

  public init(_ endpoints: [Endpoint], graceTime: Duration = .seconds(10)) {
    self.graceTime = Instant(graceTime / .nanoseconds(1))
    sources = Mutex(endpoints.map { Source(client: HTTPClient($0, replyLimit: ArchiveServer.partBytes)) })
  }

  var isEmpty: Bool { sources.withLock { $0.isEmpty } }

  func genesis(_ terms: ShardTerms) async throws -> ArchiveFile {
    try await first("the genesis") { (client: HTTPClient) in
      let file: ArchiveFile = try await download(RequestPath("genesis"), from: client) {
        $0.item == .genesis && $0.checkpoint == terms.genesisCheckpoint
      }
      _ = try file.genesis()
      return file
    }
  }

  package func segment(_ id: CheckpointID) async throws -> ArchiveFile {
    try await first("segment \(id.number)") { (client: HTTPClient) in
      let file: ArchiveFile = try await download(RequestPath("segments", String(id.number)), from: client) {
        $0.item == .segment(id.number) && $0.checkpoint.id == id
      }
      guard Segment.hash(of: file.payload) == file.header.checkpoint.segment else { throw SegmentFault.wrongBytes }
      return file
    }
  }

  /// A snapshot at any of the checkpoints that have these hashes.
  func snapshot(among checkpoints: Set<Digest>) async throws -> ArchiveFile {
    try await first("a snapshot") { (client: HTTPClient) in
      let file: ArchiveFile = try await download(RequestPath("snapshot"), from: client) {
        $0.item == .snapshot($0.checkpoint.number) && checkpoints.contains($0.checkpoint.hash)
      }
      _ = try file.state()
      return file
    }
  }

  /// What `ask` gets from the first source for which it does not throw.
  func first<Value>(_ what: String, _ ask: (HTTPClient) async throws -> Value) async throws -> Value {
    var refusals: [String] = []
    for source in sources.withLock({ $0 }) {
      try Task.checkCancellation()
      let began: Instant = Clock.monotonic
      guard began >= source.restsUntil else {
        refusals.append("\(source.client.endpoint): it failed just now")
        continue
      }
      do {
        return try await ask(source.client)
      } catch {
        refusals.append("\(source.client.endpoint): \(Self.reason(error))")
        demote(source.client, wasted: Clock.monotonic - began)
      }
    }
    let reasons: String = refusals.isEmpty ? "no --from is given" : refusals.joined(separator: "; ")
    throw CommandFailure(.failed, "no archive has \(what) (\(reasons))")
  }

  private static func reason(_ error: any Error) -> String {
    if case ClientError.cannotConnect(_, let reason) = error { return reason }
    return "\(error)"
  }

  private func demote(_ client: HTTPClient, wasted: Instant) {
    let restsUntil: Instant = wasted > graceTime / 2 ? Clock.monotonic + wasted : 0
    sources.withLock { (sources: inout [Source]) in
      sources.removeAll { $0.client === client }
      sources.append(Source(client: client, restsUntil: restsUntil))
    }
  }

  /// Stops after the first part unless the header `isWanted`.
  private func download(
    _ path: RequestPath, from client: HTTPClient, isWanted: (ArchiveFile.Header) -> Bool
  ) async throws -> ArchiveFile {
    var deadline: Instant = Clock.monotonic + graceTime
    var bytes: [UInt8] = []
    var bytesMax: Int = ArchiveServer.partBytes
    while true {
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
