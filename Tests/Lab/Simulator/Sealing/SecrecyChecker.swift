// SEAL-7: nobody can read an envelope that is not in a final batch. The checker knows every envelope, holds f key shares, and
// sees all that honest nodes send or journal. It tries each decryption share on the envelopes that have to stay secret.

import Execution
import Gossip
import Primitives
import Replica
import Sodium
import Threshold
import Wire

final class SecrecyChecker {
  private let envelopes: EnvelopeMaker
  private let chain: EnvelopeChecker
  private let coalition: Coalition
  private var seen: Set<BundleEntry> = []

  init(_ envelopes: EnvelopeMaker, _ chain: EnvelopeChecker, _ coalition: Coalition) {
    self.envelopes = envelopes
    self.chain = chain
    self.coalition = coalition
  }

  /// The effects of one step of an honest node, after the blocks that became final in it were reported.
  func sees(_ effects: [Effect], of host: SimulatedHost, _ simulation: Simulation) {
    for effect in effects {
      for entry in effect.laneEntries where BundleEntry.isOne(entry, under: .newest) {
        guard let bundle = try? WireReader.decode(BundleEntry.self, from: entry), seen.insert(bundle).inserted else {
          continue
        }
        attack(with: bundle, Witness(node: host.number, height: bundle.closedHeight), simulation)
      }
    }
  }

  /// A share for a final batch can open only envelopes with the same U. Any other share is tried on every secret envelope.
  private func attack(with entry: BundleEntry, _ who: Witness, _ simulation: Simulation) {
    let batch: [MadeEnvelope] = (chain.batches[entry.closedHeight] ?? []).compactMap { envelopes[$0] }
    let isOfFinalBatch: Bool = batch.count == entry.bundle.points.count
    let secret: [MadeEnvelope] = envelopes.made.filter { $0.forgery == nil && !chain.closed.contains($0.hash) }
    for (place, point) in entry.bundle.points.enumerated() {
      let targets: [MadeEnvelope] =
        isOfFinalBatch ? secret.filter { $0.content.payload.starts(with: batch[place].ephemeral) } : secret
      if let read: MadeEnvelope = targets.first(where: { reads($0, with: point) }) {
        return simulation.violate("SEAL-7: only a final batch can be read", "\(who): envelope \(read.hash)")
      }
    }
    // The control: the same attack has to succeed where it may.
    if isOfFinalBatch, simulation.report.marks[.finalBatchRead] == 0, let first: MadeEnvelope = batch.first,
      reads(first, with: entry.bundle.points[0])
    {
      simulation.note(.finalBatchRead)
    }
  }

  private func reads(_ envelope: MadeEnvelope, with point: PointEncoding) -> Bool {
    coalition.honestMembers(of: envelope.key).contains {
      coalition.read(envelope.content, key: envelope.key, with: point, from: $0) != nil
    }
  }
}

extension Effect {
  /// The lane entries that it writes to the journal or sends to a peer.
  fileprivate var laneEntries: [[UInt8]] {
    switch self {
    case .persist(let record): record.laneEntries
    case .rewriteJournal(let records): records.flatMap(\.laneEntries)
    case .send(_, let message), .broadcast(let message): message.laneEntries
    default: []
    }
  }
}

extension JournalRecord {
  fileprivate var laneEntries: [[UInt8]] { if case .lane(.batch(let batch)) = self { batch.transactions } else { [] } }
}

extension PeerMessage {
  fileprivate var laneEntries: [[UInt8]] {
    switch self {
    case .bound(_, let inner): inner.laneEntries
    case .lane(.batch(let batch)): batch.transactions
    case .lane(.batches(let batches)): batches.flatMap(\.transactions)
    case .blocks(let blocks), .ancestorBlocks(let blocks, _): blocks.flatMap(\.batches).flatMap(\.transactions)
    case .transaction(let bytes): [bytes]
    default: []
    }
  }
}
