// The elections of the current view and the next few, with their candidates and the coin. Values only; the rules are elsewhere.

import Primitives

struct ElectionTable: Sendable {
  /// One view's election.
  struct Round: Sendable {
    var election: Election
    /// In the order of arrival, without the certificates that came with them.
    private var candidates: [(hash: Digest, candidate: Candidate)] = []
    /// When this node began to take part, and whether it has timed the election.
    var joinedAt: Instant?
    var isTimed: Bool = false
    /// ASYNC-8
    var resend: Resend = Resend()

    init(_ election: Election) { self.election = election }

    func candidates(of proposer: ValidatorIndex) -> [(hash: Digest, candidate: Candidate)] {
      candidates.filter { $0.candidate.proposal.header.leader == proposer }
    }

    /// The candidate's Calls must have been verified.
    mutating func keep(_ candidate: Candidate, hash: Digest) {
      var candidate: Candidate = candidate
      (candidate.proposal.parentCertificate, candidate.proposal.nullifications) = (nil, [])
      candidates.append((hash, candidate))
      for call in candidate.calls { election.keep(call) }
      election.noteCandidate(of: candidate.proposal.header.leader)
    }
  }

  let policy: FallbackPolicy
  private let rules: VoteRules
  /// Empty on a calm network.
  private var rounds: [Round] = []
  private(set) var coin: (any LeaderCoin)?
  /// Kept beside the coin, because every step asks.
  private(set) var holdsShare: Bool = false
  /// ASYNC-7: the time from joining the last election to learning its leader.
  var lastDuration: Instant = 0

  init(rules: VoteRules) {
    self.rules = rules
    policy = FallbackPolicy(validators: rules.n, faults: rules.f)
  }

  mutating func use(_ coin: (any LeaderCoin)?) {
    self.coin = coin
    holdsShare = coin?.hasShare ?? false
  }

  var oldestView: View? { rounds.lazy.map(\.election.view).min() }

  subscript(view: View) -> Round? { rounds.isEmpty ? nil : rounds.first { $0.election.view == view } }

  /// Changes the round of `view`, which is made if there is none. `own` is this node's index.
  mutating func update(_ view: View, as own: ValidatorIndex, _ body: (inout Round) -> Void) {
    let place: Int = rounds.firstIndex { $0.election.view == view } ?? rounds.count
    if place == rounds.count {
      rounds.append(Round(Election(view: view, own: own, validators: rules.n, faults: rules.f, quorum: rules.quorum)))
    }
    body(&rounds[place])
  }

  mutating func prune(below view: View) {
    if !rounds.isEmpty { rounds.removeAll { $0.election.view < view } }
  }
}
