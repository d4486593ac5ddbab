// URLs as people write them.

import Client
import NIOCore
import NIOPosix
import Testing

@Suite struct EndpointTests {
  @Test(arguments: [
    ("https://node.example.org", "https://node.example.org", false),
    ("HTTPS://Node.Example.org:443/", "https://node.example.org", false),
    ("https://node.example.org:80/a/B//", "https://node.example.org:80/a/B", false),
    ("http://127.0.0.1:7490", "http://127.0.0.1:7490", true), ("http://[::1]", "http://[::1]", true),
    ("https://[2001:db8::1]:8443/x", "https://[2001:db8::1]:8443/x", false),
    ("http://127.example.org", "http://127.example.org", false), ("http://localhost:80", "http://localhost", true),
  ])
  func urlsAreNormalised(url: String, normal: String, isLoopback: Bool) throws {
    let endpoint = try Endpoint(url: url)
    #expect(endpoint.description == normal && endpoint.isLoopback == isLoopback && endpoint.socketPath == nil)
  }

  @Test(arguments: [
    "", "node.example.org", "ftp://a", "https://", "https:///a", "https://a:", "https://a:0", "https://a:65536",
    "https://::1", "https://[::1", "https://[abc]", "https://a b", "https://a/b c", "https://a/\r\nHost: b",
    "https://é",
    "https://a/?secret", "https://a#secret", "https://me:secret@a", "https://a/" + String(repeating: "x", count: 3000),
  ])
  func anythingElseIsRefusedWithoutRepeatingSecrets(url: String) {
    let error = #expect(throws: Endpoint.InvalidURL.self) { try Endpoint(url: url) }
    #expect(error?.description.contains("secret") == false && error?.description.utf8.contains(0x0a) == false)
  }

  @Test(
    arguments: [("3", 3), ("-1", nil), ("99999999999", 86_400), ("Wed, 21 Oct 2015 07:28:00 GMT", 0)]
      as [(String, Int?)])
  func retryAfterIsBounded(field: String, seconds: Int?) {
    #expect(HTTPReply(status: 429, headers: ["retry-after": field]).retryAfter == seconds)
  }

  @Test func aHandshakeEndsWithItsDeadlineOrItsTask() async throws {
    let silent = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton).bind(
      host: "127.0.0.1", port: 0
    ).get()
    defer { silent.close(promise: nil) }
    let client = HTTPClient(try Endpoint(url: "https://127.0.0.1:\(silent.localAddress?.port ?? 0)"))
    let waiting = Task { try await client.send(.get("/"), timeout: .hang) }
    // On a slow machine, a short deadline can pass before the handshake begins.
    var late: ClientError?
    for seconds in [0.5, 2, 8, 32] where late?.description.contains("handshake") != true {
      late = await #expect(throws: ClientError.self) { try await client.send(.get("/"), timeout: .seconds(seconds)) }
    }
    #expect(late?.description.contains("handshake timed out") == true && late?.mayHaveBeenSent == false)
    waiting.cancel()
    let cancelled = await #expect(throws: ClientError.self) { try await waiting.value }
    #expect(cancelled?.description.contains("cancelled") == true)
  }

  @Test func switchingProtocolsIsNoReply() async throws {
    let server = try await TestServer { _ in .reply(status: 101, body: "") }
    await #expect(throws: ClientError.malformed("the server switched to another protocol")) {
      try await HTTPClient(socket: server.socket).send(.get("/"), timeout: .hang)
    }
  }

  @Test func aSilentStreamBreaks() async throws {
    let server = try await TestServer { _ in .stream([": open\n\n"], ends: false) }
    await #expect(throws: ClientError.connectionLost) {
      let reply = try await HTTPClient(socket: server.socket).events(
        "/", timeout: .hang, silenceMax: .milliseconds(200))
      guard case .events(let events) = reply else { return }
      for try await _ in events {}
    }
  }
}
