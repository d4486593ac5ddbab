// BACKUP-1: a validator restores a backup, and a snapshot editor has been at it.

import Clearing
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Sodium
import Wire

/// Offers the edited backup and the true one under each thing that a host may trust. The first must never be vouched for, and the
/// second must be. At the end the validator restores the true one and goes on.
package struct SnapshotAttack: ScriptedRun {
  private static let rule: String = "BACKUP-1 a backup never vouches for itself"

  package let simulation: Simulation
  private let scheme: SignatureScheme = .standIn

  package static func run(seed: UInt64) -> SimulationReport {
    let attack = SnapshotAttack(simulation: Simulation(.calm(seed: seed, duration: 10 * Duration64.second)))
    attack.simulation.begin()
    do {
      try attack.play(victim: attack.hosts[Int(seed % 4)])
    } catch is ScriptEnded {
      return attack.simulation.report
    } catch {
      attack.simulation.violate(rule, "the script failed: \(error)")
    }
    return attack.simulation.finish()
  }

  private func play(victim: SimulatedHost) throws {
    let older = try invitation(from: nextBackup(of: victim))
    let backup = try nextBackup(of: victim)
    let ledger = try nextBackup(of: victim)
    let editor = SnapshotEditor(chain: simulation.genesis.chain, scheme: scheme)
    let forged = InMemoryStore()
    let traders = simulation.identities.traders.map { AccountID($0.publicKey) }
    try editor.forge(backup, into: forged, moving: 900_000_000_000, from: traders[0], to: traders[1])

    var own = BackupTrust()
    own.signers = [victim.signer.publicKey]
    var trusts = Array(repeating: own, count: 5)
    trusts[1].ledger = ledger
    trusts[2].invitation = older
    trusts[3].invitation = try invitation(from: backup)
    trusts[4].invitation = try invitation(from: ledger)
    let expected: [BackupTrust.Verdict] = [.unvouched, .inLedger, .invited, .invited, .beforeInvitation]
    for (trust, expected) in zip(trusts, expected) {
      let verdict = try trust.verdict(on: backup, signer: nil, scheme: scheme)
      try require(verdict == expected, Self.rule, "a true backup is \(verdict)")
      for signer in [nil, editor.signer.publicKey] {
        try requireHarmless(try trust.verdict(on: forged, signer: signer, scheme: scheme), forged, before: ledger)
      }
    }

    let verdict = try own.verdict(on: backup, signer: victim.signer.publicKey, scheme: scheme)
    try require(verdict == .signed(victim.signer.publicKey), Self.rule, "a signed backup is \(verdict)")
    simulation.crash(victim, for: Duration64.second)
    victim.store = backup
    let height = front.toldHeight
    try reach("a restored validator catches up") { victim.isUp && victim.toldHeight > height + 3 }
  }

  /// A forgery that lies before the invitation starts unconfirmed, and the true blocks must then not follow from it.
  private func requireHarmless(_ verdict: BackupTrust.Verdict, _ forged: InMemoryStore, before ledger: InMemoryStore)
    throws
  {
    switch verdict {
    case .unvouched, .contradicted: break
    case .beforeInvitation:
      let end = try ledger.head()?.timestamp ?? 0
      let replayed = try? EarlierState(
        of: ledger, before: end, base: forged, genesis: simulation.genesis, scheme: scheme)
      try require(replayed == nil, Self.rule, "the true blocks follow from a forged state")
    case .signed, .named, .inLedger, .invited: try require(false, Self.rule, "a forged backup is \(verdict)")
    }
  }

  /// A copy of the ledger two seconds from now, or as soon after that as its last block has votes on its state.
  private func nextBackup(of host: SimulatedHost) throws -> InMemoryStore {
    try pass(milliseconds: 2_000)
    try reach("a ledger ends with a certified state") {
      (try? ExportedState(of: host.store, chain: simulation.genesis.chain))?.hasStateVotes == true
    }
    return host.store.copy()
  }

  private func invitation(from store: InMemoryStore) throws -> TrustPoint {
    let state = try ExportedState(of: store, chain: simulation.genesis.chain)
    return TrustPoint(
      chain: state.chain, height: state.height, block: state.block, stateRoot: state.root(),
      epoch: state.proposal.header.epoch,
      validators: simulation.genesis.members, groupKeys: [], madeAt: state.proposal.header.timestamp)
  }
}
