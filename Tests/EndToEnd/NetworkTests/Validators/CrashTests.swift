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

    @Test func aKilledValidatorLosesNothingAndComesBack() throws {
      defer { devnet.tearDown() }
      for (side, key) in [("sell", "alice"), ("buy", "bob")] {
        devnet.place(side, future.name, "0.01", at: String(future.mark), by: key)
      }
      let load = load([("maker1", 0), ("maker2", 1), ("bob", 2)])
      #expect(Moment.wait { load.count >= 20 }, devnet.logs())
      let before = devnet.api(0).height
      #expect(devnet.signal(SIGKILL, 3))
      let atKill = load.count
      #expect(Moment.wait { load.count >= atKill + 30 }, devnet.logs())
      // CONS-16: the dead leader's views end in nullifications, which are the certificates that always travel.
      for direction in ["sent", "received"] {
        let isCounted = Moment.wait {
          guard let page = try? Exposition(devnet.api(0).get("/metrics").body) else { return false }
          let count = page.sum("novation_peer_messages_total") {
            $0["kind"] == "certificate" && $0["direction"] == direction
          }
          return count > 0
        }
        #expect(isCounted, "certificates \(direction)")
      }
      if TestVolume.isFull {
        #expect(devnet.advances([0], by: 8), devnet.logs())
        #expect(devnet.api(0).longestGap(from: before) <= 2, "the others go on within 2 s")
      }
      let back = devnet.restart(3)
      #expect(back.code == 0, back.summary)
      #expect(devnet.advances([3]), devnet.logs())
      let (acknowledged, refusals) = load.stop()
      #expect(refusals.isEmpty, "clients of the other nodes saw nothing of it: \(refusals.prefix(5))")
      expectAll(acknowledged, on: 1)
      expectAll(acknowledged, on: 3)
      #expect(devnet.agrees(), devnet.logs())
      // The trades of before its start as well.
      let trades = [1, 3].map { devnet.api($0).get("/v1/trades/\(future.name)").json["trades"].list }
      #expect(!trades[0].isEmpty && trades[0] == trades[1], "\(trades[0].count) and \(trades[1].count) trades")
      // Without another one the chain needs the vote of the one that came back.
      #expect(devnet.signal(SIGKILL, 0))
      #expect(devnet.advances([1, 2, 3]), devnet.logs())
      let order = devnet.place("buy", future.name, "0.01", at: future.low, node: 3)
      #expect(order.code == 0, order.summary)
    }
  }
}
