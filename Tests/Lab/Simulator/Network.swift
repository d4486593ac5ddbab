// Links between machines. Sessions carry messages while both ends are up; what a partition or a loss takes is gone.

import CommitteeKey
import Consensus
import Execution
import Primitives
import Replica
import Threshold
import Wire

/// One direction between two hosts.
struct Link {
  var latencyMin: Instant
  var latencyMean: Instant
  /// Open partitions and one-way cuts over this link.
  var cuts = 0
  /// Nothing arrives before this.
  var cloggedUntil: Instant = 0
  /// What every message takes longer.
  var lag: Instant = 0
  var lastArrival: Instant = 0
  var isConnected = false

  /// Of all ordered pairs, row by row.
  static func all(between validators: [Int], _ options: SimulationOptions, random: SeededRandom) -> [Link] {
    var random = random.stream(Purpose.links.rawValue)
    let network = options.network
    var links: [Link] = []
    for from in validators {
      for to in validators {
        var least = network.latencyMin
        var mean = network.latencyMean
        if network.isUneven {
          least = least / 4 + Instant(random.below(UInt64(2 * least + 1)))
          mean = mean / 4 + Instant(random.below(UInt64(2 * mean + 1)))
        }
        if from < network.latencies.count, to < network.latencies[from].count { least = network.latencies[from][to] }
        links.append(Link(latencyMin: least, latencyMean: mean))
      }
    }
    return links
  }
}

extension Simulation {
  func link(_ from: Int, _ to: Int) -> Int { from * hosts.count + to }

  func broadcast(_ message: PeerMessage, from host: SimulatedHost) {
    if let adversary = host.adversary {
      let own: Int = Int(number(of: host.identity, at: host))
      for peer in 0..<(host.process?.replica.committee.n ?? 0) where peer != own {
        betray(message, from: host, adversary, to: peer)
      }
      return
    }
    check(message, from: host)
    let bytes = message.wireBytes
    for peer in hosts where peer.identity != host.identity && isMember(peer, of: host) {
      carry(bytes, message, from: host.number, to: peer.number)
    }
  }

  func send(_ message: PeerMessage, from host: SimulatedHost, to peer: Int) {
    // Strangers do not listen.
    guard visitors.isEmpty || !machines(numbered: peer, at: host).isEmpty else { return }
    if let adversary = host.adversary { return betray(message, from: host, adversary, to: peer) }
    check(message, from: host)
    deliver(message, from: host, to: peer)
  }

  private func check(_ message: PeerMessage, from host: SimulatedHost) {
    checker.sees(message, from: host, self)
    thresholdChecker.sees(message, from: host, self)
    if options.epochBlocks > 0 { electionChecker.sees(message, from: host, self) }
  }

  private func deliver(_ message: PeerMessage, from host: SimulatedHost, to peer: Int) {
    let bytes = message.wireBytes
    for target in machines(numbered: peer, at: host) { carry(bytes, message, from: host.number, to: target) }
  }

  /// To an observer.
  func send(_ bytes: [UInt8], from host: SimulatedHost, toNumbered number: ValidatorIndex) {
    for target in machines(numbered: Int(number), at: host) {
      carry(bytes, .tip(0), from: host.number, to: target)
    }
  }

  /// What a Byzantine node sends instead.
  private func betray(_ message: PeerMessage, from host: SimulatedHost, _ adversary: any Adversary, to peer: Int) {
    // Outside the committee it has nothing to lie about.
    guard host.process?.replica.index != nil else { return deliver(message, from: host, to: peer) }
    var lies: [Lie] = []
    adversary.sends(
      CommitteeEnvelope(epoch: host.epoch).open(message), to: ValidatorIndex(peer), at: view(of: host), into: &lies)
    spread(lies, instead: message, from: host)
  }

  /// It hears a message, and may say something at once.
  func tell(_ adversary: any Adversary, of host: SimulatedHost, _ event: QueuedEvent) {
    guard host.process?.replica.index != nil else { return }
    var lies: [Lie] = []
    adversary.hears(
      CommitteeEnvelope(epoch: host.epoch).open(event.bytes), from: number(of: event.from, at: host), into: &lies)
    if host.isUp { spread(lies, instead: .tip(0), from: host) }
  }

  private func spread(_ lies: [Lie], instead message: PeerMessage, from host: SimulatedHost) {
    let envelope: CommitteeEnvelope = CommitteeEnvelope(epoch: host.epoch)
    for lie in lies {
      if options.epochBlocks > 0 { checker.reads(byzantine: lie.bytes) }
      for target in machines(numbered: Int(lie.to), at: host) {
        carry(envelope.seal(lie.bytes), message, from: host.number, to: target, after: lie.delay)
      }
    }
  }

  private func view(of host: SimulatedHost) -> AdversaryView {
    let victim = hosts.first { $0.isHonest && $0.isUp }
    var view = AdversaryView(
      now: now, wall: host.clock.wall(at: now), view: host.process?.look { $0.consensus.view } ?? 0,
      delay: victim?.process?.look { $0.consensus.currentDelay } ?? Duration64.second, keys: nil, sealingKeys: nil,
      coinKeys: nil, succession: nil)
    // The ceremonies are large, and most adversaries ignore them.
    let attacksCeremonies =
      host.adversary is any LaneForging || host.adversary is HandoverSaboteur || host.adversary is SuccessionForger
    guard attacksCeremonies else { return view }
    host.process?.look { replica in
      view.keys = replica.system.finalKeys.running
      view.sealingKeys = replica.system.finalSealingKeys.ceremony?.state
      view.coinKeys = replica.system.finalCoinKeys.ceremony?.state
      view.succession = replica.system.finalKeys.uncertifiedSuccession
    }
    return view
  }

  /// Puts a message on its link. `message` is what `bytes` encode, for scripts.
  func carry(_ bytes: [UInt8], _ message: PeerMessage, from: Int, to: Int, after delay: Instant = 0) {
    let place = link(from, to)
    guard links[place].isConnected, links[place].cuts == 0 else { return }
    // VER-9
    guard message.minimumVersion <= hosts[to].newestVersion else { return }
    if let isBlocked, isBlocked(from, to, message) { return }
    if heldProof?.takes(message, from: from) == true { return }
    if options.epochBlocks > 0 { electionChecker.sees(bytes, message, from: hosts[from], to: to) }
    var copies = 1
    if !isHealed {
      if options.network.loss > 0, networkRandom.chance(perMille: options.network.loss) { return }
      if options.network.duplication > 0, networkRandom.chance(perMille: options.network.duplication) { copies = 2 }
    }
    for _ in 0..<copies {
      let variation: Instant =
        networkRandom.exponential(links[place].latencyMean, isExact: options.drawsExactTimes)
      let latency = links[place].latencyMin + links[place].lag + variation
      var at = max(now + delay + latency, links[place].cloggedUntil)
      if options.network.isOrdered {
        at = max(at, links[place].lastArrival)
        links[place].lastArrival = at
      }
      let event = QueuedEvent(
        kind: .deliver, host: UInt16(to), from: hosts[from].identity, life: hosts[to].life, bytes: bytes)
      if scheduler?.takes(event, message, from: hosts[from], arrival: at, self) == true { continue }
      queue.push(event, at: at)
    }
  }

  // MARK: Sessions

  func connectSoon(_ a: Int, _ b: Int) {
    schedule(.connect(a, b), after: 2 * links[link(a, b)].latencyMin + Duration64.millisecond)
  }

  func connect(_ a: Int, _ b: Int) {
    guard hosts[a].isUp, hosts[b].isUp, !links[link(a, b)].isConnected, isSession(a, b) else { return }
    guard links[link(a, b)].cuts == 0, links[link(b, a)].cuts == 0 else {
      return schedule(.connect(a, b), after: 300 * Duration64.millisecond)
    }
    links[link(a, b)].isConnected = true
    links[link(b, a)].isConnected = true
    announce(hosts[b], to: hosts[a], after: 0)
    announce(hosts[a], to: hosts[b], after: 0)
  }

  func disconnect(_ a: Int, _ b: Int) {
    guard links[link(a, b)].isConnected else { return }
    links[link(a, b)].isConnected = false
    links[link(b, a)].isConnected = false
    for (end, peer) in [(a, b), (b, a)] where hosts[end].isUp {
      let number = number(of: hosts[peer].identity, at: hosts[end])
      schedule(.disconnected(number), for: hosts[end], after: Duration64.millisecond)
    }
  }
}
