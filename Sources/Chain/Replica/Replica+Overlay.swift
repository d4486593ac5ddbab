// What the overlay (OVERLAY-1 to OVERLAY-9 of docs/spec/protocol/consensus.md) asks for, in terms of a replica: its neighbours
// are peers whose numbers lie above the validators'. They are served as validators serve observers, by
// `ObserverService` and `Replica+Observers`.

import Consensus
import Clearing
import Execution
import Gossip
import Primitives
import Threshold

extension Replica {
  /// OBS-6: whoever is to be a validator, or may become one, has a place here, however many observers there are.
  mutating func expectValidators(at now: Instant, into effects: inout [Effect]) {
    observerService.expect(clearing.expectedValidators, at: now, into: &effects)
  }

  /// OVERLAY-9
  mutating func sparesValidators(at now: Instant, into effects: inout [Effect]) -> Bool {
    let ordered = orderedHeight
    let isFull = ordered >= finalHeight + Feed.unexecutedMax || ordered >= committed + Height(settings.uncommittedMax)
    observerService.stepOverlay(.held(ordered, isFull: isFull), at: now, into: &effects)
    guard observerService.overlay.sparesValidators else { return false }
    // A named node that is a validator will never be a neighbour, so waiting for it would only delay each new committee.
    if laterPeers.namesMember, !observerService.overlay.hasSource { return false }
    follower.releaseSource(into: &effects)
    return true
  }

  /// As an observer, at each tick.
  mutating func attendToNeighbours(at now: Instant, into effects: inout [Effect]) {
    observerService.stepOverlay(.certified(certifier.highestCertified, from: nil), at: now, into: &effects)
    observerService.stepOverlay(.holds(nil, validatorHeight), at: now, into: &effects)
    if peers.beginTipRound(at: now) { attendToObservers(at: now, into: &effects) }
  }

  /// An observer's first word to a validator: where it listens. The answer names others.
  mutating func introduce(to validator: ValidatorIndex, into effects: inout [Effect]) {
    guard role.isObserver else { return }
    effects.append(
      .send(
        to: validator, .overlay(.neighbor(port: settings.overlay.port, isUrgent: observerService.overlay.links.isEmpty))
      ))
    // RECONF-3: a sole validator may have missed the blocks that gave it the seat, and no other validator has them.
    if committee.n == 1, committee.epoch > 0 { effects.append(.send(to: validator, .tip(committed))) }
  }

  mutating func hear(
    _ message: OverlayMessage, fromValidator peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    switch message {
    case .accepted(let contacts): observerService.stepOverlay(.learned(contacts), at: now, into: &effects)
    case .refused(let contacts):
      observerService.stepOverlay(.learned(contacts), at: now, into: &effects)
      effects.append(.dismiss(peer, "the validator has no free observer slot"))
    case .neighbor, .shuffle, .shuffled: break
    }
  }

  /// OVERLAY-7: the cheap checks first. Nobody is to blame while the group's key is not known here.
  mutating func hear(
    _ certificate: GroupCertificate, fromNeighbour peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    let isNew = observerService.stepOverlay(.announced(certificate.height, from: peer), at: now, into: &effects)
    observerService.noteCertificate(at: certificate.height, heldBy: peer)
    // It came in its block, and was checked.
    if isNew, certificate == certifier.newest {
      return _ = observerService.stepOverlay(.certified(certificate.height, from: peer), at: now, into: &effects)
    }
    // Whoever sends the blocks also sends what these lacked.
    guard isNew || observerService.overlay.isSource(peer), certifier.lacks(certificate.height, committed: committed)
    else { return }
    switch knownKeys.verdict(onLone: certificate) {
    case .valid:
      observerService.stepOverlay(.certified(certificate.height, from: peer), at: now, into: &effects)
      keep(certificate, from: peer, into: &effects)
    case .forged: observerService.stepOverlay(.forged(peer), at: now, into: &effects)
    case .unknownKey: break
    }
  }
}
