// CONS-16: a certificate for a block goes only to the validators that have not shown, a little later, that they can do without it.
// Votes are broadcast, so normally every validator forms its own and nothing is sent.

import Primitives

/// The views whose certificates may still have to be sent, and how far each validator has voted on states.
struct CertificateRelay: Sendable {
  /// In the order in which their certificates were accepted.
  private var pending: [(view: View, due: Instant)] = []
  /// By validator: the highest view of a state vote that it sent, or of a state certificate that it was sent.
  private var stateViews: [View]
  /// The last view whose leader was sent the certificate that opens it.
  var promptedView: View = 0

  init(validators: Int) { stateViews = [View](repeating: 0, count: validators) }

  /// The view to look at next. Later ones wait for it.
  var next: (view: View, due: Instant)? { pending.first }

  mutating func schedule(_ view: View, at due: Instant) {
    // The certificates of one view come close together, and a second entry costs one message at most.
    if !pending.suffix(8).contains(where: { $0.view == view }) { pending.append((view, due)) }
  }

  mutating func removeNext() { pending.removeFirst() }

  mutating func noteState(of view: View, at validator: ValidatorIndex) {
    stateViews[Int(validator)] = max(stateViews[Int(validator)], view)
  }

  func hasReachedState(of view: View, _ validator: Int) -> Bool { stateViews[validator] >= view }
}

extension Consensus {
  /// Passes on a certificate that was just accepted. `isOwed`: this node completed it, or enters a view by it.
  mutating func passOn(_ certificate: Certificate, isOwed: Bool, _ now: Moment, _ effects: inout [Effect]) {
    // Nullifications are rare, and the next leader may be waiting for one.
    if committee.protocolRules.relaysCertificatesOnDemand, index != nil, certificate.kind != .nullification {
      // A peer may hold back its state vote for one wait (CONS-17), which then has to travel.
      relay.schedule(certificate.view, at: now.monotonic + delay.base + longestStateVoteWait)
    } else if isOwed {
      effects.append(.broadcast(.certificate(certificate)))
    }
  }

  /// When a leader that has shown no sign of entering its view is sent the certificate: early enough to propose within 2D.
  private var leaderPromptTime: Instant? {
    guard committee.protocolRules.relaysCertificatesOnDemand, relay.promptedView < view, let index, leader != index,
      $entry?.value.provesNotarization == true, !relay.hasReachedState(of: view - 1, Int(leader)),
      views.place(of: view).map({ views.states[$0].blocks.isEmpty }) ?? true
    else { return nil }
    return enteredAt + delay.base / 2
  }

  /// When `relayCertificates` may have something to send; `Instant.max` for never.
  var nextRelayTime: Instant { min(relay.next?.due ?? .max, leaderPromptTime ?? .max) }

  /// Sends the certificates whose time has come, and forgets those that nobody needs.
  mutating func relayCertificates(_ now: Moment, _ effects: inout [Effect]) {
    if let time = leaderPromptTime, time <= now.monotonic, let entry {
      relay.promptedView = view
      effects.append(.send(to: leader, .certificate(entry)))
    }
    while let (view, due) = relay.next {
      // RECONF-2: whatever still waits when the next committee takes over is lost.
      let mayWait: Bool = due > now.monotonic && lastBlocks.isEmpty
      var lacking: [Int] = []
      for peer in 0..<committee.n where mayLackCertificate(of: view, peer) {
        if mayWait { return }
        lacking.append(peer)
      }
      relay.removeNext()
      guard !lacking.isEmpty, !Mutant.has(.certificateNotRelayed) else { continue }
      for certificate in certificatesToRelay(of: view) {
        for peer in lacking { effects.append(.send(to: ValidatorIndex(peer), .certificate(certificate))) }
      }
      guard view <= head.view, let index else { continue }
      for validator in lacking + [Int(index)] { relay.noteState(of: head.view, at: ValidatorIndex(validator)) }
    }
  }

  /// Every step asks this. Inlined, it would make the compiler copy the whole state machine.
  @inline(never) private func mayLackCertificate(of view: View, _ peer: Int) -> Bool {
    guard let index, peer != Int(index) else { return false }
    guard view > head.view else {
      // If this node settled the state without voting, the peer may be that one vote short of a quorum.
      return !relay.hasReachedState(of: view, peer) || !relay.hasReachedState(of: view, Int(index))
    }
    guard let place = views.place(of: view) else { return false }
    return !views.states[place].voters[peer].hasStateVote
  }

  /// The strongest certificate of each block of the view. That of the settled state stands for all views up to it.
  private func certificatesToRelay(of view: View) -> [Certificate] {
    let blocks: [BlockState] = views[max(view, head.view)]?.blocks ?? []
    return blocks.compactMap { $0.stateProof ?? $0.finality ?? $0.notarization }
  }
}
