// Serves an archive's files, and owners' claims, to anybody (docs/spec/networks/shards.md).

import HTTPServing
import HTTPTypes
import Hummingbird
import HummingbirdCore
import NIOCore
package import Networking
package import Platform
import Primitives
import ServiceRuntime
import Shards
import Wire

public struct ArchiveServer: Sendable {
  /// No answer is longer, so a connection holds little memory and a slow source is noticed early.
  package static let partBytes: Int = 1 << 20
  /// The option that gives its address.
  static let setting: String = "--listen"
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

  /// Runs as `ServiceListener.run` does.
  package func run(
    at address: SocketAddressText, onAttempt: @escaping @Sendable (Result<UInt16, ListenFault>) -> Void = { _ in }
  ) async throws {
    let counts: ConnectionCounts = ConnectionCounts()
    let http = HTTPServerBuilder.guarded(idleTimeout: .seconds(15), withoutHost: { .withoutHost }) { channel, _ in
      counts.admit(channel)
    }
    try await ServiceListener(setting: Self.setting, address: address, connectionsMax: Self.connectionsMax)
      .run(router, server: http, onAttempt: onAttempt)
  }

  private var router: Router<BasicRequestContext> {
    let router: Router<BasicRequestContext> = Router()
    router.get("/v1/genesis") { request, _ in await part(of: .genesis, request) }
    router.get("/v1/snapshot") { request, _ in
      await part(of: archive.snapshots.first.map(ArchiveItem.snapshot), request)
    }
    for kind in ["segments", "snapshots"] {
      router.get("/v1/\(kind)/:number") { request, context in
        guard let number = context.parameters.get("number", as: UInt64.self) else {
          return Response.line(.badRequest, "expected a checkpoint's number")
        }
        return await part(of: kind == "segments" ? .segment(number) : .snapshot(number), request)
      }
    }
    router.get("/v1/claims/:owner") { _, context in
      let owner: AccountID
      do {
        owner = try AccountID(text: context.parameters.get("owner") ?? "")
      } catch {
        return Response.line(.badRequest, "the account \(error)")
      }
      do throws(ArchiveFault) {
        let claim: ShardAction? = try await claims.claim(for: owner)
        return claim.map { Self.answer($0.wireBytes) } ?? Response.line(.notFound, ClaimDesk.nothingToClaim)
      } catch {
        return Response.line(.serviceUnavailable, error.description)
      }
    }
    return router
  }

  private func part(of item: ArchiveItem?, _ request: Request) async -> Response {
    guard let offset = UInt32(request.uri.queryParameters["offset"] ?? "0") else {
      return Response.line(.badRequest, "offset must be a number of bytes")
    }
    guard let item, archive[item] != nil else { return Response.line(.notFound, "not stored") }
    let bytes: [UInt8]? = await withTaskExecutorPreference(disk) {
      await Self.read(item, from: Int(offset), in: archive)
    }
    return bytes.map(Self.answer) ?? Response.line(.notFound, "not stored")
  }

  /// Asynchronous, so that it runs on the preferred executor.
  private static func read(_ item: ArchiveItem, from offset: Int, in archive: ShardArchive) async -> [UInt8]? {
    archive.part(of: item, from: offset, count: partBytes)
  }

  private static func answer(_ bytes: [UInt8]) -> Response {
    Response(
      status: .ok, headers: [.contentType: "application/octet-stream"],
      body: ResponseBody(byteBuffer: ByteBuffer(bytes: bytes)))
  }
}
