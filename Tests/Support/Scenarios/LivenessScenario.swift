// Attacks on the rules of docs/spec/protocol/liveness.md. Those rules promise something only while the network is synchronous, so each
// scenario runs on a calm network and adds its own checks to those of `Checker`.

public import Simulator
import Clearing
import Consensus
import Governance
import Ledger
public import Primitives
import Replica
import Sodium
import Threshold

public enum LivenessScenario: CaseIterable, Sendable {
  /// ASYNC-10: two of seven validators stop, and the network keeps a committee's last block and up to 19 more from finality.
  case deadEnd
  /// TUNE-5: f validators vote late.
  case lateVoters
  /// TIME-1: f leaders backdate their blocks.
  case backdating
  /// PACE-1 of docs/spec/protocol/blocks.md: an idle network with prices, which f validators withhold under odd seeds.
  case withheldPrices
  /// CONS-16: one of four validators gets too few votes to form any certificate.
  case withheldVotes
  /// PACE-2: with one of four validators stopped, each order's block is notarised and cannot become final by its own votes.
  case missedFinality

  /// The seed chooses the committee's size or the length of the dead end. No violation is what is expected.
  public func run(seed: UInt64, version: ProtocolVersion = newestProtocolVersion) -> SimulationReport {
    var options = options(seed: seed)
    options.version = version
    let simulation: Simulation = Simulation(options)
    switch self {
    case .deadEnd: DeadEnd(simulation, length: 1 + seed % 20).run()
    case .lateVoters: watchDelay(simulation)
    case .backdating: watchTimestamps(simulation)
    case .withheldPrices: watchPrices(simulation)
    case .withheldVotes: withholdVotes(simulation)
    case .missedFinality: spoilFinality(simulation)
    }
    return simulation.finish()
  }

  private func options(seed: UInt64) -> SimulationOptions {
    let validators: Int =
      switch self {
      case .deadEnd: 7
      case .withheldVotes, .missedFinality: 4
      case .lateVoters, .backdating, .withheldPrices: 4 + Int(seed % 6)
      }
    var options: SimulationOptions = .calm(seed: seed, validators: validators)
    options.network.latencyMean = Duration64.millisecond / 2
    options.network.isOrdered = false
    options.clock.skew = Duration64.millisecond
    (options.load.rate, options.load.reads, options.load.oracleEvery) = (0, 0, 0)
    let faulty: [Int] = (0..<options.f).map { 2 * $0 + 1 }
    switch self {
    case .deadEnd: (options.joiners, options.epochBlocks, options.heartbeat) = (1, 64, 20 * Duration64.millisecond)
    case .lateVoters: options.adversaries = faulty.map { AdversaryAssignment(validator: $0, kind: .lateVoter) }
    case .backdating:
      options.adversaries = faulty.map { AdversaryAssignment(validator: $0, kind: .backdatingLeader) }
      // A parent must be more than 2 s old for its child to be late.
      options.heartbeat = 3 * Duration64.second
    case .withheldPrices:
      options.load.oracleEvery = Duration64.second
      options.load.withholdingPrices = seed % 2 == 1 ? Set(faulty) : []
      // So that no heartbeat orders prices that would otherwise wait.
      options.heartbeat = 3 * Duration64.second
    case .withheldVotes:
      options.adversaries = [AdversaryAssignment(validator: 1, kind: .voteWithholder)]
      options.heartbeat = 3 * Duration64.second
    case .missedFinality: options.heartbeat = 3 * Duration64.second
    }
    return options
  }

  /// Validator 1 keeps its votes from validator 0, and the network loses those of validator 2.
  private func withholdVotes(_ simulation: Simulation) {
    simulation.begin()
    simulation.advance(until: 20 * Duration64.second)
    simulation.isBlocked = { from, to, message in
      if case .consensus(.vote) = message { from == 2 && to == 0 } else { false }
    }
    for _ in 0..<12 {
      requireOrder(within: 300 * Duration64.millisecond, "CONS-16: who lacks a certificate is sent one", simulation)
    }
    simulation.isBlocked = nil
  }

  private func spoilFinality(_ simulation: Simulation) {
    simulation.begin()
    simulation.advance(until: 20 * Duration64.second)
    simulation.crash(simulation.hosts[3])
    for _ in 0..<12 {
      let height: Height = simulation.checker.height + 1
      simulation.isBlocked = { [unowned simulation] _, to, message in
        DeadEnd.withholds(message, from: simulation.hosts[to], at: height..<height + 1)
      }
      requireOrder(within: Duration64.second, "PACE-2: a block that is not final gets a child", simulation)
    }
    simulation.isBlocked = nil
  }

  /// Gives validator 0 a transaction, which has to be final there after `time`.
  private func requireOrder(within time: Instant, _ rule: String, _ simulation: Simulation) {
    let host: SimulatedHost = simulation.hosts[0]
    let bytes: [UInt8] = simulation.transaction(by: host.signer, [.approveChange(1)])
    simulation.submit(bytes, to: host)
    simulation.advance(until: simulation.now + time)
    let hash: Digest = Blake2b.hash(bytes)
    if !simulation.checker.finals.prefix(Int(host.toldHeight)).contains(where: { $0.transactions.contains(hash) }) {
      simulation.violate(rule, "height \(host.toldHeight)")
    }
  }

  /// Once every leader has had three turns, D is within ten times the links' latency at every honest node.
  private func watchDelay(_ simulation: Simulation) {
    let bound: Instant = 10 * simulation.options.network.latencyMin
    simulation.begin()
    for second in stride(from: 3 * simulation.options.validators, through: 60, by: 1) {
      simulation.advance(until: Instant(second) * Duration64.second)
      for host in simulation.honest {
        guard let delay = host.process?.replica.consensus.measuredDelay, delay > bound else { continue }
        return simulation.violate("TUNE-5: faulty validators do not inflate D", "node \(host.number): \(delay) ns")
      }
    }
  }

  /// Once the group key exists, each round takes one block, and its price is in force half a round after it was observed.
  private func watchPrices(_ simulation: Simulation) {
    simulation.begin()
    var before: Height?
    for second in 15..<45 {
      simulation.advance(until: Instant(second) * Duration64.second + 600 * Duration64.millisecond)
      guard let host = simulation.honest.first, let replica = host.process?.replica else { continue }
      let round: Round = replica.clearing.round(at: host.clock.wall(at: simulation.now - 500 * Duration64.millisecond))
      if replica.clearing.market.oracle.tables.feeds[FeedKey(0)]?.round != round {
        return simulation.violate("PACE-1: prices do not wait for a validator that withholds its own", "round \(round)")
      }
      if let before, replica.finalHeight != before + 1 {
        return simulation.violate(
          "PACE-2: a round takes one block", "\(replica.finalHeight - before) in round \(round)")
      }
      before = replica.finalHeight
    }
  }

  /// A block is notarised within milliseconds here, so one that is more than 2 s old by then was backdated.
  private func watchTimestamps(_ simulation: Simulation) {
    var seen: Set<Digest> = []
    simulation.isBlocked = { [unowned simulation] from, _, message in
      let host: SimulatedHost = simulation.hosts[from]
      // CONS-16: a block that an honest validator first-voted for may never appear in a certificate on the wire.
      let named: Digest? =
        switch message {
        case .consensus(.certificate(let certificate)): certificate.block
        case .consensus(.vote(let vote)) where vote.kind == .first: vote.block
        default: nil
        }
      guard host.isHonest, let block = named, seen.insert(block).inserted,
        let header = host.process?.replica.consensus.proposal(block)?.header
      else { return false }
      let age: Timestamp = host.clock.wall(at: simulation.now) - header.timestamp
      if age > 2 * Duration64.second {
        simulation.violate("TIME-1: no backdated block is notarised", "view \(header.view): \(age) ns old")
      }
      return false
    }
    simulation.begin()
    simulation.advance(until: simulation.options.duration)
  }
}

/// Adds a validator, and keeps the blocks around the hand-over from becoming final by their own votes.
private struct DeadEnd {
  private static let patience: Instant = 300 * Duration64.second
  private let simulation: Simulation
  private let length: Height

  init(_ simulation: Simulation, length: Height) {
    self.simulation = simulation
    self.length = length
  }

  private var replica: Replica? { simulation.hosts[0].process?.replica }

  private var hasSharesForSuccessors: Bool {
    guard let schedule = replica?.keySchedule else { return false }
    return schedule.successors != nil && schedule.pending != nil
  }

  private var standing: String {
    let consensus: Consensus? = replica?.consensus
    return
      "height \(simulation.checker.height), view \(consensus?.view ?? 0), final view \(consensus?.lastFinalView ?? 0), "
      + "D \(consensus?.currentDelay ?? 0) ns"
  }

  func run() {
    let hosts: [SimulatedHost] = simulation.hosts
    let joiner: Validator = Validator(name: "joiner", key: hosts[7].signer.publicKey, host: "joiner", port: 1)
    simulation.begin()
    guard reach("a group key", { replica?.groupKey != nil }) else { return }
    order(.proposeChange(.add(joiner)), by: hosts[0])
    guard reach("a proposed change", { replica?.clearing.changes.isEmpty == false }) else { return }
    let proof = hosts[0].rules.changesValidatorsPromptly ? HeldProof(of: hosts[7], in: simulation) : nil
    for host in hosts[1..<7] { order(.approveChange(1), by: host) }
    guard reach("new shares", { proof?.isAwaited(at: hosts[0]) ?? hasSharesForSuccessors }) else { return }
    // From version 5 the last block is the one that orders the proof, which shows only when it is executed.
    let epoch: Height = simulation.options.epochBlocks
    let earliest = proof == nil ? (simulation.checker.height / epoch + 1) * epoch : simulation.checker.height + 1
    var last = earliest
    for host in hosts[5...6] { simulation.crash(host) }
    simulation.isBlocked = { [unowned simulation = simulation, length = length] from, to, message in
      Self.check(message, from: simulation.hosts[from], simulation)
      if proof != nil, case .consensus(.proposal(let proposal)) = message {
        last = Self.lastHeight(below: proposal.header, at: simulation.hosts[from]) ?? proposal.header.height
      }
      // Void blocks follow each other at the speed of the network, so a bound in time alone would admit thousands.
      if case .consensus(.proposal(let proposal)) = message, proposal.header.height > last + length + 20,
        simulation.checker.height < last
      {
        simulation.violate("ASYNC-10: a void block makes the last block final", "height \(proposal.header.height)")
      }
      return Self.withholds(message, from: simulation.hosts[to], at: earliest..<max(earliest, last + length))
    }
    proof?.release()
    _ = reach("ASYNC-10: the next committee takes over") { simulation.checker.finals.last?.epoch == 1 }
    if proof != nil { last = Height(simulation.checker.finals.count { $0.epoch == 0 }) }
    guard simulation.report.violations.isEmpty, let block = simulation.checker.entry(at: last) else { return }
    let facts: ViewFacts? = simulation.checker.facts[Checker.ViewKey(epoch: 0, view: block.view)]
    if block.epoch != 0 || simulation.checker.entry(at: last + 1)?.epoch != 1 || facts?.isFinalByItself != false {
      simulation.violate("the scenario meets a last block that is not final", "height \(last)")
    }
  }

  /// The height of the committee's last block, if `host` knows that it is an ancestor of `header`.
  private static func lastHeight(below header: Header, at host: SimulatedHost) -> Height? {
    guard let consensus = host.process?.replica.consensus, let last = consensus.lastBlock(atOrBelow: header.parentHash)
    else { return nil }
    return consensus.proposal(last.hash)?.header.height
  }

  /// One of the five remaining validators gets the proposal only after its first vote, so four at most send Finalize.
  static func withholds(_ message: PeerMessage, from host: SimulatedHost, at heights: Range<Height>) -> Bool {
    guard case .consensus(.proposal(let proposal)) = message, heights.contains(proposal.header.height),
      host.number == (proposal.header.leader == 0 ? 1 : 0)
    else { return false }
    return (host.process?.replica.consensus.highestVotedView ?? 0) < proposal.header.view
  }

  /// A vote for a void block counts for the order alone.
  private static func check(_ message: PeerMessage, from host: SimulatedHost, _ simulation: Simulation) {
    func isVoid(_ block: Digest?) -> Bool {
      guard let block, let last = host.process?.replica.consensus.lastBlock(atOrBelow: block) else { return false }
      return last.hash != block
    }
    switch message {
    case .consensus(.vote(let vote)) where (vote.kind == .attest || !vote.frostShare.isEmpty) && isVoid(vote.block):
      simulation.violate("ASYNC-10: a void block gets no Attest and no share", "view \(vote.view)")
    case .consensus(.certificate(let certificate)) where certificate.kind == .state && isVoid(certificate.block):
      simulation.violate("ASYNC-10: a void block has no state certificate", "view \(certificate.view)")
    default: break
    }
  }

  private func order(_ action: Action, by host: SimulatedHost) {
    simulation.submit(simulation.transaction(by: host.signer, [action]), to: host)
  }

  /// Runs until `isReached`, which is asked every 10 ms. Not reaching it in time is a violation of `rule`.
  private func reach(_ rule: String, _ isReached: () -> Bool) -> Bool {
    let deadline: Instant = simulation.now + Self.patience
    while simulation.report.violations.isEmpty, !isReached() {
      if simulation.now >= deadline { simulation.violate(rule, standing) }
      simulation.advance(until: simulation.now + 10 * Duration64.millisecond)
    }
    return simulation.report.violations.isEmpty
  }
}
