// The requests that a node serves on the socket's loop must be indistinguishable from those that go through its router.
// A request with `Connection: close` always takes the router, so the same target can be asked both ways.

import Foundation
import Glibc
import Primitives
import Testing

@testable import NetworkFixtures

extension NetworkTests.HTTPTests {
  private func read(_ target: String) -> [UInt8] { Array("GET \(target) HTTP/1.1\r\nHost: node\r\n\r\n".utf8) }

  private func submission(_ body: [UInt8], query: String = "", type: String = "application/octet-stream") -> [UInt8] {
    let head: String =
      "POST /v1/transactions\(query) HTTP/1.1\r\nHost: node\r\ncontent-TYPE: \(type)\r\nContent-Length: \(body.count)\r\n\r\n"
    return Array(head.utf8) + body
  }

  /// Sends the pieces with pauses between them, stops sending, and returns every response.
  private func answers(to pieces: [UInt8]...) throws -> [Answer] {
    let socket: Socket = try node.open(node.socket, "")
    for (index, piece) in pieces.enumerated() {
      if index > 0 { usleep(20_000) }
      socket.send(piece, stopsAtAnswer: false)
    }
    socket.finishSending()
    let (bytes, isClosed) = socket.receive(seconds: Socket.beforeIdleTimeout)
    #expect(isClosed)
    return String(decoding: bytes, as: UTF8.self).components(separatedBy: "HTTP/1.1 ").dropFirst().map {
      Answer(Array("HTTP/1.1 \($0)".utf8))
    }
  }

  private func expectAlike(_ direct: Answer, _ routed: Answer, _ label: String) {
    let varying: Set<String> = ["connection", "date", "content-length"]
    let state: Regex<Substring> = /"height":\d+|at height \d+|"stateRoot":"\w+"/
    #expect(direct.status == routed.status, "\(label)")
    #expect(direct.body.replacing(state, with: "") == routed.body.replacing(state, with: ""), "\(label)")
    #expect(direct.headers.filter { !varying.contains($0.key) } == routed.headers.filter { !varying.contains($0.key) })
    #expect(direct.headers["content-length"] == String(direct.body.utf8.count), "\(label)")
    #expect(direct.headers["date"]?.wholeMatch(of: /\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d GMT/) != nil, "\(label)")
  }

  @Test func readsAreTheSameOnBothPaths() throws {
    // It has no positions, so its margin does not move with the prices.
    let account: String = "/v1/accounts/" + (try node.account("bob"))
    let queries: [String] = [
      "", "?consistency=local", "?consistency=speculative&timeout=3", "?timeout=300&consistency=linearizable",
      "?consistency=causal", "?consistency=locally", "?timeout=0", "?timeout=99999999999999999999", "?", "0",
      "?consistency=local&consistency=speculative", "?consistency=local&atLeast=999999999",
    ]
    let others: [String] = [
      "/v1/accounts/" + String(repeating: "aB", count: 32), "/v1/accounts/zz", "/v1/orders/987654321",
      "/v1/orders/18446744073709551616", "/v1/orders/",
    ]
    for target in queries.map({ account + $0 }) + others {
      expectAlike(try #require(try answers(to: read(target)).first), node.socket.get(target), target)
    }
  }

  @Test func submissionsAreTheSameOnBothPaths() throws {
    let binary: String = "application/octet-stream"
    let json: String = "application/json"
    var forged: [UInt8] = try node.transaction()
    forged[forged.count - 1] ^= 1
    let cases: [(type: String, body: [UInt8], status: Int)] = [
      (binary, try node.transaction(), 200), (binary, forged, 400), (binary, [1, 2, 3], 400), (binary, [], 400),
      // Too large to be checked on the loop.
      (binary, Array(repeating: 7, count: 100_000), 400),
      (json, Array("{\"transaction\": \"\(Hex.encode(try node.transaction()))\"}\n".utf8), 200),
      (json, Array("{\"note\":1,\"transaction\":\"\(Hex.encode(try node.transaction()))\"}".utf8), 200),
      (json, Array("{\"transaction\":\"abc\"}".utf8), 400),
    ]
    for (index, (type, body, status)) in cases.enumerated() {
      let request: [UInt8] = submission(body, query: "?wait=final&timeout=300", type: type)
      let first: Answer = try #require(try answers(to: request.dropLast(2), request.suffix(2)).first)
      #expect(first.status == status, first.summary)
      // A repetition gets the receipt of the first execution.
      let routed: Answer = node.socket.post("/v1/transactions", type: type, body)
      expectAlike(first, routed, "case \(index)")
      #expect(first.body == routed.body)
      #expect(try answers(to: request).map(\.body) == [routed.body])
    }
  }

  /// The socket fills up, so responses that were written at once are followed by some that wait in the channel's queue.
  @Test func aClientThatReadsLateGetsEveryResponseWholeAndInOrder() throws {
    let accounts: [String] = try ["alice", "bob", "maker1"].map { try node.account($0) }
    let asked: [String] = (0..<240).map { accounts[$0 % accounts.count] }
    let socket: Socket = try node.open(node.socket, "")
    // Each piece is small enough to be served without the router.
    for first in stride(from: 0, to: asked.count, by: 24) {
      let piece = asked[first..<first + 24].flatMap { read("/v1/accounts/\($0)?consistency=speculative") }
      socket.send(piece, stopsAtAnswer: false)
      usleep(20_000)
    }
    socket.finishSending()
    let text = String(decoding: socket.receive(seconds: Socket.beforeIdleTimeout).0, as: UTF8.self)
    let bodies: [String] = text.components(separatedBy: "HTTP/1.1 200 OK\r\n").dropFirst()
      .map { $0.components(separatedBy: "\r\n\r\n").last ?? "" }
    let documents = try bodies.map { try JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any] }
    #expect(documents.map { $0?["account"] as? String } == asked)
  }

  @Test func pipelinedRequestsKeepTheirOrderAcrossBothPaths() throws {
    let account: String = "/v1/accounts/" + (try node.account("alice"))
    let local: [UInt8] = read(account + "?consistency=local")
    var steps: [(request: [UInt8], key: String)] = [
      (local, "margin"), (submission(try node.transaction()), "fills"), (local, "margin"),
      (submission(try node.transaction()), "fills"), (read(account), "margin"), (submission([0]), "error"),
    ]
    steps += Array(repeating: (local, "margin"), count: 40)
    steps += [(read("/healthz"), "healthy"), (submission(try node.transaction()), "fills"), (local, "margin")]
    let route: [String: String] = ["route": "/v1/transactions", "status": "200"]
    func count() throws -> Double {
      try Exposition(node.socket.get("/metrics").body).value("novation_requests_total", route) ?? 0
    }
    // The node is shared, and counts a submission that an earlier test abandoned when it becomes final.
    let earlier: Answer = node.socket.post(
      "/v1/transactions?wait=final&timeout=300", type: "application/octet-stream", try node.transaction())
    try #require(earlier.status == 200, earlier.summary)
    let before: Double = try count()
    let heard: [Answer] = try answers(to: steps.flatMap(\.request), Array("nonsense\r\n\r\n".utf8))
    try #require(heard.count == steps.count + 1)
    for (answer, step) in zip(heard, steps) { #expect(answer.json.keys.contains(step.key), answer.summary) }
    #expect(heard.last?.status == 400)
    // Each request runs after the one before it has been answered.
    let heights: [Int] = heard.filter { $0.json.keys.contains("height") }.map { $0.json["height"].integer }
    #expect(heights == heights.sorted())
    let receipts: Int = heard.count { $0.status == 200 && $0.json.keys.contains("fills") }
    let after: Double = try count()
    #expect(receipts > 0 && after == before + Double(receipts), "\(heard.map(\.status))")
  }

  @Test func abandonedUploadsFreeTheirSlots() throws {
    let request: [UInt8] = submission(try node.transaction())
    for _ in 0..<2 * LimitedNode.requests {
      try node.open(node.socket, "").send(request.dropLast(10))
      #expect(Moment.wait(Socket.beforeIdleTimeout) { node.socket.get("/healthz").status == 200 })
    }
  }
}
