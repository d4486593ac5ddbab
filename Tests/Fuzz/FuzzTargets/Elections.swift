// The messages, journal entries and coin shares of elections, and a validator in the middle of one.

import CommitteeKey
import Consensus
import DealtCoins
import Primitives
import Sodium
import Wire

/// Validator 0 of four, in fallback, with a host that answers at once.
private struct ElectionRig: Sendable {
  static let committee: Committee = FuzzTarget.committee
  /// Two keys, each with the coins of all validators.
  static let keys: [[ThresholdCoin]] = (0..<2).map {
    ThresholdCoin.dealt(validators: 4, threshold: 2, committee: committee.setHash, seed: $0)
  }
  /// The first view after five nullified ones, which is not reserved.
  static let view: View = 6
  static let waiting: ElectionRig = ElectionRig()

  var now: Instant = 0
  private(set) var node: Consensus = Self.boot([])
  private(set) var journal: [JournalEntry] = []
  private var votes: [Vote] = []

  private init() {
    start()
    for view in 1..<Self.view {
      for voter: ValidatorIndex in 1...3 { step(.message(from: voter, Self.vote(.first, voter, view, nil))) }
    }
  }

  private static func boot(_ journal: [JournalEntry]) -> Consensus {
    Consensus(
      committee: committee, index: 0, signer: signer(0), scheme: .standIn,
      recovered: Recovered(entries: journal, genesisRoot: .zero), bootId: 1)
  }

  private mutating func start() {
    for input: Consensus.Input in [.coin(Self.keys[0][0]), .start, .work(true)] { step(input) }
  }

  mutating func restart(from entries: [JournalEntry]) {
    (node, journal) = (Self.boot(entries), entries)
    start()
  }

  mutating func step(_ input: Consensus.Input) {
    var effects: [Consensus.Effect] = []
    node.step(input, at: Moment(monotonic: now, wall: Market.start + now), into: &effects)
    precondition(effects.count < 5_000, "one input had \(effects.count) effects")
    var answers: [Consensus.Input] = []
    for effect in effects {
      switch effect {
      case .persist(let entry): journal.append(entry)
      case .broadcast(.vote(let vote)) where !votes.contains(vote):
        precondition(
          !votes.contains { $0.contradicts(vote, under: .newest) }, "the validator contradicted itself with \(vote)")
        votes.append(vote)
      case .wantProposal(let view, _, let parent):
        answers.append(
          .proposalContent(
            view: view, parent: parent, cut: [0], executedHeight: 0, executedRoot: .zero, historyRoot: .zero))
      case .validate(let hash, _): answers.append(.verdict(block: hash, .available(omission: false)))
      case .notarized(let hash, _): answers.append(.executed(block: hash, stateRoot: .zero))
      default: break
      }
    }
    for answer in answers { step(answer) }
  }
}

extension ElectionRig {
  static func signer(_ validator: ValidatorIndex) -> Signer { .standIn(Market.validators[Int(validator) % 4]) }

  static func vote(_ kind: VoteKind, _ voter: ValidatorIndex, _ view: View, _ block: Digest?) -> ConsensusMessage {
    signedAnew(.vote(Vote(kind: kind, epoch: 0, view: view, block: block, stateRoot: .zero, voter: voter)))
  }

  static func call(by caller: ValidatorIndex, clock: Timestamp = Market.start, in view: View = view) -> Call {
    Call(by: caller, clock: clock, in: view, committee: committee.setHash, signer: signer(caller))
  }

  static func candidate(of proposer: ValidatorIndex, cut: [UInt8] = [1]) -> Candidate {
    let header: Header = Header(
      epoch: 0, view: view, height: 1, parentHash: Market.chain, parentView: 0, cutHash: .zero, executedHeight: 0,
      executedRoot: .zero, timestamp: Market.start, validatorSetHash: committee.setHash,
      extensionSlot: Header.extensionSlot(under: .newest, isCandidate: true), historyRoot: .zero, leader: proposer)
    let proposal: Proposal = signedAnew(Proposal(header: header, signature: .zero, cut: cut))
    return Candidate(proposal: proposal, calls: [call(by: 1), call(by: 2)])
  }

  static func share(of validator: ValidatorIndex) -> [UInt8] { keys[0][Int(validator)].share(for: view) ?? [] }

  static func messages(of peer: ValidatorIndex) -> [ElectionMessage] {
    let contents: [ElectionMessage.Content] = [
      .call(call(by: peer)), .have, .ready, .share(key: keys[0][0].key, share(of: peer)), .missing(leader: peer),
    ]
    return contents.map { ElectionMessage(view: view, $0) }
  }

  private static func signedAnew(_ proposal: Proposal) -> Proposal {
    var signed: Proposal = proposal
    signed.header.cutHash = Proposal.hash(ofCut: proposal.cut)
    let hash: Digest = signed.header.hash(chain: Market.chain)
    signed.signature = signer(proposal.header.leader).sign(
      proposal.header.isCandidate
        ? Header.candidateSigningBytes(of: hash) : Header.signingBytes(of: hash, under: .newest))
    return signed
  }

  /// Stand-in signatures can be made for anybody, so a changed message can get past its signature check.
  static func signedAnew(_ message: ConsensusMessage) -> ConsensusMessage {
    switch message {
    case .vote(let vote): return .vote(vote.signed(by: signer(vote.voter), committee: committee))
    case .proposal(let proposal): return .proposal(signedAnew(proposal))
    case .candidate(let candidate):
      let view: View = candidate.proposal.header.view
      let calls: [Call] = candidate.calls.map { call(by: $0.caller, clock: $0.clock, in: view) }
      return .candidate(Candidate(proposal: signedAnew(candidate.proposal), calls: calls))
    case .election(let message):
      guard case .call(let old) = message.content else { return .election(message) }
      return .election(
        ElectionMessage(view: message.view, .call(call(by: old.caller, clock: old.clock, in: message.view))))
    default: return message
    }
  }

  /// Whole elections: one that succeeds, one with two candidates of each proposer, and one without candidates.
  static var scripts: [[UInt8]] {
    let peers: [ValidatorIndex] = [1, 2, 3]
    func send(_ message: ConsensusMessage, from peer: ValidatorIndex) -> [UInt8] {
      [0, 1, UInt8(peer)] + (Script.encode(message.wireBytes) ?? [])
    }
    func round(_ number: Int) -> [UInt8] { peers.flatMap { send(.election(messages(of: $0)[number]), from: $0) } }
    func proposals(_ cut: [UInt8]) -> [UInt8] {
      peers.flatMap { send(.candidate(candidate(of: $0, cut: cut)), from: $0) }
    }
    func ballots(_ kind: VoteKind, _ block: Digest?) -> [UInt8] {
      peers.flatMap { send(vote(kind, $0, view, block), from: $0) }
    }
    let leader: ValidatorIndex = keys[0][0].leader(from: peers.map { ($0, share(of: $0)) }, in: view) ?? 1
    let winner: Digest = candidate(of: max(leader, 1)).proposal.header.hash(chain: Market.chain)
    let coin: [UInt8] = [1, 2, 3].flatMap(round)
    let missing: [UInt8] = peers.flatMap {
      send(.election(ElectionMessage(view: view, .missing(leader: leader))), from: $0)
    }
    let accidents: [UInt8] = [4, 200, 1, 5, 200, 0, 6, 200, 0, 7, 255, 0]
    return [
      [round(0), proposals([1]), coin, ballots(.fallback, winner), ballots(.finalize, winner)],
      [round(0), proposals([1]), coin, proposals([2]), accidents, ballots(.first, nil)],
      [round(0), accidents, round(0), coin, missing, ballots(.first, nil)],
    ].map { Array($0.joined()) }
  }
}

extension FuzzTarget {
  static let elections: [FuzzTarget] = [
    decoder("election-message", { ElectionRig.messages(of: 1) }) { message in
      var rig: ElectionRig = ElectionRig.waiting
      for peer: ValidatorIndex in 1...2 { rig.step(.message(from: peer, .election(message))) }
    },
    decoder("candidate", { [1, 2, 3].map { ElectionRig.candidate(of: $0) } }) { candidate in
      var rig: ElectionRig = ElectionRig.waiting
      for message in [.candidate(candidate), ElectionRig.signedAnew(.candidate(candidate))] {
        rig.step(.message(from: candidate.proposal.header.leader, message))
      }
    },
    decoder("candidate-journal-entry", { [JournalEntry.candidate(ElectionRig.candidate(of: 0))] }) { entry in
      var rig: ElectionRig = ElectionRig.waiting
      rig.restart(from: rig.journal + [entry])
      rig.restart(from: rig.node.liveJournal())
    },
    coinShare, election,
  ]

  /// The first byte names the sender. No share may pass with a point other than that sender's.
  private static let coinShare: FuzzTarget = FuzzTarget(
    "coin-share", seeds: { (0..<4).map { [UInt8($0)] + ElectionRig.share(of: $0) } },
    run: { bytes in
      var script: Script = Script(bytes)
      let sender: ValidatorIndex = ValidatorIndex(script.byte())
      let share: [UInt8] = script.remainder()
      let coin: ThresholdCoin = ElectionRig.keys[0][0]
      let leader: ValidatorIndex? = coin.leader(from: [(sender, share), (sender ^ 1, share)], in: ElectionRig.view)
      precondition(leader.map { $0 < 4 } ?? true, "the leader is no validator")
      guard coin.isValid(share, from: sender, in: ElectionRig.view) else { return }
      precondition(sender < 4 && share.prefix(32) == ElectionRig.share(of: sender).prefix(32), "a false share passed")
    })

  /// Messages, ticks, key changes and restarts. All three peers may lie, and the validator must not contradict itself.
  private static let election: FuzzTarget = FuzzTarget(
    "election", seeds: { ElectionRig.scripts },
    run: { bytes in
      var script: Script = Script(bytes)
      var rig: ElectionRig = ElectionRig.waiting
      for _ in 0..<500 where !script.isAtEnd {
        let kind: UInt8 = script.byte() % 8
        rig.now += Instant(script.byte()) * 10 * Duration64.millisecond
        let peer: ValidatorIndex = ValidatorIndex(script.byte() % 5)
        switch kind {
        case 0...3:
          guard let message = try? WireReader.decode(ConsensusMessage.self, from: script.bytes()) else { continue }
          rig.step(.message(from: peer, kind == 3 ? message : ElectionRig.signedAnew(message)))
        case 4: rig.step(.coin(peer < 2 ? ElectionRig.keys[Int(peer)][0] : nil))
        case 5: rig.restart(from: rig.journal)
        case 6: rig.restart(from: rig.node.liveJournal())
        default: rig.step(.tick)
        }
      }
    })
}
