// Routes the messages of validators. Those of observers go through `Replica+Observers`.

import Consensus
import Execution
import Gossip
import Primitives
import StateSync
import Threshold
import Tuning

extension Replica {
  mutating func receive(
    _ bytes: [UInt8], from peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    guard peers.hears(peer, at: now.monotonic) else { return }
    let message: PeerMessage
    do {
      message = try PeerMessage(bytes, newestVersion: settings.newestVersion)
    } catch {
      counters.malformedMessages &+= 1
      effects.append(.report(peer, "malformed message: \(error)"))
      return
    }
    guard var message = unbound(message, from: peer, at: now, into: &effects) else { return }
    if !peers.hearsRelays(of: peer, at: now.monotonic) {
      guard let own = message.own(of: peer) else { return }
      message = own
    }
    guard role.isValidator || message.isForObservers else { return }
    repair.noteActivity(message, from: peer, ownView: consensus.view, at: now.monotonic)
    switch message {
    case .consensus(let message):
      intermission.hear(message, from: peer)
      if case .status(let status) = message { noteFinality(in: status, from: peer) }
      ordering.stepConsensus(.message(from: peer, message), at: now)
    case .lane(let message): ordering.stepLanes(.message(from: peer, message), at: now)
    case .readProbe(let nonce): answerProbe(nonce, from: peer, into: &effects)
    case .readAnswer(let nonce, let view, let entry):
      takeAnswer(nonce, from: peer, view: view, entry: entry, at: now, into: &effects)
    case .echo(let echo): answer(echo, from: peer, at: now.monotonic, into: &effects)
    case .echoed(let sent): peers.noteEchoed(sent, by: peer, at: now.monotonic)
    case .links(let report): peers.take(report, from: peer, at: now.monotonic)
    case .slowLeaders(let leaders): tuner.hear(leaders, from: peer, at: now.monotonic)
    case .tip(let height):
      catchUp.note(tip: height, of: Int(peer))
      laterPeers.noteTip(ofMember: peer, at: now.monotonic)
    case .getBlocks(let height):
      commits.noteCatchUp(at: now.monotonic)
      guard height <= committed else { return }
      peers.asked(by: peer, from: height, at: now.monotonic, into: &effects)
    case .blocks(let blocks) where blocks.isEmpty: noteMissingBlocks(at: peer)
    case .blocks(let blocks): takeOwn(blocks, from: peer, at: now, into: &effects)
    case .ancestorBlocks(let blocks, let proof):
      takeOwn(blocks.ending(with: proof), from: peer, at: now, into: &effects)
    case .splitCheckpoint(let bytes): take(bytes, for: .newest, from: peer, at: now, into: &effects)
    case .getState(let query):
      if query == .newest { wantCheckpoint(at: now.monotonic) }
      peers.asked(by: peer, for: query, at: now.monotonic, into: &effects)
    case .state(let query, let bytes): take(bytes, for: query, from: peer, at: now, into: &effects)
    case .nonces(let batch): certifier.take(batch, from: peer)
    case .repair(let message): take(message, from: peer, at: now.monotonic, into: &effects)
    case .successorRepair(let message): take(ofSuccessor: message, from: peer, at: now.monotonic, into: &effects)
    case .certificate(let certificate):
      // Whoever sends the blocks also sends what these lacked.
      guard certificate.height > certifier.highestCertified || peer == follower.source,
        certifier.lacks(certificate.height, committed: committed)
      else { return }
      if !take(certificate, from: peer, at: now.monotonic, into: &effects) {
        peers.chargeFalseRelay(to: peer, at: now.monotonic)
      }
    case .wantCertificates: certifier.cadence.noteWanted(at: now.monotonic)
    case .successions(let successions): take(successions, from: peer, at: now)
    case .share(let share): take(share, from: peer, into: &effects)
    case .overlay(let message): hear(message, fromValidator: peer, at: now.monotonic, into: &effects)
    case .allowance(let grant): follower.routes.note(grant, from: peer, at: now.monotonic)
    case .transaction, .bound: break
    }
  }

  mutating func takeOwn(
    _ blocks: [FinalBlock], from peer: ValidatorIndex, at now: Moment, into effects: inout [Effect]
  ) {
    // RECONF-1: what the next committee ordered is for a node of that one. First of all, since the last vote list
    // stays.
    let own = Array(blocks.prefix { $0.proposal.header.epoch == committee.epoch })
    // Nothing of it: not answered, so that the question is not asked again at once.
    if !own.isEmpty { take(sparingVoteLists(own), from: peer, at: now, into: &effects) }
  }
}
