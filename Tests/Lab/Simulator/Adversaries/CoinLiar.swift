// Forges its coin shares, or keeps them back (ASYNC-5).

import Consensus
import Primitives
import Replica
import Sodium
import Wire

/// Sends a false share with its candidate, so that it arrives before any true one. Most are well-formed shares of an earlier
/// view, and neighbouring peers get different ones.
final class CoinForger: Adversary {
  private var tools: AdversaryTools
  private var heard: [(key: PublicKey, share: [UInt8])] = []

  init(_ tools: AdversaryTools) { self.tools = tools }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    guard case .consensus(.election(let message))? = try? WireReader.decode(PeerMessage.self, from: bytes),
      case .share(let key, let share) = message.content
    else { return }
    heard = heard.suffix(3) + [(key, share)]
  }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    if case .consensus(.election(let own)) = message, case .share = own.content { return }
    lies.append(Lie(bytes: message.wireBytes, to: peer))
    guard case .consensus(.candidate(let candidate)) = message, !heard.isEmpty else { return }
    var (key, share): (PublicKey, [UInt8]) = heard[Int(peer) % heard.count]
    switch tools.random.below(8) {
    case 0: share = Array(share.prefix(Int(tools.random.below(UInt64(ElectionMessage.shareBytes)))))
    case 1: share = share.map { _ in 0 }
    case 2: key = tools.signer.publicKey
    default: break
    }
    lies.append(Lie(.share(key: key, share), in: candidate.proposal.header.view, to: peer))
  }
}

/// In a third of the views nobody gets its share, in a third one peer does, and in the rest every other peer.
final class CoinWithholder: Adversary {
  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    if case .consensus(.election(let own)) = message, case .share = own.content {
      guard [false, peer == 0, peer.isMultiple(of: 2)][Int(own.view % 3)] else { return }
    }
    lies.append(Lie(bytes: message.wireBytes, to: peer))
  }
}
