// The client against a server that answers, stalls, hangs up and talks nonsense.

import Client
import Primitives
import Testing

@Suite struct HTTPClientTests {
  private func error(_ body: () async throws -> Void) async -> ClientError? {
    do {
      try await body()
      return nil
    } catch {
      return error as? ClientError
    }
  }

  @Test func connectionIsUsedAgain() async throws {
    let server = try await TestServer { .reply(status: 200, body: "\($0.connection) \($0.method) \($0.target)") }
    let client = HTTPClient(socket: server.socket)
    for _ in 0..<3 {
      let reply = try await client.send(.get("/v1/x?y=1"), timeout: .hang)
      #expect(reply.status == 200)
      #expect(String(decoding: reply.body, as: UTF8.self) == "1 GET /v1/x?y=1")
    }
  }

  /// Such a head once counted as an interim one, so that a request for events waited beyond its timeout, for ever.
  @Test func aStatusBelow100IsMalformed() async throws {
    let server = try await TestServer { _ in .raw("HTTP/1.1 099 Odd\r\nContent-Length: 0\r\n\r\n") }
    let client = HTTPClient(socket: server.socket)
    let expected = ClientError.malformed("not HTTP: the status is 99")
    try #require(await error { _ = try await client.send(.get("/"), timeout: .hang) } == expected)
    #expect(await error { _ = try await client.events("/", timeout: .hang) } == expected)
  }

  @Test func bodyArrivesAsSent() async throws {
    let server = try await TestServer { request in
      .reply(status: 202, body: "\(request.method) \(request.contentType ?? "-") \(request.body)")
    }
    let client = HTTPClient(socket: server.socket)
    let reply = try await client.send(
      .post("/", contentType: "application/octet-stream", body: [0, 255, 10]), timeout: .hang)
    #expect(String(decoding: reply.body, as: UTF8.self) == "POST application/octet-stream [0, 255, 10]")
  }

  @Test func concurrentRequestsGetTheirOwnAnswers() async throws {
    let server = try await TestServer { .reply(status: 200, body: $0.target) }
    let client = HTTPClient(socket: server.socket)
    try await withThrowingTaskGroup(of: Bool.self) { group in
      for number in 0..<40 {
        group.addTask {
          let reply = try await client.send(.get("/\(number)"), timeout: .hang)
          return String(decoding: reply.body, as: UTF8.self) == "/\(number)"
        }
      }
      for try await matches in group { #expect(matches) }
    }
  }

  @Test func readIsRepeatedOnAFreshConnection() async throws {
    let server = try await TestServer { request in
      request.connection == 1 && request.target == "/second" ? .hangUp : .reply(status: 200, body: "fine")
    }
    let client = HTTPClient(socket: server.socket)
    _ = try await client.send(.get("/first"), timeout: .hang)
    #expect(try await client.send(.get("/second"), timeout: .hang).status == 200)
  }

  /// A write may have been executed: only the caller may decide to send it again.
  @Test func writeIsNotRepeated() async throws {
    let server = try await TestServer { request in
      request.target == "/write" ? .hangUp : .reply(status: 200, body: "fine")
    }
    let client = HTTPClient(socket: server.socket)
    _ = try await client.send(.get("/first"), timeout: .hang)
    let found = await error {
      _ = try await client.send(.post("/write", contentType: "text/plain", body: [1]), timeout: .hang)
    }
    #expect(found == .connectionLost)
  }

  @Test func silenceTimesOut() async throws {
    let server = try await TestServer { $0.target == "/first" ? .reply(status: 200, body: "") : .silence }
    let client = HTTPClient(socket: server.socket)
    // On an open connection, the timeout cannot fall into connecting.
    _ = try await client.send(.get("/first"), timeout: .hang)
    let found = await error { _ = try await client.send(.get("/"), timeout: .milliseconds(50)) }
    #expect(found == .timedOut(seconds: 0))
  }

  @Test func missingSocketCannotBeConnected() async throws {
    let client = HTTPClient(socket: "/nonexistent/s")
    let found = await error { _ = try await client.send(.get("/"), timeout: .hang) }
    #expect(found == .cannotConnect(Endpoint(socket: "/nonexistent/s"), reason: "the socket does not exist"))
  }

  @Test func truncatedAnswerIsALostConnection() async throws {
    let server = try await TestServer { _ in .garbage }
    let client = HTTPClient(socket: server.socket)
    let found = await error { _ = try await client.send(.get("/"), timeout: .hang) }
    #expect(found != nil)
  }

  @Test func answersAreBounded() async throws {
    let server = try await TestServer { _ in .reply(status: 200, body: String(repeating: "x", count: 1000)) }
    let client = HTTPClient(socket: server.socket, replyLimit: 999)
    #expect(await error { _ = try await client.send(.get("/"), timeout: .hang) } == .tooLarge(limit: 999))
  }

  @Test func eventsArriveInOrderUntilTheEnd() async throws {
    let server = try await TestServer { _ in
      .stream(
        ["id: 1\nevent: block\nda", "ta: {\"h\":1}\n\n: ping\n\nid: 2\r\ndata: a\r\ndata: b\r\n\r\n"], ends: true)
    }
    let client = HTTPClient(socket: server.socket)
    guard case .events(let stream) = try await client.events("/v1/stream", timeout: .hang) else {
      Issue.record("refused")
      return
    }
    var events: [ServerSentEvent] = []
    for try await event in stream { events.append(event) }
    #expect(
      events == [
        ServerSentEvent(id: "1", event: "block", data: "{\"h\":1}"), ServerSentEvent(id: "2", data: "a\nb"),
      ])
  }

  @Test func refusedStreamIsAReply() async throws {
    let server = try await TestServer { _ in .reply(status: 400, body: "{}") }
    let client = HTTPClient(socket: server.socket)
    guard case .refused(let reply) = try await client.events("/v1/stream", timeout: .hang) else {
      Issue.record("not refused")
      return
    }
    #expect(reply.status == 400 && reply.body == Array("{}".utf8))
  }

  @Test func eventsOfAnyLengthArePutTogether() {
    let text = Array("event: x\ndata: 1\n\ndata:2\n\nignored\n\n".utf8)
    for size in 1...text.count {
      var parser = ServerSentEventParser()
      var events: [ServerSentEvent] = []
      for start in stride(from: 0, to: text.count, by: size) {
        #expect(parser.read(text[start..<min(start + size, text.count)], into: &events))
      }
      #expect(events == [ServerSentEvent(event: "x", data: "1"), ServerSentEvent(data: "2")])
    }
  }

  @Test func endlessEventIsRefused() {
    var parser = ServerSentEventParser(limit: 100)
    var events: [ServerSentEvent] = []
    #expect(!parser.read([UInt8](repeating: 0x61, count: 101), into: &events))
  }

  @Test func pathsAreEncoded() {
    let path = RequestPath("books", "a/../b?c#d", "..").with("x", "1&2").with("none", nil).with("y", "é")
    #expect(path.description == "/v1/books/a%2F..%2Fb%3Fc%23d/%2E%2E?x=1%262&y=%C3%A9")
  }
}
