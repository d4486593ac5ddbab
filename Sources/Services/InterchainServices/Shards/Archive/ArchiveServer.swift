// Serves an archive's files, and owners' claims, to anybody (docs/spec/archives.md).

import HTTPTypes
import Hummingbird
import HummingbirdCore
import Logging
import NIOCore
public import Platform
import Primitives
import Shards
import Wire

public struct ArchiveServer: Sendable {
  /// No answer is longer, so a connection holds little memory and a slow source is noticed early.
  package static let partBytes: Int = 1 << 20
  private static let connectionsMax: Int = 256

  private let archive: ShardArchive
  private let claims: ClaimDesk
  private let disk: BlockingExecutor = BlockingExecutor("archive reads")

  /// Serves files only.
  public init(_ archive: ShardArchive) { self.init(archive, claims: ClaimDesk(archive)) }

  package init(_ archive: ShardArchive, claims: ClaimDesk) {
    self.archive = archive
    self.claims = claims
  }

  /// Runs until the task is cancelled. Throws if the address cannot be bound. `onListening` gets the port.
  public func run(at address: SocketAddressText, onListening: @escaping @Sendable (UInt16) -> Void = { _ in })
    async throws
  {
    let counts: ConnectionCounts = ConnectionCounts()
    let http: HTTP1Channel.Configuration = HTTP1Channel.Configuration(
      additionalChannelHandlers: [ConnectionGuard(counts)], idleTimeout: .seconds(15),
      httpDecoderConfiguration: .init(maxHeaderFieldSize: 4096, maxHeaderListSize: 16 << 10, maxHeaderFieldCount: 64))
    do {
      try await Application(
        router: router, server: .http1(configuration: http),
        configuration: ApplicationConfiguration(
          address: .hostname(address.host, port: Int(address.port)), serverName: "novation",
          availableConnectionsDelegate: MaximumAvailableConnections(Self.connectionsMax)),
        onServerRunning: { onListening(UInt16(clamping: $0.localAddress?.port ?? 0)) },
        logger: Logger(label: "archive") { _ in SwiftLogNoOpLogHandler() }
      ).run()
    } catch  where !Task.isCancelled {
      throw CommandFailure(.failed, "cannot listen on \(address): \(error)", hint: "choose another --listen")
    }
  }

  private var router: Router<BasicRequestContext> {
    let router: Router<BasicRequestContext> = Router()
    router.get("/v1/genesis") { request, _ in await part(of: .genesis, request) }
    router.get("/v1/snapshot") { request, _ in
      await part(of: archive.snapshots.first.map(ArchiveItem.snapshot), request)
    }
    router.get("/v1/segments/:number") { request, context in
      guard let number = context.parameters.get("number", as: UInt64.self) else {
        return Self.refusal(.badRequest, "expected a checkpoint's number")
      }
      return await part(of: .segment(number), request)
    }
    router.get("/v1/claims/:owner") { _, context in
      guard let owner = context.parameters.get("owner").flatMap({ AccountID(hex: $0) }) else {
        return Self.refusal(.badRequest, "expected an account of 64 hexadecimal digits")
      }
      do throws(ArchiveFault) {
        let claim: ShardAction? = try await claims.claim(for: owner)
        return claim.map { Self.answer($0.wireBytes) } ?? Self.refusal(.notFound, ClaimDesk.nothingToClaim)
      } catch {
        return Self.refusal(.serviceUnavailable, error.description)
      }
    }
    return router
  }

  private func part(of item: ArchiveItem?, _ request: Request) async -> Response {
    guard let offset = UInt32(request.uri.queryParameters["offset"] ?? "0") else {
      return Self.refusal(.badRequest, "offset must be a number of bytes")
    }
    guard let item, archive[item] != nil else { return Self.refusal(.notFound, "not stored") }
    let bytes: [UInt8]? = await withTaskExecutorPreference(disk) {
      await Self.read(item, from: Int(offset), in: archive)
    }
    return bytes.map(Self.answer) ?? Self.refusal(.notFound, "not stored")
  }

  /// Asynchronous, so that it runs on the preferred executor.
  private static func read(_ item: ArchiveItem, from offset: Int, in archive: ShardArchive) async -> [UInt8]? {
    archive.bytes(of: item, from: offset, count: partBytes)
  }

  private static func answer(_ bytes: [UInt8]) -> Response {
    Response(
      status: .ok, headers: [.contentType: "application/octet-stream"],
      body: ResponseBody(byteBuffer: ByteBuffer(bytes: bytes)))
  }

  private static func refusal(_ status: HTTPResponse.Status, _ reason: String) -> Response {
    Response(
      status: status, headers: [.contentType: "text/plain; charset=utf-8"],
      body: ResponseBody(byteBuffer: ByteBuffer(string: reason + "\n")))
  }
}
