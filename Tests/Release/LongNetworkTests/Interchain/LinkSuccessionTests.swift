// A link between two networks of real processes whose group keys change: during its opening, and with a packet in transit.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite struct LinkSuccessionTests {
    private func renewKey(of network: Devnet, in pair: LinkedDevnets) throws {
      let former = try pair.must("link identity", on: network)["peer"].text
      try pair.must("validator propose group-key --wait --key \(network.directory)/node0/identity.key", on: network)
      try #require(try pair.must("link identity", on: network)["peer"].text != former)
    }

    @Test func `LINK-14, LINK-15: a link opens and pays through new keys, under the names of its first day`() throws {
      let pair = try LinkedDevnets()
      defer { pair.tearDown() }
      let networks = [pair.a, pair.b]
      let names = try networks.map { try pair.must("link identity", on: $0)["peer"].text }
      var links: [String] = []
      for (side, network) in networks.enumerated() {
        try renewKey(of: network, in: pair)
        try pair.must("account sub open 1 --key maker1", on: network)
        try pair.must("transfer --to maker1/1 --amount 9000 --key maker1", on: network)
        let ends = "--peer \(names[1 - side]) --as \(names[side])"
        let opened = try pair.must("link open \(ends) --subaccount 1 --allowance 9000 --key maker1", on: network)
        links.append(opened["link"].text)
        // The first side follows its peer's new key before the second is open.
        if side == 0 { try renewKey(of: pair.b, in: pair) }
        #expect(pair.relayOnce().json["successions"].integer == side + 1)
      }
      try #require(links[0] == links[1])

      let before = try pair.cash("alice", on: pair.b)
      let send = "link send \(links[0]) --peer \(names[1]) --amount 4000 --within 1h --key alice"
      try pair.must(send + " --no-wait", on: pair.a)
      for network in [pair.a, pair.b, pair.b] { try renewKey(of: network, in: pair) }
      try pair.must("link rekey \(links[0]) --from \(pair.b.socket(0)) --key bob", on: pair.a)
      let relayed = pair.relayOnce()
      #expect(relayed.code == 0 && relayed.json["successions"].integer == 2, relayed.summary)
      _ = try pair.startRelayer(log: "relayer")
      try pair.must(send, on: pair.a)
      #expect(try pair.cash("alice", on: pair.b) == before + 8_000)
    }
  }
}
