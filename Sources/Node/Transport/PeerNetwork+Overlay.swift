// Sessions among observers: dialled where the overlay says so, by the key that it names, and told to the delegate with
// their addresses.

import Channel
import Consensus
import Glibc
public import Gossip
import NIOCore
import Primitives

extension NodeAddress {
  init?(_ address: SocketAddress?, port: Int) {
    let port = UInt16(truncatingIfNeeded: port)
    switch address {
    // After family and port of a `sockaddr_in`.
    case .v4(let address): self.init(withUnsafeBytes(of: address.address) { Array($0[4..<8]) }, port: port)
    // After family, port and flow of a `sockaddr_in6`.
    case .v6(let address): self.init(withUnsafeBytes(of: address.address) { Array($0[8..<24]) }, port: port)
    default: return nil
    }
  }

  /// What one customer of a provider has: an address of IPv4, a /64 of IPv6.
  var origin: HandshakeGate.Origin { high == 0 ? low : high }
}

extension PeerNetwork {
  /// Opens a session with an observer; the delegate hears of it, or that there is none.
  public func dial(_ contact: Contact) {
    let key = contact.key
    guard !stopped, key != ownKey, !sessions.contains(where: { $0?.remoteKey == key }), dialling.insert(key).inserted
    else {
      delegate?.unreachable(key)
      return
    }
    let target = configuration.named[key] ?? (contact.address.host, Int(contact.address.port))
    connect(key, target) { [self] error in
      dialling.remove(key)
      if configuration.named[key] != nil { notReached(key, "named observer", target, error) }
      delegate?.unreachable(key)
      // It may have become a validator, whose own turn to be dialled came meanwhile and was left out.
      redial(key)
    }
  }

  /// OBS-11: whether the operator has named this peer as a gateway.
  public func isGateway(_ peer: Int) -> Bool {
    guard sessions.indices.contains(peer), let key = sessions[peer]?.remoteKey else { return false }
    return configuration.gateways.keys.contains(key)
  }

  /// Two nodes that dial each other at one time have two sessions: both sides keep the one that the lower key dialled.
  func isCrossed(_ old: PeerSession, by new: PeerSession) -> Bool {
    guard let key = new.remoteKey, (old.dialled == nil) != (new.dialled == nil), old.other.life == new.other.life else {
      return false
    }
    return (new.dialled != nil) != (ownKey < key)
  }

  /// The delegate hears of a session, and of one with an observer who it is and where.
  func tellUp(_ session: PeerSession, as peer: Int) {
    delegate?.peerConnected(ValidatorIndex(peer))
    guard peer >= validatorCount, let key = session.remoteKey else { return }
    let remote = session.remoteAddress
    // Whoever dialled says later where it listens.
    let port = session.dialled == nil ? 0 : remote?.port ?? 0
    delegate?.observerConnected(
      ValidatorIndex(peer),
      Contact(key: key, address: NodeAddress(remote, port: port) ?? NodeAddress(high: 0, low: 0, port: 0)),
      isDialled: session.dialled != nil)
  }
}
