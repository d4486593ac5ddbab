// Committees that change while a network runs: machines get other numbers, and others vote.

import Clearing
import Consensus
import Gossip
import Governance
import Primitives
import Replica
import Sodium

extension Input {
  /// Means something else once the numbers of peers have changed.
  var namesPeer: Bool {
    switch self {
    case .connected, .disconnected, .message, .loaded, .checked, .stateLoaded, .overlay(.connected): true
    default: false
    }
  }
}

extension Simulation {
  private var changes: Bool { options.joiners > 0 }

  // MARK: Numbers

  /// By which number `host` knows a peer at present: its place in the committee, or above it.
  func number(of identity: ValidatorIndex, at host: SimulatedHost) -> ValidatorIndex {
    guard changes, let committee = host.process?.replica.committee else { return identity }
    let key = hosts[Int(identity)].signer.publicKey
    if let place = committee.keys.firstIndex(of: key) { return ValidatorIndex(place) }
    return ValidatorIndex(committee.n) + identity
  }

  /// The machines that `host` knows by this number.
  func machines(numbered number: Int, at host: SimulatedHost) -> [Int] {
    guard changes, let committee = host.process?.replica.committee else {
      return hostsOf.indices.contains(number) ? hostsOf[number] : []
    }
    if number < committee.n { return machines(of: committee.keys[number]) }
    return hosts.indices.contains(number - committee.n) ? [number - committee.n] : []
  }

  func machines(of key: PublicKey) -> [Int] { hosts.indices.filter { hosts[$0].signer.publicKey == key } }

  /// Whether `host` broadcasts to `peer`.
  func isMember(_ peer: SimulatedHost, of host: SimulatedHost) -> Bool {
    !changes || host.process?.replica.committee.keys.contains(peer.signer.publicKey) == true
  }

  /// Observers have no sessions with each other.
  func isSession(_ a: Int, _ b: Int) -> Bool {
    guard changes else { return true }
    return isMember(hosts[a], of: hosts[b]) || isMember(hosts[b], of: hosts[a])
  }

  /// Tells the replica of `host` that it has a session with `peer`.
  func announce(_ peer: SimulatedHost, to host: SimulatedHost, after delay: Instant) {
    let number = number(of: peer.identity, at: host)
    schedule(.connected(number), for: host, after: delay)
    guard options.handovers?.identifiesObservers == true, !isMember(peer, of: host), isMember(host, of: host) else {
      return
    }
    let address = NodeAddress(high: 0, low: 0, port: 0)
    let key = NodeKey(ofIdentity: peer.signer.publicKey)
    schedule(.overlay(.connected(number, key, address, isDialled: false)), for: host, after: delay + 1)
  }

  /// The latest committee that anybody has come to.
  var presentCommittee: Committee {
    checker.committees.max { $0.key < $1.key }?.value ?? committee
  }

  // MARK: Succession

  /// What follows is said and heard by the numbers of the new committee.
  func succeed(_ host: SimulatedHost) {
    host.numbering += 1
    learnCommittee(of: host)
    note(.committeeTookOver)
    if host.isUp, host.process?.replica.index == nil {
      note(.leaverFollowed)
    }
    for peer in hosts where peer.number != host.number && peer.isUp {
      if links[link(host.number, peer.number)].isConnected {
        announce(peer, to: host, after: Duration64.millisecond)
      } else {
        connectSoon(host.number, peer.number)
      }
    }
  }

  func learnCommittee(of host: SimulatedHost) {
    guard changes || options.upgrade != nil, let replica = host.process?.replica else { return }
    checker.learns(replica.committee, from: host, self)
    versionChecker.sees(committeeOf: replica, node: host.number, self)
    if host.epoch != replica.committee.epoch { renewAdversary(of: host, in: replica.committee) }
    (host.epoch, host.rules) = (replica.committee.epoch, replica.committee.protocolRules)
    guard changes else { return }
    if replica.index != nil, Int(host.identity) >= options.validators { note(.joinerVoted) }
    // The first to come over tells what became of the former members.
    guard replica.committee.epoch > turnover.epoch else { return }
    let former = turnover.members
    turnover = (replica.committee.epoch, replica.members)
    guard !former.isEmpty else { return }
    report.turnover.count(from: former, to: replica.members) { replica.clearing.standby($0)?.removals ?? 0 > 0 }
    if report.turnover.replaced > 0 { note(.failingReplaced) }
  }

  /// An adversary signs by the rules of its present committee. The replayer keeps what it has heard in earlier ones.
  private func renewAdversary(of host: SimulatedHost, in committee: Committee) {
    guard let kind = options.adversaries.first(where: { $0.validator == Int(host.identity) })?.kind,
      kind != .staleReplayer, let place = committee.keys.firstIndex(of: host.signer.publicKey)
    else { return }
    let random: SeededRandom = SeededRandom(seed: faultRandom.next())
    host.adversary = kind.make(
      AdversaryTools(index: ValidatorIndex(place), committee: committee, signer: host.signer, random: random))
  }

  /// A validator has had enough of an observer, which comes again.
  func dismiss(_ observer: ValidatorIndex, _ host: SimulatedHost) {
    for peer in machines(numbered: Int(observer), at: host) {
      disconnect(host.number, peer)
      schedule(.connect(host.number, peer), after: 2 * Duration64.second)
    }
  }
}
