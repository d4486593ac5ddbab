// `POST /v1/duties`: a service on this machine says what it needs of the node.

import APIModel
import HTTPTypes
import Hummingbird
import NIOCore
import Node
import Platform
import Replica

struct DutiesRoute: Sendable {
  private static let bodyBytesMax: Int = 1 << 20
  private static let textBytesMax: Int = 1 << 10

  let api: APIServer

  func answer(_ request: Request) async throws -> Response {
    let body = try await request.readBody(limit: Self.bodyBytesMax)
    let duty: DutyDocument
    do {
      duty = try JSONText.read(DutyDocument.self, Array(body.readableBytesView))
    } catch {
      throw APIError.malformed("not a duty: \(error)", hint: "See docs/openapi.yaml.")
    }
    guard duty.name.utf8.count + (duty.obstacle?.utf8.count ?? 0) <= Self.textBytesMax else {
      throw APIError(
        .contentTooLarge, "tooLarge", "the duty's texts exceed \(Self.textBytesMax) bytes", hint: "Shorten them.")
    }
    let board = api.host.duties
    try await api.host.readSpeculative { board.observe($0.readiness(at: Clock.monotonic), height: $0.finalHeight) }
    // Reports come every second, and would fill the places for requests that `status` needs too.
    if let stall = DiskWatch.stall {
      throw APIError(.serviceUnavailable, "notReady", stall.text, hint: "See /v1/status.")
    }
    guard try await board.takeOnQueue(duty) else {
      throw APIError(
        .conflict, "tooManyDuties", "this node already has \(DutyBoard.dutiesMax) duties", hint: "Use another node.")
    }
    return APIResponse.text("{\"accepted\":true}\n")
  }
}
