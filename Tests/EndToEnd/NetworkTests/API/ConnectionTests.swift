// One connection to the node's socket, as programs use it: several requests, some at once, and how it ends.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct ConnectionTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet.current() }

    private func talk(_ requests: String..., finish: Bool = false) throws -> (text: String, isClosed: Bool) {
      let socket = try #require(Socket(unix: devnet.socket(0)))
      for request in requests { socket.send(Array(request.utf8), stopsAtAnswer: false) }
      if finish { socket.finishSending() }
      let heard = socket.receive(seconds: Socket.beforeIdleTimeout)
      return (String(decoding: heard.bytes, as: UTF8.self), heard.isClosed)
    }

    @Test func requestsAreAnsweredInTheirOrder() throws {
      let paths = [
        "/healthz", "/v1/status", "/v1/instruments?consistency=local", "/nowhere", "/v1/genesis", "/healthz",
      ]
      let requests = paths.map { "GET \($0) HTTP/1.1\r\nHost: x\r\n\r\n" }.joined()
      let heard = try talk(requests + "GET /v1/blocks/latest HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
      #expect(heard.isClosed, "the client asked for it")
      let answers = heard.text.components(separatedBy: "HTTP/1.1 ").dropFirst().map {
        Answer(Array("HTTP/1.1 \($0)".utf8))
      }
      #expect(answers.map(\.status) == [200, 200, 200, 404, 200, 200, 200])
      for (answer, key) in zip(
        answers, ["healthy", "finality", "instruments", "error", "underlyings", "healthy", "parent"])
      {
        #expect(answer.json.keys.contains(key), answer.summary)
        #expect(answer.headers["content-length"] == String(answer.body.utf8.count), answer.summary)
        #expect(
          answer.headers["content-type"] == "application/json; charset=utf-8" && answer.headers["server"] == "novation")
      }
    }

    @Test func whoHasNothingMoreToAskGetsTheWholeAnswer() throws {
      let heard = try talk("GET /v1/instruments HTTP/1.1\r\nHost: x\r\n\r\n", finish: true)
      let answer = Answer(Array(heard.text.utf8))
      #expect(heard.isClosed && answer.status == 200 && !answer.json["instruments"][0].keys.isEmpty, answer.summary)
    }

    /// What was too large is passed over, and the next request on the connection is answered.
    @Test func theConnectionGoesOnAfterARefusal() throws {
      let size = (1 << 20) + 1
      let heard = try talk(
        "POST /v1/transactions HTTP/1.1\r\nHost: x\r\nContent-Length: \(size)\r\n\r\n"
          + String(repeating: "x", count: size),
        "GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
      let answers = heard.text.components(separatedBy: "HTTP/1.1 ").dropFirst()
      #expect(answers.map { $0.prefix(3) } == ["413", "200"] && heard.isClosed)
    }
  }
}
