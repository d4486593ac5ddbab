// What operators do about the validators of a network that runs (V1 to V5, H7 to H9), and what ails machines for so long that
// others take their places.

package import Clearing
import Execution
package import Governance
package import Primitives
import Replica
import Sodium

extension Simulation {
  /// Now and then one of them proposes something, all approve what is open, and some machine begins to ail.
  func change() {
    schedule(.change, after: faultRandom.exponential(options.changeEvery) + options.changeEvery / 4)
    let voters = hosts.filter { $0.isUp && $0.process?.replica.index != nil }
    let acting: [SimulatedHost] = voters.filter(isUpToDate)
    guard let proposer = pick(acting), let clearing = proposer.process?.replica.clearing else { return }
    if options.operatorsPropose, clearing.changes.count < 6 { propose(by: proposer, voters, clearing) }
    for voter in acting { review(by: voter) }
    attendToStandbys(acting, clearing)
    // Where health is to decide one ails at a time, so that the others go on through epochs without it.
    let isDue = options.operatorsPropose ? faultRandom.below(6) == 0 : now >= ailingUntil
    if !isHealed, isDue, let victim = pick(voters) { ail(victim) }
    if !isHealed, let perMille = options.handovers?.misfitPerMille { misfits.strike(perMille: perMille, self) }
  }

  private func propose(by proposer: SimulatedHost, _ voters: [SimulatedHost], _ clearing: ClearingHouse) {
    var changes: [ValidatorChange] = []
    if clearing.rules.changesValidatorsPromptly {
      // New changes go before those that have failed, so they would keep the last ones from ever ending.
      guard !isEnding else { return }
      changes = promptProposals.draw(for: clearing.validators, self)
    }
    if changes.isEmpty, let change = someChange(voters) { changes = [change] }
    for change in changes where fits(change, clearing) || faultRandom.below(8) == 0 {
      report.changes += 1
      if proposer.isUp { order(.proposeChange(change), by: proposer) }
    }
  }

  /// An operator whose node has had no block for a while would only repeat itself.
  private func isUpToDate(_ host: SimulatedHost) -> Bool {
    genesis.market.time + now - (host.process?.replica.clearing.timestamp ?? 0) < 2 * Duration64.second
  }

  /// V3, roughly: no other open change is about the same keys, and four validators remain.
  private func fits(_ change: ValidatorChange, _ clearing: ClearingHouse, before id: ChangeID = .max) -> Bool {
    let others: [ValidatorChange] = clearing.changes.filter {
      $0.id != id && ($0.id < id || $0.record.approvedAt != nil)
    }
    .map(\.record.change)
    let taken: [PublicKey] = others.flatMap(Self.keys)
    guard !Self.keys(in: change).contains(where: taken.contains) else { return false }
    guard case .remove = change else { return true }
    return clearing.validators.count - others.count { if case .remove = $0 { true } else { false } } > 4
  }

  private static func keys(in change: ValidatorChange) -> [PublicKey] {
    [change.subject, change.newKey].compactMap { $0 }
  }

  /// Approves what fits, and withdraws its own proposals that do not.
  private func review(by voter: SimulatedHost) {
    var actions: [Action] = []
    if let clearing = voter.process?.replica.clearing {
      for (id, record) in clearing.changes where record.approvedAt == nil {
        if !fits(record.change, clearing, before: id) {
          if record.proposer == voter.signer.publicKey { actions.append(.withdrawChange(id)) }
        } else if !record.approvals.contains(voter.signer.publicKey) {
          actions.append(.approveChange(id))
        }
      }
    }
    for action in actions { order(action, by: voter) }
  }

  private func pick(_ from: [SimulatedHost]) -> SimulatedHost? {
    from.isEmpty ? nil : from[Int(faultRandom.below(UInt64(from.count)))]
  }

  private func someChange(_ voters: [SimulatedHost]) -> ValidatorChange? {
    let outside = hosts.filter { $0.isUp && $0.process?.replica.index == nil }
    let key = pick(voters)?.signer.publicKey
    switch faultRandom.below(4) {
    case 0: return key.map { .remove($0) }
    case 1: return pick(outside).flatMap { new in key.map { .replaceKey($0, by: new.signer.publicKey) } }
    default: return pick(outside).map { .add(validator($0)) }
    }
  }

  /// How a machine is named when it joins.
  package func validator(_ host: SimulatedHost) -> Validator {
    Validator(
      name: "m\(host.number)", key: host.signer.publicKey, host: "m\(host.number)", port: 1,
      data: OperatorData(operatorName: options.handovers?.operatorName(of: host.number) ?? ""))
  }

  package func order(_ action: Action, by host: SimulatedHost) {
    submit(transaction(by: host.signer, [action]), to: host)
  }

  /// H7, H8: somebody always stands by. The first word is its operator's; after a rest it speaks for itself.
  private func attendToStandbys(_ voters: [SimulatedHost], _ clearing: ClearingHouse) {
    for host in hosts where host.isUp && host.process?.replica.index == nil {
      let standby = clearing.standby(host.signer.publicKey)
      if let standby, standby.approvedAt != nil {
        if standby.readySince == nil, standby.removals == 0 { order(.standby(.rejoin), by: host) }
      } else if standby != nil || faultRandom.below(4) == 0 {
        for voter in voters where standby?.nominators.contains(voter.signer.publicKey) != true {
          order(.standby(.nominate(validator(host))), by: voter)
        }
      }
    }
  }

  /// Down, or far from everybody, for epochs: until then, or until the network heals.
  private func ail(_ host: SimulatedHost) {
    let span = faultRandom.between(10, 60) * Duration64.second
    ailingUntil = now + span
    if faultRandom.below(2) == 0 {
      crash(host)
      schedule(.restart(host.number), after: span)
    } else {
      lag(host.number, by: 300 * Duration64.millisecond)
      openFault(.quicken(host.number), for: span)
    }
  }

  /// Messages from and to a machine take so much longer.
  package func lag(_ number: Int, by delay: Instant) {
    for peer in hosts.indices where peer != number {
      links[link(number, peer)].lag = delay
      links[link(peer, number)].lag = delay
    }
  }
}
