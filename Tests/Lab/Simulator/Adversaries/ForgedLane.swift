// A validator's own lane as it tells it to others: its replica's batches with something else in them, chained and signed
// anew. Told to everybody alike, it is no fork of the lane.

import CommitteeKey
import Consensus
import Execution
import Gossip
package import Primitives
import Replica
import Sodium
import Threshold
import Wire

/// An adversary that lies in key generations.
protocol LaneForging: Adversary {
  var lane: ForgedLane { get }
}

package final class ForgedLane {
  private let tools: AdversaryTools
  /// What is told, by the hash of the replica's own batch and by its own.
  private var instead: [Digest: LaneBatch] = [:]
  private var told: [Digest: LaneBatch] = [:]
  /// The ceremonies in which it has said something else than its replica.
  package private(set) var spoiledCeremonies: Set<Digest> = []
  private var chain: Digest { tools.laneChain }

  init(_ tools: AdversaryTools) { self.tools = tools }

  /// Says to a peer what the replica would, but for the key generation messages: `change` says what stands in the place of
  /// each, once for all peers.
  func sends(
    _ message: PeerMessage, to peer: ValidatorIndex, into lies: inout [Lie],
    _ change: (KeyGenerationMessage) -> [KeyGenerationMessage]
  ) {
    guard case .lane(.batch(let own)) = message, own.lane == tools.index else {
      return lies.append(Lie(bytes: message.wireBytes, to: peer))
    }
    func replace(_ honest: KeyGenerationMessage) -> [KeyGenerationMessage] {
      let said: [KeyGenerationMessage] = change(honest)
      if said != [honest] { spoiledCeremonies.insert(honest.ceremony) }
      return said
    }
    let forged = forge(own) { transactions in
      transactions.flatMap { bytes -> [[UInt8]] in
        if case .message(let purpose, let honest)? = CommitteeKeyEntry(entry: bytes) {
          return replace(honest).map { CommitteeKeyEntry.message(purpose, $0).entry }
        }
        return KeyMessageEnvelope.decode(bytes).map { replace($0).map(KeyMessageEnvelope.encode) } ?? [bytes]
      }
    }
    lies.append(Lie(bytes: PeerMessage.lane(.batch(forged)).wireBytes, to: peer))
  }

  /// What is told instead of the replica's own batch; `change` is asked once for each.
  func forge(_ own: LaneBatch, _ change: ([[UInt8]]) -> [[UInt8]]) -> LaneBatch {
    let hash = own.hash(chain: chain)
    if let known = instead[hash] { return known }
    var forged = own
    if let previous = instead[own.previousHash] { forged.previousHash = previous.hash(chain: chain) }
    let changed = change(own.transactions)
    // A batch has something in it.
    if !changed.isEmpty { forged.transactions = changed }
    let name = forged.hash(chain: chain)
    forged.signature = tools.signer.sign(name.bytes)
    instead[hash] = forged
    told[name] = forged
    return forged
  }

  /// The told batch that stands for the replica's own one of that hash.
  func point(insteadOf hash: Digest) -> LanePoint? {
    instead[hash].map { LanePoint(lane: $0.lane, sequence: $0.sequence, hash: $0.hash(chain: chain)) }
  }

  func hasTold(_ hash: Digest) -> Bool { told[hash] != nil }

  /// Its replica does not know what is told in its name, so it is asked here.
  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    guard let message = try? WireReader.decode(PeerMessage.self, from: bytes),
      case .lane(.getBatches(let requests)) = message
    else { return }
    for request in requests where request.lane == tools.index {
      var found: [LaneBatch] = []
      var next = told[request.hash]
      while let batch = next, batch.sequence > request.after {
        found.append(batch)
        next = told[batch.previousHash]
      }
      guard !found.isEmpty else { continue }
      lies.append(Lie(bytes: PeerMessage.lane(.batches(found.reversed())).wireBytes, to: peer))
    }
  }

  /// The sender's own message of a ceremony.
  func message(_ ceremony: Digest, _ body: KeyGenerationMessage.Body) -> KeyGenerationMessage {
    KeyGenerationMessage(ceremony: ceremony, sender: Participant(tools.index) + 1, body: body, signedBy: tools.signer)
  }
}
