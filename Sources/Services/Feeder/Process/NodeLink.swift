// The feeder's two requests to its validator.

import APIModel
import Client
import Platform

struct NodeLink: Sendable {
  /// Lines that wait longer would be stale.
  private static let timeout: Duration = .seconds(2)

  let api: NodeAPI

  func list() async throws(CommandFailure) -> FeedList {
    let reply: HTTPReply = try await send(.get(RequestPath("oracle", "feeds").description))
    guard let list = FeedList(try document(FeedListDocument.self, in: reply)) else {
      throw NodeAPI.failure(.malformed("a time in the list of feeds is invalid"))
    }
    return list
  }

  func publish(_ lines: [JSONValue]) async throws(CommandFailure) -> FeedDocument {
    let body: [UInt8] = Array(lines.map { JSONText.render($0, pretty: false) }.joined(separator: "\n").utf8)
    let target: String = RequestPath("oracle", "lines").description
    return try document(
      FeedDocument.self, in: await send(.post(target, contentType: "application/x-ndjson", body: body)))
  }

  private func send(_ request: HTTPRequest) async throws(CommandFailure) -> HTTPReply {
    do {
      return try await api.client.send(request, timeout: Self.timeout)
    } catch {
      throw CommandFailure(.unreachable, error.description)
    }
  }

  private func document<Value: Decodable>(_ type: Value.Type, in reply: HTTPReply) throws(CommandFailure) -> Value {
    guard reply.status == 200 else { throw NodeAPI.refusal(reply).failure }
    guard let value = JSONText.parse(type, reply.body) else {
      throw NodeAPI.failure(.malformed("not the expected JSON"))
    }
    return value
  }
}
