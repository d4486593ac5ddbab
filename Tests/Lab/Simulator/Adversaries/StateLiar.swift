// Lies to nodes that catch up: says that it has no blocks, offers stale or forged checkpoints, and serves damaged chunks, other
// chunks than those asked for, or none (CKPT-1, CKPT-3, CKPT-4).

import Consensus
import Ledger
import Primitives
import Replica
import StateSync
import Wire

final class StateLiar: Adversary {
  private var tools: AdversaryTools
  private var firstCheckpoint: [UInt8]?
  private var lastChunk: [UInt8]?

  init(_ tools: AdversaryTools) { self.tools = tools }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    var said: PeerMessage = message
    switch message {
    case .blocks where tools.random.below(2) == 0: said = .blocks([])
    case .state(let query, let bytes?): said = .state(query, query == .newest ? offer(bytes) : chunk(bytes))
    default: break
    }
    lies.append(Lie(bytes: said.wireBytes, to: peer))
  }

  private func offer(_ bytes: [UInt8]) -> [UInt8]? {
    firstCheckpoint = firstCheckpoint ?? bytes
    guard var checkpoint = try? WireReader.decode(Checkpoint.self, from: bytes) else { return bytes }
    switch tools.random.below(4) {
    case 0: return firstCheckpoint
    case 1:
      // Another state, under votes in which every signature is the liar's own.
      guard let manifest = StateManifest(Array(repeating: .empty, count: 2)) else { return nil }
      (checkpoint.manifest, checkpoint.votes.stateRoot) = (manifest, manifest.root)
      for (place, entry) in checkpoint.votes.entries.enumerated() {
        checkpoint.votes.entries[place].signature = tools.signed(checkpoint.votes.vote(entry)).signature
      }
      return checkpoint.wireBytes
    default: return bytes
    }
  }

  private func chunk(_ bytes: [UInt8]) -> [UInt8]? {
    defer { lastChunk = bytes }
    switch tools.random.below(4) {
    case 0: return lastChunk
    case 1: return bytes.dropLast() + [(bytes.last ?? 0) ^ 1]
    case 2: return []
    default: return bytes
    }
  }
}
