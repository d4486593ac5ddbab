// Follows every envelope through the final blocks: it is admitted only if it is sound, gets exactly one receipt, and pays or
// is refunded as SEAL-5 to SEAL-11 say.

package import Clearing
package import Primitives
import SealQueue

package final class EnvelopeChecker {
  private struct Pending {
    let hash: Digest
    let fee: Amount
    var closedHeight: Height?
  }

  private let envelopes: EnvelopeMaker
  /// Queued or locked, in order of admission.
  private var pending: [Pending] = []
  /// The envelopes of each final batch by its closing height, and all of them together.
  private(set) var batches: [Height: [Digest]] = [:]
  package private(set) var closed: Set<Digest> = []
  /// The first outcome of each envelope.
  package private(set) var receipts: [Digest: TransactionOutcome] = [:]
  /// The closing block of the batch that the last final block leaves locked.
  package private(set) var lockedAt: Height?

  init(_ envelopes: EnvelopeMaker) { self.envelopes = envelopes }

  package func isPending(_ hash: Digest) -> Bool { pending.contains { $0.hash == hash } }

  /// A block is final for the first time.
  func sees(_ result: BlockResult, _ who: Witness, _ simulation: Simulation) {
    var ended: [Digest: Pending] = [:]
    for event in result.events {
      switch event.kind {
      case .sealQueued(let hash, _, let fee): admit(hash, fee: fee, who, simulation)
      case .sealResolved(let hash, _, _, _, _):
        if let place: Int = pending.firstIndex(where: { $0.hash == hash }) { ended[hash] = pending.remove(at: place) }
      case .sealClosed: close(at: who.height)
      case .sealOpened, .sealAbandoned: lockedAt = nil
      default: break
      }
    }
    for outcome in result.outcomes {
      guard let envelope: MadeEnvelope = envelopes[outcome.hash] else { continue }
      if isPending(outcome.hash) || ended[outcome.hash] != nil && outcome.sealed == nil {
        simulation.violate("SEAL-5: a queued envelope has no outcome", "\(who): \(outcome.rejection?.name ?? "none")")
      } else if let entry: Pending = ended.removeValue(forKey: outcome.hash) {
        judge(outcome, of: envelope, entry, who, simulation)
      } else if outcome.status == .executed {
        simulation.violate("SEAL-9: an envelope executes only in its batch", who)
      } else if receipts[outcome.hash] == nil {
        simulation.note(envelope.forgery == nil ? .envelopeRefused : .forgeryRefused)
      }
      if receipts[outcome.hash] == nil { receipts[outcome.hash] = outcome }
    }
    if !ended.isEmpty { simulation.violate("SEAL-5: an admitted envelope gets a receipt", who) }
  }

  private func admit(_ hash: Digest, fee: Amount, _ who: Witness, _ simulation: Simulation) {
    if isPending(hash) || receipts[hash]?.sealed != nil {
      simulation.violate("SEAL-5: an envelope is admitted once", who)
    }
    pending.append(Pending(hash: hash, fee: fee))
  }

  private func close(at height: Height) {
    for place in pending.indices { pending[place].closedHeight = height }
    batches[height] = pending.map(\.hash)
    closed.formUnion(pending.map(\.hash))
    lockedAt = height
  }

  /// `outcome` is the receipt of an envelope that has left the queue.
  private func judge(
    _ outcome: TransactionOutcome, of envelope: MadeEnvelope, _ entry: Pending, _ who: Witness,
    _ simulation: Simulation
  ) {
    guard let sealed: SealOutcome = outcome.sealed else { return }
    if let forgery: Forgery = envelope.forgery, forgery.isRefused {
      simulation.violate("SEAL-5: a forged envelope is refused", "\(who): \(forgery)")
    }
    let wasClosed: Bool = sealed.state == .opened || sealed.state == .abandoned
    if sealed.closedHeight != entry.closedHeight || wasClosed != (entry.closedHeight != nil)
      || sealed.state != .opened && outcome.status == .executed
    {
      simulation.violate("SEAL-6: a receipt says what became of the envelope", "\(who): \(sealed)")
    }
    let pays: Bool = sealed.state == .opened || outcome.rejection == .expired
    if sealed.fee != (pays ? entry.fee : 0) {
      simulation.violate("SEAL-10: the fee returns unless the envelope is opened or expires", "\(who): \(sealed)")
    }
    switch sealed.state {
    case .opened:
      if (outcome.rejection == .badSeal) != (envelope.forgery != nil) {
        simulation.violate("SEAL-9: exactly the malformed bodies are rejected as badSeal", who)
      }
      simulation.note(envelope.forgery == nil ? .envelopeOpened : .forgeryOpened)
    case .dropped: simulation.note(outcome.rejection == .expired ? .envelopeExpired : .envelopeRefunded)
    case .abandoned: simulation.note(.envelopeAbandoned)
    case .refused: break
    }
  }
}
