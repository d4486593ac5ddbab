// A simulated host's duties in state sync (CKPT-2 to CKPT-6), as `StateKeeper` has them in a node, and the absences
// that make a node need a state.

import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import StateSync
import Threshold

final class StateSyncHosting {
  /// An absent node comes back this many blocks after the others have pruned the one that it needs.
  private static let surplus: Height = 24
  /// It comes back sooner if the others make no block for this long without it.
  private static let stallMax: Instant = 4 * Duration64.second

  private let options: StateSyncOptions
  private var random: SeededRandom
  /// The machine that is kept down, and the height at which it may start again.
  private var absence: (host: Int, height: Height)?
  /// The chain's height, and since when.
  private var progress: (height: Height, since: Instant) = (0, 0)
  /// No node is taken away before the committee has changed.
  private var waitsForChange: Bool

  init(_ options: StateSyncOptions, random: SeededRandom) {
    self.options = options
    var random: SeededRandom = random.stream(Purpose.absences.rawValue)
    waitsForChange = random.below(4) != 0
    self.random = random
  }

  // MARK: Hosts

  /// Before a node starts.
  func prepare(_ host: SimulatedHost, _ settings: inout ReplicaSettings, _ recovery: inout Recovery) {
    settings.catchUpBy = .whicheverIsFaster
    settings.recordsPerChunk = options.recordsPerChunk
    host.fetched.loseTail(&random)
    if let (checkpoint, archive) = host.fetched.open(), checkpoint.height > host.toldHeight {
      recovery.fetched = (checkpoint, archive)
    } else {
      host.fetched = FetchedState()
    }
  }

  /// After each commit.
  func prune(_ host: SimulatedHost, last height: Height, _ simulation: Simulation) {
    guard let end = host.shelf.historyEnd(last: height, kept: options.keptBlocks) else { return }
    do throws(StoreError) {
      try host.store.prune(below: end, limit: 1_000)
    } catch {
      simulation.violate("a ledger can be pruned", "node \(host.number): \(error)")
    }
  }

  /// CKPT-4. Now and then the host crashes in the middle of the fetch, also during a healing, when many fetches take
  /// place.
  func keep(_ part: StateQuery, _ bytes: [UInt8], at host: SimulatedHost, _ simulation: Simulation) {
    host.fetched.keep(bytes, as: part.chunk)
    guard simulation.options.faultPhase > 0, host.fetched.chunks == 3, random.below(3) == 0 else {
      return simulation.schedule(.stateKept(part), for: host, after: simulation.options.disk.syncMin)
    }
    simulation.note(.crashDuringFetch)
    simulation.crash(host, for: random.between(10, 1_000) * Duration64.millisecond)
  }

  /// CKPT-5, CKPT-6: the node starts again with a ledger that is made of the fetched state, and with its journal.
  func adopt(_ checkpoint: Checkpoint, at host: SimulatedHost, _ simulation: Simulation) {
    let who: Witness = Witness(node: host.number, height: checkpoint.height)
    guard let known = simulation.checker.entry(at: checkpoint.height), known.root == checkpoint.manifest.root,
      known.hash == checkpoint.proposal.header.hash(chain: simulation.chain), let archive = host.fetched.open()?.archive
    else { return simulation.violate("CKPT-1: an adopted state is a state of the chain", who) }
    simulation.note(.stateAdopted)
    if known.epoch > host.epoch { simulation.note(.stateOfLaterCommitteeAdopted) }
    if simulation.versionChecker.rules(of: known.epoch) != host.rules { simulation.note(.stateOfLaterVersionAdopted) }
    let note = host.process?.replica.confirmation.note
    simulation.crash(host, for: random.between(10, 200) * Duration64.millisecond)
    host.fetched = FetchedState()
    do throws(StoreError) {
      guard try host.store.head()?.height ?? 0 < checkpoint.height else { return }
      let store: InMemoryStore = InMemoryStore()
      try checkpoint.load(archive, into: store, chain: simulation.chain, bytesMax: 20_000)
      if let ballot = try host.store.meta(LedgerMeta.ballot) {
        try store.commit(LedgerCommit(meta: [LedgerMeta.ballot: ballot]))
      }
      if let note { try store.commit(note.commit) }
      host.store = store
    } catch {
      simulation.violate("CKPT-5: a fetched state makes a ledger", "\(who): \(error)")
    }
  }

  // MARK: Operators and absences

  /// Called a few times a second.
  func tick(_ simulation: Simulation) {
    if simulation.retiredDisks == nil { invite(simulation) }
    if simulation.checker.height > progress.height { progress = (simulation.checker.height, simulation.now) }
    let isStalled: Bool = simulation.now - progress.since >= Self.stallMax
    if let absence {
      guard progress.height >= absence.height || isStalled || simulation.isHealed else { return }
      self.absence = nil
      simulation.schedule(.restart(absence.host), after: 0)
    } else if !simulation.isHealed, !isStalled, random.below(16) == 0 {
      beginAbsence(simulation)
    }
  }

  /// JOIN-2: once the founders have changed, operators get an invitation from the most advanced node for one that has lost its
  /// disk, and for one that asks.
  private func invite(_ simulation: Simulation) {
    let committee = simulation.presentCommittee
    guard committee.keys != simulation.committee.keys else { return }
    for host in simulation.honest where host.invitation?.epoch != committee.epoch {
      let isEmpty = (try? host.store.head()) == nil
      guard isEmpty || host.process?.replica.stateProgress?.needsInvitation == true,
        let front = simulation.honest.filter(\.isUp).max(by: { $0.toldHeight < $1.toldHeight }),
        let invitation = simulation.invitation(from: front), invitation.epoch == committee.epoch
      else { continue }
      host.invitation = invitation
      simulation.crash(host, for: 100 * Duration64.millisecond)
    }
  }

  private func beginAbsence(_ simulation: Simulation) {
    guard simulation.hosts.allSatisfy(\.isUp), let host = random.element(of: simulation.honest) else { return }
    let height: Height = simulation.checker.height
    // The first checkpoint keeps the history after it. Where committees change, save it for a node that missed a change.
    if simulation.options.joiners > 0 || simulation.options.upgrade != nil, waitsForChange {
      guard let first = simulation.checker.finals.firstIndex(where: { $0.epoch > 0 }),
        height > max(Height(first), options.keptBlocks + Self.surplus)
      else { return }
      waitsForChange = !simulation.loseDisk(of: host) && random.below(4) != 0
      return
    }
    guard height > options.keptBlocks + Self.surplus || random.below(4) == 0 else { return }
    if height > options.keptBlocks, random.below(2) == 0, simulation.loseDisk(of: host) { return }
    simulation.crash(host)
    // Every other absence lasts until the next healing.
    absence = (host.number, random.below(2) == 0 ? .max : height + options.keptBlocks + Self.surplus)
  }
}
