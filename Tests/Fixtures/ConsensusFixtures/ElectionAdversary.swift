// A Byzantine validator in elections. It tells each peer something else: Calls with any clock, several candidates of which
// some are defective, and every other election message without regard to the rules.

import Consensus
import Primitives
import Sodium

final class ElectionAdversary {
  /// Nobody ever gets the data of a cut that starts with this.
  static let lostCut = Array("lost".utf8)

  private let number: Int
  private unowned let world: World
  private var calls: [View: [ValidatorIndex: Call]] = [:]
  private var proposed: Set<View> = []
  private var answered: Set<Digest> = []

  init(number: Int, world: World) {
    self.number = number
    self.world = world
  }

  private var peers: [Int] { world.hosts.indices.filter { $0 != number } }
  private func oneIn(_ count: UInt64) -> Bool { world.random.below(count) == 0 }

  private func call(in view: View, clock: Timestamp) -> Call {
    Call(
      by: ValidatorIndex(number), clock: clock, in: view, committee: world.committee.setHash,
      signer: world.signers[number])
  }

  private func tell(_ peer: Int, _ content: ElectionMessage.Content, in view: View) {
    world.send(.election(ElectionMessage(view: view, content)), from: number, to: peer)
  }

  func entered(_ view: View) {
    for peer in peers where !oneIn(3) {
      let clocks: [Timestamp] = [0, .min, .max, world.moment.wall, world.moment.wall + Duration64.day]
      tell(peer, .call(call(in: view, clock: clocks[Int(world.random.below(5))])), in: view)
      if oneIn(2) { tell(peer, .have, in: view) }
      if oneIn(2) { tell(peer, .ready, in: view) }
      if oneIn(2) {
        tell(peer, .missing(leader: ValidatorIndex(world.random.below(UInt64(world.hosts.count + 1)))), in: view)
      }
    }
  }

  func hear(_ message: ConsensusMessage) {
    switch message {
    case .candidate(let candidate):
      let header = candidate.proposal.header
      guard answered.insert(header.hash(chain: world.chain)).inserted else { return }
      if oneIn(2) { tell(Int(header.leader), .have, in: header.view) }
      if oneIn(4) { vote(for: header) }
    case .election(let message):
      switch message.content {
      case .call(let call):
        calls[message.view, default: [:]][call.caller] = call
        propose(in: message.view)
      case .ready: if oneIn(4) { share(in: message.view) }
      case .missing: for peer in peers where oneIn(4) { tell(peer, message.content, in: message.view) }
      case .have, .share: break
      }
    default: break
    }
  }

  private func share(in view: View) {
    guard let coin = world.coin(number), let share = coin.share(for: view) else { return }
    for peer in peers where oneIn(2) {
      tell(peer, .share(key: coin.key, oneIn(2) ? share : share.reversed()), in: view)
    }
  }

  private func vote(for header: Header) {
    for peer in peers {
      for kind in [VoteKind.first, .fallback, .finalize] where oneIn(2) {
        let vote = Vote(
          kind: kind, epoch: 0, view: header.view, block: header.hash(chain: world.chain), stateRoot: .zero,
          voter: ValidatorIndex(number))
        world.send(.vote(vote.signed(by: world.signers[number], committee: world.committee)), from: number, to: peer)
      }
    }
  }

  private func propose(in view: View) {
    let node = world.hosts[number].consensus
    let honest = calls[view, default: [:]].values.sorted { $0.caller < $1.caller }.prefix(world.committee.f)
    guard node.view == view, honest.count == world.committee.f, let parent = node.parentCandidate,
      let over = node.proposal(parent)?.header, let executed = world.adversaries[number]?.executed(parent),
      proposed.insert(view).inserted
    else { return }
    let attached = ([call(in: view, clock: 0)] + honest).sorted { $0.caller < $1.caller }
    let candidates = (0...world.random.below(3)).map { variant in
      var cut = Array("evil/\(view)/\(variant)".utf8)
      var header = Header(
        epoch: 0, view: view, height: over.height + 1, parentHash: parent, parentView: over.view, cutHash: .zero,
        executedHeight: executed.0, executedRoot: executed.1, timestamp: world.moment.wall,
        validatorSetHash: world.committee.setHash,
        extensionSlot: Header.extensionSlot(under: .newest, isCandidate: true),
        historyRoot: .zero, leader: ValidatorIndex(number))
      switch world.random.below(12) {
      case 0: header.timestamp = over.timestamp + 1
      case 1: header.timestamp += Duration64.day
      case 2: header.timestamp += Duration64.second
      case 3: header.height += 1
      case 4: header.parentHash = Digest(words: (view, 6, 6, 6))
      case 5: cut = Self.lostCut + cut
      default: break
      }
      header.cutHash = Proposal.hash(ofCut: cut)
      let signature = world.signers[number].sign(Header.candidateSigningBytes(of: header.hash(chain: world.chain)))
      return Candidate(proposal: Proposal(header: header, signature: signature, cut: cut), calls: attached)
    }
    for peer in peers where !oneIn(4) {
      let candidate = candidates[Int(world.random.below(UInt64(candidates.count)))]
      world.send(oneIn(8) ? .proposal(candidate.proposal) : .candidate(candidate), from: number, to: peer)
    }
    for candidate in candidates where oneIn(2) { vote(for: candidate.proposal.header) }
  }
}
