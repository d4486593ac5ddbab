// Reports its share truthfully, so that it is asked, and then spoils repairs: its contribution is wrong, one of its mask
// points is, it stays silent, or it withdraws until its next status. The requester must keep no wrong share (SHARE-3) and
// turn to other helpers (SHARE-4).

import Curve
import Primitives
import Replica
import Sodium
import Threshold
import Wire

final class BadRepairHelper: Adversary {
  private var tools: AdversaryTools
  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    if let said = spoiled(message) { lies.append(Lie(bytes: said.wireBytes, to: peer)) }
  }

  private func spoiled(_ message: PeerMessage) -> PeerMessage? {
    guard case .repair(.answer(var answer)) = message else { return message }
    let kind: UInt64 = tools.random.below(5)
    guard kind > 0 else { return nil }
    guard kind < 4 else { return .repair(.status(ShareStatus(held: [], isVoting: true))) }
    // A low bit, so that what the requester decrypts is still a scalar.
    let words: (UInt64, UInt64, UInt64, UInt64) = answer.contribution.words
    answer.contribution = Bytes32(words: (words.0 ^ 1, words.1, words.2, words.3))
    if kind == 1, !answer.masks.isEmpty { answer.masks[0] = EdwardsPoint.base.encoding }
    return .repair(.answer(answer))
  }
}
