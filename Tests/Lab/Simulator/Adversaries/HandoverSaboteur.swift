// Attacks the ceremonies that give shares to another set (CHANGE-3, CHANGE-5, CHANGE-9, CHANGE-10). It is honest in
// everything else, and so holds a share and is waited for. Its lane carries a probe in the place of what it withholds.

import Execution
import Gossip
import Governance
import Primitives
import Replica
import Sodium
import Threshold
import Wire

final class HandoverSaboteur: Adversary {
  enum Tactic {
    /// It says nothing in this phase.
    case silence(HandoverStage)
    /// It is silent in the first phase of one attempt, and in the last phase of the next.
    case alternation
    /// Its dealing is accepted and its shares are wrong, which shows only after the dealing phase has ended.
    case badShares
    /// It puts everybody's messages of the attempt before in front of its own.
    case replay
    /// It says in the newcomer's name that the newcomer cannot vote.
    case forgedRefusals
  }

  private let tactic: Tactic
  private let signer: Signer
  private let lane: RewrittenLane
  private let dealer: BadDealer
  /// The hand-overs that its replica has seen, oldest first.
  private var attempts: [Ceremony] = []
  /// The key generation messages that it has heard, by ceremony.
  private var heard: [Digest: [[UInt8]]] = [:]
  private var withheld: UInt64 = 0

  init(_ tools: AdversaryTools, _ tactic: Tactic) {
    self.tactic = tactic
    signer = tools.signer
    lane = RewrittenLane(tools)
    dealer = BadDealer(tools)
  }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    if let ceremony = view.keys?.ceremony, ceremony.isForNextCommittee, attempts.last?.id != ceremony.id {
      attempts.append(ceremony)
    }
    lane.sends(message, to: peer, into: &lies) { $0.flatMap(rewrite) }
  }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    lane.hears(bytes, from: peer, into: &lies)
    guard case .replay = tactic, case .lane(.batch(let batch))? = try? WireReader.decode(PeerMessage.self, from: bytes)
    else { return }
    for entry in batch.transactions {
      guard let ceremony = KeyMessageEnvelope.decode(entry)?.ceremony, heard[ceremony]?.contains(entry) != true else {
        continue
      }
      heard[ceremony, default: []].append(entry)
    }
  }

  /// Its lane also carries what newcomers have sent through it, and that is treated like its own.
  private func rewrite(_ entry: [UInt8]) -> [[UInt8]] {
    guard let message = KeyMessageEnvelope.decode(entry),
      let attempt = attempts.firstIndex(where: { $0.id == message.ceremony })
    else { return [entry] }
    switch tactic {
    case .silence(let stage): return [conceal(entry, if: message.body.phaseNumber == stage.rawValue)]
    case .alternation:
      let stage: HandoverStage = attempt.isMultiple(of: 2) ? .keys : .proofs
      return [conceal(entry, if: message.body.phaseNumber == stage.rawValue)]
    case .badShares:
      guard case .dealing(let honest) = message.body else { return [entry] }
      let spoiled = dealer.spoil(honest, attempts[attempt], isProofValid: true)
      return [KeyMessageEnvelope.encode(dealer.lane.message(message.ceremony, .dealing(spoiled)))]
    case .replay:
      return (attempt > 0 ? heard[attempts[attempt - 1].id] ?? [] : []) + [entry]
    case .forgedRefusals:
      let ceremony = attempts[attempt]
      guard let index = ceremony.recipients.firstIndex(where: ceremony.isNewcomer) else {
        return [entry]
      }
      let forged = SeatRefusal(in: ceremony.id, sender: Participant(index + 1), obstacle: .wrongClock, signedBy: signer)
      return [forged.entry, entry]
    }
  }

  private func conceal(_ entry: [UInt8], if isWithheld: Bool) -> [UInt8] {
    guard isWithheld else { return entry }
    withheld += 1
    return ProbeMarker.encode(number: withheld)
  }
}
