// Names the cause for each peer that cannot be reached, and what to check.

public import Primitives
public import Transport

public enum PeerAdvice {
  /// How each warning begins.
  public static let prefix: String = "cannot reach"
  /// A warning names at most this many peers.
  private static let namedMax: Int = 8

  /// One warning for each cause. `isAlone`: no peer at all has a session, so the mistake is probably on this node.
  public static func warnings(about peers: [UnreachedPeer], isAlone: Bool, chain: Digest, ownKey: PublicKey) -> [String]
  {
    var groups: [(fault: DialFault, places: [String])] = []
    for peer in peers {
      let place = "\(peer.name) at \(peer.address)"
      if let known = groups.firstIndex(where: { $0.fault == peer.fault }) {
        groups[known].places.append(place)
      } else {
        groups.append((peer.fault, [place]))
      }
    }
    return groups.map { fault, places in
      let rest = places.count - namedMax
      let named = Array(places.prefix(namedMax)) + (rest > 0 ? ["\(rest) more"] : [])
      return "\(prefix) \(MarketReport.list(named)): \(cause(fault, isAlone: isAlone, chain: chain, ownKey: ownKey))"
    }
  }

  private static func cause(_ fault: DialFault, isAlone: Bool, chain: Digest, ownKey: PublicKey) -> String {
    switch fault {
    case .unresolved(let reason): "\(reason); correct the name, or this host's name servers"
    case .refused:
      "nothing listens there; start that node, or check that its network.listen has this port and is not limited to 127.0.0.1"
    case .unanswered(let reason): "\(reason); check that the host is up, the address, and the firewalls on the way"
    case .mute:
      "the port accepts connections and does not answer; that node is frozen, or another program has the port"
    case .otherService:
      "another service answers there, such as a node's API; the address needs the port of that node's network.listen"
    case .rejected where isAlone:
      "the handshake is rejected, so this node probably has another genesis; compare its chain ID \(chain.hex) with "
        + "`novation status` there, and if they match, check the keys at these addresses"
    case .rejected:
      "the handshake is rejected, so the node there has another genesis or another identity key than expected; check both, "
        + "and that no two addresses are swapped"
    case .ownAddress:
      "that is this node's own address, but the network lists another key for it; set identity.key to that validator's "
        + "key instead of \(ownKey.hex), or correct the address"
    case .version(let version):
      "that node's newest protocol version is \(version), more than one away from this node's; upgrade the older one"
    case .full: "that node admits no more observers; raise its network.max_peers, or name another peer in network.peers"
    }
  }
}
