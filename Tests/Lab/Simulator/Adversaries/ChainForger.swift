// Lies to those who catch up: says that it is far ahead of everybody, so that it is asked, and ends each answer with a block
// that nobody has ordered, under a certificate in which every signature is its own.

import Consensus
import Execution
import Primitives
import Replica
import Wire

final class ChainForger: Adversary {
  private let tools: AdversaryTools
  /// The last block that it has told of.
  private var newest: FinalBlock?

  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    switch message {
    case .tip(let height): lies.append(Lie(bytes: PeerMessage.tip(height + 100).wireBytes, to: peer))
    case .blocks(let blocks):
      newest = blocks.last
      let answer = blocks.prefix(PeerMessage.blocksMax - 1) + (blocks.last.map { [successor(of: $0)] } ?? [])
      lies.append(Lie(bytes: PeerMessage.blocks(Array(answer)).wireBytes, to: peer))
    default: lies.append(Lie(bytes: message.wireBytes, to: peer))
    }
  }

  /// What its ledger does not have it invents.
  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    guard case .getBlocks(let height)? = try? WireReader.decode(PeerMessage.self, from: bytes), let newest,
      newest.proposal.header.height + 1 == height
    else { return }
    lies.append(Lie(bytes: PeerMessage.blocks([successor(of: newest)]).wireBytes, to: peer))
  }

  private func successor(of block: FinalBlock) -> FinalBlock {
    var header = block.proposal.header
    header.parentHash = header.hash(chain: tools.committee.chain)
    header.parentView = header.view
    header.height += 1
    header.view += 1
    header.timestamp += 1
    header.leader = tools.index
    var certificate = block.certificate
    certificate.view = header.view
    certificate.block = header.hash(chain: tools.committee.chain)
    for place in certificate.entries.indices {
      certificate.entries[place].signature = tools.signed(certificate.vote(certificate.entries[place])).signature
    }
    return FinalBlock(
      proposal: tools.signed(block.proposal, header: header), batches: [], certificate: certificate,
      stateCertificate: nil)
  }
}
