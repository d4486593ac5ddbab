// The peers' side of an election, for the validator on the bench.

import CommitteeKey
import Consensus
import DealtCoins
import Primitives
import Sodium
import Testing

extension Bench {
  enum Winner { case rival, own }

  /// ASYNC-7, restated.
  static func isReserved(_ view: View, n: Int) -> Bool {
    let period = (4...).first { period in (2...period).allSatisfy { period % $0 != 0 || n % $0 != 0 } } ?? 0
    return view % View(period) == 0
  }

  /// A validator that has just called for an election, in a view that is neither reserved nor its own.
  static func electing(n: Int = 4, winner: Winner = .rival) -> Bench {
    var bench = Bench(n: n)
    bench.deal()
    while !bench.node.isInFallback || !bench.isOpenView(bench.view) { bench.nullify() }
    bench.deal(electing: winner == .own ? bench.index : bench.rival)
    bench.log = []
    bench.step(.work(true))
    bench.wait(millisecond)
    return bench
  }

  func isOpenView(_ view: View) -> Bool {
    !Self.isReserved(view, n: committee.n) && committee.leader(of: view) != index
  }

  var view: View { node.view }
  var scheduled: ValidatorIndex { committee.leader(of: view) }
  /// A validator that is neither this one nor the scheduled leader.
  var rival: ValidatorIndex { others.first { $0 != scheduled } ?? index }
  /// Enough others to form a quorum with this validator.
  var quorumOfOthers: [ValidatorIndex] { Array(others.prefix(committee.quorum - 1)) }

  /// Gives everybody a new key, under which `winner` leads the current view.
  mutating func deal(electing winner: ValidatorIndex? = nil, withoutShare: Set<ValidatorIndex> = []) {
    let old = coins.first?.key
    for seed in UInt64(0)... {
      coins = ThresholdCoin.dealt(
        validators: committee.n, threshold: committee.f + 1, committee: committee.setHash, seed: seed,
        withoutShare: withoutShare)
      let shares = others.prefix(committee.f + 1).map { ($0, coins[Int($0)].share(for: view) ?? []) }
      if coins[0].key != old, winner == nil || coins[0].leader(from: shares, in: view) == winner { break }
    }
    step(.coin(coins[Int(index)]))
  }

  /// The others nullify the current view.
  mutating func nullify() {
    let view = view
    for voter in others { hear(.first, voter, view, nil) }
  }

  func call(by caller: ValidatorIndex, clock: Timestamp? = nil, in view: View? = nil) -> Call {
    Call(
      by: caller, clock: clock ?? now.wall, in: view ?? self.view, committee: committee.setHash,
      signer: signers[Int(caller)])
  }

  /// A signed candidate with f + 1 Calls, after `change` was applied to its header.
  func candidate(
    of proposer: ValidatorIndex, in view: View? = nil, over parent: Proposal? = nil, cut: [UInt8] = [1],
    change: (inout Header) -> Void = { _ in }
  ) -> Candidate {
    var header = proposal(view: view ?? self.view, over: parent).header
    header.leader = proposer
    header.cutHash = Proposal.hash(ofCut: cut)
    header.extensionSlot = Header.extensionSlot(under: .newest, isCandidate: true)
    change(&header)
    let signature = signers[Int(proposer)].sign(Header.candidateSigningBytes(of: header.hash(chain: chain)))
    return Candidate(
      proposal: Proposal(header: header, signature: signature, cut: cut),
      calls: others.prefix(committee.f + 1).map { call(by: $0, in: header.view) })
  }

  func hash(_ candidate: Candidate) -> Digest { hash(candidate.proposal) }

  mutating func deliver(_ candidate: Candidate, from peer: ValidatorIndex? = nil, available: Bool = true) {
    step(.message(from: peer ?? candidate.proposal.header.leader, .candidate(candidate)))
    if available { step(.verdict(block: hash(candidate), .available(omission: false))) }
  }

  mutating func hear(
    _ content: ElectionMessage.Content, from peers: some Sequence<ValidatorIndex>, in view: View? = nil
  ) {
    let message = ElectionMessage(view: view ?? self.view, content)
    for peer in peers { step(.message(from: peer, .election(message))) }
  }

  mutating func hearCalls(from peers: some Sequence<ValidatorIndex>) {
    for peer in peers { hear(.call(call(by: peer)), from: [peer]) }
  }

  func share(of validator: ValidatorIndex) -> ElectionMessage.Content {
    .share(key: coins[0].key, coins[Int(validator)].share(for: view) ?? [])
  }

  /// f + 1 others call.
  mutating func join() { hearCalls(from: others.prefix(committee.f + 1)) }

  /// f + 1 others release their shares.
  mutating func reveal() {
    for peer in others.prefix(committee.f + 1) { hear(share(of: peer), from: [peer]) }
  }

  /// Answers a request for a proposal of the current view, if there was one.
  mutating func answerRequest(cut: [UInt8] = [2], over parent: Digest? = nil) {
    guard requests.contains(view) else { return }
    step(
      .proposalContent(
        view: view, parent: parent ?? chain, cut: cut, executedHeight: 0, executedRoot: genesisRoot, historyRoot: .zero)
    )
  }

  /// The rival's candidate wins, and this validator votes for it.
  mutating func elect() -> Candidate {
    let winner = candidate(of: rival)
    join()
    deliver(winner)
    reveal()
    return winner
  }

  // MARK: What the validator did since the log was cleared

  var requests: [View] { log.compactMap { if case .wantProposal(let view, _, _) = $0 { view } else { nil } } }

  var sent: [ConsensusMessage] {
    log.compactMap {
      switch $0 {
      case .broadcast(let message), .send(_, let message): message
      default: nil
      }
    }
  }

  var said: [ElectionMessage.Content] {
    sent.compactMap { if case .election(let one) = $0 { one.content } else { nil } }
  }
  var candidatesSent: [Candidate] { sent.compactMap { if case .candidate(let one) = $0 { one } else { nil } } }
  var hasCalled: Bool { said.contains { if case .call = $0 { true } else { false } } }
  var hasShared: Bool { said.contains { if case .share = $0 { true } else { false } } }

  var havesSentTo: Set<ValidatorIndex> {
    Set(log.compactMap { if case .send(let peer, .election(let one)) = $0, one.content == .have { peer } else { nil } })
  }

  var evidence: [Evidence] { log.compactMap { if case .evidence(let evidence) = $0 { evidence } else { nil } } }
  var validations: Int { log.count { if case .validate = $0 { true } else { false } } }
  var invalid: UInt64 { node.statistics.invalidElectionMessages }

  /// Its votes in `view`, each once.
  func cast(in view: View) -> [Cast] {
    var all: [Cast] = []
    for vote in votes where vote.view == view && !all.contains(Cast(vote.kind, vote.block)) {
      all.append(Cast(vote.kind, vote.block))
    }
    return all
  }
}

struct Cast: Equatable {
  static let nullify = Cast(.first, nil)

  let kind: VoteKind
  let block: Digest?

  init(_ kind: VoteKind, _ block: Digest?) {
    self.kind = kind
    self.block = block
  }
}
