// One iteration of a simulated host's event loop, in the steps of the node's `ReplicaHost.turn`.

import Clearing
import Consensus
import Gossip
import Primitives
import Replica

/// The replica is stepped at the start of a stretch of work, and what it sends leaves at the end.
struct Turn {
  /// As in `ReplicaHost`.
  private static let longCheckBytes: Int = 8 << 10
  /// Answers share an event, which keeps large blocks cheap to simulate.
  private static let answersAtOnce: Int = 8
  /// A validator makes one share of a coin and checks f + 1. In units of threshold signing, as measured.
  private static let coinShareWork: (made: Int, checked: Int) = (8, 4)

  private let machine: Machine
  private let simulation: Simulation
  private let options: CostOptions
  /// A fault may crash the process in the middle of a stage.
  private let life: UInt32

  init(machine: Machine, simulation: Simulation, options: CostOptions) {
    self.machine = machine
    self.simulation = simulation
    self.options = options
    life = machine.host.life
  }

  private var host: SimulatedHost { machine.host }
  private var isAlive: Bool { host.life == life }
  private var moment: Moment { host.moment(at: simulation.now) }

  /// Does the next stretch of work. Returns how long it takes, or nil when the turn is over.
  func proceed() -> Instant? {
    machine.isInTurn = true
    defer { (machine.isInTurn, machine.debt) = (false, 0) }
    if machine.memory.mustTransmit {
      transmit()
      if machine.debt > 0, machine.memory.stage == .finish || !machine.memory.answering.isEmpty { return machine.debt }
    }
    if !machine.memory.answering.isEmpty {
      answer()
      return isAlive ? machine.debt : nil
    }
    guard let next = runStage(), isAlive else { return nil }
    (machine.memory.stage, machine.memory.mustTransmit) = (next, true)
    swap(&machine.memory.packets, &machine.memory.leavingPackets)
    swap(&machine.memory.answers, &machine.memory.leavingAnswers)
    return machine.debt
  }

  /// Returns the stage that follows.
  private func runStage() -> Machine.Stage? {
    switch machine.memory.stage {
    case .begin: return machine.memory.isTurnDue && !isStalled() ? begin() : nil
    case .check: return checkAndSettle()
    case .execute: return execute()
    case .finish:
      machine.memory.stage = .begin
      if !machine.memory.checks.isEmpty { machine.memory.isTurnDue = true }
      return nil
    }
  }

  /// A stalled process takes nothing from its inbox until a timer wakes it.
  private func isStalled() -> Bool {
    guard simulation.now < host.stalledUntil else { return false }
    machine.memory.isTurnDue = false
    if machine.memory.sleepsUntil != host.stalledUntil {
      machine.memory.sleepsUntil = host.stalledUntil
      simulation.schedule(.tick, for: host, after: host.stalledUntil - simulation.now)
    }
    return true
  }

  private func begin() -> Machine.Stage {
    machine.memory.isTurnDue = false
    guard !machine.memory.inbox.isEmpty || !machine.memory.checks.isEmpty else { return .finish }
    charge(.turn)
    acceptInputs()
    return machine.memory.checkBytes >= Self.longCheckBytes ? .check : checkAndSettle()
  }

  private func checkAndSettle() -> Machine.Stage {
    if !machine.memory.checks.isEmpty { acceptChecks() }
    guard host.process?.replica.hasBlockToExecute == true else { return execute() }
    step { $0.settleWithoutExecuting(at: moment, into: &$1) }
    return .execute
  }

  private func acceptInputs() {
    var inputs: [Input] = []
    inputs.reserveCapacity(machine.memory.inbox.count)
    for (input, numbering) in machine.memory.inbox where numbering == host.numbering || !input.namesPeer {
      inputs.append(input)
    }
    machine.memory.inbox.removeAll(keepingCapacity: true)
    chargeReceiving(inputs)
    let lastSubmission: Int? = inputs.lastIndex { if case .submit = $0 { true } else { false } }
    let now: Moment = moment
    step { replica, effects in
      let committee: Epoch = replica.committee.epoch
      for (place, input) in inputs.enumerated() where !input.namesPeer || replica.committee.epoch == committee {
        if case .submit(let bytes, let checked, let ticket, _) = input {
          let submission: Input = .submit(bytes: bytes, checked, ticket: ticket, isMoreComing: place != lastSubmission)
          replica.accept(submission, at: now, into: &effects)
        } else {
          replica.accept(input, at: now, into: &effects)
        }
      }
      replica.endInputs(at: now, into: &effects)
    }
  }

  private func chargeReceiving(_ inputs: [Input]) {
    var (messages, bytes, submissions, reads): (Int, Int, Int, Int) = (0, 0, 0, 0)
    for input in inputs {
      switch input {
      case .message(_, let message): (messages, bytes) = (messages + 1, bytes + message.count)
      case .submit: submissions += 1
      case .read: reads += 1
      default: break
      }
    }
    charge(.socketRead, machine.memory.senders.count)
    charge(.signatureReceived, machine.memory.signatures)
    machine.memory.senders.removeAll(keepingCapacity: true)
    machine.memory.signatures = 0
    charge(.messageReceived, messages)
    charge(.byte, bytes)
    charge(.request, submissions + reads)
    charge(.response, reads)
    charge(.check, min(1, submissions))
    charge(.transactionChecked, submissions)
  }

  private func acceptChecks() {
    let checks: [(batch: Digest, inputs: [TransactionInput])] = machine.memory.checks
    let before: Instant = machine.debt
    charge(.check, checks.count)
    charge(.transactionChecked, machine.memory.checkCount)
    host.process?.replica.noteVerification(of: machine.memory.checkCount, took: machine.debt - before)
    machine.memory.checks = []
    (machine.memory.checkCount, machine.memory.checkBytes) = (0, 0)
    step { replica, effects in
      for (batch, inputs) in checks { replica.accept(.verified(batch: batch, inputs), at: moment, into: &effects) }
    }
  }

  private func execute() -> Machine.Stage {
    step { $0.settle(at: moment, into: &$1) }
    return .finish
  }

  /// Runs `body` on the replica, charges what it executed and signed, and performs its effects.
  private func step(_ body: (inout Replica, inout [Effect]) -> Void) {
    guard isAlive, let process = host.process else { return }
    var effects: [Effect] = []
    let before: Replica.Counters.Executed = process.replica.counters.executed
    process.replica.noteJournal(bytes: host.journal.size, taken: host.gate.taken, durable: host.gate.durable)
    body(&process.replica, &effects)
    let after: Replica.Counters.Executed = process.replica.counters.executed
    if after.blocks != before.blocks {
      let blocks: Int = Int(after.blocks - before.blocks)
      charge(.block, blocks)
      charge(.thresholdSigner, blocks * process.replica.committee.n)
      charge(.transactionExecuted, Int(after.transactions - before.transactions))
      charge(.action, Int(after.actions - before.actions))
    }
    guard !effects.isEmpty else { return }
    charge(.signatureMade, effects.count(where: \.carriesNewSignature))
    if effects.contains(where: \.releasesCoinShare) {
      let checked: Int = process.replica.committee.f + 1
      charge(.thresholdSigner, Self.coinShareWork.made + checked * Self.coinShareWork.checked)
    }
    simulation.perform(effects, host)
  }

  /// Begins the journal's write, and writes once to each peer. The answers to clients follow.
  private func transmit() {
    simulation.beginWrite(host)
    let packets: [Packet] = machine.memory.leavingPackets
    machine.memory.answering = machine.memory.leavingAnswers[...]
    (machine.memory.leavingPackets, machine.memory.leavingAnswers, machine.memory.mustTransmit) = ([], [], false)
    guard !packets.isEmpty else { return }
    // Starting after this host spreads the disadvantage of being written to last.
    let count: Int = simulation.hosts.count
    for offset in 1...count { write(packets, to: (host.number + offset) % count) }
  }

  private func answer() {
    machine.isAnswering = true
    defer { machine.isAnswering = false }
    let answers: ArraySlice<Effect> = machine.memory.answering.prefix(Self.answersAtOnce)
    machine.memory.answering = machine.memory.answering.dropFirst(answers.count)
    charge(.response, answers.count)
    for answer in answers where isAlive { simulation.release(answer, host) }
  }

  private func write(_ packets: [Packet], to peer: Int) {
    var (messages, bytes): (Int, Int) = (0, 0)
    for packet in packets where packet.to == peer { (messages, bytes) = (messages + 1, bytes + packet.bytes.count) }
    guard messages > 0 else { return }
    charge(.socketWrite)
    charge(.messageSent, messages)
    charge(.byte, bytes)
    let wireBytes: Int64 = Uplink.wireBytes(forPayload: bytes)
    machine.usage.bytesSent += wireBytes
    let left: Instant = machine.uplink.send(
      wireBytes, at: simulation.now + machine.debt, bytesPerSecond: options.uplinkBytesPerSecond)
    let link: Link = simulation.links[simulation.link(host.number, peer)]
    let jitter: Instant = simulation.networkRandom.exponential(link.latencyMean, isExact: true)
    for packet in packets where packet.to == peer {
      simulation.launch(
        packet.bytes, packet.message, from: host.number, to: peer, after: packet.delay + left - simulation.now,
        jitter: jitter)
    }
  }

  private func charge(_ work: Work, _ count: Int = 1) { machine.charge(work, count, options) }
}

extension Effect {
  /// A message that is sent again counts again, which is rare on a healthy network.
  fileprivate var carriesNewSignature: Bool {
    switch self {
    case .broadcast(let message), .send(_, let message): message.isSignedBySender
    default: false
    }
  }

  fileprivate var releasesCoinShare: Bool {
    guard case .broadcast(let message) = self, case .election(let election)? = message.consensusContent?.message,
      case .share = election.content
    else { return false }
    return true
  }
}

extension PeerMessage {
  fileprivate var isSignedBySender: Bool {
    switch self {
    case .consensus(.vote), .consensus(.proposal), .lane(.batch), .lane(.ack): true
    case .consensus(.candidate): true
    case .consensus(.election(let election)): if case .call = election.content { true } else { false }
    case .bound(_, let message): message.isSignedBySender
    default: false
    }
  }

  /// The validators' signatures that its receiver may have to verify.
  var signatureCount: Int {
    switch self {
    case .consensus(.certificate(let certificate)): certificate.entries.count
    case .consensus(.candidate(let candidate)): 1 + candidate.calls.count
    case .lane(.proof(let proof)): proof.vouchers.count
    case .lane(.batches(let batches)): batches.count
    case .bound(_, let message): message.signatureCount
    default: isSignedBySender ? 1 : 0
    }
  }
}
