// The scripts of `ElectionScenario` in which machines, keys or links fail. Each begins while elections are under way.

import Consensus
import Primitives
import Replica
import Sodium

struct ElectionFaults {
  private let stage: ElectionStage
  private var simulation: Simulation { stage.simulation }

  init(_ stage: ElectionStage) { self.stage = stage }

  // MARK: Byzantine validators

  /// Waits for views in which an honest validator first-voted for a block although others held an election.
  func awaitSplitBallots() throws {
    var (elected, voted): (Set<View>, Set<View>) = ([], [])
    stage.network = { transit in
      switch transit.message {
      case .candidate(let candidate): elected.insert(candidate.proposal.header.view)
      case .vote(let vote) where vote.kind == .first && vote.block != nil: voted.insert(vote.view)
      default: break
      }
      return .passes
    }
    // The scheduler would keep the ordinary header from everybody.
    for _ in 0..<2 {
      let leaders: [PublicKey] = stage.hosts.filter { !$0.isHonest }.map(\.signer.publicKey)
      let before: Int = elected.intersection(voted).count
      try stage.wait("an ordinary header splits an election") {
        let view: View = simulation.highestView
        let leader: PublicKey = simulation.committee.keys[Int(simulation.committee.leader(of: view))]
        stage.isAttacking = !(leaders.contains(leader) && elected.contains(view))
        return elected.intersection(voted).count > before
      }
      try stage.elect(blocks: 1)
    }
    stage.network = nil
  }

  /// While an election lacks its coin, one validator is flooded twice. The second, larger flood may add nothing to what it holds.
  func flood() throws {
    let (faulty, victim): (SimulatedHost, SimulatedHost) = (stage.hosts[1], stage.hosts[0])
    guard let flooder: ElectionFlooder = faulty.adversary as? ElectionFlooder else { return }
    var isStuck: Bool = false
    stage.network = { transit in
      guard case .election(let message) = transit.message, transit.message.step == .ready else { return .passes }
      isStuck = isStuck || message.view == victim.process?.replica.consensus.view
      return .lost
    }
    try stage.pass(milliseconds: 1_000)
    isStuck = false
    try stage.interrupt("an election waits for its coin") { isStuck }
    // The scheduler lets go of what it holds, so that nothing but the flood arrives later.
    stage.isAttacking = false
    var sizes: [Int] = []
    let counted: UInt64 = stage.invalidMessages
    for rounds in [400, 1_200] {
      for lie in flooder.flood(rounds: rounds, to: victim.identity) {
        stage.deliver(lie.bytes, from: faulty, to: victim, after: 0)
      }
      try stage.pass(milliseconds: 1_000)
      sizes.append(victim.process.map { Footprint.of($0.replica.consensus) } ?? 0)
    }
    try stage.require(sizes[0] > 1_000 && sizes[1] <= sizes[0] + 1_000, "a flood takes bounded memory", "\(sizes)")
    try stage.require(stage.invalidMessages > counted, "invalid election messages are counted")
    stage.network = nil
  }

  // MARK: Crashes

  func crashTolerated() {
    for host in stage.hosts[stage.n - stage.f..<stage.n] { simulation.crash(host) }
  }

  /// With its journal, the validator returns to the same election in half of the cases, and always after its candidate.
  func crashAtEachStep(losesJournal: Bool) throws {
    for step in ConsensusMessage.Step.allCases {
      let victim: SimulatedHost = stage.random.element(of: stage.validators) ?? stage.front
      var isDue: Bool = false
      stage.network = { transit in
        let isRelayed: Bool = transit.message.proposedHeader.map { $0.leader != victim.identity } ?? false
        if transit.from === victim, transit.message.step == step, !isRelayed { isDue = true }
        return .passes
      }
      try stage.interrupt("a validator reaches the step \(step)") { isDue }
      simulation.crash(victim, for: stage.random.between(10, 400) * Duration64.millisecond)
      if losesJournal {
        victim.loseMemory()
        simulation.checker.losesMemory(victim.identity)
        victim.journal.lose()
      } else if step == .candidate || stage.random.below(2) == 0 {
        stage.network = { $0.message.step == .share ? .lost : .passes }
        try stage.pass(milliseconds: 5_000)
      }
      stage.network = nil
      try stage.wait("a validator recovers") { victim.isUp && !victim.isUnsure }
      try stage.elect(blocks: 1)
    }
  }

  func restartBeforeReady() throws {
    for _ in 0..<3 {
      var proposers: [View: Set<Int>] = [:]
      stage.network = { transit in
        if case .candidate(let candidate) = transit.message, candidate.proposal.header.leader == transit.from.identity {
          proposers[candidate.proposal.header.view, default: []].insert(transit.from.number)
        }
        return transit.message.step == .ready ? .lost : .passes
      }
      // An election that is past this step may end first.
      try stage.wait("every validator proposes") {
        proposers[simulation.highestView]?.count == stage.n
      }
      for host in stage.hosts { simulation.crash(host, for: stage.random.between(10, 2_000) * Duration64.millisecond) }
      stage.network = nil
      try stage.elect(blocks: 2)
    }
  }

  /// Random faults, until the run's duration is over.
  func storm() throws {
    simulation.options.faultPhase = stage.random.between(15, 30) * Duration64.second
    // Views that the attack spoiled before a healing still count towards the timeouts after it.
    simulation.options.viewsToFinality = 24
    simulation.schedulePhases()
    try stage.pass(milliseconds: simulation.options.duration / Duration64.millisecond)
  }

  // MARK: Keys

  /// f+1 validators hear of each final block only after the next election's coin, so they use the old key once more.
  func renewInMidElection() throws {
    let former: PublicKey? = stage.coinKey
    let (f, hop): (Int, Instant) = (stage.f, stage.hop)
    stage.network = { $0.message.showsFinality && $0.to.number <= f ? .delayed(8 * hop) : .passes }
    stage.loseCoinShare(of: stage.hosts[stage.n - 1])
    try stage.awaitCoin(after: former)
    try stage.elect(blocks: 1)
    stage.network = nil
  }

  /// Those who still wait are too few to call an election. No progress is claimed under attack until there is a new key.
  func loseMostShares() throws {
    let former: PublicKey? = stage.coinKey
    crashTolerated()
    for host in stage.hosts[stage.f..<stage.n - stage.f] { stage.loseCoinShare(of: host) }
    try stage.pass(milliseconds: 5_000)
    stage.isAttacking = false
    try stage.awaitCoin(after: former)
  }

  /// A renewal that left the unreachable validator out would let the reporter take two shares away.
  func renewWithoutHolder() throws {
    let slow: SimulatedHost = stage.hosts[0]
    stage.isAttacking = false
    simulation.lag(slow.number, by: 15 * Duration64.second)
    stage.loseCoinShare(of: stage.hosts[stage.n - 1])
    try stage.pass(milliseconds: 15_000)
    simulation.lag(slow.number, by: 0)
    let height: Height = simulation.checker.height
    try stage.reach("a validator catches up") { slow.toldHeight >= height }
    try stage.require(slow.coin?.hasShare == true, "ASYNC-9: a renewal leaves no holder out")
    crashTolerated()
  }

  // MARK: Validators that disagree

  /// A key with reports is renewed once an hour, so the second loss lasts.
  func proposeWithoutShares() throws {
    let former: PublicKey? = stage.coinKey
    stage.isAttacking = false
    stage.loseCoinShare(of: stage.hosts[0])
    try stage.awaitCoin(after: former)
    for host in stage.hosts[..<stage.f] { stage.loseCoinShare(of: host) }
    try stage.elect(blocks: 2)
    try stage.reach(.electionBesideHeader, times: 2)
    showHeadersUnevenly()
    try stage.reach(.electionBesideHeader, times: 3)
    try stage.elect(blocks: 1)
    stage.network = nil
  }

  /// f+p validators get an ordinary header when it is late (CONS-14), and the others once the candidates are out. The coin comes
  /// after all that. The late ones are one too few for a fallback to nullify (CONS-9).
  private func showHeadersUnevenly() {
    let firstLate: Int = stage.n - stage.f - Checker.Sizes(n: stage.n).p
    let hop: Instant = stage.hop
    var proposedAt: [View: Instant] = [:]
    stage.network = { [simulation, f = stage.f] transit in
      func wait(_ span: Instant, in view: View) -> Instant? {
        proposedAt[view].map { max(hop, $0 + span - simulation.now) }
      }
      switch transit.message {
      case .proposal(let proposal) where !proposal.header.isCandidate && Int(proposal.header.leader) < f:
        let view: View = proposal.header.view
        if proposedAt[view] == nil { proposedAt[view] = simulation.now }
        let span: Instant = transit.to.number >= firstLate ? 2_200 * Duration64.millisecond : 12 * hop
        return wait(span, in: view).map { .forced($0) } ?? .passes
      case .election(let message) where transit.message.step == .share:
        return wait(3 * Duration64.second, in: message.view).map { .delayed($0) } ?? .passes
      default: return .passes
      }
    }
  }

  /// From f+1 to n-1 validators lose their shares, so that only the others prefer an election. Each loss retires the key.
  func splitPreference() throws {
    for losers in stage.f + 1..<stage.n {
      let former: PublicKey? = stage.coinKey
      var isSplit: Bool = false
      stage.network = { transit in
        guard case .election(let message) = transit.message, case .call = message.content else { return .passes }
        let view: View? = transit.to.process?.replica.consensus.view
        if view == message.view, transit.to.process?.replica.consensus.isInFallback == false { isSplit = true }
        return .passes
      }
      for host in stage.hosts[..<losers] { stage.loseCoinShare(of: host) }
      try stage.wait("validators disagree about an election") { isSplit }
      try stage.pass(milliseconds: 3_000)
      (stage.network, stage.isAttacking) = (nil, false)
      try stage.awaitCoin(after: former)
      try stage.elect(blocks: 1)
    }
  }

  /// f+1 Missing are too few to nullify a view, and Q are enough.
  func delayCandidates() throws {
    for late in [stage.f + 1, stage.n - 1] {
      var leaders: Set<View> = []
      stage.network = { transit in
        if case .election(let message) = transit.message, case .missing(leader: 0) = message.content {
          leaders.insert(message.view)
        }
        guard let header: Header = transit.message.proposedHeader, header.isCandidate, header.leader == 0 else {
          return .passes
        }
        return transit.to.number <= late ? .delayed(2 * Duration64.second) : .forced(Duration64.millisecond)
      }
      try stage.reach("a delayed candidate is elected", more: late > stage.f + 1 ? 1 : 2) { UInt64(leaders.count) }
      try stage.elect(blocks: 1)
    }
    try stage.require(simulation.report.marks[.electionNullified] > 0, "ASYNC-6: Q Missing nullify a view")
    stage.network = nil
  }
}

/// Counts the values and bytes that a value holds, by reflection.
private enum Footprint {
  static func of(_ value: Any) -> Int {
    if let bytes = value as? [UInt8] { return bytes.count }
    // The simulator's coins share a cache.
    if value is any LeaderCoin { return 1 }
    return Mirror(reflecting: value).children.reduce(1) { $0 + of($1.value) }
  }
}
