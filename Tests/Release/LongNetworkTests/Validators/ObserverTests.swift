// Real observers beside real validators: they join with three lines, follow, answer, pass on, and come back.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ObserverTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet(["--observers", "2"] + Devnet.lively, nodes: 6) }

    /// The events of a stream up to the block of a height.
    private func events(of node: Int, _ target: String, through height: Int, after id: String? = nil) -> [String] {
      guard let socket = Socket(unix: devnet.socket(node)) else { return [] }
      let last = id.map { "Last-Event-ID: \($0)\r\n" } ?? ""
      socket.send("GET \(target) HTTP/1.1\r\nHost: node\r\n\(last)\r\n")
      let end = "id: \(height)\nevent: block\n"
      let (bytes, _) = socket.receive { bytes in
        // Whole once something of a later block came.
        String(decoding: bytes, as: UTF8.self).split(separator: end).dropFirst().last?.contains("event: block") == true
      }
      let all = Answer(bytes).body.components(separatedBy: "\n\n").filter { $0.hasPrefix("id: ") }
      return all.firstIndex { $0.hasPrefix(end) }.map { Array(all[...$0]) } ?? []
    }

    /// A snapshot from the stream of an observer, and differences on top of it, make the book that a read shows.
    private func expectBook(_ instrument: String) throws {
      let socket: Socket = try #require(Socket(unix: devnet.socket(4)))
      socket.send("GET /v1/stream?topics=books,orders,blocks&instruments=\(instrument) HTTP/1.1\r\nHost: node\r\n\r\n")
      let opening = socket.receive { String(decoding: $0, as: UTF8.self).contains("event: orderSnapshot") }.bytes
      let low = (try? devnet.future().low) ?? ""
      for price in [low, String((Int(low) ?? 0) - 100)] {
        #expect(devnet.place("buy", instrument, "0.02", at: price, by: "maker1").code == 0)
      }
      let goal = devnet.api(0).height
      let (bytes, _) = socket.receive {
        (String(decoding: $0, as: UTF8.self).matches(of: /id: (\d+)\nevent: block/).last.flatMap { Int($0.1) } ?? 0)
          >= goal + 2
      }
      var bids: [String: String] = [:]
      var orders: [String: JSON] = [:]
      var heights: [Int] = []
      var names: [String] = []
      for event in Answer(opening + bytes).body.components(separatedBy: "\n\n") {
        guard let match = event.firstMatch(of: /event: (\w+)\ndata: (.*)/), match.1 != "block",
          let data = JSON.parse(String(match.2))
        else { continue }
        names.append(String(match.1))
        if match.1 == "orders" { heights.append(data["height"].integer) }
        for order in data["books"].list.flatMap({ $0["bids"].list }) {
          orders[order["order"].text] = order["quantity"].decimal == 0 ? nil : order
        }
        for level in data["bids"].list {
          let isGone = level["quantity"].decimal == 0
          bids[level["price"].text] = isGone ? nil : level["quantity"].text
        }
      }
      #expect(names.prefix(2) == ["bookSnapshot", "orderSnapshot"] && names.filter { $0 == "book" }.count >= 2)
      #expect(heights.count > 2 && heights == Array((heights.first ?? 0)...(heights.last ?? 0)), "\(heights)")
      let book = devnet.api(0).get("/v1/books/\(instrument)?depth=1000").json
      let read = book["bids"].list.map { ($0["price"].text, $0["quantity"].text) }
      #expect(bids == Dictionary(uniqueKeysWithValues: read))
      let queue = devnet.api(0).get("/v1/books/\(instrument)/orders").json["bids"].list
      #expect(queue.count > 1 && orders == Dictionary(uniqueKeysWithValues: queue.map { ($0["order"].text, $0) }))
    }

    @Test func `OB3: observers follow, answer and come back, and stream the same bytes as everybody`() throws {
      defer { devnet.tearDown() }
      let status = devnet.run(["devnet", "status", "--dir", devnet.directory, "--json"]).json
      let roles = status["nodes"].list.map { $0["status"]["role"].text }
      #expect(roles == Array(repeating: "validator", count: 4) + ["observer", "observer"])
      #expect(status["nodes"].list.map { $0["name"].text }.suffix(2) == ["observer0", "observer1"])
      #expect(status["agreement"]["rootsEqual"].flag)
      #expect(FileManager.default.fileExists(atPath: devnet.directory + "/observer0/novation.toml"))
      #expect(Moment.wait { devnet.api(0).status["observers"].integer == 2 })
      #expect(Moment.wait { devnet.api(4).status["peers"].integer == 4 })
      let own = devnet.api(4).status
      #expect(own["index"] == .null && own["peers"].integer == 4 && !own["syncing"].flag)

      // The second one was told to follow the first, and leaves the validators alone.
      #expect(Moment.wait { devnet.api(5).get("/metrics").body.contains("novation_follows_observer 1") })

      // A client of an observer trades, reads its own write there, and so does everybody else.
      let future = try devnet.future()
      let order = devnet.place("buy", future.name, "0.01", at: future.low, node: 4)
      #expect(order.code == 0 && order.json["status"].text == "final", order.summary)
      // OVERLAY-9: while the overlay forms, an observer may wait for blocks longer than a read does.
      #expect(Moment.wait { devnet.api(5).height >= order.json["height"].integer })
      for node in [4, 5, 0] {
        let read = devnet.api(node).get("/v1/accounts/\(devnet.account("alice"))")
        #expect(read.status == 200 && read.json["orders"].list.count == 1, read.summary)
        #expect(read.json["consistency"].text == "linearizable")
      }
      // What an observer proves, anybody verifies.
      #expect(Moment.wait { devnet.api(4).get("/v1/certificates/latest").status == 200 })
      let proven = devnet.ask(["query", "account", devnet.account("alice"), "--proof"], node: 5)
      #expect(proven.code == 0, proven.summary)
      devnet.folder.write("proof.json", proven.output)
      let verified = devnet.run([
        "verify", devnet.folder.path("proof.json"), "--group-key", devnet.groupKey, "--chain", devnet.chain,
      ])
      #expect(verified.code == 0, verified.summary)

      // Streams from one height are the same bytes everywhere, and a reader that was cut off goes on without a gap.
      let start = devnet.api(0).height - 5
      let target = "/v1/stream?topics=blocks,trades,books,orders,marks&from=\(start)"
      for (side, key) in [("buy", "alice"), ("sell", "bob")] {
        #expect(devnet.place(side, future.name, "0.01", at: String(future.mark), by: key, node: 1).code == 0)
      }
      // Prices come once a second, and some five blocks with them: enough for one at least.
      let end = devnet.api(0).height + 20
      let streams = [0, 3, 4, 5].map { events(of: $0, target, through: end) }
      #expect(streams[0].count > 10 && streams[0].last?.hasPrefix("id: \(end)\nevent: block") == true)
      #expect(streams.allSatisfy { $0 == streams[0] })
      #expect(
        Set(streams[0].compactMap { $0.firstMatch(of: /event: (\w+)/).map { String($0.1) } })
          == ["block", "trade", "book", "orders", "price"])
      for place in [0, streams[0].count / 2, streams[0].count - 2] {
        let id = try #require(streams[0][place].firstMatch(of: /id: (.*)/)).1
        let rest = events(of: 4, target, through: end, after: String(id))
        #expect(rest == Array(streams[0][(place + 1)...]), "after \(id)")
      }
      // A book that follows the differences is the book.
      try expectBook(future.name)
      #expect(devnet.api(4).get("/v1/stream?from=999999999").status == 503)
      #expect(devnet.api(4).get("/v1/stream?from=x").status == 400)

      // Killed and started again it goes on where it was; away for a while it catches up.
      #expect(devnet.signal(SIGKILL, 5))
      #expect(devnet.advances([0, 1, 2, 3, 4], by: 20), devnet.logs())
      let back = devnet.run(["devnet", "restart", "--dir", devnet.directory, "--node", "observer1"])
      #expect(back.code == 0, back.summary)
      #expect(devnet.advances([5]), devnet.logs())
      #expect(devnet.agrees([0, 1, 2, 3, 4, 5]), devnet.logs())

      // What became final before it was started again it reads from its ledger: the same bytes, without a gap.
      let whole = "/v1/stream?topics=blocks,trades,books,orders,marks,settlements,margin,liquidations&from=1"
      let reached = devnet.api(5).height
      let past = events(of: 5, whole, through: reached)
      #expect(past.count > reached && past == events(of: 1, whole, through: reached))
      // Whoever hangs up before such a stream begins gives its place back.
      for _ in 0..<400 {
        let socket = try #require(Socket(unix: devnet.socket(5)))
        socket.send("GET \(whole) HTTP/1.1\r\nHost: node\r\n\r\n")
      }
      #expect(Moment.wait { devnet.api(5).get("/metrics").body.contains("novation_streams 0\n") })

      // Whoever feeds an observer may die; without a quorum it says so, and answers what it has to those who accept it.
      #expect(devnet.signal(SIGKILL, 0))
      #expect(devnet.advances([1, 2, 3, 4, 5], by: 3), devnet.logs())
      #expect(devnet.signal(SIGKILL, 1))
      var read = Answer()
      _ = Moment.wait {
        read = devnet.api(4).get("/v1/accounts/\(devnet.account("alice"))?timeout=1")
        return read.status != 200
      }
      #expect(read.status == 503 && read.code == "noQuorum", read.summary)
      let local = devnet.api(4).get("/v1/accounts/\(devnet.account("alice"))?consistency=local")
      #expect(local.status == 200, local.summary)
    }
  }
}
