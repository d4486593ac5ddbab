// Strangers at the validators' doors: sessions that come up, are filled, and come again after each dismissal.

import Clearing
import Consensus
import Execution
import Gossip
import Primitives
import Replica

/// One stranger, by its place behind all machines.
final class Visitor {
  let stranger: any Stranger
  let gatewayKey: NodeKey?
  /// By host: the life that it has a session with, and when it may come again.
  var sessions: [(life: UInt32?, notBefore: Instant)]

  init(_ stranger: any Stranger, gatewayKey: NodeKey?, hosts: Int) {
    self.stranger = stranger
    self.gatewayKey = gatewayKey
    sessions = Array(repeating: (nil, 0), count: hosts)
  }
}

extension Simulation {
  static let visitPause = 100 * Duration64.millisecond

  /// One of each kind, and a crowd of the last.
  static func visitors(_ options: SimulationOptions, _ identities: Identities, hosts: Int) -> [Visitor] {
    options.strangers.flatMap { kind in
      (0..<(kind == .flashCrowd ? FlashCrowd.size : 1)).map { number in
        let random = SeededRandom(seed: options.seed).stream(Purpose.strangers.rawValue &+ UInt64(number) << 8)
        let tools = StrangerTools(
          chain: identities.genesis.chain, random: random,
          poor: (0..<8).map { Identities.signer(UInt64(5000 + $0), options.signatures) }, paying: identities.traders[0])
        return Visitor(kind.make(tools), gatewayKey: kind.gatewayKey, hosts: hosts)
      }
    }
  }

  private func number(ofVisitor visitor: Int, at host: SimulatedHost) -> ValidatorIndex {
    ValidatorIndex((host.process?.replica.committee.n ?? 0) + hosts.count + visitor)
  }

  func visit() {
    schedule(.visit, after: Self.visitPause)
    for (place, visitor) in visitors.enumerated() {
      let messages = visitor.stranger.speaks(at: genesis.market.time + now)
      for host in hosts where host.isUp && host.process?.replica.index != nil {
        let number = number(ofVisitor: place, at: host)
        let session = visitor.sessions[host.number]
        guard now >= session.notBefore else { continue }
        if session.life != host.life {
          visitor.sessions[host.number].life = host.life
          schedule(.connected(number), for: host, after: 0)
          if let key = visitor.gatewayKey {
            let address = NodeAddress(high: 0, low: 0, port: 0)
            schedule(.overlay(.connected(number, key, address, isDialled: false)), for: host, after: 1)
          }
        }
        for message in messages {
          schedule(.message(from: number, message), for: host, after: options.network.latencyMin)
        }
      }
    }
  }

  /// False where it is none of them.
  func dismissVisitor(_ number: ValidatorIndex, _ host: SimulatedHost) -> Bool {
    let place = Int(number) - (host.process?.replica.committee.n ?? 0) - hosts.count
    guard visitors.indices.contains(place) else { return false }
    report.dismissals += 1
    visitors[place].sessions[host.number] = (nil, now + Duration64.second)
    return true
  }
}
