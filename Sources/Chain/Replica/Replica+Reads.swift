// Linearizable reads: the questions, the answers and the moment to serve.

import Consensus
import Primitives

extension Replica {
  mutating func read(_ ticket: UInt64, into effects: inout [Effect]) {
    if !reads.add(ticket) { effects.append(.refused(ticket: ticket, .backPressure)) }
  }

  /// No block of a later view is final by this node's vote. After a restart the journal may name nothing but the floor.
  ///
  /// Skipped views are left out, or on a quiet network a reader would wait a heartbeat for a block above each of them.
  private var highestVotedView: View { max(consensus.highestDecisiveView, consensus.voteFloor) }

  /// Answers from what the journal holds: `highestVotedView` is only raised by a vote whose `persist` comes before this
  /// message leaves. A node that may have forgotten votes does not answer.
  mutating func answerProbe(_ nonce: UInt64, from peer: ValidatorIndex, into effects: inout [Effect]) {
    guard role.isValidator, !consensus.isAmnesiac else { return }
    let view = highestVotedView
    let entry = consensus.entryCertificate(of: view)
    effects.append(.send(to: peer, .readAnswer(nonce: nonce, view: view, entry: entry)))
  }

  mutating func takeAnswer(
    _ nonce: UInt64, from peer: ValidatorIndex, view: View, entry: Certificate?, at now: Moment,
    into effects: inout [Effect]
  ) {
    if view > consensus.view, !Mutant.has(.readViewUnproven) {
      // Only a certificate can make this node believe that a later view exists.
      guard let entry, entry.epoch == committee.epoch, entry.view + 1 >= view else { return }
      ordering.stepConsensus(.message(from: peer, .certificate(entry)), at: now)
      guard view <= consensus.view else { return }
    }
    _ = reads.answer(nonce, from: Int(peer), view: view, quorum: committee.quorum)
  }

  /// An observer's rounds keep within what validators allow it (OBS-3).
  var readPause: Instant { role.isObserver ? 10 * Duration64.millisecond : 0 }

  /// Asks everybody, and itself: it may have been amnesiac when the round began.
  mutating func ask(_ nonce: UInt64, into effects: inout [Effect]) {
    effects.append(.broadcast(.readProbe(nonce: nonce)))
    guard let index, !consensus.isAmnesiac else { return }
    _ = reads.answer(nonce, from: Int(index), view: highestVotedView, quorum: committee.quorum)
  }

  mutating func serveReads(at now: Moment, into effects: inout [Effect]) {
    if let nonce = reads.begin(at: now.monotonic, pause: readPause) { ask(nonce, into: &effects) }
    var ready: [UInt64] = []
    // RECONF-2: what a former committee answers says nothing of what the new one has decided meanwhile.
    if !isCommitteeOver { reads.release(upTo: finalView, into: &ready) }
    for ticket in ready { effects.append(.readReady(ticket: ticket)) }
  }
}
