// HTTP as proxies, curl and client libraries speak it, and event streams on a chain that is quiet, stalled or restarting.

import Foundation
import Glibc
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct HTTPTests {
    let node: LimitedNode
    private var devnet: Devnet { node.devnet }

    /// Less than the interval of a stream's keep-alive comments, so what happens within it has not waited for one.
    private let beforeKeepAlive: Double = 10

    init() throws {
      node = try LimitedNode()
      // The node is shared, and may not have noticed yet that the clients of an earlier test have left.
      let isFree = hasNoStreams(within: Timeout.hang)
      try #require(isFree)
    }

    private func get(_ target: String, _ headers: String = "") -> String {
      "GET \(target) HTTP/1.1\r\nHost: node\r\n\(headers)\r\n"
    }

    private func upload(_ target: String = "/v1/transactions", length: Int, type: String = "application/octet-stream")
      -> String
    {
      "POST \(target) HTTP/1.1\r\nHost: node\r\nContent-Type: \(type)\r\nContent-Length: \(length)\r\n"
    }

    private func ids(in text: String) -> [String] { text.matches(of: /\bid: (\S+)\n/).map { String($0.1) } }

    private func hasNoStreams(within seconds: Double) -> Bool {
      Moment.wait(seconds) { node.socket.get("/metrics").body.contains("\nnovation_streams 0\n") }
    }

    /// Returns the height of the trade.
    @discardableResult private func trade() throws -> Int {
      let future: (name: String, mark: Int, low: String) = try devnet.future()
      #expect(devnet.place("sell", future.name, "0.01", at: String(future.mark), by: "maker1").code == 0)
      let taken: Program.Result = devnet.place("buy", future.name, "0.01", at: String(future.mark), by: "maker2")
      #expect(taken.code == 0, taken.summary)
      return taken.json["height"].integer
    }

    // MARK: Requests

    @Test func mediaTypesIgnoreCaseAndParameters() throws {
      for type in ["Application/Octet-Stream", "APPLICATION/OCTET-STREAM ; note=\"a,b\""] {
        let answer: Answer = node.socket.post("/v1/transactions", type: type, try node.transaction())
        #expect(answer.status == 200, answer.summary)
      }
      let document: String = "{\"transaction\":\"\(Hex.encode(try node.transaction()))\"}"
      let answer: Answer = node.socket.post(
        "/v1/transactions", type: "Application/JSON;Charset=UTF-8", Array(document.utf8))
      #expect(answer.status == 200, answer.summary)
    }

    @Test func expectationsAreAnswered() throws {
      let bytes: [UInt8] = try node.transaction()
      let socket: Socket = try node.open(node.socket, upload(length: bytes.count) + "Expect: 100-Continue\r\n\r\n")
      #expect(socket.text(until: "\r\n\r\n") == "HTTP/1.1 100 Continue\r\n\r\n")
      socket.send(bytes)
      #expect(socket.text(until: "}\n").hasPrefix("HTTP/1.1 200 "))
      socket.send(get("/healthz"))
      #expect(socket.text(until: "}\n").hasPrefix("HTTP/1.1 200 "))

      let refusals: [(api: API, head: String, status: Int)] = [
        (node.socket, upload(length: 200_000), 413),
        (node.socket, upload("/v1/margin/what-if", length: 1 << 30, type: "application/json"), 413),
        (node.socket, upload(length: 10, type: "text/plain"), 400), (node.listener, upload(length: 10), 404),
      ]
      for (api, head, status) in refusals {
        let (bytes, isClosed) = try node.open(api, head + "Expect: 100-continue\r\n\r\n").receive(
          seconds: Socket.beforeIdleTimeout)
        #expect(Answer(bytes).status == status && Answer(bytes).isError && isClosed, "\(head)")
      }
      for api in [node.socket, node.listener] {
        let answer: Answer = api.exchange(get("/healthz", "Expect: miracles\r\nConnection: close\r\n"))
        #expect(answer.status == 417 && answer.isError, answer.summary)
      }
    }

    @Test func aBrokenUploadIsTheClientsFault() throws {
      let socket: Socket = try node.open(node.socket, upload(length: 100) + "\r\nabc")
      socket.finishSending()
      #expect(Answer(socket.receive(seconds: Socket.beforeIdleTimeout).bytes).status == 400)
    }

    @Test func aTransactionExecutesAfterItsSenderHasLeft() throws {
      let bytes: [UInt8] = try node.transaction()
      let before: Int = devnet.api(0).height
      try node.open(node.socket, upload(length: bytes.count) + "\r\n").send(bytes)
      let receipt = "/v1/transactions/" + Sealer.Signed(bytes: bytes).hash
      #expect(Moment.wait { devnet.api(0).get(receipt).json["status"].text == "final" })
      let reached: Int = devnet.api(0).height
      // A repetition gets the receipt of the first execution.
      let answer: Answer = devnet.api(0).post("/v1/transactions", type: "application/octet-stream", bytes)
      #expect((before...reached).contains(answer.json["height"].integer), answer.summary)
    }

    @Test func version10GetsNoChunksAndItsConnectionEnds() throws {
      for api in [node.socket, node.listener] {
        let stream: String = try node.open(api, "GET /v1/stream HTTP/1.0\r\n\r\n").text(until: "event: block")
        #expect(!stream.lowercased().contains("transfer-encoding") && stream.contains("\r\n\r\n: novation stream\n"))
        let (bytes, isClosed) = try node.open(api, "GET /metrics HTTP/1.0\r\n\r\n").receive(
          seconds: Socket.beforeIdleTimeout)
        #expect(isClosed && Answer(bytes).headers["content-length"] == String(Answer(bytes).body.utf8.count))

        let kept: Socket = try node.open(api, "")
        for _ in 0..<2 {
          kept.send("GET /healthz HTTP/1.0\r\nConnection: Keep-Alive\r\nExpect: ignored\r\n\r\n")
          let answer: Answer = Answer(Array(kept.text(until: "}\n").utf8))
          #expect(answer.status == 200 && answer.headers["connection"] == "keep-alive", answer.summary)
        }
      }
    }

    @Test(arguments: ["close", "Close", "TE, close"]) func connectionCloseIsHonoured(value: String) throws {
      let (bytes, isClosed) = try node.open(node.listener, get("/healthz", "Connection: \(value)\r\n"))
        .receive(seconds: Socket.beforeIdleTimeout)
      #expect(isClosed && Answer(bytes).headers["connection"] == "close")
    }

    @Test func aClientThatOnlyStopsSendingIsServed() throws {
      for api in [node.socket, node.listener] {
        let target: String = "/v1/oracle?consistency=causal&timeout=1&atLeast=999999999"
        let waiting: Socket = try node.open(api, get(target))
        let stream: Socket = try node.open(api, get("/v1/stream"))
        waiting.finishSending()
        stream.finishSending()
        #expect(waiting.text(until: "}\n").hasPrefix("HTTP/1.1 503 "))
        #expect(stream.text(until: "event: block").contains("event: block"))
      }
    }

    @Test func aClientThatStopsSendingGetsAllOfItsResponses() throws {
      let request: String = get("/v1/instruments?consistency=local")
      // A little more than the socket's buffer holds, so that the end is still in the node when it runs out of requests.
      let count: Int = 250_000 / max(1, node.socket.get("/v1/instruments?consistency=local").body.utf8.count) + 1
      let socket: Socket = try node.open(node.socket, String(repeating: request, count: count))
      socket.finishSending()
      usleep(500_000)
      let (bytes, isClosed) = socket.receive(seconds: Socket.beforeIdleTimeout)
      let responses: [String] = String(decoding: bytes, as: UTF8.self).components(separatedBy: "HTTP/1.1 200")
      #expect(isClosed && responses.count == count + 1 && bytes.suffix(2) == [0x7d, 0x0a])
    }

    // MARK: Streams

    @Test func aQuietStreamResumesWithoutGapOrRepeat() throws {
      let target: String = "/v1/stream?topics=trades"
      let first: String = try #require(
        ids(in: try node.open(node.socket, get(target)).text(until: /\nid: \d+\n/, seconds: beforeKeepAlive)).first)
      let height: Int = try trade()
      let resumed: Socket = try node.open(node.socket, get(target, "Last-Event-ID: \(first)\r\n"))
      // The position moves on after the trade, although no event follows.
      let text: String = resumed.text(until: /event: trade\n[\s\S]*\nid: \d+\n/)
      #expect(ids(in: text).first == first && text.matches(of: /event: trade/).count == 1, "\(text)")
      let last: String = try #require(ids(in: text).last)
      #expect(Int(last) ?? 0 >= height)

      let next: Int = try trade()
      let rest: String = try node.open(node.socket, get(target, "Last-Event-ID: \(last)\r\n"))
        .text(until: "\nid: \(next).")
      #expect(ids(in: rest).filter { $0.contains(".") }.map { $0.split(separator: ".")[0] } == ["\(next)"], "\(rest)")
    }

    @Test func thePositionFollowsTheSnapshots() throws {
      let future: (name: String, mark: Int, low: String) = try devnet.future()
      #expect(devnet.place("buy", future.name, "0.01", at: future.low, node: LimitedNode.index).code == 0)
      let text: String = try node.open(node.socket, get("/v1/stream?topics=books&instruments=\(future.name)"))
        .text(until: /\nid: \d+\n/, seconds: beforeKeepAlive)
      #expect(text.matches(of: /\b(id|event):\s/).prefix(2).map(\.1) == ["event", "id"], "\(text)")
    }

    @Test func aStreamIsNarrowedByUnderlyingAndExpiry() throws {
      let future = try devnet.future()
      let parts = future.name.split(separator: "-")
      let other = parts[0] == "BTC" ? "ETH" : "BTC"
      let streams = try ["underlying=\(parts[0])&expiry=\(parts[1])", "underlying=\(other)"].map {
        try node.open(node.socket, get("/v1/stream?topics=blocks,books,trades&\($0)"))
      }
      for stream in streams { #expect(stream.text(until: "event: block").contains("event: block")) }
      let end = "id: \(try trade())\nevent: block"
      let texts = streams.map { $0.text(until: end) }
      #expect(texts[0].contains("event: trade") && texts[0].contains(future.name), "\(texts[0])")
      #expect(texts[1].contains(end) && !texts[1].contains(future.name), "\(texts[1])")
      #expect(node.socket.get("/v1/stream?underlying=DOGE").status == 400)
    }

    @Test func aStreamWithNothingToResumeHasNoPosition() throws {
      let text: String = try node.open(node.socket, get("/v1/stream?topics=certificates")).text(until: "certificate\n")
      #expect(text.contains("event: certificate") && ids(in: text).isEmpty, "\(text)")
    }

    @Test func anEventSourceIsToldToRetry() throws {
      let browser: String = "Accept: Text/Event-Stream;q=1\r\nCache-Control: no-cache\r\nConnection: close\r\n"
      let program: String = "Accept: text/event-stream\r\nConnection: close\r\n"
      func expectRetry(_ headers: String, insteadOf status: Int) {
        let answer: Answer = node.listener.exchange(get("/v1/stream", browser + headers))
        #expect(answer.status == 200 && answer.headers["content-type"] == "text/event-stream", answer.summary)
        #expect(answer.body.contains("\nretry: ") && !answer.body.contains("id:"), answer.summary)
        #expect(node.listener.exchange(get("/v1/stream", program + headers)).status == status)
      }
      expectRetry("Last-Event-ID: 999999999\r\n", insteadOf: 503)
      let open: [Socket] = try (0..<LimitedNode.streams / 2).map { _ in try node.open(node.listener, get("/v1/stream"))
      }
      for socket in open { #expect(socket.text(until: "\r\n\r\n").hasPrefix("HTTP/1.1 200 ")) }
      expectRetry("", insteadOf: 429)
      withExtendedLifetime(open) {}
      #expect(node.listener.exchange(get("/v1/stream?topics=weather", browser)).status == 400)
    }

    @Test func aStalledChainKeepsStreamsAliveAndFreesSlots() throws {
      let paused: [pid_t] = [0, 1].compactMap(devnet.pid)
      for pid in paused { kill(pid, SIGSTOP) }
      defer {
        for pid in paused { kill(pid, SIGCONT) }
        #expect(devnet.advances([0, 1, 2, 3]), devnet.logs())
      }
      let quiet: String = get("/v1/stream?topics=liquidations")
      let text: String = try node.open(node.socket, quiet).text(until: "\n:\n\n")
      #expect(text.contains(":\n\n") && ids(in: text).last == String(node.socket.height), "\(text)")

      // More clients than there are slots come and go, one after the other.
      for api in [node.socket, node.listener] {
        for _ in 0..<LimitedNode.streams + 1 {
          #expect(try node.open(api, quiet).text(until: /stream\n|\}\n/).hasPrefix("HTTP/1.1 200 "))
          try #require(hasNoStreams(within: beforeKeepAlive))
          // This one leaves while its stream is being handed to the broadcaster.
          #expect(try node.open(api, quiet).text(until: "novation stream\n").hasPrefix("HTTP/1.1 200 "))
          try #require(hasNoStreams(within: beforeKeepAlive))
        }
      }
      let bytes: [UInt8] = try node.transaction()
      let read: [UInt8] = Array(get("/v1/oracle").utf8)
      let write: [UInt8] = Array((upload("/v1/transactions?timeout=300", length: bytes.count) + "\r\n").utf8) + bytes
      for (api, request) in [(node.socket, write), (node.socket, read), (node.listener, read)] {
        var waiting: [Socket] = []
        // Until they hold every slot.
        let isFull: Bool = Moment.wait(every: 0.02) {
          if let socket = try? node.open(api, ""), socket.send(request) { waiting.append(socket) }
          return api.get("/healthz").status == 429
        }
        #expect(isFull)
        waiting = []
        // Sooner than the 5 s after which a read gives up by itself.
        #expect(Moment.wait(3) { api.get("/healthz").status == 200 }, "\(api.socket)")
      }
    }

    @Test(.enabled(if: Program.runTool(["sh", "-c", "command -v chromium"]).code == 0, "chromium is not installed"))
    func aBrowserSurvivesAFullNodeAndARestart() throws {
      let pid: pid_t = try #require(devnet.pid(LimitedNode.index))
      let restart: [String] = [
        try #require(Program.path), "devnet", "restart", "--dir", devnet.directory, "--node", "\(LimitedNode.index)",
      ]
      let script: String = Package.path("Tests/EndToEnd/Browser/dashboard.py")
      let result: Program.Result = Program.runTool(
        ["HOME=\(devnet.folder.directory)", "python3", script, "http://127.0.0.1:\(node.port)/", "\(pid)"] + restart)
      #expect(result.code == 0, result.summary)
    }

    @Test func watchingTradesSurvivesARestart() async throws {
      let arguments: [String] = ["trades", "--watch", "--count", "1"]
      let devnet: Devnet = devnet
      let (results, result) = AsyncStream.makeStream(of: Program.Result.self)
      Thread.detachNewThread { result.yield(devnet.ask(arguments, node: LimitedNode.index)) }
      #expect(Moment.wait { node.socket.get("/metrics").body.contains("\nnovation_streams 1\n") })
      #expect(devnet.signal(SIGTERM, LimitedNode.index))
      let height: Int = try trade()
      #expect(devnet.restart(LimitedNode.index).code == 0, devnet.logs())
      let watched: Program.Result = try #require(await results.first { _ in true })
      #expect(watched.code == 0 && watched.json["height"].integer == height, watched.summary)
    }
  }
}
