// Four real nodes whose links are slow, stand still and break, while nodes are killed: what clients are told of it fits one order.

import Foundation
import Glibc
import PeerProxy
import Primitives
import Simulator
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct LinkTests {
    private let devnet: Devnet
    private let links: LinkProxy

    init() throws { (devnet, links) = try Devnet.behindProxy() }

    @Test func historiesBehindBadLinksAreLinearizable() throws {
      defer {
        devnet.tearDown()
        links.stop()
      }
      let clients = try RegisterClients(devnet, count: 8)
      for round in 0..<8 {
        // From nothing to 35 ms one way, in a different order each time.
        for one in 0..<4 {
          for other in 0..<one {
            links.delay(one, other, by: Int64((one * 3 + other + round) % 8) * 5 * Duration64.millisecond)
          }
        }
        let node = round % 4
        switch round {
        case 1, 4: links.isolate(node)
        case 2, 5: links.silence(node, (node + 1) % 4)
        case 3: links.breakAll()
        case 6: #expect(devnet.signal(SIGKILL, node))
        default: break
        }
        usleep(1_500_000)
        links.heal()
        if !devnet.isAlive(node) { #expect(devnet.restart(node).code == 0, devnet.logs()) }
        let goal = clients.history.answered + 26
        #expect(Moment.wait { clients.history.answered >= goal }, devnet.logs())
      }
      clients.stop()
      #expect(devnet.advances([0, 1, 2, 3]), devnet.logs())
      expectAnOldAnswer(clients)
      let history = clients.history
      print("\(history.answered) writes and linearizable reads answered, of \(history.operations.count) operations")
      #expect(history.answered > 200)
      #expect(history.nonlinearizable() == nil)
      #expect(history.brokenPromise == nil)
      // The judge bites, where an answer is taken for more than it is.
      #expect(history.nonlinearizable([.linearizable, .local])?.contains("was read after") == true)
      #expect(devnet.agrees(), devnet.logs())
    }

    /// The links are the only way: a node without them does not learn of a write, says so, and shows what was before.
    private func expectAnOldAnswer(_ clients: RegisterClients) {
      #expect(clients.write(0, at: 0, by: 8, seconds: Timeout.hang))
      var before: Int64?
      let isRead = Moment.wait {
        before = clients.read(.linearizable, 0, at: 3, by: 8)
        return before != nil
      }
      #expect(isRead, devnet.logs())
      links.isolate(3)
      usleep(50_000)
      #expect(Moment.wait { clients.write(0, at: 0, by: 8, seconds: Timeout.hang) }, devnet.logs())
      #expect(clients.read(.linearizable, 0, at: 3, by: 8) == nil)
      #expect(clients.read(.local, 0, at: 3, by: 8) == before)
      links.heal()
      #expect(
        Moment.wait { clients.read(.linearizable, 0, at: 3, by: 8).map { $0 != before } ?? false }, devnet.logs())
    }
  }
}
