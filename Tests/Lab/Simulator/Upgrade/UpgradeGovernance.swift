// The transactions of a simulated upgrade: validators propose, approve, withdraw and postpone it, and parameter changes, which
// the old version does not know, are submitted before the activation and after it.

import Clearing
import Consensus
import Execution
import Governance
import Primitives
import Replica
import Sodium

struct UpgradeGovernance {
  /// Operators wait this long for a proposal to execute before they send another.
  private static let proposalPause: Instant = 3 * Duration64.second
  /// The values that they give `rekeySeconds`: short enough for a lost group key to be replaced before a run ends.
  private static let values: ClosedRange<Int64> = 30...60

  private var plan: UpgradeOptions
  private var random: SeededRandom
  private var nextProposal: Instant
  /// The newest state that was read, and the upgrade that was decided in it.
  private var heightRead: Height = 0
  private var decided: Upgrade?
  /// How many blocks before the activation a decided upgrade is withdrawn or postponed. It may be too late by then.
  private var revisionLead: Height = 0
  /// The last transaction that was sent too early. It is sent again after the activation.
  private var premature: (bytes: [UInt8], after: Place)?
  /// The ticket of the last approval of each machine.
  private var approvals: [Int: UInt64] = [:]
  /// The activation block, as far as it is decided.
  private(set) var activation: Height?

  init(_ plan: UpgradeOptions, random: SeededRandom) {
    self.plan = plan
    self.random = random
    nextProposal = plan.proposeAt
  }

  func hasChangedParameter(in clearing: ClearingHouse) -> Bool {
    Self.values.contains(clearing.parameter(.rekeySeconds))
  }

  mutating func tick(_ simulation: Simulation) {
    let voters: [SimulatedHost] = simulation.hosts.filter { $0.process?.replica.index != nil }
    guard let host = random.element(of: voters),
      let view = host.process.map({ ChainView($0.replica.clearing, next: simulation.options.nextVersion) }),
      view.height >= heightRead
    else { return }
    observe(view, simulation)
    if view.version < simulation.options.nextVersion {
      steerUpgrade(view, at: host, voters, simulation)
      submitTooEarly(view, at: host, voters, simulation)
    } else {
      changeParameter(at: host, simulation)
    }
    for voter in voters { approve(at: voter, simulation) }
  }

  /// What an operator reads of a node's state.
  private struct ChainView {
    let height: Height
    let version: ProtocolVersion
    let upgrade: Upgrade?
    let activatedAt: Height?
    let proposals: [(id: ChangeID, record: ChangeRecord)]

    init(_ clearing: ClearingHouse, next: ProtocolVersion) {
      (height, version, upgrade) = (clearing.height, clearing.protocolVersion, clearing.upgrade)
      activatedAt = clearing.activations.last { $0.version == next }?.record.height
      proposals = clearing.changes.filter { $0.record.change.targetVersion != nil }
    }
  }

  private mutating func observe(_ view: ChainView, _ simulation: Simulation) {
    if view.upgrade != decided, view.activatedAt == nil {
      if decided != nil { simulation.note(view.upgrade == nil ? .upgradeWithdrawn : .upgradePostponed) }
      revisionLead = Height(random.between(2, Int64(plan.notice)))
    }
    (heightRead, decided, activation) = (view.height, view.upgrade, view.activatedAt ?? view.upgrade?.from)
  }

  // MARK: Before the activation

  private mutating func steerUpgrade(
    _ view: ChainView, at host: SimulatedHost, _ voters: [SimulatedHost], _ simulation: Simulation
  ) {
    guard let upgrade = view.upgrade else {
      guard view.proposals.isEmpty, simulation.now >= nextProposal else { return }
      return propose(after: view.height, at: host, simulation)
    }
    guard view.height + revisionLead >= upgrade.from else { return }
    if plan.withdrawals > 0, let (id, record) = view.proposals.first(where: { $0.record.approvedAt != nil }),
      let proposer = voters.first(where: { $0.signer.publicKey == record.proposer })
    {
      plan.withdrawals -= 1
      simulation.order(.withdrawChange(id), by: proposer)
    } else if plan.postponements > 0 {
      plan.postponements -= 1
      propose(after: upgrade.from, at: host, simulation)
    }
  }

  private mutating func propose(after height: Height, at host: SimulatedHost, _ simulation: Simulation) {
    guard !host.rules.schedulesUpgradesByTime else { return proposeTime(at: host, simulation) }
    var from: Height = height + plan.notice
    let epoch: UInt64 = simulation.options.epochBlocks
    // Before version 5, validator changes take effect at the start of the third epoch at the earliest.
    if plan.isAtEpochStart, epoch > 0 { from = max(2, (from + epoch - 1) / epoch) * epoch }
    // V12: a proposal lapses if the approvals take half of the notice, so the next one gives more.
    plan.notice += 4
    nextProposal = simulation.now + Self.proposalPause
    simulation.order(.proposeChange(.upgrade(Upgrade(version: simulation.options.nextVersion, from: from))), by: host)
  }

  private mutating func proposeTime(at host: SimulatedHost, _ simulation: Simulation) {
    guard let now = host.process?.replica.clearing.timestamp else { return }
    nextProposal = simulation.now + Self.proposalPause
    let upgrade = TimedUpgrade(version: simulation.options.nextVersion, time: now + plan.noticeTime)
    simulation.order(.proposeChange(.timedUpgrade(upgrade)), by: host)
  }

  /// VER-2: now and then, and at every turn shortly before the activation. A Byzantine validator's host checks its own
  /// transaction under the rules to come.
  private mutating func submitTooEarly(
    _ view: ChainView, at host: SimulatedHost, _ voters: [SimulatedHost], _ simulation: Simulation
  ) {
    guard random.below(16) == 0 || view.upgrade.map({ view.height + 4 >= $0.from }) == true else { return }
    let host: SimulatedHost = voters.first { !$0.isHonest && random.below(2) == 0 } ?? host
    guard host.isUp else { return }
    let signer: Signer = host.isHonest && random.below(2) == 0 ? simulation.identities.traders[0] : host.signer
    guard let action = firstAction(of: simulation.options.nextVersion) else { return }
    let bytes = simulation.transaction(by: signer, [action])
    let input: TransactionInput = TransactionCheck.run(
      bytes, chain: simulation.chain, scheme: simulation.options.signatures,
      rules: host.isHonest ? host.rules : .newest)
    simulation.versionChecker.sees(premature: input.hash)
    premature = (bytes, simulation.checker.lastTold)
    simulation.submit(bytes, to: host, checked: input)
  }

  /// An action that the version introduces, or else a change of one of its parameters. Nil if it has neither.
  private mutating func firstAction(of version: ProtocolVersion) -> Action? {
    guard Parameter.rekeySeconds.terms.since < version else { return parameterChange() }
    if version == ActionTag.amendToTotal.since { return .amend(AmendOrder(order: .client(1), total: 1, price: 1)) }
    guard let new = Parameter.allCases.first(where: { $0.terms.since == version }) else { return nil }
    return .proposeChange(.parameter(ParameterValue(new, new.terms.initial)))
  }

  // MARK: After the activation

  private mutating func changeParameter(at host: SimulatedHost, _ simulation: Simulation) {
    guard host.rules.version == simulation.options.nextVersion, simulation.now >= nextProposal else { return }
    if let premature { simulation.submit(premature.bytes, to: host, after: premature.after) }
    premature = nil
    nextProposal = simulation.now + Self.proposalPause
    simulation.order(parameterChange(), by: host)
  }

  private mutating func parameterChange() -> Action {
    let value: Int64 = random.between(Self.values.lowerBound, Self.values.upperBound)
    return .proposeChange(.parameter(ParameterValue(.rekeySeconds, value)))
  }

  // MARK: Approvals

  /// Changes of the validators are left to their own operators. An operator whose last approval is unanswered waits.
  private mutating func approve(at voter: SimulatedHost, _ simulation: Simulation) {
    guard voter.submissions[approvals[voter.number] ?? 0] == nil else { return }
    for (id, record) in voter.process?.replica.clearing.changes ?? []
    where record.approvedAt == nil && !record.approvals.contains(voter.signer.publicKey) {
      switch record.change {
      case .upgrade, .timedUpgrade, .parameter:
        simulation.order(.approveChange(id), by: voter)
        approvals[voter.number] = simulation.load.nextTicket
      default: break
      }
    }
  }
}
