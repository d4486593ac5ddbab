// Compressed replies, oversized error pages and Retry-After.

import Client
import Primitives
import Testing

@Suite struct ReplyEncodingTests {
  /// 4,096 spaces.
  private static let gzip =
    Hex.decode("1f8b0800000000000203edc1010d000000c2a02aef9fd21e0e28000000e0dd0022e823a500100000") ?? []

  private func send(_ answer: TestAnswer, limit: Int) async throws -> Result<HTTPReply, ClientError> {
    let server = try await TestServer(overTCP: true) { _ in answer }
    let client = HTTPClient(try Endpoint(url: server.url), replyLimit: limit) { _ in nil }
    do { return .success(try await client.send(.get("/"), timeout: .hang)) } catch { return .failure(error) }
  }

  @Test func gzipIsInflatedUpToTheLimit() async throws {
    let answer = TestAnswer.bytes(Self.gzip, headers: ["Content-Encoding": "gzip"])
    #expect(try await send(answer, limit: 4096).get().body == Array(repeating: 32, count: 4096))
    #expect(try await send(answer, limit: 4095) == .failure(.tooLarge(limit: 4095)))
  }

  @Test func damagedGzipIsMalformed() async throws {
    for bytes in [Array(Self.gzip.dropLast(9)), Array(Self.gzip.reversed())] {
      let result = try await send(.bytes(bytes, headers: ["Content-Encoding": "gzip"]), limit: 4096)
      #expect(result == .failure(.malformed("its compressed body is damaged")))
    }
  }

  @Test func aLongErrorPageKeepsItsStatusAndHeaders() async throws {
    let page = TestAnswer.bytes(Array(repeating: 65, count: 100_000), status: 429, headers: ["Retry-After": "60"])
    let reply = try await send(page, limit: 1000).get()
    #expect(reply.status == 429 && reply.retryAfter == 60)
  }

  @Test(
    arguments: [
      ("Sun, 06 Nov 2044 08:51:07 GMT", 90), ("Sun, 06 Nov 2044 08:00:00 GMT", 0),
      ("Sun, 06 Nov 2144 08:00:00 GMT", 86_400),
      ("7", 7), ("-1", nil), ("soon", nil),
    ] as [(String, Int?)]) func retryAfterIsSecondsOrADate(field: String, seconds: Int?)
  {
    let headers = ["retry-after": field, "date": "Sun, 06 Nov 2044 08:49:37 GMT"]
    #expect(HTTPReply(status: 503, headers: headers).retryAfter == seconds)
  }
}
