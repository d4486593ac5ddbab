// The promises about changes of the validators from protocol version 5 on (docs/spec/development/simulation.md). It replays the
// stored chain, so that its parts see the state before and after every block.

import Clearing
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Sodium
import Threshold

final class ChangeChecker {
  /// Made with the first commit, when the genesis state exists.
  private var replay: ChainReplay?
  private var state: ChangeStep.State?
  private var troubles: TroubleLog = TroubleLog()
  private var queue: QueueChecker = QueueChecker()
  private var reasons: ReasonChecker = ReasonChecker()
  private var handovers: HandoverChecker = HandoverChecker()
  private var retirements: RetirementChecker = RetirementChecker()
  /// Every outcome so far, oldest first.
  private(set) var outcomes: [ChangeOutcome] = []

  /// Nil for a run whose validators are fixed, or that never comes to version 5.
  init?(_ options: SimulationOptions) {
    let lastVersion = options.upgrade == nil ? options.version : options.nextVersion
    guard options.joiners > 0, options.epochBlocks > 0,
      options.handovers != nil || ProtocolRules(version: lastVersion).changesValidatorsPromptly
    else { return nil }
  }

  /// The last block that was checked.
  var height: Height { replay?.height ?? 0 }

  /// The approved changes that have not ended yet, ascending.
  var unfinished: [ChangeID] { state?.changes.filter { $0.value.approvedAt != nil }.keys.sorted() ?? [] }

  func sees(secrets: SecretBytes, of host: SimulatedHost) {
    handovers.sees(secrets: secrets, of: host.signer.publicKey)
  }

  /// What an honest node is about to store.
  func sees(_ commit: LedgerCommit, _ simulation: Simulation) {
    if replay == nil { replay = (simulation.founding?.state).map(ChainReplay.init) }
    guard let replay else { return }
    for stored in commit.blocks where stored.height == replay.height + 1 {
      let before = state ?? ChangeStep.State(replay.executor)
      guard let block = replay.apply(stored, simulation) else {
        return simulation.violate("equal state roots", "a replay differs at height \(stored.height)")
      }
      let step = ChangeStep(block, before: before, after: ChangeStep.State(replay.executor))
      state = step.after
      troubles.look(at: step.height, simulation)
      reasons.sees(block, during: before.keys.running?.ceremony)
      record(step.outcomes, simulation)
      guard before.rules.changesValidatorsPromptly else { continue }
      queue.check(step, simulation)
      reasons.check(step, troubles, simulation)
      handovers.check(step, simulation)
      retirements.check(step, at: block.header.timestamp, in: replay.executor, simulation)
      HealingChecker.check(step, replay.executor.clearing, troubles, simulation)
    }
  }

  private func record(_ news: [ChangeOutcome], _ simulation: Simulation) {
    outcomes += news
    for outcome in news where outcome.wasApproved {
      if case .cannotVote? = outcome.failure { simulation.note(.seatRefused) }
      switch outcome.state {
      case .inForce: if case .replace = outcome.change { simulation.note(.replacedInOneChange) }
      case .retrying: simulation.note(.changeRetried)
      case .dropped: simulation.note(.changeDropped)
      }
    }
  }
}
