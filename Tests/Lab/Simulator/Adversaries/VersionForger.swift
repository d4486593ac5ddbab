// Leads with headers that state the wrong protocol version, or none, and shows the same one to everybody. Version 1 ignores the
// extension slot, so there its blocks become final; from version 2 on they must not (VER-4).

import Consensus
import Primitives
import Replica
import Wire

final class VersionForger: Adversary {
  private var tools: AdversaryTools
  private var forged: Proposal?

  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    guard case .consensus(.proposal(let own)) = message, own.header.leader == tools.index else {
      return lies.append(Lie(bytes: message.wireBytes, to: peer))
    }
    if forged?.header.view != own.header.view {
      var header: Header = own.header
      header.extensionSlot = wrongSlot()
      forged = tools.signed(own, header: header)
    }
    if let forged { lies.append(Lie(bytes: PeerMessage.consensus(.proposal(forged)).wireBytes, to: peer)) }
  }

  /// That of the version before, of the version after, or the right one with a reserved bit set.
  private func wrongSlot() -> Digest? {
    let rules: ProtocolRules = tools.committee.protocolRules
    switch tools.random.below(3) {
    case 0: return Header.extensionSlot(under: ProtocolRules(version: rules.version - 1))
    case 1: return Header.extensionSlot(under: ProtocolRules(version: rules.version + 1))
    default: return Digest(words: (Header.extensionSlot(under: rules)?.words.0 ?? 0, 0, 0, 1))
    }
  }
}
