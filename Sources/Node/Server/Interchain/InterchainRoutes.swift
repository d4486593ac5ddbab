// `GET /v1/links` and `GET /v1/shards`, each as a list and for one of them.

import APIModel
import Clearing
import Execution
import Hummingbird
import Interchain
import Node
import Primitives
import Replica
import Shards

struct InterchainRoutes: Sendable {
  let api: APIServer

  func links(_ request: Request) async throws -> Response {
    APIResponse.json(
      try await read(request) { LinksDocument($0.links, openingFee: $0.links.openingFee, time: $1, at: $2) })
  }

  func link(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let text: String = context.text("id")
    guard let id = LinkID(hex: text) else {
      throw APIError.malformed("link \"\(text.prefix(80))\" is not 64 hex digits", hint: "See /v1/links.")
    }
    let account: AccountID? = try request.uri.queryParameters.account("account")
    let cursorText = request.uri.queryParameters["cursor"] ?? "0"
    guard let cursor = LinkDocument.Cursor(cursorText) else { throw APIError.badCursor(cursorText) }
    return APIResponse.json(
      try await read(request) { system, time, point in
        guard let link: Link = system.links.link(id) else {
          throw APIError.notFound("there is no link \(id.hex)", hint: RejectionCode.unknownLink.hint)
        }
        return LinkDocument(link, in: system.links, account: account, from: cursor, time: time, at: point)
      })
  }

  func shards(_ request: Request) async throws -> Response {
    let owner: AccountID? = try request.uri.queryParameters.account("owner")
    let anchor: Digest? = api.info.genesis.market.anchor?.chain
    return APIResponse.json(
      try await read(request) { system, time, point in
        ShardsDocument(
          system.shards, home: anchor.map { HomeDocument(system.home, anchor: $0, owner: owner) },
          runningTime: system.runningTime(at: time), at: point)
      })
  }

  func shard(_ request: Request, _ context: BasicRequestContext) async throws -> Response {
    let name: String = context.text("id")
    let owner: AccountID? = try request.uri.queryParameters.account("owner")
    var (document, marks): (ShardDocument, ClosingMarks?) = try await read(request) { system, time, point in
      guard let record: ShardRecord = system.shards.directory.shard(named: name).flatMap(system.shards.shard) else {
        throw APIError.notFound("there is no shard \"\(name.prefix(80))\"", hint: RejectionCode.unknownShard.hint)
      }
      return (
        ShardDocument(record, in: system.shards, owner: owner, runningTime: system.runningTime(at: time), at: point),
        system.shards.closingMarks(record.id)
      )
    }
    document.add(marks, underlyings: api.underlyings)
    return APIResponse.json(document)
  }

  /// `body` also gets the time of the state's block.
  private func read<R: Sendable>(
    _ request: Request, _ body: @escaping @Sendable (InterchainSystem, Timestamp, ReadPoint) throws -> R
  ) async throws -> R {
    try await api.read(try ReadOptions(request)) { replica, point in
      try body(replica.system.tables.interchain, replica.clearing.timestamp, point)
    }
  }
}

extension InterchainStatus {
  init(_ replica: Replica, genesis: Genesis) {
    self.init(replica.system.tables.interchain, anchor: genesis.market.anchor, at: replica.clearing.timestamp)
  }
}
