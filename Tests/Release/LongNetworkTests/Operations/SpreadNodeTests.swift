// Nodes that keep peers, HTTP and signatures off the replica's loop, as they do on a host with four processors or more.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SpreadNodeTests {
    /// The statuses of the responses to these reads, sent in one piece.
    private func statuses(ofPipelined targets: [String], at path: String) throws -> [String] {
      let socket: Socket = try #require(Socket(unix: path))
      socket.send(Array(targets.map { "GET \($0) HTTP/1.1\r\nHost: node\r\n\r\n" }.joined().utf8), stopsAtAnswer: false)
      socket.finishSending()
      let text = String(decoding: socket.receive(seconds: Socket.beforeIdleTimeout).0, as: UTF8.self)
      return text.components(separatedBy: "HTTP/1.1 ").dropFirst().map { String($0.prefix(3)) }
    }

    @Test func spreadNodesTradeBesideACompactOneAndStopCleanly() throws {
      let devnet = try Devnet(["--observers", "1"], nodes: 5, environment: ["NOVATION_PROCESSORS=8"])
      defer { devnet.tearDown() }
      try #require(devnet.log(0).contains("threads=spread"), devnet.logs())
      try #require(devnet.signal(SIGKILL, 3))
      let restart = ["devnet", "restart", "--dir", devnet.directory, "--node", "3"]
      let restarted = Program.run(restart, home: devnet.folder.directory, environment: ["NOVATION_PROCESSORS=1"])
      try #require(restarted.code == 0 && devnet.log(3).contains("threads=compact"), devnet.logs())

      let future = try devnet.future()
      let load = Load(
        devnet, clients: [("alice", 0), ("alice", 3), ("bob", 1), ("bob", 4)], instrument: future.name,
        price: future.low)
      #expect(Moment.wait { load.count >= 40 }, devnet.logs())
      let account: String = "/v1/accounts/" + devnet.account("bob")
      let round: [String] = [account, "/v1/orders/987654321", "/v1/status", account + "?consistency=local"]
      let answered = try statuses(ofPipelined: Array(repeatElement(round, count: 10).joined()), at: devnet.socket(0))
      #expect(answered == Array(repeatElement(["200", "404", "200", "200"], count: 10).joined()))
      for receipt in load.stop().acknowledged.suffix(8) {
        #expect(Moment.wait { devnet.api(2).get("/v1/transactions/" + receipt.transaction).status == 200 })
      }
      #expect(devnet.agrees([0, 1, 2, 3, 4]), devnet.logs())

      for node in [0, 4] {
        #expect(devnet.signal(SIGTERM, node))
        // SwiftNIO complains of work for a loop that has shut down, which a wrong order of stopping would cause.
        #expect(devnet.log(node).contains("node stopped") && !devnet.log(node).contains("shut down"), devnet.logs())
      }
    }
  }
}
