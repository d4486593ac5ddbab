// The scripts of `ElectionScenario` in which other systems have to work while blocks come from elections.

import Clearing
import Consensus
import Governance
import Ledger
import Primitives
import Replica
import SealQueue
import Sodium
import Threshold

struct ElectionWorkloads {
  private let stage: ElectionStage
  private var simulation: Simulation { stage.simulation }

  init(_ stage: ElectionStage) { self.stage = stage }

  /// Not every final block is a candidate: a reserved view's block may be notarised despite the attack.
  private func hasCandidate(in heights: ClosedRange<Height>) -> Bool {
    heights.contains { simulation.checker.entry(at: $0)?.isCandidate == true }
  }

  /// The secrecy and barrier checkers watch. Only the workload's own envelopes would be too few while prices are stale.
  func sealOrders() throws {
    guard let run: SealedRun = simulation.sealed else { return }
    let prober: Signer = simulation.identities.prober
    for _ in 0..<4 {
      try stage.reach("SEAL-1: the validators make a sealing key") { run.key(at: stage.front) != nil }
      let plain: Transaction = simulation.unsigned(by: prober, [.cancel(.all)], lifetime: 2 * Duration64.minute)
      let envelope: MadeEnvelope = run.envelopes.seal(plain, to: run.key(at: stage.front) ?? .zero, by: prober)
      simulation.submit(envelope.bytes, to: stage.front)
      try stage.wait("an envelope gets a receipt") {
        run.chain.receipts[envelope.hash] != nil
      }
      let opened: Height? = run.chain.receipts[envelope.hash]?.sealed?.openedHeight
      try stage.require(opened.map { hasCandidate(in: $0 - 2...$0) } == true, "a batch opens during elections")
    }
    try stage.require(simulation.report.marks[.finalBatchRead] > 0, "the secrecy checker reads a final batch")
  }

  /// The change is decided, the keys are made and the committee is handed over under attack.
  func addValidator(withholdsFinality: Bool) throws {
    let joiner = stage.hosts[stage.n]
    let isPrompt = joiner.rules.changesValidatorsPromptly
    let proof = isPrompt && withholdsFinality ? HeldProof(of: joiner, in: simulation) : nil
    let validator = Validator(name: "joiner", key: joiner.signer.publicKey, host: "joiner", port: 1)
    simulation.order(.proposeChange(.add(validator)), by: stage.front)
    try stage.wait("a change is proposed") {
      stage.validators.allSatisfy { $0.process?.replica.clearing.changes.isEmpty == false }
    }
    for host in stage.validators { simulation.order(.approveChange(1), by: host) }
    let epochEnd = isPrompt ? nil : try awaitLastEpoch()
    if let proof { try stage.wait("only the newcomer's proof is missing") { proof.isAwaited(at: stage.front) } }
    if withholdsFinality { try withholdFinality(from: epochEnd, releasing: proof) }
    try stage.wait("the next committee takes over") { simulation.checker.finals.last?.epoch == 1 }
    let last = heightOfFirstCommittee
    try stage.require(last == epochEnd ?? last, "the committee ends with its epoch")
    try stage.require(hasCandidate(in: last - 3...last), "a committee ends in elections")
    for host in stage.hosts { simulation.restart(host) }
    try stage.wait("the next committee has a coin") {
      stage.validators.count { $0.process?.replica.consensus.isFallbackAvailable == true } > stage.n
    }
  }

  private var heightOfFirstCommittee: Height { Height(simulation.checker.finals.count { $0.epoch == 0 }) }

  /// Before version 5: waits for the successors' shares, and returns the height at which the committee will end.
  private func awaitLastEpoch() throws -> Height {
    try stage.wait("the successors get shares") {
      let schedule: KeySchedule? = stage.front.process?.replica.keySchedule
      return schedule?.successors != nil && schedule?.pending != nil
    }
    let epoch: Height = simulation.options.epochBlocks
    return (simulation.checker.height / epoch + 1) * epoch
  }

  /// Finalize votes for the last block and up to 19 void ones are lost until a descendant has made it final. Its state
  /// certificate needs them afterwards.
  ///
  /// Without `epochEnd` the last block is the one that orders the proof, which a voter knows once it has executed that block.
  private func withholdFinality(from epochEnd: Height?, releasing proof: HeldProof?) throws {
    if let epochEnd { try stage.wait("the epoch nears its end") { simulation.checker.height + 4 >= epochEnd } }
    ElectionFaults(stage).crashTolerated()
    let length = 1 + stage.random.below(20)
    var heights: [Digest: Height] = [:]
    stage.network = { [chain = simulation.chain] transit in
      if let header: Header = transit.message.proposedHeader, header.epoch == 0 {
        heights[header.hash(chain: chain)] = header.height
      }
      guard case .vote(let vote) = transit.message, vote.kind == .finalize, let block: Digest = vote.block,
        let height = heights[block]
      else { return .passes }
      let executedEnd = transit.from.process?.replica.consensus.lastBlock(atOrBelow: block).flatMap { heights[$0.hash] }
      guard let last = epochEnd ?? executedEnd else { return .passes }
      return (last..<last + length).contains(height) ? .lost : .passes
    }
    proof?.release()
    try stage.wait("ASYNC-10: a void block makes the last block final") {
      stage.front.process?.replica.keySchedule.holders.keys.count ?? 0 > stage.n
    }
    stage.network = nil
    guard let block: Checker.FinalEntry = simulation.checker.entry(at: heightOfFirstCommittee) else { return }
    let facts: ViewFacts? = simulation.checker.facts[Checker.ViewKey(epoch: 0, view: block.view)]
    try stage.require(facts?.isFinalByItself == false, "the scenario meets a last block that is not final")
  }

  /// One validator hears everything a second after the others.
  func upgrade() throws {
    let slow: SimulatedHost = stage.hosts[stage.n - 1]
    var isUneven: Bool = false
    stage.network = { $0.to === slow ? .delayed(Duration64.second) : .passes }
    try stage.wait("the network is upgraded") {
      if !slow.rules.electsLeaders, let view: View = slow.position?.view {
        isUneven = isUneven || stage.hosts.contains { $0.rules.electsLeaders && $0.position?.view != view }
      }
      return stage.hosts.allSatisfy(\.rules.electsLeaders)
    }
    stage.network = nil
    try stage.require(isUneven, "the upgrade is learned in different views")
  }

  /// The observer follows, serves reads and passes transactions on. It also catches up after a pause.
  func observe() throws {
    let observer: SimulatedHost = stage.hosts[stage.n]
    for isPaused in [false, true] {
      if isPaused { simulation.crash(observer) }
      try stage.elect(blocks: 8)
      simulation.restart(observer)
      let height: Height = simulation.checker.height
      try stage.wait("an observer follows") { observer.toldHeight >= height }
      let bytes: [UInt8] = simulation.transaction(by: simulation.identities.prober, [.cancel(.all)])
      let hash: Digest = Blake2b.hash(bytes)
      simulation.submit(bytes, to: observer)
      try stage.wait("an observer's transaction becomes final") {
        simulation.checker.finals.prefix(Int(observer.toldHeight)).suffix(4).contains { $0.transactions.contains(hash) }
      }
    }
  }

  /// A validator stays down until its next block is pruned, and adopts a state that candidates have led to.
  func syncState() throws {
    let absentee: SimulatedHost = stage.hosts[stage.n - 1]
    simulation.crash(absentee)
    let needed: Height = absentee.toldHeight + 1
    try stage.wait("ledgers are pruned") {
      stage.validators.allSatisfy { (try? $0.store.firstHeight()) ?? 0 > needed }
    }
    simulation.restart(absentee)
    try stage.reach(.stateAdopted)
    let adopted: Height = (try? absentee.store.head())?.height ?? 0
    try stage.require(hasCandidate(in: needed...max(needed, adopted)), "a state sync skips candidates")
    let height: Height = simulation.checker.height
    try stage.wait("the validator catches up") { absentee.toldHeight > height }
    // From here on the quorum needs it.
    for host in stage.hosts[..<stage.f] { simulation.crash(host) }
  }

  /// The clients' history is judged at the end of the run.
  func read() throws {
    try stage.reach("clients are answered", more: 200) { UInt64(simulation.report.history.answered) }
    try stage.reach(.readServed, times: 50)
  }
}
