// What the overlay (N1 to N9 of docs/spec/protocol.md) asks for, in terms of a replica: its neighbours are peers whose numbers
// lie above the validators'. They are served as validators serve observers, by `Audience` and `Replica+Observers`.

import Clearing
import Execution
import Gossip
import Primitives
import Sodium
import Threshold

extension Replica {
  static func overlay(_ signer: Signer, _ settings: ReplicaSettings, isValidator: Bool, seed: UInt64) -> Overlay {
    Overlay(key: nodeKey(of: signer.publicKey), isValidator: isValidator, settings: settings.overlay, seed: seed)
  }

  private static func nodeKey(of key: PublicKey) -> NodeKey {
    // The stand-in keys of simulations are no points of the curve.
    Ed25519.agreementKey(of: key) ?? NodeKey(words: key.words)
  }

  /// O6: whoever is to be a validator, or may become one, has a place here, however many observers there are.
  mutating func expectValidators(at now: Instant, into effects: inout [Effect]) {
    let keys = clearing.expectedValidators
    guard keys != expected else { return }
    expected = keys
    let nodes = Set(keys.map(Self.nodeKey))
    stepOverlay(.expected(nodes), at: now, into: &effects)
    effects.append(.expect(nodes))
  }

  /// Returns whether a certificate that was announced is worth a look (N7).
  @discardableResult
  mutating func stepOverlay(_ input: Overlay.Input, at now: Instant, into effects: inout [Effect]) -> Bool {
    overlay.step(input, at: now, into: &overlayEffects)
    var due: [Overlay.Effect] = []
    swap(&due, &overlayEffects)
    for effect in due { perform(effect, into: &effects) }
    return due.contains { if case .check = $0 { true } else { false } }
  }

  private mutating func perform(_ effect: Overlay.Effect, into effects: inout [Effect]) {
    switch effect {
    case .dial(let contact): effects.append(.dial(contact))
    case .hangUp(let peer, let reason):
      audience.leave(peer)
      effects.append(.dismiss(peer, reason))
    case .send(let peer, let message): effects.append(.send(to: peer, .overlay(message)))
    case .ask(let peer, let height): if let peer { effects.append(.send(to: peer, .getBlocks(from: height))) }
    case .release(let peer): release(peer, into: &effects)
    // All neighbours are in the audience, to which `announce` speaks.
    case .check, .spread: break
    }
  }

  /// Whoever sends blocks goes on only while it is asked; and takes a silent reader for a slow one.
  func release(_ peer: ValidatorIndex, into effects: inout [Effect]) {
    effects.append(.send(to: peer, .getBlocks(from: ordinalLimit - 1)))
  }

  /// N9
  mutating func sparesValidators(at now: Instant, into effects: inout [Effect]) -> Bool {
    let ordered = orderedHeight
    let isFull = ordered >= finalHeight + Feed.unexecutedMax || ordered >= committed + Height(settings.uncommittedMax)
    stepOverlay(.held(ordered, isFull: isFull), at: now, into: &effects)
    guard overlay.sparesValidators else { return false }
    if let peer = feed.peer {
      release(peer, into: &effects)
      feed.leave()
    }
    return true
  }

  /// As an observer, at each tick.
  mutating func attendToNeighbours(at now: Instant, into effects: inout [Effect]) {
    stepOverlay(.certified(certifier.highestCertified, from: nil), at: now, into: &effects)
    stepOverlay(.holds(nil, validatorHeight), at: now, into: &effects)
    guard now - lastTipSent >= CatchUp.tipInterval else { return }
    lastTipSent = now
    attendToObservers(at: now, into: &effects)
  }

  /// An observer's first word to a validator: where it listens. The answer names others.
  mutating func introduce(to validator: ValidatorIndex, into effects: inout [Effect]) {
    guard index == nil else { return }
    effects.append(
      .send(to: validator, .overlay(.neighbor(port: settings.overlay.port, isUrgent: overlay.links.isEmpty))))
  }

  mutating func hear(
    _ message: OverlayMessage, fromValidator peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    switch message {
    case .accepted(let contacts): stepOverlay(.learned(contacts), at: now, into: &effects)
    case .refused(let contacts):
      stepOverlay(.learned(contacts), at: now, into: &effects)
      effects.append(.dismiss(peer, "the validator has no place for another observer"))
    case .neighbor, .shuffle, .shuffled: break
    }
  }

  /// N7: the cheap checks first. Nobody is to blame while the group's key is not known here.
  mutating func hear(
    _ certificate: GroupCertificate, fromNeighbour peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    let isNew = stepOverlay(.announced(certificate.height, from: peer), at: now, into: &effects)
    audience.certified(peer, certificate.height)
    // It came in its block, and was checked.
    if isNew, certificate == certifier.newest {
      return _ = stepOverlay(.certified(certificate.height, from: peer), at: now, into: &effects)
    }
    // Whoever sends the blocks also sends what these lacked.
    guard isNew || overlay.isSource(peer), certifier.lacks(certificate.height, committed: committed) else { return }
    switch CertificateScreen.verdict(on: certificate, by: system.finalKeys, finalHeight: finalHeight) {
    case .valid:
      stepOverlay(.certified(certificate.height, from: peer), at: now, into: &effects)
      keep(certificate, from: peer, into: &effects)
    case .forged: stepOverlay(.forged(peer), at: now, into: &effects)
    case .unknownKey: break
    }
  }
}
