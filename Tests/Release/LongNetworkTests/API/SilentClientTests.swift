// Clients that say nothing, and such as take no answer: none holds a place for long, and the node goes on meanwhile.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

private enum Descriptors {
  static let kind = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
  static var limit: rlimit {
    var limit = rlimit()
    getrlimit(kind, &limit)
    return limit
  }
}

extension NetworkTests {
  /// This side of the connections takes as many descriptors as the node's.
  @Suite(.serialized, .enabled(if: Descriptors.limit.rlim_max >= 3_000, "ulimit -Hn is too low"))
  struct SilentClientTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet() }

    @Test func silentConnectionsEndAndOthersAreServed() throws {
      defer { devnet.tearDown() }
      var limit = Descriptors.limit
      limit.rlim_cur = limit.rlim_max
      #expect(setrlimit(Descriptors.kind, &limit) == 0)
      let port = Socket.freePort()
      #expect(devnet.signal(SIGTERM, 3))
      try devnet.configure(3, "idle_timeout = \"1m\"", "idle_timeout = \"10s\"")
      try devnet.configure(3, "\nconnections = 4096", "\nconnections = 1500")
      try devnet.configure(3, "\nlisten = \"\"", "\nlisten = \"127.0.0.1:\(port)\"")
      #expect(devnet.restart(3).code == 0, devnet.logs())

      let stream = try #require(Socket(unix: devnet.socket(3)))
      stream.send("GET /v1/stream?topics=blocks HTTP/1.1\r\nHost: x\r\n\r\n")
      // Nobody is liquidated here.
      let quiet = try #require(Socket(unix: devnet.socket(3)))
      quiet.send("GET /v1/stream?topics=liquidations HTTP/1.1\r\nHost: x\r\n\r\n")
      let deaf = try #require(Socket(unix: devnet.socket(3)))
      let asked = 400
      deaf.send(
        String(repeating: "GET /v1/instruments?consistency=local HTTP/1.1\r\nHost: x\r\n\r\n", count: asked))
      let half = try #require(Socket(unix: devnet.socket(3)))
      half.send("GET /v1/sta")
      let began = Moment.now

      // Strangers have places of their own, so those at the socket are served before any stranger's 10 s are over.
      let strangers = (0..<500).compactMap { _ in Socket(loopbackPort: UInt16(port)) }
      #expect(strangers.count == 500)
      #expect(devnet.api(3).get("/v1/status", seconds: 9).status == 200)

      // 1,500 are taken, some hundreds wait in the system's queue, and the last ones here until the first have ended.
      let silent = (0..<2_000).compactMap { _ in Socket(unix: devnet.socket(3)) }
      #expect(silent.count == 2_000)
      #expect(Moment.now - began > 5, "nobody had to wait: the limit is not in force")
      let served = devnet.api(3).get("/v1/status")
      #expect(served.status == 200, served.summary)
      #expect(API(socket: String(port)).get("/v1/status").status == 200)
      #expect(devnet.isAlive(3) && devnet.advances([0, 1, 2, 3]), devnet.logs())
      #expect(!devnet.log(3).contains("stopped to protect"), devnet.logs())

      for socket in [silent[0], silent[1_999], strangers[0], half] {
        #expect(socket.receive().isClosed)
      }
      // A stream's client need say nothing.
      _ = stream.receive(seconds: 0.5)
      let told = stream.receive { !$0.isEmpty }
      #expect(!told.isClosed && !told.bytes.isEmpty, devnet.logs())
      let comments = quiet.receive { String(decoding: $0, as: UTF8.self).contains("\n:\n\n") }
      #expect(!comments.isClosed && String(decoding: comments.bytes, as: UTF8.self).contains("\n:\n\n"))
      // One that reads nothing is left after twice the time, with what the buffers held.
      #expect(Moment.wait { deaf.isHungUp })
      let heard = deaf.receive()
      let answers = String(decoding: heard.bytes, as: UTF8.self).components(separatedBy: "HTTP/1.1 200").count - 1
      #expect(heard.isClosed && (1..<asked).contains(answers), "\(answers) answers")
    }
  }
}
