// Plays one plan in a house that lists a perpetual, with traders who try to move its funding.
//
// They trade only futures, but are liquidated and torn up as in a `Run`. `PlainAccounts` checks every equity after each block,
// and `FundingJudge` every payment.

import Audits
import Clearing
import Ledger
import Primitives

struct FundingRun: Playthrough {
  /// Readable lines, if they were asked for.
  private(set) var transcript: [String] = []
  private(set) var card: Scorecard = Scorecard()

  private let isNarrated: Bool
  private var venue: Venue
  private var accounts: PlainAccounts = PlainAccounts()
  private var judge: FundingJudge
  /// All commands so far, without their repetitions.
  private var sent: [Command] = []

  init(_ plan: Plan, isNarrated: Bool = false) {
    self.init(beginning: plan, isNarrated: isNarrated)
    finish()
  }

  /// Plays the plan, so that further genes can follow.
  init(beginning plan: Plan, isNarrated: Bool = false) {
    self.isNarrated = isNarrated
    venue = Venue(plan, listsPerpetual: true)
    judge = FundingJudge(venue)
    if isNarrated { transcript = [plan.market] }
    play(plan.genes[...])
  }

  func continued(with genes: ArraySlice<Gene>) -> FundingRun {
    var run = self
    run.venue = Venue(copying: venue)
    run.card = Scorecard()
    (run.card.played, run.card.blocks) = (card.played, card.blocks)
    run.play(genes)
    run.finish()
    return run
  }

  private mutating func play(_ genes: ArraySlice<Gene>) {
    for move in genes.map(FundingMove.init) {
      card.played += 1
      if move.kind == .rounds { playRounds(of: move) }
      for command in move.commands(in: venue) {
        sent.append(command)
        apply([command])
      }
    }
  }

  private mutating func playRounds(of move: FundingMove) {
    let repeated = Array(sent.suffix(move.repeatedCount))
    for round in move.rounds {
      apply(move.repeatsInOneBlock ? repeated : [], in: round)
      for command in repeated where !move.repeatsInOneBlock { apply([command]) }
    }
  }

  private mutating func finish() {
    let known = card.breaches.count
    for fault in venue.house.checkInvariants() { card.breach("INV-\(fault.invariant)", fault.detail) }
    if isNarrated { transcript += card.breaches[known...].map(\.text) }
  }

  private mutating func apply(_ commands: [Command], in round: PriceRound? = nil) {
    let known = card.breaches.count
    let block = FundingJudge.Block(before: Venue(copying: venue), commands: commands, round: round)
    let result = venue.apply(commands, in: round)
    card.blocks = Int64(venue.height)

    judge.notePrices(of: round, in: venue)
    for event in result.events {
      if case .funding(let payment) = event.kind {
        judge.judge(payment, coalitionLots: accounts.coalitionLots, in: venue, card)
      }
      accounts.book(event.kind)
      noteProgress(in: event.kind)
    }
    judge.probe(block, in: venue, card)
    accounts.check(against: venue, card)

    guard isNarrated else { return }
    if let round { transcript.append(round.text(in: venue)) }
    transcript += commands.map { (round == nil ? "" : "  in that block, ") + $0.text }
    transcript += result.outcomes.flatMap(\.errors).map { "    an action is refused: \($0.code)" }
    transcript += result.events.flatMap(\.kind.lines).map { "    " + $0 }
    transcript += card.breaches[known...].map(\.text)
  }

  /// Leads the search to trades and to each stage of a liquidation, before and after booked prices differ from plain ones.
  private func noteProgress(in event: EventKind) {
    switch event {
    case .liquidation(let turn):
      card.note(.liquidation, about: nil, Int(turn.stage.rawValue), venue.funding?.total == .zero)
    case .trade(let trade): card.note(.outcome, about: nil, 0, trade.takerSide == .buy, venue.funding?.total == .zero)
    default: break
    }
  }
}

extension Venue {
  var funding: FundingView? { read { $0.funding(of: Self.perpetual) } }
  var btcIndex: FeedRecord? { read { $0.market.feed(FeedKey(0)) } }

  /// The plain mark of a lot.
  func mark(of id: InstrumentID) -> Amount {
    read { house in
      guard let number = house.market.marks.numbers[id] else { return 0 }
      return house.market.marks[number].mark ?? 0
    }
  }
}
