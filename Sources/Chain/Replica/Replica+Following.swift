// Following the chain as an observer: one validator at a time feeds this node with final blocks, which it takes for what
// their certificates prove (OBS-2) and executes itself; who feeds nothing, or what is not proven, is left for the next
// (OBS-4).

import Consensus
import Execution
import Gossip
import Primitives

extension Replica {
  /// The highest height known here to be final.
  var orderedHeight: Height { blocks.orderedHeight ?? max(committed, finalHeight) }

  /// OBS-4: asks for what follows, of whoever feeds this node.
  mutating func follow(at now: Instant, into effects: inout [Effect]) {
    guard role.isObserver, !sparesValidators(at: now, into: &effects) else { return }
    let ordered: Height = orderedHeight
    // Only now may more come: memory is bounded by what is not executed and not in the ledger.
    let hasRoom: Bool = ordered < finalHeight + Feed.unexecutedMax && mayHoldBlock(after: ordered)
    let position: Follower.Position = Follower.Position(
      ordered: ordered, hasRoom: hasRoom, validatorHeight: validatorHeight, highestClaim: catchUp.highest)
    follower.follow(from: position, connected: peers.connected, at: now, into: &effects)
  }

  /// BOUND-3: the ledger takes blocks only up to a certified state, so a run without one may be longer than the usual bound.
  private func mayHoldBlock(after ordered: Height) -> Bool {
    if ordered < committed + Height(settings.uncommittedMax) { return true }
    return ordered < committed + Height(settings.uncommittedMax + DescendantProof.headersMax)
      && !blocks.finalChain.contains { blocks[$0]?.stateCertificate != nil }
  }

  /// OBS-5: a client's transaction, to the validators, or to neighbours where none is connected.
  mutating func forward(
    _ bytes: [UInt8], _ hash: Digest, ticket: UInt64, at now: Moment, into effects: inout [Effect]
  ) {
    guard peers.isAnyConnected || follower.isHandingOver || !observerService.overlay.links.isEmpty else {
      return effects.append(decline(hash, ticket: ticket, .noLane))
    }
    guard mempool.hasRoom, follower.enqueue(hash, bytes, isOver: { !mempool.isAwaited($0) }) else {
      return effects.append(decline(hash, ticket: ticket, .backPressure))
    }
    mempool.wait(for: hash, ticket: ticket)
  }

  mutating func sendOut(at now: Instant, into effects: inout [Effect]) {
    guard follower.hasQueuedTransactions else { return }
    let (time, isCurrent): (Timestamp, Bool) = (finalBlock.header.timestamp, !isBehind)
    let given = follower.sendDue(
      to: recipients(except: nil), at: now, isOver: { !mempool.isAwaited($0) || sealing.isDeferred($0) },
      isFutile: { $0.isFutile(in: executor.clearing, finalTime: time, isCurrent: isCurrent) }, into: &effects)
    // ANSWER-2: a validator may hold it all the same, so its clients are told that the outcome is unknown.
    for hash in given {
      mempool.release(hash)
      refuse(hash, into: &effects)
    }
  }

  /// To the next validator, or to the next neighbour but the one that it came from.
  mutating func passOn(_ transaction: [UInt8], from sender: ValidatorIndex?, into effects: inout [Effect]) {
    follower.send(transaction, toOneOf: recipients(except: sender), into: &effects)
  }

  private func recipients(except sender: ValidatorIndex?) -> [ValidatorIndex] {
    let validators: [ValidatorIndex] = peers.connectedValidators
    return validators.isEmpty ? observerService.overlay.links.filter { $0 != sender } : validators
  }
}
