// What disturbs a network, within the bounds that the protocol promises to bear, and how it is healed.

import Consensus
import Gossip
import Ledger
package import Primitives
import Replica

enum Phase {
  case start
  /// Faults, until then.
  case faults
  /// All is healed; finality must return.
  case liveness(Healing)
  case healedForGood
}

/// What has to be reached after healing.
struct Healing {
  var since: Instant
  var view: View
  var height: Height
  var deadline: Instant
  /// Honest nodes whose client was answered since, and those that served a linearizable read.
  var answered: Set<Int> = []
  var served: Set<Int> = []
  var askedAt: Instant
  /// A new block is final at some honest node.
  var hasFinality = false
}

/// How a fault ends.
enum Mend {
  case uncut([Int], resets: Bool)
  case restore(Int)
  case quicken(Int)
}

extension Simulation {
  static let livenessPatience = 10 * Duration64.minute

  func schedulePhases() {
    if options.faultPhase == 0 {
      phase = .faults
      return
    }
    phase = .faults
    isHealed = false
    schedule(.phase, after: options.faultPhase)
    schedule(.fault, after: faultRandom.exponential(options.faultEvery) + Duration64.millisecond)
  }

  func nextPhase() {
    switch phase {
    case .start, .faults: heal()
    case .liveness(let healing): judge(healing)
    case .healedForGood: break
    }
  }

  // MARK: Healing

  func heal() {
    guard options.faultPhase > 0 else { return }
    for host in hosts { misfits.cure(host, self) }
    for fault in open { mend(fault.mend) }
    open.removeAll()
    isHealed = true
    for place in links.indices {
      links[place].cuts = 0
      links[place].cloggedUntil = 0
      links[place].lag = 0
    }
    for host in hosts {
      host.stalledUntil = 0
      host.failsReads = false
      host.failsNextSync = false
      host.failsNextCommit = false
      electionChecker.seesClockJump(of: host, at: now)
      host.clock.skew = min(max(host.clock.skew, -options.clock.skew), options.clock.skew)
      if !host.isUp { restart(host) }
    }
    resting = machineToRest
    if let resting { crash(hosts[resting]) }
    let live = honest.compactMap(\.process)
    let healing = Healing(
      since: now, view: live.map(\.replica.consensus.view).max() ?? 0,
      height: live.map(\.replica.finalHeight).max() ?? 0,
      deadline: now + Self.livenessPatience, askedAt: now)
    phase = .liveness(healing)
    note(.healed)
    report.healings += 1
    sendMarkers()
    schedule(.phase, after: 100 * Duration64.millisecond)
  }

  /// Every other time one machine of those that may fail stays away until finality is back: what the others have must do.
  /// With pruned histories one stays away every time, so that the quorum may need a node that lacks the state (SYNC-2).
  private var machineToRest: Int? {
    guard options.joiners == 0, report.healings % 2 == 1 || stateSync != nil else { return nil }
    let sure = hosts.filter { !$0.isUnsure && $0.process?.replica.lanes.remembersOwnLane == true }
    guard hosts.count - sure.count < options.f else { return nil }
    return sure[Int(report.healings / 2) % sure.count].number
  }

  /// Finality is back at every honest node, and clients are answered; or there is still time.
  private func judge(_ healing: Healing) {
    var healing = healing
    let live = honest.compactMap { host in host.process.map { (host, $0) } }
    // CONS-14: after clocks were set back nobody can propose before one has come to the time of the chain again.
    if let time = checker.finals.last?.timestamp, honest.allSatisfy({ $0.clock.wall(at: now) < time }) {
      healing.view = highestView
    }
    // Views count from when the nodes that need a state have it.
    if stateSync != nil, live.contains(where: { $0.1.replica.isBehind }) { healing.view = highestView }
    if !healing.hasFinality { countViews(since: healing) }
    let isDone =
      live.allSatisfy { host, process in
        process.replica.finalHeight > healing.height && healing.answered.contains(host.number)
          && healing.served.contains(host.number)
      } && !hosts.contains { $0.isHonest && !$0.isUp && $0.number != resting }
    if isDone {
      report.slowestHealing = max(report.slowestHealing, now - healing.since)
      (isHealed, phase) = isEnding ? (true, .healedForGood) : (false, .faults)
      if let resting {
        self.resting = nil
        restart(hosts[resting])
      }
      if isEnding { return }
      schedule(.phase, after: options.faultPhase)
      return schedule(.fault, after: faultRandom.exponential(options.faultEvery) + Duration64.millisecond)
    }
    guard now < healing.deadline else {
      let heights = live.map { "\($0.0.number):\($0.1.replica.finalHeight)/\($0.1.replica.consensus.view)" }.joined(
        separator: " ")
      return violate(
        "finality returns after healing",
        "height was \(healing.height) in view \(healing.view); now (node:height/view) \(heights); "
          + "answered \(healing.answered.sorted()), served \(healing.served.sorted())")
    }
    if now - healing.askedAt >= 5 * Duration64.second {
      healing.askedAt = now
      phase = .liveness(healing)
      sendMarkers()
    } else {
      phase = .liveness(healing)
    }
    schedule(.phase, after: 100 * Duration64.millisecond)
  }

  /// An honest node has made a block final.
  func noteFinality(at height: Height) {
    guard case .liveness(var healing) = phase, !healing.hasFinality, height > healing.height else { return }
    countViews(since: healing)
    report.slowestFinality = max(report.slowestFinality, now - healing.since)
    healing.hasFinality = true
    phase = .liveness(healing)
  }

  private func countViews(since healing: Healing) {
    let allowed = options.viewsToFinality + View(options.adversaries.count) + (resting == nil ? 0 : 3)
    guard highestView > healing.view + allowed else { return }
    violate("finality within \(allowed) views of healing", "from view \(healing.view) to \(highestView)")
  }

  /// A transfer to every honest node that has not answered one since the network healed.
  private func sendMarkers() {
    guard case .liveness(let healing) = phase else { return }
    for host in honest where host.isUp {
      if !healing.answered.contains(host.number) { submitMarker(to: host) }
      if !healing.served.contains(host.number) { readLinearizable(at: host) }
    }
  }

  func readAnswered(by host: SimulatedHost) {
    guard case .liveness(var healing) = phase else { return }
    healing.served.insert(host.number)
    phase = .liveness(healing)
  }

  func markerAnswered(by host: SimulatedHost, since: Instant) {
    guard case .liveness(var healing) = phase, since >= healing.since else { return }
    healing.answered.insert(host.number)
    phase = .liveness(healing)
  }

  // MARK: Faults

  func fault() {
    guard !isHealed else { return }
    for host in hosts where host.adversary?.forgetsVotes == true && host.isUp && faultRandom.below(4) == 0 {
      crash(host)
      schedule(.restart(host.number), after: pause(1, 500))
    }
    schedule(.fault, after: faultRandom.exponential(options.faultEvery) + Duration64.millisecond)
    guard !options.faults.isEmpty else { return }
    let kind = options.faults[Int(faultRandom.below(UInt64(options.faults.count)))]
    if inject(kind) { report.faults[kind, default: 0] += 1 }
  }

  private func randomHost() -> SimulatedHost { hosts[Int(faultRandom.below(UInt64(hosts.count)))] }

  private func pause(_ low: Int64, _ high: Int64) -> Instant { faultRandom.between(low, high) * Duration64.millisecond }

  /// False if the fault does not fit the moment.
  func inject(_ kind: FaultKind) -> Bool {
    let host = randomHost()
    switch kind {
    case .isolateOne: cut(around: [host.number])
    case .isolateLeader: cut(around: machines(of: currentLeader))
    case .halves:
      let side = hosts.indices.filter { _ in faultRandom.below(2) == 0 }
      cut(around: side)
    case .oneWay: cutOneWay(host.number)
    case .clog: clog()
    case .crash:
      guard host.isUp else { return false }
      let isLeader = machines(of: currentLeader).contains(host.number)
      crash(host)
      if isLeader { leaderCrashedIn = highestView }
      schedule(.restart(host.number), after: pause(10, 20_000))
    case .crashAll:
      note(.allCrashed)
      for host in hosts where host.isUp {
        crash(host)
        schedule(.restart(host.number), after: pause(10, 3_000))
      }
    case .stall:
      guard host.isUp else { return false }
      host.stalledUntil = now + pause(50, 5_000)
    case .clockJump:
      electionChecker.seesClockJump(of: host, at: now)
      host.clock.skew += pause(-10_000, 10_000)
    case .failedSync: host.failsNextSync = true
    case .diskFull: host.failsNextCommit = true
    case .bitRot, .lostJournal, .olderDisk: return damage(host, kind)
    case .burst: load.burstUntil = now + pause(200, 5_000)
    case .priceCrash: load.crashPrices(&faultRandom)
    }
    return true
  }

  package var highestView: View { honest.compactMap { $0.process?.replica.consensus.view }.max() ?? 0 }
  private var currentLeader: PublicKey {
    let committee = presentCommittee
    return committee.keys[Int(committee.leader(of: highestView))]
  }

  // MARK: Network

  private func cut(around side: [Int]) {
    let inside = Set(side)
    var cuts: [Int] = []
    for a in hosts.indices {
      for b in hosts.indices where inside.contains(a) != inside.contains(b) { cuts.append(link(a, b)) }
    }
    open(cuts)
  }

  private func cutOneWay(_ number: Int) {
    let isOutgoing = faultRandom.below(2) == 0
    var cuts: [Int] = []
    for peer in hosts.indices where peer != number && faultRandom.below(3) != 0 {
      cuts.append(isOutgoing ? link(number, peer) : link(peer, number))
    }
    open(cuts)
  }

  private func open(_ cuts: [Int]) {
    for place in cuts { links[place].cuts += 1 }
    openFault(.uncut(cuts, resets: faultRandom.below(2) == 0), for: pause(20, 15_000))
  }

  private func clog() {
    let until = now + pause(10, 5_000)
    for place in links.indices where faultRandom.below(4) == 0 {
      links[place].cloggedUntil = max(links[place].cloggedUntil, until)
    }
  }

  func openFault(_ mend: Mend, for span: Instant) {
    faultNumber += 1
    open.append((faultNumber, mend))
    schedule(.mend(faultNumber), after: span)
  }

  func mend(_ number: UInt64) {
    guard let place = open.firstIndex(where: { $0.number == number }) else { return }
    mend(open.remove(at: place).mend)
  }

  private func mend(_ mend: Mend) {
    switch mend {
    case .uncut(let cuts, let resets):
      for place in cuts { links[place].cuts = max(0, links[place].cuts - 1) }
      guard resets else { return }
      for place in cuts {
        let (a, b) = (place / hosts.count, place % hosts.count)
        guard links[place].isConnected else { continue }
        disconnect(a, b)
        connectSoon(a, b)
      }
    case .restore(let number): hosts[number].failsReads = false
    case .quicken(let number): lag(number, by: 0)
    }
  }

  // MARK: Disks

  /// Loss of memory: of at most f nodes at a time, Byzantine ones included.
  private func damage(_ host: SimulatedHost, _ kind: FaultKind) -> Bool {
    guard host.isUp else { return false }
    if kind == .olderDisk, host.snapshot == nil || faultRandom.below(3) == 0 {
      host.snapshot = (host.store.copy(), host.journal, host.secrets)
      return false
    }
    let bearable = options.joiners > 0 ? min(1, options.f) : options.f
    guard !host.isUnsure, hosts.count(where: \.isUnsure) < bearable else {
      guard kind == .bitRot, !host.failsReads else { return false }
      host.failsReads = true
      openFault(.restore(host.number), for: pause(100, 5_000))
      return true
    }
    crash(host)
    host.loseMemory()
    checker.losesMemory(host.identity)
    switch kind {
    case .bitRot: host.rotsAtRestart = true
    case .lostJournal: host.journal.lose()
    default:
      guard let snapshot = host.snapshot else { return false }
      host.snapshot = nil
      host.store = snapshot.store
      host.journal = snapshot.journal
      host.secrets = snapshot.secrets
      note(.olderDisk)
    }
    schedule(.restart(host.number), after: pause(10, 3_000))
    return true
  }
}
