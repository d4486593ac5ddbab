// "Every view ends", checked one validator at a time.
//
// Without restarts a validator's state only grows. So after the last restart, a fair run comes to rest in a state where no resent
// message, timer or duty changes anything. It suffices to show that every such state has a certificate. Each validator is explored
// alone, with any input at any time, which includes all that peers and restarts can do to it. Then every triple is tried.

import Consensus

/// Whether honest votes alone make a certificate, once the fallbacks of CONS-9 are cast.
final class Certifier {
  private var certainBallots: [[Choice]: ChoiceSet] = [:]

  func hasCertificate(_ outboxes: [Outbox]) -> Bool {
    if Scenario.honest.map({ outboxes[$0].ballots(of: $0) }).reduce(~0, &) != 0 { return true }
    let firsts = outboxes.map(\.first)
    let cast = Scenario.honest.map { ballots(own: firsts[$0], firsts: firsts, headers: outboxes[$0].headers) }
    return !cast[0].intersection(cast[1]).intersection(cast[2]).isEmpty
  }

  /// The ballots that a validator casts whatever first vote the Byzantine leader has shown it.
  private func ballots(own: Choice, firsts: [Choice], headers: UInt8) -> ChoiceSet {
    guard own >= 0 else { return [] }
    let key = firsts + [own, Choice(headers)]
    if let known = certainBallots[key] { return known }
    let choices: [Choice] = [0] + [1, 2].filter { headers & 1 << $0 != 0 }
    let place = { (choice: Choice) in Choice(choices.firstIndex(of: choice) ?? -1) }
    let allowed = ([-1] + choices).map { shown in
      Validator.rules.fallbacks(
        firsts: (firsts + [shown]).map(place), blocks: choices.count - 1, leader: Scenario.byzantine, own: place(own))
    }
    var ballots = ChoiceSet.block(Int(own))
    // Lemma 4 promises only blocks that have a correct first vote.
    for choice in choices where choice == 0 || firsts.contains(choice) {
      if allowed.allSatisfy({ $0.contains(.block(Int(place(choice)))) }) { ballots.insert(.block(Int(choice))) }
    }
    certainBallots[key] = ballots
    return ballots
  }
}

struct Termination {
  /// The states with one outbox in which a validator has no duty left.
  private struct Rest {
    let outbox: Outbox
    /// What it offers to the next validator, which knows it as 2, and to the one after that.
    let toNext: Offer
    let toPrevious: Offer
    /// For each such state, the inputs that would change it. Supersets are left out.
    var pending: [UInt64] = []

    func absorbs(_ inputs: UInt64) -> Bool { pending.contains { $0 & inputs == 0 } }
  }

  private(set) var verdict = Verdict()
  /// Whether every validator can come to rest with a vote for a candidate and no first vote.
  private(set) var canElect = false

  init(_ scenario: Scenario) {
    let graphs = ValidatorGraph.all(in: scenario)
    var rests: [[Rest]] = []
    for graph in graphs {
      if let known = graphs.firstIndex(where: { $0 === graph }), known < rests.count {
        rests.append(rests[known])
      } else {
        rests.append(Self.rests(in: graph))
        verdict.states += graph.states.count
      }
    }
    canElect = rests.allSatisfy { $0.contains { $0.outbox.candidateVotes != 0 && $0.outbox.first < 0 } }
    join(rests)
  }

  private static func rests(in graph: ValidatorGraph) -> [Rest] {
    var rests: [Rest] = []
    var places: [Outbox: Int] = [:]
    var number: Int32 = 0
    while number < graph.states.count {
      defer { number += 1 }
      let pending = graph.pending(in: number)
      guard [false, true].contains(where: { graph.duties(in: number, prefersElection: $0) & pending == 0 }) else {
        continue
      }
      let outbox = graph[number].outbox
      let place = places[outbox] ?? rests.count
      if place == rests.count {
        places[outbox] = place
        let offers = [2, 1].map { outbox.offer(as: $0, in: graph.scenario) }
        rests.append(Rest(outbox: outbox, toNext: offers[0], toPrevious: offers[1]))
      }
      guard !rests[place].pending.contains(where: { $0 & ~pending == 0 }) else { continue }
      rests[place].pending.removeAll { pending & ~$0 == 0 }
      rests[place].pending.append(pending)
    }
    return rests
  }

  private mutating func join(_ rests: [[Rest]]) {
    let certifier = Certifier()
    let thirds = rests[2].map { (rest: $0, ballots: $0.outbox.ballots(of: 2)) }
    let seconds = rests[1].map { (rest: $0, ballots: $0.outbox.ballots(of: 1)) }
    for a in rests[0] {
      let ballots = a.outbox.ballots(of: 0)
      let thirds = thirds.filter { a.absorbs($0.rest.toNext.alone) && $0.rest.absorbs(a.toPrevious.alone) }
      for (b, second) in seconds where a.absorbs(b.toPrevious.alone) && b.absorbs(a.toNext.alone) {
        for place in thirds.indices where ballots & second & thirds[place].ballots == 0 {
          let c = thirds[place].rest
          guard a.absorbs(Offer.certain(b.toPrevious, c.toNext)), b.absorbs(Offer.certain(c.toPrevious, a.toNext)),
            c.absorbs(Offer.certain(a.toPrevious, b.toNext)), !certifier.hasCertificate([a.outbox, b.outbox, c.outbox])
          else { continue }
          (verdict.finding, verdict.trace) = (.deadlock, [a, b, c].map { "\($0.outbox)" })
          return
        }
      }
    }
  }
}
