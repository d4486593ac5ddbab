// The steps that scripted elections share: the scheduler's switch, ways to wait for elections, and control over single messages.

import CommitteeKey
import Consensus
import Primitives
import Replica
import Threshold
import Wire

final class ElectionStage: ScriptedRun {
  /// A consensus message as its sender's replica made it.
  struct Transit {
    let message: ConsensusMessage
    let from: SimulatedHost
    let to: SimulatedHost
  }

  enum Fate {
    case passes, lost
    /// It is sent this much later, and the scheduler may still hold it.
    case delayed(Instant)
    /// It arrives after this time, whatever the scheduler would do.
    case forced(Instant)
  }

  /// Virtual seconds without a final block. A reserved view under attack can take 20 of them.
  private static let patience: Int64 = 240

  let simulation: Simulation
  var random: SeededRandom
  /// Decides about each message of an honest node or a twin.
  var network: ((Transit) -> Fate)?
  private var isResending: Bool = false

  var n: Int { simulation.options.validators }
  var f: Int { simulation.options.f }
  /// About one message delay.
  var hop: Instant { simulation.options.network.latencyMin + simulation.options.network.latencyMean }
  var validators: [SimulatedHost] { simulation.honest.filter { $0.process?.replica.index != nil } }
  var coinKey: PublicKey? { front.process?.replica.coinKey?.publicKey }
  var invalidMessages: UInt64 { validators.reduce(0) { $0 + ($1.process?.replica.fallback.invalidMessages ?? 0) } }

  var isAttacking: Bool {
    get { simulation.scheduler?.isSuspended == false }
    set { simulation.scheduler?.isSuspended = !newValue }
  }

  /// The script's owner clears `simulation.isBlocked` when it is done.
  init(_ simulation: Simulation) {
    self.simulation = simulation
    random = SeededRandom(seed: simulation.options.seed).stream(Purpose.electionScripts.rawValue)
    simulation.isBlocked = { [self] from, to, message in intercepts(message, from: from, to: to) }
    isAttacking = false
  }

  private func intercepts(_ message: PeerMessage, from: Int, to: Int) -> Bool {
    guard let network, !isResending, hosts[from].isHonest || hosts[from].adversary is Twin,
      let content: ConsensusMessage = message.consensusContent?.message
    else { return false }
    switch network(Transit(message: content, from: hosts[from], to: hosts[to])) {
    case .passes: return false
    case .lost: break
    case .delayed(let delay):
      isResending = true
      simulation.carry(message.wireBytes, message, from: from, to: to, after: delay)
      isResending = false
    case .forced(let delay):
      simulation.electionChecker.sees(message.wireBytes, message, from: hosts[from], to: to)
      deliver(message.wireBytes, from: hosts[from], to: hosts[to], after: delay)
    }
    return true
  }

  func deliver(_ bytes: [UInt8], from sender: SimulatedHost, to receiver: SimulatedHost, after delay: Instant) {
    let input: Input = .message(from: simulation.number(of: sender.identity, at: receiver), bytes)
    simulation.schedule(input, for: receiver, after: delay)
  }

  // MARK: Waiting

  /// Runs until `isReached`. It violates `rule` if that takes more than `blocks`, or if the chain stalls.
  func wait(_ rule: String, blocks: Height = 300, _ isReached: () -> Bool) throws {
    let limit: Height = simulation.checker.height + blocks
    while !isReached() {
      let height: Height = simulation.checker.height
      try require(height < limit, rule)
      try reach(rule, seconds: Self.patience) { isReached() || simulation.checker.height > height }
    }
  }

  /// Waits until every running honest validator has a share of one coin key, other than `former`.
  func awaitCoin(after former: PublicKey? = nil) throws {
    try wait("ASYNC-9: the validators make a coin key") {
      guard let key: PublicKey = coinKey, key != former else { return false }
      return validators.allSatisfy { $0.coin?.key == key && $0.coin?.hasShare == true }
    }
  }

  /// Attacks until so many more candidates are final.
  func elect(blocks: UInt64) throws {
    isAttacking = true
    try reach("elections make blocks final", more: blocks) { simulation.report.fallback.finalised }
  }

  func reach(_ mark: Mark, times: UInt64 = 1) throws {
    try reach("the scenario reaches \(mark)", more: times) { simulation.report.marks[mark] }
  }

  /// Waits until a counter has grown by `more`. Each step has its own time limit.
  func reach(_ rule: String, more: UInt64, _ count: () -> UInt64) throws {
    let goal: UInt64 = count() + more
    while case let reached = count(), reached < goal {
      try wait(rule) { count() > reached }
    }
  }

  /// Like `wait`, but stops directly after the event that made `isReached` true.
  func interrupt(_ rule: String, when isReached: () -> Bool) throws {
    simulation.advance(until: simulation.now + Self.patience * Duration64.second, done: isReached)
    try pass(milliseconds: 0)
    try require(isReached(), rule)
  }

  // MARK: Faults

  /// The validator restarts at once, with all its secrets but those of the coin.
  func loseCoinShare(of host: SimulatedHost) {
    simulation.crash(host, for: 20 * Duration64.millisecond)
    guard let keeper: ShareKeeper = host.secrets.flatMap({ ShareKeeper(contents: $0) }) else { return }
    _ = keeper.committee.wipe { $0.purpose == KeyPurpose.coin.rawValue }
    host.secrets = keeper.contents
  }
}

extension ConsensusMessage {
  /// The messages of an election, in their order.
  enum Step: CaseIterable {
    case call, candidate, have, ready, share, missing, ballot, stateVote
  }

  var step: Step? {
    switch self {
    case .candidate: .candidate
    case .proposal(let proposal): proposal.header.isCandidate ? .candidate : nil
    case .vote(let vote) where vote.block != nil:
      vote.kind == .fallback ? .ballot : vote.kind == .first ? nil : .stateVote
    case .election(let message):
      switch message.content {
      case .call: .call
      case .have: .have
      case .ready: .ready
      case .share: .share
      case .missing: .missing
      }
    default: nil
    }
  }

  /// Whether it may tell its receiver that a block is final, other than by the fast path.
  var showsFinality: Bool {
    switch self {
    case .vote: step == .stateVote
    case .certificate(let certificate): certificate.kind != .notarization && certificate.kind != .nullification
    case .status: true
    default: false
    }
  }
}
