// A `ForgedLane` whose owner also leads with it: its proposals name the rewritten batches, and the batches that its replica
// made never leave the machine. To the others it is one lane without a fork.

import Consensus
import Gossip
import Primitives
import Replica
import Wire

final class RewrittenLane {
  private let tools: AdversaryTools
  private let lane: ForgedLane
  /// What is told, by the hash of the replica's own batch, and the newest of them.
  private var batches: [Digest: LaneBatch] = [:]
  private var tip: LanePoint?
  /// The blocks that it proposes, by the hash of those that its replica proposed.
  private var blocks: [Digest: Digest] = [:]

  init(_ tools: AdversaryTools) {
    self.tools = tools
    lane = ForgedLane(tools)
  }

  /// `change` gives the entries that stand in the place of a batch's own. It is asked once for each batch.
  func sends(
    _ message: PeerMessage, to peer: ValidatorIndex, into lies: inout [Lie], _ change: ([[UInt8]]) -> [[UInt8]]
  ) {
    func told(_ batch: LaneBatch) -> LaneBatch { batch.lane == tools.index ? rewrite(batch, change) : batch }
    var said: PeerMessage = message
    switch message {
    case .lane(.batch(let batch)): said = .lane(.batch(told(batch)))
    case .lane(.batches(let batches)): said = .lane(.batches(batches.map(told)))
    case .lane(.solicit(let point)): said = .lane(.solicit(self.point(insteadOf: point.hash) ?? point))
    // Its replica sees both versions, and would report itself.
    case .lane(.evidence(_)), .consensus(.evidence(_)): return
    case .consensus(.proposal(let own)) where own.header.leader == tools.index:
      said = .consensus(.proposal(rewrite(own)))
    case .consensus(.vote(var vote)) where vote.voter == tools.index:
      guard let block: Digest = vote.block.flatMap({ blocks[$0] }) else { break }
      vote.block = block
      said = .consensus(.vote(tools.signed(vote)))
    default: break
    }
    lies.append(Lie(bytes: said.wireBytes, to: peer))
  }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    lane.hears(bytes, from: peer, into: &lies)
  }

  /// The replica starts a new branch whenever a rewritten batch becomes final. Each new batch of it extends the told lane.
  private func rewrite(_ own: LaneBatch, _ change: ([[UInt8]]) -> [[UInt8]]) -> LaneBatch {
    let hash: Digest = own.hash(chain: tools.laneChain)
    if let known: LaneBatch = batches[hash] { return known }
    if lane.hasTold(hash) { return own }
    var next: LaneBatch = own
    if let tip { (next.sequence, next.previousHash) = (tip.sequence + 1, tip.hash) }
    batches[hash] = lane.forge(next, change)
    tip = point(insteadOf: hash)
    return batches[hash] ?? own
  }

  private func point(insteadOf hash: Digest) -> LanePoint? {
    batches[hash].map { LanePoint(lane: $0.lane, sequence: $0.sequence, hash: $0.hash(chain: tools.laneChain)) }
  }

  private func rewrite(_ own: Proposal) -> Proposal {
    guard let cut: LaneCut = try? WireReader.decode(LaneCut.self, from: own.cut),
      let tip: LaneTip = cut.tip(of: tools.index), let point: LanePoint = point(insteadOf: tip.hash),
      point.hash != tip.hash, let other = LaneCut(tips: cut.tips.map { $0 == tip ? LaneTip(point: point) : $0 })
    else { return own }
    var proposal: Proposal = own
    proposal.cut = other.wireBytes
    proposal.header.cutHash = Proposal.hash(ofCut: proposal.cut)
    blocks[own.header.hash(chain: tools.committee.chain)] = proposal.header.hash(chain: tools.committee.chain)
    return tools.signed(proposal, header: proposal.header)
  }
}
