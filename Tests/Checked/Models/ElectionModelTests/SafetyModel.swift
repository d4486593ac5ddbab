// The votes of one coin view, with no election messages at all. Any validator may take any candidate for the winner, and may
// nullify at any time, which covers every coin, key, timer and restart. The Byzantine validators have cast every vote.

import Consensus
import Primitives

final class SafetyModel: Model {
  /// The journal of one honest validator. Choice 0 is nullify, 1 and 2 are ordinary blocks, and 3 and 4 are candidates.
  struct Votes: Hashable, Comparable {
    var first: Choice = -1
    var fallbacks: UInt8 = 0
    var finalize: Choice = -1

    var ballots: UInt8 { first < 0 ? fallbacks : fallbacks | 1 << first }
    func backs(_ choice: Choice) -> Bool { ballots & 1 << choice != 0 }
    private var packed: Int { Int(first + 1) << 16 | Int(fallbacks) << 8 | Int(finalize + 1) }
    static func < (a: Votes, b: Votes) -> Bool { a.packed < b.packed }
    func hash(into hasher: inout Hasher) { hasher.combine(packed) }
  }

  private static let candidates: [Choice] = [3, 4]
  private let rules: VoteRules
  private let ordinary: [Choice]
  private let isLeaderByzantine: Bool
  private let flaw: Flaw?
  private var allowedFallbacks: [[Choice]: UInt8] = [:]
  private var isEvidence: [Votes: Bool] = [:]

  /// `headers` is the number of ordinary headers, at most 2.
  init(n: Int, headers: Int, isLeaderByzantine: Bool, flaw: Flaw? = nil) {
    rules = VoteRules(n: n)
    ordinary = (0..<headers).map { Choice($0 + 1) }
    self.isLeaderByzantine = isLeaderByzantine
    self.flaw = flaw
  }

  /// Sorted, because honest validators are interchangeable.
  var start: [Votes] { [Votes](repeating: Votes(), count: rules.n - rules.f) }

  func finding(in state: [Votes]) -> Finding? {
    for block in finalBlocks(in: state) {
      if (0...4).contains(where: { $0 != block && hasQuorum($0, in: state) }) { return .conflict }
    }
    return flaw == nil || flaw == .finalizeContradictsItsFallback
      ? (state.contains(where: containsEvidence) ? .honestEvidence : nil) : nil
  }

  func finalBlocks(in state: [Votes]) -> [Choice] {
    (1...4).filter { block in
      rules.isFastQuorum(state.count { $0.first == block } + rules.f)
        || rules.isQuorum(state.count { $0.finalize == block } + rules.f)
    }
  }

  func forEachMove(from state: [Votes], _ body: ((VoteKind, Choice), [Votes]) -> Void) {
    for (place, own) in state.enumerated() where place == 0 || state[place - 1] != own {
      for (kind, choice) in occasions(for: place, in: state) where mayCast(kind, choice, after: own) {
        var next = state
        switch kind {
        case .first: next[place].first = choice
        case .fallback: next[place].fallbacks |= 1 << choice
        case .finalize, .attest: next[place].finalize = choice
        }
        body((kind, choice), next.sorted())
      }
    }
  }

  private func hasQuorum(_ choice: Choice, in state: [Votes]) -> Bool {
    rules.isQuorum(state.count { $0.backs(choice) } + rules.f)
  }

  /// Every vote that some timer, coin or set of received votes could ask of this validator.
  private func occasions(for place: Int, in state: [Votes]) -> [(VoteKind, Choice)] {
    var occasions: [(VoteKind, Choice)] = ([0] + ordinary).map { (.first, $0) }
    let own = state[place]
    let usesFirstVote = flaw == .firstVoteForCandidate && own.first < 0
    occasions += Self.candidates.map { (usesFirstVote ? .first : .fallback, $0) }
    // With the first vote spent on a candidate, a failed election has only a fallback left.
    if flaw == .firstVoteForCandidate, own.first > 2 { occasions.append((.fallback, 0)) }
    if (0...2).contains(own.first) {
      let others = state.indices.filter { $0 != place }.map { state[$0].first }
      let allowed = fallbacks(own: own.first, others: others)
      occasions += ([0] + ordinary).filter { allowed & 1 << $0 != 0 }.map { (.fallback, $0) }
    }
    return occasions + (ordinary + Self.candidates).filter { hasQuorum($0, in: state) }.map { (.finalize, $0) }
  }

  /// CONS-10
  private func mayCast(_ kind: VoteKind, _ choice: Choice, after own: Votes) -> Bool {
    let isOpen = own.finalize < 0
    switch kind {
    case .first where choice == 0: return own.first < 0 && (isOpen || flaw == .nullifyAfterFinalize)
    case .first: return own.first < 0 && isOpen && (own.fallbacks == 0 || flaw == .blockVoteAfterCandidateVote)
    case .fallback where Self.candidates.contains(choice):
      return (own.first <= 0 || flaw == .candidateVoteAfterBlockVote) && !own.backs(choice)
        && (isOpen || flaw == .candidateVoteAfterFinalize)
    case .fallback: return own.first >= 0 && isOpen && !own.backs(choice)
    case .finalize:
      let isExcused = flaw == .finalizeAfterSecondBallot && Self.candidates.contains(choice) && own.backs(choice)
      return isOpen && (own.ballots == 1 << choice || isExcused)
    case .attest: return false
    }
  }

  /// CONS-9, over every set of headers and first votes that the validator may hold.
  private func fallbacks(own: Choice, others: [Choice]) -> UInt8 {
    if let known = allowedFallbacks[[own] + others] { return known }
    var allowed: UInt8 = 0
    for known in 0..<(1 << ordinary.count) {
      let held = ordinary.filter { known & 1 << ($0 - 1) != 0 }
      let choices: [Choice] = [0] + held
      let place = { (choice: Choice) in Choice(choices.firstIndex(of: choice) ?? -1) }
      guard place(own) >= 0 else { continue }
      // The Byzantine validators come first, so that a Byzantine leader is validator 0.
      let options =
        [[Choice]](repeating: [-1] + choices.map(place), count: rules.f)
        + others.map { place($0) < 0 ? [-1] : [-1, place($0)] } + [[place(own)]]
      let blocks = held.count + (flaw == .candidatesCountInCons9 ? 1 : 0)
      for firsts in options.reduce([[]], { (sofar: [[Choice]], next) in next.flatMap { x in sofar.map { $0 + [x] } } })
      {
        let set = rules.fallbacks(firsts: firsts, blocks: blocks, leader: isLeaderByzantine ? 0 : -1, own: place(own))
        for choice in choices where set.contains(.block(Int(place(choice)))) { allowed |= 1 << choice }
      }
    }
    allowedFallbacks[[own] + others] = allowed
    return allowed
  }

  private func containsEvidence(_ own: Votes) -> Bool {
    if let known = isEvidence[own] { return known }
    let cast: [(VoteKind, Choice)] =
      [(.first, own.first), (.finalize, own.finalize)].filter { $0.1 >= 0 }
      + (0...4).filter { own.fallbacks & 1 << $0 != 0 }.map { (.fallback, $0) }
    let votes = cast.map { kind, choice in
      Vote(kind: kind, epoch: 0, view: 1, block: choice == 0 ? nil : Digest(words: (UInt64(choice), 0, 0, 0)), voter: 0)
    }
    let rules = flaw == .finalizeContradictsItsFallback ? ProtocolRules(version: 1) : .newest
    let found = votes.contains { vote in votes.contains { vote.contradicts($0, under: rules) } }
    isEvidence[own] = found
    return found
  }
}
