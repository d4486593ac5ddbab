// What is acknowledged stays, whoever is killed; without a quorum nothing is acknowledged; and what is read is current.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct CrashTests: CrashFixture {
    let devnet: Devnet
    let future: (name: String, mark: Int, low: String)

    init() throws {
      devnet = try Devnet()
      future = try devnet.future()
    }

    /// `devnet up --detach` has returned just now.
    @Test func aNewNetworkTradesAtOnce() throws {
      let fresh = try Devnet()
      defer {
        fresh.tearDown()
        devnet.tearDown()
      }
      let order = Program.run([
        "order", "place", "--side", "buy", "--instrument", future.name, "--quantity", "0.01", "--price", future.low,
        "--key", fresh.keyPath("alice"), "--socket", fresh.socket(0),
      ])
      #expect(order.code == 0, order.summary)
    }

    @Test func allKilledUnderLoadLoseNothing() throws {
      defer { devnet.tearDown() }
      let load = load([("maker1", 0), ("maker2", 1), ("bob", 2), ("alice", 3)])
      #expect(Moment.wait { load.count >= 40 }, devnet.logs())
      #expect(devnet.signal(SIGKILL, 0, 1, 2, 3))
      let (acknowledged, _) = load.stop()
      // All at once: one alone has nobody to catch up with.
      let up = devnet.run(["devnet", "up", "--dir", devnet.directory, "--detach", "--json"])
      #expect(up.code == 0, up.summary)
      #expect(devnet.advances([0, 1, 2, 3]), devnet.logs())
      for node in 0..<4 { expectAll(acknowledged, on: node) }
      #expect(devnet.agrees(), devnet.logs())
      let order = devnet.place("buy", future.name, "0.01", at: future.low, node: 2)
      #expect(order.code == 0, order.summary)
    }

    @Test func withoutAQuorumNothingIsAcknowledged() throws {
      defer { devnet.tearDown() }
      let load = load([("maker1", 0), ("maker2", 1)])
      #expect(Moment.wait { load.count >= 10 }, devnet.logs())
      #expect(devnet.signal(SIGKILL, 2, 3))
      for node in [0, 1] { #expect(Moment.wait { devnet.api(node).status["peers"].integer == 1 }, devnet.logs()) }
      let placed = devnet.place("buy", future.name, "0.01", at: future.low, ["--timeout", "3"])
      #expect(placed.code == 4 && placed.json["status"].text == "unknown", placed.summary)
      #expect(placed.errorLines.count == 1, placed.summary)
      // What was under way at the kill may still have become final with the votes of the dead.
      let heights = [devnet.api(0).height, devnet.api(1).height]
      let count = load.count
      let unwatched = devnet.place("buy", future.name, "0.01", at: future.low, ["--no-wait"])
      #expect(unwatched.code == 1 && unwatched.json["error"]["code"].text == "noQuorum", unwatched.summary)

      let read = devnet.api(0).get("/v1/accounts/\(devnet.account("alice"))?timeout=1")
      #expect(read.status == 503 && read.isError && read.code == "noQuorum", read.summary)
      let local = devnet.api(0).get("/v1/accounts/\(devnet.account("alice"))?consistency=local")
      #expect(local.status == 200, local.summary)
      #expect(devnet.api(0).get("/healthz").status == 200)
      let ready = devnet.api(0).get("/readyz")
      #expect(ready.status == 503 && ready.isError, ready.summary)
      let query = devnet.ask(["query", "account", "alice"], node: 1)
      #expect(query.code == 1 && query.error.contains("quorum") && query.errorLines.count == 1, query.summary)
      // The node says what is missing before the command gives up.
      let hasty = devnet.ask(["query", "account", "alice", "--timeout", "2s"], node: 1)
      #expect(hasty.code == 1 && hasty.error.contains("--consistency local"), hasty.summary)
      let market = devnet.ask([
        "order", "place", "--side", "buy", "--instrument", future.name, "--quantity", "0.01", "--market", "--timeout",
        "2s",
        "--key", devnet.keyPath("alice"),
      ])
      #expect(market.code == 1 && market.error.contains("no order was sent"), market.summary)
      #expect(devnet.ask(["query", "account", "alice", "--consistency", "local"], node: 1).code == 0)
      let status = devnet.ask(["status"], node: 0)
      #expect(
        status.json["warnings"].list.contains { !$0.text.contains(" left until ") },
        "status warns of the missing quorum")

      #expect(load.count == count, "acknowledged without a quorum")
      #expect([devnet.api(0).height, devnet.api(1).height] == heights)
      for node in [2, 3] {
        let back = devnet.restart(node)
        #expect(back.code == 0, back.summary)
      }
      #expect(Moment.wait { load.count >= count + 10 }, devnet.logs())
      let (acknowledged, _) = load.stop()
      expectAll(acknowledged, on: 2)
      #expect(devnet.advances([0, 1, 2, 3]) && devnet.agrees(), devnet.logs())
    }

    /// A write that was acknowledged at one node is seen by every later read at any other, and so is its end.
    @Test func readsSeeEveryAcknowledgedWrite() throws {
      defer { devnet.tearDown() }
      let key = devnet.account("maker1")
      for round in 0..<12 {
        let (writer, reader) = (round % 4, (round + 1 + round / 4) % 4)
        let placed = devnet.place("buy", future.name, "0.01", at: future.low, by: "maker1", node: writer)
        let id = placed.json["orders"][0]["id"].text
        try #require(placed.code == 0, placed.summary)
        let seen = devnet.api(reader).get("/v1/orders/\(id)")
        #expect(seen.status == 200 && seen.json["height"].integer >= placed.json["height"].integer, seen.summary)
        let account = devnet.api(reader).get("/v1/accounts/\(key)").json
        #expect(account["orders"].list.contains { $0["id"].text == id }, "round \(round)")
        let cancelled = devnet.ask(["cancel", id, "--key", "maker1"], node: reader)
        #expect(cancelled.code == 0, cancelled.summary)
        #expect(devnet.api(writer).get("/v1/orders/\(id)").status == 404, "round \(round)")
      }
      try expectReadsDuringACrash(key)
    }

    /// Reads never go back in time, whichever node answers, while one of them is killed and returns.
    private func expectReadsDuringACrash(_ account: String) throws {
      var highest = 0
      func read(_ nodes: [Int]) throws {
        for node in nodes {
          var answer = Answer()
          let isAnswered = Moment.wait {
            answer = devnet.api(node).get("/v1/accounts/\(account)")
            return answer.status == 200
          }
          try #require(isAnswered, answer.summary)
          let height = answer.json["height"].integer
          #expect(height >= highest, "node\(node) answered with height \(height) after \(highest)")
          highest = max(highest, height)
        }
      }
      for _ in 0..<15 { try read([0, 1, 2, 3]) }
      #expect(devnet.signal(SIGKILL, 1))
      for _ in 0..<15 { try read([0, 2, 3]) }
      #expect(devnet.restart(1).code == 0)
      for _ in 0..<15 { try read([1, 0, 1, 2, 1, 3]) }
    }

    @Test func aSignalToStopEndsGracefully() throws {
      defer { devnet.tearDown() }
      let home = devnet.home(0)
      let pid = try #require(devnet.pid(0))
      #expect(devnet.signal(SIGTERM, 0))
      #expect(!Devnet.isAlive(pid) && !FileManager.default.fileExists(atPath: devnet.socket(0)))
      // In the foreground, so that the exit code can be seen.
      let running = Thread.detached { [devnet] in
        devnet.run(["start", "--config", home + "/novation.toml"])
      }
      #expect(Moment.wait { devnet.api(0).get("/readyz").status == 200 }, devnet.logs())
      let stream = try #require(Socket(unix: devnet.socket(0)))
      stream.send("GET /v1/stream HTTP/1.1\r\nHost: x\r\n\r\n")
      #expect(stream.receive { $0.count > 0 }.bytes.count > 0)
      let foreground = Nodes.processes(below: home + "/").first
      #expect(foreground != nil)
      if let foreground { kill(foreground, SIGTERM) }
      let result = running()
      #expect(result.code == 0, result.summary)
      #expect(!FileManager.default.fileExists(atPath: devnet.socket(0)), "the socket is removed")
      #expect(devnet.advances([1, 2, 3]), devnet.logs())
      let down = devnet.run(["devnet", "down", "--dir", devnet.directory])
      #expect(down.code == 0, down.summary)
      #expect((0..<4).allSatisfy { !devnet.isAlive($0) })
    }
  }
}
